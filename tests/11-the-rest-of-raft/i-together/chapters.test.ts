/**
 * Runs random schedules with all chapters switched on, and with random subsets of them (rule 69).
 */
import { test, forSeeds, group } from "#suite"
import type { Chapter } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { Random } from "../../../workshop/lib/random.ts"
import { project } from "../support/project.ts"
import { runFullSchedule } from "../support/clusters/schedule.ts"

group("11i", "Everything at once", () => {
  test("11i.6", "all chapters: three servers, and two more that can be added", { rules: [69], timeFactor: 5 }, () => {
    forSeeds({ first: 1, count: 60 }, (seed) => {
      runFullSchedule({ seed, voters: 3, spare: 2, steps: 300 })
    })
  })

  test("11i.7", "all chapters: clusters of five, one and two servers", { rules: [69], timeFactor: 5 }, () => {
    forSeeds({ first: 101, count: 15 }, (seed) => {
      runFullSchedule({ seed, voters: 5, spare: 1, steps: 250 })
    })
    forSeeds({ first: 116, count: 15 }, (seed) => {
      runFullSchedule({ seed, voters: 1, spare: 1, steps: 250 })
    })
    forSeeds({ first: 131, count: 15 }, (seed) => {
      runFullSchedule({ seed, voters: 2, spare: 1, steps: 250 })
    })
  })

  test("11i.8", "random combinations of chapters", { rules: [69], timeFactor: 5 }, () => {
    forSeeds({ first: 201, count: 80 }, (seed) => {
      runFullSchedule({ seed, voters: 3, spare: 1, steps: 200, chapters: randomChapters(new Random(seed)) })
    })
  })
})

function randomChapters(random: Random): readonly Chapter[] {
  const chosen = project.chapters.filter(() => random.chance(0.5))
  return chosen.length > 0 ? chosen : [random.pick(project.chapters)]
}
