/** What a roster says if it is an export of Canvas's gradebook. */
import type { Roster, Student } from "./roster.ts"

export const canvasIdentityColumns = ({ heading }: Roster): readonly string[] =>
  heading.slice(0, heading.indexOf("Section") + 1)

export function isFromCanvas(roster: Roster): boolean {
  const identity = canvasIdentityColumns(roster)
  return identity.includes("ID") && ["Student", "LastName"].includes(identity[0] ?? "")
}

/**
 * Canvas exports an assignment as "Project 4 (77)" or "Project 4: The log (77)", with its id. Without an id, the
 * importer goes by the title.
 */
export function canvasHeadingFor(title: string, { heading }: Roster): string {
  const titleOf = (exported: string): string => exported.replace(/ \(\d+\)$/, "").toLowerCase()
  const exact = heading.filter((exported) => titleOf(exported) === title.toLowerCase())
  const withSubtitle = heading.filter((exported) => titleOf(exported).split(/:| [-–]/)[0] === title.toLowerCase())

  const [match = title, ...others] = exact.length > 0 ? exact : withSubtitle
  return others.length === 0 ? match : title
}

/** @param column  a project's number, or an exam's name */
export const canvasTitleOf = (column: number | string): string =>
  typeof column === "number" ? `Project ${column}` : column

export const excusedInCanvas = "EX"

export function isExcusedInCanvas(roster: Roster, { cells }: Student, title: string): boolean {
  if (!isFromCanvas(roster)) return false
  return cells[roster.heading.indexOf(canvasHeadingFor(title, roster))]?.toUpperCase() === excusedInCanvas
}
