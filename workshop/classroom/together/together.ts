import { execFile } from "node:child_process"
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { withCleanUp } from "../../lib/clean-up.ts"
import { parseStage, parseStages, root } from "../../lib/stages.ts"
import { linkedText } from "../../raft/link/link.ts"
import { bundleText } from "../../run/bundle.ts"
import { caged, environment, type Cage } from "../../run/cage/cage.ts"
import { removeTree } from "../../lib/trees.ts"
import { codeSourceForTool, reference } from "../../run/code-source.ts"
import { isStarted } from "../../run/progress.ts"
import { layOutFiles } from "../grade/submission-judge.ts"
import { readSubmission, type Submission } from "../grade/submissions.ts"
import type { Trial, Verdict } from "./trial.ts"

/** The result for a student's server: a violation, or why there was no search. */
export interface Outcome {
  readonly student: string
  readonly verdict: Verdict | "not started" | "does not load" | "does not finish"
}

/** The last of the projects that make up a Raft. */
const top = parseStage("7")

/** The limits of one search: processor time in seconds, memory in MiB. */
const limits = { seconds: 60, memory: 1024 }

/** The largest cluster: more servers make a search slower. */
const most = 9

/** Tests each student's Raft in a cluster with two of ours, and then all Rafts without a violation together in one cluster. */
export async function tryTogether(
  submissions: readonly Submission[],
  schedules: number,
  onOutcome: (outcome: Outcome) => void,
): Promise<{ readonly members: readonly string[]; readonly verdict: Outcome["verdict"] }> {
  return await withCleanUp(async (after) => {
    const room = realpathSync(mkdtempSync(join(tmpdir(), "workshop-together-")))
    after(() => {
      rmSync(room, { recursive: true, force: true })
    })
    const program = join(room, "trial.mjs")
    const entry = `import ${JSON.stringify(join(root, "workshop/classroom/together/trial.ts"))}`
    writeFileSync(program, (await bundleText(reference, entry, {})).outputFiles[0]?.text ?? "")
    const testing = await linkedText(reference, "testing")
    const ours = await linkedText(reference, "raft")
    const judge = (rafts: readonly string[]) => tryOut(program, room, { testing, rafts, schedules })
    const sound: { student: string; raft: string }[] = []
    for (const submission of submissions) {
      const { student } = submission
      const raft = await raftOf(submission)
      const verdict = raft.text === undefined ? raft.why : await judge([raft.text, ours, ours])
      onOutcome({ student, verdict })
      if (raft.text !== undefined && verdict === null) sound.push({ student, raft: raft.text })
    }
    const members = sound.slice(0, most)
    const verdict = members.length < 2 ? null : await judge(members.map(({ raft }) => raft))
    return { members: members.map(({ student }) => student), verdict }
  })
}

/** Links a student's projects 3 to 7, and fills in unwritten functions. */
async function raftOf(
  submission: Submission,
): Promise<{ readonly text: string } | { readonly text?: never; readonly why: "not started" | "does not load" }> {
  const { files } = readSubmission(submission, parseStages("3-7"))
  if (!files.has(`projects/${top.name}/index.ts`)) return { why: "not started" }
  const subject = layOutFiles(top, files)
  try {
    if (!isStarted(top, subject.tree)) return { why: "not started" }
    return { text: await linkedText(codeSourceForTool(subject, top, undefined), "raft") }
  } catch {
    return { why: "does not load" }
  } finally {
    removeTree(subject.tree)
  }
}

async function tryOut(program: string, room: string, trial: Trial): Promise<Outcome["verdict"]> {
  const link = () => Promise.reject(new Error("nothing is linked in a trial"))
  const cage: Cage = { room, readable: [join(root, "package.json")], ...limits, link }
  const [command, args] = caged(cage, ["--no-warnings", program])
  const env = { ...environment(cage), WORKSHOP_ROOT: root }
  writeFileSync(join(room, "trial.json"), JSON.stringify(trial))
  return await new Promise((resolve) => {
    execFile(command, args, { cwd: room, env, maxBuffer: 2 ** 26 }, (_, said) => {
      try {
        resolve(JSON.parse(said.trimEnd().split("\n").at(-1) ?? "") as Verdict) // the submission may have printed something before the verdict
      } catch {
        resolve("does not finish")
      }
    })
  })
}
