/**
 * Finds a function in a project's files by its name. This reads lines and not syntax, so that it works in every
 * language.
 */
import { isGiven, nonTypeScriptSourceOf, ownFiles } from "../../course/project-files.ts"
import type { Stage } from "../../course/stages.ts"
import { readTexts } from "../../lib/files.ts"
import { escapeRegExp } from "../../lib/text/escape-regexp.ts"
import type { Location } from "../../lib/location.ts"

export interface Line {
  readonly file: string
  readonly text: string
  readonly location: Location
  /** The name of the top-level declaration that contains the line. */
  readonly owner: string
  /**
   * `guards`, `handlers` or `triggers`, if the line is in the object of that name in a feature. Such an object is a
   * table.
   */
  readonly table: string | undefined
}

/** A guard, handler or trigger. */
export interface Part {
  readonly line: Line
  readonly table: Line["table"]
}

const topLevelDeclaration = /^(?:export )?(?:async )?(?:function|def|func|const|class)\b\W*(\w+)/

const startOfTable = /^\s+(guards|handlers|triggers): \{/

/** The patterns for the first line of a method, and of a property whose value is a function. */
const memberDeclarations = [
  /^\s+(?:async |get )?(?!(?:if|for|while|switch)\b)(\w+)\(.*\)(?::.*)? \{$/,
  /^\s+["']?(\w[\w -]*)["']?: (?:async )?(?:\(|function\b|\w+ =>)/,
]

export function declaredIn({ text }: Line): string | undefined {
  return [topLevelDeclaration, ...memberDeclarations].map((pattern) => pattern.exec(text)?.[1]).find(Boolean)
}

/** The lines of those files that are the student's to write. */
export function linesIn(stage: Stage, files: Iterable<readonly [string, string]>, sourceRoot: string): readonly Line[] {
  const nonTypeScriptSource = nonTypeScriptSourceOf(stage, sourceRoot)
  const lines: Line[] = []

  for (const [file, contents] of files) {
    const isStudents = nonTypeScriptSource === undefined ? !isGiven(file) : file === nonTypeScriptSource
    if (!isStudents) continue

    let owner = ""
    let table: string | undefined
    for (const [i, text] of contents.split(/\r?\n/).entries()) {
      owner = topLevelDeclaration.exec(text)?.[1] ?? owner
      const isTopLevel = /^\S/.test(text)
      table = isTopLevel ? undefined : (startOfTable.exec(text)?.[1] ?? table)
      lines.push({ file, text, location: { file, line: i + 1 }, owner, table })
    }
  }

  return lines
}

/** A student's files for one project. */
export class StudentCode {
  readonly sourceRoot: string
  readonly lines: readonly Line[]

  constructor(stage: Stage, sourceRoot: string) {
    this.sourceRoot = sourceRoot
    this.lines = linesIn(stage, readTexts(ownFiles(stage, sourceRoot), sourceRoot), sourceRoot)
  }

  /**
   * Finds a top-level declaration by its name. It looks in `file` first, but the student may have moved it to another
   * file.
   */
  findTopLevel(name: string, file: string): Line | undefined {
    const found = this.lines.filter(({ text }) => topLevelDeclaration.exec(text)?.[1] === name)
    return found.find((line) => line.file === file) ?? found[0]
  }

  /**
   * Finds a method of an object or a class. If the object only refers to a function, as in `{ vote: onVote }`, this
   * returns the declaration of that function.
   */
  findMember({ file, owner }: Line, name: string): Part | undefined {
    const inOwner = this.lines.filter((line) => line.file === file && line.owner === owner)
    const declared = inOwner.find((line) => declaredIn(line) === name)
    if (declared) return { line: declared, table: declared.table }

    const listed = new RegExp(`(?:^|[{,])\\s*["']?${escapeRegExp(name)}["']?(?::\\s*(?<value>\\w*)|\\s*[,}]|$)`)
    for (const line of inOwner) {
      const match = listed.exec(line.text)
      if (!match) continue

      const declaration = this.findTopLevel(match.groups?.["value"] ?? name, file)
      return { line: declaration ?? line, table: line.table }
    }
    return undefined
  }

  /** Finds a guard, handler or trigger by its name in `because`, such as `election.becomeLeader`. */
  findPart(qualifiedName: string): Part | undefined {
    const [featureName = "", ...rest] = qualifiedName.split(".")
    const naming = new RegExp(`\\bname: ["'\`]${escapeRegExp(featureName)}["'\`]`)
    const feature = this.lines.find(({ text }) => naming.test(text))
    return feature && this.findMember(feature, rest.join("."))
  }
}
