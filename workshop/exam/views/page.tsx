/** The HTML page around an exam paper, an answer key or a practice paper. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import type { ComponentChildren } from "preact"
import { courseRoot } from "../../lib/roots.ts"
import { formatDocument, Styles } from "../../web/document.tsx"
import { standaloneStyles } from "../../web/page-files.ts"

const styles = standaloneStyles() + readFileSync(join(courseRoot, "workshop/exam/views/exam.css"), "utf8")

/** Formats a page that needs no script and no other file, so that it can be printed or sent as it is. */
export function formatExamPage(title: string, content: ComponentChildren): string {
  return formatDocument({ title, head: <Styles css={styles} />, body: <main>{content}</main> })
}
