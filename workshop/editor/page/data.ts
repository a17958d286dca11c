/** The data that the editor's page was built with. */
import type { Location } from "../../lib/location.ts"
import { pageData } from "../../pages/shared/page/common.ts"
import type { EditorData, Heading } from "../build/editor-files.ts"

export const data = pageData as EditorData

/** The heading above a line of a lesson. */
export function sectionAt({ file, line = 1 }: Location): Heading | undefined {
  return data.headings[file]?.findLast((heading) => heading.line <= line)
}
