/** The lab's header, with the menus "Scenes" and "More". */
import type { ChangedRaft } from "../../raft/loader/changed-rafts.ts"
import { sceneMenu } from "../../raft/scenes/scene-menu.ts"
import { referenceAndStudentNames, sizes } from "../../raft/scenes/scene.ts"
import { html, joinWithSpaces, titleView, type Markup } from "../../web/markup.ts"
import { panelView } from "../../web/page/frame.ts"
import type { LabSession } from "./lab-session.ts"

const option = (value: string, label: string, chosen: string): Markup =>
  html`<option value="${value}" ${value === chosen && "selected"}>${label}</option>`

function groupOf({ isFull, isSafe }: ChangedRaft): string {
  if (isSafe) return "the reference with a harmless change"
  return isFull ? "the reference with a planted bug in project 11" : "the reference with a planted bug"
}

function changedOptions(changed: readonly ChangedRaft[], chosen: string): readonly Markup[] {
  const groups = new Set(changed.map(groupOf))
  return [...groups].map((group) => {
    const rafts = changed.filter((raft) => groupOf(raft) === group)
    const options = rafts.map(({ id, description }) => option(id, description, chosen))
    return html`<optgroup label="${group}">${options}</optgroup>`
  })
}

const button = (name: string, label: string, description: string): Markup =>
  html`<button id="${name}" data-do="${name}">${label}<small>${description}</small></button>`

/**
 * Makes a link to this page with another fragment. It includes the page's path, since `#…` alone would link to an
 * element of the page.
 */
function link(hash: string, label: string, isCurrent: boolean): Markup {
  const ariaCurrent = isCurrent && html`aria-current="true"`
  return html`<a class="button" href="${location.pathname}#${hash}" ${ariaCurrent}>${label}</a>`
}

/** The header: the scene's title, whose Raft runs, and the menus. */
export function menuView(session: LabSession): Markup {
  const { scene, replay, running } = session
  const firstClause = replay.label.replace(/[:;] .*/, "")
  const raftLabel = replay.fallbacks ? `${firstClause}, completed by the reference` : firstClause

  const stop = running?.isRandom && html`<button data-do="play">Stop</button>`
  const scenes = panelView("Scenes", scenesView(session))
  const more = panelView("More", moreView(session))
  return html`${titleView(scene.title, raftLabel)} ${stop}${scenes}${more}`
}

/**
 * Matches a book page's path with an anchor. Only such a `from` is linked to, since any other value could lead to
 * another site.
 */
const bookAnchorUrl = /^(docs|projects)\/[\w/-]+\.html#[\w-]+$/

/**
 * Shows a link back to the book's picture from which the reader has come. The URL's `from` parameter names that
 * picture.
 */
export function backLinkView(): Markup | false {
  const from = new URLSearchParams(location.hash.slice(1)).get("from") ?? ""
  return bookAnchorUrl.test(from) && html`<a class="back" href="../${from}">‹ Back to the text</a>`
}

/** Says what is different about a Raft with one change. */
export function changeView({ data, raft }: LabSession): Markup {
  const change = data.changed.find(({ id }) => id === raft)
  if (!change) return html``

  return html`<dl>
    <dt>${change.isSafe ? "Change" : "Flaw"}</dt>
    <dd>${change.description}</dd>
  </dl>`
}

function scenesView({ data: { scenes }, scene }: LabSession): Markup {
  const sceneLink = (name: string): Markup => {
    const title = scenes[name]?.title
    return link(`scene=${name}`, title ?? name, title === scene.title)
  }

  const sections = sceneMenu.map(
    ([heading, names]) =>
      html`<h2>${heading}</h2>
        ${names.map(sceneLink)}`,
  )
  return html`${sections}`
}

function raftSelectView(changed: readonly ChangedRaft[], chosen: string): Markup {
  const known = [...referenceAndStudentNames.flat(), ...changed.map(({ id }) => id)]
  const options = [
    !known.includes(chosen) && option(chosen, chosen, chosen),
    option("mine", "mine", chosen),
    option("reference", "reference", chosen),
    option("mine-11", "mine, with project 11", chosen),
    option("reference-11", "reference, with project 11", chosen),
  ]

  return html`<select id="raft">
    ${options} ${changedOptions(changed, chosen)}
  </select>`
}

/** A link to a new scene for each possible number of servers. */
function sizeLinks(current: number): readonly Markup[] {
  const links: Markup[] = []
  for (let size = sizes.min; size <= sizes.max; size++) {
    links.push(link(`servers=${size}`, String(size), size === current))
  }
  return links
}

function moreView({ data: { changed }, scene, raft, replay, isPredicting, showsFields }: LabSession): Markup {
  return html`<p>These ${scene.servers} servers are simulated. They run ${replay.label}${replay.fallbacks}.</p>
    <label>Which Raft to run ${raftSelectView(changed, raft)}</label>
    <p>Start again, with this many servers:<br />${joinWithSpaces(sizeLinks(scene.servers))}</p>
    ${button("play", "Play randomly", "until something interesting happens")}
    ${button("predict", isPredicting ? "Stop asking me" : "Ask me first", "predict each reply before you see it")}
    ${button("fields", showsFields ? "Hide fields" : "Show all fields", "nextIndex, matchIndex, votes and so on")}
    ${button("note", "Write a note", "for readers at this point")}
    ${button("share", "Share a link", "it contains the whole scene")}
    ${button("save", "Save to a file", "to open it later")}
    <label class="button">Open a file<input type="file" accept=".json" id="open" class="visually-hidden" /></label>
    <p class="soft keys">
      With a keyboard: 1 to ${scene.servers} choose a server, and ←, →, Home and End move in time.
    </p>`
}
