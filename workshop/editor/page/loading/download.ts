/** Downloads one of the files that the workers need. */
import { SilenceAlarm } from "../../../test-runner/process/browser/silence-alarm.ts"
import type { WorkerFile } from "../../build/editor-files.ts"
import { data } from "../data.ts"
import { WrongAnswer } from "../../download-problems.ts"

/** A connection that has been lost often just stays silent. */
const maxSilenceMs = 30_000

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

    // An error page, or the login page of a wireless network.
    if (status !== 200 || !body || headers.get("content-type")?.includes("html")) throw new WrongAnswer(name, status)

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
