/** Suggests names while the student types, and the strings that a type allows. */
import {
  autocompletion,
  type Completion,
  type CompletionContext,
  type CompletionResult,
} from "@codemirror/autocomplete"
import { syntaxTree } from "@codemirror/language"
import type { Extension } from "@codemirror/state"
import type { TypeChecker } from "../type-checker.ts"

export function completions(path: string, types: TypeChecker): Extension {
  const source = async (context: CompletionContext): Promise<CompletionResult | null> => {
    const { name, to } = syntaxTree(context.state).resolveInner(context.pos, -1)
    const hasBegun = name === "String" ? context.pos < to : context.matchBefore(/\b[A-Za-z_]\w*|\./) !== null
    if (!context.explicit && (name.includes("Comment") || !hasBegun)) return null

    const entries = await types.ask("completions", path, context.pos)
    const options = entries.map(({ label, type, rank }) => ({ label, detail: type, boost: -rank }))
    return narrowDown(options, context)
  }

  return autocompletion({ override: [source], icons: false, defaultKeymap: false })
}

const wordBefore = (context: CompletionContext): string => context.matchBefore(/[\w$]*/)?.text ?? ""

function narrowDown(all: readonly Completion[], context: CompletionContext): CompletionResult {
  const typed = wordBefore(context)

  // A list that offers only what has been typed would do nothing but take the arrow keys.
  const containing = all.filter(({ label }) => label.toLowerCase().includes(typed.toLowerCase()))
  const isFinished = containing.length === 1 && containing[0]?.label === typed

  return {
    from: context.pos - typed.length,
    options: isFinished ? [] : all.filter(({ label }) => hasWordWith(typed.charAt(0), label)),
    update: (_current, from, to, next) => (wordBefore(next).length === to - from ? narrowDown(all, next) : null),
  }
}

/** CodeMirror matches letters anywhere, so that `lo` would find `globalThis`. But `term` should find `prevLogTerm`. */
function hasWordWith(initial: string, label: string): boolean {
  return label.startsWith(initial.toLowerCase()) || label.includes(initial.toUpperCase())
}
