/**
 * Tests that `cluster` and `run` notice a data folder that different code has written, so that such data does not make
 * correct code look faulty.
 */
import { beforeEach, expect, test } from "vitest"
import { adviceFor } from "../../../../projects/11-the-rest-of-raft/given/internal/folder/advice.ts"
import { freePort } from "../../../lib/ports.ts"
import { withoutOperatorAdvice } from "../../../raft/cluster/student-data.ts"
import { Clone, Terminal } from "../../helpers/clone.ts"
import { freeClusterPort } from "../../helpers/cluster-port.ts"
import { studentFile } from "../../helpers/student-work.ts"
import { becameLeader, replaced } from "../../helpers/text.ts"

const clone = new Clone()
const storage = "projects/11-the-rest-of-raft/storage.ts"

beforeEach(() => clone.solve("11-the-rest-of-raft"))

/** The student's storage, with another body for `openStorage`. That body can call the original as `open`. */
const storageWith = (body: string): string =>
  `${replaced(studentFile(storage), "export function openStorage(", "function open(")}
  export const openStorage: typeof open = (options) => { ${body} }`

/** A storage that cannot read any files but its own. */
const ownFormat = `
  const isMine = (name: string) => name.startsWith("mine-")
  const { folder } = options
  if (!folder.list().every(isMine)) throw new Error("unknown file")
  const renamed = new Proxy(folder, {
    get: (_, method) => (...args: unknown[]) =>
      method === "list"
        ? folder.list().map((name) => name.slice(5))
        : Reflect.get(folder, method).apply(folder, args.map((arg) => (typeof arg === "string" ? "mine-" + arg : arg))),
  })
  return open({ ...options, folder: renamed })`

/** A storage that throws after it has created its files. */
const throwing = `open(options); throw new Error("not yet")`

test("`cluster` gives data only to the code that wrote it, deletes it only with --fresh, and its advice names only its own options", async () => {
  const port = String(await freeClusterPort(1))

  const run = async (until: RegExp, ...more: readonly string[]): Promise<string> => {
    const terminal = new Terminal(clone.start("cluster", "--project", "11", "--servers", "1", "--port", port, ...more))
    const output = await terminal.waitFor(until)
    await terminal.end()
    return output
  }

  const untilLeaderOrAdvice = new RegExp(`^([^]*(${becameLeader.source}|--fresh))`)
  clone.write(storage, storageWith(throwing))
  const failed = await run(untilLeaderOrAdvice)

  expect(failed).toContain("not yet")
  expect(failed.match(/--\w+/g)).toEqual(["--fresh"])

  // A server that has no data wins term 2. With its data, it would go on to a later term.
  clone.write(storage, storageWith(ownFormat))
  const termOfLeader = async (...more: readonly string[]) =>
    Number(becameLeader.exec(await run(untilLeaderOrAdvice, ...more))?.[1])

  expect(await termOfLeader()).toBe(2)
  expect(await termOfLeader("--subject", "reference")).toBe(2)
  expect(await termOfLeader()).toBeGreaterThan(2)
  expect(await termOfLeader("--fresh")).toBe(2)
})

test("if `run` cannot use data that other code wrote, it says so, and deletes nothing", async () => {
  const client = `127.0.0.1:${await freePort()}`
  const raft = `127.0.0.1:${await freePort()}`
  clone.write("one.json", JSON.stringify([{ id: "n1", client, raft }]))
  const words = ["run", "11", "--cluster", "one.json", "--id", "n1"]

  const runReference = async (...more: readonly string[]): Promise<void> => {
    const terminal = new Terminal(clone.start(...words, "--subject", "reference", ...more))
    await terminal.waitFor(/n1 is ready/)
    await terminal.end()
  }

  await runReference("--new")
  clone.write(storage, storageWith(ownFormat))

  await clone.expectFailure(words.join(" "), /unknown file.* n1 .*--new .*--data/)

  await runReference()
})

test("only the advice is removed from a server's message", () => {
  expect(withoutOperatorAdvice(`n1/log is damaged. ${adviceFor("n1")}`)).toBe("n1/log is damaged.")
  expect(withoutOperatorAdvice("unknown option --new")).toBe("unknown option --new")
})
