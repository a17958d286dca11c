/** The lab's four regions: the verdict, the cluster, the trace of the run, and the timeline with its buttons. */
import { describeStep } from "../trace/headline.ts"
import { Cluster } from "./cluster/cluster.tsx"
import { Header } from "./header.tsx"
import type { LabSession } from "./lab-session.ts"
import { viewOf } from "./lab-state.ts"
import { Transport } from "./timeline/transport.tsx"
import { Trace } from "./trace/trace.tsx"
import { Problem, Verdict } from "./verdict.tsx"

export function Lab({ session }: { readonly session: LabSession }) {
  const { problem, notice } = session.state
  const view = viewOf(session.state)

  return (
    <div id="lab" data-playback={session.state.playback}>
      <Header session={session} />
      <div id="notice" role="status">
        {notice !== null && (
          <p>
            {notice} <button onClick={() => session.set({ notice: null })}>Dismiss</button>
          </p>
        )}
      </div>
      <main class={problem === null ? undefined : "outdated"}>
        {problem !== null && <Problem problem={problem} session={session} />}
        {problem === null && view && <Verdict view={view} session={session} />}
        {problem === null && !view && <p class="loading">Loading …</p>}
        {view && <Cluster view={view} session={session} />}
        {view && <Trace view={view} session={session} />}
        {view && <Transport view={view} session={session} />}
        <p class="visually-hidden" aria-live="polite">
          {view && view.playback !== "playing" && `Step ${view.at}: ${describeStep(view.states, view.at)}`}
        </p>
      </main>
    </div>
  )
}
