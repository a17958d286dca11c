/** The entry point of the game's page. It chooses the screen from the URL, and runs the player's actions on it. */
import { render } from "preact"
import { createQueue } from "../../lib/concurrency.ts"
import { editor, clearPage, isFramed, messageOf, onSave } from "../../web/page/common.ts"
import { uncoverNarration } from "../../web/page/frame.tsx"
import { importRaft } from "../../lab/page/fetch-replay.ts"
import { guide } from "../guide.ts"
import { findLevel, levels } from "../levels/index.ts"
import type { Level } from "../level.ts"
import { readAddress, type GameAddress } from "./address.ts"
import { sendToBackend, isStaticSite } from "./send-request.ts"
import { GuideScreen } from "./guide-screen.tsx"
import { levelScreen } from "./level-screen.tsx"
import { endScreen, firstUnwonLevel, menuScreen } from "./menu-screens.tsx"
import { addToProgress, loadProgress } from "./progress.ts"
import { PageContext, type Action, type GameScreen } from "./screen.tsx"
import { isOnFrontPage } from "./surroundings.ts"

const page = clearPage()

let screen: GameScreen = menuScreen
/** Counts the screens that were opened. As a key, it keeps a panel or a list from staying open on the next one. */
let screenCount = 0
/** The level that was opened last. A student who leaves it to take the tutorial is led back to it afterwards. */
let lastLevel: Level | undefined
/**
 * Whether the player has clicked anything on this screen. Until then the page does not scroll, since its top shows the
 * flaw and the goal.
 */
let hasActed = false
let message: string | null = null
const enqueue = createQueue()

function draw(): void {
  render(
    <PageContext.Provider key={screenCount} value={{ act, message }}>
      {screen.view()}
    </PageContext.Provider>,
    page,
  )
  if (hasActed) uncoverNarration()
}

/** Runs an action, and then redraws. Calls are queued, so that two quick taps make two moves in the right order. */
function run(action: Action): Promise<void> {
  return enqueue(async () => {
    message = null
    try {
      await action()
    } catch (error) {
      message = messageOf(error)
    }
    draw()
  })
}

/** Runs a player's action, unless they have left its screen before its turn comes. */
function act(action: Action): void {
  const actedOn = screen
  hasActed = true
  void run(() => (screen === actedOn ? action() : undefined))
}

/** Focuses on the first of the selectors that matches anything. */
function focusFirst(...selectors: readonly string[]): void {
  const found = selectors.map((selector) => document.querySelector<HTMLElement>(selector))
  found.find((element) => element !== null)?.focus({ preventScroll: true })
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
  screen = found ?? menuScreen
  screenCount += 1
  hasActed = false

  document.title = `${screen.title} · Break Raft`
  draw()
  scrollTo(0, 0)
  if (!isFramed) focusFirst("h1")

  if (!found) throw new Error(`There is no level “${address.screen}”. Choose one below.`)
  await screen.open?.()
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
    void enqueue(async () => focusFirst("#controls .next", "#controls .move"))
  }
})

addEventListener("hashchange", () => void run(openAddress))

// The front page embeds one level in an iframe. Links must open in the whole window, and not inside the iframe.
if (isOnFrontPage) {
  const base = document.createElement("base")
  base.target = "_top"
  document.head.append(base)
}

if (editor || !isStaticSite) onSave(() => void run(() => screen.onSave?.()))

if (!isStaticSite) {
  // `localStorage` is separate for each port, and the port may differ from last time. So earlier wins are fetched from
  // the backend. If it does not answer, the game begins without them.
  const won = await sendToBackend({ kind: "won", level: "", moves: "" }).catch(() => [])
  addToProgress("won", won)
}

if (editor) {
  const rafts = isStaticSite ? [guide, ...levels].flatMap(({ raft, real }) => [raft, real]) : []
  editor.adoptPage(document, Promise.all(rafts.map(importRaft)))
} else {
  await run(openAddress)
}
