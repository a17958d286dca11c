/**
 * Tests the client's backoff and deadlines. Most are measured in virtual time, so a busy machine changes nothing.
 *
 * The scripts of the fake servers are explained at `Script` in `../support/client/resp.ts`.
 */
import { awaiting, test, countConnections, group, assertTrue, assertEqual, type After } from "#suite"
import type { Address, ClusterClient, ClusterClientOptions } from "../../../projects/10-the-system/contract.ts"
import { freePort } from "../../../workshop/lib/ports.ts"
import {
  connectClient,
  commandsSentTo,
  failures,
  replyInOrder,
  isSessionOpen,
  withTimeForRepeats,
  moved,
  noLeader,
  outcomeOf,
  startLeader,
  withLongEnoughTimeout,
  withSessions,
} from "../support/client/fake-servers.ts"
import { inVirtualTime, type VirtualTime } from "../support/client/virtual-time.ts"
import { ScriptedServer } from "../support/client/resp.ts"

group("10f", "The client", () => {
  test(
    "10f.11",
    "`timeoutMs` starts when a command's turn comes",
    { rules: [34], ...withTimeForRepeats },
    async ({ after }) => {
      const scenario = "INCR a and INCR b at once; a gets no reply; b gets CLUSTERDOWN, then 1"
      await withLongEnoughTimeout({ scenario, expected: "a result for b" }, async (timeoutMs) => {
        const second = replyInOrder(noLeader, ":1\r\n")
        const server = await startLeader(after, (words) => (words.at(-1) === "a" ? "silence" : second(words)))
        const client = connectClient(after, { addresses: [server.address], timeoutMs })
        const [, outcome = ""] = await Promise.all(["a", "b"].map((key) => outcomeOf(client.command("INCR", key))))
        return outcome === "a result" ? null : outcome
      })
    },
  )

  test("10f.12", "the default `timeoutMs` is ten seconds", { rules: [34] }, async ({ after }) => {
    const date = Date.now
    const precise = performance.now.bind(performance)
    after(() => {
      Date.now = date
      performance.now = precise
    })

    let ahead = 0
    Date.now = () => date() + ahead
    performance.now = () => precise() + ahead

    /**
     * Runs a command whose third attempt would succeed, and moves the clocks ahead by `jump` milliseconds during the
     * first. Returns the command's outcome. A client that uses only timers, and never reads a clock, does not notice
     * the jump.
     */
    const outcomeAfter = async (jump: number, options: Pick<ClusterClientOptions, "timeoutMs">): Promise<string> => {
      const next = replyInOrder(noLeader, noLeader, ":1\r\n")
      const server: ScriptedServer = await startLeader(after, (words) => {
        if (commandsSentTo(server).length === 1) ahead += jump
        return next(words)
      })
      return await outcomeOf(connectClient(after, { addresses: [server.address], ...options }).command("INCR", "n"))
    }

    const scenario = (seconds: number) =>
      `no \`timeoutMs\` is given; INCR n gets CLUSTERDOWN for ${seconds} seconds (the test moves the clock)`

    const start = date()
    const early = await outcomeAfter(8_000, {})
    const wasHeldUp = date() - start >= 1_500
    if (!wasHeldUp) assertEqual(early, "a result", scenario(8))

    const ignoresClocks = (await outcomeAfter(12_000, { timeoutMs: 10_000 })) === "a result"
    if (ignoresClocks) return

    const outcome = await outcomeAfter(12_000, {})
    assertTrue(outcome !== "a result", { scenario: scenario(12), expected: "a rejection", got: outcome })
  })

  test(
    "10f.14",
    "only `timeoutMs` limits the number of attempts and redirects",
    { rules: [33, 34, 38], timeFactor: 4 },
    ({ after }) =>
      inVirtualTime(after, async (time) => {
        const run = async (
          description: string,
          { once }: { readonly once: boolean },
          answer: (server: ScriptedServer) => string,
        ): Promise<void> => {
          const recoversAt = time.now + 15_000 // pauses that are too long are for 10f.29 to report
          const server: ScriptedServer = await startLeader(after, () => {
            const keepsFailing = commandsSentTo(server).length <= 35 && time.now < recoversAt
            return keepsFailing ? answer(server) : ":1\r\n"
          })

          const timeoutMs = 60_000
          const client = connectClient(after, { addresses: [server.address], once, timeoutMs })
          const { outcome } = await timeIncrement(time, client, "n", undefined, timeoutMs)
          const scenario = `once: ${once}; \`timeoutMs\` is a minute; INCR n gets ${description} ${commandsSentTo(server).length} times`
          assertEqual(outcome, "a result", scenario)
        }

        await run("CLUSTERDOWN", { once: true }, () => noLeader)
        await run("UNKNOWN", { once: true }, () => "-UNKNOWN not in time\r\n")
        await run("MOVED", { once: false }, ({ address }) => moved(address))
      }),
  )

  test(
    "10f.26",
    "after a second without a reply, a session goes on at the next server",
    { rules: [35, 38], timeFactor: 3 },
    ({ after }) =>
      inVirtualTime(after, async (time) => {
        for (const redirectBy of [0, 1, 2]) {
          await assertRetriesElsewhere(after, time, { silentAt: "the command", redirectBy })
          await assertRetriesElsewhere(after, time, { silentAt: "SESSION OPEN", redirectBy })
        }
        for (const loss of failures.filter(({ mayHaveRun }) => mayHaveRun)) {
          await assertRetriesElsewhere(after, time, { silentAt: "the command", redirectBy: 0, loss })
        }

        const server = await ScriptedServer.start(after, () => "silence")
        const { outcome, end } = await timeIncrement(
          time,
          connectClient(after, { ...addressesOf(server), once: false, timeoutMs: 3_000 }),
          "n",
        )
        const scenario = "once: false; INCR n gets no reply within a `timeoutMs` of 3,000 ms"
        assertEqual(commandsSentTo(server), ["INCR n"], `${scenario}: the commands sent`)
        const isOnTime = outcome === "OutcomeUnknown" && Math.abs(end - 3_000) <= 400
        assertTrue(isOnTime, {
          scenario,
          expected: "OutcomeUnknown after about 3,000 ms",
          got: `${outcome} after ${end} ms`,
        })
      }),
  )

  test(
    "10f.29",
    "whatever fails, the pauses increase, until `timeoutMs` runs out",
    { rules: [34, 38], timeFactor: 3 },
    async ({ after }) => {
      const timeoutMs = 1_200
      const dead = { host: "127.0.0.1", port: await freePort() }
      const connections = countConnections(after, dead.port)
      const failing = await Promise.all(
        failures.map(async ({ name, answer }) => ({ name, server: await startLeader(after, () => answer) })),
      )
      const silent = await startLeader(after, () => "silence")
      const circle: ScriptedServer = await startLeader(after, () => moved(circle.address))
      const gone = { ...dead, port: await freePort() }
      const stale = await startLeader(after, () => moved(gone))
      const startLost = () => ScriptedServer.start(after, () => noLeader)
      const lost = [await startLost(), await startLost(), await startLost()] as const

      await inVirtualTime(after, async (time) => {
        const run = async (
          description: string,
          options: ClusterClientOptions,
          { countAttempts, pausesPerAttempt = 1 }: Backoff = {},
        ) => {
          const scenario = `INCR n, with a \`timeoutMs\` of 1,200 ms; ${description}`
          const result = await timeIncrement(time, connectClient(after, { ...options, timeoutMs }), "n", countAttempts)
          const { outcome, end } = result
          if (countAttempts && outcome === "still waiting") assertGrowingPauses(result, scenario, pausesPerAttempt)

          const isOnTime = outcome !== "a result" && Math.abs(end - timeoutMs) <= 400
          assertTrue(isOnTime, {
            scenario,
            expected: "a rejection after about 1,200 ms",
            got: `${outcome} after ${end} ms`,
          })
          if (countAttempts) assertGrowingPauses(result, scenario, pausesPerAttempt)
        }

        for (const { name, server } of failing) {
          await run(`it always gets ${name}`, addressesOf(server), {
            countAttempts: () => commandsSentTo(server).length,
          })
        }
        await run("no server is listening", { addresses: [dead] }, { countAttempts: () => connections.count })
        await run("it never gets a reply", addressesOf(silent))
        await run("the server always redirects to itself", addressesOf(circle))
        await run("the server always redirects to a dead one", addressesOf(stale), {
          countAttempts: () => commandsSentTo(stale).length,
          pausesPerAttempt: 2,
        })
        const plain = { ...addressesOf(...lost), once: false }
        await run("once: false; three servers reply CLUSTERDOWN", plain, {
          countAttempts: () => lost[0].received.length,
          pausesPerAttempt: 3,
        })

        const opening = withSessions(() => noLeader)
        const opensAt = time.now + 700
        const late = await ScriptedServer.start(after, (words) => (time.now < opensAt ? noLeader : opening(words)))
        await run("the session is opened after 700 ms; the command always gets CLUSTERDOWN", addressesOf(late))

        const refused = (times: number) => [...Array<string>(times).fill(noLeader), ":1\r\n"]
        const server = await startLeader(after, replyInOrder(...refused(5), ...refused(2)))
        const client = connectClient(after, addressesOf(server))
        await timeIncrement(time, client, "a")
        const { attempts } = await timeIncrement(time, client, "b", () => commandsSentTo(server).length)
        assertShortFirstPause(attempts, "INCR a gets CLUSTERDOWN five times, then 1; INCR b gets CLUSTERDOWN")
      })
    },
  )

  test(
    "10f.37",
    "without a session, a command gets past a leader that stopped before it was sent",
    { rules: [33, 34], timeFactor: 3 },
    ({ after }) =>
      inVirtualTime(after, async (time) => {
        const first = await ScriptedServer.start(after, () => ":1\r\n")
        const second = await ScriptedServer.start(after, () => moved(first.address))
        const client = connectClient(after, { ...addressesOf(first, second), once: false })
        await timeIncrement(time, client, "a")

        second.script = () => ":1\r\n"
        await first.close()
        await awaiting("the client to notice that its connection is closed", time.settle())

        const { outcome } = await timeIncrement(time, client, "b")
        assertEqual(
          outcome,
          "a result",
          "once: false; INCR a gets a result; that server stops, and another leads; INCR b",
        )
      }),
  )

  test("10f.38", "the client follows a redirect to a server that has led before", { rules: [33] }, ({ after }) =>
    inVirtualTime(after, async (time) => {
      const start = () => ScriptedServer.start(after, () => ":1\r\n")
      const other = await start()
      const first = await start()
      const second = await start()
      const client = connectClient(after, { ...addressesOf(other, first, second), once: false })

      let redirects = 0
      for (const leader of [first, second, first]) {
        const redirect = (): string => {
          redirects++
          return moved(leader.address)
        }
        for (const server of [other, first, second]) server.script = server === leader ? () => ":1\r\n" : redirect

        redirects = 0
        await timeIncrement(time, client, "n")
      }

      const scenario =
        "once: false; servers 2, 3 and 2 of three lead in turn, and the others redirect; an INCR each time"
      assertEqual(redirects, 1, `${scenario}\nhow often the last was redirected`)
    }),
  )
})

