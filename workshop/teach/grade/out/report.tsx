/** Formats `report.html`, which shows the instructor the whole class, and `wall.html`, which the class may see. */
import { specOf } from "../../../course/spec.ts"
import { titleOf } from "../../../course/stages.ts"
import { count } from "../../../lib/text/style.ts"
import { formatPerson } from "../../people/person.ts"
import type { Student } from "../../people/roster.ts"
import { hasCodeToRun } from "../facts/facts.ts"
import type { RunProblem } from "../run/run-missing.ts"
import type { ExamScore, Gradebook } from "../score/gradebook.ts"
import { cellOf } from "../score/outcome.ts"
import type { ProjectScore } from "../score/project-score.ts"
import type { GradedProject } from "../score/submissions.ts"
import { formatTime } from "../settings/times.ts"
import { rulesBrokenIn } from "./causes.ts"
import { historyPath } from "./history-page.tsx"
import { notices, openQuestions } from "./open-questions.ts"
import { Prose } from "../../../pages/shared/prose.tsx"
import { FailedTest, formatPage } from "./page.tsx"
import { formatCap } from "./safety.ts"
import { formatOutcome, formatProjectHeading, stateOf, states, type State } from "./sentences.ts"
import { obstaclesIn, summarize, type Obstacle } from "./statistics.ts"

const maxObstacles = 5

interface SectionProps {
  readonly gradebook: Gradebook
}

export function formatReportPage(gradebook: Gradebook, problems: readonly RunProblem[], isLive: boolean): string {
  const { rows, projects, exams } = gradebook
  const graded = [count(projects.length, "project"), ...(exams.length > 0 ? [count(exams.length, "exam")] : [])]

  const links = (
    <>
      <a href="#glance">At a glance</a> <a href="#stuck">Where it is stuck</a> <a href="#scores">Scores</a>{" "}
      <a href="#collections">Collections</a>
    </>
  )

  const content = (
    <>
      <p class="soft">
        {count(rows.length, "student")}, {graded.join(" and ")}. Keep this page to yourself, since it shows everyone's
        scores and your private tests.
      </p>
      <OpenQuestions gradebook={gradebook} problems={problems} />
      <h2 id="glance">At a glance</h2>
      <div class="cards">
        {projects.map((project) => (
          <ProjectCard gradebook={gradebook} project={project} />
        ))}
      </div>
      <h2 id="stuck">Where the class is stuck</h2>
      <Obstacles gradebook={gradebook} />
      <h2 id="scores">Scores</h2>
      <p class="soft">Click a name to see that student's submissions, and why one of them counts.</p>
      <Scores gradebook={gradebook} />
      <h2 id="collections">Collections</h2>
      <Collections gradebook={gradebook} />
    </>
  )

  return formatPage("Your class", content, { isLive, links })
}

function OpenQuestions({ gradebook, problems }: SectionProps & { readonly problems: readonly RunProblem[] }) {
  const all = [...openQuestions(gradebook, problems), ...notices(gradebook)]

  return all.map(({ text, cases }) => (
    <div class="question">
      <p>
        <Prose text={text} />
      </p>
      <pre tabindex={0}>{cases.join("\n")}</pre>
    </div>
  ))
}

const classOf = (state: State): string => state.replace(" ", "-")

function ProjectCard({ gradebook, project }: SectionProps & { readonly project: GradedProject }) {
  const { studentsIn, late, mean } = summarize(gradebook, project)
  const present = states.filter((state) => studentsIn(state) > 0)
  const { due } = project.settings
  const notes = [due !== undefined && `due ${formatTime(due, gradebook.settings.timeZone)}`, late > 0 && `${late} late`]

  return (
    <section class="card">
      <h3>{titleOf(project.stage)}</h3>
      <p>
        <b class="mean">{mean ?? "–"}</b> <span class="soft">of {project.points} on average</span>
      </p>
      <div class="bar" aria-hidden="true">
        {present.map((state) => (
          <span class={classOf(state)} style={`flex: ${studentsIn(state)}`} />
        ))}
      </div>
      <ul class="legend">
        {present.map((state) => (
          <li class={classOf(state)}>
            {studentsIn(state)} {state}
          </li>
        ))}
      </ul>
      <p class="soft">{notes.filter(Boolean).join(" · ")}</p>
    </section>
  )
}

/** The newest project comes first, since that is what the next lecture is about. */
function Obstacles({ gradebook }: SectionProps) {
  const sections = gradebook.projects.toReversed().flatMap((project) => {
    const obstacles = obstaclesIn(gradebook, project).slice(0, maxObstacles)
    if (obstacles.length === 0) return []

    return (
      <>
        <h3>{titleOf(project.stage)}</h3>
        {obstacles.map((obstacle) => (
          <ObstacleLine obstacle={obstacle} project={project} classSize={gradebook.rows.length} />
        ))}
      </>
    )
  })
  if (sections.length === 0) return <p>Nobody fails a required test in code that they have written.</p>

  return (
    <>
      <p class="soft">
        Failures that break the same rule are counted once, under the first test that shows them. Open a line to see the
        rule and the students.
      </p>
      {sections}
    </>
  )
}

interface ObstacleLineProps {
  readonly obstacle: Obstacle
  readonly project: GradedProject
  readonly classSize: number
}

