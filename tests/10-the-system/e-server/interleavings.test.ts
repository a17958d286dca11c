/**
 * Tests that the engine copes with a pause, `close` or a failing save in the middle of its other work.
 *
 * The names of inputs and events, such as `slow-a` and `reply a OK`, are explained in
 * `../support/server/watched-engine.ts`.
 */
import { setTimeout as wait } from "node:timers/promises"
import { test, group, assertTrue, assertEqual, type After } from "#suite"
import { settle, WatchedEngine } from "../support/server/watched-engine.ts"

group("10e", "The engine, and whole servers", { timeFactor: 4 }, () => {
  test(
    "10e.22",
    "a pause loses nothing, whatever the engine was doing",
    { rules: [26, 28, 30], points: 0 },
    async ({ after }) => {
      const [first] = await assertCopesInEverySituation(after, (watched) => watched.pause())
      const count = (start: string) => first?.executed.filter((event) => event.startsWith(start)).length
      const scenario = `${first?.scenario}; the outputs of each batch begin with a save and end with a message`
      assertEqual(count("send last"), count("save"), `${scenario}\nhow many of these messages were sent`)
    },
  )

  test(
    "10e.25",
    "a closed engine leaves no timer that keeps the process alive",
    { rules: [30, 31], points: 0 },
    async ({ after }) => {
      const timers = (): number => process.getActiveResourcesInfo().filter((name) => name === "Timeout").length
      for (const isPaused of [false, true]) {
        const before = timers()
        const watched = new WatchedEngine(after)
        const sendRequests = (kind: string): void => {
          for (let i = 1; i <= 40; i++) watched.request(`${kind}${i}`)
        }

        for (const kind of ["answered", "slow"]) sendRequests(kind)
        await watched.settle()

        if (isPaused) watched.pause()
        sendRequests("queued")
        watched.close()
        sendRequests("late")
        await watched.settle()

        const scenario = `40 requests are answered, 40 wait for a reply${isPaused ? "; pause" : ""}; 40 are queued; close; 40 more arrive`
        const left = timers() - before
        // A leak would leave at least 40 timers. A few may belong to other code.
        assertTrue(left < 20, {
          scenario,
          expected: "every waiting request's `deadline` to be cleared",
          got: `${left} more timers than before`,
        })
      }
    },
  )

  test(
    "10e.31",
    "close answers every client, whatever the engine was doing",
    { rules: [26, 28, 30, 31], points: 0 },
    async ({ after }) => {
      await assertCopesInEverySituation(after, (watched) => watched.close())
    },
  )

  test(
    "10e.32",
    "a save that fails leaves no client waiting, whatever the engine was doing",
    { rules: [26, 27, 28, 30, 31], points: 0 },
    async ({ after }) => {
      await assertCopesInEverySituation(after, (watched) => {
        onFirst(watched, "save", () => watched.breakWith(new Error("the disk is full"), "save throws"))
      })
    },
  )
})

/** Creates an engine, and calls `interrupt` while the engine is in the middle of something. */
type Situation = (after: After, interrupt: (watched: WatchedEngine) => void) => Promise<WatchedEngine> | WatchedEngine

/** Calls `body` at the first event that begins with `atEvent`. */
function onFirst(watched: WatchedEngine, atEvent: string, body: () => void): void {
  watched.onEvent = (event) => {
    if (!event.startsWith(atEvent)) return
    watched.onEvent = () => undefined
    watched.actions.push(event)
    body()
  }
}

/** The engine has executed some outputs of a batch, and more remain. */
const betweenOutputs: Situation = (after, interrupt) => {
  const watched = new WatchedEngine(after)
  watched.changeOutputs = (outputs) => [...outputs, { type: "send", message: "last" }]
  onFirst(watched, "reply", () => interrupt(watched))
  for (const name of ["a", "b", "slow-c"]) watched.request(name)
  return watched
}

/** The engine has handled one batch, and more requests wait: there are more than it may handle at a time (rule 29). */
const betweenBatches: Situation = (after, interrupt) => {
  const watched = new WatchedEngine(after)
  onFirst(watched, "reply", () => queueMicrotask(() => interrupt(watched)))
  for (let i = 1; i <= 1_000; i++) watched.request(`r${i}`)
  return watched
}

/** The engine holds requests back, because `isBusy` returns true. */
const whileBusy: Situation = async (after, interrupt) => {
  const watched = new WatchedEngine(after, { canBeBusy: true })
  watched.isBusy = true
  watched.actions.push("isBusy returns true")
  for (const name of ["a", "slow-b"]) watched.request(name)
  await watched.settle()

  interrupt(watched)
  watched.isBusy = false
  watched.put("m", "heartbeatTimeout")
  return watched
}

/** The deadlines of two requests have passed during a pause, and their giveUps are still to be handled. */
const beforeGivingUp: Situation = async (after, interrupt) => {
  const watched = new WatchedEngine(after, { timeoutMs: 1 })
  watched.pause()
  for (const name of ["slow-a", "slow-b"]) watched.request(name)
  await wait(2) // timers fire in order, so the deadlines have passed
  watched.actions.push("their `timeoutMs` runs out")

  interrupt(watched)
  return watched
}

/** Interrupts every situation, resumes the engines, and gives each another input. `settle` makes the assertions. */
async function assertCopesInEverySituation(
  after: After,
  interrupt: (watched: WatchedEngine) => void,
): Promise<WatchedEngine[]> {
  const engines: WatchedEngine[] = []
  for (const situation of [betweenOutputs, betweenBatches, whileBusy, beforeGivingUp]) {
    engines.push(await situation(after, interrupt))
  }
  await settle(engines)

  for (const watched of engines) {
    watched.resume()
    watched.put("next")
  }
  await settle(engines)
  return engines
}
