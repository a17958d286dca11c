import type { Address, Cluster, Member, ServerId } from "../../../projects/03-planning/contract.ts"

/**
 * All the errors found in a cluster file. They are reported together, one per line, so that they can be fixed in one
 * pass.
 */
type Problems = string[]

/** Optional, rules 9 to 13. */
export function parseCluster(json: unknown): Cluster {
  const problems: Problems = []
  const members = Array.isArray(json) ? json.map((item, i) => parseMember(item, i, problems)) : []
  if (!Array.isArray(json)) problems.push(`a cluster must be a list of servers, not ${kindOf(json)}`)
  else if (members.length === 0) problems.push("a cluster needs at least one server; this list is empty")
  checkUnique(members, problems)
  if (problems.length > 0) throw new Error(problems.join("\n"))

  // Use `fromEntries` rather than assignment, because a server may be named `__proto__`.
  return Object.fromEntries(members.filter(isComplete).map(({ id, raft, client }) => [id, { raft, client }]))
}

/** A server entry, which may be only partly parsed because validation continues after an error. */
interface Parsed {
  readonly id: ServerId
  /** How error messages refer to the server: by its id or by its position in the file. */
  readonly name: string
  readonly raft: Address | undefined
  readonly client: Address | undefined
}

function isComplete(member: Parsed): member is Parsed & Member {
  return member.raft !== undefined && member.client !== undefined
}

const keys = ["id", "raft", "client"]

function parseMember(item: unknown, position: number, problems: Problems): Parsed {
  const nth = `server number ${String(position + 1)}`
  if (!isObject(item)) {
    problems.push(`${nth}: expected an object with id, raft and client, got ${kindOf(item)}`)
    return { id: "", name: nth, raft: undefined, client: undefined }
  }

  const id = typeof item.id === "string" && /^[\w.-]{1,32}$/.test(item.id) ? item.id : ""
  const name = id === "" ? nth : id
  if (!Object.hasOwn(item, "id")) {
    problems.push(`${name}: id is missing`)
  } else if (id === "") {
    problems.push(`${name}: invalid id ${display(item.id)}; expected 1 to 32 letters, digits, "-", "_" or "."`)
  }

  for (const key of Object.keys(item)) {
    if (!keys.includes(key)) problems.push(`${name}: unknown key ${display(key)}; a server has only ${keys.join(", ")}`)
  }

  return {
    id,
    name,
    raft: parseAddress(item, "raft", name, problems),
    client: parseAddress(item, "client", name, problems),
  }
}

/** `[IPv6]:port` or `host:port` */
const addressPattern = /^(?:\[([\da-f:.]+)\]|([^\s:[\]]+)):(\d+)$/i

function parseAddress(
  item: Readonly<Record<string, unknown>>,
  key: keyof Member,
  name: string,
  problems: Problems,
): Address | undefined {
  const text = item[key]
  if (!Object.hasOwn(item, key)) {
    problems.push(`${name}: ${key} is missing; expected an address such as "127.0.0.1:7001"`)
    return undefined
  }

  const found = typeof text === "string" ? addressPattern.exec(text) : null
  if (!found) {
    problems.push(`${name}: invalid ${key} ${display(text)}; expected "host:port" or "[IPv6]:port"`)
    return undefined
  }

  const [, ipv6Host, host = "", digits = ""] = found
  const port = Number(digits)
  if (port < 1 || port > 65_535) {
    problems.push(`${name}: ${key} ${display(text)}: port ${digits} is not between 1 and 65535`)
    return undefined
  }
  return { host: ipv6Host ?? host, port }
}

/** Formats an address as it appears in the file. IPv6 hosts contain colons, so they go in brackets. */
export function formatAddress({ host, port }: Address): string {
  return host.includes(":") ? `[${host}]:${String(port)}` : `${host}:${String(port)}`
}

/** Checks that no two servers have the same id and that no address is used twice, whether for `raft` or `client`. */
function checkUnique(members: readonly Parsed[], problems: Problems): void {
  const ids = new Set<string>()
  const owners = new Map<string, string>()

  for (const { id, name, raft, client } of members) {
    if (id !== "" && ids.has(id)) problems.push(`${name}: id ${id} appears twice`)
    ids.add(id)

    for (const [key, address] of Object.entries({ raft, client })) {
      if (!address) continue
      const text = formatAddress(address)
      const owner = owners.get(text)
      if (owner !== undefined) problems.push(`${name}: ${key} ${text} is also ${owner}`)
      else owners.set(text, `${name}'s ${key} address`)
    }
  }
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value)
}

/** Names the type of a JSON value for an error message, such as "a list". */
function kindOf(value: unknown): string {
  if (value === null) return "null"
  if (Array.isArray(value)) return "a list"
  return typeof value === "object" ? "an object" : `a ${typeof value}`
}

/** Formats a value from the file, truncated for use in a message. */
function display(value: unknown): string {
  const text = JSON.stringify(value)
  const maxLength = 60
  return text.length > maxLength ? `${text.slice(0, maxLength - 1)}…` : text
}
