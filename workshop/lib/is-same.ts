/** Whether two values are the same as JSON, including the order of their keys. */
export const isSame = (a: unknown, b: unknown): boolean => a === b || JSON.stringify(a) === JSON.stringify(b)
