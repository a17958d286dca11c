/**
 * What a scene's file says about its pictures, under `pictures`. Everything else in a picture comes from replaying the
 * scene.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import * as z from "zod"
import { root } from "../lib/root.ts"
import { course } from "../raft/scenes/course.ts"

const picture = z.strictObject({
  /** The number of actions played. */
  at: z.int().min(0),
  caption: z.string(),
  /** The servers to mark as cut off. */
  away: z.array(z.string()).default([]),
  /** Whether to show how the receiver of the next message will reply. */
  verdict: z.boolean().default(false),
})

/** Pictures that have the same columns and show the same details, so that they can be compared. */
const series = z.strictObject({
  /** The servers to show, from top to bottom. Default: all. */
  servers: z.array(z.string()).optional(),
  /** What the reader has not met yet, or does not need. `names` are the types of messages. */
  hide: z.array(z.enum(["terms", "commands", "commit", "names", "messages", "roles"])).default([]),
  /** Whether to say which list of servers each one uses during a membership change. */
  voters: z.boolean().default(false),
  /** The follower whose `nextIndex` and `matchIndex` are drawn above the leader's log. */
  track: z.string().optional(),
  /** The pictures, by the names of their files. */
  draw: z.record(z.string(), picture),
})

export type Picture = Readonly<z.infer<typeof picture>>
export type Series = Readonly<z.infer<typeof series>>

const sceneWithPictures = z.object({ pictures: z.array(series).default([]) })

/** @throws Error naming the file and the invalid field */
export function seriesOf(scene: string): readonly Series[] {
  const path = `docs/scenes/${scene}.json`
  const parsed = sceneWithPictures.safeParse(JSON.parse(readFileSync(join(root, path), "utf8")))
  if (!parsed.success) throw new Error(`${path}: ${z.prettifyError(parsed.error)}`)
  return parsed.data.pictures
}

export const pathOf = (picture: string): string => `docs/pictures/${picture}.svg`

/** For each picture's path, the scene and the step that it shows. */
export function pictureSources(): ReadonlyMap<string, { readonly scene: string; readonly at: number }> {
  const sources = new Map<string, { scene: string; at: number }>()

  for (const scene of course.flatMap(([, scenes]) => scenes)) {
    const pictures = seriesOf(scene).flatMap(({ draw }) => Object.entries(draw))
    for (const [name, { at }] of pictures) sources.set(pathOf(name), { scene, at })
  }

  return sources
}
