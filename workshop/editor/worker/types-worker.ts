/** Runs TypeScript's language service, for the editor's type errors, completions and descriptions of names. */
import ts from "typescript"
import type { Texts, TypesAnswers, TypesRequest } from "../protocol.ts"
import { describeName } from "./describe-name.ts"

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
  problems(path) {
    // After a syntax error, the type errors are mostly its consequences, and would underline half of the file.
    const syntaxErrors = service.getSyntacticDiagnostics(path)
    const isSyntaxError = syntaxErrors.length > 0
    const diagnostics = isSyntaxError ? syntaxErrors.slice(0, 1) : service.getSemanticDiagnostics(path)

    return diagnostics.map(({ file, start = 0, length = 0, code, messageText }) => ({
      file: path.slice(1),
      line: 1 + (file?.getLineAndCharacterOfPosition(start).line ?? 0),
      from: start,
      to: start + length,
      code: `TS${code}`,
      message: ts.flattenDiagnosticMessageText(messageText, "\n"),
      isSyntaxError,
    }))
  },

  completions(path, at) {
    const { entries = [] } = service.getCompletionsAtPosition(path, at, {}) ?? {}
    return entries.map(({ name, sortText }) => ({ label: name, rank: Number.parseInt(sortText) || 0 }))
  },

  description: (path, at) => describeName(service, path, at),
}

addEventListener("message", ({ data: { kind, path, at, files }, ports: [reply] }: MessageEvent<TypesRequest>) => {
  sources = files
  reply?.postMessage(answers[kind](`/${path}`, at))
})
