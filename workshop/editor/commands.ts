/**
 * Reads the commands that lessons and messages suggest, so that the editor can offer each as a button. The same text
 * then serves a reader with a terminal and one without.
 */
import type { CodeOwner } from "../course/whose.ts"
import type { SimulationRequest } from "../raft/simulation/plan.ts"
import { editorStage, examplePath } from "../course/editor-projects.ts"

/** A command that a worker runs, and that prints what it would print in a terminal. */
export type PrintingCommand =
  | {
      readonly kind: "test"
      readonly project: number
      readonly only: readonly string[]
      readonly on: CodeOwner
      readonly seed: number | null
    }
  | { readonly kind: "hint"; readonly target: string }
  | { readonly kind: "blame"; readonly project: number }
  | ({ readonly kind: "search" } & Readonly<Record<"servers" | "seed" | "schedules", number | undefined>>)
  | ({ readonly kind: "simulate"; readonly seed: number } & SimulationRequest)
  | { readonly kind: "example"; readonly path: string }

export type Command =
  | PrintingCommand
  /** Opens a project, and shows the results of its tests, which the editor runs after every change anyway. */
  | { readonly kind: "watch"; readonly project: number }
  /** `name` is a scene or a test. */
  | { readonly kind: "lab"; readonly name: string | undefined }
  | { readonly kind: "play"; readonly level: string | undefined }
  | { readonly kind: "next" }

/** Whether a text is meant to be typed in a terminal, whether or not the editor can run it. */
export const looksLikeCommand = (text: string): boolean => /^(npx|npm) \w/.test(text)

/** The options that the editor understands, by command. With any other, a command needs a terminal. */
const knownOptions: Readonly<Record<string, readonly string[]>> = {
  test: ["watch", "seed", "on", "test"],
  search: ["servers", "seed", "schedules"],
  simulate: ["servers", "seed", "seconds", "faults"],
}

/** Matches the groups whose tests use sockets or files, and the tests in them. */
const groupsForTerminal = /^(3[c-f]|7j)\b/

/** @returns `undefined` if the command needs a terminal */
export function parseCommand(text: string): Command | undefined {
  const line = text.trim().replaceAll(/\s+/g, " ")
  if (line === "npm start") return { kind: "next" }

  const [start = "", ...optionTexts] = line.split(" --")
  const [, name = "", argument] = /^npx workshop (\w+)(?: (\S+))?$/.exec(start) ?? []

  const options = new Map<string, string>()
  for (const optionText of optionTexts) {
    const [option = "", value = ""] = optionText.split(" ")
    if (knownOptions[name]?.includes(option) !== true) return undefined
    options.set(option, value)
  }

  return groupsForTerminal.test(argument ?? "") ? undefined : commandOf(name, argument, options)
}

/** The seed of a simulation, unless its options name another. */
export const defaultSeed = 1

const faultLevels = ["none", "some", "many", "nemesis"] as const

function commandOf(
  name: string,
  argument: string | undefined,
  options: ReadonlyMap<string, string>,
): Command | undefined {
  const numberFor = (option: string): number | undefined =>
    options.has(option) ? Number(options.get(option)) : undefined
  const project = editorStage(Number.parseInt(argument ?? ""))?.n
  const seed = numberFor("seed")
  const servers = numberFor("servers")

  switch (name) {
    case "test":
      return argument === undefined || project === undefined ? undefined : testCommand(project, argument, options)
    case "start":
      return project === undefined ? undefined : { kind: "watch", project }
    case "hint":
      return argument === undefined || project === undefined ? undefined : { kind: name, target: argument }
    case "blame":
      return project === undefined ? undefined : { kind: name, project }
    case "search":
      return { kind: name, servers, seed, schedules: numberFor("schedules") }
    case "simulate": {
      const faults = faultLevels.find((level) => level === options.get("faults"))
      return { kind: name, seed: seed ?? defaultSeed, servers, seconds: numberFor("seconds"), faults }
    }
    case "run":
      return argument !== undefined && examplePath.test(argument) ? { kind: "example", path: argument } : undefined
    case "lab":
      return { kind: name, name: argument }
    case "play":
      return { kind: name, level: argument }
    default:
      return undefined
  }
}

function testCommand(project: number, argument: string, options: ReadonlyMap<string, string>): Command | undefined {
  const target = options.get("test") ?? argument
  const only = target === String(project) ? [] : [target]
  const on = options.get("on") === "reference" ? "reference" : "mine"
  const seed = options.has("seed") ? Number(options.get("seed")) : null

  const isEverydayRun = options.has("watch") || (only.length === 0 && seed === null)
  return isEverydayRun && on === "mine" ? { kind: "watch", project } : { kind: "test", project, only, on, seed }
}
