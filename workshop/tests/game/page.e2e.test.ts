/**
 * Tests the game's page, as the static website has it, in a browser. The window has the size of a phone unless a test
 * says otherwise.
 */
import { gzipSync } from "node:zlib"
import type { Browser, BrowserContextOptions, Page } from "playwright-core"
import { afterAll, beforeAll, expect, test } from "vitest"
import type { Files } from "../../lib/files.ts"
import { lessons } from "../../game/guide.ts"
import { findLevel, levels } from "../../game/levels/index.ts"
import { formatMove, formatMoves, moveTypeOf, parseMoves, serversIn, type Move } from "../../game/moves.ts"
import { gameFiles } from "../../game/backend.ts"
import { staticLabFiles } from "../../lab/lab-files.ts"
import {
  accessibilityProblems,
  hasBrowser,
  browserTest,
  laptop,
  launchBrowser,
  openFile,
  outOfSightScript,
  phone,
} from "../helpers/browser.ts"
import { frontPage, recordFlightsScript, smallestLabelScript } from "./page-scripts.ts"

let browser: Browser
let files: Files

beforeAll(async () => {
  const game = await gameFiles({ isStaticSite: true })
  const site = new Map(await staticLabFiles())
  for (const [name, file] of game) site.set(`lab/${name}`, file)
  site.set("front.html", frontPage)
  files = site

  if (hasBrowser) browser = await launchBrowser()
})

afterAll(async () => {
  if (hasBrowser) await browser.close()
})

const open = (hash: string, options: BrowserContextOptions = {}): Promise<Page> =>
  openFile(browser, files, `lab/play.html${hash}`, { viewport: phone, hasTouch: true, ...options })

const waitForText = (page: Page, text: string | RegExp): Promise<void> =>
  page.getByText(text).filter({ visible: true }).first().waitFor()

const waitForLeader = (page: Page, id: string): Promise<void> =>
  page.locator("#controls", { hasText: new RegExp(`${id} .*leader`) }).waitFor()

/** Taps the server of each move, and then the move. */
async function tapMoves(page: Page, moves: string): Promise<void> {
  for (const move of parseMoves(moves)) {
    const [server] = serversIn(move)
    const address = page.url()
    if (server !== undefined) await page.locator(`#server-${server}`).tap()
    await page.locator(`#move-${formatMove(move).replace(/\W+/g, "-")}`).tap()
    await page.waitForURL((url) => url.href !== address)
  }
}

/** Plays a level's solution. Its first moves come from the address, as long as they are of types that were tapped. */
async function win(page: Page, level: string, moves: readonly Move[], tapped: Set<string>): Promise<void> {
  const firstToTap = moves.findIndex((move, i) => !tapped.has(moveTypeOf(move)) || i === moves.length - 1)
  for (const move of moves) tapped.add(moveTypeOf(move))

  if (firstToTap > 0) {
    await page.locator("#undo").waitFor() // a level that is still loading would overwrite the address
    await page.goto(`http://site.example/lab/play.html#${level}/${formatMoves(moves.slice(0, firstToTap))}`)
    await page.locator("#rest details li").first().waitFor({ state: "attached" })
  }
  await tapMoves(page, formatMoves(moves.slice(firstToTap)))
}

const isTooWide = (page: Page): Promise<unknown> => page.evaluate("document.documentElement.scrollWidth > innerWidth")

