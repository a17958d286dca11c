/** The section of the report that shows where the class is stuck. */
import type { ComponentChildren } from "preact"
import { specOf } from "../../../course/spec.ts"
import { titleOf } from "../../../course/stages.ts"
import { Prose } from "../../../web/prose.tsx"
import type { Gradebook } from "../score/gradebook.ts"
import type { GradedProject } from "../score/submissions.ts"
import { rulesBrokenIn } from "./causes.ts"
import { StudentLink } from "./history-page.tsx"
import { FailedTest } from "./page.tsx"
import { crashesIn, loadErrorsIn, obstaclesIn, type Obstacle, type StudentError } from "./statistics.ts"

const maxObstacles = 5

/** The newest project comes first, since that is what the next lecture is about. */
export function Obstacles({ gradebook }: { readonly gradebook: Gradebook }) {
  const sections = gradebook.projects.toReversed().flatMap((project) => {
    const loadErrors = loadErrorsIn(gradebook, project)
    const crashes = crashesIn(gradebook, project)
    const obstacles = obstaclesIn(gradebook, project).slice(0, maxObstacles)
    if (loadErrors.length + crashes.length + obstacles.length === 0) return []

    const classSize = gradebook.rows.length
    return (
      <>
        <h3>{titleOf(project.stage)}</h3>
        <ErrorsLine errors={loadErrors} project={project} classSize={classSize}>
          <b>The code does not load</b>, so no test could run
        </ErrorsLine>
        <ErrorsLine errors={crashes} project={project} classSize={classSize}>
          <b>The code throws an error or does not return</b>, as in an infinite loop
        </ErrorsLine>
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

interface ErrorsProps extends ProjectProps {
  readonly errors: readonly StudentError[]
  /** What the errors have in common. */
  readonly children: ComponentChildren
}

function ErrorsLine({ errors, project, classSize, children }: ErrorsProps) {
  if (errors.length === 0) return null

  return (
    <Line students={errors.length} classSize={classSize} summary={children}>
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
