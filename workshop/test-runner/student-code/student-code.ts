/** Finds a function in a project's files by its name. */
import { isGiven, nonTypeScriptSourceOf, ownFiles } from "../../course/project-files.ts"
import type { Stage } from "../../course/stages.ts"
import { readTexts } from "../../lib/files.ts"
import type { Location } from "../../lib/location.ts"
import { readPythonOrGo } from "./read-python-or-go.ts"
import { readTypeScript } from "./read-typescript.ts"
import type { Declaration, SourceFile } from "./source-file.ts"

/** The files of one project that are the student's to write. */
export class StudentCode {
  readonly sourceRoot: string
  readonly files: readonly SourceFile[]
  readonly #declarations: readonly Declaration[]

  /** @param texts  by path. Default: the student's files as they are now */
  constructor(stage: Stage, sourceRoot: string, texts?: Iterable<readonly [string, string]>) {
    const nonTypeScriptSource = nonTypeScriptSourceOf(stage, sourceRoot)
    const isTypeScript = nonTypeScriptSource === undefined
    const isStudents = (path: string): boolean => (isTypeScript ? !isGiven(path) : path === nonTypeScriptSource)
    const read = isTypeScript ? readTypeScript : readPythonOrGo
    const all = texts ?? readTexts(ownFiles(stage, sourceRoot), sourceRoot)

    this.sourceRoot = sourceRoot
    this.files = [...all].filter(([path]) => isStudents(path)).map(([path, text]) => read(path, text))
    this.#declarations = this.files.flatMap(({ declarations }) => declarations)
  }

  /**
   * Finds a top-level declaration by its name. It looks in `file` first, but the student may have moved it to another
   * file.
   */
  findTopLevel(name: string, file?: string): Declaration | undefined {
    const found = this.#declarations.filter((each) => each.scope === "top-level" && each.name === name)
    return found.find((each) => each.file === file) ?? found[0]
  }

  /** Finds a guard, handler or trigger by its name in `because`, such as `election.becomeLeader`. */
  findPart(name: string): Declaration | undefined {
    const entry = this.#declarations.find(({ part }) => part === name)
    return entry && this.#definitionOf(entry)
  }

  /** Finds the call of `notImplemented` that reports this name. */
  findStub(label: string): Required<Location> | undefined {
    for (const { path, notes } of this.files) {
      const stub = notes.find((note) => note.label === label)
      if (stub) return { file: path, line: stub.line }
    }
    return undefined
  }

  isInThrowStatement({ file, line = 0 }: Location): boolean {
    const statements = this.files.find(({ path }) => path === file)?.throwStatements ?? []
    return statements.some((statement) => statement.line <= line && line <= statement.lastLine)
  }

  /** If a member only refers to a function, as in `{ vote: onVote }`, returns that function. */
  #definitionOf(member: Declaration): Declaration {
    const { refersTo, file } = member
    if (refersTo === undefined) return member

    const local = this.#withOwnerOf(member).find(({ scope, name }) => scope === "local" && name === refersTo)
    return local?.isFunction ? local : (this.findTopLevel(refersTo, file) ?? member)
  }

  #withOwnerOf({ file, owner }: Declaration): readonly Declaration[] {
    return this.#declarations.filter((each) => each.file === file && each.owner === owner)
  }
}
