/** Makes a `SourceFile` of a file in Python or Go. We have no parser for these, so this knows only their top level. */
import { emptyFile, type Declaration, type SourceFile } from "./source-file.ts"

const topLevelDeclaration = /^(?:async )?(?:def|func|const|class)\b\W*(\w+)/
const stubMessage = /\bNotImplemented(?:Error)?\("([^"]*)"/
const assignableVariable = /^(?:var|\s+global) (\w+)/
const newContainer = /^(\w+) = (?:\[\]|\{\}|set\(|dict\()/

export function readPythonOrGo(path: string, text: string): SourceFile {
  const lines = text.split(/\r?\n/)

  /** What the pattern captures in each line that it matches. */
  const find = (pattern: RegExp) =>
    lines.flatMap((code, i) => {
      const captured = pattern.exec(code)?.[1]
      return captured === undefined ? [] : { text: captured, line: i + 1 }
    })

  const declarations = find(topLevelDeclaration).map(({ text: name, line }): Declaration => ({
    name,
    file: path,
    line,
    scope: "top-level",
    owner: name,
    isFunction: true,
  }))

  const stateVariables = [
    ...find(assignableVariable).map(({ text: name, line }) => ({ name, line, isAssignable: true })),
    ...find(newContainer).map(({ text: name, line }) => ({ name, line, isAssignable: false })),
  ]

  return { ...emptyFile(path), declarations, notes: find(stubMessage), stateVariables }
}
