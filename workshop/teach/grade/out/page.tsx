/** The frame of the instructor's pages, which have the book's font and colours. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import type { ComponentChildren, VNode } from "preact"
import { courseRoot } from "../../../lib/roots.ts"
import { formatDocument, Styles } from "../../../web/document.tsx"
import { courseTitle } from "../../../web/navigation.ts"
import { standaloneStyles } from "../../../web/page-files.ts"
import { Prose } from "../../../web/prose.tsx"
import { rulesBrokenIn } from "./causes.ts"
import { formatRules } from "./safety.ts"
import type { TestRecord } from "../facts/test-record.ts"

export function pageStyles(): string {
  return standaloneStyles() + readFileSync(join(courseRoot, "workshop/teach/grade/out/report.css"), "utf8")
}

interface PageOptions {
  /** Whether the page reloads itself, so that it can stay open during `--watch`. */
  readonly isLive?: boolean
  /** A file with `pageStyles`. By default they are in the page, which can then be sent as it is. */
  readonly stylesheet?: string
  /** The links in the header. */
  readonly links?: VNode
}

export function formatPage(
  title: string,
  content: ComponentChildren,
  { isLive = false, stylesheet, links }: PageOptions = {},
): string {
  const head = (
    <>
      {/* The pages show text from the submissions. It is escaped, and no script would run even if it were not. */}
      <meta http-equiv="content-security-policy" content="script-src 'none'" />
      {isLive && <meta http-equiv="refresh" content="10" />}
      {stylesheet === undefined ? <Styles css={pageStyles()} /> : <link rel="stylesheet" href={stylesheet} />}
    </>
  )
  const body = (
    <>
      <header>
        <b>{courseTitle}</b>
        {links && <nav>{links}</nav>}
      </header>
      <main>
        <h1>{title}</h1>
        {content}
      </main>
    </>
  )
  return formatDocument({ title: `${title} · ${courseTitle}`, head, body })
}

/** Shows a failed test in one line: its id, its title, the rules that were broken, and what kind of test it is. */
export function FailedTest({ test }: { readonly test: TestRecord }) {
  const crash = test.blame?.crash
  const rules = crash === undefined ? rulesBrokenIn(test) : []

  return (
    <>
      <b>{test.id}</b> <Prose text={crash ?? test.title} />{" "}
      {rules.length > 0 && <span class="soft">({formatRules(rules)})</span>}{" "}
      {test.unsafe && <span class="tag unsafe">unsafe</span>} {test.isPrivate && <span class="tag">private</span>}{" "}
      {test.isOptional && <span class="tag">optional</span>}
    </>
  )
}
