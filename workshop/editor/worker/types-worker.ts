/** Runs TypeScript's language service, for the editor's type errors, completions and descriptions of names. */
import ts from "typescript"
import type { Texts, TypesAnswers, TypesRequest } from "../protocol.ts"
import { describeName } from "./describe-name.ts"
import { findProblems } from "./find-problems.ts"

/** TypeScript's own declarations, by file name. The editor's build defines this constant. */
declare const LIBRARIES: Texts

/** What a project may use besides the language itself. */
const globals = `
declare const console: Record<"log" | "info" | "debug" | "warn" | "error" | "dir" | "table" | "trace", (...values: unknown[]) => void>
declare function setTimeout(callback: (...values: never[]) => void, milliseconds?: number): unknown
declare function structuredClone<T>(value: T): T`

/** As in `projects/tsconfig.json`. */
const options: ts.CompilerOptions = {
  target: ts.ScriptTarget.ES2023,
  lib: ["lib.es2023.d.ts"],
  types: [],
  module: ts.ModuleKind.ESNext,
  moduleDetection: ts.ModuleDetectionKind.Force,
  moduleResolution: ts.ModuleResolutionKind.Bundler,
  paths: { "#*": ["/projects/*/index.ts"] },
  allowImportingTsExtensions: true,
  noEmit: true,
  strict: true,
  skipLibCheck: true,
}

let sources: Texts = {}

const textOf = (path: string): string | undefined =>
  path === "/globals.d.ts" ? globals : (sources[path.slice(1)] ?? LIBRARIES[path.slice(1)])

const service = ts.createLanguageService({
  getCompilationSettings: () => options,
  getCurrentDirectory: () => "/",
  getDefaultLibFileName: () => "/lib.es2023.d.ts",
  getScriptFileNames: () => ["/globals.d.ts", ...Object.keys(sources).map((path) => `/${path}`)],
  getScriptVersion: (path) => sources[path.slice(1)] ?? "",
  getScriptSnapshot: (path) => {
    const text = textOf(path)
    return text === undefined ? undefined : ts.ScriptSnapshot.fromString(text)
  },
  fileExists: (path) => textOf(path) !== undefined,
  readFile: textOf,
})

const answers: { readonly [Kind in keyof TypesAnswers]: (path: string, at: number) => TypesAnswers[Kind] } = {
  problems: (path) => findProblems(service, path),
  description: (path, at) => describeName(service, path, at),

  completions(path, at) {
    const { entries = [] } = service.getCompletionsAtPosition(path, at, { includeSymbol: true }) ?? {}
    const checker = service.getProgram()?.getTypeChecker()

    return entries.map(({ name, kind, symbol, sortText }) => {
      const isField = kind === ts.ScriptElementKind.memberVariableElement
      const type = isField && symbol && checker ? checker.typeToString(checker.getTypeOfSymbol(symbol)) : ""
      return { label: name, type, rank: Number.parseInt(sortText) || 0 }
    })
  },

  call(path, at) {
    const help = service.getSignatureHelpItems(path, at, {})
    const { parameters = [] } = help?.items[help.selectedItemIndex] ?? {}
    if (!help || parameters.length === 0) return null

    const texts = parameters.map(({ displayParts }) => ts.displayPartsToString(displayParts).replaceAll(/\s+/g, " "))
    return { from: help.applicableSpan.start, parameters: texts, current: help.argumentIndex }
  },
}

addEventListener("message", ({ data: { kind, path, at, files }, ports: [reply] }: MessageEvent<TypesRequest>) => {
  sources = files
  reply?.postMessage(answers[kind](`/${path}`, at))
})
