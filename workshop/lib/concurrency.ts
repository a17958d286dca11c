/**
 * Drains `list`, running `concurrency` calls to `work` at a time. `work` may add items. Errors are rethrown once all
 * workers finish.
 */
export async function inParallel<T>(list: T[], concurrency: number, work: (item: T) => Promise<void>): Promise<void> {
  const worker = async (): Promise<void> => {
    for (let item = list.shift(); item !== undefined; item = list.shift()) await work(item)
  }

  const results = await Promise.allSettled(Array.from({ length: concurrency }, worker))
  for (const result of results) if (result.status === "rejected") throw result.reason
}

/** Runs asynchronous functions one at a time, in call order, even if one fails. */
export function createQueue(): <T>(work: () => Promise<T>) => Promise<T> {
  let last: Promise<unknown> = Promise.resolve()
  return (work) => {
    const result = last.then(work)
    last = result.catch(() => undefined)
    return result
  }
}
