/**
 * Makes the HTML for the book's pictures of scenes (recorded runs of a cluster). A picture is either still, or a player
 * with several steps, which `page/player.ts` runs in the browser.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import * as z from "zod"
import { root } from "../lib/root.ts"
import { html, inlinePicture, Markup } from "../web/markup.ts"
import { pathToRoot, rewrite } from "./pages.ts"
import { animationsPathOf, stepsOf, type PictureSource, type PictureAnimation } from "./scene-pictures.ts"

/** Where a picture is in the book. */
export interface Placement {
  /** The path of the document. */
  readonly from: string
  /** The picture's HTML id, which is unique in that document. */
  readonly id: string
}

const read = (path: string): string => readFileSync(join(root, path), "utf8")

export const drawingView = (path: string, description: string): Markup =>
  new Markup(inlinePicture(read(path), description))

function labUrl({ scene }: PictureSource, at: number, { from, id }: Placement): string {
  const wayBack = `${rewrite(from).replace(/\.md$/, ".html")}#${id}`
  return `${pathToRoot(from)}lab/index.html#scene=${scene}&step=${at}&from=${encodeURIComponent(wayBack)}`
}

const labLinkView = (source: PictureSource, placement: Placement): Markup =>
  html`<a class="lab" href="${labUrl(source, source.at, placement)}" target="_self">Open this step in the lab</a>`

/**
 * Shows a still picture with a link to the lab. It uses `<span>`, because a picture is inside a paragraph, where
 * `<div>` is not allowed.
 */
export const stillView = (source: PictureSource, drawing: Markup, placement: Placement): Markup =>
  html`<span class="picture" id="${placement.id}">${drawing}${labLinkView(source, placement)}</span>`

const drawnAnimations = z.array(z.array(z.string()))

/**
 * Shows an animated picture, with buttons to step through it.
 * @param still  the drawing that is shown instead when the page is printed, or when scripts are disabled
 */
export function playerView(
  source: PictureSource,
  animation: PictureAnimation,
  still: Markup | undefined,
  placement: Placement,
): Markup {
  const allAnimations = drawnAnimations.parse(JSON.parse(read(animationsPathOf(source.name))))
  const drawings = allAnimations[source.animations?.indexOf(animation) ?? 0] ?? []

  const steps = stepsOf(source, animation).map(({ at, caption }, i) => {
    const drawing = new Markup(inlinePicture(drawings[i] ?? "", caption))
    return html`<span data-time="${i === 0 ? "now" : "future"}" data-lab="${labUrl(source, at, placement)}"
      >${drawing}</span
    >`
  })

  const isInLab = animation.whatIf === undefined
  return html`<span class="picture player" id="${placement.id}" role="group" aria-label="A picture with steps">
    <span class="still">${still}</span>
    <span class="steps">${steps}</span>
    <span class="controls">
      <button class="backward" aria-disabled="true">‹ Back</button>
      <span class="counter">1 of ${steps.length}</span>
      <button class="forward">What happens next?</button>
    </span>
    <span class="visually-hidden" aria-live="polite"></span>
    ${isInLab && labLinkView(source, placement)}
  </span>`
}
