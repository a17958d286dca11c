import { print } from "../../lib/text/output.ts"

/** Returns the median. If the number of values is even, returns the larger of the two middle values. */
export function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN
}

/** Prints the median and range of the given measurements. */
export function report(what: string, unit: string, values: readonly number[]): void {
  const [middle, least, most] = [median(values), Math.min(...values), Math.max(...values)].map(
    (n) => n.toLocaleString("en-US", { maximumSignificantDigits: 3 }), // more digits would only show noise
  )
  print(`${what}: ${middle} ${unit} (${least} to ${most})`)
}

/** Measures the CPU time used by `work`, in seconds. */
export function timed<T>(work: () => T): { readonly result: T; readonly seconds: number } {
  const before = process.cpuUsage()
  const result = work()
  const { user, system } = process.cpuUsage(before)
  return { result, seconds: (user + system) / 1e6 }
}
