/** Tests of `AsyncQueue`, a queue whose `shift` waits until there is an item. */
import { awaiting, test, group, assertTrue, assertThrows, assertRejects, assertEqual, show, turn } from "#suite"
import { project } from "./support/project.ts"

/** Whether the promise has resolved by the time all pending callbacks have run. A rejection fails the test. */
const isSettled = (promise: Promise<unknown>): Promise<boolean> =>
  Promise.race([promise.then(() => true), turn().then(() => false)])

/** Takes `count` items, one after another. */
async function take<T>(queue: InstanceType<typeof project.AsyncQueue<T>>, count: number): Promise<readonly T[]> {
  const got: T[] = []
  while (got.length < count) got.push(await queue.shift())
  return got
}

/** Takes items in a loop until the queue is closed and empty. */
async function drain<T>(queue: AsyncIterable<T>, got: T[]): Promise<void> {
  for await (const item of queue) got.push(item)
}

const formatItems = (items: readonly unknown[]): string => items.map((item) => show(item)).join(", ")

const upTo = (n: number): readonly number[] => Array.from({ length: n }, (_, i) => i)

/** Sorts numbers. A faulty queue may return other values, which must not make the comparison throw. */
const sorted = (items: readonly number[]): readonly number[] =>
  items.toSorted((a, b) => (typeof a === "number" && typeof b === "number" ? a - b : 0))

/**
 * Makes a series of calls (`push`, `shift` or `close`) on a new queue. Returns what each `shift` should yield
 * (`expected`) and what it has yielded (`got`). `got` is filled in later, as the promises settle.
 */
function play(calls: readonly string[]) {
  const queue = new project.AsyncQueue<number>()
  const got: unknown[] = []
  const done: string[] = []
  let pushed = 0
  let isClosed = false

  for (const call of calls) {
    done.push(call === "push" ? `push ${pushed}` : call)
    if (call === "close") {
      queue.close()
      isClosed = true
    } else if (call === "shift") {
      const at = got.length
      got.push("nothing yet")
      queue.shift().then(
        (item) => (got[at] = item),
        () => (got[at] = "a rejection"),
      )
    } else if (isClosed) {
      assertThrows(() => queue.push(pushed), { name: "QueueClosed" }, done.join(", "))
    } else {
      queue.push(pushed)
      pushed++
    }

    // A waiting call may take its item a little later, so `size` is certain only if no call has had to wait.
    if (got.length === 0) assertEqual(queue.size, pushed, `${done.join(", ")}: size`)
  }

  const withoutItem = isClosed ? "a rejection" : "nothing yet"
  const expected = got.map((_, i) => (i < pushed ? i : withoutItem))
  return { got, expected, scenario: done.join(", ") }
}

