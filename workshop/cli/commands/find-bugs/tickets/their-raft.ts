/** `workshop hunt 7`, which hands out the other team's Raft, and says whether the student has corrected it. */
import { exists, readBytes, writeFile } from "#host/files"
import { theirRaft } from "../../../../course/their-raft.ts"
import { theirRaftTicket } from "../../../../course/tickets.ts"
import { absolutePath } from "../../../../lib/roots.ts"
import { print } from "../../../../lib/text/output.ts"
import { bold, cyan, dim, icon, wrap } from "../../../../lib/text/style.ts"
import { UsageError } from "../../../../lib/usage-error.ts"
import { sourceWithRaft } from "../../../../raft/loader/find-code.ts"
import { loadSecrets } from "../../../../raft/loader/loader.ts"
import { judgeTheirRaft } from "../../../../raft/tickets/their-raft.ts"
import { printHeading, printOpen, printWin, type TicketOptions } from "./report.ts"

const reports = [
  {
    name: "lostWrite",
    title: "A write is gone",
    text: "One follower was down for maintenance, and the other two carried on. Then the leader crashed. Its last write had been confirmed to the client, and the new leader has never heard of it.",
  },
  {
    name: "noLeader",
    title: "Nobody is elected",
    text: "We had network trouble, and the leader changed. Right after that, one machine died. The other two could reach each other, and held elections all night. It ended when we got the third one back.",
  },
] as const

export async function huntTheirRaft(options: TicketOptions): Promise<boolean> {
  const isNew = copyIfMissing()
  printHeading(theirRaftTicket)
  if (isNew) print(`The other team's Raft is now in ${cyan(theirRaft.copy)}.\n`)

  const open = await judgeTheirRaft(sourceWithRaft(theirRaft.copy))
  for (const { name, title, text } of reports) {
    const why = open[name]
    print(`${why === undefined ? icon.pass : icon.fail} ${bold(title)}`)
    if (why !== undefined) print(`  ${wrap(`"${text}"`, 2)}\n  ${dim(wrap(why, 2))}`)
  }

  const { theirMistakes } = await loadSecrets()
  const next = reports.find(({ name }) => open[name] !== undefined)
  if (!next) {
    return printWin(
      theirRaftTicket,
      reports.map(({ name }) => theirMistakes[name].cause),
    )
  }

  const why = `correct ${theirRaft.copy}. Our tools run it with --subject ${theirRaft.subject}.`
  return printOpen(theirRaftTicket, why, { name: next.name, hints: theirMistakes[next.name].hints }, options)
}

/** @returns whether the student has got their copy only now */
function copyIfMissing(): boolean {
  const copy = absolutePath(theirRaft.copy)
  if (exists(copy)) return false

  const original = absolutePath(theirRaft.original)
  if (!exists(original)) {
    throw new UsageError(
      "this ticket's Raft comes with the reference solutions to projects 4 to 7, which are not all released yet (npx workshop update gets new releases)",
    )
  }

  writeFile(copy, readBytes(original))
  return true
}
