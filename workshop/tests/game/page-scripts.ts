/** The HTML and the scripts with which `page.e2e.test.ts` looks at the game in a browser. */

/** Stands for the front page. Its frame fills the window, so a test can give it any size. */
export const frontPage = `<!doctype html><body style="margin: 0">
  <iframe src="lab/play.html#1" style="display: block; width: 100vw; height: 100vh; border: 0"></iframe>`

/**
 * A script for the page. It records each message that travels, the servers that it covers, and the text of the
 * controls.
 */
export const recordFlightsScript = `window.flights = []
  new MutationObserver(() => {
    const bubble = document.querySelector(".travels .bubble")
    if (!bubble) return

    bubble.getAnimations().forEach((animation) => animation.finish())
    const { top, bottom } = bubble.getBoundingClientRect()
    const rows = [...document.querySelectorAll("[data-row]")].map((row) => row.getBoundingClientRect())
    flights.push({
      label: bubble.closest("svg").ariaLabel,
      covered: rows.filter((row) => row.top < bottom && row.bottom > top).length,
      controls: document.getElementById("controls").innerText,
    })
  }).observe(document.getElementById("board"), { childList: true, subtree: true })`

/** A script for the page. It finds the size of the board's smallest label, in pixels on the screen. */
export const smallestLabelScript = `Math.min(...[...document.querySelectorAll("#board text")]
  .map((label) => parseFloat(getComputedStyle(label).fontSize) * label.getScreenCTM().a))`
