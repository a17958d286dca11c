/** Builds the files of the lab's pages, for the local server and for the built site. */
import { join } from "node:path"
import { transform } from "esbuild"
import { kit } from "../course/sealed/kit-info.ts"
import { inFolder, type Files } from "../lib/files.ts"
import { courseRoot } from "../lib/roots.ts"
import { changedRafts, raftText, type ChangedRaft } from "../raft/loader/changed-rafts.ts"
import { bundleEntryText } from "../raft/loader/loader.ts"
import { courseScenes } from "../raft/scenes/saved-scenes.ts"
import { newScene, raftsOnSite, type Scene } from "../raft/scenes/scene.ts"
import { referenceSource } from "../test-runner/compile/code-source.ts"
import type { SiteData } from "../web/navigation.ts"
import { pageFiles } from "../web/page-files.ts"
import { readRuleBook, type RuleBook } from "./rule-book.ts"
import { crossingFiles } from "./traffic-light/crossing-files.ts"
import { loadCrossingGraph } from "./traffic-light/crossing-graph.ts"

/** The data embedded in the lab page. */
export interface LabData extends SiteData {
  readonly scene: Scene
  /** The Raft to run the scene on. `scene.raft` is the Raft that the scene's notes describe. */
  readonly raft: string
  /** The changed Rafts that can be selected. */
  readonly changed: readonly ChangedRaft[]
  readonly scenes: Readonly<Record<string, Scene>>
  readonly rules: RuleBook
  /** Whether steps are compared with the rules. A kit without suites cannot do that. */
  readonly checksRules: boolean
  /** Whether the lab was started with a test, whose run it then shows in place of `scene`. */
  readonly hasTest: boolean
  /**
   * Whether the page is on the static website. That has no backend, so Raft runs in the browser, and the student's code
   * is not available.
   */
  readonly isStaticSite: boolean
}

const labPage = {
  title: "The Raft lab",
  description: "Watch a Raft cluster run, stop its servers, and see the reason for every step.",
  folder: join(courseRoot, "workshop/lab/page"),
  stylesheet: "lab.css",
}

type LabSetup = Pick<LabData, "scene" | "raft" | "isStaticSite" | "hasEditor"> & Partial<Pick<LabData, "hasTest">>

export async function labFiles(setup: LabSetup): Promise<Files> {
  const pageData: LabData = {
    hasTest: false,
    ...setup,
    changed: changedRafts(),
    scenes: courseScenes(),
    rules: readRuleBook(),
    checksRules: kit?.suites !== false,
  }
  return await pageFiles({ ...labPage, name: "lab", hasFrame: false }, pageData)
}

/**
 * Returns the built site's `lab/` folder. The site has no server, so the reference Raft implementations run in the
 * browser.
 */
export async function staticLabFiles(site: SiteData = {}): Promise<Files> {
  const lab = await labFiles({ ...site, scene: newScene(3), raft: "mine", isStaticSite: true })
  const crossing = await staticCrossingFiles(site)
  const rafts = await raftModules()
  return inFolder("lab", [...lab, ...crossing, ...rafts])
}

/** The traffic light as the book embeds it: the reference solution, and one with a planted bug. */
export async function staticCrossingFiles(site: SiteData = {}): Promise<Files> {
  const graphs = await Promise.all(["reference", "green-before-red"].map(loadCrossingGraph))
  return await crossingFiles({ ...site, graphs, isStaticSite: true }, "traffic-light.html")
}

/**
 * Returns an ES module for each reference Raft and each changed Raft. It exports the `raft`, project 8's `tools`,
 * and the `checker` of the rules. The last two are most of the code, so all Rafts share them.
 */
async function raftModules(): Promise<Files> {
  const testing = toExpression(await bundleEntryText(referenceSource, "fuzzer"))
  const checker = toExpression(await bundleEntryText(referenceSource, "rules"))

  const files = new Map([["tools.js", await toModule(`export const [tools, checker] = [${testing}, ${checker}]`)]])
  for (const id of raftsOnSite(changedRafts())) {
    const raft = toExpression(await raftText(id))
    files.set(`raft-${id}.js`, await toModule(`export * from "./tools.js"\nexport const raft = ${raft}`))
  }
  return files
}

async function toModule(source: string): Promise<string> {
  const { code } = await transform(`${requireStub}\n${source}`, { minify: true })
  return code
}

/** Wraps a CommonJS module in an expression whose value is its exports. */
const toExpression = (commonJs: string): string => `((module) => {\n${commonJs}\nreturn module.exports\n})({})`

/**
 * Stubs for packages and Node.js modules, which are not available in a browser. The lab needs only `isDeepStrictEqual`.
 * Some modules also create zod schemas when they load, but the schemas are never used.
 */
const requireStub = `
const isDeepStrictEqual = (a, b) => a === b || JSON.stringify(a) === JSON.stringify(b)
const stub = new Proxy(() => undefined, { get: () => stub, apply: () => stub })
const require = (name) => (name === "node:util" ? { isDeepStrictEqual } : Object.create(stub))`
