/** The list of levels, and the ending. */
import { html, titleView, type Markup } from "../../web/markup.ts"
import { guide } from "../guide.ts"
import type { Level } from "../level.ts"
import { levels, numberOf, parts } from "../levels/index.ts"
import { isSite } from "./ask.ts"
import { progress } from "./progress.ts"
import { headView, type Screen } from "./screen.ts"
import { glossaryView } from "./words.ts"

export const firstOpenLevel = (): Level | undefined => levels.find(({ id }) => !progress().won.includes(id))

export const menuScreen: Screen = {
  title: "Levels",
  clicks: {},
  view: () => {
    const { hasSeenGuide, won } = progress()
    const next = firstOpenLevel()
    const [target, label] =
      !hasSeenGuide && won.length === 0
        ? [guide.id, "Start: how Raft works"]
        : next
          ? [next.id, `Play level ${numberOf(next)}: ${next.title}`]
          : ["end", "What you have learned"]
    return {
      head: html`${isSite && html`<a class="button" href="../">‹ Home</a>`}
      ${titleView("Break Raft", `${levels.filter(({ id }) => won.includes(id)).length} of ${levels.length} levels won`)}
      ${glossaryView()}`,
      rest: html`<p>
          Raft is a set of rules that keeps data safe on several servers. In each level, one rule is missing. Show what
          that costs.
        </p>
        <div class="moves"><a class="button next" href="#${target}">${label}</a></div>
        <ul class="levels">
          <li>
            <a href="#${guide.id}"
              ><span></span><span>${guide.title}</span><span class="good">${hasSeenGuide && "done"}</span></a
            >
          </li>
        </ul>
        ${parts.map(
          (part) =>
            html`<h2>${part.title}</h2>
              <ul class="levels">
                ${part.levels.map(levelItem)}
              </ul>`,
        )}
        ${won.length > 0 && html`<div class="moves"><a class="button" href="#end">What you have learned</a></div>`}`,
    }
  },
}

function levelItem(level: Level): Markup {
  const { won, starred } = progress()
  const mark = starred.includes(level.id) ? "★ won" : won.includes(level.id) && "won"
  return html`<li>
    <a href="#${level.id}"
      ><span class="soft">${numberOf(level)}</span><span>${level.title}</span><span class="good">${mark}</span></a
    >
  </li>`
}

export const endScreen: Screen = {
  title: "What you have learned",
  clicks: {},
  view: () => {
    const { won, starred } = progress()
    const [known, open] = [true, false].map((isWon) => levels.filter(({ id }) => won.includes(id) === isWon))
    const stars = levels.filter(({ id }) => starred.includes(id)).length
    return {
      head: headView("What you have learned"),
      rest: html`<p>
          You have won ${open?.length === 0 ? `all ${levels.length}` : `${known?.length ?? 0} of ${levels.length}`}
          levels, with ${stars} ${stars === 1 ? "star" : "stars"}.
          ${known?.length !== 0 && "For each rule below, you can show what goes wrong without it, or why nothing does."}
        </p>
        <p>
          Most of Raft rests on one fact: <b>any two majorities have a server in common.</b> The rules make sure that
          this server knows enough, remembers it, and is listened to.
        </p>
        <p>
          Each flaw in this game is a line or two of code, and does no harm until messages arrive in just the wrong
          order. So how would you know that a Raft of your own has none? This game belongs to a free course in which you
          build Raft, and find that out.
        </p>
        ${
          isSite
            ? html`<p>For the course, you need a computer and some programming. Its introduction needs neither.</p>
                <div class="moves">
                  <a class="button next" href="../docs/learn/introduction.html">Read “Raft in twenty minutes”</a
                  ><a class="button" href="../#build">Now build it</a>
                </div>`
            : html`<p><b>Build Raft yourself:</b> <code>npm start</code> shows your next step.</p>`
        }
        ${known?.length !== 0 && html`<h2>Your rules</h2>`}
        ${known?.map(
          ({ id, rule, decidedIn }) =>
            html`<p>
              <a href="#${id}"><b>${rule.name}.</b></a> ${rule.text}
              ${decidedIn && html`<small>Project ${decidedIn.project}.</small>`}
            </p>`,
        )}
        ${
          open?.length !== 0 &&
          html`<h2>Still to play</h2>
            <ul class="levels">
              ${open?.map(levelItem)}
            </ul>`
        }`,
    }
  },
}
