/**
 * The book's table of contents. It decides which pages the book is built from, and gives the sidebars and each page's
 * "Previous" and "Next". `npm run tidy` fails if a document is missing here. A kit has the same list, and its book
 * leaves out the pages that the kit lacks.
 */
import { capstone } from "../course/capstone.ts"
import { reviewOf } from "../course/reviews.ts"
import { hintsPath } from "../course/spec.ts"
import { electionStage, folder, stages, type Stage } from "../course/stages.ts"

export interface Entry {
  /** The entry's text in the sidebar. */
  readonly label: string
  readonly path: string
  /** Whether one reads the page only when another sends one there, as with hints. "Next" never leads to such a page. */
  readonly isAside: boolean
  /** The pages that belong to this one. */
  readonly below: readonly Entry[]
}

/** "Previous" and "Next" lead through a section from top to bottom, and never out of it. */
export interface Section {
  readonly title: string
  readonly entries: readonly Entry[]
}

export interface Sidebar {
  /** The text of the link to this sidebar, at the end of the others. */
  readonly title: string
  /** A page has this sidebar if its path starts with one of these, and with none that is longer. */
  readonly prefixes: readonly string[]
  readonly sections: readonly Section[]
}

const page = (label: string, path: string, ...below: Entry[]): Entry => ({ label, path, isAside: false, below })
const aside = (label: string, path: string): Entry => ({ label, path, isAside: true, below: [] })

/** The pages between a project's hints and its review, by the project's number. */
const pagesOfProjects: Readonly<Record<number, readonly Entry[]>> = {
  1: [aside("Optional: the protocol", "projects/01-kv-server/optional.md")],
  2: [
    aside("Optional: a model checker", "projects/02-traffic-light/optional.md"),
    aside("Optional: TLA+", "docs/tla/README.md"),
  ],
  3: [
    page("Steps 2 to 4: the roll call", "projects/03-planning/roll-call.md"),
    aside("Step 5: your plan", "projects/03-planning/PLAN.md"),
    aside("Optional: the network", "projects/03-planning/optional.md"),
    aside("Our answers for the plan", "solutions/03-planning/PLAN.md"),
  ],
  4: [
    aside("Exercise: Figure 7", "docs/learn/exercises/figure-7.md"),
    aside("Exercise: five messages", "docs/learn/exercises/five-messages.md"),
  ],
  5: [
    aside("How a server is written", "docs/learn/how-a-server-is-written.md"),
    aside("Exercise: what to send", "docs/learn/exercises/next-index.md"),
  ],
  7: [
    aside("Exercise: votes", "docs/learn/exercises/votes.md"),
    aside("Exercise: edge cases", "projects/07-leader-election/edge-cases.md"),
    aside("Exercise: schedules", "docs/learn/exercises/find-the-schedule.md"),
    aside("Optional: your own server", "projects/07-leader-election/own-server.md"),
    aside("Optional: Raft in TLA+", "docs/tla/raft.md"),
  ],
  8: [
    aside("Ways to get Raft wrong", "projects/08-testing/CATALOGUE.md"),
    aside("Optional: more tools", "projects/08-testing/optional.md"),
  ],
  9: [
    page("Step 6: the hunt", "projects/09-simulation/hunt.md"),
    aside("Optional: the rest", "projects/09-simulation/optional.md"),
  ],
  10: [
    page("Steps 4 to 7: a cluster", "projects/10-the-system/cluster.md"),
    aside("The provided files", "projects/10-the-system/given/README.md"),
    aside("Optional: a lock service", "projects/10-the-system/lock-service.md"),
    aside("Optional: the rest", "projects/10-the-system/optional.md"),
  ],
  11: [
    page("1. The disk", "projects/11-the-rest-of-raft/1-disk.md"),
    page("2. Fast backtracking", "projects/11-the-rest-of-raft/2-backtracking.md"),
    page("3. Snapshots", "projects/11-the-rest-of-raft/3-snapshots.md"),
    page("4. Membership changes", "projects/11-the-rest-of-raft/4-membership.md"),
    page("5. Linearizable reads", "projects/11-the-rest-of-raft/5-reads.md"),
    page("6. Pre-vote and transfer", "projects/11-the-rest-of-raft/6-prevote.md"),
    page("7. Flow control", "projects/11-the-rest-of-raft/7-flow.md"),
    page("8. All together", "projects/11-the-rest-of-raft/8-together.md"),
    aside("The provided files", "projects/11-the-rest-of-raft/given/README.md"),
  ],
}

const review = (path: string): Entry => aside("Review, with answers", path)

function project(stage: Stage): Entry {
  const below = [aside("Hints", hintsPath(stage)), ...(pagesOfProjects[stage.n] ?? [])]

  const reviewPath = reviewOf(stage)
  if (reviewPath !== undefined) below.push(review(reviewPath))

  return page(`${stage.n}. ${stage.title}`, `${folder("projects", stage)}/README.md`, ...below)
}

export const course: Section = {
  title: "The course",
  entries: [
    page("Raft in twenty minutes", "docs/learn/introduction.md"),
    page("Getting started", "docs/learn/README.md"),
    ...stages.slice(0, electionStage.n).map(project),
    page("Optional: the capstone", capstone.page, review(capstone.review)),
    ...stages.slice(electionStage.n).map(project),
    page(
      "After the course",
      "docs/learn/after.md",
      page("Testing a system of your own", "docs/learn/your-own-system.md"),
    ),
  ],
}

