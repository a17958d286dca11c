/** What the diagnosis and the lab know about a file that a student writes, in any language. */

/** Something that has a name: a function, a class, a variable, or a member of an object or a class. */
export interface Declaration {
  readonly name: string
  readonly file: string
  /** The line of its name. */
  readonly line: number
  readonly scope: "top-level" | "member" | "local"
  /** The name of the top-level declaration that contains it. For a top-level declaration, this is its own name. */
  readonly owner: string
  readonly isFunction: boolean
  /** For a member whose value is only a name, as in `{ vote: onVote }` or `{ vote }`, that name. */
  readonly refersTo?: string | undefined
  /** For a guard, handler or trigger, its name in `because`, such as `election.becomeLeader`. */
  readonly part?: string | undefined
}

/** A stub's message or a comment. In a skeleton, these cite the rules that a function is for. */
export interface Note {
  readonly text: string
  readonly line: number
  /** For a call of `notImplemented`, the name that it reports. */
  readonly label?: string | undefined
}

/**
 * A variable that outlives a call: one that can be assigned, one that starts as an empty or new object, or a static
 * field.
 */
export interface StateVariable {
  readonly name: string
  readonly line: number
  readonly isAssignable: boolean
}

export interface SourceFile {
  readonly path: string
  /** Each comes before those inside it. */
  readonly declarations: readonly Declaration[]
  readonly notes: readonly Note[]
  readonly stateVariables: readonly StateVariable[]
  readonly throwStatements: readonly { readonly line: number; readonly lastLine: number }[]
}

export function emptyFile(path: string): SourceFile {
  return { path, declarations: [], notes: [], stateVariables: [], throwStatements: [] }
}
