/** Tests for making and grading an exam. Those for its questions are in `exam/questions.slow.test.ts`. */
import { cpSync, existsSync, readFileSync, rmSync } from "node:fs"
import { join } from "node:path"
import { afterAll, describe, expect, onTestFinished, test } from "vitest"
import { makeTempFolder, removeTempFolder } from "#host/temp-folders"
import { parseCsv } from "../../../teach/csv.ts"
import { makeExam, readExam } from "../../../teach/exam/exam.ts"
import { formatPapers, pageCount } from "../../../teach/exam/printed.tsx"
import type { ExamMarking } from "../../../teach/grade/facts/facts.ts"
import { openPrivate } from "../../../teach/grade/settings/private.ts"
import { withCleanUp } from "../../../lib/clean-up.ts"
import { writeFiles } from "../../../lib/files.ts"
import { memoize } from "../../../lib/memoize.ts"
import { changes } from "../../../exam/bank/changes/index.ts"
import { flaws } from "../../../exam/bank/flaws.ts"
import { topics } from "../../../exam/bank/topics.ts"
import { rightAnswers } from "../../../exam/grading.ts"
import { formatPractice, practicePaper } from "../../../exam/practice.tsx"
import { loadExamRafts } from "../../../exam/rafts.ts"
import { serve } from "../../../web/http-server.ts"
import { accessibilityProblems, browserTest, launchBrowser, outOfSightScript } from "../../helpers/browser.ts"
import { gradebookOf, person } from "../../helpers/course.ts"
import { exitCodes, expectExit, expectFailure, expectSuccess, expectUsageError } from "../../helpers/run-here.ts"

const scratch = makeTempFolder("exam")
afterAll(() => removeTempFolder(scratch))
let folderCount = 0

/** Writes files into a new folder. */
function folderWith(files: Readonly<Record<string, string | Uint8Array>>): string {
  const folder = join(scratch, String(folderCount++))
  writeFiles(folder, Object.entries(files))
  return folder
}

const readCsv = (...path: readonly string[]) => parseCsv("", readFileSync(join(...path), "utf8"))

/** In `grades.csv`, the total is the last column but one. */
const totalIn = (row: readonly string[]) => row.at(-2)

const list = join(folderWith({ "list.csv": "name,id,email\nAda,01,ada@x.edu\nWei Li,02,\nWei Li,03,\n" }), "list.csv")

const makeOnce = memoize(async (seed: string) => {
  const out = join(folderWith({}), "quiz")
  await expectSuccess(`exam make ${list} --out ${out} --seed ${seed} --questions 4`, /3 papers.*26 points.*--seed/)
  return out
})

/** Returns a new copy of an exam of four questions for three students, two of whom have the same name. */
async function newExam() {
  const folder = folderWith({})
  const out = join(folder, "quiz")
  const course = join(folder, "course")
  cpSync(await makeOnce("s"), out, { recursive: true })

  /** Grades files of answers, and returns the column of totals with its heading. */
  const mark = async (files: Readonly<Record<string, string>>, code: number, output: RegExp) => {
    await expectExit(`exam mark ${out} ${folderWith(files)} --course ${course} --replace`, code, output)
    return existsSync(course) ? readCsv(course, "out/grades.csv").map(totalIn) : []
  }

  const { papers } = readExam(out)
  return {
    out,
    mark,
    codes: papers.map(({ code }) => code),
    keys: papers.map(({ questions }) => questions.flatMap(rightAnswers)),
  }
}

