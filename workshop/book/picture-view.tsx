/**
 * Makes the HTML for the book's pictures of scenes (recorded runs of a cluster). A picture is either still, or a player
 * with several steps, which `page/player.ts` runs in the browser.
 */
// VitePress loads this file with its configuration, and does not read `tsconfig.json` for that.
/** @jsxImportSource preact */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import type { ComponentChildren } from "preact"
import * as z from "zod"
import { courseRoot } from "../lib/roots.ts"
import { InlinePicture } from "../web/inline-picture.tsx"
import { pathToRoot, rewrite } from "./pages.ts"
import { animationsPathOf, stepsOf, type PictureSource, type PictureAnimation } from "./scene-pictures.ts"

/** Where a picture is in the book. */
export interface Placement {
  /** The path of the document. */
  readonly from: string
  /** The picture's HTML id, which is unique in that document. */
  readonly id: string
}

const read = (path: string): string => readFileSync(join(courseRoot, path), "utf8")

export function Drawing({ path, description }: { readonly path: string; readonly description: string }) {
  return <InlinePicture svg={read(path)} description={description} />
}

function labUrl({ scene }: PictureSource, at: number, { from, id }: Placement): string {
  const wayBack = `${rewrite(from).replace(/\.md$/, ".html")}#${id}`
  return `${pathToRoot(from)}lab/index.html#scene=${scene}&step=${at}&from=${encodeURIComponent(wayBack)}`
}

interface PictureProps {
  readonly source: PictureSource
  readonly placement: Placement
}

function LabLink({ source, placement }: PictureProps) {
  return (
    <a class="lab" href={labUrl(source, source.at, placement)} target="_self">
      Open this step in the lab
    </a>
  )
}

/**
 * Shows a drawing with a link to the lab. It uses `<span>`, because a picture is inside a paragraph, where `<div>` is
 * not allowed.
 */
export function StillPicture({ source, placement, children }: PictureProps & { readonly children: ComponentChildren }) {
  return (
    <span class="picture" id={placement.id}>
      {children}
      <LabLink source={source} placement={placement} />
    </span>
  )
}

const drawnAnimations = z.array(z.array(z.string()))

interface PlayerProps extends PictureProps {
  readonly animation: PictureAnimation
  /** The drawing that is shown instead when the page is printed, or when scripts are disabled. */
  readonly still: ComponentChildren
}

/** Shows an animated picture, with buttons to step through it. */
export function Player({ source, animation, still, placement }: PlayerProps) {
  const allAnimations = drawnAnimations.parse(JSON.parse(read(animationsPathOf(source.name))))
  const drawings = allAnimations[source.animations?.indexOf(animation) ?? 0] ?? []

  const steps = stepsOf(source, animation).map(({ at, caption }, i) => (
    <span data-time={i === 0 ? "now" : "future"} data-lab={labUrl(source, at, placement)}>
      <InlinePicture svg={drawings[i] ?? ""} description={caption} />
    </span>
  ))

  const isInLab = animation.whatIf === undefined
  return (
    <span class="picture player" id={placement.id} role="group" aria-label="A picture with steps">
      <span class="still">{still}</span>
      <span class="steps">{steps}</span>
      <span class="controls">
        <button class="backward" aria-disabled="true">
          ‹ Back
        </button>
        <span class="counter">1 of {steps.length}</span>
        <button class="forward">What happens next?</button>
      </span>
      <span class="visually-hidden" aria-live="polite" />
      {isInLab && <LabLink source={source} placement={placement} />}
    </span>
  )
}
