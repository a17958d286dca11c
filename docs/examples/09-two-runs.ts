import { createRandom } from "#09-simulation"

/** Three servers draw their election timeouts. The shortest one decides who becomes the leader. */
function timeouts(next: () => number): string {
  return ["n1", "n2", "n3"].map((id) => `${id} ${Math.floor(150 + 150 * next())} ms`).join(", ")
}

for (const run of [1, 2]) console.log(`Math.random, run ${run}:`, timeouts(Math.random))

for (const run of [1, 2]) {
  const random = createRandom(7)
  const drawn = timeouts(() => random.next())
  console.log(`seed 7, run ${run}:`, drawn)
}
