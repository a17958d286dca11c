/** Tests that show a lost update, and that `INCR` prevents it. */
import { test, group, assertMatches } from "#suite"
import { bulk } from "../support/store/values.ts"
import { connect, startServer } from "./support/wire.ts"

group("1c", "Lost updates", () => {
  test(
    "1c.1",
    "when two clients increment a counter with GET and SET, an update is lost",
    { rules: [10] },
    async ({ after }) => {
      const { port } = await startServer(after)
      const one = await connect(port, after)
      const two = await connect(port, after)
      await one.command("SET", "n", "0")

      const a = await one.command("GET", "n")
      const b = await two.command("GET", "n")
      assertMatches([a, b], [bulk("0"), bulk("0")], "both clients GET n")

      await one.command("SET", "n", "1")
      await two.command("SET", "n", "1")
      assertMatches(
        await one.command("GET", "n"),
        bulk("1"),
        "both clients add 1 to what they read and SET the result: GET n",
      )
    },
  )

  test(
    "1c.2",
    "when two clients increment a counter with INCR, no update is lost",
    { rules: [10] },
    async ({ after }) => {
      const { port } = await startServer(after)
      const clients = [await connect(port, after), await connect(port, after)]
      const all = clients.flatMap((client) => Array.from({ length: 200 }, () => client.command("INCR", "n")))
      await Promise.all(all)
      assertMatches(
        await clients[0]?.command("GET", "n"),
        bulk("400"),
        "GET n after two clients each send 200 concurrent INCRs",
      )
    },
  )
})
