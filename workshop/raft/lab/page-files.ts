import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { build, transform } from "esbuild"
import { root } from "../../lib/stages.ts"
import { reference } from "../../run/code-source.ts"
import { linkedText } from "../link/link.ts"
import { changedRafts, raftText, type ChangedRaft } from "./changed-rafts.ts"
import { loadCrossing } from "./crossing-graph.ts"
import { newScene, type Scene } from "./scene.ts"
import { courseScenes } from "./saved-scenes.ts"
import type { Files } from "../../lib/files.ts"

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

const pageFolder = join(root, "workshop/raft/lab/page")

export async function labFiles(data: Omit<LabData, "changed" | "scenes">): Promise<Files> {
  return await pageFiles("lab", { ...data, changed: changedRafts(), scenes: courseScenes() } satisfies LabData)
}

/** The documentation font. Kits do not include it and use the system font instead. */
const font = join(root, "node_modules/vitepress/dist/client/theme-default/fonts/inter-roman-latin.woff2")

/** Returns a page's files. @param data  passed to its script as JSON */
export async function pageFiles(
  page: "lab" | "crossing" | "cluster",
  data: unknown,
  htmlFile = "index.html",
): Promise<Files> {
  const { outputFiles } = await build({
    entryPoints: [join(pageFolder, `${page}-page.ts`)],
    bundle: true,
    format: "esm",
    target: "es2023",
    write: false,
  })
  const read = (file: string): string => readFileSync(join(pageFolder, file), "utf8")
  const json = JSON.stringify(data).replaceAll("<", "\\u003c")
  const html = read("index.html").replace("page.js", `${page}.js`)
  const files = new Map<string, string | Uint8Array>([
    [htmlFile, html.replace("{}", () => json)],
    [`${page}.js`, outputFiles[0]?.text ?? ""],
    ["lab.css", read("colours.css") + read("lab.css")],
  ])
  return existsSync(font) ? files.set("inter.woff2", readFileSync(font)) : files
}

/** Returns the built site's `lab/` folder. The site has no server, so our Raft implementations run in the browser. */
export async function staticLabFiles(): Promise<Files> {
  const graphs = await Promise.all(["solutions", "green-before-red"].map(loadCrossing))
  const files = new Map([
    ...(await labFiles({ scene: newScene(3), raft: "projects", isSite: true })),
    ...(await pageFiles("crossing", { graphs, isSite: true }, "traffic-light.html")),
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