describe("grading", () => {
  test("the key earns all that a program gives, and the total waits for a person's points", async () => {
    const { out, mark } = await newExam()
    const key = readFileSync(join(out, "key.csv"), "utf8")

    const withoutPoints = await mark({ "a.csv": key }, exitCodes.failure, /"4 points"/)
    expect(withoutPoints).toEqual(["quiz", "pending", "pending", "pending"])

    const points = "id;4 points\n1;6\n02;2,5\n03;7"
    const withPoints = await mark({ "a.csv": key, "b.csv": points }, exitCodes.failure, /“7”/)
    expect(withPoints).toEqual(["quiz", "26", "22.5", "pending"])

    await expectUsageError(`exam mark ${out}`, "--replace")
    await expectUsageError(`exam mark ${out} --replace`, "answers.csv")
    await expectUsageError(`exam make ${list} --out ${out}`, `--out ${out}`)
    await expectUsageError(`exam make ${list} --out ${out}2 --topics log --questions 9`, /--questions 9.* 5 /)
    await expectUsageError(`exam make ${list} --out ${out}2 --topics votes`, /votes.*log/)
  })

  const otherFields = ["2a", "2b", "3a", "3b", "3c", "3d"]

  test("a sheet without one of its questions gives no total, even if another sheet has that column", async () => {
    const { mark, codes, keys } = await newExam()
    const sheet = (first: string, i: number): string =>
      `paper,${first},4 points,${otherFields.join()}\n${codes[i] ?? ""},${keys[i]?.[0] ?? ""},0`

    const files = { "a.csv": sheet("Moves for question 1", 0), "b.csv": sheet("1", 1) }
    const totals = await mark(files, exitCodes.failure, /Ada \(01\), question 1: .*no column/)
    expect(totals).toEqual(["quiz", "pending", "8", ""])
  })

  test("an exam of a newer format is refused", async () => {
    const folder = folderWith({ "exam.json": '{ "format": 2 }' })
    await expectUsageError(`exam mark ${folder}`, "format 2")
  })

  test("text files and forms are read, a typo is reported, and a person can give the points", async () => {
    const { out, mark, codes, keys } = await newExam()

    // Ada's last move names a server that does not exist.
    const rightMoves = keys[0]?.[0] ?? ""
    const adasMoves = rightMoves.replace(/n\d$/, "n8").replaceAll("; ", "\n")
    const textFile = `1: ${adasMoves}\n${otherFields.join(":\n")}:\n4: Example: <b>\n4 points: 0\n`

    // The third student answers question 2a in a form.
    const paperCode = codes[2]?.toLowerCase() ?? ""
    const rightAnswer = keys[2]?.[1] ?? ""
    const form = `Timestamp,Paper,"2a. Who can win?",4 points,1,${otherFields.slice(1).join()}\nnow,${paperCode},${rightAnswer},1`

    const output = /Ada \(01\), question 1: .*n8.*Wei Li \(02\)/
    const totals = await mark({ "ada@x.edu.txt": textFile, "form.csv": form }, exitCodes.success, output)
    expect(totals).toEqual(["quiz", "2", "", "4"])
    expect(readFileSync(join(out, "review.html"), "utf8")).toContain("n8")
    expect(readFileSync(join(out, "feedback/Ada (01).html"), "utf8")).toContain("Example: &lt;b>")

    const corrected = await mark({ "Ada.txt": `${textFile}1 points: 7` }, exitCodes.success, /1 paper/)
    expect(corrected).toEqual(["quiz", "7", "", ""])
  })

  test("answers never go to a student who may be the wrong one", async () => {
    const { mark, codes, keys } = await newExam()
    const adasCode = codes[0] ?? ""
    const adasAnswer = keys[0]?.[0] ?? ""
    const rows = [
      `paper,student,1,4 points,${otherFields.join()}`,
      ",Wei Li,,6",
      "ZZZZZ,Ada,,6",
      ",Nobody,,6",
      `${adasCode},03,${adasAnswer},0`,
    ]

    const output = /row 5: Wei Li \(03\).*Ada.*row 2: .*"Wei Li".*row 3: .*"ZZZZZ".*row 4: .*"Nobody"/

    const totals = await mark({ "a.csv": rows.join("\n") }, exitCodes.failure, output)
    expect(totals).toEqual(["quiz", "", "", "8"])

    await mark({ "a.csv": "student,1,7b\nAda,deliver,x" }, exitCodes.usageError, /"7b"/)
    await mark({ "a.csv": "student,1\nAda,elect n1 with n2, n3" }, exitCodes.usageError, /row 2 .*more cells/)
  })
})

