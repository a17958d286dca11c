/** Shows a test's title or a rule, in which backticks mark code and asterisks mark emphasis. */
export function Prose({ text }: { readonly text: string }) {
  return text.split(/`([^`]+)`/).map((part, i) => (i % 2 === 1 ? <code key={i}>{part}</code> : withoutMarkup(part)))
}

const withoutMarkup = (text: string): string => text.replaceAll("**", "").replace(/\[([^\]]+)\]\([^)]+\)/g, "$1")
