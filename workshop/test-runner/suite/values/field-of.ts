/** Reads a field of something that the student's code has made, and that may not be an object at all. */
export function fieldOf(value: unknown, field: string): unknown {
  return typeof value === "object" && value !== null ? Reflect.get(value, field) : undefined
}
