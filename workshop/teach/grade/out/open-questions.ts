/**
 * What keeps a gradebook from being complete, and what the instructor can do about each thing. The terminal and the
 * report show the same list.
 */
import { count, formatSome } from "../../../lib/text/style.ts"
import { formatPerson } from "../../people/person.ts"
import type { Student } from "../../people/roster.ts"
import { hasPlatform, noticesAboutPlatforms, questionsAboutPlatforms } from "./platforms/platform-files.ts"
import type { RunProblem } from "../run/run-missing.ts"
import type { Gradebook } from "../score/gradebook.ts"
import type { ProjectScore } from "../score/project-score.ts"
import type { Submission } from "../score/submissions.ts"
import { formatTime } from "../settings/times.ts"
import { aboutUnclaimed, noticesAboutAuthors } from "./author-questions.ts"
import { quoteStudent, type OpenQuestion } from "./question.ts"
import { describeUndecided, formatScore } from "./sentences.ts"

interface StudentsSubmission extends Submission {
  readonly student: Student
  readonly score: ProjectScore
}

function allScores({ rows }: Gradebook): readonly Pick<StudentsSubmission, "student" | "score">[] {
  return rows.flatMap(({ student, projects }) => projects.map((score) => ({ student, score })))
}

/** The submissions that a score is waiting for. */
function openSubmissions(gradebook: Gradebook): readonly StudentsSubmission[] {
  return allScores(gradebook).flatMap((whose) => whose.score.open.map((submission) => ({ ...submission, ...whose })))
}

const waitsFor = ({ outcome }: ProjectScore) => (outcome.kind === "pending" ? outcome.waitsFor : undefined)

/** While a run is missing, its result may yet make a decision unnecessary. */
function undecided(gradebook: Gradebook): readonly StudentsSubmission[] {
  return openSubmissions(gradebook).filter(({ score }) => waitsFor(score) === "decision")
}

const describeWhose = ({ student, score }: Pick<StudentsSubmission, "student" | "score">): string =>
  `${formatPerson(student)}, project ${score.project.stage.n}`

export function openQuestions(gradebook: Gradebook, problems: readonly RunProblem[]): readonly OpenQuestion[] {
  const questions = [
    aboutUnbegun(gradebook),
    ...aboutUnclaimed(gradebook),
    aboutUncollected(gradebook),
    aboutUnexported(gradebook),
    aboutExtensions(gradebook),
    aboutUnreadable(gradebook),
    ...aboutUntimed(gradebook),
    aboutDoubts(gradebook),
    aboutDisagreeingRuns(gradebook),
    ...describeProblems(gradebook, problems),
    aboutUntried(gradebook, problems),
    aboutExams(gradebook),
    ...questionsAboutPlatforms(gradebook),
  ]
  return questions.filter(({ cases }) => cases.length > 0)
}

function aboutUnbegun({ projects }: Gradebook): OpenQuestion {
  const latest = projects.flatMap(({ collections, unbegun }) => unbegun.filter((each) => each === collections.at(-1)))

  return {
    text: 'Most students have not begun the project in these collections, so the download or the project\'s number may be wrong. Collect the right one, or copy the line to "void" in course.yaml. If it is right after all, list its id under "confirmed".',
    cases: latest.flatMap(({ id, project, source }) => [
      `# Project ${project}, from ${source}.`,
      `- { collection: ${id}, reason: Wrong download }`,
    ]),
  }
}

function aboutUncollected(gradebook: Gradebook): OpenQuestion {
  const waiting = allScores(gradebook).filter(({ score }) => waitsFor(score) === "download")
  return {
    text: "Moodle's worksheet has a submission by these students, but no download had their work. Collect a new download, or set their scores by hand.",
    cases: waiting.map(describeWhose),
  }
}

function aboutUnexported(gradebook: Gradebook): OpenQuestion {
  const waiting = allScores(gradebook).filter(({ score }) => waitsFor(score) === "export")
  return {
    text: "Gradescope has shown these students a better score for an earlier submission, which no export had. Activate their best submission there and collect a new export, or set their scores by hand.",
    cases: waiting.map(describeWhose),
  }
}

function aboutExtensions(gradebook: Gradebook): OpenQuestion {
  const scores = allScores(gradebook).map(({ score }) => score)

  const cases = gradebook.projects.flatMap((project) => {
    const students = scores.filter((score) => score.project === project).flatMap((score) => score.unknownExtensions)
    return [...new Set(students)].flatMap((student) => [
      `# ${formatPerson(student)}: ${project.worksheetRowOf(student)?.status ?? ""}`,
      `- { student: ${quoteStudent(student)}, projects: [${project.stage.n}], until: YYYY-MM-DD HH:MM }`,
    ])
  })

  return {
    text: 'The dates of these extensions or overrides in Moodle could not be read. Copy each line to "extensions" in course.yaml, and fill in its date.',
    cases,
  }
}

