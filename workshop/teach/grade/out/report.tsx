/** Formats `report.html`, which shows the instructor the whole class. */
import { titleOf } from "../../../course/stages.ts"
import { count, formatList } from "../../../lib/text/style.ts"
import { formatPerson } from "../../people/person.ts"
import type { Student } from "../../people/roster.ts"
import { hasCodeToRun } from "../facts/facts.ts"
import type { RunProblem } from "../run/run-missing.ts"
import type { ExamScore, Gradebook } from "../score/gradebook.ts"
import { cellOf } from "../score/outcome.ts"
import type { ProjectScore } from "../score/project-score.ts"
import type { GradedProject } from "../score/submissions.ts"
import { formatTime } from "../settings/times.ts"
import { reasons } from "./author-questions.ts"
import { StudentLink } from "./history-page.tsx"
import { Obstacles } from "./obstacles.tsx"
import { notices, openQuestions } from "./open-questions.ts"
import { Prose } from "../../../web/prose.tsx"
import { formatPage } from "./page.tsx"
import { stateOf, states, type State } from "./sentences.ts"
import { summarize } from "./statistics.ts"

interface SectionProps {
  readonly gradebook: Gradebook
}

export function formatReportPage(gradebook: Gradebook, problems: readonly RunProblem[], isLive: boolean): string {
  const { rows, projects, exams } = gradebook
  const graded = [count(projects.length, "project"), ...(exams.length > 0 ? [count(exams.length, "exam")] : [])]

  const links = (
    <>
      <a href="#glance">At a glance</a> <a href="#stuck">Where it is stuck</a> <a href="#scores">Scores</a>{" "}
      <a href="#uploads">Uploads</a> <a href="#collections">Collections</a>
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
      <p class="soft">
        Click a name or a score to read that student's code, and to see why one of their submissions counts.
      </p>
      <Scores gradebook={gradebook} />
      <h2 id="uploads">Whose each upload is</h2>
      {projects.map((project) => (
        <Uploads gradebook={gradebook} project={project} />
      ))}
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

const classOf = (state: State): string => state.replaceAll(" ", "-")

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
              <ProjectCell student={row.student} score={score} />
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
function ProjectCell({ student, score }: { readonly student: Student; readonly score: ProjectScore }) {
  const state = stateOf(score)
  const hasNumber = score.outcome.score !== undefined

  const isLate = state !== "by hand" && (score.best?.lateness.days ?? 0) > 0
  const notes = [state !== "done" && state !== "unfinished" && state, isLate && "late"].filter(Boolean)
  return (
    <td class={classOf(state)}>
      <StudentLink student={student} project={score.project}>
        {state === "done" && "✔ "}
        {cellOf(score.outcome)}
        {hasNumber && notes.length > 0 && <small>{notes.join(", ")}</small>}
      </StudentLink>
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

function Uploads({ gradebook, project }: SectionProps & { readonly project: GradedProject }) {
  const all = gradebook.authors.attributions.filter(({ upload }) => upload.collection?.project === project.stage.n)
  const distinct = [...new Map(all.map((each) => [each.upload.name, each])).values()]

  return (
    <details>
      <summary>
        {titleOf(project.stage)}: {count(distinct.length, "upload")}
      </summary>
      <div class="scroll" tabindex={0} role="region" aria-label={`The uploads of project ${project.stage.n}`}>
        <table class="list">
          <tr>
            <th>Upload</th>
            <th>Student</th>
            <th>Reason</th>
          </tr>
          {distinct.map(({ upload, students = [], reason }) => (
            <tr>
              <td>
                <code>{upload.name}</code>
              </td>
              <td>{formatList(students.map(formatPerson))}</td>
              <td>{reasons[reason]}</td>
            </tr>
          ))}
        </table>
      </div>
    </details>
  )
}

function Collections({ gradebook: { collections, settings } }: SectionProps) {
  const rows = collections.toReversed().map(({ id, time, source, entries, voidReason, isDeclaredOnTime }) => (
    <tr>
      <td>
        <code>{id}</code>
      </td>
      <td>{formatTime(time, settings.timeZone)}</td>
      <td>{source}</td>
      <td>{entries.filter(hasCodeToRun).length}</td>
      <td>{voidReason === undefined ? isDeclaredOnTime && "--on-time" : `void: ${voidReason}`}</td>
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
