/** Decides which files go into a kit, the repository that students get. */
import { readFileSync } from "node:fs"
import { join, posix } from "node:path"
import { editorGuide } from "../../book/pages.ts"
import { settingsPath, settingsText } from "../../course/editor-settings.ts"
import { manifestSchema } from "../../course/manifest.ts"
import { filesIn, readFiles, type Files } from "../../lib/files.ts"
import { adaptedRecord, readSkeletons, recordPath } from "../../course/skeletons.ts"
import { raftStages, referenceFolders, stages, type Stage } from "../../course/stages.ts"
import { root } from "../../lib/root.ts"
import { formatJson } from "../../lib/text/style.ts"
import { sectionsFor } from "../../lib/text/template.ts"
import { capstone } from "../../course/capstone.ts"
import { reviewOf, reviewsFolder } from "../../course/reviews.ts"
import { languages } from "../../course/project-files.ts"
import { solutionIn } from "../../test-runner/progress/language.ts"
import { isRelative, replaceLinks } from "../../lib/text/markdown-links.ts"
import { commandFilesIn } from "../command-files.ts"
import { isTracked, trackedFilesIn } from "./tracked.ts"
import { withoutSuites } from "./without-suites.ts"

/**
 * Which parts a kit has in sealed form. A sealed file is minified and compressed, so that the workshop can run it, but
 * a student does not read it by accident: see `course/sealed/seal.ts`.
 */
export interface SealedParts {
  readonly suites: boolean
  readonly references: boolean
}

/** The page that leads to all the others. */
const overviewPage = "docs/README.md"

/**
 * Files copied into a kit unchanged. Other documents are for instructors: for example, `docs/teach` contains answers,
 * and the decision records mention planted bugs.
 */
const copied = [
  ".devcontainer/devcontainer.json",
  ".editorconfig",
  ".gitignore",
  ".prettierignore",
  ".prettierrc.json",
  ".vscode/launch.json",
  "LICENSE",
  "eslint.config.js",
  "eslint.types.config.js",
  "package-lock.json",
  "tsconfig.json",
  overviewPage,
  "docs/.vitepress/",
  "docs/learn/",
  "docs/test-your-raft/",
  "docs/reference/",
  "docs/assets/pictures/",
  "docs/assets/diagrams/",
  "docs/adapters/python/adapter.py", // but not the example Raft in the same folder
  "docs/adapters/go/",
  "docs/adapters/typescript/",
  "docs/examples/",
  "docs/tla/",
  "docs/assets/scenes/",
]

/** A kit cannot run the suites in Vitest, and has no editor for the browser, so it lacks the pages about those. */
const notCopied = ["docs/learn/vitest.md", editorGuide]

/**
 * The instructions for coding assistants. Like the README, they are made from templates in `files/`, which have the
 * extension `.in`.
 */
const assistantFiles = ["AGENTS.md", "CLAUDE.md", ".github/copilot-instructions.md"]
const templated = ["README.md", "vitest.config.ts", ...assistantFiles]

const read = (path: string): string => readFileSync(join(root, path), "utf8")

function copiedPaths(): readonly string[] {
  return inCopiedPlaces().filter((path) => isTracked(path) && !notCopied.includes(path))
}

const inCopiedPlaces = (): readonly string[] => copied.flatMap((path) => (path.endsWith("/") ? filesIn(path) : [path]))

/** The files that a kit would have, plain or sealed, if git tracked them. */
export function untrackedPaths(): readonly string[] {
  const all = [...inCopiedPlaces(), ...commandFilesIn(studentFolders), ...filesIn("tests"), ...filesIn("solutions")]
  return all.filter((path) => !isTracked(path))
}

/** All files that are not sealed. `sealed` determines which parts of the templates are included. */
export function plainFiles(sealed: SealedParts): Files {
  const files: Files = new Map(Object.entries(readSkeletons()))
  for (const path of copiedPaths()) files.set(path, read(path))

  const inKit = [...files.keys(), "README.md"]
  function adapt(path: string, text: string): string {
    const forSuites = sealed.suites ? text : withoutSuites(path, text)
    if (path === overviewPage) return withoutDeadLines(path, forSuites, inKit)
    return path.endsWith(".md") ? withoutDeadLinks(path, forSuites, inKit) : forSuites
  }

  for (const [path, text] of files) files.set(path, adapt(path, String(text)))
  files.set(recordPath, adaptedRecord(adapt)) // `reset` restores the lessons from it
  if (!sealed.suites) files.delete(".vscode/launch.json") // it only debugs the suites

  // Git must not change line endings in sealed files.
  files.set(".gitattributes", `${read(".gitattributes").trimEnd()}\nsealed/** binary linguist-generated\n`)
  files.set("package.json", packageFor(read("package.json"), sealed))
  files.set(settingsPath, settingsText)

  const facts = ["kit", sealed.suites ? "suites" : "no suites", sealed.references ? "solutions" : "no solutions"]
  for (const path of templated) files.set(path, renderTemplate(path, facts))

  return files
}

/** The instructions for coding assistants, for a full clone. */
export const tutorFiles = (): ReadonlyMap<string, string> =>
  new Map(assistantFiles.map((path) => [path, renderTemplate(path, ["clone", "suites", "solutions"])]))

