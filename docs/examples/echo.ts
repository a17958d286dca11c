import { connect, createServer, type AddressInfo } from "node:net"

const server = createServer((socket) => socket.on("data", (chunk) => socket.write(chunk)))

server.listen(0, "127.0.0.1", () => {
  const { port } = server.address() as AddressInfo
  const client = connect(port, "127.0.0.1")

  let received = ""
  client.on("data", (chunk) => {
    received += chunk.toString()
    if (received.length < 8) return
    console.log(JSON.stringify(received))
    process.exit()
  })

  client.write("one\n")
  client.write("two\n")
})
