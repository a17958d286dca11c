/** Defines the commands for instructors and maintainers. In a kit, this file is replaced by `index-in-kits.ts`. */
import { Option, type Command } from "commander"
import { allowHostOption, lazyAction, integer, listenOption, whoseOption, withExamOptions } from "../options.ts"
import { addPractice } from "../learn/index.ts"

/** Adds the commands that `--help` lists under "Teach". */
export function addTeachCommands(program: Command): void {
  program
    .command("kit")
    .summary("create or update the repository that students work in")
    .description("for instructors: create the repository that students work in, or add solutions to it")
    .argument("<out>", "a new folder; or, with --with-reference or --update, an existing kit")
    .option("--without <what>", "what to omit: tests, solutions, or tests,solutions")
    .option("--with-reference <which>", "include readable solutions to these projects, such as 1-4 or 1,3,5-7")
    .option("--address <url>", "the repository that you will push the kit to; students get updates from there")
    .option("--update", "bring an existing kit up to date with this repository")
    .option("--ignore-changes", "go on without your changes in projects/ that npm run skeletons has not recorded")
    .option("--site <folder>", "also build a website with the kit's documents, in a new folder")
    .action(lazyAction(async () => (await import("./kit.ts")).kit))

  program
    .command("present")
    .summary("show a day's slides")
    .description("for instructors: show a day's slides in the browser, on port 8030 or any free one")
    .argument("<what>", "a day from 0 to 4, or handouts")
    .addOption(allowHostOption())
    .addOption(listenOption())
    .option("--no-open", "do not open a browser")
    .option("--save <site>", "save the slides without notes in a folder, such as a kit's website")
    .action(lazyAction(async () => (await import("./present.ts")).present))

  addExam(program)
  addGrade(program)

  program
    .command("gradescope")
    .summary("pack an autograder for Gradescope")
    .description("for instructors: pack this repository and your private folder as an autograder for Gradescope")
    .argument("<file>", "the zip file to write")
    .option("--private <dir>", "same as for grade (default: private/, if it exists)")
    .action(lazyAction(async () => (await import("./gradescope.ts")).gradescope))

  program
    .command("together")
    .summary("run the students' servers in one cluster")
    .description(
      "for instructors: run the students' servers in one cluster and find out which of them violate a property",
    )
    .argument("<submissions>", "same as for grade")
    .action(lazyAction(async () => (await import("./together.ts")).together))

  program
    .command("verify")
    .summary("check that the suites pass correct code and catch planted bugs")
    .description(
      "for maintainers: verify that the suites accept correct code and catch the planted bugs (mutation testing)",
    )
    .argument("[N]", "the project number, 1 to 11 (default: all)")
    .option("--full", "use ten times as many random seeds, and also run slow tests on variants")
    .option("--bug <id>", "run only this planted bug and print which test catches it")
    .addOption(
      new Option("--record", "save which test catches each bug, so that later runs try it first").conflicts([
        "bug",
        "full",
      ]),
    )
    .option("--json <file>", "also write the results to this file")
    .action(lazyAction(async () => (await import("./verify.ts")).verify))

  addTutor(program)
}

function addExam(program: Command): void {
  const exam = program
    .command("exam")
    .summary("make and grade an exam on paper, or practise for one")
    .description("practise for an exam on paper; for instructors, make and grade one")
  addPractice(exam)

  withExamOptions(exam.command("make", { isDefault: true }))
    .description("for instructors: make a different exam paper for each student, and a key: see docs/teach/exam.md")
    .argument("<students>", "a file with a name on each line, or a CSV file with the headings name, id and email")
    .option("--out <dir>", "a new folder; its name is the exam's in grades.csv", "exam")
    .option("--seed <secret>", "any text; the same seed gives the same exam papers (default: a random one)")
    .option("--title <text>", "the heading of the exam papers", "Raft exam")
    .option("--private <dir>", "a folder with questions.json: the flawed Rafts to ask about, and questions of your own")
    .showHelpAfterError("For the other commands, run: npx workshop exam --help")
    .action(lazyAction(async () => (await import("./exam.ts")).make))

  exam
    .command("mark")
    .description("for instructors: grade the answers by replaying them, and add the scores to grades.csv")
    .argument("<exam>", "the folder that make wrote")
    .argument("[answers...]", "CSV files, text files, or folders of them (default: the exam's answers.csv)")
    .option("--grades <dir>", "the output folder of grade", "grades")
    .option("--replace", "forget the answers in files that were graded last time, and are not named now")
    .action(lazyAction(async () => (await import("./exam.ts")).mark))
}

/**
 * Adds `tutor`. The command is for students, but it is defined here because it needs the kit's templates, which only
 * the full repository has.
 */
function addTutor(program: Command): void {
  program
    .command("tutor")
    .helpGroup("Learn")
    .summary("ask your coding assistant to teach, and not to solve")
    .description("add instructions that ask your coding assistant to act as a tutor, and not to write the solution")
    .action(lazyAction(async () => (await import("./tutor.ts")).tutor))
}

function addGrade(program: Command): void {
  program
    .command("grade")
    .summary("run the suites on a class, and write grades and feedback")
    .description("for instructors: run the suites on a whole class and write grades and feedback")
    .argument(
      "<submissions>",
      "a clone of a repository with a branch for each student, a folder with one subfolder per student, or a list",
    )
    .option("--projects <which>", "the projects to grade, such as 1-7, 4 or 1,3-5", "1-7")
    .addOption(whoseOption("on", "which version of the earlier projects to use").default("mine"))
    .option("--out <dir>", "the output folder; unchanged submissions are not graded again", "grades")
    .option("--students <file>", "the class list, as for exam; whoever has handed in nothing gets a row in grades.csv")
    .option("--jobs <n>", "how many submissions to grade in parallel (default: one per core)", integer(1))
    .option(
      "--private <dir>",
      "a folder with your own points, deadlines, seeds, tests and planted bugs: see docs/teach/grading.md",
    )
    .option("--watch", "grade each branch as it is pushed and update the pages, until Ctrl-C")
    .option(
      "--trust [students...]",
      "run these submissions (default: all) outside the sandbox, as Python and Go require",
    )
    .option("--classroom50 <file>", "also write the result of a single submission in Classroom 50's format")
    .option(
      "--seconds <n>",
      "how long each project may compute or sleep; waiting for a busy machine does not count",
      integer(1),
      300,
    )
    .option("--memory <n>", "the memory limit for each project in a submission, in MiB", integer(1), 2048)
    .action(lazyAction(async () => (await import("./grade.ts")).grade))
}
