import type { ChangedRaft } from "../../raft/link/changed-rafts.ts"
import { course } from "../../raft/scenes/course.ts"
import { counterparts, sizes } from "../../raft/scenes/scene.ts"
import { html, titleView, type Markup } from "../../web/markup.ts"
import { panelView } from "../../web/page/frame.ts"
import type { Session } from "./lab-session.ts"

const option = (value: string, label: string, chosen: string): Markup =>
  html`<option value="${value}" ${value === chosen && "selected"}>${label}</option>`

function changedOptions(changed: readonly ChangedRaft[], chosen: string): readonly Markup[] {
  const groupOf = ({ isFull, isSafe }: ChangedRaft): string =>
    isSafe ? "ours with a harmless change" : `ours with a planted bug${isFull ? " in project 11" : ""}`
  return [...new Set(changed.map(groupOf))].map((group) => {
    const options = changed.filter((each) => groupOf(each) === group).map(({ id, what }) => option(id, what, chosen))
    return html`<optgroup label="${group}">${options}</optgroup>`
  })
}

const button = (name: string, label: string, what: string): Markup =>
  html`<button id="${name}" data-do="${name}">${label}<small>${what}</small></button>`

/** Includes the page's path, since `#…` alone would link to an element of the page. */
const link = (hash: string, label: string, isCurrent: boolean): Markup =>
  html`<a class="button" href="${location.pathname}#${hash}" ${isCurrent && html`aria-current="true"`}>${label}</a>`

/** The header: the scene's title, whose Raft runs, and the menus. */
export function menuView(session: Session): Markup {
  const { data, scene, replay, running } = session
  const whose = replay.what.replace(/[:;] .*/, "") + (replay.filledIn ? ", completed by ours" : "")
  // A page of the site may show the lab in a frame, which links to other pages must leave.
  return html`${data.isSite && html`<a class="button" href="../" target="_top">‹ Home</a>`}${titleView(scene.title, whose)}
  ${running?.isRandom && html`<button data-do="play">Stop</button>`}${panelView("Scenes", scenesView(session))}${panelView("More", moreView(session))}`
}

/** Says what is different about a Raft with one change. */
export function changeView({ data, raft }: Session): Markup {
  const change = data.changed.find(({ id }) => id === raft)
  return html`${
    change &&
    html`<dl>
      <dt>${change.isSafe ? "Change" : "Flaw"}</dt>
      <dd>${change.what}</dd>
    </dl>`
  }`
}

function scenesView({ data: { scenes }, scene }: Session): Markup {
  const sceneLink = (name: string): Markup =>
    link(`scene=${name}`, scenes[name]?.title ?? name, scenes[name]?.title === scene.title)
  return html`${course.map(
    ([heading, names]) =>
      html`<h2>${heading}</h2>
        ${names.map(sceneLink)}`,
  )}`
}

function moreView({ data: { changed }, scene, raft, replay, isPredicting, showsFields }: Session): Markup {
  const known = [...counterparts.flat(), ...changed.map(({ id }) => id)]
  const counts = Array.from({ length: sizes.max - sizes.min + 1 }, (_, i) => sizes.min + i)
  return html`<p>These ${scene.servers} servers are simulated. They run ${replay.what}${replay.filledIn}.</p>
    <label
      >Which Raft to run
      <select id="raft">
        ${!known.includes(raft) && option(raft, raft, raft)}${option("projects", "mine", raft)}${option("solutions", "ours", raft)}${option("project-11", "mine, with project 11", raft)}${option("solutions-11", "ours, with project 11", raft)}
        ${changedOptions(changed, raft)}
      </select></label
    >
    <p>
      Start again, with this many servers:<br />${counts.map((n) => [link(`servers=${n}`, String(n), n === scene.servers), " "])}
    </p>
    ${button("play", "Play randomly", "until something interesting happens")}
    ${button("predict", isPredicting ? "Stop asking me" : "Ask me first", "predict each reply before you see it")}
    ${button("fields", showsFields ? "Hide fields" : "Show all fields", "nextIndex, matchIndex, votes and so on")}
    ${button("note", "Write a note", "for readers at this point")}
    ${button("share", "Share a link", "it contains the whole scene")}
    ${button("save", "Save to a file", "to open it later")}
    <label class="button">Open a file<input type="file" accept=".json" id="open" class="visually-hidden" /></label>
    ${changed.length > 0 && html`<a class="button" href="play.html" target="_top">Play the game</a>`}
    <p class="soft keys">
      With a keyboard: 1 to ${scene.servers} choose a server, and ←, →, Home and End move in time.
    </p>`
}
