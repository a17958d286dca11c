/** A process in the grader's sandbox cannot start a bundler, so it asks its parent for the Rafts that a suite needs. */

/** `bundle` is set only in the sandbox, by `worker.ts`. It takes the name under which a kit stores the same Raft. */
export const parentBundler: { bundle?: (name: string) => Promise<string> } = {}
