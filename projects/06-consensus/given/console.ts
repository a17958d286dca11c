/** Provided: a console for one server. You choose the leader with `--leader`. */
import { lead } from "#05-log-replication"
import { step } from "#06-consensus"
import { withFixedLeader, runConsole } from "../../03-planning/given/live.ts"

await runConsole({
  step,
  name: "06-consensus",
  usage: "npx workshop run 6 --id n1 --leader n1 [--fresh] [--cluster FILE]",
  ...withFixedLeader(lead),
})
