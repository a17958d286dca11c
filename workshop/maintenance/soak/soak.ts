/** `npm run soak`: a soak test. It runs the reference servers as processes under load and injects faults. */
import { Command } from "commander"
import { renameSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { makeTempFolder } from "#host/temp-folders"
import { stateFolder } from "../../lib/roots.ts"
import { print } from "../../lib/text/output.ts"
import { bold, dim, green, red } from "../../lib/text/style.ts"
import { planFaults, runSoak, serverCountFor } from "./run-soak.ts"
import { integer } from "../../cli/options.ts"

const help = `
Servers are killed, paused and isolated, their disks fail, their files are lost, members are removed and added, and more. Clients send
GET, SET, CAS and INCR. Their operations must be linearizable, and no INCR may be lost or applied twice. Commands that are sent
on one connection without waiting must take effect in order. On a violation, the exit code is 1, and the server files and the history are kept.`

const program = new Command("npm run soak --")
  .description("run the reference servers as local processes under load and inject faults")
  .option("--project <n>", "which project's servers: 10 or 11", integer(10, 11), 10)
  .option("--minutes <n>", "how long to inject faults", integer(1, 10_000), 5)
  .option(
    "--seed <n>",
    "determines the faults, the requests, and whether there are 3 or 5 servers",
    integer(0),
    Math.floor(Math.random() * 1e6),
  )
  .addHelpText("after", help)
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))

const { project, minutes, seed } = program.parse().opts<{ project: number; minutes: number; seed: number }>()
const faults = planFaults(seed, project, minutes)
const folder = makeTempFolder("soak")

print(bold(`Soak: ${serverCountFor(seed)} servers, project ${project}, ${minutes} minutes, seed ${seed}`))
const { violation, load, pipelines } = await runSoak({ project, seed, folder, faults, minutes }, (line) =>
  print(dim(line)),
)

print(`\n${load.answered} requests answered, ${load.unknown} with an unknown outcome`)
print(`${pipelines.checked} more were sent in pipelines, without waiting for replies`)

if (violation) {
  const kept = join(stateFolder, `soak-${process.pid}`)
  renameSync(folder, kept)
  writeFileSync(join(kept, "history.json"), JSON.stringify(violation.history, null, 1))
  print(`${red(violation.message)}\nThe servers' files and the history are in ${kept}`)
  process.exitCode = 1
} else {
  print(green("All operations are linearizable. No INCR was lost or applied twice. Every pipeline was in order."))
}