const addressesOf = (...servers: readonly ScriptedServer[]) => ({ addresses: servers.map(({ address }) => address) })

/** A command that has run in virtual time. Times are in milliseconds from its start. */
interface TimedCommand {
  /** `a result`, the name of an error, or `still waiting`. */
  readonly outcome: string
  readonly end: number
  readonly attempts: readonly number[]
}

/**
 * Runs `INCR key` for at most `limitMs` or a hundred attempts.
 * @param count  returns the number of attempts so far
 */
async function timeIncrement(
  time: VirtualTime,
  client: ClusterClient,
  key: string,
  count = (): number => 0,
  limitMs = 5_000,
): Promise<TimedCommand> {
  const start = time.now
  const earlier = count()
  const attempts: number[] = []

  let hasEnded = false
  const outcome = outcomeOf(client.command("INCR", key))
  const end = (): void => {
    hasEnded = true
  }
  outcome.then(end, end)

  const running = time.runUntil(() => {
    while (attempts.length < count() - earlier) attempts.push(time.now - start)
    return hasEnded || time.now - start >= limitMs || attempts.length >= 100
  })
  await awaiting(`INCR ${key} to end`, running)

  const outcomeSoFar = await Promise.race([outcome, Promise.resolve("still waiting")])
  return { outcome: outcomeSoFar, end: time.now - start, attempts }
}

