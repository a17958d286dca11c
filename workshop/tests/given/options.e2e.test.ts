/** Tests that a server refuses a command-line option that cannot take effect, and names the option in its error. */
import { join } from "node:path"
import { expect, test } from "vitest"
import { stop } from "../../maintenance/soak/recipes.ts"
import { expectAllWrites, expectRefusal, startCluster, writeKeys } from "./operator.ts"

const longTimeout = { timeout: 600_000 }

test("project 11: options that do not fit each other or the folder", longTimeout, async () => {
  const cluster = await startCluster(11, { voters: 1 })
  const file = join(cluster.options.folder, "store.backup")
  await writeKeys(cluster)
  await stop(cluster, "n1")

  // `screens.test.ts` has more options that do not fit the folder.
  const cases = [
    { flags: ["--new", "--voters", "n1"], exitCode: 1, named: /--new/ },
    { flags: ["--backup", file, "--voters", "n1"], exitCode: 2, named: /--voters/ },
    { flags: ["--join", "--moved"], exitCode: 2, named: /--join .*--moved/ },
    {
      flags: ["--backup", file, "--lease", "--compact-at", "9", "--secret-file", file],
      exitCode: 2,
      named: /--lease .*--secret-file .*--compact-at/,
    },
  ]

  for (const { flags, exitCode, named } of cases) {
    cluster.start("n1", flags)
    expect(await cluster.exited("n1"), flags.join(" ")).toBe(exitCode)

    // The usage, which follows, names every option.
    const [message] = cluster.linesOf("n1")
    expect(message).toMatch(named)
  }

  cluster.start("n1")
  await expectAllWrites(cluster)
})

test("project 10: --new on a journal that has been used", longTimeout, async () => {
  const cluster = await startCluster(10, { voters: 1 })
  await writeKeys(cluster)
  await stop(cluster, "n1")

  expect(await expectRefusal(cluster, "n1", "--new")).toMatch(/--new .*n1\.journal/)

  cluster.start("n1")
  await expectAllWrites(cluster)
})
