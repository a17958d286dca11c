/** Turns TypeScript's errors into what the editor shows. */
import ts from "typescript"
import type { ImportFix, TypesAnswers } from "../protocol.ts"

export function findProblems(service: ts.LanguageService, path: string): TypesAnswers["problems"] {
  // After a syntax error, the other errors are mostly its consequences, and would underline half of the file.
  const syntaxErrors = service.getSyntacticDiagnostics(path)
  const isSyntaxError = syntaxErrors.length > 0
  const diagnostics = isSyntaxError ? syntaxErrors.slice(0, 1) : service.getSemanticDiagnostics(path)

  return diagnostics.map((diagnostic) => {
    const { file, start = 0, length = 0, code, messageText } = diagnostic
    return {
      file: path.slice(1),
      line: 1 + (file?.getLineAndCharacterOfPosition(start).line ?? 0),
      from: start,
      to: start + length,
      code: `TS${code}`,
      message: typeof messageText === "string" ? messageText : describeCause(messageText),
      isSyntaxError,
      fix: findImport(service, path, diagnostic),
    }
  })
}

/** The codes of messages such as "Types of property 'term' are incompatible." */
const namesProperty = [2200, 2326]

/**
 * TypeScript explains a mismatch from the outside in. For a typo in a handler, that is a screenful of types, and only
 * the last line names the typo.
 */
function describeCause(outermost: ts.DiagnosticMessageChain): string {
  const chain = [outermost]
  for (const { next } of chain) chain.push(...(next?.slice(0, 1) ?? [])) // the loop also visits what it adds

  const cause = chain.pop()?.messageText ?? ""
  const property = chain.findLast(({ code }) => namesProperty.includes(code))
  return property ? `${cause} ${property.messageText}` : cause
}

/** The codes of "Cannot find name". */
const unknownName = [2304, 2552]

function findImport(service: ts.LanguageService, path: string, diagnostic: ts.Diagnostic): ImportFix | undefined {
  const { start = 0, length = 0, code } = diagnostic
  if (!unknownName.includes(code)) return undefined

  const fixes = service.getCodeFixesAtPosition(
    path,
    start,
    start + length,
    [code],
    ts.getDefaultFormatCodeSettings("\n"),
    {},
  )
  const fix = fixes.find(({ fixName }) => fixName === "import")
  if (!fix) return undefined

  const edits = fix.changes.flatMap(({ textChanges }) => textChanges)
  const changes = edits.map(({ span, newText }) => ({ from: span.start, to: ts.textSpanEnd(span), insert: newText }))
  return { description: fix.description, changes }
}
