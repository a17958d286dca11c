/**
 * The book as its server sees it. Building all pages takes half a minute, and building one takes a few seconds. So
 * until the whole book is there, each page that a reader opens is built by itself.
 */
import { createQueue } from "../lib/concurrency.ts"
import type { Files } from "../lib/files.ts"
import { print } from "../lib/text/output.ts"
import { messageOf, yellow } from "../lib/text/style.ts"
import { buildAndSaveBook, buildBook, savedBook, type Book } from "./build.ts"
import { rewrite } from "./pages.ts"

export interface BookBuilder {
  /** The whole book, if an earlier command has built it. */
  readonly saved: Book | undefined
  readonly documents: readonly string[]
  readonly buildPage: (document: string) => Promise<Book>
  readonly buildAll: () => Promise<Book>
}

export function builderFor(sources: Files): BookBuilder {
  return {
    saved: savedBook(sources),
    documents: [...sources.keys()].filter((path) => path.endsWith(".md")),
    buildPage: (document) => buildBook(sources, document),
    buildAll: () => buildAndSaveBook(sources),
  }
}

const isSearchIndex = (path: string): boolean => path.startsWith("assets/chunks/@localSearchIndex")

export class ServedBook {
  readonly #builder: BookBuilder
  /** The files of all builds so far. A script's name has a hash in it, so a page that is open keeps its own. */
  readonly #files: Files = new Map()
  readonly #enqueue = createQueue()
  /** The faulty documents that the reader has been told about. */
  readonly #reported = new Set<string>()
  #whole: Promise<Book> | undefined

  constructor(builder: BookBuilder) {
    this.#builder = builder
    if (builder.saved) this.#whole = Promise.resolve(this.#add(builder.saved))
  }

  /**
   * Returns a file of the book, such as `projects/04-the-log/index.html`, as soon as it is built.
   * @throws if VitePress fails for another reason than a faulty page
   */
  async find(path: string): Promise<string | Uint8Array | undefined> {
    // A page that was built by itself must still search all the others.
    if (isSearchIndex(path) && this.#whole) {
      const { files } = await this.#whole
      return [...files].find(([name]) => isSearchIndex(name))?.[1]
    }

    const document = this.#builder.documents.find((each) => rewrite(each).replace(/md$/, "html") === path)
    if (document !== undefined && !this.#files.has(path)) await this.#enqueue(() => this.#buildPage(document, path))
    return this.#files.get(path)
  }

  async #buildPage(document: string, path: string): Promise<void> {
    if (this.#files.has(path)) return // it was built while this request waited

    const page = await this.#builder.buildPage(document)
    if (!this.#files.has(path)) this.#add(page)
    if (this.#whole) return

    this.#whole = this.#builder.buildAll().then((book) => this.#add(book))
    this.#whole.catch((error: unknown) => print(yellow(messageOf(error))))
  }

  #add(book: Book): Book {
    for (const [path, content] of book.files) this.#files.set(path, content)
    for (const path of book.unrendered.keys()) this.#warnOnce(path)
    return book
  }

  #warnOnce(path: string): void {
    if (this.#reported.has(path)) return

    this.#reported.add(path)
    print(yellow(`${path} is shown as plain text. Look in it for an HTML tag that is not closed, or a missing image.`))
  }
}
