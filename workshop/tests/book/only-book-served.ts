import { get, type IncomingMessage } from "node:http"
import { expect } from "vitest"

/** Unlike `fetch`, this sends the path as it is, and any host name. */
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
