/** Decides which files go into a kit, the repository that students get. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { editorGuide } from "../../book/pages.ts"
import { settingsPath, settingsText } from "../../course/editor-settings.ts"
import { readSkeletons, recordPath } from "../../course/skeletons.ts"
import { overviewPage, studentDocuments } from "../../course/student-documents.ts"
import { filesIn, type Files } from "../../lib/files.ts"
import { courseRoot } from "../../lib/roots.ts"
import { commandFilesIn } from "../command-files.ts"
import { adaptedRecord } from "../skeletons/write-record.ts"
import { withoutDeadLines, withoutDeadLinks } from "./links.ts"
import { packageFor } from "./package.ts"
import { templatedFiles } from "./templates.ts"
import { isTracked } from "./tracked.ts"
import { withoutSuites } from "./without-suites.ts"

/**
 * Which parts a kit has in sealed form. A sealed file is minified and compressed, so that the workshop can run it, but
 * a student does not read it by accident: see `course/sealed/seal.ts`.
 */
export interface SealedParts {
  readonly suites: boolean
  readonly references: boolean
}

/** Files copied into a kit unchanged. */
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
  ...studentDocuments,
  "docs/.vitepress/",
  "docs/assets/pictures/",
  "docs/assets/diagrams/",
  "docs/assets/scenes/",
]

/**
 * A kit cannot run the suites in Vitest, and has neither `init` nor an editor for the browser, so it lacks the pages
 * about those. The example Raft in Python would be an answer.
 */
const notCopied = ["docs/learn/vitest.md", "docs/learn/own-repository.md", editorGuide, "docs/adapters/python/raft.py"]

const read = (path: string): string => readFileSync(join(courseRoot, path), "utf8")

export function copiedPaths(): readonly string[] {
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
  files.set("package.json", packageFor(read("package.json"), sealed.suites))
  files.set(settingsPath, settingsText)

  const facts = ["kit", sealed.suites ? "suites" : "no suites", sealed.references ? "solutions" : "no solutions"]
  return new Map([...files, ...templatedFiles(facts)])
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