const gapsOf = (times: readonly number[]): readonly number[] => times.slice(1).map((time, i) => time - (times[i] ?? 0))

/**
 * Fails unless the pauses between the attempts grow from about 10 ms to about 200 ms. The bounds are generous, to allow
 * for jitter.
 * @param pauses  how many pauses there may be between two recorded attempts, if the attempts in between go to other
 * servers
 */
function assertGrowingPauses({ attempts, end }: TimedCommand, scenario: string, pauses: number): void {
  const gaps = gapsOf([...attempts, end])
  const shown = gaps.length > 12 ? [...gaps.slice(0, 12), "…"] : gaps
  const got = `${attempts.length} attempts, with pauses of ${shown.join(", ")} ms`

  const longest = Math.max(...gaps)
  assertTrue(attempts.length <= 35 && longest >= 75, {
    scenario,
    expected: "pauses that increase to about 200 ms",
    got,
  })
  assertTrue(longest <= 450 * pauses, { scenario, expected: "no pause much longer than 200 ms", got })
  if (pauses === 1) assertShortFirstPause(attempts, scenario)
}

function assertShortFirstPause(attempts: readonly number[], scenario: string): void {
  const first = gapsOf(attempts.slice(0, 4))
  assertTrue(Math.min(...first) <= 75, {
    scenario,
    expected: "a first pause of about 10 ms",
    got: `pauses of ${first.join(", ")} ms`,
  })
}

