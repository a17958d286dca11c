/** Quotes an argument of a command that we print, so that the command can be pasted into a shell. */
export function quoteForShell(text: string): string {
  if (/^[\w./,=-]+$/.test(text)) return text

  const isUnsafeInDoubleQuotes = /["$`]/.test(text)
  return isUnsafeInDoubleQuotes && !text.includes("'") ? `'${text}'` : `"${text}"`
}
