/** The list of levels, and the ending. */
import { html, titleView, type Markup } from "../../web/markup.ts"
import { guide } from "../guide.ts"
import type { Level, LevelGroup } from "../level.ts"
import { levels, numberOf, levelGroups } from "../levels/index.ts"
import { buildItView } from "./build-it.ts"
import { loadProgress } from "./progress.ts"
import { headView, type GameScreen } from "./screen.ts"
import { glossaryView } from "./words.ts"

const isWon = ({ id }: Level): boolean => loadProgress().won.includes(id)

export const firstUnwonLevel = (): Level | undefined => levels.find((level) => !isWon(level))

export const menuScreen: GameScreen = {
  title: "Levels",
  clicks: {},
  view: () => ({ head: menuHeadView(), rest: menuView() }),
}

function menuHeadView(): Markup {
  const score = `${levels.filter(isWon).length} of ${levels.length} levels won`
  return html`${titleView("Break Raft", score)} ${glossaryView()}`
}

function menuView(): Markup {
  const { hasSeenGuide, won } = loadProgress()
  const { target, label } = suggestedScreen()
  const ending =
    won.length > 0 && html`<div class="moves"><a class="button" href="#end">What you have learned</a></div>`

  return html`<p>
      Raft is a set of rules that keeps data safe on several servers. In each level, one rule is missing. Show what that
      costs.
    </p>
    <div class="moves"><a class="button next" href="#${target}">${label}</a></div>
    <ul class="levels">
      <li>
        <a href="#${guide.id}"
          ><span></span><span>${guide.title}</span><span class="good">${hasSeenGuide && "done"}</span></a
        >
      </li>
    </ul>
    ${levelGroups.map(levelListView)} ${ending}`
}

/** Where the menu's main button leads. */
function suggestedScreen(): { readonly target: string; readonly label: string } {
  const { hasSeenGuide, won } = loadProgress()
  if (!hasSeenGuide && won.length === 0) return { target: guide.id, label: "Start: how Raft works" }

  const next = firstUnwonLevel()
  if (next) return { target: next.id, label: `Play level ${numberOf(next)}: ${next.title}` }
  return { target: "end", label: "What you have learned" }
}

const levelListView = (group: LevelGroup): Markup =>
  html`<h2>${group.title}</h2>
    <ul class="levels">
      ${group.levels.map(levelItem)}
    </ul>`

function levelItem(level: Level): Markup {
  const { won, starred } = loadProgress()
  const status = starred.includes(level.id) ? "★ won" : won.includes(level.id) && "won"
  return html`<li>
    <a href="#${level.id}"
      ><span class="soft">${numberOf(level)}</span><span>${level.title}</span><span class="good">${status}</span></a
    >
  </li>`
}

export const endScreen: GameScreen = {
  title: "What you have learned",
  clicks: {},
  view: () => ({ head: headView("What you have learned"), rest: endingView() }),
}

function endingView(): Markup {
  const won = levels.filter(isWon)
  const open = levels.filter((level) => !isWon(level))
  const rules =
    won.length > 0 &&
    html`<h2>Your rules</h2>
      ${won.map(learnedRuleView)}`
  const stillToPlay = open.length > 0 && levelListView({ title: "Still to play", levels: open })

  return html`${scoreView(won.length)}
    <p>
      Most of Raft rests on one fact: <b>any two majorities have a server in common.</b> The rules make sure that this
      server knows enough, remembers it, and is listened to.
    </p>
    <p>
      Each flaw in this game is a line or two of code, and does no harm until messages arrive in just the wrong order.
      So how would you know that a Raft of your own has none? This game belongs to a free course in which you build
      Raft, and find that out.
    </p>
    ${invitationView()} ${rules} ${stillToPlay}`
}

function scoreView(wins: number): Markup {
  const { starred } = loadProgress()
  const stars = levels.filter(({ id }) => starred.includes(id)).length
  const share = wins === levels.length ? `all ${levels.length}` : `${wins} of ${levels.length}`

  return html`<p>
    You have won ${share} levels, with ${stars} ${stars === 1 ? "star" : "stars"}.
    ${wins > 0 && "For each rule below, you can show what goes wrong without it, or why nothing does."}
  </p>`
}

function invitationView(): Markup {
  return html`<p>For the course, you need a computer and some programming. Its introduction needs neither.</p>
    <div class="moves">
      <a class="button next" href="../docs/learn/introduction.html">Read “Raft in twenty minutes”</a>${buildItView()}
    </div>`
}

function learnedRuleView({ id, rule, decidedIn }: Level): Markup {
  const project = decidedIn && html`<small>Project ${decidedIn.project}.</small>`
  return html`<p>
    <a href="#${id}"><b>${rule.name}.</b></a> ${rule.text} ${project}
  </p>`
}
