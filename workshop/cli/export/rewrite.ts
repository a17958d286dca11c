/**
 * Writes one file for an export. One of ours keeps only what is needed. One of the student's stays as it is, unless the
 * loader replaces some of its exports (docs/contributing/design.md#fallbacks). One that another file imports from it
 * becomes a re-export:
 *
 *     export { handleAll } from "./replica.reference.ts"
 */
import type { ExportLocation } from "../../test-runner/compile/student-files.ts"
import { besideSuffix, isFromSkeleton, type Source } from "./sources.ts"
import {
  formatNameList,
  namesNeededBy,
  withoutExports,
  type Code,
  type ListedName,
  type NameList,
  type ParsedFile,
  type Statement,
  type WholeModule,
} from "./statements.ts"

/** How a file imports something in the exported repository. */
export interface LinkedName {
  readonly specifier: string
  readonly name: string
}

/** Connects a file to the others. What it uses becomes a part of the export. The name `*` stands for all exports. */
export interface FileLinks {
  /** The exports that other files use. */
  readonly wanted: ReadonlySet<string>
  /** The reference solution's versions of this file's unfinished exports. */
  readonly replacements: ReadonlyMap<string, ExportLocation>
  /** Whether even the code that nothing uses stays, as it does in a student's file. */
  readonly isKeptWhole: boolean
  readonly useImport: (specifier: string, name: string) => Promise<LinkedName>
  readonly useReplacement: (replacement: ExportLocation) => LinkedName
  readonly leadsToWholeFile: (specifier: string, name: string) => Promise<boolean>
}

/** What stays of a file. */
interface Selection {
  readonly keepsExport: (name: string) => boolean
  readonly keepsCode: (code: Code) => boolean
  /** Whether the code that stays needs a top-level name. */
  readonly needs: (name: string) => boolean
  /** The exports that become re-exports from the reference solution. */
  readonly replaced: ReadonlyMap<string, ExportLocation>
}

export async function rewriteFile(file: Source, parsed: ParsedFile, links: FileLinks): Promise<string> {
  const selection = select(file, parsed.statements, links)

  let body = ""
  for (const statement of parsed.statements) {
    const text = await rewriteStatement(statement, selection, links)
    if (text !== undefined) body += statement.before + text
    else if (file.author === "student" && !isFromSkeleton(file, statement.before)) body += statement.before.trimEnd()
  }

  // The comment at the top describes the whole file, most of which the student has written themselves.
  const header = file.exportedPath.endsWith(besideSuffix) ? "" : parsed.header
  return header + body.trimStart() + parsed.footer + formatReplaced(selection, links)
}

function select(file: Source, statements: readonly Statement[], links: FileLinks): Selection {
  if (!links.isKeptWhole) return selectWanted(statements, links)
  return links.replacements.size === 0 ? selectEverything(statements) : selectWork(file, statements, links)
}

/** One of our files keeps the exports that other files use. */
function selectWanted(statements: readonly Statement[], links: FileLinks): Selection {
  const keepsExport = (name: string): boolean => isWanted(name, links) && !links.replacements.has(name)
  return { ...selectNeeded(statements, keepsExport, []), replaced: wantedReplacements(links) }
}

/** A student's file in which nothing is replaced stays as it is. */
function selectEverything(statements: readonly Statement[]): Selection {
  const selection = selectNeeded(statements, () => true, codeIn(statements))

  // Students rarely delete the skeleton's import of `notImplemented`, which would make finished work look unfinished.
  const needs = (name: string): boolean => name !== "notImplemented" || selection.needs(name)
  return { ...selection, needs, replaced: new Map() }
}

/** In a file with replacements, whatever the student has written stays, even a function too unfinished to run. */
function selectWork(file: Source, statements: readonly Statement[], links: FileLinks): Selection {
  const keepsExport = (name: string): boolean => !links.replacements.has(name)
  const allCode = codeIn(statements)
  const written = allCode.filter(({ text }) => !isFromSkeleton(file, text))

  // The skeleton's lines that use this work stay too, as `export const step = compose(…)` does for a begun feature.
  const writtenNames = written.flatMap(({ declares }) => declares)
  function usesWritten({ uses }: Code): boolean {
    const needed = namesNeededBy(uses, allCode)
    return writtenNames.some((name) => needed.has(name))
  }

  const work = allCode.filter((code) => written.includes(code) || usesWritten(code))
  return { ...selectNeeded(statements, keepsExport, work), replaced: wantedReplacements(links) }
}

