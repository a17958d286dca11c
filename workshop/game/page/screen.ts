/** What the game's screens have in common: the list of levels, the guided round, a level, and the ending. */
import { html, titleView, type Markup } from "../../web/markup.ts"
import { show } from "../../web/page/show.ts"
import { glossaryView } from "./words.ts"

/** The regions of `index.html`. */
const regions = ["head", "brief", "board", "narration", "controls", "rest"] as const

export type View = Partial<Record<(typeof regions)[number], Markup | false | undefined>>

/** What a click on an element with `data-NAME` does. It receives the attribute's value. */
export type Clicks = Partial<
  Record<"server" | "move" | "do" | "claim" | "step", (value: string) => Promise<void> | void>
>

export interface GameScreen {
  readonly title: string
  readonly clicks: Clicks
  view(): View
  /** Loads what the screen needs. */
  open?(): Promise<void>
  /** Called when a file of the student's projects has changed. */
  onSave?(): Promise<void>
  close?(): void
}

export function showView(view: View): void {
  for (const region of regions) show(region, html`${view[region]}`)
}

export const headView = (title: string, above = "Break Raft"): Markup =>
  html`<a class="button" href="#levels">‹ Levels</a> ${titleView(title, above)} ${glossaryView()}`
