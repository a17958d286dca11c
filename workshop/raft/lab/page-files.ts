import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { build, transform } from "esbuild"
import { kit } from "../../lib/sealed/kit-info.ts"
import { root } from "../../lib/stages.ts"
import { raftMutants } from "../../run/load-mutants.ts"
import { reference } from "../../run/code-source.ts"
import { linkedText, mutantText } from "../link/link.ts"
import type { LabData } from "./answer.ts"
import { readCrossing } from "./crossing-graph.ts"
import { newScene } from "./scene.ts"
import { courseScenes } from "./saved-scenes.ts"

const pageFolder = join(root, "workshop/raft/lab/page")

/** The planted bugs that violate a property of Figure 3. A kit without suites has none. */
const unsafeBugs = (): ReturnType<typeof raftMutants> =>
  (kit?.suites === false ? [] : raftMutants()).map((each) => ({
    ...each,
    bugs: each.bugs.filter((bug) => bug.unsafe !== undefined),
  }))

export async function labFiles(data: Omit<LabData, "bugs" | "scenes">): ReturnType<typeof pageFiles> {
  const bugs = unsafeBugs().flatMap((each) => each.bugs.map(({ id, what }) => ({ id, what })))
  return await pageFiles("lab", { ...data, bugs, scenes: courseScenes() } satisfies LabData)
}

/** The font of the documentation. A kit does not have it, and uses the system's font. */
const font = join(root, "node_modules/vitepress/dist/client/theme-default/fonts/inter-roman-latin.woff2")

/** Returns the files of a page, by name. @param given  the data for its script, as JSON */
export async function pageFiles(page: string, data: unknown): Promise<Readonly<Record<string, string | Buffer>>> {
  const { outputFiles } = await build({
    entryPoints: [join(pageFolder, `${page}-page.ts`)],
    bundle: true,
    format: "esm",
    target: "es2023",
    write: false,
  })
  const all = JSON.stringify(data).replaceAll("<", "\\u003c")
  return {
    "index.html": readFileSync(join(pageFolder, "index.html"), "utf8").replace("{}", () => all),
    "page.js": outputFiles[0]?.text ?? "",
    "lab.css": ["colours.css", "lab.css"].map((file) => readFileSync(join(pageFolder, file), "utf8")).join(""),
    ...(existsSync(font) && { "inter.woff2": readFileSync(font) }),
  }
}

/** Writes the lab for the built site, which has no server: there, our Rafts run in the page. */
export async function buildLab(folder: string): Promise<void> {
  mkdirSync(folder, { recursive: true })
  const page = await labFiles({ scene: newScene(3), raft: "projects", specs: "../projects/", isSite: true })
  for (const [name, text] of Object.entries(page)) writeFileSync(join(folder, name), text)
  const graphs = await Promise.all(["solutions", "green-before-red"].map(readCrossing))
  const crossing = await pageFiles("crossing", { graphs, isSite: true })
  writeFileSync(join(folder, "traffic-light.html"), String(crossing["index.html"]).replace("page.js", "crossing.js"))
  writeFileSync(join(folder, "crossing.js"), String(crossing["page.js"]))
  const load = (text: string): string => `((module) => {\n${text}\nreturn module.exports\n})({})`
  const testing = load(await linkedText(reference, "testing"))
  const write = async (name: string, raft: string): Promise<void> => {
    const { code } = await transform(`${requireStub}\nexport const [tools, raft] = [${testing}, ${load(raft)}]`, {
      minify: true,
    })
    writeFileSync(join(folder, `raft-${name}.js`), code)
  }
  await write("solutions", await linkedText(reference, "raft"))
  await write("project-11", await linkedText(reference, "full"))
  for (const { stage, bugs } of unsafeBugs()) for (const bug of bugs) await write(bug.id, await mutantText(stage, bug))
}

/**
 * Replaces packages and Node.js modules, which are not available in a page. The lab needs only one of their functions.
 * When modules are loaded, they also create zod schemas, which are not used.
 */
const requireStub = `
const isDeepStrictEqual = (a, b) => a === b || JSON.stringify(a) === JSON.stringify(b)
const nothing = new Proxy(() => undefined, { get: () => nothing, apply: () => nothing })
const require = (name) => (name === "node:util" ? { isDeepStrictEqual } : Object.create(nothing))`
