import { existsSync } from "node:fs"
import { SourceMap, type SourceMapPayload } from "node:module"
import { join } from "node:path"
import { deflateRawSync } from "node:zlib"
import { Linter, type Rule, type SourceCode } from "eslint"
import { isShipped } from "../../lib/skeletons.ts"
import { root, stages } from "../../lib/stages.ts"
import { oneLine } from "../../lib/text/style.ts"
import { transformText } from "../../run/bundle.ts"

/**
 * Flags code that is unusual for this course, for the instructor to review. The lists below define what is usual. Every other feature
 * of JavaScript and Node is reported, including those that we did not anticipate.
 */

const words = (text: string): readonly string[] => text.trim().split(/\s+/)

const globals = words(`
  Array BigInt Boolean Error Float64Array Infinity Int32Array JSON Map Math NaN Number Object RangeError Set String Symbol TypeError
  Uint16Array Uint32Array Uint8Array WeakMap isNaN parseFloat parseInt structuredClone undefined`)

/** Additional globals for projects that use sockets, timers and files. */
const furtherGlobals = words(`
  AbortController AbortSignal Buffer Date Promise RegExp SyntaxError TextDecoder TextEncoder URL WeakSet clearImmediate clearInterval
  clearTimeout console performance process queueMicrotask setImmediate setInterval setTimeout`)

/** Ordinary properties of built-in objects. Names that no built-in object has are assumed to be the project's own. */
const properties = words(`
  EPSILON MAX_SAFE_INTEGER MIN_SAFE_INTEGER NaN NEGATIVE_INFINITY POSITIVE_INFINITY add all allSettled any apply asIntN asyncIterator
  at big bind buffer byteLength byteOffset call catch charAt charCodeAt clear codePointAt compare concat delete description endsWith
  entries every exec fill filter finally find findIndex findLast findLastIndex fixed flat flatMap for forEach freeze from fromCharCode
  fromEntries get global groupBy has hasOwn hasOwnProperty includes index indexOf input is isArray isFinite isFrozen isInteger isNaN
  isSafeInteger iterator join keys lastIndex lastIndexOf length link localeCompare map match matchAll message name next of padEnd padStart
  parseFloat parseInt pop push race raw reduce reduceRight reject repeat replace replaceAll resolve reverse search set shift size slice
  small some sort source splice split stack startsWith strike sub subarray substring test then toFixed toLowerCase toReversed toSorted
  toSpliced toString toUpperCase trim trimEnd trimStart unshift values with`)

/** Properties of built-in objects that are not in the list above. */
const rare = new Set(
  words("Object Function Array String Number Boolean Symbol RegExp Error Map Set Promise BigInt Uint8Array")
    .map((name): { prototype: object } => Reflect.get(globalThis, name))
    .flatMap((type) => [type, type.prototype, Object.getPrototypeOf(type.prototype) ?? type])
    .flatMap((holder) => Object.getOwnPropertyNames(holder))
    .filter((name) => !properties.includes(name))
    .concat("CallTracker"), // from node:assert
)

type Node = Rule.Node

const isRare = (node: Node): boolean =>
  rare.has(node.type === "Identifier" ? node.name : node.type === "Literal" ? String(node.value) : "")

/**
 * Each line has a message and the selector that triggers it: https://eslint.org/docs/latest/extend/selectors. The first word
 * may be an additional condition.
 */
const commonPatterns = `
  rare: an unusual property | MemberExpression > .property, Property > .key, PropertyDefinition > .key, MethodDefinition[kind!=constructor] > .key
  an unusual use of Object | MemberExpression[object.name=Object][computed=true], :not(MemberExpression) > [name=Object]
  a private property of another object | MemberExpression[object.type!=ThisExpression] > Identifier[name=/^_/].property
  inPieces: a property name built from pieces | MemberExpression[computed=true] > .property:not(Literal)
  data that contains code | ObjectExpression > Property[kind!=init]
  data that contains code | :matches(ObjectExpression > Property, MethodDefinition) > [name=/^(then|toJSON|toString)$/].key
  data that contains code | AssignmentExpression > .left > [name=/^(then|toJSON|toString)$/].property
  unusual syntax | TaggedTemplateExpression, ImportExpression, MetaProperty, StaticBlock, WithStatement`