group("1d", "An asynchronous queue", () => {
  test("1d.1", "items are shifted in the order they were pushed", { rules: [11] }, async () => {
    const queue = new project.AsyncQueue<string>()
    for (const item of ["a", "b", "c"]) queue.push(item)
    assertEqual(queue.size, 3, "size after three pushes")
    assertEqual(await take(queue, 3), ["a", "b", "c"], "push a, b, c; shift three times")
    assertEqual(queue.size, 0, "size after three shifts")
  })

  test("1d.2", "`shift` waits for an item", { rules: [11, 12] }, async () => {
    const queue = new project.AsyncQueue<number>()
    const item = queue.shift()
    assertEqual(
      await isSettled(item),
      false,
      "shift on an empty queue, nothing pushed yet: whether the promise is settled",
    )
    assertEqual(queue.size, 0, "size while a call to shift is waiting")

    queue.push(7)
    assertEqual(await item, 7, "shift on an empty queue, then push 7")
    assertEqual(queue.size, 0, "size afterwards: the item went to the waiting call")
  })

  test("1d.3", "the longest-waiting `shift` call gets the next item", { rules: [13] }, async () => {
    const queue = new project.AsyncQueue<number>()
    const waiting = [queue.shift(), queue.shift(), queue.shift()]
    for (const item of [1, 2, 3]) queue.push(item)
    assertEqual(await Promise.all(waiting), [1, 2, 3], "three shifts, then push 1, 2, 3: what each shift returns")
  })

  test("1d.4", "any value can be an item, even undefined, null, 0 or false", { rules: [11, 12] }, async () => {
    const queue = new project.AsyncQueue<unknown>()
    const items = [undefined, null, 0, false, ""]
    for (const item of items) queue.push(item)
    assertEqual(queue.size, 5, "size after pushing undefined, null, 0, false and the empty string")

    for (const item of items) {
      const shifted = queue.shift()
      const scenario = `push ${formatItems(items)}; shift until ${show(item)} is next`
      assertTrue(await isSettled(shifted), { scenario, expected: show(item), got: "nothing: shift is still waiting" })
      assertEqual(await shifted, item, scenario)
    }
  })

  test(
    "1d.5",
    "with 10 consumers and 1,000 items, each item is taken once and in order",
    { rules: [11, 14] },
    async () => {
      const queue = new project.AsyncQueue<number>()
      const takers = Array.from({ length: 10 }, () => take(queue, 100))
      for (let i = 0; i < 1000; i++) {
        queue.push(i)
        if (i % 7 === 0) await Promise.resolve()
      }

      const got = await Promise.all(takers)
      for (const items of got) {
        assertEqual(items, sorted(items), "ten consumers take a hundred items each: one consumer's items")
      }
      assertEqual(sorted(got.flat()), upTo(1000), "ten consumers take a hundred items each: all items taken")

      for (const item of upTo(1500)) queue.push(item)
      assertEqual(await take(queue, 1500), upTo(1500), "then 1,500 items are pushed before any is taken: the items")
    },
  )

  test("1d.6", "items left in the queue can still be taken after `close`", { rules: [15] }, async () => {
    const queue = new project.AsyncQueue<string>()
    queue.push("a")
    queue.push("b")
    queue.close()
    assertEqual(await take(queue, 2), ["a", "b"], "push a, b; close; shift twice")
    await assertRejects(queue.shift(), { name: "QueueClosed" }, "push a, b; close; shift a third time")
  })

  test("1d.7", "`close` rejects pending `shift` calls", { rules: [15] }, async () => {
    const queue = new project.AsyncQueue<string>()
    const waiting = [queue.shift(), queue.shift()]
    const refused = waiting.map((shift) =>
      assertRejects(shift, { name: "QueueClosed" }, "two shifts on an empty queue, then close"),
    )
    queue.close()
    await Promise.all(refused)
  })

  test("1d.8", "`push` after `close` throws; closing twice is harmless", { rules: [15] }, () => {
    const queue = new project.AsyncQueue<string>()
    queue.close()
    queue.close()
    const push = () => {
      queue.push("late")
    }
    assertThrows(push, { name: "QueueClosed" }, "push after close")
  })

  test(
    "1d.9",
    "`for await` takes every item and ends when the queue is closed and empty",
    { rules: [42] },
    async () => {
      const queue = new project.AsyncQueue<number>()
      const got: number[] = []

      queue.push(1)
      const loop = drain(queue, got)
      queue.push(2)
      await turn()
      queue.push(3)
      queue.close()
      await loop
      assertEqual(got, [1, 2, 3], "push 1, start a loop, push 2, wait, push 3, close")
    },
  )

  test(
    "1d.10",
    "with two loops over one queue, each item goes to exactly one of them",
    { rules: [14, 42] },
    async () => {
      const queue = new project.AsyncQueue<number>()
      const got: number[] = []
      const loops = [drain(queue, got), drain(queue, got)]
      for (let i = 0; i < 20; i++) queue.push(i)
      queue.close()
      await Promise.all(loops)
      assertEqual(sorted(got), upTo(20), "two loops over a queue that receives 20 items")
    },
  )

  test("1d.11", "leaving a loop early does not lose an item or close the queue", { rules: [42] }, async () => {
    const queue = new project.AsyncQueue<number>()
    for (const item of [1, 2, 3]) queue.push(item)
    for await (const item of queue) {
      assertEqual(item, 1, "the first iteration of a loop over 1, 2, 3")
      break
    }
    assertEqual(queue.size, 2, "size after `break` in the first iteration")

    queue.push(4)
    assertEqual(await take(queue, 3), [2, 3, 4], "`break`, push 4, then three shifts")
  })

  test("1d.12", "a waiting loop ends when the queue is closed", { rules: [15, 42] }, async () => {
    const queue = new project.AsyncQueue<number>()
    const got: number[] = []
    const loop = drain(queue, got)
    await turn()
    queue.close()
    await awaiting("a loop over an empty queue to end, after close", loop)
    assertEqual(got, [], "a loop over an empty queue, then close: the items")
  })

  test("1d.13", "a loop also takes undefined, null, 0 and false", { rules: [11, 42] }, async () => {
    const queue = new project.AsyncQueue<unknown>()
    const items = [undefined, null, 0, false, "last"]
    const got: unknown[] = []
    const loop = drain(queue, got)
    for (const item of items) queue.push(item)
    queue.close()
    await loop
    assertEqual(got, items, `start a loop; push ${formatItems(items)}; close`)
  })

  test(
    "1d.14",
    "every order of four calls of `push`, `shift` and `close` works",
    { rules: [11, 12, 13, 14, 15] },
    async () => {
      let orders: readonly (readonly string[])[] = [[]]
      for (let i = 0; i < 4; i++) {
        orders = orders.flatMap((order) => ["push", "shift", "close"].map((call) => [...order, call]))
      }

      const runs = orders.map(play)
      await turn()
      for (const { got, expected, scenario } of runs) {
        assertEqual(got, expected, `${scenario}: what each shift has returned`)
      }
    },
  )

  test("1d.15", "1,100 calls of `shift` may wait at once", { rules: [13, 14] }, async () => {
    const queue = new project.AsyncQueue<number>()
    const waiting = Promise.all(upTo(1_100).map(() => queue.shift()))
    for (const item of upTo(1_100)) queue.push(item)
    assertEqual(await waiting, upTo(1_100), "1,100 shifts, then 1,100 pushes: what each shift returns")
  })
})
