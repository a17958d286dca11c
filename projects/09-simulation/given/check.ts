// Provided. Rejects invalid options before the simulation starts. Each `require…` function throws a RangeError that
// begins with `name`, which is what the caller calls the option.

import type { ServerId } from "../../03-planning/contract.ts"
import type { Distribution, Fault, FaultPlan, Link, Millis, Workload } from "../contract.ts"

/** Accepts an integer that is not below `least`. */
export function requireNatural(name: string, value: number, least = 0): void {
  if (Number.isSafeInteger(value) && value >= least) return
  refuse(name, least === 0 ? "a natural number" : `an integer of at least ${String(least)}`, value)
}

/** Accepts a finite number that is not negative. */
export function requireTime(name: string, value: Millis): void {
  if (!isTime(value)) refuse(name, "a non-negative number", value)
}

/** Accepts a finite number above 0. */
export function requirePositive(name: string, value: number): void {
  if (!isTime(value) || value === 0) refuse(name, "a positive number", value)
}

/** Accepts a number from 0 to 1, both included. */
export function requireProbability(name: string, value: number): void {
  if (!isProbability(value)) refuse(name, "a probability between 0 and 1", value)
}

/** Accepts a distribution whose times are not negative and are in ascending order. */
export function requireDistribution(name: string, distribution: Distribution): void {
  const what = wrongWith(distribution)
  if (what !== null) throw new RangeError(`${name}: ${what}`)
}

/** Describes the invalid field, or returns null. Must be fast, because it is called for every sample. */
function wrongWith(distribution: Distribution): string | null {
  switch (distribution.kind) {
    case "constant":
      return isTime(distribution.ms) ? null : "ms must be a non-negative number"
    case "uniform": {
      const { from, to } = distribution
      if (!isTime(from)) return "from must be a non-negative number"
      return isTime(to) && from <= to ? null : "to must be a number greater than or equal to from"
    }
    case "quantiles":
      return wrongWithPoints(distribution.points)
  }
}

function wrongWithPoints(points: readonly (readonly [fraction: number, ms: Millis])[]): string | null {
  if (points[0]?.[0] !== 0) return "points must start with the fraction 0"
  if (points.at(-1)?.[0] !== 1) return "points must end with the fraction 1"

  let fractionBefore = 0
  let msBefore = 0
  for (const [fraction, ms] of points) {
    if (!isTime(ms)) return "the times in points must be non-negative numbers"
    if (!(fraction >= fractionBefore && ms >= msBefore)) return "the fractions and times in points must never decrease"
    fractionBefore = fraction
    msBefore = ms
  }
  return null
}

/**
 * Rejects a distribution that always yields 0, because the simulation could then loop forever without time advancing.
 */
export function requireLasting(name: string, distribution: Distribution): void {
  requireDistribution(name, distribution)
  if (longest(distribution) === 0) throw new RangeError(`${name} must not always be 0`)
}

function longest(distribution: Distribution): Millis {
  switch (distribution.kind) {
    case "constant":
      return distribution.ms
    case "uniform":
      return distribution.to
    case "quantiles":
      return distribution.points.at(-1)?.[1] ?? 0
  }
}

/** @param name  a prefix for the name of the invalid field, such as `network.`; may be empty */
export function requireLink(name: string, { latency, loss, duplicate, reorder }: Link): void {
  requireDistribution(`${name}latency`, latency)
  requireProbability(`${name}loss`, loss)
  requireProbability(`${name}duplicate`, duplicate)
  requireProbability(`${name}reorder`, reorder)
}

/** @param name  a prefix for the name of the invalid field, such as `faults.`; may be empty */
export function requireFaultPlan(name: string, { from, until, perMinute, lasting }: FaultPlan): void {
  requireTime(`${name}from`, from)
  requireTime(`${name}until`, until)
  if (until < from) refuse(`${name}until`, "greater than or equal to from", until)
  for (const [kind, rate] of Object.entries(perMinute)) requireTime(`${name}perMinute.${kind}`, rate)
  requireDistribution(`${name}lasting`, lasting)
}

/** Accepts a fault that has valid times and names only these servers. */
export function requireFault(name: string, fault: Fault, servers: readonly ServerId[]): void {
  requireTime(`${name}.at`, fault.at)
  requireTime(`${name}.for`, fault.for)

  for (const server of serversOf(fault)) {
    if (!servers.includes(server)) throw new RangeError(`${name}: unknown server ${server}`)
  }

  if (fault.kind === "slowDisk") requireDistribution(`${name}.extra`, fault.extra)
  if (fault.kind === "drift") requirePositive(`${name}.rate`, fault.rate)
}

function serversOf(fault: Fault): readonly ServerId[] {
  switch (fault.kind) {
    case "partition":
      return fault.inside
    case "oneWay":
      return [...fault.from, ...fault.to]
    case "pause":
    case "crash":
    case "slowDisk":
    case "drift":
      return [fault.server]
  }
}

/** Accepts a workload with at least one key and one kind of request. */
export function requireWorkload(name: string, workload: Workload): void {
  requireNatural(`${name}.clients`, workload.clients)
  requireNatural(`${name}.keys`, workload.keys, 1)

  const { read, write, cas } = workload.mix
  for (const [type, weight] of Object.entries({ read, write, cas })) requireTime(`${name}.mix.${type}`, weight)
  requirePositive(`${name}.mix`, read + write + cas)

  requireLasting(`${name}.think`, workload.think)
  requirePositive(`${name}.timeoutMs`, workload.timeoutMs)
  requireTime(`${name}.until`, workload.until)
}

function isTime(value: number): boolean {
  return Number.isFinite(value) && value >= 0
}

function isProbability(value: number): boolean {
  return value >= 0 && value <= 1
}

function refuse(name: string, expected: string, got: number): never {
  throw new RangeError(`${name} must be ${expected}, not ${String(got)}`)
}
