/** Chooses the screen from the address, and passes clicks and keys to it. */
import { createQueue } from "../../lib/concurrency.ts"
import { attempt, isFramed, onClick, onSave } from "../../web/page/common.ts"
import { focusOn, makeRoomFor, uncoverStory } from "../../web/page/frame.ts"
import { guide } from "../guide.ts"
import { findLevel, levels } from "../levels/index.ts"
import type { Level } from "../level.ts"
import { readAddress, type Address } from "./address.ts"
import { askServer, isSite } from "./ask.ts"
import { GuideScreen } from "./guide-screen.ts"
import { levelScreen } from "./level-screen.ts"
import { endScreen, firstOpenLevel, menuScreen } from "./menu-screens.ts"
import { note, progress } from "./progress.ts"
import { showView, type Screen } from "./screen.ts"

let screen: Screen = menuScreen
/** A learner who comes for one level, and takes the guided round first, is led back to that level. */
let lastLevel: Level | undefined
/** Until the player does something, the top of the screen stays in view, since it has the flaw and the goal. */
let hasActed = false
let lastClicked = ""
const enqueue = createQueue()

function draw(): void {
  showView(screen.view())
  // While messages travel, there may be no button for the focus. It waits on the dock until there is.
  if (document.activeElement?.id === "dock") focusOn("#dock .next", ".suggested")
  if (hasActed) uncoverStory()
}

/** Does one thing at a time, so that two quick taps make two moves in the right order. */
function run(work: () => Promise<void> | void): Promise<void> {
  return enqueue(async () => {
    await attempt(work)
    draw()
  })
}

function screenFor(address: Address): Screen | undefined {
  const { hasSeenGuide, won } = progress()
  const name = address.screen || (hasSeenGuide || won.length > 0 ? "levels" : guide.id)
  if (name === "levels") return menuScreen
  if (name === "end") return endScreen
  if (name === guide.id) return new GuideScreen(Number(address.moves), lastLevel ?? firstOpenLevel() ?? levels[0], draw)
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
  makeRoomFor((findLevel(address.screen) ?? guide).servers)
  document.title = `${screen.title} · Break Raft`
  draw()
  scrollTo(0, 0)
  if (!isFramed) focusOn("h1")
  if (!found) throw new Error(`There is no level “${address.screen}”. Choose one below.`)
  await screen.open?.()
}

for (const name of ["server", "move", "do", "claim", "step"] as const) {
  onClick(name, (value, { detail }) => {
    // A double click, and the button has changed under it.
    if (name === "move" && detail > 1 && lastClicked !== value) return
    lastClicked = value
    hasActed = true
    void run(() => screen.clicks[name]?.(value))
  })
}

document.addEventListener("keydown", ({ key, ctrlKey, metaKey, altKey }) => {
  if (ctrlKey || metaKey || altKey) return
  const isServer = /^[1-9]$/.test(key)
  const button = document.getElementById(isServer ? `server-n${key}` : ({ u: "undo", h: "hint" }[key] ?? ""))
  button?.click()
  if (button && isServer) void enqueue(() => Promise.resolve(focusOn("#dock .next", "#dock [data-move]")))
})

addEventListener("hashchange", () => void run(openAddress))

// The front page plays one level in a frame, and every link leads out of it.
if (isFramed) document.head.append(Object.assign(document.createElement("base"), { target: "_top" }))

if (!isSite) {
  onSave(() => void run(() => screen.onSave?.()))
  // The port, and with it the browser's memory, may differ from last time.
  await attempt(async () => note("won", await askServer({ kind: "won", level: "", moves: "" })))
}
await run(openAddress)