interface Backoff {
  /** Returns the number of attempts so far at one server. Without it, the pauses are not checked. */
  readonly countAttempts?: () => number
  /** How many pauses there may be between two of those attempts, because others go to other servers. */
  readonly pausesPerAttempt?: number
}

interface SilentServerCase {
  /** The command that makes its receiver fall silent. */
  readonly silentAt: "the command" | "SESSION OPEN"
  /** If not 0, the very first attempt is redirected to the server that comes this many positions later in the list. */
  readonly redirectBy: number
  /** How an attempt ends with an unknown outcome, before a server falls silent. */
  readonly loss?: (typeof failures)[number]
}

/** Of three servers, the first to receive the chosen command never replies again. The client must try another. */
async function assertRetriesElsewhere(
  after: After,
  time: VirtualTime,
  { silentAt, redirectBy, loss }: SilentServerCase,
) {
  const isChosen = (words: readonly string[]) =>
    silentAt === "SESSION OPEN" ? isSessionOpen(words) : !isSessionOpen(words)
  const earlier = loss ? [loss] : []
  const leading = withSessions(() => ":1\r\n")
  const sent: string[] = []
  let silent: number | undefined
  let attempts = 0

  const start = (i: number) =>
    ScriptedServer.start(after, (words) => {
      attempts++
      const target = redirectBy > 0 && attempts === 1 ? addresses[(i + redirectBy) % 3] : undefined
      if (target) return moved(target)

      if (isChosen(words)) {
        const failure = earlier.shift()
        if (failure) return failure.answer
        silent ??= i
        sent.push(words.join(" "))
      }
      return silent === i ? "silence" : leading(words)
    })
  const servers = await Promise.all([0, 1, 2].map(start))
  const addresses: readonly Address[] = servers.map(({ address }) => address)

  const first = redirectBy > 0 ? "the first server redirects to another of the three; " : ""
  const lost = earlier.map(({ name }) => `an attempt gets ${name}; `).join("")
  const scenario = `INCR n; ${first}${lost}the server that receives ${silentAt} never replies; any other would reply`

  const { outcome, end } = await timeIncrement(time, connectClient(after, { addresses }), "n")
  // After an attempt with an unknown outcome, the wait may have doubled, with jitter on top.
  const latest = loss ? 4_500 : 1_500
  const expected = loss ? "a retry after about one to four seconds" : "a retry after about a second"
  const isOnTime = outcome === "a result" && end >= 800 && end <= latest
  assertTrue(isOnTime, { scenario, expected, got: `${outcome} after ${end} ms` })
  const allLikeFirst = sent.map(() => sent[0])
  assertEqual(sent, allLikeFirst, `${scenario}\nthe attempts`)
}
