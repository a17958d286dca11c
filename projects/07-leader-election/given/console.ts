/**
 * Provided: a console for one server. With `--manual`, there are no timers: the user types `elect` and `tick` instead.
 */
import { step } from "#07-leader-election"
import { eventCommands, runConsole } from "../../03-planning/given/live.ts"

await runConsole({
  step,
  name: "07-leader-election",
  usage: "npx workshop run 7 --id n1 [--manual] [--fresh] [--cluster FILE]",
  flags: { manual: { type: "boolean" } },
  begin: (node, { manual }) => ({ node, effects: [], timers: manual !== true }),
  commands: eventCommands,
})
