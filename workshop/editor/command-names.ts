/** Names the commands for a reader who has buttons instead of a terminal. */
import { defaultSeed, parseCommand, type Command } from "./commands.ts"

/** A name that can take the command's place in a sentence, such as "Tests 4d". */
export function describeCommand(command: Command): string {
  switch (command.kind) {
    case "watch":
      return `Tests of project ${command.project}`
    case "test":
      return describeTests(command)
    case "hint":
      return /^\d+$/.test(command.target) ? "Hint" : `Hint for ${command.target}`
    case "blame":
      return "Blame"
    case "search":
      return withSettings("Search", [
        command.servers !== undefined && `${command.servers} servers`,
        command.schedules !== undefined && `${command.schedules.toLocaleString("en-US")} schedules`,
        command.seed !== undefined && `seed ${command.seed}`,
      ])
    case "simulate":
      return withSettings("Simulation", [
        command.faults !== undefined && `faults: ${command.faults}`,
        command.seed !== defaultSeed && `seed ${command.seed}`,
      ])
    case "example":
      return "Example"
    case "lab":
      return withSubject("Lab", command.name)
    case "play":
      return withSubject("Game", command.level)
    case "next":
      return "Next project"
  }
}

/** If a message ends by suggesting a command, this puts the command's name in its place. */
export function withCommandName(message: string): string {
  return message.replace(/npx workshop .*$/, (text) => {
    const command = parseCommand(text)
    return command ? describeCommand(command) : text
  })
}

/** The label of a button that stands alone, such as "Run tests 4d". */
export function describeAction(command: Command): string {
  if (command.kind === "watch") return "Show the tests"

  const verb = ["lab", "play", "next"].includes(command.kind) ? "Open" : "Run"
  return `${verb} ${describeCommand(command).toLowerCase()}`
}

function describeTests({ project, only, on, seed }: Extract<Command, { kind: "test" }>): string {
  const [target = `of project ${project}`] = only
  const noun = target.includes(".") ? "Test" : "Tests"
  return withSettings(`${noun} ${target}`, [on === "reference" && "on the reference", seed !== null && `seed ${seed}`])
}

function withSettings(name: string, settings: readonly (string | false)[]): string {
  const given = settings.filter((setting) => setting !== false)
  return given.length === 0 ? name : `${name} (${given.join(", ")})`
}

function withSubject(name: string, subject: string | undefined): string {
  return subject === undefined ? name : `${name}: ${subject.replaceAll("-", " ")}`
}
