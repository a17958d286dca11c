/** The section of the report that shows where the class is stuck. */
import type { ComponentChildren } from "preact"
import { specOf } from "../../../course/spec.ts"
import { titleOf } from "../../../course/stages.ts"
import { Prose } from "../../../pages/shared/prose.tsx"
import type { Gradebook } from "../score/gradebook.ts"
import type { GradedProject } from "../score/submissions.ts"
import { rulesBrokenIn } from "./causes.ts"
import { StudentLink } from "./history-page.tsx"
import { FailedTest } from "./page.tsx"
import { loadErrorsIn, obstaclesIn, type LoadError, type Obstacle } from "./statistics.ts"

const maxObstacles = 5

/** The newest project comes first, since that is what the next lecture is about. */
export function Obstacles({ gradebook }: { readonly gradebook: Gradebook }) {
  const sections = gradebook.projects.toReversed().flatMap((project) => {
    const loadErrors = loadErrorsIn(gradebook, project)
    const obstacles = obstaclesIn(gradebook, project).slice(0, maxObstacles)
    if (loadErrors.length + obstacles.length === 0) return []

    const classSize = gradebook.rows.length
    return (
      <>
        <h3>{titleOf(project.stage)}</h3>
        {loadErrors.length > 0 && <LoadErrorsLine errors={loadErrors} project={project} classSize={classSize} />}
        {obstacles.map((obstacle) => (
          <ObstacleLine obstacle={obstacle} project={project} classSize={classSize} />
        ))}
      </>
    )
  })
  if (sections.length === 0) return <p>Nobody fails a required test in code that they have written.</p>

  return (
    <>
      <p class="soft">
        Failures that break the same rule are counted once, under the first test that shows them. One mistake can break
        several rules, so the same students can be in several lines. Open a line to see the rule and the students.
      </p>
      {sections}
    </>
  )
}

interface ProjectProps {
  readonly project: GradedProject
  readonly classSize: number
}

function LoadErrorsLine({ errors, project, classSize }: ProjectProps & { readonly errors: readonly LoadError[] }) {
  const summary = (
    <>
      <b>The code does not load</b>, so no test could run
    </>
  )

  return (
    <Line students={errors.length} classSize={classSize} summary={summary}>
      {errors.map(({ student, error }) => (
        <p>
          <StudentLink student={student} project={project} />: <Prose text={error} />
        </p>
      ))}
    </Line>
  )
}

function ObstacleLine({
  obstacle: { test, students },
  project,
  classSize,
}: ProjectProps & { readonly obstacle: Obstacle }) {
  const broken = rulesBrokenIn(test)
  const rules = specOf(project.stage.n).rules.filter(({ number }) => broken.includes(number))
  const links = students.map((student, i) => (
    <>
      {i > 0 && ", "}
      <StudentLink student={student} project={project} />
    </>
  ))

  return (
    <Line students={students.length} classSize={classSize} summary={<FailedTest test={test} />}>
      {rules.map(({ number, text }) => (
        <p class="rule">
          <b>Rule {number}.</b> <Prose text={text} />
        </p>
      ))}
      <p>{links}</p>
    </Line>
  )
}

interface LineProps {
  /** How many students are stuck here. */
  readonly students: number
  readonly classSize: number
  readonly summary: ComponentChildren
  /** What the line shows when it is opened. */
  readonly children: ComponentChildren
}

function Line({ students, classSize, summary, children }: LineProps) {
  return (
    <details class="obstacle">
      <summary>
        <span class="share" style={`--share: ${(100 * students) / classSize}%`}>
          {students}
        </span>
        <span>{summary}</span>
      </summary>
      {children}
    </details>
  )
}
