/** A server's option that cannot take effect is an error, which names it. */
import { join } from "node:path"
import { expect, test } from "vitest"
import { backUp, stop } from "../../maintenance/soak/recipes.ts"
import { expectAllWrites, refusal, startCluster, write } from "./operator.ts"

const long = { timeout: 600_000 }

test("project 11: options that do not fit each other or the folder", long, async () => {
  const cluster = await startCluster(11, 1)
  const file = join(cluster.options.folder, "store.backup")
  await write(cluster)
  await backUp(cluster, "n1", file)

  for (const [flags, code, said] of [
    [["--new"], 1, "start n1 without --new"],
    [["--new", "--voters", "n1"], 1, "start n1 without --new"],
    [["--join"], 1, "start n1 without --join"],
    [["--restore", file], 1, "start n1 without --restore"],
    [["--moved"], 1, "--moved has no effect"],
    [["--new", "--voters", "n1,n1"], 1, "--voters: n1 is listed twice"],
    [["--voters", "n1"], 2, "--voters is only for the first start"],
    [["--backup", file, "--voters", "n1"], 2, "--voters is only for the first start"],
    [["--join", "--moved"], 2, "--join and --moved exclude each other"],
    [["--backup", file, "--lease", "--compact-at", "9"], 2, "leave out --lease and --compact-at"],
    [["--backup", file, "--secret-file", file], 2, "leave out --secret-file"],
  ] as const) {
    cluster.start("n1", flags)
    expect(await cluster.exited("n1"), flags.join(" ")).toBe(code)
    expect(cluster.linesOf("n1").join()).toContain(said)
  }

  cluster.start("n1")

  await expectAllWrites(cluster)
})

test("project 10: --new on a journal that has been used", long, async () => {
  const cluster = await startCluster(10, 1)
  await write(cluster)
  await stop(cluster, "n1")

  expect(await refusal(cluster, "n1", "--new")).toContain("start n1 without --new")

  cluster.start("n1")
  await expectAllWrites(cluster)
})
