/** Writes the pages that Node renders once and that need no script of ours, such as an exam paper. */
import type { ComponentChildren } from "preact"
import { renderToString } from "preact-render-to-string"

interface DocumentParts {
  readonly title: string
  /** The styles, and whatever else belongs in the head. */
  readonly head: ComponentChildren
  readonly body: ComponentChildren
  readonly rootClass?: string
}

export function formatDocument({ title, head, body, rootClass }: DocumentParts): string {
  const page = (
    <html lang="en" class={rootClass}>
      <head>
        <meta charset="utf-8" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <link rel="icon" href="data:," />
        <title>{title}</title>
        {head}
      </head>
      <body>{body}</body>
    </html>
  )
  return `<!doctype html>\n${renderToString(page)}`
}

/** Embeds one of our stylesheets. It must not be escaped, because a browser decodes nothing inside `<style>`. */
export function Styles({ css }: { readonly css: string }) {
  return <style dangerouslySetInnerHTML={{ __html: css }} />
}
