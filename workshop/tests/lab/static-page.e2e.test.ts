/** Tests the lab as the website has it, without a server or a student's code. */
import { expect } from "vitest"
import {
  accessibilityProblems,
  browserTest,
  laptop,
  outOfSightScript,
  phone,
  smallControlsScript,
} from "../helpers/browser.ts"
import { hangTimeoutMs } from "../helpers/clone.ts"
import { weeklyIf } from "../helpers/weekly.ts"
import { button, card, currentStep, idle, press, useBrowser, verdict, waitForText } from "./lab-page.ts"

const { openOnSite } = useBrowser()

browserTest("free play outlasts a double click, a note, and a visit to a scene", async () => {
  const page = await openOnSite("")
  await idle(page)

  await button(page, "Stop n1").dblclick()
  await verdict(page, "2 of 4")
  await idle(page)
  await page.keyboard.press("Space")
  await idle(page)
  await button(page, "Start n1").waitFor()

  page.once("dialog", (dialog) => void dialog.accept("n2 leads now"))
  await press(page, "More")
  await press(page, /^Write a note/)
  await currentStep(page, "n2 leads now")
  await button(page, "Start n1").waitFor()

  await page.locator("#open-scenes").click()
  await page.getByRole("link", { name: "From three servers to five" }).click()
  await verdict(page, "Scene")
  await page.goBack()
  await verdict(page, "2 of 4")
  await currentStep(page, "n2 leads now")
})

browserTest("on a phone, a finger can tell Stop from Partition, and sideways all servers are in sight", async () => {
  const page = await openOnSite("", { viewport: phone })
  await idle(page)

  const stop = (await button(page, "Stop n1").boundingBox()) ?? expect.fail()
  const partition = (await button(page, "Partition n1").boundingBox()) ?? expect.fail()
  expect(Math.min(stop.height, stop.width)).toBeGreaterThanOrEqual(40)
  expect(partition.x - stop.x - stop.width).toBeGreaterThanOrEqual(6)

  await page.setViewportSize({ width: phone.height, height: phone.width })
  const hidden = () => page.evaluate(outOfSightScript("#verdict, .server, #transport button"))
  await expect.poll(hidden, { timeout: hangTimeoutMs }).toEqual([])
})

const screens = [
  { viewport: phone, colorScheme: "dark" },
  { viewport: laptop, colorScheme: "light" },
] as const

for (const options of screens) {
  const title = `at ${options.viewport.width} pixels, five servers go through the four tasks by keyboard, and no control moves`

  browserTest(title, weeklyIf(options.viewport === laptop), async () => {
    const page = await openOnSite("#servers=5", options)
    await idle(page)

    const places = () => Promise.all(["#play", "#server-n5"].map((id) => page.locator(id).boundingBox()))
    const before = await places()

    const moves = ["Stop n1", "Stop n4", "Stop n5", "Write x=2", "Start n1", "Start n4", "Start n5", "Partition n2"]
    for (const name of [...moves, "Write to n2", "Reconnect n2", "Write x=4"]) {
      const position = await page.locator(".position span").innerText()
      await press(page, name)
      await page.locator(".position span", { hasNotText: position }).waitFor()
      await idle(page)
      expect(await places(), name).toEqual(before)
    }

    await verdict(page, /4 of 4.*Task 4.*x=3/)
    await page.locator("#raft", { hasText: "Bug:" }).waitFor()
    expect(await page.evaluate(outOfSightScript("#verdict, .server, #transport button, .current h2"))).toEqual([])
    expect(await page.evaluate(smallControlsScript)).toEqual([])
    expect(await accessibilityProblems(page)).toEqual([])
  })
}

browserTest(
  "Figure 8 asks its questions before it shows the mistake, and a correct Raft takes another course",
  async () => {
    const page = await openOnSite("#scene=figure-8")

    for (const text of ["n1 leads term 1", "(a)", "(b)", "(c)", "still be lost?"]) {
      await press(page, "Play")
      await currentStep(page, text)
    }
    expect(await page.locator("main").innerText()).not.toMatch(/mistake|violation|term 5/)

    await press(page, "Yes")
    await verdict(page, /n2.* n5\?/)
    await press(page, "No")
    await currentStep(page, /Not so.*n2 votes for n5/)

    await press(page, "Play")
    await verdict(page, /step 39.*step 46/)

    await page.selectOption("#raft", "reference")
    await card(page, "doubtful", "step 39")
    await currentStep(page, /copies.*own term/)
  },
)

browserTest("a visitor goes from scene to scene, in the theme that they have chosen in the book", async () => {
  const page = await openOnSite("#scene=figure-7", { viewport: phone, colorScheme: "light" })
  await page.evaluate('localStorage.setItem("vitepress-theme-appearance", "dark")')
  await page.reload()
  await currentStep(page, "Figure 7")
  expect(await page.evaluate("document.documentElement.style.colorScheme")).toBe("dark")

  // On a phone and in half a window, the note is in sight below seven servers.
  async function spaceBelowNote(): Promise<number> {
    const note = (await page.locator(".current .note").boundingBox()) ?? expect.fail()
    const transport = (await page.locator("#transport").boundingBox()) ?? expect.fail()
    return transport.y - note.y - note.height
  }

  for (const viewport of [phone, { width: 688, height: 800 }]) {
    await page.setViewportSize(viewport)
    await expect.poll(spaceBelowNote, { timeout: hangTimeoutMs }).toBeGreaterThan(0)
  }

  await page.setViewportSize(laptop)
  await page.goto("http://site.example/lab/index.html#scene=stale-read&step=24")
  await card(page, "bad", /Fresh Reads.*n1.*x=2/)
  expect(await page.locator(".verdict-card").count(), "no step is blamed").toBe(1)

  await page.locator("#open-scenes").click()
  await page.getByRole("link", { name: "From three servers to five" }).click()
  await page.getByRole("heading", { name: "From three servers to five" }).waitFor()
})

browserTest("readers can act by hand, and predict each reply", async () => {
  const page = await openOnSite("")
  await idle(page)
  await press(page, "More")
  await page.getByLabel("Ask me first").check()
  await page.keyboard.press("Escape")

  await page.keyboard.press("Home")
  await page.keyboard.press("3")
  expect(await accessibilityProblems(page)).toEqual([])
  await press(page, "Time out")
  await press(page, "2 in flight")
  await press(page, "Deliver: RequestVote from n3 to n2")

  await verdict(page, /n2.* n3\?/)
  await press(page, "Yes")
  await currentStep(page, /You were right.*n2 votes for n3/)
  await waitForText(page, "step 2 of 2")
})
