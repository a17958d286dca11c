/** The benchmark of the lab's page, which runs in a real browser. */
import { chromium } from "playwright-core"
import { random } from "../../../projects/08-testing/given/random.ts"
import { withCleanUp } from "../../lib/clean-up.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"
import { browserPath } from "../../pages/shared/browser-path.ts"
import { SceneReplayer } from "../../raft/scenes/replayer.ts"
import type { Scene } from "../../raft/scenes/scene.ts"
import { serveCourse } from "../../pages/book/server.tsx"
import { loadRaft, loadTesting } from "../../raft/loader/loader.ts"
import { printMeasurements } from "./statistics.ts"
import { toSceneAction, type SceneAction } from "../../raft/scenes/scene-action.ts"

const length = 1_000

/** Measures how long it takes to step back in a long scene. */
export async function measureLab(): Promise<void> {
  await withCleanUp(async (after) => {
    const browser = await chromium.launch({ executablePath: browserPath, args: ["--no-sandbox"] })
    after(() => browser.close())

    const page = await browser.newPage()
    const frontPage = await serveCourse(after, {}, { scene: await randomScene() })
    await page.goto(`${frontPage}lab/`)
    await page.getByText(`${length} of ${length}`).waitFor()

    const times = await page.evaluate<readonly number[]>(stepBack)
    printMeasurements("lab: stepping back in a scene of 1,000 actions", "ms", times)
  })
}

async function randomScene(): Promise<Scene> {
  const testing = await loadTesting(referenceSource)
  const replayer = new SceneReplayer(testing, await loadRaft(referenceSource))
  const servers = 5
  const next = random(1)

  const actions: SceneAction[] = []
  while (actions.length < length) {
    replayer.play(servers, [...actions])
    const world = replayer.world(actions.length)
    actions.push(toSceneAction(testing.suggest(world, next), world))
  }

  return { title: "A long scene", servers, raft: "reference", actions, notes: [] }
}

/** Runs in the page: steps back 100 times and times each step, including layout. */
const stepBack = `Array.from({ length: 100 }, () => {
  const start = performance.now()
  document.body.dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowLeft", bubbles: true }))
  document.body.getBoundingClientRect()
  return performance.now() - start
})`
