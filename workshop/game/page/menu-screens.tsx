/** The list of levels, and the ending. */
import { guide } from "../guide.ts"
import type { Level, LevelGroup } from "../level.ts"
import { levels, numberOf, levelGroups } from "../levels/index.ts"
import { BuildIt } from "./build-it.tsx"
import { loadProgress } from "./progress.ts"
import { GameFrame, type GameScreen } from "./screen.tsx"

const isWon = ({ id }: Level): boolean => loadProgress().won.includes(id)

export const firstUnwonLevel = (): Level | undefined => levels.find((level) => !isWon(level))

export const menuScreen: GameScreen = { title: "Levels", view: () => <Menu /> }

function Menu() {
  const { hasSeenGuide, won } = loadProgress()
  const { target, label } = suggestedScreen()
  const score = `${levels.filter(isWon).length} of ${levels.length} levels won`

  return (
    <GameFrame title="Break Raft" above={score} hasLinkToLevels={false}>
      <div class="opening">
        <p>
          Raft is a set of rules that keeps data safe on several servers. In each level, one rule is missing. Show what
          that costs.
        </p>
        <div class="moves">
          <a class="button next" href={`#${target}`}>
            {label}
          </a>
        </div>
      </div>
      <ul class="levels">
        <li>
          <a href={`#${guide.id}`}>
            <span />
            <span>{guide.title}</span>
            <span class="good">{hasSeenGuide && "done"}</span>
          </a>
        </li>
      </ul>
      <div class="groups">
        {levelGroups.map((group) => (
          <LevelList key={group.title} group={group} />
        ))}
      </div>
      {won.length > 0 && (
        <div class="moves">
          <a class="button" href="#end">
            What you have learned
          </a>
        </div>
      )}
    </GameFrame>
  )
}

/** Where the menu's main button leads. */
function suggestedScreen(): { readonly target: string; readonly label: string } {
  const { hasSeenGuide, won } = loadProgress()
  if (!hasSeenGuide && won.length === 0) return { target: guide.id, label: "Start: how Raft works" }

  const next = firstUnwonLevel()
  if (next) return { target: next.id, label: `Play level ${numberOf(next)}: ${next.title}` }
  return { target: "end", label: "What you have learned" }
}

function LevelList({ group }: { readonly group: LevelGroup }) {
  return (
    <section>
      <h2>{group.title}</h2>
      <ul class="levels">
        {group.levels.map((level) => (
          <LevelItem key={level.id} level={level} />
        ))}
      </ul>
    </section>
  )
}

function LevelItem({ level }: { readonly level: Level }) {
  const { won, starred } = loadProgress()
  const status = starred.includes(level.id) ? "★ won" : won.includes(level.id) && "won"
  return (
    <li>
      <a href={`#${level.id}`}>
        <span class="soft">{numberOf(level)}</span>
        <span>{level.title}</span>
        <span class="good">{status}</span>
      </a>
    </li>
  )
}

export const endScreen: GameScreen = { title: "What you have learned", view: () => <Ending /> }

function Ending() {
  const won = levels.filter(isWon)
  const open = levels.filter((level) => !isWon(level))

  return (
    <GameFrame title={endScreen.title}>
      <div class="ending">
        <div>
          <Score wins={won.length} />
          <p>
            Most of Raft rests on one fact: <b>any two majorities have a server in common.</b> The rules make sure that
            this server knows enough, remembers it, and is listened to.
          </p>
          <p>
            Each flaw in this game is a line or two of code, and does no harm until messages arrive in just the wrong
            order. So how would you know that a Raft of your own has none? This game belongs to a free course in which
            you build Raft, and find that out.
          </p>
          <p>For the course, you need a computer and some programming. Its introduction needs neither.</p>
          <div class="moves">
            <a class="button next" href="../docs/learn/introduction.html">
              Read “Raft in twenty minutes”
            </a>
            <BuildIt />
          </div>
        </div>
        <div>
          {won.length > 0 && <h2>Your rules</h2>}
          {won.map((level) => (
            <LearnedRule key={level.id} level={level} />
          ))}
          {open.length > 0 && <LevelList group={{ title: "Still to play", levels: open }} />}
        </div>
      </div>
    </GameFrame>
  )
}

function Score({ wins }: { readonly wins: number }) {
  const { starred } = loadProgress()
  const stars = levels.filter(({ id }) => starred.includes(id)).length
  const share = wins === levels.length ? `all ${levels.length}` : `${wins} of ${levels.length}`

  return (
    <p>
      You have won {share} levels, with {stars} {stars === 1 ? "star" : "stars"}.{" "}
      {wins > 0 && "For each rule below, you can show what goes wrong without it, or why nothing does."}
    </p>
  )
}

function LearnedRule({ level: { id, rule, decidedIn } }: { readonly level: Level }) {
  return (
    <p>
      <a href={`#${id}`}>
        <b>{rule.name}.</b>
      </a>{" "}
      {rule.text} {decidedIn && <small>Project {decidedIn.project}.</small>}
    </p>
  )
}
