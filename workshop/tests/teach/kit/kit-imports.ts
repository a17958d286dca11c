/** A helper for `kit.e2e.test.ts`. */
import { existsSync, readFileSync } from "node:fs"
import { isBuiltin, createRequire } from "node:module"
import { dirname, join } from "node:path"
import { expect } from "vitest"
import { templateFolder } from "../../../cli/export/sources.ts"
import { typeScriptFilesIn } from "../../../lib/files.ts"

const read = (folder: string, path: string): string => readFileSync(join(folder, path), "utf8")

/** Checks that a kit has every module and package that its `workshop/` imports. */
export function expectImportsToExist(kitFolder: string): void {
  const { dependencies, devDependencies } = JSON.parse(read(kitFolder, "package.json")) as Record<string, object>
  const packages = Object.keys({ ...dependencies, ...devDependencies })
  const requireInKit = createRequire(join(kitFolder, "package.json"))
  const importedName = /(?:from |import\()"([^"]+)"/g
  const commentLine = /^ *\/?\*.*/gm
  const onlyInGeneratedCode = /\$|^#\d\d-|^\.\/(contract\.ts|tools\.js)$/

  function canImport(name: string, from: string): boolean {
    // The command never runs an export's template, and copies such a file only once its solution is released.
    if (from.startsWith(`${templateFolder}/`) && name.includes("/solutions/")) return true

    if (name.startsWith(".")) return existsSync(join(kitFolder, dirname(from), name))
    if (name.startsWith("#")) return existsSync(requireInKit.resolve(name))
    if (isBuiltin(name)) return true
    return packages.some((installed) => name === installed || name.startsWith(`${installed}/`))
  }

  for (const path of typeScriptFilesIn("workshop", kitFolder)) {
    const code = read(kitFolder, path).replace(commentLine, "")
    for (const [, name = ""] of code.matchAll(importedName)) {
      if (onlyInGeneratedCode.test(name)) continue
      expect(canImport(name, path), `${path} imports ${name}`).toBe(true)
    }
  }
}
