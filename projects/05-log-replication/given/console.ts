/** Provided: a console for one server. You choose the leader with `--leader`. */
import { lead, step } from "#05-log-replication"
import { withFixedLeader, runConsole } from "../../03-planning/given/live.ts"

await runConsole({
  step,
  name: "05-log-replication",
  usage: "npx workshop run 5 --id n1 --leader n1 [--fresh] [--cluster FILE]",
  ...withFixedLeader(lead),
})
