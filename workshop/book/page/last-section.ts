/** Remembers the section that the reader was last in, and offers it at the top of the page on their next visit. */
import { readStored, store } from "./storage.ts"

/** @param pages  those that are to offer it */
export function rememberSection(heading: Element, pages: readonly string[]): void {
  const title = heading.textContent.replace(/[\s\u200b]+$/, "")
  const section = new URLSearchParams({ title, page: document.title.split(" | ")[0] ?? "" })
  section.set("address", `${location.pathname}#${heading.id}`)

  for (const page of pages) store("localStorage", `section:${page}`, section.toString())
}

/**
 * The offer is made only of a section from an earlier visit, and stays the same throughout this one. Otherwise it would
 * appear above the reader's position when they come back from a link, and shift the text.
 */
export function offerToContinue(page: string): void {
  const saved = readStored("sessionStorage", `section:${page}`) ?? readStored("localStorage", `section:${page}`) ?? ""
  store("sessionStorage", `section:${page}`, saved)

  const section = new URLSearchParams(saved)
  const address = section.get("address")
  if (address === null) return

  const isOnThisPage = address.startsWith(page) && /^(index\.html)?#/.test(address.slice(page.length))
  const title = isOnThisPage ? section.get("title") : `${section.get("page") ?? ""}, ${section.get("title") ?? ""}`
  const link = Object.assign(document.createElement("a"), { href: address, textContent: title })

  const offer = Object.assign(document.createElement("p"), { className: "continue" })
  offer.append("Continue where you stopped: ", link)
  document.querySelector(".vp-doc h1")?.after(offer)
}