describe("an instructor's own questions", () => {
  const change = { text: "A leader waits if 1 < 2.", verdict: "slow", why: "SECRET reason" }
  const explanation = { text: "Why five servers?", rubric: ["SECRET rubric", "b", "c"] }

  /** Writes a class list and `questions.json`, and returns the command that makes an exam from them. */
  function prepareExam(own: unknown) {
    const folder = folderWith({
      list: "Ada\nBo",
      "questions.json": JSON.stringify(own),
    })

    const out = join(folder, "quiz")
    const command = `exam make ${join(folder, "list")} --out ${out} --seed s --course ${folder}`
    return { folder, out, command }
  }

  test("are on every exam paper, play no part in grading projects, and are graded without their file", async () => {
    const { folder, out, command } = prepareExam({
      flaws: ["two-copies"],
      changes: [change],
      explanations: [explanation],
    })
    await expectSuccess(`${command} --questions 4`, "2 papers")

    const papers = readFileSync(join(out, "papers.html"), "utf8")
    const flaw = flaws.find(({ id }) => id === "two-copies") ?? expect.fail()
    expect(papers.split(flaw.text)).toHaveLength(3)
    expect(papers.match(/at most 5|1 &lt; 2|Why five/g)).toHaveLength(6)
    expect(papers).not.toContain("SECRET")
    expect(readFileSync(join(out, "key.html"), "utf8").match(/SECRET/g)).toHaveLength(2)
    expect(openPrivate(folder).files).toEqual([])

    rmSync(join(folder, "questions.json"))
    await expectFailure(`exam mark ${out} ${join(out, "key.csv")} --course ${join(folder, "course")}`, "2 papers")

    const [, firstStudent] = readCsv(out, "scores.csv")
    const pointsByQuestion = firstStudent?.slice(4, 7)
    expect(pointsByQuestion).toEqual(["8", "6", "6"])
  })

  test("are checked before any paper is made", async () => {
    const { out, command } = prepareExam({ changes: [change] })

    await expectUsageError(`${command} --questions 2`, /--questions.* 3/)
    expect(existsSync(out)).toBe(false)
  })
})

describe("an exam's column", () => {
  const roster = "name,id,email\nLi,1,\nLi,2,\nBo,3,bo@x.edu"

  const marking = (...papers: ExamMarking["papers"]): ExamMarking => {
    return { id: "X", name: "final", time: 0, maxPoints: 9, papers }
  }

  function columnOf(markings: readonly ExamMarking[], settings = "") {
    const { rows } = gradebookOf({ roster, markings, settings })
    return rows.map(({ exams }) => (exams[0]?.outcome ? exams[0].outcome.score : ""))
  }

  test("is joined to the roster by id or email, and never by a name that two students have", () => {
    const papers = [person("W. Li", "2"), person("Li"), person("Robert", "7", "BO@x.edu")]
    expect(columnOf([marking(...papers.map((author, i) => ({ author, points: i + 1 })))])).toEqual(["", 1, 3])
  })

  test("has each paper's latest points, unless a score is set by hand", () => {
    const first = marking({ author: person("Li", "1"), points: 5 }, { author: person("Li", "2"), points: 6 })
    const second = marking(
      { author: person("Li", "1"), points: 4 },
      { author: person("Li", "2"), points: "incomplete" },
    )
    const byHand = "scores: [{ student: Bo, exam: final, score: 2 of 3, reason: oral }]"

    expect(columnOf([first, second], byHand)).toEqual([4, 6, 6])
  })

  test("is not shared with another exam of the same name", async () => {
    const course = join(folderWith({}), "course")
    const markKey = (out: string) => `exam mark ${out} ${join(out, "key.csv")} --course ${course}`
    const { out } = await newExam()
    const other = join(folderWith({}), "quiz")
    await expectSuccess(`exam make ${list} --out ${other} --seed other --questions 1`, "3 papers")

    await expectFailure(markKey(out), "3 papers")
    await expectUsageError(markKey(other), '"quiz"')
  })
})

