/**
 * Tests the cluster client against combinations of failures. Its option `once` says whether it uses a session, and so
 * can safely resend a command.
 *
 * The scripts of the fake servers are explained at `Script` in `../support/client/resp.ts`.
 */
import {
  awaiting,
  test,
  citing,
  countConnections,
  group,
  assertTrue,
  assertMatches,
  assertRejects,
  assertEqual,
  show,
  turns,
  until,
} from "#suite"
import type { RespValue } from "../../../projects/10-the-system/contract.ts"
import { freePort } from "../../../workshop/lib/ports.ts"
import { array, nothing, simple, bulk, integer, ok } from "../../support/store/values.ts"
import { error } from "../../support/store/store-model.ts"
import {
  connectClient,
  commandsSentTo,
  failures,
  increment,
  replyInOrder,
  isSessionOpen,
  withTimeForRepeats,
  moved,
  errorNameOf,
  noLeader,
  outcomeOf,
  startLeader,
  withLongEnoughTimeout,
  withSessions,
} from "../support/client/fake-servers.ts"
import { ScriptedServer, type Script } from "../support/client/resp.ts"

group("10f", "The client", () => {
  test(
    "10f.7",
    "the client keeps finding the leader as it moves among the servers, and keeps its session",
    { rules: [33, 34, 37] },
    async ({ after }) => {
      for (const once of [true, false]) {
        let leader = 0
        const leading = withSessions(() => ":1\r\n")
        const start = (i: number) => ScriptedServer.start(after, (words) => (i === leader ? leading(words) : noLeader))
        const servers = [await start(0), await start(1), await start(2)]
        const client = connectClient(after, { addresses: servers.map(({ address }) => address), once })

        for (const nextLeader of [2, 0, 2, 1]) {
          leader = nextLeader
          const scenario = `once: ${once}; server ${leader + 1} of 3 is now the leader; the others reply CLUSTERDOWN; INCR n`
          assertMatches(await awaiting(`the reply (${scenario})`, client.command("INCR", "n")), integer(1), scenario)
        }
        if (!once) continue

        const sessions = new Set(servers.flatMap(commandsSentTo).map((line) => parseOnce(line).session))
        citing([37], () =>
          assertEqual(sessions.size, 1, "four commands, each at another leader than the last: the number of sessions"),
        )
      }
    },
  )

  test(
    "10f.8",
    "the client follows several redirects, and survives one to a dead server",
    { rules: [33, 34, 37] },
    async ({ after }) => {
      const leader = await startLeader(after, () => ":1\r\n")
      const second = await ScriptedServer.start(after, () => moved(leader.address))
      const first = await startLeader(after, replyInOrder(moved(await deadAddress()), moved(second.address)))
      const client = connectClient(after, { addresses: [first.address] })

      const scenario =
        "the only known server redirects INCR n to a dead server, then to one that redirects to the leader"
      assertMatches(await awaiting(`the reply (${scenario})`, client.command("INCR", "n")), integer(1), scenario)

      const sent = [first, second, leader].flatMap(commandsSentTo)
      citing([37], () => assertSequenceNumbers(sent, scenario))
    },
  )

  test("10f.9", "the client retries until a server starts to listen", { rules: [34] }, async ({ after }) => {
    for (const once of [true, false]) {
      const address = await deadAddress()
      const attempts = countConnections(after, address.port)
      const scenario = `once: ${once}; INCR n; the only server starts after two attempts to connect`

      let hasEnded = false
      const client = connectClient(after, { addresses: [address], once })
      const result = client.command("INCR", "n").catch(errorNameOf)
      void result.then(() => (hasEnded = true))

      await until("a second attempt to connect", () => hasEnded || attempts.count >= 2)
      await ScriptedServer.start(after, withSessions(replyInOrder(":1\r\n")), address.port)
      assertMatches(await result, integer(1), scenario)
    }
  })

  test(
    "10f.10",
    "when all servers are gone, the error says whether this command may have run",
    { rules: [34, 38], ...withTimeForRepeats },
    async ({ after }) => {
      const run = (
        { name, answer, mayHaveRun }: (typeof failures)[number],
        { once }: { readonly once: boolean },
      ): Promise<void> => {
        const scenario = `once: ${once}; INCR n gets ${name}, then MOVED; after that, no server is listening`
        const expected = mayHaveRun ? "OutcomeUnknown" : "NotDone"
        const both = `${expected}, and NotDone for the next command, which cannot be sent`
        return withLongEnoughTimeout({ scenario, expected: both }, async (timeoutMs) => {
          const dead = await deadAddress()
          const script = withSessions(() => {
            if (commandsSentTo(server).length === 1) return answer
            setImmediate(() => void server.close())
            return moved(dead)
          })
          const server: ScriptedServer = await ScriptedServer.start(after, script, await freePort())
          const client = connectClient(after, { addresses: [server.address], once, timeoutMs })

          const outcome = await outcomeOf(client.command("INCR", "n"))
          if (commandsSentTo(server).length < 2) return `${outcome} before the second attempt`
          if (outcome !== expected) return outcome

          // If `timeoutMs` has run out just after MOVED, the client may not know yet that its connection is closed.
          const next = await outcomeOf(client.command("GET", "n"))
          return next === "NotDone" ? null : `${outcome}, and ${next} for the next command`
        })
      }

      const withoutSession = failures
        .filter(({ mayHaveRun }) => !mayHaveRun)
        .map((failure) => run(failure, { once: false }))
      const inSession = failures.map((failure) => run(failure, { once: true }))
      await Promise.all([...inSession, ...withoutSession])
    },
  )

  test(
    "10f.18",
    "any other reply is the result, even if it looks like a redirect or a request to retry",
    { rules: [36, 37] },
    async ({ after }) => {
      const texts = ["MOVED 0 127.0.0.1:1", "CLUSTERDOWN x", "TRYAGAIN x", "UNKNOWN x", "NOSESSION x"]
      const replies: readonly { readonly wire: string; readonly reply: RespValue }[] = [
        ...texts.map((text) => ({ wire: `$${text.length}\r\n${text}\r\n`, reply: bulk(text) })),
        ...texts.map((text) => ({ wire: `+${text}\r\n`, reply: simple(text) })),
        ...texts.map((text) => ({
          wire: `-ERR unknown command ${text}\r\n`,
          reply: error(`ERR unknown command ${text}`),
        })),
        { wire: "-WRONGTYPE no\r\n", reply: error("WRONGTYPE no") },
        { wire: "$-1\r\n", reply: nothing },
        { wire: "*1\r\n:0\r\n", reply: array(integer(0)) },
      ]

      for (const once of [true, false]) {
        let script = replyInOrder()
        const server = await startLeader(after, (words) => script(words))
        const client = connectClient(after, { addresses: [server.address], once })

        for (const [i, { wire, reply }] of replies.entries()) {
          script = replyInOrder(wire, "+sent again\r\n")
          const got = await client.command("GET", `k${i}`).catch(errorNameOf)
          assertMatches(got, reply, `once: ${once}; the server replies ${show(wire)}`)
        }
        const scenario = `${replies.length} commands, one after another`
        if (once) citing([37], () => assertSequenceNumbers(commandsSentTo(server), scenario))

        const words = ["set", "", " a  b\r\n\u00ff"]
        await client.command(...words)
        const prefixLength = once ? 4 : 0 // SESSION ONCE <session> <number>
        assertEqual(
          server.received.at(-1)?.slice(prefixLength),
          words,
          `once: ${once}; the words that were sent for ${show(words)}`,
        )
      }
    },
  )

  test(
    "10f.19",
    "`close` ends unfinished commands, and nothing is sent afterwards",
    { rules: [36] },
    async ({ after }) => {
      for (const last of ["silence", "-UNKNOWN not in time\r\n"]) {
        const leader = await startLeader(after, () => last)
        const follower = await ScriptedServer.start(after, () => moved(leader.address))
        const client = connectClient(after, { addresses: [follower.address] })
        const outcomes = Promise.all(["a", "b"].map((key) => outcomeOf(client.command("INCR", key))))
        outcomes.catch(() => undefined) // it is awaited below
        await until("INCR a to reach the leader", () => commandsSentTo(leader).length > 0)
        await turns()

        await awaiting("close", client.close())
        const scenario = `INCR a gets ${show(last)}, and INCR b waits for its turn; close`
        assertEqual(
          await awaiting(`both commands to reject (${scenario})`, outcomes),
          ["OutcomeUnknown", "NotDone"],
          scenario,
        )

        await turns()
        await until("the connections to both servers to close", () => leader.connections + follower.connections === 0)
        const attemptsOfB = commandsSentTo(leader).filter((line) => line.endsWith("b"))
        assertEqual(attemptsOfB, [], `${scenario}: attempts to send INCR b`)
      }
    },
  )

  test(
    "10f.22",
    "after a command fails, the next has the same session and a larger number",
    { rules: [37], ...withTimeForRepeats },
    async ({ after }) => {
      const answers = new Map([
        ["a", "-UNKNOWN not in time\r\n"],
        ["b", noLeader],
        ["c", "-ERR no\r\n"],
        ["d", ":1\r\n"],
      ])
      const scenario =
        "four commands at once; INCR a always gets UNKNOWN, INCR b CLUSTERDOWN, INCR c an error, INCR d 1"

      await withLongEnoughTimeout({ scenario, expected: "all four to be sent" }, async (timeoutMs) => {
        const server = await startLeader(after, (words) => answers.get(words.at(-1) ?? "") ?? "silence")
        const client = connectClient(after, { addresses: [server.address], timeoutMs })
        await Promise.all([...answers.keys()].map((key) => outcomeOf(client.command("INCR", key))))

        const keys = new Set(commandsSentTo(server).map((line) => line.at(-1)))
        if (keys.size < answers.size) return `only ${keys.size}`
        assertSequenceNumbers(commandsSentTo(server), scenario)
        return null
      })
    },
  )

  test(
    "10f.27",
    "after any two failures, a command is resent if that is safe",
    { rules: [33, 34, 35, 37, 38] },
    async ({ after }) => {
      const scripts = new Map<string, Script>()
      const sent: string[] = []
      const script = withSessions((words) => {
        sent.push(words.join(" "))
        if (words.includes("GET")) return "+OK\r\n"

        const scriptForKey = scripts.get(words.at(-1) ?? "")
        return scriptForKey?.(words) ?? "silence"
      })
      const servers = [await ScriptedServer.start(after, script), await ScriptedServer.start(after, script)] as const
      const kinds = [...failures, { name: "MOVED", answer: moved(servers[1].address), mayHaveRun: false }]

      const run = async (once: boolean, both: typeof kinds): Promise<void> => {
        const key = `k${scripts.size}`
        scripts.set(key, replyInOrder(...both.map(({ answer }) => answer), ":5\r\n"))
        const scenario = `once: ${once}; INCR ${key} gets ${both.map(({ name }) => name).join(", then ")}, then 5`
        const client = connectClient(after, { addresses: servers.map(({ address }) => address), once })

        // Without a session, the client must stop at the first failure after which the command may have run.
        const lostAt = once ? -1 : both.findIndex(({ mayHaveRun }) => mayHaveRun)
        const begin = performance.now()
        const result = client.command("INCR", key)
        const following = once ? client.command("GET", key).catch(errorNameOf) : undefined // it must wait for its turn
        if (lostAt >= 0) await assertRejects(result, { name: "OutcomeUnknown" }, scenario)
        else assertMatches(await result.catch(errorNameOf), integer(5), scenario)
        assertMatches(await (following ?? client.command("GET", key)), ok, `${scenario}; the next command, GET ${key}`)

        const sentForKey = sent.filter((line) => line.endsWith(` ${key}`))
        // If the run took about a second or more, ignore repeated attempts. On a busy machine, the client may have
        // given up on an attempt after a second, and that attempt may arrive after later ones.
        const wasQuick = performance.now() - begin < 900
        if (once) return assertSequenceNumbers(wasQuick ? sentForKey : [...new Set(sentForKey)], scenario)

        const attempts = lostAt >= 0 ? lostAt + 1 : 3
        const expected = [...Array<string>(attempts).fill(`INCR ${key}`), `GET ${key}`]
        assertEqual(sentForKey, expected, `${scenario}: the commands sent`)
      }

      const pairs = kinds.flatMap((first) => kinds.map((second) => [first, second]))
      await Promise.all([true, false].flatMap((once) => pairs.map((both) => run(once, both))))
    },
  )

  test(
    "10f.28",
    "SESSION OPEN is retried too; if it fails, the command is NotDone",
    { rules: [34, 37, 38], ...withTimeForRepeats },
    async ({ after }) => {
      const retries = async ({ name, answer }: (typeof failures)[number]): Promise<void> => {
        const opening = replyInOrder(answer, "$1\r\n7\r\n")
        const server = await ScriptedServer.start(after, (words) => (isSessionOpen(words) ? opening(words) : ":1\r\n"))
        const client = connectClient(after, { addresses: [server.address] })
        assertMatches(
          await increment(client).catch(errorNameOf),
          integer(1),
          `SESSION OPEN gets ${name}, then 7; INCR n`,
        )
      }

      const givesUp = ({ name, answer }: { name: string; answer: string }): Promise<void> => {
        const scenario = `every SESSION OPEN gets ${name}, so INCR n is never sent`
        return withLongEnoughTimeout(
          { scenario: `${scenario}; the server recovers; INCR n`, expected: "a result" },
          async (timeoutMs) => {
            const server = await ScriptedServer.start(after, () => answer)
            const client = connectClient(after, { addresses: [server.address], timeoutMs })
            // Not `assertRejects`: if another of these runs fails first, this one goes on into the next test.
            assertEqual(await awaiting(scenario, outcomeOf(client.command("INCR", "n"))), "NotDone", scenario)

            server.script = withSessions(() => ":1\r\n")
            const outcome = await outcomeOf(client.command("INCR", "n"))
            return outcome === "a result" ? null : outcome
          },
        )
      }

      const lastingFailures = [...failures, { name: "no reply", answer: "silence" }]
      await Promise.all([...failures.map(retries), ...lastingFailures.map(givesUp)])
    },
  )

  test(
    "10f.33",
    "after NOSESSION, the command is not resent, and waiting commands use a new session",
    { rules: [39] },
    async ({ after }) => {
      for (const before of [[], ["hang up"], [noLeader]]) {
        const server = await startLeader(after, replyInOrder(":1\r\n", ...before, "-NOSESSION forgotten\r\n", ":1\r\n"))
        const client = connectClient(after, { addresses: [server.address] })
        const answers = [...before.map((answer) => show(answer)), "NOSESSION"]
        const scenario = `INCR a, b, c and d at once; INCR b gets ${answers.join(", then ")}`
        const outcomes = await Promise.all(["a", "b", "c", "d"].map((key) => outcomeOf(client.command("INCR", key))))
        assertEqual(outcomes, ["a result", "OutcomeUnknown", "a result", "a result"], scenario)

        const sent = commandsSentTo(server)
        const inOldSession = sent.slice(0, -2)
        const inNewSession = sent.slice(-2)
        for (const part of [inOldSession, inNewSession]) assertSequenceNumbers(part, scenario)
        const sessions = new Set(sent.map((line) => parseOnce(line).session))
        assertEqual(sessions.size, 2, `${scenario}\nthe commands sent:\n${sent.join("\n")}\nthe number of sessions`)
      }
    },
  )

  test(
    "10f.34",
    "an evicted session is not used again, even if no new one can be opened at first",
    { rules: [39], ...withTimeForRepeats },
    async ({ after }) => {
      const scenario = "INCR a gets NOSESSION; SESSION OPEN gets CLUSTERDOWN until INCR b has failed; INCR c"
      await withLongEnoughTimeout({ scenario, expected: "INCR c to be sent in a new session" }, async (timeoutMs) => {
        // The words are SESSION ONCE <session> …, and the first session that the fake leader opens is 7.
        const leading = withSessions((words) => (words[2] === "7" ? "-NOSESSION forgotten\r\n" : ":1\r\n"))
        let isDown = false
        const server = await ScriptedServer.start(after, (words) => (isDown ? noLeader : leading(words)))
        const client = connectClient(after, { addresses: [server.address], timeoutMs })

        await outcomeOf(client.command("INCR", "a"))
        isDown = true
        await outcomeOf(client.command("INCR", "b"))
        isDown = false
        const outcome = await outcomeOf(client.command("INCR", "c"))
        return outcome === "a result" ? null : `${outcome}, after ${commandsSentTo(server).join("; ")}`
      })
    },
  )
})

