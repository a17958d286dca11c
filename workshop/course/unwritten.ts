/**
 * Whether this is the error that a skeleton throws. It is recognized by its name, because every bundle has its own copy
 * of the class, and `instanceof` would fail.
 */
export const isUnwritten = (error: unknown): error is Error & { readonly name: "NotImplemented" } =>
  error instanceof Error && error.name === "NotImplemented"