browserTest("a newcomer can tap through the guided round and all levels to the ending", async () => {
  const page = await open("")
  await tapMoves(page, lessons.map(({ move }) => move).join(";"))
  await page.getByRole("link", { name: "Break it" }).tap()

  const tapped = new Set<string>()
  for (const [i, { id, title, solution, claims, rule, victory }] of levels.entries()) {
    await page.getByRole("heading", { name: `Level ${i + 1} of ${levels.length} ${title}` }).waitFor()
    if (solution === null) {
      const rightClaim = claims?.find(({ isRight }) => isRight)
      await page.locator("#claim").tap()
      await page.getByRole("button", { name: rightClaim?.reason ?? "" }).tap()
      await page.locator(".success", { hasText: rightClaim?.reply ?? "" }).waitFor()
      await waitForText(page, victory)
    } else {
      await win(page, id, parseMoves(solution), tapped)
      await waitForText(page, victory)
      expect(await page.locator(".success h2").count()).toBe(1)
      expect(await page.locator(".next").count()).toBe(1)
      expect(await page.locator("#board .violated").count()).toBeGreaterThan(0)
      expect(await page.evaluate(outOfSightScript("#board .row, #narration p"))).toEqual([])

      await page.locator("#real").tap()
      await page.locator("h2.good", { hasText: "Real Raft" }).waitFor()
      await waitForText(page, rule.name)

      expect(await page.locator("#board .violated").count()).toBe(0)
    }

    expect(await isTooWide(page)).toBe(false)

    await page.locator("#onward").tap()
  }

  await waitForText(page, new RegExp(`${levels.length} levels.* ${levels.length} stars`))

  await page.getByRole("button", { name: "Now build it" }).tap()
  await waitForText(page, /npm start/)
})

const namesInOrder = (...names: readonly string[]): unknown => expect.stringMatching(names.join("\\b.*\\b"))

browserTest.for([phone, laptop])(
  "at $width pixels, a vote covers no server, and is not told early",
  async (viewport) => {
    const page = await open("#vote-often/n1-times-out", { viewport, reducedMotion: "no-preference" })
    await page.evaluate(recordFlightsScript)
    await tapMoves(page, "n1 asks n2")
    await waitForLeader(page, "n1")

    const controls: unknown = expect.not.stringContaining("lead")
    expect(await page.evaluate("flights")).toEqual([
      { label: namesInOrder("n1", "n2"), covered: 0, controls },
      { label: namesInOrder("n2", "n1"), covered: 0, controls },
    ])
  },
)

browserTest("on a phone, Time out stays under the finger when more moves appear", async () => {
  const page = await open("#vote-often")
  await page.locator("#server-n1").tap()
  const timeOut = page.getByRole("button", { name: "Time out" })
  const place = await timeOut.boundingBox()

  await timeOut.tap()
  await page.locator("#move-n1-asks-n2").waitFor()
  expect(await timeOut.boundingBox()).toEqual(place)
})

browserTest("a level can be won by keyboard, and its messages travel", async () => {
  const page = await open("#1", { reducedMotion: "no-preference", hasTouch: false })

  await page.evaluate(recordFlightsScript)

  const waitForFocus = (id: string): Promise<void> => page.locator(`#${id}:focus`).waitFor()
  await page.locator("#server-n1").waitFor()
  await page.keyboard.press("1")
  await waitForFocus("move-write-to-n1")
  await page.keyboard.press("Enter")
  await waitForText(page, /“saved”.* A$/)

  expect(await page.evaluate("flights")).toMatchObject([
    { label: namesInOrder("client", "n1", "A") },
    { label: namesInOrder("n1", "client", "A") },
  ])

  await page.keyboard.press("2")
  await waitForFocus("move-elect-n2-with-n1")
  await page.keyboard.press("Tab")
  await page.keyboard.press("Enter")
  await waitForFocus("onward")
})

browserTest("a move leaves the focus and an open list alone, unless the button with the focus goes away", async () => {
  const page = await open("#vote-often/n1-times-out", { hasTouch: false })
  await page.locator("#rest summary").click()
  await page.locator("#server-n1").click()

  await page.locator("#move-n1-times-out").press("Enter")
  await page.locator("#rest details[open] > ol > li").nth(1).waitFor()
  expect(await page.evaluate("document.activeElement.id")).toBe("move-n1-times-out")

  // n1 wins, so this button goes away, and no action is highlighted.
  await page.locator("#move-n1-asks-n2").press("Enter")
  await waitForLeader(page, "n1")
  expect(await page.evaluate("document.activeElement.id")).toBe("controls")
})

