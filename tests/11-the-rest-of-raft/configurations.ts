import type { Json } from "../../projects/03-planning/contract.ts"
import type { Configuration, ConfigurationCommand, FullNode } from "../../projects/11-the-rest-of-raft/contract.ts"

export function isConfiguration(command: Json): command is Json & ConfigurationCommand {
  return typeof command === "object" && command !== null && "type" in command && command.type === "configuration"
}

/** The configurations in a server's log, in order. */
export function configurationsIn({ log }: FullNode): readonly ConfigurationCommand[] {
  return log.entries.map(({ command }) => command).filter(isConfiguration)
}

/** Returns the latest configuration in the log, or the snapshot's if the log has none (section 6). */
export function configurationOf(node: FullNode): Configuration {
  const { snapshot } = node
  const command = configurationsIn(node).at(-1)
  return command ? { voters: command.voters, oldVoters: command.oldVoters } : snapshot.configuration
}
