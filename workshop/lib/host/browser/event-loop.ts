/** The event loop of a suite's web worker. No test that runs in a browser waits for a timer or a socket. */

export const setBackgroundInterval = (milliseconds: number, tick: () => void) => setInterval(tick, milliseconds)

/** A browser does not say what is pending, so a worker never counts as deadlocked. */
export const isIdle = (): boolean => false
export const isNothingPending = isIdle

/** This uses a message, because a browser delays repeated calls of `setTimeout` by 4 ms each. */
export function onNextTurn(resume: () => void): () => void {
  const { port1, port2 } = new MessageChannel()
  port1.onmessage = () => resume()
  port2.postMessage(null)
  return () => port1.close()
}

export function onUncaught(report: (thrown: unknown) => void): () => void {
  const listening = new AbortController()
  const { signal } = listening

  addEventListener("error", ({ error }) => report(error), { signal })
  addEventListener("unhandledrejection", ({ reason }) => report(reason), { signal })
  return () => listening.abort()
}
