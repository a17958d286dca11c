/** Serves the built website as a static host would, below a path of its own. */
import { join } from "node:path"
import { filesIn, inFolder, readFiles } from "../../lib/files.ts"
import { freePort } from "../../lib/ports.ts"
import { stateFolder } from "../../lib/roots.ts"
import type { After } from "../../lib/clean-up.ts"
import { missingPagePath, serve } from "../../web/http-server.ts"

export const siteFolder = join(stateFolder, "site")

/** @returns the front page's URL */
export async function hostSite(after: After): Promise<string> {
  const site = readFiles(filesIn(".", siteFolder), siteFolder)
  const files = inFolder("some/course", site)
  files.set(missingPagePath, site.get(missingPagePath) ?? "")

  const { address } = await serve(after, { files, listenOptions: { port: await freePort() } })
  return `${address}some/course/`
}
