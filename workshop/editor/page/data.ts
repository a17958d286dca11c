/** The data that the editor's page was built with. */
import { pageData } from "../../web/page/common.ts"
import type { EditorData } from "../build/editor-files.ts"

export const data = pageData as EditorData
