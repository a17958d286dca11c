/** Finds the part of a page of the book that its reader has got to. */

/** The last of these headings that is above the middle of the window. */
export function currentHeading(page: Document, selector: string): Element | undefined {
  const headings = [...page.querySelectorAll(`.vp-doc :is(${selector})`)]
  const middle = page.documentElement.clientHeight / 2
  return headings.findLast((heading) => heading.getBoundingClientRect().top < middle)
}

/** On a narrow screen, VitePress folds the outline into a menu. This makes its button name the current section. */
export function showCurrentSection(): void {
  const button = document.querySelector(".VPLocalNavOutlineDropdown > button")
  const title = currentHeading(document, "h2")?.textContent

  if (title === undefined) button?.removeAttribute("data-section")
  else button?.setAttribute("data-section", title)
}
