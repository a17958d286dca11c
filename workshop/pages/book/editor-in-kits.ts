/** A kit has this file as its `editor.ts`. It has no editor, because the editor contains the suites. */
export const findInEditor = (_path: string): Promise<undefined> => Promise.resolve(undefined)
