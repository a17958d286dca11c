/** The files to upload to Canvas or Moodle, and what the instructor must decide or know before uploading them. */
import { count, formatList, oneLine } from "../../../../lib/text/style.ts"
import { formatPerson } from "../../../people/person.ts"
import type { ExportedGrade } from "../../facts/facts.ts"
import type { OpenQuestion } from "../question.ts"
import type { Gradebook } from "../../score/gradebook.ts"
import type { Settings } from "../../settings/settings.ts"
import { hasRoomForBonus, type Participant, type PlannedAssignment } from "./assignment.ts"
import { canvasAssignmentsIn, formatForCanvas } from "./canvas-files.ts"
import { formatForMoodle, moodleAssignmentsIn } from "./moodle-files.ts"

/** Whether a file in `out/` is one to upload to Canvas or Moodle. */
export const isForPlatform = (name: string): boolean => /^(canvas(-.+)?|moodle-[\d-]+)\.csv$/.test(name)

/** While there is a question about one of its assignments, a platform gets no file. */
function unlessInQuestion<T extends PlannedAssignment>(all: readonly T[]): readonly T[] {
  return all.some(({ question }) => question !== undefined) ? [] : all
}

function assignmentsIn(gradebook: Gradebook) {
  const inCanvas = canvasAssignmentsIn(gradebook)
  const inMoodle = moodleAssignmentsIn(gradebook)
  const canvas = unlessInQuestion(inCanvas)
  const moodle = unlessInQuestion(inMoodle).filter(({ hasScale }) => !hasScale)
  return { all: [...inCanvas, ...inMoodle], inMoodle, canvas, moodle, written: [...canvas, ...moodle] }
}

export const hasPlatform = (gradebook: Gradebook): boolean => assignmentsIn(gradebook).all.length > 0

/** Returns the files by their names. */
export function formatForPlatforms(gradebook: Gradebook): ReadonlyMap<string, string> {
  const { canvas, moodle } = assignmentsIn(gradebook)
  const worksheets = moodle.map((each) => [each.fileName, formatForMoodle(gradebook, each)] as const)
  return new Map([...formatForCanvas(gradebook.roster, canvas), ...worksheets])
}

/** The grades that these files have, and that no earlier file had. */
export function newlyExported(gradebook: Gradebook): readonly ExportedGrade[] {
  const keyOf = ({ assignment, id, grade }: ExportedGrade): string => JSON.stringify([assignment, id, grade])
  const known = new Set(gradebook.exported.map(keyOf))

  const now = assignmentsIn(gradebook).written.flatMap(({ name, grades }) =>
    [...grades].map(([{ id }, grade]) => ({ assignment: name, id, grade })),
  )
  return now.filter((each) => !known.has(keyOf(each)))
}

export function questionsAboutPlatforms(gradebook: Gradebook): readonly OpenQuestion[] {
  const { all } = assignmentsIn(gradebook)

  return (["Canvas", "Moodle"] as const).flatMap((platform) => {
    const asked = all.filter((each) => each.platform === platform && each.question !== undefined)
    const aboutScale = asked.filter(({ question }) => question === "scale")
    const [example] = aboutScale.length > 0 ? aboutScale : asked
    if (!example) return []

    return [
      aboutScale.length > 0 ? askAboutScale(example, aboutScale, gradebook.settings) : askAboutBonus(example, asked),
    ]
  })
}

const howToAnswer = (platform: string): string =>
  `Either change the maximum in ${platform} and save its new file as roster.csv, or write one of these lines under "platform" in course.yaml, which then holds for the whole course.`

function askAboutScale(
  example: PlannedAssignment,
  all: readonly PlannedAssignment[],
  settings: Settings,
): OpenQuestion {
  const { platform, points, maximum = points } = example
  const differences = all.map((each) => `${each.name} is out of ${each.maximum ?? ""} there and ${each.points} here`)
  const keep = `scale: keep # ${points} of ${points} stays ${points}, and the rest is room for the bonus`

  return {
    text: `There is no file for ${platform} yet, because ${formatList(differences)}. ${howToAnswer(platform)}`,
    cases: [
      `scale: convert # ${points} of ${points} becomes ${maximum}`,
      ...(all.every((each) => hasRoomForBonus(each, settings)) ? [keep] : []),
    ],
  }
}

