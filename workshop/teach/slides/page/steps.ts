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
  /** The figure, the paragraphs, the question and so on, in the order in which they are written. */
  readonly content: readonly Element[]
  readonly figure: Figure | undefined
  readonly answers: readonly Element[]
}

/**
 * The figure unfolds first, and then any table or list that is marked `row-by-row`. Whatever is written after them,
 * such as the question, comes at the next click, and the answer at the click after that.
 * @param isPrinted  reveal.js prints a page for each click, so on paper, only what replaces something needs one
 */
export function orderSteps({ content, figure, answers }: SlideParts, isPrinted: boolean): void {
  const { untilQuestion = [], inAnswer = [] } = figure?.steps ?? {}
  const rows = content.filter(isRowByRow).flatMap(rowsOf)

  const lastFigureClick = Math.max(0, untilQuestion.length - 1)
  const lastRowClick = lastFigureClick + rows.length
  const hasNothingToUnfold = lastRowClick === 0
  const questionClick = hasNothingToUnfold ? 0 : lastRowClick + 1
  const answerClick = questionClick + 1

  function showAt(click: number, elements: readonly Element[]): void {
    if (isPrinted) return
    for (const element of elements) makeFragment(element, click)
  }

  if (figure?.isCumulative) {
    for (const [click, step] of untilQuestion.entries()) showAt(click, [step])
    showAt(answerClick, inAnswer)
  } else {
    showInTurn(untilQuestion, 0)
    showInTurn(inAnswer, answerClick)
  }

  for (const [i, row] of rows.entries()) showAt(lastFigureClick + 1 + i, row)

  const lastToUnfold = content.findLastIndex((element) => element === figure?.element || isRowByRow(element))
  const writtenAfterwards = content.slice(lastToUnfold + 1)
  showAt(questionClick, writtenAfterwards)

  if (answers.length > 1) showInTurn(answers, answerClick)
  else showAt(answerClick, answers)
}

const isRowByRow = (element: Element): boolean => element.classList.contains("row-by-row")

/** What each click adds. A table shows its first column from the start, so that the class can fill in the rest. */
function rowsOf(tableOrList: Element): readonly (readonly Element[])[] {
  const rows = [...tableOrList.querySelectorAll("tbody > tr, li")]
  return rows.map((row) => (row.matches("tr") ? [...row.children].slice(1) : [row]))
}

/** Shows each element in place of the previous one, which `slides.css` then hides. */
function showInTurn(elements: readonly Element[], firstClick: number): void {
  for (const [i, element] of elements.entries()) {
    element.classList.add("in-turn")
    makeFragment(element, firstClick + i)
  }
}

/** Click 0 means that the element is there from the start. */
function makeFragment(element: Element, click: number): void {
  if (click === 0) return

  element.classList.add("fragment")
  element.setAttribute("data-fragment-index", String(click - 1))
}
