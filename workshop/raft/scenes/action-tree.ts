/** The lab's undo history, which is a tree of the sequences of actions that the reader has tried. */
import type { SceneAction } from "./scene-action.ts"
import { formatAction } from "./notation.ts"

export type Branch = readonly SceneAction[]

/** All sequences of actions that the reader has tried. Continuing from the middle of a branch creates a new branch. */
export interface ActionTree {
  readonly branches: readonly Branch[]
  readonly current: number
  /** How many actions of the current branch have been played. */
  readonly at: number
}

export function createTree(actions: Branch, at = actions.length): ActionTree {
  return { branches: [actions], current: 0, at }
}

export function currentBranch({ branches, current }: ActionTree): Branch {
  return branches[current] ?? []
}

/**
 * Adds an action after the current step. If a branch already continues with that action, switches to that branch
 * instead.
 */
export function addAction(tree: ActionTree, action: SceneAction): ActionTree {
  const { branches, current, at } = tree
  const branch = currentBranch(tree)
  const actions = [...branch.slice(0, at), action]

  const existing = [branch, ...branches].find((other) => countSharedActions(other, actions) === actions.length)
  if (existing) return { branches, current: branches.indexOf(existing), at: at + 1 }
  if (at === branch.length) return { branches: branches.with(current, actions), current, at: at + 1 }
  return { branches: [...branches, actions], current: branches.length, at: at + 1 }
}

/** Returns how many actions two branches have in common before they differ. */
export const countSharedActions = (a: Branch, b: Branch): number =>
  commonPrefixLength(a.map(formatAction), b.map(formatAction))

/** Returns the length of the common prefix of two lists. */
export function commonPrefixLength<T>(a: readonly T[], b: readonly T[]): number {
  let same = 0
  while (same < a.length && same < b.length && a[same] === b[same]) same++
  return same
}