function renderTemplate(path: string, facts: readonly string[]): string {
  const rows = stages.map(({ n, name, title }) => `| ${n} | [${title}](projects/${name}/README.md) |`)
  const text = read(`workshop/teach/kit/files/${posix.basename(path)}.in`)
  return sectionsFor(facts, text).replace("PROJECTS", rows.join("\n"))
}

/** Turns links into plain text if their target is not in the kit. */
function withoutDeadLinks(path: string, text: string, inKit: readonly string[]): string {
  return replaceLinks(text, (link) => {
    if (link.isPicture || !isRelative(link)) return link.source

    const targetPath = posix.join(posix.dirname(path), link.target).replace(/\/$/, "")
    const isInKit = inKit.some((file) => file === targetPath || file.startsWith(`${targetPath}/`))
    if (isInKit) return link.source

    const isReview = targetPath.startsWith(`${reviewsFolder}/`)
    return isReview ? `${link.label} (in \`${reviewsFolder}\`, once your instructor has released it)` : link.label
  })
}

/** Removes the lines that have such a link, from a page whose lines do nothing but lead to other pages. */
function withoutDeadLines(path: string, text: string, inKit: readonly string[]): string {
  const kept = text.split("\n").filter((line) => withoutDeadLinks(path, line, inKit) === line)
  return `${kept.join("\n").trimEnd()}\n`
}

/** The folders of `workshop/` that students get. A new folder stays out of kits until it is listed here. */
const studentFolders = [
  "bin",
  "cli",
  "book",
  "exam",
  "game",
  "lab",
  "web",
  "raft",
  "test-runner",
  "course",
  "lib",
  "languages",
]

/** The files of the `workshop` CLI that a kit has. */
export function commandFiles(): Files {
  const files: Files = new Map(
    commandFilesIn(studentFolders)
      .filter(isTracked)
      .map((path) => [path, read(path)]),
  )

  const entryPoint = "workshop/bin/main-in-kit.ts"
  files.delete(entryPoint)
  return files.set("workshop/bin/main.ts", read(entryPoint))
}

/** The reference solution to a project, in every language that has one, its review, and the tools that build on it. */
export function referencePaths(stage: Stage): readonly string[] {
  const inOtherLanguages = languages.flatMap((language) => solutionIn(language, stage) ?? [])
  const code = [...referenceFolders(stage).flatMap(trackedFilesIn), ...inOtherLanguages]

  const review = reviewOf(stage)
  return review === undefined ? code : [...code, review]
}

/** The files that a kit gets in `solutions/` when these projects are released. */
export function releasedFiles(added: readonly Stage[], releasedBefore: readonly Stage[] = []): Files {
  const files: Files = new Map(added.flatMap((stage) => [...withLinksForKit(referencePaths(stage))]))

  // The capstone's answer is all of Raft, so it would give away any of these projects.
  const withheld = raftStages.filter((stage) => !releasedBefore.includes(stage))
  const completesRaft = withheld.length > 0 && withheld.every((stage) => added.includes(stage))
  if (!completesRaft) return files

  const answer = [...trackedFilesIn(capstone.solution), capstone.review]
  return new Map([...files, ...withLinksForKit(answer, raftStages.flatMap(referencePaths))])
}

/**
 * Reads files that are released together. A review keeps only its links to those, and to what every kit has.
 * @param alsoInKit  other files that the kit is sure to have by then
 */
function withLinksForKit(paths: readonly string[], alsoInKit: readonly string[] = []): Files {
  const inKit = [...Object.keys(readSkeletons()), ...copiedPaths(), ...alsoInKit, ...paths]
  const files: Files = readFiles(paths)

  const reviews = paths.filter((path) => path.startsWith(`${reviewsFolder}/`))
  for (const review of reviews) files.set(review, withoutDeadLinks(review, read(review), inKit))
  return files
}

/** The packages that a kit's folders and sealed suites need, and the tools that a student runs through npm. */
const keptPackages = [
  "@eslint/js",
  "@informalsystems/quint",
  "@redis/client",
  "@sveltejs/acorn-typescript",
  "@types/node",
  "acorn",
  "commander",
  "esbuild",
  "eslint",
  "fast-check",
  "markdown-it",
  "picocolors",
  "preact",
  "preact-render-to-string",
  "prettier",
  "tsx",
  "typescript",
  "typescript-7",
  "typescript-eslint",
  "vitepress",
  "vitest",
  "zod",
]

function onlyKept(versions: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(versions).filter(([name]) => keptPackages.includes(name)))
}

/** The kit's `package.json`: fewer packages and different scripts. */
function packageFor(text: string, { suites }: SealedParts): string {
  const { dependencies, devDependencies, ...rest } = manifestSchema.parse(JSON.parse(text))
  const install = "node workshop/bin/install.js"
  const test = suites ? "node workshop/bin/workshop.js test" : "node workshop/bin/before-test.js && vitest run"

  const forKit = {
    ...rest,
    description: "Build the Raft consensus algorithm in TypeScript, in eleven projects (student copy)",
    scripts: {
      preinstall: "node workshop/bin/preinstall.js",
      start: `${install} && node workshop/bin/workshop.js`,
      test: `${install} && ${test}`,
      typecheck: "node node_modules/typescript-7/bin/tsc -p projects",
      lint: "eslint projects",
      format: "prettier --write projects",
    },
    dependencies: onlyKept(dependencies),
    devDependencies: onlyKept(devDependencies),
  }
  return formatJson(forKit)
}