function askAboutBonus({ platform }: PlannedAssignment, all: readonly PlannedAssignment[]): OpenQuestion {
  const excesses = all.map(({ name, maximum = 0, grades }) => {
    const above = [...grades.values()].filter((grade) => grade > maximum)
    return `${count(above.length, "grade")} for ${name} above its maximum of ${maximum}`
  })

  return {
    text: `There is no file for ${platform} yet, because the bonus takes ${formatList(excesses)}. ${howToAnswer(platform)}`,
    cases: [
      "bonus: cap # nobody gets more than the maximum",
      ...(platform === "Canvas" ? ["bonus: keep # what is above the maximum is extra credit"] : []),
    ],
  }
}

const namesOf = (participants: readonly Participant[]): string =>
  participants.map(({ student }) => formatPerson(student)).join(", ")

const withoutWork = ({ participants, kept }: PlannedAssignment): readonly Participant[] =>
  participants.filter((each) => each.score === "no work" && !kept.includes(each))

/** What the files leave out, and what they could not be checked against. */
export function noticesAboutPlatforms(gradebook: Gradebook): readonly OpenQuestion[] {
  const { inMoodle, canvas, moodle, written } = assignmentsIn(gradebook)

  function listing<T extends PlannedAssignment>(all: readonly T[], select: (each: T) => readonly Participant[]) {
    return all.filter((each) => select(each).length > 0).map((each) => `${each.name}: ${namesOf(select(each))}`)
  }

  const describeKept = ({ name, platform }: PlannedAssignment, { student, existing, score }: Participant): string => {
    const ours = typeof score === "number" ? `, and the score here is ${score}` : ""
    return `${formatPerson(student)}, ${name}: ${platform} has ${oneLine(existing)}${ours}`
  }

  return [
    {
      text: "No work counts for these students, so the files to upload leave them out, and the platform's own policy applies. To give somebody 0, set that score by hand.",
      cases: listing(written, withoutWork),
    },
    {
      text: "An earlier file had a grade for these students, and now no work of theirs counts. If you have uploaded it, correct it on the platform, or set their score by hand.",
      cases: listing(written, (each) =>
        withoutWork(each).filter(({ id }) => each.exported.some((earlier) => earlier.id === id)),
      ),
    },
    {
      text: "These grades are not from our files, so the files leave them as they are. To replace one, delete it on the platform, and save its new file as roster.csv.",
      cases: written.flatMap((each) => each.kept.map((participant) => describeKept(each, participant))),
    },
    {
      text: "Moodle 5.3 does not import a grade of 0, so check these after the upload, and enter them there if they are missing.",
      cases: listing(moodle, ({ grades }) => [...grades.keys()].filter((each) => grades.get(each) === 0)),
    },
    {
      text: "There is no file for these assignments, because Moodle grades them on a scale of words, which we do not support. Enter their grades from grades.csv.",
      cases: inMoodle.filter(({ hasScale }) => hasScale).map(({ name }) => name),
    },
    {
      text: "Without an assignment's worksheet, its maximum and its grades in Moodle are unknown. Save the worksheet as roster.csv and run this again. Otherwise, check the maximum yourself, and when you upload, allow Moodle to update records that were modified more recently.",
      cases: moodle.filter((each) => !each.hasWorksheet).map(({ name, points }) => `${name}, out of ${points}`),
    },
    {
      text: "roster.csv has no column for these assignments, so their maximums and grades in Canvas are unknown. If Canvas has them already, export its gradebook again, and save that as roster.csv before you import anything.",
      cases: canvas.filter((each) => !each.isInRoster).map(({ heading, points }) => `${heading}, out of ${points}`),
    },
  ]
}
