/**
 * Finds the parts of a lesson in its Markdown, and gives each a class, so that `theme/lesson.css` can make it look like
 * what it is. `docs/contributing/projects.md` lists what an author writes to get each part.
 */
import { taskLabel } from "../../workshop/course/spec.ts"
import { capitalize } from "../../workshop/lib/text/capitalize.ts"
import { escape } from "../../workshop/web/escape.ts"
import { endOfBlock, ownHtml, replaceInline, surround, type State, type Token } from "./tokens.ts"

export function markLessonParts(state: State): void {
  markNumberedHeadings(state)
  markCards(state)
  markWrongCode(state)
  markQuestions(state)
  markLogs(state)
}

/** Sets the "Step 2" of "Step 2: Tell the followers" apart. The outline and the search still get the whole heading. */
function markNumberedHeadings(state: State): void {
  for (const [i, { type }] of state.tokens.entries()) {
    const words = type === "heading_open" ? state.tokens[i + 1]?.children : undefined
    const first = words?.[0]
    const [, number, rest] =
      /^((?:Project|Chapter|Day|Steps?|Milestone) \d[^:]*): (.*)/.exec(first?.content ?? "") ?? []
    if (!words || !first || number === undefined || rest === undefined) continue

    first.content = capitalize(rest)
    words.unshift(ownHtml(state, `<span class="heading-number">${escape(number)}<span>: </span></span>`))
  }
}

/** A comment such as `// A first attempt, wrong on purpose.` */
const warningInCode = /\/\/.*\b((?:wrong|incomplete|too weak) on purpose)/i

function markWrongCode(state: State): void {
  const blocks = state.tokens.filter(({ type, info }) => type === "fence" && info === "ts")

  for (const block of blocks) {
    const warning = warningInCode.exec(block.content)?.[1]
    if (warning === undefined) continue

    const start = state.tokens.indexOf(block)
    surround(state, start, start + 1, [`<div class="wrong-code">${formatLabel(warning)}`, "</div>"])
  }
}

const formatLabel = (text: string): string => `<p class="part-label">${capitalize(text)}</p>`

/** A part that begins with a paragraph, and has a frame and a label in the book. */
interface Card {
  /** The Markdown with which its first paragraph begins. The label takes the place of these words. */
  readonly opening: string
  readonly label: string
  readonly className: string
  /** Returns the index after the card's last token, given that of its first. */
  readonly findEnd: (tokens: readonly Token[], start: number) => number
}

const cards: readonly Card[] = [
  { opening: taskLabel, label: "Your task", className: "task", findEnd: endOfTask },
  { opening: "_Optional_: ", label: "Optional task", className: "task", findEnd: endOfTask },
  { opening: "**Predict.** ", label: "Predict", className: "prediction", findEnd: endOfPrediction },
]

function markCards(state: State): void {
  const { tokens } = state

  for (const { opening, label, className, findEnd } of cards) {
    const texts = tokens.filter(
      ({ type, level, content }) => type === "inline" && level === 1 && content.startsWith(opening),
    )

    for (const text of texts) {
      const start = tokens.indexOf(text) - 1
      removeOpening(text)
      surround(state, start, findEnd(tokens, start), [`<div class="${className}">${formatLabel(label)}`, "</div>"])
    }
  }
}

/** Removes the emphasized words with which a paragraph begins. */
function removeOpening({ children }: Token): void {
  if (!children) return

  const endOfEmphasis = children.findIndex(({ nesting }) => nesting === -1)
  children.splice(0, endOfEmphasis + 1)

  // What follows a colon was not a sentence of its own. Other words stay as they are, since "n2" has no capital.
  const [first] = children
  if (!first) return
  first.content = first.content.startsWith(": ") ? capitalize(first.content.slice(2)) : first.content.trimStart()
}

const isComment = (token: Token | undefined): boolean =>
  token?.type === "html_block" && token.content.startsWith("<!--")

/** A task is one paragraph, and also the next block if it ends in a colon. A first step is a task as a whole. */
function endOfTask(tokens: readonly Token[], start: number): number {
  const isFirstStep = tokens[start - 1]?.content.startsWith("<!-- first step -->")
  if (isFirstStep) return tokens.findIndex(({ content }) => content.startsWith("<!-- end of first step -->"))

  const endOfParagraph = endOfBlock(tokens, start)
  if (!tokens[start + 1]?.content.endsWith(":")) return endOfParagraph

  const block = isComment(tokens[endOfParagraph]) ? endOfParagraph + 1 : endOfParagraph
  return endOfBlock(tokens, block)
}

/** A prediction reaches to the end of its folded answer. If an experiment answers it instead, it is one paragraph. */
function endOfPrediction(tokens: readonly Token[], start: number): number {
  const findAfterStart = (matches: (token: Token) => boolean): number =>
    tokens.findIndex((token, i) => i > start + 1 && matches(token))

  const next = findAfterStart(({ type, content }) => type === "heading_open" || /^(<details>|\*\*)/.test(content))
  if (!tokens[next]?.content.startsWith("<details>")) return endOfBlock(tokens, start)

  return findAfterStart(({ content }) => content.startsWith("</details>")) + 1
}

/** A log that is written as its terms, such as "1 1 2". In the book's font, that would be hard to tell from "112". */
const termsOfLog = /\b(\d(?: \d)+)\b/

function markLogs(state: State): void {
  replaceInline(state, (child) => {
    if (child.type !== "text" || !termsOfLog.test(child.content)) return [child]

    const html = escape(child.content).replace(new RegExp(termsOfLog, "g"), '<span class="terms">$1</span>')
    return [ownHtml(state, html)]
  })
}

/** Gives each question under "Discuss" an anchor, to which the search can lead. */
function markQuestions({ tokens }: State): void {
  const heading = tokens.findIndex(({ content }, i) => content === "Discuss" && tokens[i - 1]?.tag === "h2")
  if (heading === -1) return

  const start = tokens.findIndex(({ type }, i) => i > heading && type === "bullet_list_open")
  if (start === -1) return
  tokens[start]?.attrSet("class", "questions")

  const list = tokens.slice(start, endOfBlock(tokens, start))
  const questions = list.filter(({ type, level }) => type === "list_item_open" && level === 1)
  for (const [i, question] of questions.entries()) question.attrSet("id", `question-${i + 1}`)
}
