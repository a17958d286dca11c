/** Gives tests copies of a kit, in which they run a student's commands. */
import { cpSync, mkdtempSync } from "node:fs"
import { basename } from "node:path"
import { Repository } from "../../helpers/clone.ts"
import { linkPackages } from "../../helpers/copy-course.ts"

/** Returns a function that makes a new copy beside the kit. The command is bundled only once for all of them. */
export async function studentsOf(kit: string): Promise<() => Repository> {
  function copyOf(original: string): Repository {
    const path = mkdtempSync(`${kit}-student-`)
    const filter = (from: string): boolean => basename(from) !== "node_modules"

    // The cached bundle stays valid only if its sources keep their times.
    cpSync(original, path, { recursive: true, preserveTimestamps: true, filter })
    linkPackages(path)
    return new Repository(path)
  }

  const first = copyOf(kit)
  await first.workshop("--version")
  return () => copyOf(first.path)
}
