import { setTimeout as wait } from "node:timers/promises"
import { stampOf } from "../lib/files.ts"
import { UsageError } from "../lib/stages.ts"
import { handleKeys } from "../lib/text/keys.ts"
import { print } from "../lib/text/output.ts"
import { dim } from "../lib/text/style.ts"
import { passes } from "../run/outcome.ts"
import type { Part, Session } from "../run/test-session.ts"
import { nextHint } from "./hint.ts"
import { formatHeading, progressPrinter, printOutcome } from "./report.ts"

const help = dim("h next hint · enter run again · q quit")

/** Reruns a suite whenever a file changes, until `q`. It polls the files' modification times, which works on every file system. */
export async function watch(session: Session, part: Part): Promise<boolean> {
  const { stage, subject } = session
  let [allPass, isOver, key, seen] = [false, false, "", ""]

  const rerun = async (): Promise<void> => {
    process.stdout.write("\x1b[2J\x1b[H") // clears the screen
    const run = session.run(progressPrinter(stage), part)
    print(formatHeading(session))
    const outcome = await run
    if (isOver) return
    session.prepare()
    allPass = passes(outcome)
    await printOutcome(session, outcome, part)
    print(`\n${help}`)
  }
  const poll = async (): Promise<void> => {
    const [pressed, now] = [key, stampOf(subject.tree, stage)]
    key = ""
    if (pressed === "h") print(`\n${nextHint(stage)}\n\n${help}`)
    if (now === seen && !/[\r\n]/.test(pressed)) return
    seen = now
    await rerun()
  }
  const work = async (): Promise<void> => {
    for (; !isOver; await wait(30))
      await poll().catch((error: unknown) => {
        if (!(error instanceof UsageError)) throw error
        print(`${error.message}\n\n${help}`) // a folder may be briefly missing
      })
  }

  const quit = handleKeys((pressed) => {
    key = pressed
  })
  try {
    await Promise.race([work(), quit]) // `q` also stops a run in progress
    return allPass
  } finally {
    isOver = true
  }
}
