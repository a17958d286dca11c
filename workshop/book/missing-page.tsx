/**
 * The page for an address that doesn't exist. A host sends it for any such address, however deep, so it can load
 * nothing by a relative path. VitePress's own page does, and stays blank.
 */
import { formatDocument, Styles } from "../web/document.tsx"
import { courseTitle, navigationLinks } from "../web/navigation.ts"
import { sharedFile } from "../web/page-files.ts"

const styles = `
  body { max-width: 34rem; margin: 18vh auto; padding: 0 1.5rem; background: var(--paper); color: var(--ink) }
  body { font: 17px/1.6 var(--font) }
  h1 { line-height: 1.15; letter-spacing: -0.02em }
  a { color: var(--brand) }`

/** The site may be in any folder of its host, so the links' base is the nearest folder above that has the lab in it. */
const script = `
  let folder = new URL("./", location)
  const hasLab = async () => (await fetch(folder + "lab/lab.css", { method: "HEAD" })).ok
  while (folder.pathname !== "/" && !(await hasLab())) folder = new URL("../", folder)
  document.querySelector("base").href = folder`

export function formatMissingPage(): string {
  const links = [{ text: "The front page", path: "./" }, ...navigationLinks({ hasEditor: false })]

  const head = (
    <>
      <base href="/" />
      <Styles css={sharedFile("colours.css") + styles} />
      <script type="module" dangerouslySetInnerHTML={{ __html: script }} />
    </>
  )
  const body = (
    <main>
      <b>{courseTitle}</b>
      <h1>This page doesn't exist</h1>
      <p>It may have moved, or its address may be mistyped. The front page has a search.</p>
      <ul>
        {links.map(({ text, path }) => (
          <li key={text}>
            <a href={path}>{text}</a>
          </li>
        ))}
      </ul>
    </main>
  )
  return formatDocument({ title: `Page not found | ${courseTitle}`, head, body })
}
