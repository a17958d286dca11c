/** Puts together all files of an exported repository. */
import { join } from "node:path"
import { readBytes, readText } from "#host/files"
import { manifestSchema, packagesOf, versionsByName } from "../../course/manifest.ts"
import { folder, stages, systemStage, type Stage } from "../../course/stages.ts"
import type { Files } from "../../lib/files.ts"
import { courseRoot, workRoot } from "../../lib/roots.ts"
import { formatJson } from "../../lib/text/style.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { checkFiles } from "./checks.ts"
import { isScript, type Linked, type LinkedFile } from "./linker.ts"
import { formatReadme, type Description } from "./readme.ts"
import { templateFolder } from "./sources.ts"

export const serverOf = (stage: Stage): string => `${folder("projects", stage)}/given/server.ts`

const referenceLabel = "// From the Raft Workshop's reference solution, and not by this repository's author.\n\n"

const licenceScope = `This licence covers the parts of this repository that come from the Raft
workshop: its provided code, its skeletons and its reference solution.
README.md says which parts those are.

`

const compilerOptions = {
  target: "es2023",
  lib: ["es2023"],
  types: ["node"],
  module: "preserve",
  strict: true,
  allowImportingTsExtensions: true,
  allowJs: true,
  noEmit: true,
  skipLibCheck: true,
}

export function composeRepository(linked: Linked, description: Description): Files {
  return new Map([
    ...linked.files.map((file) => [file.exportedPath, contentsOf(file, description.stage)] as const),
    ["README.md", formatReadme(linked.files, description)],
    ["LICENSE", licenceScope + readText(join(courseRoot, "LICENSE"))],
    ["package.json", formatJson(manifestFor(linked, description))],
    ["tsconfig.json", formatJson({ compilerOptions })],
    [".github/workflows/test.yml", readText(join(courseRoot, templateFolder, "workflow.yml"))],
    [".gitignore", "node_modules\n/data\n"],
  ])
}

function contentsOf({ path, text, author }: LinkedFile, stage: Stage): string | Uint8Array {
  if (!isScript(path)) return readBytes(path)
  if (author === "student") return text

  // The template starts project 10's server.
  const withServer = text.replace(serverOf(systemStage), serverOf(stage))
  const label = author === "reference" ? referenceLabel : ""
  return label + withoutWorkshop(withServer, stage)
}

/** Changes the messages and comments in one of our files that make sense only in the workshop. */
function withoutWorkshop(text: string, stage: Stage): string {
  const sectionOfGuide = /"[\w ]+" in docs\/reference\/operating\.md/g
  // These lead a student through the whole file, of which an export has only parts.
  const sectionHeading = /^\/\/ ---- .* ----\s+/gm

  return text
    .replace(`npx workshop run ${stage.n}`, "npm run server --")
    .replace(sectionOfGuide, '"Limits" in README.md')
    .replaceAll("docs/reference/operating.md", "the operating guide of the Raft Workshop")
    .replace(sectionHeading, "")
}

const ourManifest = manifestSchema.extend({ engines: versionsByName })

const developmentTools = ["@types/node", "typescript", "vitest"]

function manifestFor({ files, packages }: Linked, description: Description): object {
  const { engines, ...ours } = ourManifest.parse(JSON.parse(readText(join(courseRoot, "package.json"))))
  const own = packagesOf(manifestSchema.partial().parse(JSON.parse(readText(join(workRoot, "package.json")))))

  // The course's code needs its own versions, whatever the student has installed beside them.
  const added = [...own].filter(([name]) => !["tsx", "zod", ...developmentTools].includes(name))
  const versions = new Map([...packagesOf(ours), ...added])

  const unknown = packages.find((each) => !versions.has(each))
  if (unknown !== undefined) {
    throw new UsageError(`your code imports ${unknown}, which package.json does not list. Run: npm install ${unknown}`)
  }

  const withVersions = (names: readonly string[]) =>
    Object.fromEntries(names.toSorted().map((each) => [each, versions.get(each)]))
  const typePackages = packages.map((each) => `@types/${each}`).filter((each) => versions.has(each))

  const indexOf = (project: Stage): string => `${folder("projects", project)}/index.ts`
  const importable = stages.filter((project) => files.some(({ exportedPath }) => exportedPath === indexOf(project)))

  return {
    name:
      description.name
        .toLowerCase()
        .match(/[a-z\d]+/g)
        ?.join("-") ?? "raft",
    private: true,
    type: "module",
    engines,
    scripts: scriptsFor(description),
    imports: Object.fromEntries(importable.map((project) => [`#${project.name}`, `./${indexOf(project)}`])),
    dependencies: withVersions(["tsx", ...packages.filter((each) => !developmentTools.includes(each))]),
    devDependencies: withVersions([...developmentTools, ...typePackages]),
    allowScripts: { esbuild: false }, // it works without its script, about which npm would otherwise warn
  }
}

/** `npm test` always tries the same seeds, so that its verdict changes only if the code does. */
const quickFuzzOptions = "--seed 1 --runs 2400"

/** On two cores, Vitest would run one file at a time, although the tests of real servers mostly wait. */
const vitest = "vitest run --maxWorkers 3"

function scriptsFor({ stage, checks }: Description): Readonly<Record<string, string>> {
  const fuzz = `tsx ${checkFiles.fuzzer}`
  const hasFuzzer = checks.includes("fuzzer")

  return {
    start: "tsx scripts/start.ts",
    cli: "tsx scripts/cli.ts",
    server: `tsx ${serverOf(stage)}`,
    // The fuzzer goes first, because real servers with a broken Raft may only hang, and explain nothing.
    test: hasFuzzer ? `${fuzz} ${quickFuzzOptions} && ${vitest}` : vitest,
    ...(hasFuzzer && { fuzz }),
    ...(checks.includes("simulator") && { simulate: `tsx ${checkFiles.simulator}` }),
    typecheck: "tsc",
  }
}
