/**
 * Tests `ServerEngine`, which queues a server's inputs, passes them to the replica, and executes the replica's outputs.
 * `settle` makes most of the assertions.
 *
 * The names of inputs and events, such as `slow-a` and `reply a OK`, are explained in
 * `../support/server/watched-engine.ts`.
 */
import { setTimeout as wait } from "node:timers/promises"
import { test, group, assertTrue, isEqual, assertMatches, assertEqual } from "#suite"
import { mixedWords } from "../support/project.ts"
import { plain } from "../../support/store/requests.ts"
import { performAction, sequences, trySequences, inputTypes } from "../support/server/action-sequences.ts"
import { settle, WatchedEngine, type FakeOutput } from "../support/server/watched-engine.ts"

// These tests need no sockets. The option `weight` makes them run before those that wait for whole servers. The
// first three count as short tests, so a student is shown their failures before a whole server's, which say much less.
group("10e", "The engine, and whole servers", { timeFactor: 4, weight: 1 }, () => {
  test(
    "10e.6",
    "the engine queues its inputs, and passes each to handleAll once, in order",
    { rules: [26], timeFactor: 1 },
    async ({ after }) => {
      const watched = new WatchedEngine(after)
      await watched.settle()
      watched.put("m1")
      await watched.settle()
      watched.request("a")
      await watched.settle()

      for (const name of ["b", "slow-c", "d"]) watched.request(name)
      for (const [i, type] of [...inputTypes, ...inputTypes, "message" as const].entries()) {
        watched.put(`m${i + 2}`, type)
      }
      for (const name of ["duplicate", "duplicate"]) watched.put(name)
      await watched.settle()

      for (const [i, word] of mixedWords.entries()) watched.request(`r${i}-of-${word.length}-bytes`, { word })
      await watched.settle()

      const inputs: object[] = []
      watched.onEvent = (_, input) => {
        if (input) inputs.push(input)
      }
      watched.pause()
      watched.request("e", { more: { connection: 7, now: 0 } })
      watched.resume()
      await watched.settle()
      const input = { type: "request", request: plain("e"), connection: 7, now: 0 }
      assertMatches(inputs, [input], "request e, with { connection: 7, now: 0 } as `more`: the input")

      for (const name of ["f", "slow-g"]) watched.request(name, { times: 3 })
      await watched.settle()
      const stale = inputs.slice(1).filter((later) => "connection" in later)
      assertEqual(
        stale,
        [],
        "request e has { connection: 7 } as `more`, and later ones have none: their inputs with that field",
      )

      watched.close()
      await watched.settle()
    },
  )

  test(
    "10e.7",
    "an input that arrives while outputs are being executed is queued too",
    { rules: [26], timeFactor: 1 },
    async ({ after }) => {
      for (const atEvent of ["save 0 to 1", "send m1", "reply a OK"]) {
        for (const add of ["put", "request"] as const) {
          const watched = new WatchedEngine(after)
          reactTo(watched, atEvent, () => watched[add]("next"))
          watched.put("m1")
          watched.request("a")
          await watched.settle()
        }
      }
    },
  )

  test(
    "10e.11",
    "the engine executes every output, in the order given",
    { rules: [7, 26, 27], timeFactor: 1 },
    async ({ after }) => {
      const more: readonly FakeOutput[] = [{ type: "resetElectionTimer" }, { type: "send", message: "m" }]
      const events = ["save 0 to 1", "reply a OK", "restart electionTimeout", "send m"]
      // Each order is a list of indexes into `events`, and says which outputs `handleAll` returns. The save is not
      // always first, because a leader may send entries before it saves them.
      const orders = [[0, 1, 2, 3], [0, 3, 2, 3, 1], [3, 0, 2, 1], [1], [3, 2, 1], [0, 2, 3, 0, 2, 1]]

      for (const order of orders) {
        const watched = new WatchedEngine(after)
        watched.changeOutputs = (outputs) => {
          const available = [...outputs, ...more]
          return order.map((i) => available[i]).filter((output) => output !== undefined)
        }
        watched.request("a")
        await watched.settle()

        const expected = order.map((i) => events[i])
        const scenario = `${watched.scenario}; handleAll returns ${expected.join(", ")}`
        assertEqual(watched.executed, expected, `${scenario}\nwhat the engine did`)
        const { replica, node } = watched.engine
        assertEqual(
          [replica.node, node],
          [{ calls: 1 }, { calls: 1 }],
          `${scenario}\n\`replica.node\` and \`node\` afterwards`,
        )

        watched.changeOutputs = () => []
        watched.put("m")
        await watched.settle()
        assertEqual(
          watched.engine.node,
          { calls: 2 },
          `${scenario}; then a message has no outputs\n\`node\` afterwards`,
        )
      }
    },
  )

  test(
    "10e.16",
    "`isBusy` holds back only requests, and only until the next heartbeat",
    { rules: [26, 29] },
    async ({ after }) => {
      const watched = new WatchedEngine(after, { canBeBusy: true })
      watched.isBusy = true
      watched.actions.push("isBusy returns true")

      for (const [i, together] of [inputTypes.slice(2), inputTypes, inputTypes.toReversed()].entries()) {
        watched.request(`a${i}`)
        watched.put(`m${i}`)
        await watched.settle()

        watched.request(`last${i}`)
        for (const type of together) watched.put(`${type}${i}`, type)
        await watched.settle()
        const held = [`a${i}`, `last${i}`].filter((name) => !watched.handled.includes(name))
        assertEqual(held, [], `${watched.scenario}\nthe requests that have not reached handleAll`)
      }

      watched.request("b")
      await watched.settle()
      watched.onEvent = () => {
        watched.isBusy = false
      }
      watched.put("m")
      watched.actions.push("after that message, isBusy returns false")
      await watched.settle()
    },
  )

  test(
    "10e.19",
    "Raft's inputs come before waiting requests; the event loop keeps running",
    { rules: [26, 29, 30] },
    async ({ after }) => {
      const cases = [
        { isPaused: false, requests: 1_300, puts: 300 },
        { isPaused: true, requests: 1_000, puts: 1_100 },
      ] as const

      for (const { isPaused, requests, puts } of cases) {
        const watched = new WatchedEngine(after, { canBeBusy: !isPaused })
        watched.isBusy = !isPaused // until the first heartbeat has released some requests
        if (isPaused) watched.pause()
        for (let i = 1; i <= requests; i++) watched.request(`r${i}`)
        for (let i = 1; i <= puts; i++) watched.put(`m${i}`, inputTypes[i % 3])
        if (isPaused) watched.resume()

        let inThisTurn = 0
        let maxPerTurn = 0
        watched.onEvent = (_, input) => {
          if (input?.type !== "request") return
          inThisTurn++
          maxPerTurn = Math.max(maxPerTurn, inThisTurn)
          watched.isBusy = false
        }

        let ticks = 0
        const tick = (): void => {
          inThisTurn = 0
          ticks++
          if (ticks <= 3 && !isPaused) watched.put(`late${ticks}`, inputTypes[ticks % 3])
          ticking = setImmediate(tick)
        }
        let ticking = setImmediate(tick)
        await watched.settle().finally(() => clearImmediate(ticking))

        const scenario = `${requests} requests and ${puts} of Raft's inputs are waiting${isPaused ? " after a pause" : ""}`
        assertTrue(maxPerTurn < 1_000, {
          scenario,
          expected: "at most a few hundred requests in one turn of the event loop (rule 29)",
          got: `${maxPerTurn} requests`,
        })
      }
    },
  )

  test(
    "10e.20",
    "a paused engine only queues; a resumed one continues, with its timers",
    { rules: [30], points: 0 },
    async ({ after }) => {
      const alone = sequences(["put", "request", "pause", "run"], { length: 3 }).filter((actions) =>
        actions.includes("pause"),
      )
      await trySequences(after, [...sequences(["inputs", "pause", "resume", "run"], { length: 4 }), ...alone])
    },
  )

  test(
    "10e.24",
    "close is final, and every client gets exactly one reply",
    { rules: [26, 31], points: 0 },
    async ({ after }) => {
      const all = sequences(["inputs", "pause", "resume", "run", "close"], { length: 4 })
      const withClose = all.filter((actions) => actions.includes("close"))
      await trySequences(after, withClose)

      const engines: WatchedEngine[] = []
      for (const atEvent of ["reply a OK", "reply slow-c UNKNOWN"]) {
        for (const action of ["close", "inputs", "pause", "resume"] as const) {
          const watched = new WatchedEngine(after)
          reactTo(watched, atEvent, () => performAction(watched, action))
          for (const name of ["a", "b", "slow-c", "slow-d"]) watched.request(name)
          engines.push(watched)
        }
      }

      const withShortTimeout = new WatchedEngine(after, { timeoutMs: 1 })
      withShortTimeout.actions.push("the timeout is 1 ms")
      reactTo(withShortTimeout, "reply slow-a UNKNOWN", () => withShortTimeout.close())
      withShortTimeout.pause() // so that both are given up in one batch
      for (const name of ["slow-a", "slow-b"]) withShortTimeout.request(name)
      await wait(3)
      engines.push(withShortTimeout)

      await settle(engines)
      for (const action of ["resume", "close"] as const) {
        for (const watched of engines) watched[action]()
        await settle(engines)
      }
    },
  )

  test(
    "10e.26",
    "if handleAll or save throws, the engine closes and acknowledges nothing",
    { rules: [27, 31] },
    async ({ after }) => {
      const cases = [
        { atEvent: "handle m", throwingCall: "handleAll" },
        { atEvent: "handle b", throwingCall: "handleAll" },
        { atEvent: "save", throwingCall: "save" },
      ] as const

      for (const { atEvent, throwingCall } of cases) {
        const watched = new WatchedEngine(after)
        watched.request("slow-a")
        await watched.settle()

        // What is thrown need not be an instance of Error.
        const error: Error =
          atEvent === "handle b" ? { name: "Odd", message: "injected failure" } : new Error("the disk is full")
        let saved = watched.engine.node
        let executedBeforeError: number | undefined
        let nodeDuringError = saved
        watched.onEvent = (event) => {
          if (event.startsWith(atEvent) && executedBeforeError === undefined) {
            nodeDuringError = watched.engine.node
            executedBeforeError = watched.executed.length
            watched.breakWith(error, `${throwingCall} throws`)
          }
          if (event.startsWith("save")) saved = { calls: saved.calls + 1 }
        }

        watched.put("m")
        for (const name of ["b", "c"]) watched.request(name)
        await watched.settle()
        watched.resume()
        performAction(watched, "inputs")
        await watched.settle()

        const { scenario, errors, executed, engine } = watched
        const reported = errors.map((argument) => (argument === error ? true : argument))
        assertEqual(reported, [true], `${scenario}\nthe calls of onBroken (true: with that error)`)
        const later = executed.slice(executedBeforeError).filter((event) => !event.startsWith("reply"))
        assertEqual(later, [], `${scenario}\nwhat the engine did after the error`)

        const views = [
          { name: "`node` during that call", node: nodeDuringError },
          { name: "`node` afterwards", node: engine.node },
          { name: "`replica.node` afterwards", node: engine.replica.node },
        ]
        const wrongViews = views.filter(({ node }) => !isEqual(node, saved))
        const unsaved = wrongViews.map(({ name }) => name).join(", ")
        assertTrue(unsaved === "", {
          scenario,
          expected: "the last state that was saved (rule 27)",
          got: `another state in ${unsaved}`,
        })
      }
    },
  )
})

/** Calls `body` from the engine's callback, whenever the engine executes `atEvent`. */
function reactTo(watched: WatchedEngine, atEvent: string, body: () => void): void {
  watched.onEvent = (event) => {
    if (event !== atEvent) return
    watched.actions.push(event)
    body()
  }
}
