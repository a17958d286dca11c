import { join } from "node:path"
import { transform } from "esbuild"
import type { Files } from "../lib/files.ts"
import { root } from "../lib/root.ts"
import { changedRafts, raftText, type ChangedRaft } from "../raft/link/changed-rafts.ts"
import { linkedText } from "../raft/link/link.ts"
import { courseScenes } from "../raft/scenes/saved-scenes.ts"
import { newScene, type Scene } from "../raft/scenes/scene.ts"
import { reference } from "../run/code-source.ts"
import { pageFiles } from "../web/page-files.ts"
import { loadCrossing } from "./crossing-graph.ts"

/** The data embedded in the lab page. */
export interface LabData {
  readonly scene: Scene
  /** The Raft to run the scene on. `scene.raft` is the Raft that the scene's notes describe. */
  readonly raft: string
  /** The changed Rafts that can be selected. */
  readonly changed: readonly ChangedRaft[]
  readonly scenes: Readonly<Record<string, Scene>>
  /** Whether this is the built site, where Raft runs in the browser and only our implementations are available. */
  readonly isSite: boolean
}

/** The lab, the traffic light and the live cluster share these. */
export const labPage = {
  title: "The Raft lab",
  description: "Run Raft by hand, one message at a time.",
  folder: join(root, "workshop/lab/page"),
  stylesheet: "lab.css",
}

export async function labFiles(data: Omit<LabData, "changed" | "scenes">): Promise<Files> {
  return await pageFiles({ ...labPage, name: "lab" }, {
    ...data,
    changed: changedRafts(),
    scenes: courseScenes(),
  } satisfies LabData)
}

/** Returns the built site's `lab/` folder. The site has no server, so our Raft implementations run in the browser. */
export async function staticLabFiles(): Promise<Files> {
  const graphs = await Promise.all(["ours", "green-before-red"].map(loadCrossing))
  const files = new Map([
    ...(await labFiles({ scene: newScene(3), raft: "projects", isSite: true })),
    ...(await pageFiles({ ...labPage, name: "crossing", htmlFile: "traffic-light.html" }, { graphs, isSite: true })),
  ])
  const toExpression = (commonJs: string): string => `((module) => {\n${commonJs}\nreturn module.exports\n})({})`
  const testing = toExpression(await linkedText(reference, "testing"))
  for (const id of ["solutions", "solutions-11", ...changedRafts().map(({ id }) => id)]) {
    const code = `${requireStub}\nexport const [tools, raft] = [${testing}, ${toExpression(await raftText(id))}]`
    files.set(`raft-${id}.js`, (await transform(code, { minify: true })).code)
  }
  return new Map([...files].map(([name, content]) => [`lab/${name}`, content]))
}

/**
 * Stubs for packages and Node.js modules, which are not available in a browser. The lab needs only `isDeepStrictEqual`.
 * Some modules also create zod schemas when they load, but the schemas are never used.
 */
const requireStub = `
const isDeepStrictEqual = (a, b) => a === b || JSON.stringify(a) === JSON.stringify(b)
const stub = new Proxy(() => undefined, { get: () => stub, apply: () => stub })
const require = (name) => (name === "node:util" ? { isDeepStrictEqual } : Object.create(stub))`
