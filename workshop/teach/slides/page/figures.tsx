/*
 * Draws a slide's figure, which is a paragraph of pictures, or is written as text in a `messages`, `groups`, `boxes` or
 * `fields` code block. A figure appears step by step, and one of the same kind in the answer adds further steps.
 */
import { render, type FunctionComponent, type VNode } from "preact"
import { Boxes } from "./boxes.tsx"
import { Groups } from "./groups.tsx"
import { InlineLog, termsIn } from "./logs.tsx"
import { Messages } from "./messages.tsx"
import type { Figure } from "./steps.ts"

/** The elements in which a figure is written: those on the slide itself, and those in its answer. */
interface Blocks {
  readonly untilQuestion: readonly Element[]
  readonly inAnswer: readonly Element[]
}

const kinds = [
  { selector: ".pictures", draw: drawPictures },
  { selector: "pre:has(.messages)", draw: drawMessages },
  { selector: "pre:has(.groups)", draw: (blocks: Blocks) => drawParagraphs(Groups, blocks) },
  { selector: "pre:has(.boxes)", draw: (blocks: Blocks) => drawParagraphs(Boxes, blocks) },
  { selector: "pre:has(.fields)", draw: drawFields },
]

/**
 * Replaces the written figure, and its continuation in the answer, with one element. A slide has room for one figure,
 * so a code block of another kind stays as text, where its author will notice it.
 */
export function drawFigure(slide: HTMLElement): Figure | undefined {
  for (const { selector, draw } of kinds) {
    const written = [...slide.querySelectorAll(`${selector}:not(aside *)`)]
    if (written.length === 0) continue

    const inAnswer = written.filter((block) => block.closest("details"))
    const untilQuestion = written.filter((block) => !inAnswer.includes(block))
    const figure = draw({ untilQuestion, inAnswer })

    // A figure that only the answer has goes below the title.
    const predecessor = untilQuestion[0] ?? slide.querySelector("h3")
    predecessor?.after(figure.element)
    for (const block of written) block.remove()

    return figure
  }

  return undefined
}

/** A picture that is flatter than this stands above the text, and any other beside it. */
const flatAspectRatio = 2.2

/** A slide cuts off the margin of a picture's card, so that the picture itself can be larger. In SVG units. */
const cardMargin = { side: 16, top: 16, bottom: 10 }

/** Gives the pictures one view box, so that they appear in the same place and at the same scale. */
function drawPictures(blocks: Blocks): Figure {
  const picturesIn = (block: Element) => [...block.querySelectorAll("svg")]
  const untilQuestion = blocks.untilQuestion.flatMap(picturesIn)
  const inAnswer = blocks.inAnswer.flatMap(picturesIn)

  const pictures = [...untilQuestion, ...inAnswer]
  const { side, top, bottom } = cardMargin
  const width = Math.max(...pictures.map(({ viewBox }) => viewBox.baseVal.width)) - 2 * side
  const height = Math.max(...pictures.map(({ viewBox }) => viewBox.baseVal.height)) - top - bottom
  for (const picture of pictures) picture.setAttribute("viewBox", `${side} ${top} ${width} ${height}`)

  const element = toElement(<div class="pictures" style={{ "--width": `${width}px` }} />)
  element.append(...pictures)

  const isBesideText = width / height <= flatAspectRatio
  return { element, steps: { untilQuestion, inAnswer }, isCumulative: false, isBesideText }
}

function drawMessages({ untilQuestion, inAnswer }: Blocks): Figure {
  const linesIn = (block: Element) => block.textContent.trim().split("\n")
  const answerLines = inAnswer.flatMap(linesIn)
  const lines = [...untilQuestion.flatMap(linesIn), ...answerLines]

  const isAboveText = untilQuestion.some((block) => block.matches(":has(~ :is(p, blockquote))"))
  const element = toElement(<Messages lines={lines} isAboveText={isAboveText} />)

  return { element, steps: stepsOf(element, answerLines.length), isCumulative: true, isBesideText: false }
}

/** Draws a figure in which each paragraph is a step, and replaces the one before it. */
function drawParagraphs(
  Steps: FunctionComponent<{ readonly steps: readonly string[] }>,
  { untilQuestion, inAnswer }: Blocks,
): Figure {
  const answerSteps = inAnswer.flatMap(paragraphsIn)
  const element = toElement(<Steps steps={[...untilQuestion.flatMap(paragraphsIn), ...answerSteps]} />)

  return { element, steps: stepsOf(element, answerSteps.length), isCumulative: false, isBesideText: false }
}

/** Draws a card for each paragraph, which has the name of a message in its first line, and its fields in the others. */
function drawFields(blocks: Blocks): Figure {
  const cardsIn = (block: Element) => paragraphsIn(block).map((paragraph) => toElement(<pre>{paragraph}</pre>))
  const inAnswer = blocks.inAnswer.flatMap(cardsIn)

  const element = toElement(<div class="fields" />)
  element.append(...blocks.untilQuestion.flatMap(cardsIn), ...inAnswer)

  // The cards before the question don't take a click each, since the receiver's steps refer to all of them.
  return { element, steps: { untilQuestion: [], inAnswer }, isCumulative: true, isBesideText: true }
}

const paragraphsIn = (block: Element): readonly string[] => block.textContent.trim().split(/\n\s*\n/)

function stepsOf(figure: Element, countInAnswer: number): Figure["steps"] {
  const steps = [...figure.querySelectorAll(".step")]
  const firstInAnswer = Math.max(0, steps.length - countInAnswer)
  return { untilQuestion: steps.slice(0, firstInAnswer), inAnswer: steps.slice(firstInAnswer) }
}

export function drawInlineLogs(slide: HTMLElement): void {
  // The speaker view gets the notes without our styles, so a log stays text there.
  for (const code of slide.querySelectorAll(":not(pre) > code:not(aside *)")) {
    const terms = termsIn(code.textContent)
    if (terms) code.replaceWith(toElement(<InlineLog terms={terms} />))
  }
}

/** A figure is rendered only once, since its elements belong to reveal.js from then on. */
function toElement(figure: VNode): HTMLElement {
  const parent = document.createElement("div")
  render(figure, parent)

  if (!(parent.firstChild instanceof HTMLElement)) throw new Error("a figure must be an HTML element")
  return parent.firstChild
}
