/** Turns the README into the front page. `theme/front-page.css` has its layout. */
import { cloneCommands } from "../../workshop/book/repository.ts"
import { gamePage } from "../../workshop/game/backend.ts"
import { levels } from "../../workshop/game/levels/index.ts"
import { escape } from "../../workshop/web/escape.ts"
import { attributeOf, ownHtml, tokensPerParagraph, type State } from "./tokens.ts"

/** Puts level 1 in place of the game's picture, beside the opening. Fills in `git clone` if the repository is known. */
export function makeFrontPage(state: State): void {
  const { tokens } = state
  const picture = tokens.findIndex(({ children }) =>
    attributeOf(children?.[0], "src")?.endsWith("docs/assets/screenshots/game.png"),
  )
  if (picture === -1) return // a kit has a different README

  markOpening(state)
  putGameBesideOpening(state, picture - 1)
  fillInAddress(state)
}

/** The README's first two commands clone a placeholder, and change to its folder. */
function fillInAddress({ tokens }: State): void {
  const cloning = cloneCommands().map((command) => `$ ${command}\n`)
  const commands = tokens.find(({ type }) => type === "fence")
  if (!commands || cloning.length === 0) return

  commands.content = commands.content.replace(/^\$ git clone .*\n\$ cd .*\n/, () => cloning.join(""))
}

/** The opening is a title, a paragraph about the course, a link to the first thing to do, and the three ways in. */
function markOpening(state: State): void {
  const { tokens } = state

  // The title is two sentences, which get a line each.
  const title = tokens.find(({ type }) => type === "inline")?.children?.[0]
  if (title) Object.assign(title, ownHtml(state, escape(title.content).replace(/\. (.*)/, ". <em>$1</em>")))

  const [pitch, firstThing] = tokens.filter(({ type }) => type === "paragraph_open")
  pitch?.attrSet("class", "pitch")
  firstThing?.attrSet("class", "first-thing")
  tokens.find(({ type }) => type === "bullet_list_open")?.attrSet("class", "ways-in")
}

/** @param pictureStart  the first token of the paragraph with the game's picture */
function putGameBesideOpening(state: State, pictureStart: number): void {
  // A browser fetches a lazy frame only after it has laid out the text.
  const frame = `<iframe class="game" src="lab/${gamePage}#${levels[0]?.id ?? ""}" title="Level 1 of the game Break Raft" loading="lazy" allow="clipboard-write"></iframe>`

  state.tokens.splice(pictureStart, tokensPerParagraph)

  // In the README, the picture stands below the first commands, so that those are on the first screen.
  const openingEnd = state.tokens.findIndex(({ type }) => type === "bullet_list_close") + 1
  state.tokens.splice(openingEnd, 0, ownHtml(state, `</div>${frame}</div>\n`))
  state.tokens.unshift(ownHtml(state, '<div class="hero"><div id="lead">\n'))
}
