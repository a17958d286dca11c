/** The setting that stops VS Code from completing a student's code. Completions ignore a tutor's instructions. */
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { cyan } from "../lib/text/style.ts"

export const settingsPath = ".vscode/settings.json"

const setting = '"editor.inlineSuggest.enabled": false'

/** The whole file, for a repository that has none. */
export const settingsText = `{\n  ${setting}\n}\n`

export function hasSetting(repository: string): boolean {
  const path = join(repository, settingsPath)
  const lines = existsSync(path) ? readFileSync(path, "utf8").split("\n") : []

  const withoutSpaces = (text: string): string => text.replaceAll(/\s/g, "")
  return lines.some((line) => withoutSpaces(line.replace(/\/\/.*/, "")).includes(withoutSpaces(setting)))
}

/** We never add the line ourselves, since the file is the student's, and may have comments that a parser would lose. */
export function formatHowToAddSetting(): readonly string[] {
  return [`To turn off inline completions in VS Code, ${settingsPath} needs this line:`, `  ${cyan(`${setting},`)}`]
}
