/**
 * The client's pauses and deadlines. A busy machine must not make a correct client fail, so "too soon" is measured in real
 * time, which such a machine only stretches, and "too late" in ticks of a timer, which it only skips.
 */
import { setTimeout as wait } from "node:timers/promises"
import { awaiting, check, countConnections, group, holds, hurryTimers, matches, same, type After } from "#suite"
import type { Address, ClusterClientOptions } from "../../projects/10-the-system/contract.ts"
import { freePort } from "../../workshop/lib/ports.ts"
import {
  client,
  commands,
  failures,
  inTurn,
  isOpen,
  mayRepeat,
  moved,
  nameOf,
  noLeader,
  outcomeOf,
  startLeader,
  withEnoughPatience,
  withSessions,
} from "./clients.ts"
import { integer } from "./project.ts"
import { ScriptedServer } from "./wire.ts"

/** A time in milliseconds, measured in both ways. */
interface Time {
  readonly real: number
  readonly ticked: number
}

class Stopwatch {
  readonly #start = performance.now()
  readonly #watchers: (() => void)[] = []
  #ticked = 0

  constructor(after: After) {
    const timer = setInterval(() => {
      this.#ticked += 5
      for (const watcher of this.#watchers) watcher()
    }, 5)
    after(() => clearInterval(timer))
  }

  get now(): Time {
    return { real: Math.round(performance.now() - this.#start), ticked: this.#ticked }
  }

  /** Returns a growing list of the times at which `count` increased. */
  record(count: () => number): readonly Time[] {
    const times: Time[] = []
    this.#watchers.push(() => {
      while (times.length < count()) times.push(this.now)
    })
    return times
  }
}

const at = (...servers: readonly ScriptedServer[]) => ({ addresses: servers.map(({ address }) => address) })

const gapsOf = (times: readonly Time[], way: keyof Time): readonly number[] =>
  times.slice(1).map((time, i) => time[way] - (times[i]?.[way] ?? 0))

/** @param pauses  how many pauses there may be between two of these attempts */
function requireGrowingPauses(attempts: readonly Time[], end: Time, scenario: string, pauses: number): void {
  const real = gapsOf([...attempts, end], "real")
  const got = `${attempts.length} attempts, with pauses of ${real.slice(0, 12).join(", ")}${real.length > 12 ? ", …" : ""} ms`
  if (attempts.length === 0) return // the machine was too busy
  const isGrowing = attempts.length <= 35 && (attempts.length < 4 || Math.max(...real) >= 75)
  holds(isGrowing, scenario, "pauses that increase to about 200 ms", got)
  holds(
    Math.max(...gapsOf([...attempts, end], "ticked")) <= 450 * pauses,
    scenario,
    "no pause much longer than 200 ms",
    got,
  )
  if (pauses === 1) requireShortFirstPause(attempts, scenario)
}

function requireShortFirstPause(attempts: readonly Time[], scenario: string): void {
  const first = gapsOf(attempts.slice(0, 4), "ticked")
  const got = `pauses of at least ${first.join(", ")} ms`
  holds(first.length === 0 || Math.min(...first) <= 75, scenario, "a first pause of about 10 ms", got)
}

group("10e", "The client", () => {
  check("10e.26", [34], "`patience` starts when a command's turn comes", mayRepeat, async ({ after }) => {
    const scenario = "INCR a and INCR b at once; a gets no reply; b gets CLUSTERDOWN, then 1"
    await withEnoughPatience(scenario, "a result for b", async (patience) => {
      const second = inTurn(noLeader, ":1\r\n")
      const server = await startLeader(after, (words) => (words.at(-1) === "a" ? "silence" : second(words)))
      const it = client(after, { addresses: [server.address], patience })
      const [, outcome = ""] = await Promise.all(["a", "b"].map((key) => outcomeOf(it.command("INCR", key))))
      return outcome === "a result" ? null : outcome
    })
  })

  check(
    "10e.27",
    [34, 35],
    "whatever fails, the pauses increase, until `patience` runs out",
    { timeFactor: 3 },
    async ({ after }) => {
      const patience = 1_200
      const dead = { host: "127.0.0.1", port: await freePort() }
      const connections = countConnections(after, dead.port)
      const failing = await Promise.all(
        failures.map(async (each) => ({ ...each, server: await startLeader(after, () => each.answer) })),
      )
      const silent = await startLeader(after, () => "silence")
      const circle: ScriptedServer = await startLeader(after, () => moved(circle.address))
      const gone = { ...dead, port: await freePort() }
      const stale = await startLeader(after, () => moved(gone))
      const startLost = () => ScriptedServer.start(after, () => noLeader)
      const lost = [await startLost(), await startLost(), await startLost()] as const
      const opening = withSessions(() => noLeader)
      const late = await ScriptedServer.start(after, (words) => (watch.now.real < 800 ? noLeader : opening(words)))
      const watch = new Stopwatch(after)
      const run = async (what: string, options: ClusterClientOptions, count?: () => number, pauses = 1) => {
        const scenario = `INCR n, with a \`patience\` of 1,200 ms; ${what}`
        const attempts = count && watch.record(count)
        const outcome = await outcomeOf(client(after, { ...options, patience }).command("INCR", "n"))
        const end = watch.now
        const isOnTime = outcome !== "a result" && end.real >= patience - 400 && end.ticked <= patience + 400
        holds(isOnTime, scenario, "a rejection after about 1,200 ms", `${outcome} after ${end.real} ms`)
        if (attempts) requireGrowingPauses(attempts, end, scenario, pauses)
      }
      const startsAgain = async (): Promise<void> => {
        const refused = (times: number) => [...Array<string>(times).fill(noLeader), ":1\r\n"]
        const server = await startLeader(after, inTurn(...refused(5), ...refused(2)))
        const it = client(after, { addresses: [server.address] })
        const attempts = watch.record(() => commands(server).filter((line) => line.endsWith("b")).length)
        for (const key of ["a", "b"]) await it.command("INCR", key)
        requireShortFirstPause(attempts, "INCR a gets CLUSTERDOWN five times, then 1; INCR b gets CLUSTERDOWN")
      }
      const all = Promise.all([
        startsAgain(),
        ...failing.map(({ name, server }) => run(`it always gets ${name}`, at(server), () => commands(server).length)),
        run("no server is listening", { addresses: [dead] }, () => connections.count),
        run("it never gets a reply", at(silent)),
        run("the server always redirects to itself", at(circle)),
        run("the server always redirects to a dead one", at(stale), () => commands(stale).length, 2),
        run(
          "once: false; three servers reply CLUSTERDOWN",
          { ...at(...lost), once: false },
          () => lost[0].asked.length,
          3,
        ),
        run("the session is opened after 800 ms; the command always gets CLUSTERDOWN", at(late)),
      ])
      await awaiting("commands that keep failing to reject; `patience` is 1,200 ms", all)
    },
  )

  check(
    "10e.15",
    [35, 36],
    "after a second without a reply, a session goes on at the next server",
    { timeFactor: 3 },
    async ({ after }) => {
      const watch = new Stopwatch(after)
      /**
       * Of three servers, the first to receive the chosen command never replies again.
       * @param jump  if not 0, the very first attempt is redirected to the server that is this many places further on
       * @param losses  how many attempts end without a result before that
       */
      const run = async (what: string, isChosen: (words: readonly string[]) => boolean, jump: number, losses = 0) => {
        const earlier = failures.filter(({ mayBeDone }) => mayBeDone).slice(0, losses)
        const leading = withSessions(() => ":1\r\n")
        const sent: string[] = []
        let silent: number | undefined
        let attempts = 0
        const start = (i: number) =>
          ScriptedServer.start(after, (words) => {
            const target = jump > 0 && ++attempts === 1 ? addresses[(i + jump) % 3] : undefined
            if (target) return moved(target)
            const failure = isChosen(words) && earlier.shift()
            if (failure) return failure.answer
            if (isChosen(words)) {
              silent ??= i
              sent.push(words.join(" "))
            }
            return silent === i ? "silence" : leading(words)
          })
        const addresses: readonly Address[] = (await Promise.all([0, 1, 2].map(start))).map(({ address }) => address)
        const first = jump > 0 ? "the first server redirects to another of the three; " : ""
        const lost = earlier.map(({ name }) => `an attempt gets ${name}; `).join("")
        const scenario = `INCR n; ${first}${lost}the server that receives ${what} never replies; any other would reply`
        const begin = watch.now
        const reply = client(after, { addresses }).command("INCR", "n")
        matches(await awaiting(`the reply (${scenario})`, reply).catch(nameOf), integer(1), scenario)
        const [real, ticked] = [watch.now.real - begin.real, watch.now.ticked - begin.ticked]
        holds(real >= 800 && ticked <= 1_500, scenario, "a retry after about a second", `the result after ${real} ms`)
        same(
          sent,
          sent.map(() => sent[0]),
          `${scenario}\nthe attempts`,
        )
      }
      const withoutSession = async (): Promise<void> => {
        const server = await ScriptedServer.start(after, () => "silence")
        const it = client(after, { addresses: [server.address], once: false, patience: 1_100 })
        const outcome = await outcomeOf(it.command("INCR", "n"))
        const scenario = "once: false; INCR n gets no reply within a `patience` of 1,100 ms"
        if (server.asked.length === 0) return // the machine was too busy
        same(commands(server), ["INCR n"], `${scenario}: the commands sent`)
        same(outcome, "OutcomeUnknown", scenario)
      }
      const runs = [0, 1, 2].flatMap((jump) => [
        run("the command", (words) => !isOpen(words), jump),
        run("SESSION OPEN", isOpen, jump),
      ])
      const keepsWaiting = async (): Promise<void> => {
        const server = await ScriptedServer.start(after, () => "silence")
        const it = client(after, { addresses: [server.address], once: false, patience: 60_000 })
        const outcome = await Promise.race([outcomeOf(it.command("INCR", "n")), wait(1_100, "still waiting")])
        same(outcome, "still waiting", "once: false; `patience` is a minute; INCR n has had no reply for 1,100 ms")
      }
      await Promise.all([
        ...runs,
        run("the command", (words) => !isOpen(words), 0, 2),
        withoutSession(),
        keepsWaiting(),
      ])
    },
  )

  check(
    "10e.31",
    [33, 34],
    "only `patience` limits the number of attempts and redirects",
    { timeFactor: 4 },
    async ({ after }) => {
      hurryTimers(after, 500)
      const run = async (what: string, once: boolean, answer: (server: ScriptedServer) => string): Promise<void> => {
        const end = performance.now() + 300 // a client may pause in another way
        const server: ScriptedServer = await startLeader(after, () =>
          commands(server).length <= 35 && performance.now() < end ? answer(server) : ":1\r\n",
        )
        const it = client(after, { addresses: [server.address], once, patience: 60_000 })
        const outcome = await awaiting(`the reply to INCR n, after ${what}`, outcomeOf(it.command("INCR", "n")))
        const scenario = `once: ${once}; \`patience\` is a minute; INCR n gets ${what} ${commands(server).length} times`
        same(outcome, "a result", scenario)
      }
      await Promise.all([
        run("CLUSTERDOWN", true, () => noLeader),
        run("UNKNOWN", true, () => "-UNKNOWN not in time\r\n"),
        run("MOVED", false, ({ address }) => moved(address)),
      ])
    },
  )

  check("10e.28", [34], "the default `patience` is ten seconds", async ({ after }) => {
    const [date, precise] = [Date.now, performance.now.bind(performance)]
    after(() => {
      Date.now = date
      performance.now = precise
    })
    let ahead = 0
    Date.now = () => date() + ahead
    performance.now = () => precise() + ahead
    /** The clocks jump ahead during the first attempt, and the third succeeds. A client that uses only timers does not notice. */
    const outcomeAfter = async (jump: number, options: Pick<ClusterClientOptions, "patience">): Promise<string> => {
      const next = inTurn(noLeader, noLeader, ":1\r\n")
      const server: ScriptedServer = await startLeader(after, (words) => {
        if (commands(server).length === 1) ahead += jump
        return next(words)
      })
      return await outcomeOf(client(after, { addresses: [server.address], ...options }).command("INCR", "n"))
    }
    const scenario = (seconds: number) =>
      `no \`patience\` is given; INCR n gets CLUSTERDOWN for ${seconds} seconds (the check moves the clock)`
    const start = date()
    const early = await outcomeAfter(8_000, {})
    if (date() - start < 1_500) same(early, "a result", scenario(8))
    if ((await outcomeAfter(12_000, { patience: 10_000 })) === "a result") return
    const outcome = await outcomeAfter(12_000, {})
    holds(outcome !== "a result", scenario(12), "a rejection", outcome)
  })
})
