/** A course folder on which a test runs `workshop grade`, with or without running suites. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { parseCsv } from "../../teach/csv.ts"
import { FactStore } from "../../teach/grade/facts/fact-store.ts"
import { readGradebook } from "../../teach/grade/publish.ts"
import { missingRuns } from "../../teach/grade/score/gradebook.ts"
import { formatSuitesSetting } from "../../teach/grade/settings/suites-version.ts"
import { filesIn, writeFiles } from "../../lib/files.ts"
import { memoize } from "../../lib/memoize.ts"
import { resultWith } from "./course.ts"
import { makeFolder } from "./folder.ts"
import { expectSuccess } from "./run-here.ts"

/** The text of a file that makes `passing` of ten made-up tests pass. */
export const workPassing = (passing: number): string => `// passes ${passing}\n`

const settingsHead = memoize((zone: string) => `timeZone: ${zone}\nsuites: ${formatSuitesSetting()}\n`)

export class CourseFolder {
  readonly path: string

  /** @param settings  what `course.yaml` has after its two lines with the time zone and the suites' version */
  constructor(settings = "", files: Readonly<Record<string, string>> = {}) {
    this.path = makeFolder(files)
    this.configure(settings)
  }

  configure(settings: string): void {
    this.write("course.yaml", settingsHead("America/New_York") + settings)
  }

  read(file: string): string {
    return readFileSync(join(this.path, file), "utf8")
  }

  write(file: string, text: string): void {
    writeFiles(this.path, [[file, text]])
  }

  /** The command `grade` for this course. It uses bubblewrap if this machine has it. */
  command(words = ""): string {
    return `grade ${words} --course ${this.path} --no-require-bubblewrap`
  }

  /** Collects from a source, makes up the results, and writes the scores. */
  async collect(source: string, projects = "4"): Promise<void> {
    await expectSuccess(this.command(`${source} ${projects} --no-run`), "")
    this.makeUpResults()
    await expectSuccess(this.command("--no-run"), "grades.csv")
  }

  /** Gives each submission without a result the one that its text asks for: see `workPassing`. */
  makeUpResults(): void {
    const store = new FactStore(this.path)

    for (const run of missingRuns(readGradebook(this.path, store))) {
      const texts = [...(store.filesOf(run.project, run.submission)?.values() ?? [])].join()
      store.addResult(run, resultWith(Number(/passes (\d+)/.exec(texts)?.[1] ?? 0)))
    }
  }

  /** The paths of the results that the course has, in which there is one for each run of a suite. */
  results(): readonly string[] {
    return filesIn("results", this.path).filter((path) => path.endsWith(".json"))
  }

  /** For each submission that keeps a score pending, the kind of doubt about it, or else its standing. */
  awaited(): readonly string[] {
    const { rows } = readGradebook(this.path, new FactStore(this.path))
    const submissions = rows.flatMap(({ projects }) => projects).flatMap(({ open }) => open)
    return submissions.map(({ standing }) => (standing.kind === "in doubt" ? standing.doubt : standing.kind))
  }

  /** The students' rows of `grades.csv`, each as the name and the scores of the projects. */
  scores(): readonly string[] {
    const [heading = [], ...rows] = parseCsv("grades.csv", this.read("out/grades.csv"))
    return rows.map((row) => row.filter((_, i) => /^(student|project \d+)$/.test(heading[i] ?? "")).join(" "))
  }
}
