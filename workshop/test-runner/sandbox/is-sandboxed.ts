/** Whether this process runs in the grader's sandbox, which uses Node's permission model. */
export const isSandboxed = "permission" in process
