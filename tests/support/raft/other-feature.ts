/**
 * Project 11 composes a student's features with further ones, whose events they have never seen. The tests of projects
 * 6 and 7 try that early, so that a mistake shows under the rule that it breaks.
 */
import { TestFailure } from "#suite"
import type { Change, Effect, Feature, RaftNode, Typed } from "../../../projects/03-planning/contract.ts"
import { compose } from "../../../projects/03-planning/given/kernel.ts"
import { toTestFailure } from "../../../workshop/test-runner/suite/failure.ts"
import { loadedExports } from "../../../workshop/test-runner/suite/load-project.ts"

interface OtherFeature {
  readonly event: Typed
  /** Its handler for that event. */
  readonly handle: () => Change<RaftNode, Effect> | undefined
}

/**
 * Gives an event to a server that has one of the project's features, followed by the other feature.
 * @param name  the export that is the project's feature
 * @returns the state afterwards, or `undefined` for a program in another language, which has no features to compose
 */
export function stepWithOtherFeature<Name extends string, Event extends Typed>(
  project: Readonly<Record<Name, Feature<RaftNode, Event, Effect>>>,
  name: Name,
  node: RaftNode,
  { event, handle }: OtherFeature,
): RaftNode | undefined {
  const loaded = loadedExports()
  if (loaded instanceof TestFailure || loaded[name] === undefined) return undefined

  const other: Feature<RaftNode, Typed, Effect> = { name: "other", handlers: { [event.type]: handle } }
  try {
    return compose<RaftNode, Effect, [Event, Typed]>(project[name], other)(node, event).state
  } catch (error) {
    throw toTestFailure(error, name)
  }
}