const deadAddress = async () => ({ host: "127.0.0.1", port: await freePort() })

/** Splits `SESSION ONCE 7 12 INCR n` into its parts. */
function parseOnce(line: string) {
  const [_session, _once, session, number = "", ...words] = line.split(" ")
  return { session, number, command: words.join() }
}

/**
 * Fails unless different commands have one session and increasing numbers, and no command is sent again after a later
 * one.
 */
function assertSequenceNumbers(sent: readonly string[], scenario: string): void {
  const trace = `${scenario}\nthe commands sent:\n${sent.join("\n")}`
  const distinct = sent.filter((line, i) => line !== sent[i - 1]).map(parseOnce)

  for (const [i, { session, number, command }] of distinct.entries()) {
    const previous = distinct[i - 1] ?? { session, number: "0", command: "" }
    assertTrue(session === previous.session, {
      scenario: trace,
      expected: "one session",
      got: `sessions ${previous.session} and ${session}`,
    })
    assertTrue(/^[1-9]\d{0,14}$/.test(number), {
      scenario: trace,
      expected: "SESSION ONCE, with a sequence number from 1 to 999,999,999,999,999",
      got: show(number),
    })
    assertTrue(Number(number) > Number(previous.number), {
      scenario: trace,
      expected: "increasing numbers",
      got: `${number} after ${previous.number}`,
    })
    assertTrue(command !== previous.command, {
      scenario: trace,
      expected: "the same number for a retry",
      got: `${previous.number}, then ${number}`,
    })
  }
}