describe("in a browser", () => {
  async function newPage() {
    const browser = await launchBrowser()
    onTestFinished(() => browser.close())
    return await browser.newPage({ viewport: { width: 390, height: 800 } })
  }

  browserTest("the longest questions fit their pages on A4 and Letter, and the seed is not on them", async () => {
    const rafts = await loadExamRafts()
    const page = await newPage()
    const words = changes.map(({ text }) => text).join(" ")
    const longest = { text: words.slice(0, 250), verdict: "slow", why: "why" } as const

    const own = {
      changes: Array.from({ length: 8 }, () => longest),
      explanations: [{ text: words.slice(0, 400), rubric: ["a", "b", "c"] }],
    }

    const options = { title: "Exam", seed: "a secret seed", topics, own }
    const examWith = (questions: number) =>
      makeExam([person("Ada Lovelace ".repeat(8), "0017")], { ...options, questions }, rafts, () => undefined)

    // With four questions, the changes and the explanation share a page.
    const papers = [examWith(9).papers[0], examWith(4).papers[0]] as const
    const text = formatPapers({ ...options, papers }, rafts)

    expect(changes.filter((change) => change.text.length > longest.text.length)).toEqual([])
    expect(text).not.toContain(options.seed)

    await page.setContent(text)
    for (const format of ["A4", "Letter"]) {
      const pdf = await page.pdf({ format })
      const pages = pdf.toString("latin1").match(/\/Type \/Page\b/g)
      expect(pages?.length, format).toEqual(pageCount(papers[0]) + pageCount(papers[1]))
    }
  })

  browserTest(
    "practice shows the moves one by one, says why an answer is wrong, and keeps the other answers",
    async () => {
      const rafts = await loadExamRafts()
      const page = await newPage()
      const questions = practicePaper(1, { topics, questions: 4 }, rafts)
      const render = (query: URLSearchParams): string => formatPractice(1, questions, Object.fromEntries(query), rafts)

      await withCleanUp(async (after) => {
        const { address } = await serve(after, { listenOptions: {}, preferredPort: 0, files: new Map(), render })
        await page.goto(address)

        const submitAnswer = async (field: string, answer: string): Promise<string> => {
          const question = page.locator(`#q${field.charAt(0)}`)
          await page.getByLabel(`Answer to ${field}`, { exact: true }).fill(answer)
          await Promise.all([page.waitForEvent("load"), question.locator("button").click()])
          return await question.locator(".graded").innerText()
        }

        const [firstAnswer = ""] = questions.flatMap(rightAnswers)
        expect(await submitAnswer("1", firstAnswer)).toContain("8 of 8")

        await page.waitForLoadState()
        expect(await page.locator("#q1 .result").innerText()).toContain("8 of 8")
        expect(await page.evaluate(outOfSightScript("#q1 :is(h2, .result), #q1 > .beside > .board"))).toEqual([])

        const shown = page.locator("#q1 .replay .board:visible")
        expect(await shown.count()).toBe(1)
        expect(await shown.locator(".violated").count()).toBe(0)

        await page.locator("#q1 .replay label").last().click()
        await shown.locator(".violated").first().waitFor()

        await page.getByLabel("Answer to 2a").fill("n1")
        await page.keyboard.press("Enter")
        expect(await page.evaluate("document.activeElement.name")).toBe("2b")

        const [, , , rightChoice = "", nextChoice] = questions.flatMap(rightAnswers)
        await page.getByLabel("Answer to 3a").selectOption(rightChoice)
        await page.getByLabel("Answer to 3b").selectOption(nextChoice === "slow" ? "unsafe" : "slow")
        await page.locator("#q3 button").click()
        expect(await page.locator("#q3 .graded").innerText()).toMatch(/✔ a\) Right[^]*✘ b\) Wrong[^]*✘ c\) There is no/)
        expect(await page.getByLabel("Answer to 3a").inputValue()).toBe(rightChoice)

        expect(await submitAnswer("2a", "none")).toMatch(/0 of 6[^]*\bn\d\b/)
        expect(await page.locator("#q1 .graded").innerText()).toContain("8 of 8")

        expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(390)
        expect(await accessibilityProblems(page)).toEqual([])
      })
    },
  )
})