browserTest("the second click of a double click makes no move whose button has only just appeared", async () => {
  const page = await open("#vote-often", { hasTouch: false })
  await page.locator("#server-n1").click()
  await page.locator("#move-n1-times-out").dblclick()
  await page.locator("#move-n1-asks-n2").dispatchEvent("click", { detail: 2 })
  await page.locator("#move-n1-asks-n3").click()

  await waitForLeader(page, "n1")
  expect(new URL(page.url()).hash).toBe("#vote-often/n1-times-out+n1-times-out+n1-asks-n3")
})

browserTest(
  "a game survives a reload, opens in the lab, and is a challenge for somebody who gets its link",
  async () => {
    const page = await open("#anyone-can-lead")
    await tapMoves(page, "write to n1; n1 copies to n2")
    await page.reload()
    await tapMoves(page, "elect n3 with n2")
    await page.reload()
    await page.locator("#narration h2", { hasText: "★" }).waitFor()

    expect(page.url()).not.toContain("elect")

    const friend = await open(new URL(page.url()).hash)
    await friend.locator(".banner", { hasText: "3 moves" }).waitFor()
    await friend.reload()
    await friend.locator("#reveal").waitFor()

    expect(await friend.locator("main").textContent()).not.toMatch(/broke|copies to|leads without|term 2/)

    await friend.locator("#reveal").tap()
    await friend.locator("[data-row=n3] .missing").waitFor()
    expect(await friend.evaluate("localStorage.length")).toBe(0)
    expect(await friend.locator(".success").count()).toBe(0)

    await friend.getByRole("link", { name: "Open in the lab" }).tap()
    await waitForText(friend, /does not check the candidate's log/)
    await friend.keyboard.press("End")
    await waitForText(friend, "✘ Leader Completeness")
  },
)

browserTest(
  "a wrong claim costs the star, hints end in the next move, and a damaged link still opens its level",
  async () => {
    const page = await open("#yes-to-what/nonsense")
    await waitForText(page, "“nonsense”")
    await page.locator("#claim").tap()
    await page.locator("#claim-0").tap()
    await page.locator("#narration .failure", { hasText: "star" }).waitFor()

    for (const n of [1, 2, 3]) {
      await page.locator("#hint").tap()
      await waitForText(page, `Hint ${n}:`)
    }

    for (const left of [4, 3, 2, 1]) {
      await page.locator("#hint").tap()
      await page.locator(".hint", left === 1 ? { hasNotText: / \d moves|…/ } : { hasText: `${left} moves` }).waitFor()
      await page.locator("#controls .next").tap()
    }

    await page.locator("#narration h2 small", { hasNotText: "★" }).waitFor()
  },
)

browserTest("the screens are accessible in both themes", async () => {
  const page = await open("#levels")

  async function expectAccessible(): Promise<void> {
    await page.emulateMedia({ colorScheme: "light" })
    expect(await accessibilityProblems(page)).toEqual([])

    await page.emulateMedia({ colorScheme: "dark" })
    expect(await accessibilityProblems(page, "color-contrast")).toEqual([])
  }

  const screens = [
    ["levels", "a[href='#late-post']"],
    ["guide/4", "#narration p"],
    ["late-post/write-to-n1+n1-copies-to-n2-hold-request", "#rest details"],
    ["1/write-to-n1+elect-n2-with-n3", ".banner"],
  ] as const

  for (const [hash, selector] of screens) {
    await page.goto(`http://site.example/lab/play.html#${hash}`)
    await page.locator(selector).first().waitFor()
    await expectAccessible()
  }

  await page.locator("#reveal").tap()
  await page.locator("#narration .rule").waitFor()
  await expectAccessible()

  await page.setViewportSize(laptop)
  await page.locator("#your-turn").tap()
  await tapMoves(page, "write to n1")
  await expectAccessible()

  await tapMoves(page, "elect n2 with n3")
  await page.locator(".success").waitFor()
  await expectAccessible()
})

browserTest("a laptop shows moves at once, beside the board and above Undo, and they stay in their place", async () => {
  const page = await open("#late-post", { viewport: laptop })
  const placeOf = (selector: string) =>
    page.evaluate<Record<"top" | "bottom" | "left" | "right", number>>(
      `document.querySelector("${selector}").getBoundingClientRect().toJSON()`,
    )

  await page.locator(".move").first().waitFor()
  await page.evaluate("document.fonts.ready")
  const moves = await placeOf(".actions")

  expect(moves.left).toBeGreaterThan((await placeOf("#board")).right)
  expect(moves.bottom).toBeLessThan((await placeOf("#undo")).top)

  await tapMoves(page, "write to n1; n1 copies to n2, hold request; elect n3 with n2")
  expect(await placeOf(".actions")).toEqual(moves)
  expect(await page.evaluate(outOfSightScript("#board .row, #narration p, #controls button"))).toEqual([])
})

browserTest.for([
  { width: 512, height: 608 },
  { width: 344, height: 620 },
])("level 1 is legible and fits in the front page's frame, at $width pixels", async (viewport) => {
  const page = await openFile(browser, files, "front.html", { viewport })
  const [game = page.mainFrame()] = page.mainFrame().childFrames()

  await game.locator(".move.next").waitFor()
  await game.evaluate("document.fonts.ready")
  const words = (await game.locator("body").innerText()).trim().split(/\s+/)
  expect(words.length).toBeLessThanOrEqual(60)

  const steps = [
    { press: "#hint", awaited: ".hint" },
    { press: "#server-n3", awaited: "#move-elect-n3-with-n2" },
    { press: "#move-elect-n3-with-n2", awaited: "#move-write-to-n3" },
    { press: "#undo", awaited: "#move-write-to-n1" },
    { press: "#move-write-to-n1", awaited: ".flaw" },
    { press: "#server-n2", awaited: "#move-elect-n2-with-n3" },
    { press: "#move-elect-n2-with-n3", awaited: ".success" },
  ]
  for (const { press, awaited } of steps) {
    await game.locator(press).click()
    await game.locator(awaited).waitFor()

    expect(await game.evaluate("document.documentElement.scrollHeight")).toBe(viewport.height)
    expect(await game.evaluate(outOfSightScript("#board .row, p, button, .button"))).toEqual([])
    expect(await game.evaluate(smallestLabelScript)).toBeGreaterThanOrEqual(12)
  }
})

browserTest.for([phone, laptop])(
  "Undo stays in its place from the first move to the win, at $width pixels",
  async (viewport) => {
    const page = await open("#late-post", { viewport })
    const placeOfUndo = async () => {
      const { x = 0, y = 0 } = (await page.locator("#undo").boundingBox()) ?? {}
      return { x: Math.round(x), y: Math.round(y) }
    }

    await page.locator("#undo").waitFor()
    await page.evaluate("document.fonts.ready")
    const firstPlace = await placeOfUndo()

    for (const move of findLevel("late-post")?.solution?.split(";") ?? []) {
      await tapMoves(page, move)
      expect(await placeOfUndo()).toEqual(firstPlace)
    }

    await page.locator("#narration h2", { hasText: "★" }).waitFor()
    expect(await placeOfUndo()).toEqual(firstPlace)
  },
)

test("each level loads at most 300 kB, compressed", () => {
  const sizeOf = (name: string): number => gzipSync(files.get(`lab/${name}`) ?? "").length
  const page = ["play.html", "game.js", "game.css", "inter.woff2"].map(sizeOf).reduce((a, b) => a + b)

  for (const { raft, real } of levels) {
    expect(page + sizeOf("tools.js") + sizeOf(`raft-${raft}.js`) + sizeOf(`raft-${real}.js`)).toBeLessThan(300_000)
  }
})
