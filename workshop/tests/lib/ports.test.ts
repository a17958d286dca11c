/** Tests how a process keeps other processes from choosing the same ports. */
import { expect, test } from "vitest"
import { freePort, isFree } from "../../lib/ports.ts"

test("a process holds the first port of its range, so that others pass the range by", async () => {
  const ports: number[] = []
  for (let i = 0; i < 120; i++) ports.push(await freePort())

  const starts = [...new Set(ports.map((port) => port - (port % 100)))]
  expect(await Promise.all(starts.map(isFree))).toEqual([false])
})