function formatSetting({ id, student }: StudentsSubmission, answer: string): string {
  return `- { submission: ${id}, student: ${quoteStudent(student)}, ${answer} }`
}

function aboutUnreadable(gradebook: Gradebook): OpenQuestion {
  const cases = undecided(gradebook).flatMap((submission) => {
    const { standing, sighting, score } = submission
    if (standing.kind !== "unreadable") return []

    // Giving the repaired copy its time may settle this too, so that is asked first.
    if (score.open.some((other) => other.standing.kind === "in doubt")) return []

    const copy = gradebook.pathOfUpload(sighting.entry)
    const where = copy === undefined ? `It came from ${sighting.collection.source}.` : `It is kept as ${copy}.`
    const rest = score.best
      ? ` Without it, the score is ${formatScore(score.best.verdict.score, score.project.points)}.`
      : ""
    return [
      `# ${describeWhose(submission)}: ${standing.reason}.`,
      `# ${where}${rest}`,
      formatSetting(submission, "reason: Unreadable"),
    ]
  })

  return {
    text: 'These uploads could not be read or placed, so there is no score. If you can, repair each in a folder with the student\'s name, such as ../repaired/NAME/, and collect ../repaired. If you cannot, or if it is still listed after that, copy its line to "void" in course.yaml.',
    cases,
  }
}

const doubtOf = ({ standing }: Submission) => (standing.kind === "in doubt" ? standing.doubt : undefined)

/** With more than these, a line for each would bury the answer for all. */
const maxListedUntimed = 10

/** Asks once for each collection that has work without a time. */
function aboutUntimed(gradebook: Gradebook): readonly OpenQuestion[] {
  const untimed = undecided(gradebook).filter((submission) => doubtOf(submission) === "no time")
  const format = (time: number): string => formatTime(time, gradebook.settings.timeZone)

  return [...new Set(untimed.map(({ sighting }) => sighting.collection))].map((collection) => {
    const { id, project, source, time } = collection
    const own = untimed.filter(({ sighting }) => sighting.collection === collection)
    const lines = own.flatMap((each) => [
      `# ${describeWhose(each)}. ${describeEffect(each)}`,
      formatSetting(each, "time: YYYY-MM-DD HH:MM"),
    ])
    const names = formatSome(own.map(({ student }) => formatPerson(student)))

    return {
      text: `Project ${project} was collected from ${source} at ${format(time)}, after its deadline, and nothing says when this work came. Check that it is this project's download. If all of it was on time, collect it again with --on-time. Otherwise, copy the first line to "times" in course.yaml, with the time at which it was handed in. A line for one submission overrides that.`,
      cases: [
        `- { collection: ${id}, time: YYYY-MM-DD HH:MM }`,
        ...(own.length <= maxListedUntimed ? lines : [`# It has the work of ${names}. --history shows their ids.`]),
      ],
    }
  })
}

/** Says what a submission in doubt would do to its student's score. */
function describeEffect({ standing, score }: StudentsSubmission): string {
  const earned = "verdict" in standing ? standing.verdict.score : 0
  const instead = score.best ? `, instead of ${score.best.verdict.score}` : ""
  return `It would get ${formatScore(earned, score.project.points)}${instead}.`
}

function aboutDisagreeingRuns(gradebook: Gradebook): OpenQuestion {
  const submissions = undecided(gradebook).filter((submission) => doubtOf(submission) === "runs disagree")
  return {
    text: "Two runs of these submissions gave different scores. Delete the files in results/ whose names begin with its id, and `npx workshop grade` runs it again.",
    cases: submissions.map((submission) => `${submission.id}: ${describeWhose(submission)}`),
  }
}

function aboutDoubts(gradebook: Gradebook): OpenQuestion {
  const cases = undecided(gradebook).flatMap((submission) => {
    const { sighting } = submission
    const doubt = doubtOf(submission)
    if (doubt === undefined || doubt === "no time" || doubt === "runs disagree") return []

    const { id, time } = sighting.collection
    const format = (moment: number): string => formatTime(moment, gradebook.settings.timeZone)

    // If we had the work before the deadline, its exact time makes no difference.
    const due = submission.deadline.due ?? submission.deadline.closes ?? Infinity
    const answer = time <= due ? format(time) : "YYYY-MM-DD HH:MM"
    const deadline = time <= due ? "" : `, and was due at ${format(due)}`

    return [
      `# ${describeWhose(submission)}: ${describeUndecided(submission)}.`,
      `# ${describeEffect(submission)} It is from collection ${id}${deadline}.`,
      formatSetting(submission, `time: ${answer}`),
    ]
  })

  return {
    text: 'These submissions would raise a score, and wait for your decision. To let one count, copy its line to "times" in course.yaml, with the time at which the student handed it in, or with the deadline to call it punctual. To reject it, copy it to "void", with a "reason" in place of the time.',
    cases,
  }
}

