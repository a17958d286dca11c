/**
 * Prepares a student's project for code coverage, which tells `workshop test` which of their functions ran on the way
 * to a failure. The suite's process reports the numbers of the probes that ran (see `test-runner/suite/call-trace.ts`),
 * and this file knows which function each probe is in.
 */
import { isGiven, isInAnotherLanguage, ownFiles } from "../../course/project-files.ts"
import type { Stage } from "../../course/stages.ts"
import { readTexts } from "../../lib/files.ts"
import type { Location } from "../../lib/location.ts"
import { descendantsOf, nameOf } from "../../lib/syntax-tree.ts"
import { namedFunctionsIn, type NamedFunction } from "../student-code/named-functions.ts"
import { insertProbes } from "./probes.ts"
import { parseTypeScript } from "../student-code/parse.ts"
import { hasIdentifier } from "../../lib/tokens.ts"

export interface StudentFunction extends Pick<NamedFunction, "name" | "isTopLevel" | "part" | "mentions"> {
  readonly location: Location
  /** The numbers of its probes. The first of them runs whenever the function does. */
  readonly probes: readonly number[]
  /** Whether nothing refers to it, so that it can never run. */
  readonly isUnused: boolean
}

export interface InstrumentedProject {
  /** The student's files with their probes, by path relative to the source root. */
  readonly texts: ReadonlyMap<string, string>
  readonly functions: readonly StudentFunction[]
}

/** Instruments the files that the student writes. A project in another language has no such files. */
export function instrumentProject(stage: Stage, sourceRoot: string): InstrumentedProject {
  const paths = isInAnotherLanguage(stage, sourceRoot) ? [] : ownFiles(stage, sourceRoot)
  const files = [...readTexts(paths, sourceRoot)].map(([file, text]) => ({ file, text }))

  const texts = new Map<string, string>()
  const functions: StudentFunction[] = []
  let first = 0

  for (const { file, text } of files) {
    const program = file.endsWith(".ts") && !isGiven(file) ? parseTypeScript(text)?.program : undefined
    if (!program) continue

    const probed = insertProbes(text, program, first)
    const named = namedFunctionsIn(program)
    const probes = probed.offsets.map((offset, i) => ({
      number: first + i,
      owner: named.findLast(({ start, end }) => start <= offset && offset < end), // the last one is the innermost
    }))

    const namesInFile = descendantsOf(program).flatMap((node) => (node.type === "Identifier" ? nameOf(node) : []))
    const otherTexts = files.filter((other) => other.file !== file).map((other) => other.text)
    for (const each of named) {
      functions.push({
        name: each.name,
        isTopLevel: each.isTopLevel,
        part: each.part,
        mentions: each.mentions,
        location: { file, line: each.line },
        probes: probes.filter(({ owner }) => owner === each).map(({ number }) => number),
        isUnused: each.isTopLevel && !isMentioned(each.name, namesInFile, otherTexts),
      })
    }

    texts.set(file, probed.text)
    first += probes.length
  }

  return { texts, functions }
}

/** Whether a name occurs anywhere but in its declaration. The other files include the project's contract. */
function isMentioned(name: string, namesInFile: readonly string[], otherTexts: readonly string[]): boolean {
  if (namesInFile.indexOf(name) !== namesInFile.lastIndexOf(name)) return true
  return otherTexts.some((text) => hasIdentifier(text, name))
}
