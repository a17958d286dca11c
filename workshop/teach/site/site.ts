/** The website: the book, and the versions of the lab, the game and the slides that need no server, and the editor. */
import { makeTempFolder } from "#host/temp-folders"
import { buildAndSaveBook, buildBook, savedBook, type Book } from "../../book/build.ts"
import { formatMissingPage } from "../../book/missing-page.tsx"
import { pageOf } from "../../book/pages.ts"
import { bookSources } from "../../book/sources.ts"
import { editorFiles } from "../../editor/build/editor-files.ts"
import { gameFiles } from "../../game/backend.ts"
import { staticLabFiles } from "../../lab/lab-files.ts"
import { inFolder, writeFiles, type Files } from "../../lib/files.ts"
import { withElapsedTime } from "../../lib/text/output.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { missingPagePath } from "../../web/http-server.ts"
import { plainFiles } from "../kit/contents.ts"
import { slideFiles } from "../slides/build.tsx"
import { deckNames } from "../slides/decks.ts"
import { previewFiles, withPreview } from "./preview.ts"

interface SiteOptions {
  /** Whether to use only a kit's documents, which have no solutions and no pages for instructors. */
  readonly forStudents: boolean
  /** Whether the students' kit has the suites, so that the pages may advise running them. Default: it does. */
  readonly hasSuites?: boolean
  /** The site's URL, ending in `/`. */
  readonly address?: string | undefined
}

export async function siteFiles({ forStudents, hasSuites = true, address }: SiteOptions): Promise<Files> {
  const book = await withElapsedTime(
    "building the book",
    forStudents ? buildBook(studentSources(hasSuites)) : currentBook(),
  )
  for (const [path, complaint] of book.unrendered) throw new UsageError(`${path} cannot be rendered:\n${complaint}`)

  // The editor contains the suites of projects 3 to 7, which an instructor may have withheld.
  const hasEditor = !forStudents
  const editor = hasEditor ? await editorFiles({ isInClone: false }) : []
  const game = await gameFiles({ isStaticSite: true, hasEditor })
  const files: Files = new Map([
    ...book.files,
    [missingPagePath, formatMissingPage()],
    ...(await staticLabFiles({ hasEditor })),
    ...inFolder("lab", game),
    ...editor,
    ...(forStudents ? [] : await linkedSlides()),
    ...previewFiles(),
  ])

  for (const [path, content] of files) {
    if (path.endsWith(".html")) files.set(path, withPreview(String(content), path, address))
  }
  return files
}

async function currentBook(): Promise<Book> {
  const sources = bookSources()
  return savedBook(sources) ?? (await buildAndSaveBook(sources))
}

function studentSources(suites: boolean): Files {
  const kit = makeTempFolder("documents")
  writeFiles(kit, plainFiles({ suites, references: true }))
  return bookSources(kit)
}

function linkedSlides(): Promise<Files> {
  const sources = [...bookSources().keys()]
  return slideFiles(deckNames(), { hasNotes: true, pageOf: (path) => pageOf(path, sources) })
}
