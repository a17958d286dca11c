/**
 * Tests that the engine gives up on a request when its `timeoutMs` has run out (rule 28).
 *
 * The names of inputs and events, such as `slow-a` and `reply a OK`, are explained in
 * `../support/server/watched-engine.ts`.
 */
import { setTimeout as wait } from "node:timers/promises"
import { test, group, assertTrue, assertEqual, turns } from "#suite"
import { WatchedEngine } from "../support/server/watched-engine.ts"

group("10e", "The engine, and whole servers", { timeFactor: 4 }, () => {
  test("10e.14", "a request is given up when its own `timeoutMs` has run out", { rules: [28] }, async ({ after }) => {
    await retryIfLate({ firstTimeoutMs: 60 }, async (timeoutMs) => {
      const watched = new WatchedEngine(after, { timeoutMs })
      const askedAt = new Map<string, number>()
      const waited = new Map<string, number>()
      watched.onEvent = (event) => {
        const [, name] = /^handle giveUp (.+)$/.exec(event) ?? []
        if (name !== undefined) waited.set(name, performance.now() - (askedAt.get(name) ?? 0))
      }
      watched.actions.push(`the timeout is ${timeoutMs} ms`)

      /** Sends a request after `delayMs`, and requires a giveUp for it when its `timeoutMs` has run out. */
      const assertGivenUp = async (name: string, { delayMs }: { readonly delayMs: number }): Promise<void> => {
        await wait(delayMs)
        askedAt.set(name, performance.now())
        watched.request(name)
        watched.request(`after-${name}`)

        // Timers fire in order, however busy the machine is. So the engine's timer fires before these waits end.
        await wait(2)
        await wait(timeoutMs + 5)
        watched.actions.push(`${timeoutMs} ms have passed since request ${name}`)
        await watched.settle()

        const time = waited.get(name)
        const got = time === undefined ? "none yet" : `one after ${Math.round(time)} ms`
        const hasWaitedInFull = time !== undefined && time > timeoutMs - 3
        assertTrue(hasWaitedInFull, {
          scenario: watched.scenario,
          expected: `a giveUp for ${name} after ${timeoutMs} ms`,
          got,
        })
      }

      // The attempt is in time if it would have noticed two mistakes. An engine that gives up after half of `timeoutMs`
      // is noticed if the event loop runs between 0.6 and 0.9 times `timeoutMs`. An engine that restarts `slow-a`'s
      // deadline when `slow-b` arrives gives up at 1.5 times, so `slow-a` must have been checked by 1.45 times.
      const start = performance.now()
      const hasEndedBy = (share: number) => () => performance.now() - start < timeoutMs * share
      const [wouldSeeEarly, wouldSeeLate] = await Promise.all([
        wait(timeoutMs * 0.6)
          .then(turns)
          .then(hasEndedBy(0.9)),
        assertGivenUp("slow-a", { delayMs: 0 }).then(hasEndedBy(1.45)),
        assertGivenUp("slow-b", { delayMs: timeoutMs / 2 }),
      ])

      // An engine that has one timer for all deadlines must start it again after it has fired for the last request.
      await assertGivenUp("slow-c", { delayMs: 0 })
      return wouldSeeEarly && wouldSeeLate
    })
  })

  test(
    "10e.21",
    "a giveUp waits during a pause, and does not overtake its request",
    { rules: [28, 30] },
    async ({ after }) => {
      const run = async ({ timeoutMs, requests, pauses }: PauseCase): Promise<boolean> => {
        const watched = new WatchedEngine(after, { timeoutMs })
        watched.actions.push(`the timeout is ${timeoutMs} ms`)

        const start = performance.now()
        if (pauses === "before") watched.pause()
        // One request in a hundred gets a reply. The "slow" ones never do.
        for (let i = 1; i <= requests; i++) watched.request(i % 100 === 2 ? `r${i}` : `slow${i}`)
        if (pauses === "after") {
          await turns()
          watched.pause()
        }
        const isInTime = performance.now() - start < timeoutMs - 2

        // Block the event loop, so that a deadline of 1 ms passes before the engine can handle the requests.
        blockEventLoop(2)
        await wait(timeoutMs + 2)
        await watched.settle()

        watched.resume()
        await watched.settle()
        await wait(timeoutMs + 2) // in case the deadlines were paused too
        await watched.settle()

        const givenUp = watched.handled.filter((name) => name.startsWith("giveUp")).length
        const slow = requests - Math.floor(requests / 100)
        assertEqual(
          givenUp,
          slow,
          `${watched.scenario}\nhow many of the ${slow} slow requests were followed by their giveUp`,
        )
        return isInTime
      }

      await run({ timeoutMs: 1, requests: 600, pauses: "never" })
      await Promise.all([
        run({ timeoutMs: 1, requests: 100, pauses: "before" }),
        retryIfLate({ firstTimeoutMs: 20 }, (timeoutMs) => run({ timeoutMs, requests: 1, pauses: "after" })),
      ])
    },
  )
})

/**
 * Runs `attempt` up to four times, doubling `timeoutMs` each time, until it reports that it was in time. An attempt
 * must act before a deadline passes. If a busy machine makes it late, it passes without having checked anything.
 *
 * @param attempt  throws if the engine is wrong, and otherwise returns whether it was in time
 */
async function retryIfLate(
  { firstTimeoutMs }: { readonly firstTimeoutMs: number },
  attempt: (timeoutMs: number) => Promise<boolean>,
): Promise<void> {
  for (const factor of [1, 2, 4, 8]) if (await attempt(firstTimeoutMs * factor)) return
}

function blockEventLoop(milliseconds: number): void {
  const end = performance.now() + milliseconds
  while (performance.now() < end) {
    // Busy waiting keeps all timers from firing.
  }
}

interface PauseCase {
  readonly timeoutMs: number
  readonly requests: number
  /** Whether the engine is paused before or after the requests arrive. */
  readonly pauses: "before" | "after" | "never"
}