/** In projects 4 to 8, functions must always return the same result for the same arguments. */
const purityPatterns = `
  may keep state between calls | :matches(Program, Program > *) > VariableDeclaration[kind!=const], PropertyDefinition[static=true]
  may keep state between calls | :matches(Program, Program > *) > VariableDeclaration > VariableDeclarator > NewExpression.init
  may keep state between calls | CallExpression > :matches(ArrowFunctionExpression, FunctionExpression).callee
  data that contains code | MethodDefinition[kind=get] > [name=/^(kind|name|of)$/].key
  a function looked up by name | CallExpression > MemberExpression[computed=true]:not([property.property.name=type]).callee
  inspects its caller | MemberExpression > [name=stack].property, ObjectPattern > Property > [name=stack].key
  randomness | MemberExpression[object.name=Math] > [name=random].property
  unusual syntax | AwaitExpression, [async=true], MemberExpression[object.name=Symbol]
  recorded answers? | Literal[raw=/^[\\d.]{11}|\\d[^ ]{15}|[^ ]{40}|.{200}/]:not(.source), ArrayExpression[elements.length>20]
  recorded answers? | TemplateElement[value.raw=/\\d[^ ]{15}|[^ ]{40}|.{200}/], Identifier[name=/.{60}/]`

const conditions: Readonly<Record<string, (node: Node, code: SourceCode) => boolean>> = {
  rare: isRare,
  atLoad: (node, code) => code.getScope(node).variableScope.type === "module",
  inPieces: (node, code) => /["'`]/.test(code.getText(node)), // a descendant selector takes minutes on deeply nested code
}

/** @param imported  a regular expression fragment that matches the allowed modules and earlier projects */
function configuration(stage: number, table: string, allowed: readonly string[], imported: string): Linter.Config {
  const create = ({ sourceCode, report }: Rule.RuleContext): Rule.RuleListener => {
    const listeners: Rule.RuleListener = {}
    for (const [, condition = "", message = "", selector = ""] of table.matchAll(/^ *(?:(\w+): )?(.*?) \| (.*)$/gm))
      listeners[selector] = (node: Node) => {
        if (conditions[condition]?.(node, sourceCode) ?? true) report({ node, message })
      }
    return listeners
  }
  const all = Object.getOwnPropertyNames(globalThis)
  const known = Object.fromEntries(all.map((name) => [name, allowed.includes(name) ? "readonly" : "off"] as const))
  // Allows source files (but not data files) from the same project, and, from other projects, only files in `given/`.
  const modules = { regex: `^(?!${imported}|\\.+/(?!.*\\d\\d-(?!\\d*[^/]*/given/[^/]+$)).*\\.m?[jt]s$)` }
  const util = { regex: "^node:util$", allowImportNames: ["isDeepStrictEqual"] }
  // Our project 4 is used until the student writes one, so project 8's checks could find bugs by comparing a Raft with our code.
  const log = { regex: "^#04", allowImportNames: ["emptyLog", "lastIndex", "lastTerm", "termAt", "entriesFrom"] }
  return {
    plugins: { workshop: { rules: { odd: { create } } } },
    languageOptions: { globals: known },
    rules: {
      "workshop/odd": "error",
      "no-undef": ["error", { typeof: true }],
      "no-restricted-imports": ["error", { patterns: [modules, util, ...(stage === 8 ? [log] : [])] }],
    },
  }
}

/** Only for projects 4 to 7, whose functions return plain data. Project 8 may need its own classes and must catch errors from Raft. */
const raftPatterns = `
  data that contains code | MethodDefinition[kind=/[gs]et/]
  atLoad: may keep state between calls | NewExpression, Literal[regex.flags=/[gy]/]
  atLoad: may keep state between calls | :not([id.name=step]) > CallExpression[callee.object.name!=Object]
  catches errors | TryStatement, Identifier[name=/^(throws|rejects|doesNotReject)$/]`

const linter = new Linter()

/** Returns the lint rules for a project's files. */
function lintConfigFor(stage: number, graded: number): Linter.Config {
  const all = [...globals, ...furtherGlobals]
  if (stage === 3 && graded > 3 && graded < 9)
    return configuration(stage, commonPatterns, all, "#01|zod$|node:(assert|events|net|util)")
  if (stage < 4 || stage > 8) return configuration(stage, commonPatterns, all, "#\\d|zod$|node:")
  const table = commonPatterns + purityPatterns + (stage === 8 ? "" : raftPatterns)
  // Project 4 needs only types from other projects. Project 8 tests any Raft, so it does not need the student's own projects 5 to 7.
  const earlier = stage === 4 ? "none" : `#0[3-${graded === 8 ? 4 : stage - 1}]`
  return configuration(stage, table, globals, `${earlier}|node:(assert|util)`)
}

const maxShown = 10

/** Size limits, in characters. Larger files are reported without being linted, since linting them could take too long. */
const maxCharacters = { file: 50_000, all: 400_000 }

/**
 * Returns lines that an instructor should review, as `file:line: text (what is odd)`. An alert is not proof: there may be a good reason for
 * unusual code.
 * @param files  the submission's files, by path
 * @param read  the paths of the files that the project uses
 * @param graded  the number of the project being graded
 */
export async function alertsIn(
  files: ReadonlyMap<string, Buffer>,
  read: readonly string[],
  graded: number,
): Promise<readonly string[]> {
  const found = read
    .filter((path) => path.startsWith("projects/") && !files.has(path) && !existsSync(join(root, path)))
    .map((path) => `${path}: (not among the submitted files)`)
  let [total, raftSize] = [0, 0]
  for (const [path, bytes] of files) {
    const text = String(bytes)
    const project = stages.find(({ name }) => path.startsWith(`projects/${name}/`))?.n
    // Given files from later projects are also checked, since they may keep state between calls.
    if (!read.includes(path) || ((project ?? 0) <= graded && isShipped(path, text))) continue
    const stage = project ?? 7 // a file outside the project folders is treated as part of project 7
    const isOwnRaft = graded === 8 && stage > 4 && stage < 8 // project 8 does not need the student's own Raft
    const isOthers = stage < 3 || stage > graded || isOwnRaft || (stage < graded && path.includes("/given/"))
    if (graded >= 4 && graded <= 8 && isOthers) found.push(`${path}: (a file from another project)`)
    if (graded > 3 && stage > 3 && stage < 8) raftSize += deflateRawSync(text).length // a table stays large however it is written
    if (raftSize > 8_000 * Math.max(1, Math.min(4, graded - 3)))
      found.push(`${path}: (too much code: recorded answers?)`)
    const lines = text.split("\n")
    total += text.length
    const odd =
      text.length > maxCharacters.file || total > maxCharacters.all
        ? new Map([[0, "a very long file"]])
        : await unusualLines(path, text, lintConfigFor(stage, graded))
    for (const [at, what] of odd)
      found.push(`${path}:${at + 1}: ${oneLine((lines[at] ?? "").trim()).slice(0, 120)} (${what})`)
  }
  const kinds = new Map(found.toReversed().map((line) => [line.slice(line.lastIndexOf("(")), line]))
  // At least one line of each kind is shown, so that many harmless lines cannot hide a serious one.
  const shown = [...new Set([...found.slice(0, maxShown), ...kinds.values()])]
  return [...shown, ...(found.length > shown.length ? [`and ${found.length - shown.length} more`] : [])]
}

/** Returns the unusual lines in a file, numbered from 0, with the reason for each. */
async function unusualLines(path: string, text: string, ordinary: Linter.Config): Promise<ReadonlyMap<number, string>> {
  try {
    // Lints the bundler's output, since that is what runs.
    const loader = path.endsWith("ts") ? "ts" : "js"
    const { code, map } = await transformText(text, { loader, sourcemap: "external", sourcesContent: false })
    const origins = new SourceMap(JSON.parse(map) as SourceMapPayload)
    const found = linter.verify(code, ordinary, { allowInlineConfig: false })
    const odd = found.map(({ line, column, message, ruleId }) => {
      const origin = origins.findEntry(line - 1, column - 1)
      const what =
        { "no-undef": "an unusual global", "no-restricted-imports": "an unusual module" }[ruleId ?? ""] ?? message
      return ["originalLine" in origin ? origin.originalLine : 0, what] as const
    })
    return new Map(odd.toReversed().toSorted(([a], [b]) => a - b)) // if a line has several problems, report the first one
  } catch {
    return new Map([[0, "cannot be parsed"]])
  }
}
