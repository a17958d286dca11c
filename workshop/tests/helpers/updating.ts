import { expect } from "vitest"

/** Whether Vitest has the option `-u`, with which a test rewrites a generated file that is out of date. */
export const isUpdating = (): boolean => expect.getState().snapshotState.snapshotUpdateState === "all"
