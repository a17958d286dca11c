/**
 * Tests the bundler's two defences one at a time. No option turns either off, so each test puts a build together from
 * a naive plugin, which refuses nothing, and the one defence that it is about.
 */
import { readFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { build, type Plugin } from "esbuild"
import { describe, expect, onTestFinished, test } from "vitest"
import { logStage } from "../../../course/stages.ts"
import { writeFiles } from "../../../lib/files.ts"
import { bundleProject, toLoadFailure } from "../../../test-runner/bundle/bundle.ts"
import { codeSourceFor, subjectFromFiles } from "../../../test-runner/compile/code-source.ts"
import { bundleDefaults } from "../../../test-runner/compile/compile.ts"
import { transform, withBundler } from "../../../test-runner/compile/node/compilers.ts"
import {
  buildWithOnlyResolvedImports,
  computedImportAdvice,
  type MemoryBuildOptions,
} from "../../../test-runner/compile/only-resolved-imports.ts"
import { isolateBundler } from "../../../test-runner/sandbox/isolate-bundler.ts"
import { loadSandboxedEsbuild } from "../../../test-runner/sandbox/sandboxed-esbuild.ts"
import { bubblewrap } from "../../helpers/bubblewrap.ts"
import { makeFolder } from "../../helpers/folder.ts"

const marker = "MARKER"

const instructorsFiles = {
  "course/grades.txt": marker,
  "course/log.map": JSON.stringify({ version: 3, sources: [`${marker}.ts`], mappings: "AAAA" }),
  "classmate/package.json": `{ "name": ${marker} }`,
  "solutions/log.js": `export const lastIndex = "${marker}"`,
}

/** Follows any path that it is asked about, and hands over each file's text. */
const naivePlugin: Plugin = {
  name: "naive",
  setup: (builder) => {
    builder.onResolve({ filter: /.*/ }, ({ path, importer }) => ({
      path: importer === "" ? path : join(dirname(importer), path),
    }))
    builder.onLoad({ filter: /.*/ }, ({ path }) => ({ contents: readFileSync(path), loader: "default" }))
  },
}

/** The options to bundle one file of a student's, in a folder beside the instructor's files. */
function optionsFor(name: string, text: string): MemoryBuildOptions {
  const top = makeFolder({ ...instructorsFiles, [`eve/${name}`]: text })
  const entryPoints = [join(top, "eve", name)]
  const output = { outdir: "out", sourcemap: true, write: false, metafile: true } as const
  return { ...bundleDefaults, ...output, absWorkingDir: top, entryPoints, plugins: [naivePlugin] }
}

/** All that a build gives back: its files, or else its errors. */
const textOf = (building: ReturnType<typeof buildWithOnlyResolvedImports>): Promise<string> =>
  building.then(
    ({ outputFiles }) => outputFiles.map(({ text }) => text).join("\n"),
    (error: unknown) => `${String(error)} ${JSON.stringify(error)}`,
  )

const readsGrades = 'export const read = (name) => import("../course/" + name + ".txt")'
const readsSolution = "export const load = (name) => require(`../solutions/${name}.js`)"

describe("without bubblewrap, a build that loads only what our plugins have resolved", () => {
  test.each([
    ["the grades", "helper", readsGrades],
    ["the grades, whatever the file is called", "helper.cts", readsGrades],
    ["the reference solution", "helper", readsSolution],
    ["a reference solution that the build has anyway", "helper", `${readsSolution}\nimport "../solutions/log.js"`],
    ["a file that the bundler would quote in an error", "helper", "await import(`../classmate/${process.pid}.js`)"],
  ])("refuses %s", async (_, name, text) => {
    const options = optionsFor(name, text)
    expect(await textOf(build(options)), "the attack works without the defence").toContain(marker)

    const refused = buildWithOnlyResolvedImports(build, options)
    expect(await textOf(refused)).not.toContain(marker)
    expect(await refused.catch(toLoadFailure)).toMatchObject({ summary: `eve/${name}:1: ${computedImportAdvice}` })
  })

  test.skipIf(process.platform === "win32")("is not fooled by a folder that is named like our mark", async () => {
    const options = optionsFor("helper", "await import(`./a?resolved/${process.pid}.js`)")
    writeFiles(options.absWorkingDir ?? "", [["eve/a?resolved/package.json", marker]])
    expect(await textOf(build(options)), "the attack works without the defence").toContain(marker)

    expect(await textOf(buildWithOnlyResolvedImports(build, options))).not.toContain(marker)
  })

  test("does not let esbuild resolve an import that the plugins have passed over", async () => {
    const options = optionsFor("index.js", 'export * from "../solutions/log.js?resolved"')
    const onlyEntryPoint: Plugin = {
      name: "only the entry point",
      setup: (builder) => builder.onResolve({ filter: /index\.js$/ }, ({ path }) => ({ path })),
    }

    const text = await textOf(buildWithOnlyResolvedImports(build, { ...options, plugins: [onlyEntryPoint] }))
    expect(text).toContain("Could not resolve")
    expect(text).not.toContain(marker)
  })
})

describe.runIf(bubblewrap)("bubblewrap alone", () => {
  const attacks = [
    ["a computed import", readsGrades],
    ["a source map", "export const one = 1\n//# sourceMappingURL=../course/log.map"],
  ]

  function sandboxedBuild(isolation: typeof bubblewrap): typeof build {
    const { library } = loadSandboxedEsbuild(isolation, 4096)
    onTestFinished(() => library.stop())
    return library.build
  }

  test.each(attacks)("hides the instructor's files from %s", async (_, text) => {
    const options = optionsFor("helper", text)

    expect(await textOf(sandboxedBuild(undefined)(options)), "without bubblewrap").toContain(marker)
    expect(await textOf(sandboxedBuild(bubblewrap)(options))).not.toContain(marker)
  })

  test("leaves esbuild able to bundle what a plugin hands over", async () => {
    const options = optionsFor("index.js", 'export * from "../solutions/log.js"')
    expect(await textOf(sandboxedBuild(bubblewrap)(options))).toContain(marker)
  })

  test("is where a submission is bundled", async () => {
    await isolateBundler()
    const options = optionsFor("helper", readsGrades)

    expect(await textOf(withBundler((isolated) => isolated(options), true))).not.toContain(marker)
  })
})

describe.skipIf(process.platform === "win32")("the isolated bundler", () => {
  test("compiles a text that esbuild's library would pass through a temporary file", async () => {
    await isolateBundler()
    expect(await transform(`${" ".repeat(2 ** 21)}let one: number`, { loader: "ts" })).toBe("let one;\n")
  })

  test("gives up on a file that would take for ever, and still serves the next submission", async () => {
    await isolateBundler()

    // `(b) : c =>` may begin an arrow function or not, so the parser tries both, and each level doubles its work.
    const endless = `${"a ? (b) : c => ".repeat(60)}d`
    await expect(transform(endless, { loader: "ts" })).rejects.toThrow("the bundler has stopped")

    const subject = subjectFromFiles("x", logStage, new Map([["projects/04-the-log/index.ts", `"${marker}"()`]]))
    const source = codeSourceFor(subject, logStage, "reference")
    const { module } = await bundleProject(logStage, source, makeFolder(), { isSandboxed: true })
    expect(readFileSync(module, "utf8")).toContain(marker)
  })
})
