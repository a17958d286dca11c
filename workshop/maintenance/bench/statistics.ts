/** Measures and prints the figures of the benchmarks. */
import { print } from "../../lib/text/output.ts"

/** Returns the median. If the number of values is even, returns the larger of the two middle values. */
export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b)
  return sorted[Math.floor(values.length / 2)] ?? Number.NaN
}

/** More than three digits would only show noise. */
const formatNumber = (n: number): string => n.toLocaleString("en-US", { maximumSignificantDigits: 3 })

/** Formats the median and range of the given measurements. */
export function formatMeasurements(unit: string, values: readonly number[]): string {
  const range = `${formatNumber(Math.min(...values))} to ${formatNumber(Math.max(...values))}`
  return `${formatNumber(median(values))} ${unit} (${range})`
}

export function printMeasurements(label: string, unit: string, values: readonly number[]): void {
  print(`${label}: ${formatMeasurements(unit, values)}`)
}

/** Measures the CPU time used by `work`, in seconds. */
export function timed<T>(work: () => T): { readonly result: T; readonly seconds: number } {
  const before = process.cpuUsage()
  const result = work()
  const { user, system } = process.cpuUsage(before)
  return { result, seconds: (user + system) / 1e6 }
}
