/** The files that a student gets with Python or Go. */
import { cpSync } from "node:fs"
import { join } from "#host/files"
import { filesIn, readTexts } from "../lib/files.ts"
import { courseRoot, workRoot } from "../lib/roots.ts"

/** Contains `bridge.ts`, the folder `pipe/` that it uses, and a folder of skeletons for each language. */
export const languageTemplates = "workshop/languages"

/** Adds a language's shared files, unless they already exist. */
export function addLanguageSupport(language: string, sourceRoot = workRoot): void {
  const to = join(sourceRoot, "projects", language)
  cpSync(join(courseRoot, languageTemplates, language), to, { recursive: true, force: false })
  cpSync(join(courseRoot, languageTemplates, "bridge.ts"), join(to, "bridge.ts"))
  cpSync(join(courseRoot, languageTemplates, "pipe"), join(to, "pipe"), { recursive: true })
}

/** The files that `addLanguageSupport` copies, by their paths from the root. They include each project's skeleton. */
export function languageSupportFiles(language: string): ReadonlyMap<string, string> {
  const from = join(courseRoot, languageTemplates)
  const shared = readTexts(["bridge.ts", ...filesIn("pipe", from)], from)
  const own = readTexts(filesIn(".", join(from, language)), join(from, language))
  return new Map([...own, ...shared].map(([path, text]) => [`projects/${language}/${path}`, text]))
}
