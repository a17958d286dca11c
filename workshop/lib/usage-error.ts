/** An error that is printed without a stack trace and results in exit code 2. */
export class UsageError extends Error {
  override readonly name: string = "UsageError"
  readonly exitCode: number = 2
}
