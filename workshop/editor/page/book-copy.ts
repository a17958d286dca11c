/**
 * Keeps the browser's storage in step with the copy that `workshop book` has (see `book/editor-work.ts`), so that the
 * work is there on any port. Of two versions of a file, the one that was changed later wins.
 */
import type { WorkAnswer, WorkItem, WorkRequest } from "../../book/editor-work.ts"
import { messageOf, post } from "../../web/page/common.ts"
import { storedItems, storeItem } from "./work.ts"

const lastSyncKey = "raft-workshop-synced-at"
const changeKey = (path: string): string => `raft-workshop-changed-at:${path}`

const changedAt = (path: string): number => Number(localStorage.getItem(changeKey(path)) ?? 0)

/** @returns `null` if the server keeps no copy */
async function ask(offer?: WorkRequest["offer"]): Promise<WorkAnswer | null> {
  const request: WorkRequest = { kind: "editor's work", offer }
  return (await post(request)) as WorkAnswer | null
}

export class BookCopy {
  /** Called after each exchange with the server, with anything that the student should know. */
  onSynced: (notice: string | undefined) => void = () => undefined
  #isSyncing = false
  #isDue = false
  #hasFailed = false

  /** Records that this tab has changed a file, and sends it. */
  onStored(path: string): void {
    localStorage.setItem(changeKey(path), String(Math.max(Date.now(), changedAt(path) + 1)))
    void this.sync()
  }

  /** If an exchange is in progress, another one follows it. */
  async sync(): Promise<void> {
    this.#isDue = true
    if (this.#isSyncing) return

    this.#isSyncing = true
    while (this.#isDue) {
      this.#isDue = false
      this.onSynced(await this.exchange())
    }
    this.#isSyncing = false
  }

  /** @returns what the student should know, if anything. They are told of a stopped server only once */
  async exchange(): Promise<string | undefined> {
    const hadFailed = this.#hasFailed
    try {
      const notice = await exchangeItems()
      this.#hasFailed = false
      return notice
    } catch (error) {
      this.#hasFailed = true
      return hadFailed ? undefined : describeFailure(error)
    }
  }
}

/** @returns a notice, if a version of a file has been set aside */
async function exchangeItems(): Promise<string | undefined> {
  let answer = storedItems() ? await ask() : null
  if (!answer) return undefined

  const startedAt = Date.now()
  const lastSyncAt = Number(localStorage.getItem(lastSyncKey) ?? -1)
  const local = new Map([...(storedItems() ?? [])].map(([path, text]) => [path, { text, changedAt: changedAt(path) }]))
  const backups: string[] = []

  for (const [path, item] of local) {
    if (isSame(item, answer.items[path])) continue

    answer = (await ask({ path, item, lastSyncAt })) ?? answer
    if (answer.backup !== undefined) backups.push(answer.backup)
  }

  for (const [path, item] of Object.entries(answer.items)) {
    const isChangedMeanwhile = changedAt(path) !== (local.get(path)?.changedAt ?? 0)
    if (isChangedMeanwhile || isSame(item, local.get(path))) continue

    storeItem(path, item.text)
    localStorage.setItem(changeKey(path), String(item.changedAt))
  }
  localStorage.setItem(lastSyncKey, String(startedAt))

  if (backups.length === 0) return undefined
  return `This browser and the book had different versions of your code. The older one is kept in ${backups.join(", ")}.`
}

const isSame = (a: WorkItem, b: WorkItem | undefined): boolean => a.text === b?.text && a.changedAt === b.changedAt

const describeFailure = (error: unknown): string =>
  `What you change now is stored only in this browser, for the address ${location.host}. ${messageOf(error)}`
