/** Tests that a server refuses a command-line option that cannot take effect, and names the option in its error. */
import { join } from "node:path"
import { expect, test } from "vitest"
import { backUp, stop } from "../../maintenance/soak/recipes.ts"
import { expectAllWrites, expectRefusal, startCluster, writeKeys } from "./operator.ts"

const longTimeout = { timeout: 600_000 }

test("project 11: options that do not fit each other or the folder", longTimeout, async () => {
  const cluster = await startCluster(11, { voters: 1 })
  const file = join(cluster.options.folder, "store.backup")
  await writeKeys(cluster)
  await backUp(cluster, "n1", file)

  const cases = [
    { flags: ["--new"], exitCode: 1, message: "start n1 without --new" },
    { flags: ["--new", "--voters", "n1"], exitCode: 1, message: "start n1 without --new" },
    { flags: ["--join"], exitCode: 1, message: "start n1 without --join" },
    { flags: ["--restore", file], exitCode: 1, message: "start n1 without --restore" },
    { flags: ["--moved"], exitCode: 1, message: "--moved has no effect" },
    { flags: ["--new", "--voters", "n1,n1"], exitCode: 1, message: "--voters: n1 is listed twice" },
    { flags: ["--voters", "n1"], exitCode: 2, message: "--voters is only for the first start" },
    { flags: ["--backup", file, "--voters", "n1"], exitCode: 2, message: "--voters is only for the first start" },
    { flags: ["--join", "--moved"], exitCode: 2, message: "--join and --moved exclude each other" },
    {
      flags: ["--backup", file, "--lease", "--compact-at", "9"],
      exitCode: 2,
      message: "leave out --lease and --compact-at",
    },
    { flags: ["--backup", file, "--secret-file", file], exitCode: 2, message: "leave out --secret-file" },
  ]

  for (const { flags, exitCode, message } of cases) {
    cluster.start("n1", flags)
    expect(await cluster.exited("n1"), flags.join(" ")).toBe(exitCode)
    expect(cluster.linesOf("n1").join()).toContain(message)
  }

  cluster.start("n1")
  await expectAllWrites(cluster)
})

test("project 10: --new on a journal that has been used", longTimeout, async () => {
  const cluster = await startCluster(10, { voters: 1 })
  await writeKeys(cluster)
  await stop(cluster, "n1")

  expect(await expectRefusal(cluster, "n1", "--new")).toContain("start n1 without --new")

  cluster.start("n1")
  await expectAllWrites(cluster)
})
