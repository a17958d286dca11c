/** Finds a file of one of the course's packages. */
import { exists, join } from "#host/files"
import { courseRoot, workRoot } from "./roots.ts"

/**
 * If the course is itself a package, npm puts the others beside it, unless the student has asked for another version.
 * @param path  such as `vitepress/bin/vitepress.js`
 */
export function packageFile(path: string): string {
  const nested = join(courseRoot, "node_modules", path)
  return exists(nested) ? nested : join(workRoot, "node_modules", path)
}
