/**
 * Finds the commands in a document, and checks that they are portable. They must mean the same in bash, zsh and
 * PowerShell 5, so they use only what these three have in common.
 */
import type { Document, TextWithLine } from "../../book/markdown.ts"

/** Programs that exist on Windows, macOS and Linux. */
const programs = ["npx", "npm", "node", "git", "cd", "tar", "java", "docker", "python", "python3", "go"]

/** `grade` does not run on Windows, so the pages about it may use these too. */
const gradingPrograms = ["sh", "sbatch"]

const bareWord = /^[\w./:=+…-][\w./:=+@~^…-]*$/

/**
 * Matches a quoted word that means the same in all three shells. It may not contain `$` (except in `${PWD}`), a
 * backtick, a backslash or `!`, nor double quotes, which PowerShell 5 drops.
 */
const quotedWord = /^(?:"(?:\$\{PWD\})?[^"$`\\!]+"|'[^'"]+')$/

/** Splits a command that `shellProblem` accepts into its arguments. */
export function wordsOf(command: string): readonly string[] {
  const inQuotes = /^(["'])(.*)\1$/
  return quotedWordsOf(command).map((word) => word.replace(inQuotes, "$2"))
}

function quotedWordsOf(command: string): readonly string[] {
  return command.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []
}

/**
 * Returns the commands in a document: in blocks for a terminal, and in the text if they start with one of our programs.
 */
export function commandsIn({ fences, code }: Document): readonly TextWithLine[] {
  const startsWithKnownProgram = ({ text }: TextWithLine): boolean => /^(\w+=\S+ )*(npx|npm|node|git|cd) /.test(text)

  const inBlocks = fences.flatMap(({ language, lines }) => {
    if (["sh", "bash", "shell"].includes(language)) return lines.filter(({ text }) => text !== "")
    if (language !== "console") return lines.filter(startsWithKnownProgram)

    const withPrompt = lines.filter(({ text }) => text.startsWith("$ "))
    return withPrompt.map(({ line, text }) => ({ line, text: text.slice("$ ".length) }))
  })

  return [...inBlocks, ...code.filter(startsWithKnownProgram)]
}

/** Says why a command cannot be typed into every shell, if so. */
export function shellProblem(command: string): string | undefined {
  const [program = "", ...args] = quotedWordsOf(command)
  if (![...programs, ...gradingPrograms].includes(program)) return `${program} is not available on every system`

  const unportable = args.find((word) => !bareWord.test(word) && !quotedWord.test(word))
  if (unportable !== undefined) {
    return `${unportable} differs between shells: put it in quotes, or use separate commands or a file`
  }
  if (program === "npm" && args.includes("--")) return `PowerShell removes -- before npm sees it: write "--"`
  return undefined
}
