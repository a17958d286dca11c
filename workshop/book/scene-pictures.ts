/**
 * Reads the `pictures` field of a scene's file (`docs/assets/scenes/NAME.json`), which says which steps of the scene
 * are drawn for the book, and how. The servers' states in a picture come from replaying the scene.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import * as z from "zod"
import { courseRoot } from "../lib/roots.ts"
import { sceneMenu } from "../raft/scenes/scene-menu.ts"

const details = z.array(z.enum(["terms", "commands", "commit", "names", "messages", "roles"]))

const step = z.strictObject({
  /** How many of the scene's actions have been played when the picture is taken. */
  at: z.int().min(0),
  caption: z.string(),
  /** The servers to draw as cut off. */
  away: z.array(z.string()).default([]),
  /** Whether to draw them as crashed instead. */
  crashed: z.boolean().optional(),
  /** Whether to leave out messages, since those of this step do not matter to the scene. */
  quiet: z.boolean().optional(),
  /** Whether to show how the receiver of the next message will reply. */
  verdict: z.boolean().default(false),
})

/** What happens after a picture, for the reader to step through in the book. */
const animation = z.strictObject({
  /**
   * The animation is shown only on pages whose path starts with this. Another page with the same picture may not have
   * explained what follows.
   */
  page: z.string(),
  /**
   * Where the animation is shown: instead of the still picture, or in the answer to the next "Predict" question. An
   * animation that answers the question belongs in the answer, where it cannot give that away.
   */
  in: z.enum(["picture", "answer"]),
  /**
   * For a "what if" question: other actions to play after the picture, and perhaps another Raft, instead of the scene's
   * own.
   */
  whatIf: z.strictObject({ actions: z.string(), raft: z.string().optional() }).optional(),
  /** The details to hide. If given, this replaces the `hide` of the picture's group. */
  hide: details.optional(),
  /**
   * The animation's steps, keyed by the number of actions played. A step may be just a caption, and then has the same
   * `away` and `crashed` as the step before.
   */
  steps: z.record(z.string().regex(/^\d+$/), z.union([z.string(), step.omit({ at: true, verdict: true })])),
})

const picture = step.extend({ animations: z.array(animation).optional() })

/** Pictures that have the same columns and show the same details, so that they can be compared. */
const group = z.strictObject({
  /** The servers to show, from top to bottom. Default: all. */
  servers: z.array(z.string()).optional(),
  /**
   * The details to leave out, because the reader has not met them yet or does not need them. `names` means the names of
   * the message types.
   */
  hide: details.default([]),
  /** Whether to show which configuration each server uses during a membership change. */
  voters: z.boolean().default(false),
  /** The follower whose `nextIndex` and `matchIndex` are drawn above the leader's log. */
  track: z.string().optional(),
  /** The pictures, by the names of their files. */
  draw: z.record(z.string(), picture),
})

export type Picture = Readonly<z.infer<typeof picture>>
export type PictureAnimation = Readonly<z.infer<typeof animation>>
export type PictureGroup = Readonly<z.infer<typeof group>>

const sceneWithPictures = z.object({ pictures: z.array(group).default([]) })

/** @throws Error naming the file and the invalid field */
export function pictureGroupsOf(scene: string): readonly PictureGroup[] {
  const path = `docs/assets/scenes/${scene}.json`
  const parsed = sceneWithPictures.safeParse(JSON.parse(readFileSync(join(courseRoot, path), "utf8")))
  if (!parsed.success) throw new Error(`${path}: ${z.prettifyError(parsed.error)}`)
  return parsed.data.pictures
}

export const pathOf = (picture: string): string => `docs/assets/pictures/${picture}.svg`

/** The file with the drawings of a picture's animations: for each animation, a list of SVG texts. */
export const animationsPathOf = (picture: string): string => `docs/assets/pictures/animations/${picture}.json`

/** An animation's steps, beginning with its picture. */
export function stepsOf(first: Picture, { steps }: PictureAnimation): readonly Picture[] {
  const all = [first]
  for (const [at, step] of Object.entries(steps)) {
    const { away, crashed } = all.at(-1) ?? first
    const told = typeof step === "string" ? { caption: step, away, crashed } : step
    all.push({ ...told, at: Number(at), verdict: false })
  }
  return all
}

export interface PictureSource extends Picture {
  readonly name: string
  readonly scene: string
}

/** For each picture's path, the scene and the step that it shows. */
export function pictureSources(): ReadonlyMap<string, PictureSource> {
  const sources = new Map<string, PictureSource>()

  for (const scene of sceneMenu.flatMap(([, scenes]) => scenes)) {
    const pictures = pictureGroupsOf(scene).flatMap(({ draw }) => Object.entries(draw))
    for (const [name, picture] of pictures) sources.set(pathOf(name), { ...picture, name, scene })
  }

  return sources
}
