/**
 * Explains a call that does not return. A timeout stops the code without running any `catch`, so the test cannot say
 * what it was doing. The test is therefore run once more, and this time a probe (see `test-runner/coverage/`) ends the
 * call by throwing an ordinary error. The failure then has its scenario, its event and a stack, like any other.
 */
import { limitProbe, probeRunsInLastCall, stepSoFar } from "./call-trace.ts"
import { running } from "./calls.ts"
import { TestFailure, locate } from "./failure.ts"
import type { Failure } from "./protocol.ts"

/** The call is ended when its loop has run this often. A slower loop gets a lower limit. */
const maxRuns = 100_000

/** A trigger that has fired this often in the step is taken to be the reason why the step does not end. */
const minFirings = 10

/**
 * @param timeout  the failure for the call that has just been interrupted
 * @param rerun  runs the test's body again, within a time limit
 * @returns `timeout` with the details, or `undefined` if the call did not happen again or has no probes
 */
export function explainEndlessCall(timeout: Failure, rerun: () => unknown): TestFailure | undefined {
  const loop = outermostLoop()
  if (!loop) return undefined

  const { callCount } = running
  let interruption: Error | undefined
  const onReached = (): void => {
    if (running.callCount !== callCount) return
    interruption ??= new Error("the call does not return")
    throw interruption
  }
  limitProbe({ probe: loop.probe, runs: Math.min(maxRuns, Math.floor(loop.runs / 4)), onReached })

  try {
    // A test that awaits something rejects instead of throwing, and we cannot wait for that here.
    void Promise.resolve(rerun()).catch(() => undefined)
    return undefined
  } catch (thrown) {
    if (!interruption || !(thrown instanceof TestFailure) || thrown.cause !== interruption) return undefined
    return new TestFailure({ ...thrown.failure, ...timeout, ...causeOf(interruption) }, undefined, thrown.call)
  } finally {
    limitProbe(undefined)
  }
}

/**
 * Finds the probe in the body of the loop that does not end. A loop that has ended before it has run far less often.
 * The code that the loop calls has run more often than its body, or just as often, in which case a loop's probe wins.
 * Triggers that keep firing have no loop of their own, so there it is the function that began first.
 */
function outermostLoop() {
  const probes = probeRunsInLastCall()
  const most = Math.max(0, ...probes.map(({ runs }) => runs))
  const repeated = probes.filter(({ runs }) => runs >= Math.max(4 * minFirings, most / 1000))

  const fewest = Math.min(...repeated.map(({ runs }) => runs))
  const outermost = repeated.filter(({ runs }) => runs < 1.1 * fewest)
  return outermost.find(({ isInLoop }) => isInLoop) ?? outermost[0]
}

function causeOf(interruption: Error): Partial<Failure> {
  const { because } = stepSoFar(interruption) ?? {}
  const acted = Array.isArray(because) ? because.map(String) : []

  const latest = [...new Set(acted.slice(-minFirings))]
  const firing = latest.filter((part) => acted.filter((other) => other === part).length >= minFirings)
  if (firing.length === 0) return locate(interruption) ?? {}

  return {
    summary: `the step does not end, because these triggers keep firing: ${firing.join(", ")}`,
    advice: "A trigger runs until it returns undefined, so what it sets must make its own condition false.",
    rules: [],
    faultyParts: firing,
  }
}
