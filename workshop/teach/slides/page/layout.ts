/*
 * Arranges a slide, so that its figure gets all the room that the text leaves. A quotation is a question to the
 * audience, unless it begins with **Bet.** or **Rule.**, and its answer is folded as in the lessons.
 */
import { drawFigure } from "./figures.tsx"
import { orderSteps } from "./steps.ts"

export function layOut(slide: HTMLElement, isPrinted: boolean): void {
  const figure = drawFigure(slide)
  const answers = [...slide.querySelectorAll("details:not(aside *)")].map(takeAnswer)

  for (const quote of slide.querySelectorAll(":scope > blockquote")) {
    const kind = /^(Bet|Rule)\./.exec(quote.textContent.trim())?.[1] ?? "question"
    quote.classList.add(kind.toLowerCase())
  }

  const content = [...slide.querySelectorAll(":scope > :not(h1, h3, footer, aside)")]
  orderSteps({ content, figure, answers }, isPrinted)

  if (answers.length > 0) content.push(makeDiv("answers", answers))

  const text = content.filter((element) => element !== figure?.element)
  const hasTwoColumns = figure?.isBesideText === true && text.length > 0
  const body = hasTwoColumns
    ? makeDiv("body columns", [figure.element, makeDiv("text", text)])
    : makeDiv("body", content)

  slide.prepend(makeDiv("frame", [...slide.querySelectorAll(":scope > :is(h1, h3)"), body]))
}

/** Removes a fold from the slide, and returns what was in it. */
function takeAnswer(fold: Element): HTMLElement {
  fold.remove()
  return makeDiv("answer", [...fold.querySelectorAll(":scope > :not(summary)")])
}

function makeDiv(className: string, children: readonly Element[]): HTMLElement {
  const div = document.createElement("div")
  div.className = className
  div.append(...children)
  return div
}
