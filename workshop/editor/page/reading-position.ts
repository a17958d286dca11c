/**
 * Keeps a lesson at the same paragraph when its pane gets another width, as after zooming. A browser keeps roughly the
 * distance from the top instead, and may land on the answer to the question that the student is thinking about.
 */
export function keepReadingPosition(page: Document): void {
  const frame = page.defaultView
  if (!frame) return

  let width = frame.innerWidth
  let position: { readonly block: Element; readonly shareAbove: number } | undefined

  frame.addEventListener("scroll", () => {
    if (frame.innerWidth !== width) return // the new layout has scrolled, and not the student

    const blocks = [...page.querySelectorAll(".vp-doc > div > *")]
    const block = blocks.find((each) => each.getBoundingClientRect().bottom > 0)
    if (!block) return

    const { top, height } = block.getBoundingClientRect()
    position = { block, shareAbove: -top / Math.max(1, height) }
  })

  frame.addEventListener("resize", () => {
    const isSameWidth = frame.innerWidth === width
    width = frame.innerWidth
    if (isSameWidth || !position) return

    const { top, height } = position.block.getBoundingClientRect()
    frame.scrollBy(0, top + position.shareAbove * height)
  })
}
