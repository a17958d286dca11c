/**
 * The editor's web worker. It runs the same code as the `workshop` command, on files in its memory: see `lib/host/`.
 * The page starts several, so that a long search does not hold up the tests.
 */
import * as z from "zod"
import { startCompiler } from "../../test-runner/compile/browser/compilers.ts"
import { provideSuites } from "../../test-runner/process/browser/processes.ts"
import { forgetStoppedLoop } from "../../lib/host/browser/loop-guards.ts"
import { providePackage } from "../../lib/host/browser/runtime.ts"
import { createQueue } from "../../lib/concurrency.ts"
import { messageOf } from "../../lib/text/style.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { findScene } from "../../raft/scenes/saved-scenes.ts"
import type { Progress, Task, TaskResults, WorkerReport, WorkerRequest } from "../protocol.ts"
import { answerPage } from "./answer-page.ts"
import { printCommand } from "./print-command.ts"
import { watchTests } from "./watch-tests.ts"
import { checkOut, savedSince } from "./working-copy.ts"

const report: (message: WorkerReport) => void = postMessage.bind(globalThis)

providePackage("zod", z) // the lab checks the shape of each step's result

// The page gives up on a worker that is blocked for long.
const heartbeatIntervalMs = 1_000
setInterval(() => report({ kind: "heartbeat" }), heartbeatIntervalMs)
report({ kind: "heartbeat" })

/** Tasks run one at a time, because they share the files. */
const enqueue = createQueue()
let latestWatch = new AbortController()

addEventListener("message", ({ data: request }: MessageEvent<WorkerRequest>) => {
  if (request.task.kind === "watch") {
    latestWatch.abort()
    latestWatch = new AbortController()
  }

  const { signal } = latestWatch
  void enqueue(() => handle(request, signal)).then(report)
})

async function handle({ id, task, tools, files }: WorkerRequest, signal: AbortSignal): Promise<WorkerReport> {
  try {
    await startCompiler(tools.compiler)
    provideSuites(tools.suites)
    checkOut(files)
    forgetStoppedLoop()

    const result = await perform(task, (progress) => report({ kind: "progress", id, progress }), signal)
    return { kind: "done", id, result, saved: savedSince(files) }
  } catch (error) {
    const isExpected = error instanceof UsageError
    return { kind: "failed", id, message: messageOf(error), isExpected }
  }
}

async function perform(
  task: Task,
  onProgress: (progress: Progress) => void,
  signal: AbortSignal,
): Promise<TaskResults[Task["kind"]]> {
  switch (task.kind) {
    case "watch":
      return await watchTests(task.project, onProgress, signal)
    case "print":
      return await printCommand(task, onProgress)
    case "scene":
      return findScene(task.name)
    case "page":
      return await answerPage(task.request, task.test)
  }
}