function aboutExams({ rows }: Gradebook): OpenQuestion {
  const cases = rows.flatMap(({ student, exams }) =>
    exams
      .filter(({ outcome }) => outcome?.kind === "pending")
      .map(({ exam }) => `${formatPerson(student)}, ${exam.name}`),
  )
  return {
    text: "These exam papers have an answer that a person must grade, or that the answer sheet lacks. `npx workshop exam mark` says which.",
    cases,
  }
}

function awaited(gradebook: Gradebook): readonly StudentsSubmission[] {
  return openSubmissions(gradebook).filter(({ standing }) => standing.kind === "not run")
}

/** Says why some of the submissions that this run tried have no result. */
export function describeProblems(gradebook: Gradebook, problems: readonly RunProblem[]): readonly OpenQuestion[] {
  const problemOf = new Map(problems.map((problem) => [problem.run.submission, problem]))
  const withProblem = (kind: RunProblem["kind"]) =>
    awaited(gradebook).filter(({ id }) => problemOf.get(id)?.kind === kind)

  const questions = [
    {
      text: 'Python and Go cannot run in the sandbox. Read these submissions on their students\' pages in the report, and list them under "trusted" in course.yaml. They then run with all your permissions.',
      cases: withProblem("needs trust").map((submission) => `- ${submission.id} # ${describeWhose(submission)}`),
    },
    {
      text: "These could not be graded, which may not be the student's fault. The next run tries again.",
      cases: withProblem("failed").map(
        (submission) => `${describeWhose(submission)}: ${problemOf.get(submission.id)?.reason ?? ""}`,
      ),
    },
    {
      text: problems.find(({ kind }) => kind === "other suites")?.reason ?? "",
      cases: countByProject(withProblem("other suites")),
    },
  ]
  return questions.filter(({ cases }) => cases.length > 0)
}

function aboutUntried(gradebook: Gradebook, problems: readonly RunProblem[]): OpenQuestion {
  const tried = new Set(problems.map(({ run }) => run.submission))
  return {
    text: "Some submissions have not been run yet. `npx workshop grade` runs them.",
    cases: countByProject(awaited(gradebook).filter(({ id }) => !tried.has(id))),
  }
}

function countByProject(submissions: readonly StudentsSubmission[]): readonly string[] {
  const projects = submissions.map(({ score }) => score.project.stage.n).toSorted((a, b) => a - b)
  return [...new Set(projects)].map(
    (n) => `project ${n}: ${count(projects.filter((each) => each === n).length, "submission")}`,
  )
}

/** What the instructor should know, although nothing waits for a decision. */
export function notices(gradebook: Gradebook): readonly OpenQuestion[] {
  const all = [
    aboutMissing(gradebook),
    aboutNotDue(gradebook),
    ...noticesAboutAuthors(gradebook),
    aboutInconsistent(gradebook),
    ...noticesAboutPlatforms(gradebook),
  ]
  return all.filter(({ cases }) => cases.length > 0)
}

/** Names them for the latest collection only. With a platform's roster, the notices about its files name them. */
function aboutMissing(gradebook: Gradebook): OpenQuestion {
  const latest = gradebook.collections.at(-1)?.project
  const isMissing = ({ project, outcome }: ProjectScore) => project.stage.n === latest && outcome.kind === "missing"
  const missing = hasPlatform(gradebook) ? [] : allScores(gradebook).filter(({ score }) => isMissing(score))

  return {
    text: `These students have 0 for project ${latest ?? ""}, because no work of theirs counts. If you have left some out, collect it.`,
    cases: missing.length > 0 ? [missing.map(({ student }) => formatPerson(student)).join(", ")] : [],
  }
}

function aboutNotDue(gradebook: Gradebook): OpenQuestion {
  const byDeadline = new Map<string, readonly string[]>()

  for (const { student, score } of allScores(gradebook)) {
    if (score.outcome.kind !== "not due") continue

    const deadline = `project ${score.project.stage.n}, ${formatTime(score.outcome.due, gradebook.settings.timeZone)}`
    byDeadline.set(deadline, [...(byDeadline.get(deadline) ?? []), formatPerson(student)])
  }

  return {
    text: "These students still had time when you collected the class's work, and have no score. Collect all of it again after their deadline.",
    cases: [...byDeadline].map(([deadline, names]) => `${deadline}: ${formatSome(names)}`),
  }
}

function aboutInconsistent(gradebook: Gradebook): OpenQuestion {
  const isInconsistent = ({ standing }: Submission): boolean =>
    standing.kind === "graded" && standing.verdict.isInconsistent
  return {
    text: "Two runs gave different scores for these submissions. The better one is used.",
    cases: allScores(gradebook)
      .filter(({ score }) => score.submissions.some(isInconsistent))
      .map(describeWhose),
  }
}
