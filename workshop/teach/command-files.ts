/** Lists the code of the command itself, which is what a kit gets. */
import { filesIn } from "../lib/files.ts"

/** These folders only adapt our code to the editor, to Vitest or to a student's own repository. */
const adapterFolder = /\/(browser|vitest|own-repository\/template)\//

/** @param folders  relative to `workshop/` */
export function commandFilesIn(folders: readonly string[]): readonly string[] {
  const paths = folders.flatMap((folder) => filesIn(`workshop/${folder}`))
  return paths.filter((path) => !adapterFolder.test(path))
}
