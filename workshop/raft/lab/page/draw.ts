import type { LabData } from "../answer.ts"
import { guide } from "./guide.ts"
import { cursorView, timelineView } from "./timeline.ts"
import { laneView, lanesView } from "./lanes.ts"
import { html, show, widthOf } from "./markup.ts"
import { menuView } from "./menu.ts"
import type { Session } from "./lab-session.ts"
import { branchesView, propertiesView, stepView } from "./step-details.ts"

/** Shows a session. Only changed parts of the page are replaced. */
export function draw(session: Session, data: LabData): void {
  const { tree, replayed, showsFields } = session
  const { states, actions } = replayed
  const { at } = session
  const [before, state] = [states[at - 1], states[at]]
  const { view, action, isWatching, isAsking, away } = guide(session, data)
  document.body.classList.toggle("watching", isWatching)
  if (state) show("lanes", lanesView(state))
  const width = widthOf("time") // before any change, since this forces a layout
  show("head", menuView(session, data))
  show("status", view)
  if (!state) return
  for (const node of state.nodes) {
    const options = { next: action, showsFields, isIsolated: away.includes(node.id) }
    show(`lane-${node.id}`, laneView(node, state, before, options))
  }
  const timeline = { ...session, states: isAsking ? states.slice(0, at + 1) : states, at, width }
  show("time", timelineView(timeline))
  show("cursor", cursorView(timeline))
  show("now", stepView({ states, actions, at, isAsking, specs: data.specs }))
  show("holds", at === 0 ? html`` : propertiesView(states, at))
  show("branches", branchesView(tree))
}
