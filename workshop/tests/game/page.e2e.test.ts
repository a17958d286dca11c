/** The game's page as the built site has it, in a browser the size of a phone. */
import { extname } from "node:path"
import { gzipSync } from "node:zlib"
import type { Browser, BrowserContextOptions, Page } from "playwright-core"
import { afterAll, beforeAll, expect, test } from "vitest"
import type { Files } from "../../lib/files.ts"
import { lessons } from "../../game/guide.ts"
import { levels } from "../../game/levels/index.ts"
import { formatMove, parseMoves, serversIn } from "../../game/moves.ts"
import { gameFiles } from "../../game/server.ts"
import { staticLabFiles } from "../../lab/lab-files.ts"
import { accessibilityProblems, hasBrowser, inBrowser, launchBrowser } from "../helpers/browser.ts"
import { patience } from "../helpers/clone.ts"

let browser: Browser
let files: Files

beforeAll(async () => {
  const game = [...(await gameFiles({ isSite: true }))].map(([name, file]) => [`lab/${name}`, file] as const)
  files = new Map([...(await staticLabFiles()), ...game])
  if (hasBrowser) browser = await launchBrowser()
})
afterAll(async () => {
  if (hasBrowser) await browser.close()
})

const types: Readonly<Record<string, string>> = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css" }

async function open(hash: string, options: BrowserContextOptions = {}): Promise<Page> {
  const phone = { viewport: { width: 390, height: 700 }, hasTouch: true, reducedMotion: "reduce" } as const
  const page = await browser.newPage({ ...phone, ...options })
  page.setDefaultTimeout(patience)
  await page.route("http://site.example/**", (route) => {
    const path = new URL(route.request().url()).pathname.slice(1)
    return route.fulfill({
      body: Buffer.from(files.get(path) ?? ""),
      contentType: types[extname(path)] ?? "font/woff2",
    })
  })
  await page.goto(`http://site.example/lab/play.html${hash}`)
  return page
}

const says = (page: Page, text: string | RegExp): Promise<void> => page.getByText(text).first().waitFor()

/** Taps the server of each move, and then the move. */
async function tapMoves(page: Page, moves: string): Promise<void> {
  for (const move of parseMoves(moves)) {
    const [server] = serversIn(move)
    const address = page.url()
    if (server !== undefined) await page.locator(`#server-${server}`).tap()
    await page.locator(`[data-move="${formatMove(move)}"]`).tap()
    await page.waitForURL((url) => url.href !== address)
  }
}

const isTooWide = (page: Page): Promise<unknown> => page.evaluate("document.documentElement.scrollWidth > innerWidth")

inBrowser("a newcomer can tap through the guided round and all levels to the ending", async () => {
  const page = await open("")
  await tapMoves(page, lessons.map(({ move }) => move).join(";"))
  await page.getByRole("link", { name: "Break it" }).tap()
  for (const { title, solution, claims, rule } of levels) {
    await page.getByRole("heading", { name: title }).waitFor()
    if (solution === null) {
      await page.locator("#claim").tap()
      await page.getByRole("button", { name: claims?.find(({ isRight }) => isRight)?.reason ?? "" }).tap()
    } else {
      await tapMoves(page, solution)
      await page.locator("#real").tap()
      await says(page, "Real Raft holds.")
    }
    await says(page, `The rule: ${rule.name}`)
    expect(await isTooWide(page)).toBe(false)
    await page.locator("#onward").tap()
  }
  await says(page, `You have won all ${levels.length} levels, with ${levels.length} stars`)
  expect(await page.getByRole("link", { name: "eleven projects" }).getAttribute("href")).toBe("../#the-projects")
})

inBrowser("a level can be won by keyboard, and its messages travel", async () => {
  const page = await open("#1", { reducedMotion: "no-preference", hasTouch: false })
  await page.evaluate(`window.flights = []
    new MutationObserver((changes) => changes.forEach(({ addedNodes }) => addedNodes.forEach((each) => flights.push(each.textContent))))
      .observe(document.getElementById("table"), { childList: true })`)
  const focusIs = (id: string): Promise<void> => page.locator(`#${id}:focus`).waitFor()
  await page.locator("#server-n1").waitFor()
  await page.keyboard.press("1")
  await focusIs("move-write-to-n1")
  await page.keyboard.press("Enter")
  await says(page, "was told “saved” for A")
  expect(await page.evaluate("flights")).toEqual(["↓ Write A", "↑ Saved: A"])
  await page.keyboard.press("2")
  await focusIs("move-elect-n2-with-n1")
  await page.keyboard.press("Tab")
  await page.keyboard.press("Enter")
  await focusIs("real")
})

inBrowser(
  "a game survives a reload, opens in the lab, and is not a win for somebody who only gets its link",
  async () => {
    const page = await open("#anyone-can-lead")
    await tapMoves(page, "write to n1; n1 copies to n2")
    await page.reload()
    await tapMoves(page, "elect n3 with n2")
    expect(page.url()).toMatch(/#anyone-can-lead\/write-to-n1\+n1-copies-to-n2\+elect-n3-with-n2$/)
    const friend = await open(new URL(page.url()).hash)
    await says(friend, "You broke it.")
    expect(await friend.evaluate("localStorage.length")).toBe(0)
    await friend.getByRole("link", { name: "Open in the lab" }).tap()
    await says(friend, /planted bug: does not check the candidate's log/)
    await friend.keyboard.press("End")
    await says(friend, "✘ Leader Completeness")
  },
)

inBrowser(
  "a wrong claim costs the star, hints end in the next move, and a damaged link still opens its level",
  async () => {
    const page = await open("#yes-to-what/nonsense")
    await says(page, "“nonsense” is not a move")
    await page.locator("#claim").tap()
    await page.locator("#claim-0").tap()
    await says(page, "costs this level's star")
    for (const n of [1, 2, 3]) {
      await page.locator("#hint").tap()
      await says(page, `Hint ${n}:`)
    }
    for (const left of [4, 3, 2, 1]) {
      await page.locator("#hint").tap()
      await says(page, left === 1 ? "It wins." : `in ${left} moves`)
      await page.locator("#dock .next").tap()
    }
    await says(page, "No star")
  },
)

inBrowser.for(["light", "dark"] as const)("the screens are accessible in %s", async (colorScheme) => {
  const page = await open("#levels", { colorScheme })
  const screens = [
    ["levels", "Late messages"],
    ["guide/4", "n2 refuses"],
    ["12/write-to-n1+n1-copies-to-n2-hold-request", "You hold back"],
    ["1/write-to-n1+elect-n2-with-n3", "You broke it."],
  ] as const
  for (const [hash, text] of screens) {
    await page.goto(`http://site.example/lab/play.html#${hash}`)
    await says(page, text)
    expect(await accessibilityProblems(page)).toEqual([])
  }
})

test("each level loads at most 300 kB, compressed", () => {
  const sizeOf = (name: string): number => gzipSync(files.get(`lab/${name}`) ?? "").length
  const page = ["play.html", "game.js", "game.css", "inter.woff2"].map(sizeOf).reduce((a, b) => a + b)
  for (const { raft, real } of levels)
    expect(page + sizeOf(`raft-${raft}.js`) + sizeOf(`raft-${real}.js`)).toBeLessThan(300_000)
})
