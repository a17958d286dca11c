/**
 * The entry point of the game's page. It chooses the screen from the URL, and passes clicks and keys to that screen.
 */
import { createQueue } from "../../lib/concurrency.ts"
import { runAndShowErrors, isFramed, onClick, onSave } from "../../web/page/common.ts"
import { focusFirst, makeRoomFor, uncoverNarration } from "../../web/page/frame.ts"
import { showSiteHeader } from "../../web/page/site-header.ts"
import { guide } from "../guide.ts"
import { findLevel, levels } from "../levels/index.ts"
import type { Level } from "../level.ts"
import { readAddress, type GameAddress } from "./address.ts"
import { sendToBackend, isStaticSite } from "./send-request.ts"
import { GuideScreen } from "./guide-screen.ts"
import { levelScreen } from "./level-screen.ts"
import { endScreen, firstUnwonLevel, menuScreen } from "./menu-screens.ts"
import { addToProgress, loadProgress } from "./progress.ts"
import { showView, type GameScreen } from "./screen.ts"

let screen: GameScreen = menuScreen
/** The level that was opened last. A student who leaves it to take the tutorial is led back to it afterwards. */
let lastLevel: Level | undefined
/**
 * Whether the player has clicked anything on this screen. Until then the page does not scroll, since its top shows the
 * flaw and the goal.
 */
let hasActed = false
let lastClicked = ""
const enqueue = createQueue()

function draw(): void {
  showView(screen.view())
  // While an animation plays, there may be no button to focus, so the focus is parked on `#controls`. Move it to a
  // button once there is one.
  if (document.activeElement?.id === "controls") focusFirst("#controls .next", ".suggested")
  if (hasActed) uncoverNarration()
}

/** Runs `work`, and then redraws. Calls are queued, so that two quick taps make two moves in the right order. */
function run(work: () => Promise<void> | void): Promise<void> {
  return enqueue(async () => {
    await runAndShowErrors(work)
    draw()
  })
}

function screenFor(address: GameAddress): GameScreen | undefined {
  const { hasSeenGuide, won } = loadProgress()
  const isNewPlayer = !hasSeenGuide && won.length === 0
  const defaultScreen = isNewPlayer ? guide.id : "levels"
  const name = address.screen || defaultScreen

  if (name === "levels") return menuScreen
  if (name === "end") return endScreen
  if (name === guide.id) {
    const lessonsDone = Number(address.moves)
    const nextLevel = lastLevel ?? firstUnwonLevel() ?? levels[0]
    return new GuideScreen(lessonsDone, nextLevel, draw)
  }

  lastLevel = findLevel(name)
  return lastLevel && levelScreen(lastLevel, address, draw)
}

async function openAddress(): Promise<void> {
  const address = readAddress()
  const found = screenFor(address)

  screen.close?.()
  document.getElementById("words")?.hidePopover()
  screen = found ?? menuScreen
  hasActed = false

  const { servers } = findLevel(address.screen) ?? guide
  makeRoomFor(servers)
  document.title = `${screen.title} · Break Raft`
  draw()
  scrollTo(0, 0)
  if (!isFramed) focusFirst("h1")

  if (!found) throw new Error(`There is no level “${address.screen}”. Choose one below.`)
  await screen.open?.()
}

for (const name of ["server", "move", "do", "claim", "step"] as const) {
  onClick(name, (value, { detail: clickCount }) => {
    // Ignore the second click of a double click if another move's button has appeared under the pointer.
    if (name === "move" && clickCount > 1 && lastClicked !== value) return

    lastClicked = value
    hasActed = true
    void run(() => screen.clicks[name]?.(value))
  })
}

/** The id of the button that a key presses. A digit chooses the server with that number. */
const shortcuts: Readonly<Record<string, string>> = { u: "undo", h: "hint" }

document.addEventListener("keydown", ({ key, ctrlKey, metaKey, altKey }) => {
  if (ctrlKey || metaKey || altKey) return

  const shortcut = shortcuts[key]
  if (shortcut) document.getElementById(shortcut)?.click()

  const server = document.getElementById(`server-n${key}`)
  if (server) {
    server.click()
    // Queued, because the server's moves appear only once the click has been handled.
    void enqueue(async () => focusFirst("#controls .next", "#controls [data-move]"))
  }
})

showSiteHeader("Game")
addEventListener("hashchange", () => void run(openAddress))

// The front page embeds one level in an iframe. Links must open in the whole window, and not inside the iframe.
if (isFramed) {
  const base = document.createElement("base")
  base.target = "_top"
  document.head.append(base)
}

if (!isStaticSite) {
  onSave(() => void run(() => screen.onSave?.()))

  // `localStorage` is separate for each port, and the port may differ from last time. So earlier wins are fetched from
  // the backend.
  await runAndShowErrors(async () => {
    const won = await sendToBackend({ kind: "won", level: "", moves: "" })
    addToProgress("won", won)
  })
}

await run(openAddress)
