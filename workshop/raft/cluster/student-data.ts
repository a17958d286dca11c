/**
 * Helpers for the data folders of local servers. Above all, this file records which code wrote a folder. A student
 * changes the code between runs, and switches between their own and the reference solution. Each may store data in its
 * own format, or wrongly, and a server cannot tell such data from a damaged disk.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs"
import { basename, dirname, join, resolve } from "node:path"
import { hashFiles, hashOf, writeFiles } from "../../lib/files.ts"
import { stateFolder } from "../../lib/roots.ts"

/**
 * The record of which code wrote a data folder. The record is kept in the workshop's state folder, since the data
 * folder belongs to the servers.
 */
export class DataOrigin {
  readonly #file: string

  /** @param id  one server, if the record is only about its files */
  constructor(folder: string, id = "") {
    this.#file = join(stateFolder, "data-origins", hashFiles([[resolve(folder), id]]))
  }

  /** Returns the hash of the code, or `undefined` if it is not known. */
  read(): string | undefined {
    return existsSync(this.#file) ? readFileSync(this.#file, "utf8") : undefined
  }

  write(code: string): void {
    writeFiles("", [[this.#file, code]])
  }

  forget(): void {
    rmSync(this.#file, { force: true })
  }
}

/**
 * Gives `folder` the data that this code has written there before, if any. Data of other code is set aside until that
 * code runs again.
 * @param code  identifies the code and the number of servers
 * @returns where such data has been put
 */
export function switchData(folder: string, code: string): string | undefined {
  const origin = new DataOrigin(folder)
  const writer = origin.read()
  if (writer === code && existsSync(folder)) return undefined

  const aside = existsSync(folder) ? setAside(folder, writer) : undefined
  origin.forget()

  const earlier = asideFolder(folder, code)
  if (existsSync(earlier)) {
    renameSync(earlier, folder)
    origin.write(code)
  }
  return aside
}

const asideFolder = (folder: string, code: string): string =>
  join(dirname(folder), "earlier-clusters", `${basename(folder)}-${hashOf(code).slice(0, 12)}`)

/** @param writer  `undefined` if the cluster did not start. Its data may be incomplete, so no code gets it back */
function setAside(folder: string, writer: string | undefined): string {
  const wanted = asideFolder(folder, writer ?? "")
  const aside = writer === undefined || existsSync(wanted) ? `${wanted}-${Date.now()}` : wanted

  mkdirSync(dirname(aside), { recursive: true })
  renameSync(folder, aside)
  return aside
}

/** The names of a server's files in a data folder. */
export function filesOfServer(folder: string, id: string): readonly string[] {
  return existsSync(folder) ? readdirSync(folder).filter((name) => name === id || name.startsWith(`${id}.`)) : []
}

/**
 * Removes the advice for operators from a line of a server's output, since it names options that `cluster` and the lab
 * do not have. The first sentence says what went wrong, so it stays.
 */
export function withoutOperatorAdvice(line: string): string {
  const isAdvice = (sentence: string): boolean => / --[a-z]|operating\.md/.test(sentence)
  const betweenSentences = /(?<=\.) (?=[A-Z])/
  const [first = "", ...rest] = line.split(betweenSentences)
  return [first, ...rest.filter((sentence) => !isAdvice(sentence))].join(" ")
}
