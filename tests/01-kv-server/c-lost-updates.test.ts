/** Tests that show a lost update, and that `INCR` prevents it. */
import { test, group, matches } from "#suite"
import { bulk } from "./support/project.ts"
import { connect, startServer } from "./support/wire.ts"

group("1c", "Lost updates", () => {
  test("1c.1", [10], "when two clients increment a counter with GET and SET, an update is lost", async ({ after }) => {
    const { port } = await startServer(after)
    const one = await connect(port, after)
    const two = await connect(port, after)
    await one.command("SET", "n", "0")

    const a = await one.command("GET", "n")
    const b = await two.command("GET", "n")
    matches([a, b], [bulk("0"), bulk("0")], "both clients GET n")

    await one.command("SET", "n", "1")
    await two.command("SET", "n", "1")
    matches(await one.command("GET", "n"), bulk("1"), "both clients add 1 to what they read and SET the result: GET n")
  })

  test("1c.2", [10], "when two clients increment a counter with INCR, no update is lost", async ({ after }) => {
    const { port } = await startServer(after)
    const clients = [await connect(port, after), await connect(port, after)]
    const all = clients.flatMap((client) => Array.from({ length: 200 }, () => client.command("INCR", "n")))
    await Promise.all(all)
    matches(
      await clients[0]?.command("GET", "n"),
      bulk("400"),
      "GET n after two clients each send 200 concurrent INCRs",
    )
  })
})
