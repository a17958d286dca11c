import { connect, createServer, type AddressInfo } from "node:net"

const server = createServer((socket) => socket.on("data", (chunk) => socket.write(chunk)))
server.listen(0, "127.0.0.1", () => {
  const { port } = server.address() as AddressInfo
  const client = connect(port, "127.0.0.1")
  let back = ""
  client.on("data", (chunk) => {
    back += chunk.toString()
    if (back.length < 8) return
    console.log(JSON.stringify(back))
    process.exit()
  })
  client.write("one\n")
  client.write("two\n")
})
