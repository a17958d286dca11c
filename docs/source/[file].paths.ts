import { linkedSources } from "../.vitepress/pages.ts"
import { sourceName } from "../.vitepress/render.ts"
import { contentOf } from "../.vitepress/source-pages.ts"

/** A page for each file that documents link to, such as a contract or a skeleton. */
export default {
  paths: () => linkedSources().map((file) => ({ params: { file: sourceName(file) }, content: contentOf(file) })),
}
