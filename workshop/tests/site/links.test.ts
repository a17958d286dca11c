/**
 * Follows the links of the site that `npm run docs` has built. Reading them is not enough: VitePress handles a click
 * itself, and shows its 404 page for a file that exists but is not one of its pages.
 */
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { type Browser, type BrowserContext, type Locator, type Page } from "playwright-core"
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from "vitest"
import { filesIn } from "../../lib/files.ts"
import { isRelative, linksIn as markdownLinksIn } from "../../lib/text/markdown-links.ts"
import { withhold } from "../editor/editor-page.ts"
import { hostSite, siteFolder as site } from "../editor/hosted-site.ts"
import { hasBrowser, browserTest, launchBrowser, outOfSightScript, phone } from "../helpers/browser.ts"
import { hangTimeoutMs } from "../helpers/clone.ts"

if (!existsSync(site)) throw new Error("the site has not been built: run npm run docs")

/** GitHub Pages serves a site in a folder. A link that works there also works at the root. */
const base = await hostSite(afterAll)

const read = (path: string): string => readFileSync(join(site, path), "utf8")

/** The lab, the game, the editor and the slides are not pages of VitePress. */
const isStandalone = (path: string): boolean => /^(lab|editor|slides)\//.test(path)

/** The file that a web server would send. */
function fileAt(address: string): string | undefined {
  if (!address.startsWith(base)) return undefined

  const path = decodeURIComponent(address.replace(/[?#].*/, "").slice(base.length))
  const isFolder = path === "" || path.endsWith("/")
  const file = isFolder ? join(site, path, "index.html") : join(site, path)
  return existsSync(file) ? file : undefined
}

interface Link {
  readonly from: string
  readonly href: string
  readonly address: string
  readonly kind: string
}

/** Says what kind of place a link leads to, such as "heading", "page" or "part of source". */
function describeDestination(href: string, address: string): string {
  if (href.startsWith("#")) return "heading"

  const specialPlace = /\/(lab\/[\w-]+|editor\/|slides\/(?<!teach\/slides\/)|source)/
  const place = specialPlace.exec(address)?.[1] ?? "page"
  return href.includes("#") ? `part of ${place}` : place
}

/**
 * The links in a page's HTML that stay on the site. Two are of a kind if they look alike and lead to the same kind of
 * place.
 */
function linksIn(from: string): readonly Link[] {
  const found: Link[] = []

  for (const [tag] of read(from).matchAll(/<a [^>]*>/g)) {
    const attribute = (name: string) => new RegExp(` ${name}="([^"]*)"`).exec(tag)?.[1] ?? ""
    const href = attribute("href").replace(/&amp;|&#38;/g, "&")
    const address = new URL(href, base + from).href
    if (new URL(address).origin !== new URL(base).origin) continue

    const classes = attribute("class").replace(/ ?(active|data-\S+)/g, "")
    const kind = [classes || "text", attribute("target"), "to", describeDestination(href, address)].join(" ")
    found.push({ from, href, address, kind })
  }

  return found
}

const pages = filesIn(".", site).filter((path) => path.endsWith(".html") && path !== "404.html")

const links = pages.flatMap(linksIn)

let browser: Browser
let context: BrowserContext

beforeAll(async () => {
  if (!hasBrowser) return

  browser = await launchBrowser()
  context = await browser.newContext({ viewport: { width: 1500, height: 900 }, reducedMotion: "reduce" })
  context.setDefaultTimeout(hangTimeoutMs)
  // Otherwise, VitePress fetches the page of every link in sight.
  await context.addInitScript("delete window.IntersectionObserver")
  await withhold(context, "worker.js")
})

afterEach(async () => {
  if (hasBrowser) await Promise.all(context.pages().map((page) => page.close()))
})

afterAll(async () => {
  if (hasBrowser) await browser.close()
})

/** Opens a page and waits until its scripts have taken over. Before that, a click would be an ordinary one. */
async function visit(path: string): Promise<Page> {
  const page = await context.newPage()
  await page.goto(base + path)

  if (isStandalone(path)) {
    await page.locator(".reveal.ready, #board *, #cluster *, #editor").first().waitFor({ state: "attached" })
  } else {
    await page.waitForFunction("document.querySelector('#app').__vue_app__ !== undefined")
  }

  return page
}

/**
 * Follows a link, which must lead to the content of the file that it names.
 * @returns the page that shows it
 */
async function follow(link: Locator): Promise<Page> {
  const from = link.page()
  const href = await link.getAttribute("href")
  const address = new URL(href ?? "", from.url()).href
  const file = fileAt(address) ?? expect.fail(`${from.url()} links to ${address}, which does not exist`)

  const opensNewTab = (await link.getAttribute("target")) === "_blank"
  const opened = opensNewTab ? context.waitForEvent("page") : from
  await link.press("Enter") // some links are only visible while they have the focus
  const page = await opened
  await page.waitForURL((url) => fileAt(url.href) === file && url.hash === new URL(address).hash)

  const heading = /<h1 id="([^"]+)"/.exec(readFileSync(file, "utf8"))?.[1]
  const content = page.locator(
    heading === undefined ? "#controls *, #cluster *, .reveal.ready, #editor" : `h1[id="${heading}"]`,
  )
  const missing = page.getByText("PAGE NOT FOUND", { exact: true })
  await content.or(missing).first().waitFor({ state: "attached" })

  expect(await missing.count(), `${address} is not found`).toBe(0)

  return page
}

test("every link leads to a file", () => {
  expect(links.filter(({ address }) => fileAt(address) === undefined)).toEqual([])
})

test("every page has a preview: its title, a description and a picture", () => {
  for (const path of pages) {
    const html = read(path)
    const tag = (name: string) => new RegExp(`<meta property="og:${name}" content="([^"]*)">`).exec(html)?.[1] ?? ""

    expect(tag("title"), path).not.toBe("")
    expect(tag("description"), path).not.toBe("")

    const image = tag("image")
    expect(image, path).toMatch(/preview\.png$/)

    const isOnSite = !URL.canParse(image)
    if (isOnSite) expect(fileAt(new URL(image, base + path).href), path).toBeDefined()
  }

  expect(read("projects/07-leader-election/index.html")).toMatch(/og:description" content="A cluster that needs /)
})

/** Returns a script that gives a page another body, and lists the tables in it that are too wide. */
const wideTablesScript = (body: string): string => `(async () => {
  document.body.innerHTML = ${JSON.stringify(body)}
  document.body.getBoundingClientRect() // the layout finds out which fonts are needed
  await document.fonts.ready

  return [...document.querySelectorAll("table")]
    .filter((table) => table.scrollWidth > table.clientWidth + 1 || table.clientWidth > ${phone.width})
    .map((table) => table.textContent.slice(0, 60))
})()`

browserTest("on a phone, no table has to be scrolled sideways", async () => {
  const withTables = pages.filter((path) => !isStandalone(path) && read(path).includes("<table"))
  expect(withTables.length).toBeGreaterThan(20)

  const page = await browser.newPage({ viewport: phone, javaScriptEnabled: false })
  onTestFinished(() => page.close())
  await page.goto(`${base}docs/learn/introduction.html`)

  // All pages have the same styles and fonts, so it is enough to load those once.
  for (const path of withTables) {
    const [body = ""] = /<body.*<\/body>/s.exec(read(path)) ?? []
    expect(await page.evaluate(wideTablesScript(body)), path).toEqual([])
  }
})

const firstByKind = new Map<string, Link>()
for (const link of links) {
  if (!firstByKind.has(link.kind)) firstByKind.set(link.kind, link)
}

browserTest.each([...firstByKind.values()])("$kind", async ({ from, href, address, kind }) => {
  const [firstClass = ""] = kind.split(" ")
  const classSelector = kind.startsWith("text") ? ":not([class])" : `.${firstClass}`
  const absolute = address.slice(new URL(base).origin.length) // the theme rewrites its links when the page has loaded
  const selector = `a${classSelector}:is([href="${href}"], [href="${absolute}"]):visible`

  const page = await visit(from)
  await follow(page.locator(selector).first())
})

browserTest("the front page plays level 1 on a laptop and on a phone, and a win leads on", async () => {
  // The game must also start if the router has led to the front page.
  const introduction = await visit("docs/learn/introduction.html")
  const page = await follow(introduction.locator("a.title"))
  const game = page.frameLocator("iframe[loading=lazy]")

  // On a laptop, the game is beside the opening. On a phone, it fits on the screen below it.
  await expect.poll(() => page.evaluate(outOfSightScript(".hero .game")), { timeout: hangTimeoutMs }).toEqual([])
  await page.setViewportSize(phone)
  expect((await page.locator(".hero .game").boundingBox())?.height).toBeLessThan(phone.height)

  for (const selector of ["#controls .next", ".suggested", "#controls .next"]) await game.locator(selector).click()
  await game.locator(".missing").waitFor()

  expect(await game.getByRole("link", { name: "Now build it" }).getAttribute("href")).toBe("../editor/")

  await game.getByRole("link", { name: "Play level 2" }).click()
  await page.getByRole("heading", { name: "Level 2 of" }).waitFor()
})

browserTest("the front page's text does not wait for the game", async () => {
  const page = await context.newPage()
  await page.route("**/lab/**", () => undefined) // never answered
  await page.goto(base, { waitUntil: "commit" })
  await page.locator("#lead").waitFor()
})

browserTest("a missing page deep in the site says so, and leads back to the site", async () => {
  const page = await context.newPage()
  const response = await page.goto(`${base}projects/06-consensus/no/such-page.html`)
  expect(response?.status()).toBe(404)

  await page.getByRole("heading", { name: "This page doesn't exist" }).waitFor()
  await page.waitForFunction(`document.baseURI === ${JSON.stringify(base)}`)
  await page.getByRole("link", { name: "The front page" }).click()
  await page.locator("#lead").waitFor()
})

browserTest("a page's outline, and a search result", async () => {
  const page = await visit("projects/04-the-log/")
  await follow(page.locator("a.outline-link:visible").first())

  await page.getByRole("button", { name: "Search" }).click()
  await page.locator("#localsearch-input").fill("quorum")
  await follow(page.locator("a.result").first())
})

browserTest("the lab's links to a scene and to a spec", async () => {
  const page = await visit("lab/index.html#scene=late-vote&step=2")
  await follow(page.getByRole("link", { name: "project 7" }))

  await page.locator("#open-scenes").click()
  await follow(page.locator("#scenes a.item").first())
})

// A deck's page has its Markdown, which only the browser renders.
test("the links in the slides' notes lead to files", () => {
  const decks = pages.filter((path) => path.startsWith("slides/"))
  const addresses = decks.flatMap((deck) =>
    markdownLinksIn(read(deck))
      .filter((link) => isRelative(link) && !link.isPicture)
      .map(({ target }) => new URL(target, base + deck).href),
  )

  expect(addresses).not.toEqual([])
  expect(addresses.filter((address) => !fileAt(address))).toEqual([])
})
