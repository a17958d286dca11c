/**
 * Recognizes a project's pages that are from an earlier release. `update` keeps a page on which a student has made
 * notes, but the tools cannot read such a page, and its rules may have other numbers. They use the original instead.
 */
import { exists, join, readText } from "#host/files"
import { root } from "../lib/root.ts"
import { skeletonOf } from "./skeletons.ts"

/** The markers that no page of release 5 has. The last is for a page that cites renumbered rules, but has no steps. */
const markers = [/^<!-- step\b/m, /^<!-- first step -->/m, /^<!-- rule numbers of release 6 -->/m]

/** Whether a page lacks a kind of marker that the course's own version of it has. */
export function isOutdatedPage(path: string, text: string): boolean {
  return markers.some((marker) => !marker.test(text) && marker.test(skeletonOf(path)))
}

const readOrEmpty = (path: string): string =>
  exists(join(root, path)) ? readText(join(root, path)).replaceAll("\r\n", "\n") : ""

/** Reads a page, or the course's own version if the page is outdated. */
export function readCurrentPage(path: string): string {
  const text = readOrEmpty(path)
  return isOutdatedPage(path, text) ? skeletonOf(path) : text
}

/** Tells a student where to read something: in their page, or in the book if their page does not have it. */
export function whereToRead(path: string, line?: number): string {
  if (!isOutdatedPage(path, readOrEmpty(path))) return line === undefined ? path : `${path}:${line}`

  const project = Number(/\d+/.exec(path)?.[0])
  return `npx workshop book ${project} (your ${path} is from an earlier release)`
}
