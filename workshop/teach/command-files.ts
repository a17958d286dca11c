/** Lists the code of the command itself, which is what a kit gets. */
import { filesIn } from "../lib/files.ts"

/** These folders only adapt our code to the editor or to Vitest. */
const adapterFolder = /\/(browser|vitest)\//

/** @param folders  relative to `workshop/` */
export function commandFilesIn(folders: readonly string[]): readonly string[] {
  const paths = folders.flatMap((folder) => filesIn(`workshop/${folder}`))
  return paths.filter((path) => !adapterFolder.test(path))
}
