import type { LabData } from "../answer.ts"
import { parseScene, toLink, formatScene } from "../scene.ts"
import { readAddress } from "./address.ts"
import { draw } from "./draw.ts"
import { html, show, toText } from "./markup.ts"
import { lastChangeOf } from "./reasons.ts"
import { Session, type SavedSession } from "./lab-session.ts"
import { askServer, askSite, onSave } from "./requests.ts"
import "./theme.ts"
import { describeAction } from "./descriptions.ts"

const data = JSON.parse(document.getElementById("data")?.textContent ?? "{}") as LabData
const session = new Session(data.scene, data.isSite ? askSite : askServer, () => {
  draw(session, data)
})

show("main", html`${["lanes", "now", "holds", "branches"].map((id) => html`<section id="${id}"></section>`)}`)

/** The actions of the buttons under “More”. */
const commands: Readonly<Record<string, () => Promise<void> | void>> = {
  play: async () => {
    if (session.running) session.running = null
    else await session.play()
  },
  watch: () => {
    session.isWatching = false
  },
  predict: () => {
    session.isPredicting = !session.isPredicting
  },
  fields: () => {
    session.showsFields = !session.showsFields
  },
  note: () => {
    const { scene } = session
    const text = prompt(
      "A note for readers at this point:",
      scene.notes.find(({ at }) => at === session.at)?.text ?? "",
    )
    if (text !== null) session.annotate(text)
  },
  share: async () => {
    history.replaceState(null, "", `#s=${await toLink(session.current())}`) // this triggers no `hashchange`, which would open a scene
    await navigator.clipboard.writeText(location.href).catch(() => undefined)
    session.showMessage("Copied a link to this page that contains the whole scene.")
  },
  save: () => {
    const scene = session.current()
    const link = document.createElement("a")
    link.href = URL.createObjectURL(new Blob([formatScene(scene)], { type: "application/json" }))
    link.download = `${scene.title.toLowerCase().replace(/[^a-z0-9]+/g, "-")}.json`
    link.click()
    URL.revokeObjectURL(link.href)
  },
}

/** The actions of a click on an element with one of these `data-` attributes. */
const clicks: Readonly<Record<string, (value: string) => Promise<void> | void>> = {
  act: (action) => session.act(action),
  at: (at) => session.change({ at: Number(at) }),
  walk: (at) => session.walk(Number(at)),
  guess: (word) => session.predict(word === "yes"),
  raft: (raft) => session.choose(raft),
  field: (field) => session.change({ at: lastChangeOf(session.replayed.states, session.at, field) }),
  branch: (branch) => {
    const current = Number(branch)
    return session.change({ current, at: session.tree.branches[current]?.length ?? 0 })
  },
  do: async (name) => {
    await commands[name]?.()
    session.draw()
  },
}
const clickable = Object.keys(clicks).map((name) => `[data-${name}]`)

async function attempt(work: () => Promise<void> | void): Promise<void> {
  try {
    await work()
  } catch (error) {
    session.showMessage(error instanceof Error ? error.message : String(error))
  }
}

document.addEventListener("click", ({ target, detail }) => {
  if (!(target instanceof Element)) return
  if (target.closest("a")?.href === location.href) void attempt(openAddress) // otherwise, a `hashchange` follows
  const element = target.closest<HTMLElement | SVGElement>(clickable.join())
  const { dataset = {} } = element ?? {}
  if (dataset.act !== undefined && detail > 1) return // ignore the second click of a double click, since the button may have changed
  if (element && dataset.do === undefined && dataset.walk === undefined) session.running = null
  for (const [name, value = ""] of Object.entries(dataset)) void attempt(() => clicks[name]?.(value))
  if (dataset.do !== undefined) target.closest<HTMLElement>("[popover]")?.hidePopover()
})

document.addEventListener("pointerover", ({ target }) => {
  const element = target instanceof Element ? target.closest<HTMLElement>("[data-field]") : null
  const { field, details = "" } = element?.dataset ?? {}
  if (!element || field === undefined) return
  const at = lastChangeOf(session.replayed.states, session.at, field)
  const action = session.replayed.states[at]?.action
  const who = action ? `changed in step ${at}: ${toText(describeAction(action))}` : "unchanged since the start"
  element.title = details === "" ? who : `${details}; ${who}`
})

document.addEventListener("change", ({ target }) => {
  if (target instanceof HTMLElement) target.closest<HTMLElement>("[popover]")?.hidePopover()
  if (target instanceof HTMLSelectElement) void attempt(() => session.choose(target.value))
  const [file] = target instanceof HTMLInputElement ? (target.files ?? []) : []
  if (file) void attempt(async () => session.open(parseScene(await file.text())))
})

document.addEventListener("keydown", (event) => {
  const { key, ctrlKey, metaKey, altKey } = event
  const { at } = session
  const last = session.replayed.states.length - 1
  const positions: Readonly<Record<string, number>> = { ArrowLeft: at - 1, ArrowRight: at + 1, Home: 0, End: last }
  const position = positions[key]
  if (position === undefined || ctrlKey || metaKey || altKey) return
  event.preventDefault() // otherwise, a list that has the focus would also change
  session.running = null
  void session.change({ at: Math.max(0, Math.min(last, position)) })
})

async function openAddress(): Promise<void> {
  await session.open(...(await readAddress(location.hash, data)))
}

addEventListener("hashchange", () => void attempt(openAddress))
const redraw = (): void => {
  session.draw()
}
addEventListener("resize", redraw)
addEventListener("toggle", redraw, true) // older messages are only rendered when their list is open

/** The scene and the Raft that the command opened. A session that began with them survives a reload. */
const opened = JSON.stringify([data.scene, data.raft])
addEventListener("beforeunload", () => {
  const { scene, raft, tree } = session
  history.replaceState({ opened, scene, raft, tree }, "")
})
if (!data.isSite) onSave(() => void session.refresh())

const old = history.state as (SavedSession & { readonly opened: string }) | null
await attempt(() => (old?.opened === opened ? session.restore(old) : openAddress()))
if (session.replayed.states.length === 0) await session.open(data.scene)
