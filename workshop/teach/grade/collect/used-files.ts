/** Follows a project's imports through a submission, to find the files that it uses and those that it lacks. */
import { posix } from "node:path"
import { isGiven, sourceNamedIn } from "../../../course/project-files.ts"
import { stages, type Stage } from "../../../course/stages.ts"
import { possibleFilesFor } from "../../../test-runner/compile/possible-files.ts"
import { foldCase } from "../../people/person.ts"
import type { ProjectFiles } from "../facts/facts.ts"
import { skeletonFilesOf } from "./recognize.ts"

interface Usage {
  readonly used: ProjectFiles
  /** The paths of the files that the project needs, and that neither the submission nor the grader has. */
  readonly missing: readonly string[]
}

export const indexOf = ({ name }: Stage): string => `projects/${name}/index.ts`

export const isIn = (path: string, { name }: Stage): boolean => path.startsWith(`projects/${name}/`)

/** Of the files that are used, it returns all but those of earlier projects, which are those projects' matter. */
export function usageOf(stage: Stage, files: ProjectFiles): Usage {
  // As in the test runner, the case of an import does not matter.
  const spellings = new Map([...files.keys()].map((path) => [foldCase(path), path]))
  const find = (path: string): string | undefined => (files.has(path) ? path : spellings.get(foldCase(path)))

  const used = new Set(skeletonFilesOf(stage).flatMap(({ path }) => find(path) ?? []))
  const missing = new Set(files.has(indexOf(stage)) ? [] : [indexOf(stage)])

  const isOfEarlierProject = (path: string): boolean => stages.slice(0, stage.n - 1).some((each) => isIn(path, each))

  // The loop also visits the files that it adds.
  for (const importer of used) {
    if (isGiven(importer)) continue

    for (const imported of importsIn(importer, String(files.get(importer)))) {
      const [found] = possibleFilesFor(imported.path).flatMap((path) => find(path) ?? [])
      if (found !== undefined && !isOfEarlierProject(found)) used.add(found)
      if (found === undefined && !isSupplied(imported, stage)) missing.add(imported.path)
    }
  }

  return { used: new Map([...files].filter(([path]) => used.has(path))), missing: [...missing] }
}

interface Import {
  readonly path: string
  readonly names: readonly string[]
}

/** An import of types is left out, since the project runs without that file. */
const importStatement =
  /(?:^[ \t]*(?:import|export)\b(?! type )([\w$\s{},*]{0,2000})|await import\()["']([.#][^"'\n]{0,200})["']/gm

const comment = /(?<=^|\s)(\/\/.*|\/\*[^]*?(\*\/|$))/g

const importedName = /(?<=[{,]\s{0,20})(?!type )\w+/g

/** Lists what a file imports from `projects/`. Any other import is a mistake in the code, which the run reports. */
function importsIn(importer: string, text: string): readonly Import[] {
  const code = text.replace(comment, "")
  const imports = [...code.matchAll(importStatement)].map(([, clause = "", specifier = ""]): Import => {
    const project = stages.find(({ name }) => specifier === `#${name}`)
    const path = specifier.startsWith(".") ? posix.join(posix.dirname(importer), specifier) : specifier
    return { path: project ? indexOf(project) : path, names: clause.match(importedName) ?? [] }
  })

  const otherLanguage = sourceNamedIn(text)
  if (otherLanguage !== undefined) imports.push({ path: otherLanguage, names: [] })
  return imports.filter(({ path }) => path.startsWith("projects/"))
}

/** The grader has the provided code and the earlier projects, but not what the student has added to those. */
function isSupplied({ path, names }: Import, stage: Stage): boolean {
  const possible = possibleFilesFor(path)
  if (possible.includes("projects/not-implemented.ts")) return true

  return stages.slice(0, stage.n).some((project) => {
    const skeleton = skeletonFilesOf(project)
    const file = skeleton.find((each) => possible.includes(each.path))
    if (!file) return false

    const hasAllNames = names.every((name) => skeleton.some((each) => each.names.has(name)))
    return isGiven(file.path) || (project.n < stage.n && hasAllNames)
  })
}
