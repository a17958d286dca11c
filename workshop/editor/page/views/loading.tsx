/** Shows how much of the editor has been loaded. */
import type { SessionProps } from "../editor-session.ts"

/** A line along the header's lower edge, which takes no room, so nothing moves when it goes. */
export function LoadingBar({ session: { loader } }: SessionProps) {
  const { percent, problem } = loader
  if (percent === 100) return null

  return (
    <div id="loading">
      <progress max={100} value={percent} aria-label="Loading the editor" />
      {problem !== undefined && <small title={problem}>Loading is stuck at {percent} %</small>}
    </div>
  )
}

/** What the panel of the tests says until it has a verdict. */
export function BeforeVerdict({ session: { loader, tests } }: SessionProps) {
  const { status } = tests.state

  if (status.kind === "stopped") return null
  if (status.kind === "does-not-load") return <p>No test can run: {status.message}</p>
  if (status.kind === "half-typed") return <p>The tests will run when you have finished this line.</p>
  if (loader.hasWorker) return <p>Starting the tests …</p>

  return (
    <>
      <p>
        <b>Loading the editor, {loader.percent} %</b>
      </p>
      <progress max={100} value={loader.percent} aria-hidden="true" />
      <p role="status">{loader.problem ?? "You can begin to read and write meanwhile."}</p>
    </>
  )
}
