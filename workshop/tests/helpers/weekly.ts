/**
 * Returns the options for a test that may be left to `npm run test:weekly`. That is for a costly test that repeats a
 * check on one more sample, such as a second screen size. One sample must always stay in CI.
 */
export const weeklyIf = (isRepetition: boolean): { tags: string[] } => ({ tags: isRepetition ? ["weekly"] : [] })
