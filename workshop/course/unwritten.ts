/**
 * Whether this is the error that a skeleton throws. Every bundle has its own copy of the class, so its name has to
 * tell.
 */
export const isUnwritten = (error: unknown): error is Error & { readonly name: "NotImplemented" } =>
  error instanceof Error && error.name === "NotImplemented"
