/** Downloads one of the files that the workers need. */
import { SilenceAlarm } from "../../../test-runner/process/browser/silence-alarm.ts"
import type { WorkerFile } from "../../build/editor-files.ts"
import { data } from "../data.ts"

/** A connection that has been lost often just stays silent. */
const maxSilenceMs = 30_000

/** The server has answered that it lacks a file. The site was probably replaced after this page had been opened. */
export class MissingFile extends Error {}

/**
 * @param onProgress  gets the number of bytes so far, counted after the server's compression has been undone
 * @throws Error if the file has not arrived whole
 */
export async function download(name: WorkerFile, onProgress: (bytes: number) => void): Promise<Blob> {
  const request = new AbortController()
  const alarm = new SilenceAlarm(maxSilenceMs, () => request.abort())

  try {
    // The lesson loads at the same time, and is needed first.
    const { status, headers, body } = await fetch(`${data.workerFolder}/${name}`, {
      signal: request.signal,
      priority: "low",
    })
    if (status === 404 || !body) throw new MissingFile(name)

    // An error page, or the login page of a wireless network.
    if (status !== 200 || headers.get("content-type")?.includes("html")) throw new Error(`this is not ${name}`)

    const reader = body.getReader()
    const chunks: BlobPart[] = []
    let bytes = 0
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      chunks.push(chunk.value)
      bytes += chunk.value.length
      alarm.restart(maxSilenceMs)
      onProgress(bytes)
    }

    return new Blob(chunks, { type: name.endsWith(".js") ? "text/javascript" : "application/wasm" })
  } finally {
    alarm.cancel()
  }
}
