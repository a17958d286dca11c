/** Decides at which click each thing on a slide appears. reveal.js calls a thing that waits for a click a fragment. */

export interface Figure {
  readonly element: HTMLElement
  /** The steps that lead up to the slide's question, and those that are written in its answer. */
  readonly steps: { readonly untilQuestion: readonly Element[]; readonly inAnswer: readonly Element[] }
  /** Whether each step is added to the earlier ones, as a message is, or takes their place, as a picture does. */
  readonly isCumulative: boolean
  /** Whether the slide's text stands beside the figure, and not below it. */
  readonly isBesideText: boolean
}

interface SlideParts {
  readonly figure: Figure | undefined
  /** The question, the bet or the rule. */
  readonly quotes: readonly Element[]
  readonly answers: readonly Element[]
}

/**
 * The figure unfolds first, the question comes with its last step, and the answer with the click after that.
 * @param isPrinted  reveal.js prints a page for each click, so on paper, only what replaces something needs one
 */
export function orderSteps({ figure, quotes, answers }: SlideParts, isPrinted: boolean): void {
  const { untilQuestion = [], inAnswer = [] } = figure?.steps ?? {}
  const questionClick = Math.max(0, untilQuestion.length - 1)
  const answerClick = questionClick + 1

  function add(element: Element, click: number): void {
    if (!isPrinted && click > 0) makeFragment(element, click)
  }

  for (const quote of quotes) add(quote, questionClick)

  if (answers.length > 1) showInTurn(answers, answerClick)
  else for (const answer of answers) add(answer, answerClick)

  if (figure?.isCumulative) {
    for (const [click, step] of untilQuestion.entries()) add(step, click)
    for (const step of inAnswer) add(step, answerClick)
  } else {
    showInTurn([...untilQuestion, ...inAnswer], untilQuestion.length > 0 ? 0 : answerClick)
  }
}

/** Shows each element in place of the previous one. Click 0 means that the first is there from the start. */
function showInTurn(elements: readonly Element[], firstClick: number): void {
  for (const [i, element] of elements.entries()) {
    const click = firstClick + i
    const isLast = i === elements.length - 1

    if (click > 0) makeFragment(element, click, isLast ? [] : ["current-visible"])
    else if (!isLast) makeFragment(element, 1, ["fade-out"])
  }
}

function makeFragment(element: Element, click: number, effects: readonly string[] = []): void {
  element.classList.add("fragment", ...effects)
  element.setAttribute("data-fragment-index", String(click - 1))
}