function ObstacleLine({ obstacle: { test, students }, project: { stage }, classSize }: ObstacleLineProps) {
  const broken = rulesBrokenIn(test)
  const rules = specOf(stage.n).rules.filter(({ number }) => broken.includes(number))
  const links = students.map((student, i) => (
    <>
      {i > 0 && ", "}
      <StudentLink student={student} anchor={`#project-${stage.n}`} />
    </>
  ))

  return (
    <details class="obstacle">
      <summary>
        <span class="share" style={`--share: ${(100 * students.length) / classSize}%`}>
          {students.length}
        </span>
        <span>
          <FailedTest test={test} />
        </span>
      </summary>
      {rules.map(({ number, text }) => (
        <p class="rule">
          <b>Rule {number}.</b> <Prose text={text} />
        </p>
      ))}
      <p>{links}</p>
    </details>
  )
}

function StudentLink({ student, anchor = "" }: { readonly student: Student; readonly anchor?: string }) {
  const address = historyPath(student).split("/").map(encodeURIComponent).join("/")
  return <a href={address + anchor}>{formatPerson(student)}</a>
}

function Scores({ gradebook: { projects, exams, rows, totalPoints } }: SectionProps) {
  return (
    <div class="scroll" tabindex={0} role="region" aria-labelledby="scores">
      <table class="scores">
        <tr>
          <th>Student</th>
          <th>
            Total<small>of {totalPoints}</small>
          </th>
          {projects.map(({ stage, points }) => (
            <th title={stage.title}>
              Project {stage.n}
              <small>of {points}</small>
            </th>
          ))}
          {exams.map(({ name, points }) => (
            <th>
              {name}
              <small>of {points}</small>
            </th>
          ))}
        </tr>
        {rows.map((row) => (
          <tr>
            <th scope="row">
              <StudentLink student={row.student} />
            </th>
            <td>
              <b>{cellOf(row.total.outcome)}</b>
              {row.total.points > 0 && row.total.points !== totalPoints && <small>of {row.total.points}</small>}
            </td>
            {row.projects.map((score) => (
              <ProjectCell score={score} />
            ))}
            {row.exams.map((score) => (
              <ExamCell score={score} />
            ))}
          </tr>
        ))}
      </table>
    </div>
  )
}

/** The words in a cell say the same as its colour. */
function ProjectCell({ score }: { readonly score: ProjectScore }) {
  const state = stateOf(score)
  if (score.outcome.score === undefined) return <td class={classOf(state)}>{state}</td>

  const isLate = state !== "by hand" && (score.best?.lateness.days ?? 0) > 0
  const notes = [state !== "done" && state !== "unfinished" && state, isLate && "late"].filter(Boolean)
  return (
    <td class={classOf(state)}>
      {state === "done" && "✔ "}
      {score.outcome.score}
      {notes.length > 0 && <small>{notes.join(", ")}</small>}
    </td>
  )
}

function ExamCell({ score: { outcome } }: { readonly score: ExamScore }) {
  if (!outcome) return <td>–</td>
  if (outcome.score === undefined) return <td class={classOf(outcome.kind)}>{outcome.kind}</td>
  if (outcome.kind === "scored") return <td>{outcome.score}</td>
  return (
    <td class="by-hand">
      {outcome.score}
      <small>by hand</small>
    </td>
  )
}

function Collections({ gradebook: { collections, settings } }: SectionProps) {
  const rows = collections.toReversed().map(({ id, time, source, entries, voidReason }) => (
    <tr>
      <td>
        <code>{id}</code>
      </td>
      <td>{formatTime(time, settings.timeZone)}</td>
      <td>{source}</td>
      <td>{entries.filter(hasCodeToRun).length}</td>
      <td>{voidReason !== undefined && `void: ${voidReason}`}</td>
    </tr>
  ))

  return (
    <>
      <p class="soft">
        A collection is one look at a source, for one project. Its id begins with the project's number, and is the same
        whenever the same work is found.
      </p>
      <div class="scroll" tabindex={0} role="region" aria-labelledby="collections">
        <table class="list">
          <tr>
            <th>Id</th>
            <th>Time ({settings.timeZone})</th>
            <th>Source</th>
            <th>Submissions</th>
            <th>Note</th>
          </tr>
          {rows}
        </table>
      </div>
    </>
  )
}

/** Formats each student's progress in large type, without ids or failed tests, for a screen that everyone can see. */
export function formatWallPage({ projects, rows }: Gradebook): string {
  const table = (
    <table class="scores wall">
      <tr>
        <th>Student</th>
        {projects.map(({ stage }) => (
          <th>{formatProjectHeading(stage)}</th>
        ))}
      </tr>
      {rows.map((row) => (
        <tr>
          <th scope="row">{row.student.student}</th>
          {row.projects.map((score) => (
            <WallCell score={score} />
          ))}
        </tr>
      ))}
    </table>
  )
  return formatPage("Class progress", table, { isLive: true })
}

function WallCell({ score }: { readonly score: ProjectScore }) {
  const cap = score.best && formatCap(score.best.verdict)
  const state = stateOf(score)
  return (
    <td class={classOf(state)}>
      {state === "done" && "✔ "}
      {formatOutcome(score.outcome, score.project.points)} {cap !== undefined && <small>{cap}</small>}
    </td>
  )
}
