/** Tests what a slide cannot include. `slides.e2e.test.ts` tests the decks themselves. */
import { expect, test } from "vitest"
import { withIncludedSections } from "../../teach/slides/included-sections.ts"

test.for([
  { anchor: "#nowhere", message: /#nowhere.*##/ },
  { anchor: "#what-you-hand-in", message: /#what-you-hand-in.*fold/ },
])("including $anchor is an error", ({ anchor, message }) => {
  const slide = `[A section](in-a-course.md${anchor} "include")`
  expect(() => withIncludedSections(slide, "docs/learn")).toThrow(message)
})
