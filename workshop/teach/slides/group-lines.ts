/*
 * Reads one step of a `groups` figure, which has servers in a row, and a ring around one or two groups of them, such as
 * two majorities. An empty line starts the next step.
 *
 *     Each side elects a leader                     the step's caption
 *     n1*: old list | n2 || n3*: new list | n4      the servers and their labels; * is a crown, and || a partition
 *     n1 to n2: two of three                        a ring from one server to another, with its label above
 *     ! n3 to n4: three of five                     a second ring, with its label below; ! means that it does the harm
 */

export interface GroupedServer {
  readonly id: string
  readonly label: string
  readonly isLeader: boolean
  readonly isAfterPartition: boolean
}

export interface Ring {
  readonly first: string
  readonly last: string
  readonly label: string
  readonly doesHarm: boolean
}

export interface GroupStep {
  readonly caption: string
  readonly servers: readonly GroupedServer[]
  readonly rings: readonly Ring[]
}

const serverPattern = /^(?<partition>\|)? ?(?<id>n\d)(?<crown>\*)?(?:: (?<label>.+))?$/
const ringPattern = /^(?<harm>! )?(?<first>n\d) to (?<last>n\d): (?<label>.+)$/

/** A mistyped server or ring has empty ids, which `npm run tidy` reports. */
export function parseGroupStep(text: string): GroupStep {
  const [caption = "", row = "", ...rings] = text.split("\n")
  return { caption, servers: row.split(" |").map(parseServer), rings: rings.map(parseRing) }
}

function parseServer(text: string): GroupedServer {
  const { partition, id = "", crown, label = "" } = serverPattern.exec(text)?.groups ?? {}
  return { id, label, isLeader: crown !== undefined, isAfterPartition: partition !== undefined }
}

function parseRing(text: string): Ring {
  const { harm, first = "", last = "", label = text } = ringPattern.exec(text)?.groups ?? {}
  return { first, last, label, doesHarm: harm !== undefined }
}
