/** Checks that the book's HTTP server gives away no other files of the repository. */
import { get, type IncomingMessage } from "node:http"
import { expect } from "vitest"

/**
 * Returns the status code of a GET request. Unlike `fetch`, this does not normalize the path, and allows any Host
 * header.
 */
async function statusOf(address: string, path: string, headers = {}): Promise<number | undefined> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(address, { path, headers }, resolve).on("error", reject)
  })
  return response.resume().statusCode
}

const pathTraversals = [
  "/",
  "/../../",
  "/lab/../",
  "/%2e%2e/%2e%2e/",
  "/..%2f..%2f",
  "/..\\..\\",
  "/@fs/",
  "/docs/source/",
  "/%/",
]

/** Checks that a book's server has a front page, but not for other hosts, and none of these files of its repository. */
export async function expectOnlyBookServed(address: string, files: readonly string[]): Promise<void> {
  expect(new URL(address).hostname).toBe("127.0.0.1")
  expect(await statusOf(address, "/")).toBe(200)
  expect(await statusOf(address, "/", { host: "elsewhere.example" })).toBe(403)

  for (const file of files) {
    for (const way of pathTraversals) expect(await statusOf(address, way + file), way + file).toBe(404)
  }
}
