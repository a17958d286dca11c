/** Puts a document's drawings into its page, and lets those of a scene play: in their place, or in an answer. */
import { targetOf } from "../../workshop/book/pages.ts"
import { drawingView, playerView, stillView, type Placement } from "../../workshop/book/picture-view.ts"
import { pictureSources, type PictureSource, type PictureAnimation } from "../../workshop/book/scene-pictures.ts"
import { escape, type Markup } from "../../workshop/web/markup.ts"
import { ownHtml, type State, type Token } from "./tokens.ts"

const drawnFrom = pictureSources()

/** An image in a document that is one of our drawings. */
interface Image {
  readonly token: Token
  readonly paragraph: Token
  readonly drawing: Markup
  /** Missing if it is drawn by hand. */
  readonly source: PictureSource | undefined
}

export function inlinePictures(state: State, from: string): void {
  const images = state.tokens.flatMap((paragraph) => imagesIn(paragraph, from))
  const replace = ({ token }: Image, markup: Markup) => Object.assign(token, pictureToken(state, markup))

  for (const [i, image] of images.entries()) replace(image, pictureView(image, { from, id: `picture-${i + 1}` }))

  for (const [i, { source, paragraph }] of images.entries()) {
    const animation = findAnimation(source, from, "answer")
    if (!source || !animation) continue

    // If the answer has a picture of how the scene ends, the animation takes its place. If not, it follows the first
    // words.
    const answer = answerAfter(state.tokens, paragraph)
    const ending = images.find((image) => answer.includes(image.paragraph) && image.source?.scene === source.scene)
    const player = playerView(source, animation, ending?.drawing, { from, id: `answer-${i + 1}` })

    if (ending) replace(ending, player)
    else answer.find(({ children }) => children)?.children?.push(pictureToken(state, player))
  }
}

/** Vue gets a picture as one string. If it compiles the thousands of shapes, a page loses steps when it is hydrated. */
const pictureToken = (state: State, { text }: Markup): Token =>
  ownHtml(state, `<span v-html="${escape(JSON.stringify(text))}"></span>`)

function imagesIn(paragraph: Token, from: string): readonly Image[] {
  return (paragraph.children ?? []).flatMap((token) => {
    const path = token.type === "image" ? targetOf(from, token.attrGet("src") ?? "")?.path : undefined
    if (path === undefined || !/^docs\/(pictures|diagrams)\/.*\.svg$/.test(path)) return []
    return { token, paragraph, drawing: drawingView(path, token.content), source: drawnFrom.get(path) }
  })
}

const findAnimation = (
  source: PictureSource | undefined,
  from: string,
  where: PictureAnimation["in"],
): PictureAnimation | undefined =>
  source?.animations?.find((animation) => from.startsWith(animation.page) && animation.in === where)

function pictureView({ source, drawing }: Image, placement: Placement): Markup {
  if (!source) return drawing

  const animation = findAnimation(source, placement.from, "picture")
  if (!animation) return stillView(source, drawing, placement)

  return playerView(source, animation, drawing, placement)
}

/**
 * The tokens in the answer to the next "Predict" of a paragraph's section; none if there is no such question. A
 * subheading does not end the section, since a step's rules may stand between its picture and its question.
 */
function answerAfter(tokens: readonly Token[], paragraph: Token): readonly Token[] {
  const later = tokens.slice(tokens.indexOf(paragraph))
  const question = later.findIndex(({ tag, content }) => tag === "h2" || content.startsWith("**Predict"))
  if (later[question]?.type !== "inline") return []

  const findTag = (tag: string): number => later.findIndex(({ content }, i) => i > question && content.startsWith(tag))
  return later.slice(findTag("<details>"), findTag("</details>"))
}