/** Keeps these exports, the code in `alsoKept`, the statements that declare nothing, and whatever all those need. */
function selectNeeded(
  statements: readonly Statement[],
  keepsExport: Selection["keepsExport"],
  alsoKept: readonly Code[],
): Omit<Selection, "replaced"> {
  const allCode = codeIn(statements)
  const exporting = allCode.filter(({ exports }) => exports.some(keepsExport))
  const sideEffects = allCode.filter(({ declares }) => declares.length === 0)
  const roots = [...exporting, ...sideEffects, ...alsoKept]

  const usedByRoots = roots.flatMap(({ declares, uses }) => [...declares, ...uses])
  const listed = statements.flatMap((each) => (each.kind === "export list" && !each.specifier ? each.names : []))
  const exportedByList = listed.filter(({ alias }) => keepsExport(alias)).map(({ name }) => name)
  const needed = namesNeededBy([...usedByRoots, ...exportedByList], allCode)

  return {
    keepsExport,
    keepsCode: (code) => roots.includes(code) || code.declares.some((name) => needed.has(name)),
    needs: (name) => needed.has(name),
  }
}

const codeIn = (statements: readonly Statement[]): readonly Code[] => statements.filter((each) => each.kind === "code")

const isWanted = (name: string, { wanted }: FileLinks): boolean => wanted.has(name) || wanted.has("*")

function wantedReplacements(links: FileLinks): Selection["replaced"] {
  return new Map([...links.replacements].filter(([name]) => isWanted(name, links)))
}

/** Returns the statement's new text, or `undefined` to leave it out. */
function rewriteStatement(statement: Statement, selection: Selection, links: FileLinks): Promise<string | undefined> {
  switch (statement.kind) {
    case "code":
      return rewriteCode(statement, selection, links)
    case "import list":
    case "export list":
      return rewriteList(statement, selection, links)
    case "export all":
    case "whole module":
      return rewriteWholeModule(statement, selection, links)
  }
}

async function rewriteCode(code: Code, selection: Selection, links: FileLinks): Promise<string | undefined> {
  if (!selection.keepsCode(code)) return undefined

  const replaced = code.exports.filter((name) => selection.replaced.has(name))
  let text = code.text
  if (replaced.length > 0) {
    text = `// Not finished yet, so the end of this file exports the reference's version.\n${withoutExports(code, replaced)}`
  }

  for (const written of code.imports) {
    const { specifier } = await links.useImport(written, "*")
    text = text.replaceAll(written, () => specifier)
  }
  return text
}

async function rewriteList(list: NameList, selection: Selection, links: FileLinks): Promise<string | undefined> {
  const written = list.specifier
  const bySpecifier = new Map<string | undefined, readonly ListedName[]>()
  let isChanged = false

  for (const listed of list.names) {
    if (!(await keepsName(list, listed, selection, links))) {
      isChanged = true
      continue
    }

    const linked = written === undefined ? undefined : await links.useImport(written, listed.name)
    const { specifier, name = listed.name } = linked ?? {}
    bySpecifier.set(specifier, [...(bySpecifier.get(specifier) ?? []), { ...listed, name }])
    if (specifier !== written || name !== listed.name) isChanged = true
  }

  if (!isChanged) return list.text
  if (bySpecifier.size === 0) return undefined

  const keywords = list.text.slice(0, list.text.indexOf("{")).trim()
  return [...bySpecifier].map(([specifier, names]) => formatNameList(keywords, names, specifier)).join("\n")
}

async function keepsName(
  { kind, specifier }: NameList,
  { name, alias }: ListedName,
  selection: Selection,
  links: FileLinks,
): Promise<boolean> {
  if (kind === "import list") return selection.needs(alias)
  if (selection.keepsExport(alias)) return true

  // A project's `index.ts` goes on offering all of the student's work, since that is in the export anyway.
  return specifier !== undefined && (await links.leadsToWholeFile(specifier, name))
}

async function rewriteWholeModule(
  { kind, text, specifier: written, declares }: WholeModule,
  selection: Selection,
  links: FileLinks,
): Promise<string | undefined> {
  if (declares.length > 0 && !declares.some(selection.needs)) return undefined

  // Any export that is wanted of this file may come through an `export *`.
  const names = kind === "export all" && !selection.keepsExport("*") ? [...links.wanted] : ["*"]
  const [linked] = await Promise.all(names.map((name) => links.useImport(written, name)))
  return linked && text.replace(written, () => linked.specifier)
}

function formatReplaced({ replaced }: Selection, links: FileLinks): string {
  if (replaced.size === 0) return ""

  const lines = [...replaced].map(([alias, replacement]) => {
    const { specifier, name } = links.useReplacement(replacement)
    return formatNameList("export", [{ name, alias, isType: false }], specifier)
  })
  return `\n// From the Raft Workshop's reference solution:\n${lines.join("\n")}\n`
}
