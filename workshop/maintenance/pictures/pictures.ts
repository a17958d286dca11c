/**
 * Draws `docs/assets/pictures/` from the course's scenes, and gives the other files in `docs/assets/diagrams/` the
 * same style sheet. `tests/maintenance/pictures.test.ts` compares or rewrites the files. See
 * docs/contributing/design.md#the-lab.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { filesIn } from "../../lib/files.ts"
import { courseRoot } from "../../lib/roots.ts"
import { formatJson, messageOf } from "../../lib/text/style.ts"
import { loadLabRaft } from "../../raft/scenes/load-raft.ts"
import { statesFromRecords } from "../../raft/scenes/replay.ts"
import { courseScenes } from "../../raft/scenes/saved-scenes.ts"
import type { Scene } from "../../raft/scenes/scene.ts"
import { drawPicture, drawSteps, styleSheet, type ReplayedScene } from "./draw.ts"
import {
  pathOf,
  animationsPathOf,
  pictureGroupsOf,
  stepsOf,
  type Picture,
  type PictureAnimation,
  type PictureGroup,
} from "../../book/scene-pictures.ts"
import { formatAction, parseActions } from "../../raft/scenes/notation.ts"

const read = (path: string): string => readFileSync(join(courseRoot, path), "utf8")

/** Replays a scene on the reference, or on the reference with the scene's planted bug. */
export async function replayOnReference({ raft, servers, actions }: Scene): Promise<ReplayedScene> {
  const loaded = await loadLabRaft(raft)
  const { initial, stepRecords } = loaded.replay({ servers, actions })

  const impossible = stepRecords.findIndex(({ possible }) => !possible)
  const action = actions[impossible]
  if (action) throw new Error(`action ${impossible + 1} (${formatAction(action)}) cannot happen`)

  return {
    states: statesFromRecords(initial, stepRecords, actions),
    hasBug: raft !== "reference" && raft !== "reference-11",
  }
}

/** What the files in `docs/assets/pictures/` and `docs/assets/diagrams/` should contain, by path. */
export async function currentPictures(): Promise<ReadonlyMap<string, string>> {
  const files = new Map<string, string>()
  for (const path of filesIn("docs/assets/diagrams")) {
    files.set(path, read(path).replace(/<style>[^]*<\/style>/, styleSheet))
  }

  for (const [name, scene] of Object.entries(courseScenes())) {
    const groups = pictureGroupsOf(name)
    if (groups.length === 0) continue

    try {
      await addPicturesOf(scene, groups, files)
    } catch (error) {
      throw new Error(`docs/assets/scenes/${name}.json: ${messageOf(error)}`, { cause: error })
    }
  }

  return files
}

async function addPicturesOf(scene: Scene, groups: readonly PictureGroup[], files: Map<string, string>): Promise<void> {
  const replayed = await replayOnReference(scene)

  for (const group of groups) {
    for (const [file, picture] of Object.entries(group.draw)) {
      if (files.has(pathOf(file))) throw new Error(`there is already a picture named ${file}`)
      files.set(pathOf(file), drawPicture(replayed, group, picture))

      const animations = picture.animations?.map((animation) => drawAnimation(scene, group, picture, animation))
      if (animations) files.set(animationsPathOf(file), formatJson(await Promise.all(animations)))
    }
  }
}

async function drawAnimation(
  scene: Scene,
  group: PictureGroup,
  picture: Picture,
  animation: PictureAnimation,
): Promise<readonly string[]> {
  const { whatIf } = animation
  const actions = whatIf ? [...scene.actions.slice(0, picture.at), ...parseActions(whatIf.actions)] : scene.actions
  const replayed = await replayOnReference({ ...scene, actions, raft: whatIf?.raft ?? scene.raft })
  return drawSteps(replayed, { ...group, hide: animation.hide ?? group.hide }, stepsOf(picture, animation))
}
