/** Tests which Host and Origin headers the pages' HTTP server accepts, with and without `--allow-host`. */
import { get } from "node:http"
import { text } from "node:stream/consumers"
import { describe, expect, onTestFinished, test } from "vitest"
import { serve, type ListenOptions } from "../../web/http-server.ts"

describe("a page behind a forwarded port", () => {
  async function fetchPage(listenOptions: ListenOptions, headers: Readonly<Record<string, string>>): Promise<string> {
    const after = (cleanUp: () => unknown): void => {
      onTestFinished(() => {
        cleanUp()
      })
    }
    const { address } = await serve(after, {
      files: new Map([["index.html", "the page"]]),
      listenOptions,
      preferredPort: 0,
    })

    return await new Promise((resolve, reject) => {
      const request = get(address, { headers }, (response) => resolve(text(response)))
      request.on("error", reject)
    })
  }

  const allowed = { allowHost: ["lab.example"] }

  test.each([
    [{}, { host: "localhost:9000", origin: "http://localhost:9000" }, "the page"],
    [{}, { host: "lab.example" }, "--allow-host lab.example"],
    [{}, { host: "localhost:8020", origin: "https://lab.example" }, "--allow-host lab.example"],
    [{}, { host: "localhost:8020", origin: "http://localhost:3000" }, "http://localhost:3000"],
    [{}, { host: "localhost:8020", origin: "null" }, "--allow-host null"],
    [allowed, { host: "lab.example", origin: "https://lab.example" }, "the page"],
    [allowed, { host: "localhost:8020", origin: "https://lab.example" }, "the page"],
    [allowed, { host: "lab.example", origin: "https://elsewhere.example" }, "--allow-host elsewhere.example"],
    [allowed, { host: "lab.example.elsewhere.example" }, "--allow-host lab.example.elsewhere.example"],
  ])("with %j, %j gets %j", async (listenOptions, headers, reply) => {
    expect(await fetchPage(listenOptions, headers)).toContain(reply)
  })
})
