/**
 * Tests that the pictures in `docs/` are up to date and in use. Actions such as `t1 A12` are in the short notation that
 * `workshop/raft/scenes/notation.ts` explains.
 */
import { readFileSync, rmSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { documents, targetOf } from "../../book/pages.ts"
import { drawPicture } from "../../maintenance/pictures/draw.ts"
import { currentPictures, replayOnReference } from "../../maintenance/pictures/pictures.ts"
import { filesIn, writeFiles } from "../../lib/files.ts"
import { courseRoot } from "../../lib/roots.ts"
import { sceneMenu } from "../../raft/scenes/scene-menu.ts"
import { findScene } from "../../raft/scenes/saved-scenes.ts"
import { parseActions } from "../../raft/scenes/notation.ts"
import { isUpdating } from "../helpers/updating.ts"

const pictureFiles = () => ["docs/assets/diagrams", "docs/assets/pictures"].flatMap((folder) => filesIn(folder))

test("every picture shows what its scene does on the reference (to update them: npm run regenerate)", async () => {
  const current = await currentPictures()

  if (isUpdating()) {
    for (const path of pictureFiles().filter((file) => !current.has(file))) rmSync(join(courseRoot, path))
    writeFiles(courseRoot, current)
  }

  const files = pictureFiles()
  expect(files).toEqual([...current.keys()].toSorted())
  expect(files.filter((path) => readFileSync(join(courseRoot, path), "utf8") !== current.get(path))).toEqual([])
})

test("every picture is used, and every scene is in the lab's menu", () => {
  const used = documents().flatMap(({ path, pictures }) => pictures.map(({ text }) => targetOf(path, text)?.path))
  expect(pictureFiles().filter((path) => path.endsWith(".svg") && !used.includes(path))).toEqual([])

  const listed = sceneMenu.flatMap(([, scenes]) => scenes.map((name) => `docs/assets/scenes/${name}.json`))
  expect(listed.toSorted()).toEqual(filesIn("docs/assets/scenes"))
})

test("nothing is drawn from an action that cannot happen or a step that does not exist", async () => {
  const scene = findScene("replicated-log")
  await expect(replayOnReference({ ...scene, actions: parseActions("t1 A12") })).rejects.toThrow("2 (A12)")

  const picture = { at: 99, caption: "", away: [], verdict: false }
  const replayed = await replayOnReference(scene)
  expect(() => drawPicture(replayed, { hide: [], voters: false, draw: { picture } }, picture)).toThrow("99")
})
