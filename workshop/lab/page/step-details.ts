/** The lab's details: what a step changed, which properties hold, the branches tried so far, and a glossary. */
import { figure3Descriptions } from "../../raft/loader/safety-properties.ts"
import { isProgramNode } from "../../raft/program/program-node.ts"
import { firstViolation, violationOf, type ClusterState } from "../../raft/scenes/replay.ts"
import { describeRead, freshReads, hasProject11 } from "../../raft/scenes/reads.ts"
import type { ReplayDifference } from "../replay-difference.ts"
import { countSharedActions, type ActionTree } from "../../raft/scenes/action-tree.ts"
import { programInScenes } from "../../raft/scenes/scene.ts"
import type { LabSession } from "./lab-session.ts"
import { html, type Markup } from "../../web/markup.ts"
import { reasonView } from "./reasons.ts"
import { describeAction, fieldsOf, referencesView, paraphrase } from "./descriptions.ts"
import { isSame } from "../../lib/is-same.ts"
import { formatActions } from "../../raft/scenes/notation.ts"

/**
 * Shows the buttons that move backward and forward by one step.
 * @param backTo  the step that "Back" leads to. It undoes "Next", which may have taken several steps
 */
export function stepperView({ replay: { actions }, at }: LabSession, backTo: number | undefined): Markup {
  const isAtStart = String(at === 0)
  const back =
    backTo !== undefined && html`<button id="back" data-at="${backTo}" aria-disabled="${isAtStart}">« Back</button>`

  return html`<div class="tools">
    ${back}
    <button id="backward" data-at="${at - 1}" aria-disabled="${isAtStart}" aria-label="Step backward">‹ Step</button>
    <button id="forward" data-at="${at + 1}" aria-disabled="${String(at >= actions.length)}" aria-label="Step forward">
      Step ›
    </button>
    <small>${actions.length > 0 && `step ${at} of ${actions.length}`}</small>
  </div>`
}

/** Shows the last step and everything it changed. */
export function stepView({ replay: { states, actions }, at, raft }: LabSession): Markup {
  const before = states[at - 1]
  const state = states[at]
  if (!before || !state) return html``

  const { action, stepRecord } = state
  const impossible = html`This step is not possible: no such message is in flight, or this network does not allow it
  (<code>${formatActions(actions.slice(at - 1, at))}</code>)`
  const parts = (stepRecord?.because ?? []).map((part) => html`<code>${part}</code> `)
  const decidedBy = parts.length > 0 && html`<p class="soft">Decided by ${parts}</p>`
  const references = action && raft !== programInScenes && referencesView(action)

  return html`<p>${action ? describeAction(action) : impossible}.</p>
    ${reasonView(states, at, null)} ${changesView(before, state)} ${decidedBy} ${references}`
}

const row = (name: string, value: Markup | string): Markup =>
  html`<tr>
    <th scope="row">${name}</th>
    <td>${value}</td>
  </tr>`

/** For the server that acted, shows which fields changed and which messages it sent. */
function changesView(before: ClusterState, { nodes, stepRecord }: ClusterState): Markup {
  const after = stepRecord?.after
  const old = fieldsOf(before.nodes.find(({ id }) => id === after?.id))
  const now = fieldsOf(nodes.find(({ id }) => id === after?.id))
  const changed = Object.keys(now).filter((name) => old[name] !== now[name])
  const rows = changed.map((name) => row(name, html`<s>${old[name]}</s> → ${now[name]}`))

  const sent = (stepRecord?.sent ?? []).map((message) => `“${paraphrase(message).text}” to ${message.to}`)
  if (sent.length > 0) rows.push(row("sends", sent.join(", ")))

  // A server behind `--program` reports what else it did. If it ignores a step, it keeps its last report.
  const hasChanged = !before.nodes.some((node) => isSame(node, after))
  if (after && isProgramNode(after) && hasChanged) {
    const { did = [], note = null } = after.report
    if (did.length > 0) rows.push(row("also", did.join("; ")))
    if (note !== null) rows.push(row("note", note))
  }

  for (const result of stepRecord?.reads ?? []) rows.push(row("to the client", describeRead(result)))

  return html`<table>
    <tbody>
      ${rows}
    </tbody>
  </table>`
}

/**
 * Shows where two replays differ.
 * @param stepIndex  the step that the page shows
 */
export function differenceView(
  { at, detail, before, old, now }: ReplayDifference,
  stepIndex: number,
  labels: { readonly old: string; readonly now: string },
): Markup {
  const where = detail === null ? `step ${at}` : `step ${at}, in ${detail}`
  const title = html`<b>The result differs at ${where}.</b>`
  if (stepIndex !== at) return html`<p>${title} <button data-at="${at}">Go there</button></p>`

  return html`<div class="banner">
    ${title}
    <p>${labels.old}:</p>
    ${changesView(before, old)}
    <p>${labels.now}:</p>
    ${changesView(before, now)}
  </div>`
}

export function propertiesView(states: readonly ClusterState[], at: number): Markup {
  const step = firstViolation(states.slice(0, at + 1))
  const broken = violationOf(states[step])

  const watched = new Map(figure3Descriptions)
  if (states[0]?.nodes.some(hasProject11)) watched.set(freshReads.name, freshReads.description)
  const kept = [...watched].filter(([name]) => name !== broken?.property)

  const brokenItem = broken && html`<li class="bad"><b>✘ ${broken.property}</b> at step ${step}: ${broken.what}</li>`
  const keptItems = kept.map(([name, meaning]) => html`<li>✔ ${name} <span class="soft">· ${meaning}</span></li>`)
  return html`<ul class="good">
    ${brokenItem} ${keptItems}
  </ul>`
}

export function branchesView({ branches, current }: ActionTree): Markup {
  if (branches.length < 2) return html``

  const buttons = branches.map((branch, i) => {
    const sharedSteps = countSharedActions(branch, branches[current] ?? [])
    const from = i === current ? "this one" : `from step ${sharedSteps + 1} on`
    return html`<button id="branch-${i}" data-branch="${i}">${i + 1}<small> ${from}</small></button> `
  })
  return html`<p>${buttons}</p>`
}

const glossary = {
  message:
    "A bubble on the board; those that have no room are counted. Each waits until you deliver it or lose it. “Twice” delivers it and keeps a copy.",
  RequestVote: "A candidate's message, which asks for a vote.",
  AppendEntries:
    "A leader's message with entries for a log. Without entries, it is a heartbeat, which only says that the leader is there.",
  committed: "What the game calls “saved”. A server fills the box of an entry that it knows to be committed.",
  term: "A numbered period with at most one leader. Each has a colour, and a narrow box shows only its number.",
  "nextIndex, matchIndex":
    "For each follower: the entry that the leader will send next, and the last that it knows to have arrived.",
  "the paper": "“In Search of an Understandable Consensus Algorithm”, which describes Raft.",
}

const definitions = Object.entries(glossary).map(
  ([word, meaning]) =>
    html`<dt>${word}</dt>
      <dd>${meaning}</dd>`,
)

export const wordsView = html`<dl>${definitions}</dl>`
