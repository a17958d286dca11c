import { withoutLinks } from "../lib/text/markdown-links.ts"

/** Shows a test's title or a rule, in which backticks mark code and asterisks or underscores mark emphasis. */
export function Prose({ text }: { readonly text: string }) {
  const parts = withoutLinks(text).split(/`([^`]+)`/)
  return parts.map((part, i) =>
    i % 2 === 1 ? <code key={i}>{part}</code> : part.replaceAll(/\*\*|\b_(?=\w)|(?<=\w)_\b/g, ""),
  )
}