const forStudents: Sidebar = {
  title: "For students",
  prefixes: [""],
  sections: [
    course,
    {
      title: "Five days, or evenings",
      entries: [
        page("Overview and preparation", "docs/learn/days/README.md"),
        page("Day 0: projects 1 and 2", "docs/learn/days/day-0.md"),
        page("Day 1: projects 3 and 4", "docs/learn/days/day-1.md"),
        page("Day 2: projects 5 and 6", "docs/learn/days/day-2.md"),
        page("Day 3: projects 6 and 7", "docs/learn/days/day-3.md"),
        page("Day 4: your choice", "docs/learn/days/day-4.md"),
        aside("The evening course", "docs/learn/evenings.md"),
      ],
    },
    {
      title: "Guides",
      entries: [
        page("Working on a project", "docs/learn/working.md"),
        page("A repository of your own", "docs/learn/own-repository.md"),
        page("Debugging", "docs/learn/debugging.md"),
        page("The lab", "docs/learn/lab.md"),
        page("Writing your own tests", "docs/learn/own-tests.md"),
        page("Running a suite with Vitest", "docs/learn/vitest.md"),
        page("Write Raft in your browser", "docs/learn/browser.md"),
        page("Using Python or Go", "docs/learn/languages.md"),
        page("Taking a course", "docs/learn/in-a-course.md"),
        page("Taking your work with you", "docs/learn/export.md"),
        page(
          "Test your Raft",
          "docs/test-your-raft/README.md",
          page("The adapter's protocol", "docs/test-your-raft/protocol.md"),
          page("Reading the verdict", "docs/test-your-raft/verdict.md"),
        ),
      ],
    },
    {
      title: "Reference",
      entries: [
        page("The commands", "docs/reference/README.md"),
        page("Glossary", "docs/reference/glossary.md"),
        page("Raft on one page", "docs/reference/raft-on-one-page.md"),
        page("A map from the paper", "docs/reference/paper.md"),
        page("What a pass means", "docs/reference/what-a-pass-means.md"),
        page("Measurements", "docs/reference/measurements.md"),
        page("Limits", "docs/reference/limits.md"),
        page("Running a cluster", "docs/reference/operating.md"),
        page("The projects' files", "projects/README.md"),
        aside("The reference solutions", "solutions/README.md"),
        page("How Python and Go are called", "docs/reference/language-protocol.md"),
        page("What we do not do", "docs/reference/non-goals.md"),
        page("Changelog", "CHANGELOG.md"),
      ],
    },
  ],
}

const teachingDay = (day: number): Entry =>
  page(`Day ${day}`, `docs/teach/days/day-${day}.md`, aside("Slides", `docs/teach/slides/day-${day}.md`))

const forInstructors: Sidebar = {
  title: "For instructors",
  prefixes: ["docs/teach/"],
  sections: [
    {
      title: "Teach a class",
      entries: [
        page("Where to begin", "docs/teach/README.md"),
        page("A semester", "docs/teach/semester.md"),
        page("The student kit", "docs/teach/kit.md"),
        page("Grading a class", "docs/teach/grading.md"),
        page("Exceptions in grading", "docs/teach/exceptions.md"),
        page("How scores are computed", "docs/teach/scores.md"),
        page("Canvas, Moodle, Gradescope", "docs/teach/platforms.md"),
        page("Your own tests and seeds", "docs/teach/private-tests.md"),
        page("How submissions are isolated", "docs/teach/isolation.md"),
        page("Grading a large class", "docs/teach/large-classes.md"),
        page("An exam on paper", "docs/teach/exam.md"),
        page("Publish the website", "docs/teach/website.md"),
      ],
    },
    {
      title: "Lectures",
      entries: [
        page(
          "Giving the talks",
          "docs/teach/talks.md",
          aside("Introduction", "docs/teach/slides/introduction.md"),
          ...stages.map(({ n, title }) => aside(`${n}. ${title}`, `docs/teach/slides/project-${n}.md`)),
          aside("TLA+", "docs/teach/slides/tla.md"),
        ),
      ],
    },
    {
      title: "Five days in a room",
      entries: [
        page("Planning the workshop", "docs/teach/five-days.md"),
        ...[0, 1, 2, 3, 4].map(teachingDay),
        page("Handouts", "docs/teach/slides/handouts.md"),
      ],
    },
  ],
}

const forContributors: Sidebar = {
  title: "For contributors",
  prefixes: ["CONTRIBUTING", "SECURITY", "docs/contributing/"],
  sections: [
    {
      title: "Contribute",
      entries: [
        page("Where to begin", "CONTRIBUTING.md"),
        page("How a project is built", "docs/contributing/projects.md"),
        page("Writing tests", "docs/contributing/writing-tests.md"),
        page("The tools and the documents", "docs/contributing/tools.md"),
        page("Testing the repository", "docs/contributing/testing.md"),
        page("The design", "docs/contributing/design.md"),
        page("Security", "SECURITY.md"),
      ],
    },
  ],
}

export const sidebars: readonly Sidebar[] = [forStudents, forInstructors, forContributors]

/** These entries and all those below them, from top to bottom. */
export const flatten = (entries: readonly Entry[]): readonly Entry[] =>
  entries.flatMap((entry) => [entry, ...flatten(entry.below)])

export const sections: readonly Section[] = sidebars.flatMap((sidebar) => sidebar.sections)

/** The paths of all pages in the contents. */
export const listedPages: readonly string[] = sections
  .flatMap(({ entries }) => flatten(entries))
  .map(({ path }) => path)
