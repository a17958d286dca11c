/**
 * Tests that the cluster client finds the leader as leadership moves, and as servers go down or give outdated
 * redirects.
 *
 * The scripts of the fake servers are explained at `Script` in `../support/client/resp.ts`.
 */
import { awaiting, test, group, assertMatches, assertEqual } from "#suite"
import { freePort } from "../../../workshop/lib/ports.ts"
import { secondHost } from "../../support/sockets/sockets.ts"
import { error } from "../../support/store/store-model.ts"
import { connectClient, moved, errorNameOf, noLeader, withSessions } from "../support/client/fake-servers.ts"
import { integer } from "../../support/store/values.ts"
import { ScriptedServer } from "../support/client/resp.ts"
import { inVirtualTime } from "../support/client/virtual-time.ts"

/** The leaders, one after another, and what the other two servers do meanwhile. */
const leaderSequence = [
  { leader: 1, others: "redirect to it" },
  { leader: 2, others: "redirect to it" },
  { leader: 0, others: "redirect to it" },
  { leader: 1, others: "reply CLUSTERDOWN" },
  { leader: 2, others: "are down" },
  { leader: 1, others: "are down" },
  { leader: 0, others: "reply CLUSTERDOWN" },
] as const

group("10f", "The client", () => {
  test(
    "10f.13",
    "the client tells servers apart by host and port, and forgets none",
    { rules: [33, 34, 38] },
    async ({ after }) => {
      // Plays `leaderSequence` with a client that knows only the first `knownCount` addresses. With `once`, the client
      // uses a session, and so can resend a command.
      const run = async ({
        knownCount,
        once,
      }: {
        readonly knownCount: number
        readonly once: boolean
      }): Promise<void> => {
        const addresses = await similarAddresses()
        const client = connectClient(after, { addresses: addresses.slice(0, knownCount), once })
        const running = new Map<number, ScriptedServer>()
        let answer = ""
        const leading = withSessions(() => answer)

        const list = addresses.map(({ host, port }) => `${host}:${port}`).join(", ")
        let scenario = `once: ${once}; the servers are ${list}; the client is given the first ${knownCount}`
        for (const { leader, others } of leaderSequence) {
          if (!once && others === "are down") continue // without a session, a broken connection may end the command

          let misdirected = 0
          const refuse = (): string => {
            misdirected++
            return others === "redirect to it" ? moved(addresses[leader]) : noLeader
          }

          for (const [i, { host, port }] of addresses.entries()) {
            if (i !== leader && others === "are down") {
              await running.get(i)?.close()
              running.delete(i)
              continue
            }
            const server = running.get(i) ?? (await ScriptedServer.start(after, refuse, port, host))
            server.script = i === leader ? leading : refuse
            running.set(i, server)
          }

          scenario += `\nserver ${leader + 1} leads, and the others ${others}; two commands`
          const increment = () => awaiting(`a reply (${scenario})`, client.command("INCR", "n").catch(errorNameOf))
          answer = "-ERR no\r\n"
          assertMatches(await increment(), error("ERR no"), `${scenario}\nthe first, which gets an error reply`)

          misdirected = 0
          answer = ":1\r\n"
          assertMatches(await increment(), integer(1), `${scenario}\nthe second`)
          assertEqual(misdirected, 0, `${scenario}\nhow often the second was sent to another server`)
        }
      }

      await Promise.all([
        run({ knownCount: 3, once: true }),
        run({ knownCount: 1, once: true }),
        run({ knownCount: 1, once: false }),
      ])
    },
  )

  /** A client that asks one outdated server this often is trapped. The test need not wait until it gives up. */
  const maxRedirects = 20

  test(
    "10f.36",
    "the client gets past servers that redirect to a leader that is gone",
    { rules: [51], timeFactor: 3 },
    ({ after }) =>
      inVirtualTime(after, async (time) => {
        const run = async (roles: readonly string[]): Promise<void> => {
          const gone = { host: "127.0.0.1", port: await freePort() }
          let reportTrapped: (description: string) => void = () => undefined
          const trapped = new Promise<string>((resolve) => (reportTrapped = resolve))

          const keepRedirecting = () => {
            let redirects = 0
            return () => {
              redirects++
              if (redirects === maxRedirects) reportTrapped(`${maxRedirects} redirects from one server, and no result`)
              return moved(gone)
            }
          }

          const start = async (role: string) => {
            if (role === "gone") return gone

            const address = { ...gone, port: await freePort() }
            const script = role === "leads" ? withSessions(() => ":1\r\n") : keepRedirecting()
            await ScriptedServer.start(after, script, address.port, address.host)
            return address
          }

          const client = connectClient(after, { addresses: await Promise.all(roles.map(start)) })
          const scenario = `the servers, in order: ${roles.join(", ")}. An outdated one redirects to the one that is gone`
          const outcome = Promise.race([client.command("INCR", "n").catch(errorNameOf), trapped])

          let isOver = false
          void outcome.then(() => (isOver = true))
          await awaiting(
            `a reply (${scenario})`,
            time.runUntil(() => isOver),
          )
          assertMatches(await outcome, integer(1), scenario)
        }

        await run(["outdated", "leads", "gone"])
        await run(["outdated", "outdated", "leads", "gone"])
      }),
  )
})

/** Three addresses, of which two share a host. If this machine has a second host, two also share a port. */
async function similarAddresses() {
  const first = { host: "127.0.0.1", port: await freePort() }
  const host = await secondHost()
  const second = { host, port: host === first.host ? await freePort() : first.port }
  const third = { ...first, port: await freePort() }
  return [first, second, third] as const
}
