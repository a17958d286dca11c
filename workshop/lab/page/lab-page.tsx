/** The entry point of the lab's page. It draws the session, and passes the keys, the URL and every save to it. */
import { render } from "preact"
import {
  fromLink,
  newScene,
  programInScenes,
  raftForStudent,
  raftsOnSite,
  serverCount,
  sizes,
} from "../../raft/scenes/scene.ts"
import { clearPage, editor, messageOf, onSave, pageData } from "../../web/page/common.ts"
import { closePanel } from "../../web/page/panel.tsx"
import type { LabData } from "../lab-files.ts"
import { importRaft } from "./fetch-replay.ts"
import { LabHistory } from "./lab-history.ts"
import { LabSession } from "./lab-session.ts"
import { Lab } from "./lab.tsx"

const data = pageData as LabData
const page = clearPage()
const session: LabSession = new LabSession(data, () => {
  render(<Lab session={session} />, page)
  labHistory.saveSoon()
})
const labHistory = new LabHistory(session)

session.set({})

// Without this, a fault of the lab's own would leave it standing still without a word.
addEventListener("unhandledrejection", ({ reason }) => {
  session.pause()
  session.set({ notice: `The lab has failed, which is a fault of ours and not of your Raft: ${messageOf(reason)}` })
})

document.addEventListener("keydown", (event) => {
  const { key, target } = event
  const isInForm = target instanceof Element && target.closest("select, input, dialog, :popover-open") !== null
  if (event.ctrlKey || event.metaKey || event.altKey || isInForm) return

  const { at, playback } = session.state
  const steps: Readonly<Record<string, number>> = { ArrowLeft: at - 1, Home: 0, End: Infinity }
  const step = steps[key]
  const togglesPlayback = key === " " && !(target instanceof HTMLButtonElement)

  if (step !== undefined) session.goTo(step)
  else if (key === "ArrowRight") void session.stepForward()
  else if (togglesPlayback && playback === "playing") session.pause()
  else if (togglesPlayback) void session.play()
  else if (/^\d$/.test(key)) document.getElementById(`server-n${key}`)?.click()
  else return

  event.preventDefault()
})

// Somebody who has clicked Stop and then presses the space bar wants a pause, and not that button again.
document.addEventListener("mousedown", (event) => {
  const { target } = event
  if (target instanceof Element && target.closest("main button") && !target.closest("dialog, [popover]")) {
    event.preventDefault()
    if (document.activeElement instanceof HTMLElement) document.activeElement.blur()
  }
})

/**
 * Opens the run that was left at this point of the history, or else what the URL's fragment names. `s=…` contains a
 * scene, `scene=figure-8` selects one of the course's scenes (with `&step=39`, at that step), and `servers=5` is free
 * play. Default: what the lab was started with.
 */
async function openAddress(): Promise<void> {
  Object.assign(data, structuredClone(editor?.lab))
  closePanel()

  const saved = labHistory.savedSession()
  if (saved) return await session.restore(saved)

  try {
    await openFragment(new URLSearchParams(location.hash.slice(1)))
  } catch (error) {
    if (session.state.replay.states.length === 0) await openFragment(new URLSearchParams())
    session.pause()
    session.set({ notice: messageOf(error) })
  }
}

async function openFragment(fragment: URLSearchParams): Promise<void> {
  const link = fragment.get("s")
  const name = fragment.get("scene")
  const servers = fragment.get("servers")

  if (link !== null) await session.open(await fromLink(link))
  else if (name !== null) await openCourseScene(name, fragment.get("step") ?? "")
  else if (servers !== null) await openFreePlay(Number(servers))
  else if (data.hasTest) await session.openTest()
  else await session.open(data.scene, data.raft)
}

async function openCourseScene(name: string, step: string): Promise<void> {
  const scene = data.scenes[name]
  if (!scene) throw new Error(`There is no scene “${name}”. Choose one from the list at the top of the page.`)

  // A link to a step comes from a picture in the book, so it opens on the scene's own Raft. The student's Raft might
  // never reach the pictured state.
  if (/^\d+$/.test(step)) await session.open(scene, scene.raft, Number(step))
  else await session.open(scene, raftForStudent(scene))
}

async function openFreePlay(servers: number): Promise<void> {
  if (!serverCount.safeParse(servers).success) {
    throw new Error(`The lab can show ${sizes.min} to ${sizes.max} servers.`)
  }

  // A scene may have been about a planted bug, which free play should not inherit.
  const isChosen = data.raft === programInScenes || data.scene.notes.length === 0
  await session.open(newScene(servers), isChosen ? data.raft : "mine")
}

addEventListener("hashchange", () => void openAddress())

// A link to the current URL does not trigger `hashchange`.
document.addEventListener("click", ({ target }) => {
  if (editor || !(target instanceof Element) || target.closest("a")?.href !== location.href) return

  history.replaceState(null, "")
  void openAddress()
})

const rerunOnSave = (): void => onSave(() => void session.rerun())

if (editor) {
  const rafts = data.isStaticSite ? raftsOnSite(data.changed) : []
  editor.adoptPage(document, Promise.all(rafts.map(importRaft)))
  addEventListener("hashchange", rerunOnSave, { once: true })
} else {
  if (!data.isStaticSite) rerunOnSave()
  void openAddress()
}
