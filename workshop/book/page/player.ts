/**
 * Runs the book's animated pictures in the browser. A "player" is the element that `Player` in `picture-view.tsx`
 * makes. It contains a drawing for every step, one on top of the other, and `player.css` animates the change from one
 * to the next. An "answer" is a `<details>` element below a question, and may contain a player.
 */

/**
 * How long automatic playback shows each step, in milliseconds. The first step is brief, since the reader has already
 * seen that picture.
 */
const pauses = { first: 700, later: 3200 }

/** The function that stops automatic playback, for each player that is playing or waiting to scroll into view. */
const stoppers = new WeakMap<Element, () => void>()

const stepsIn = (player: Element): readonly HTMLElement[] => [...player.querySelectorAll<HTMLElement>(".steps > *")]
export const currentStepIndex = (player: Element): number =>
  stepsIn(player).findIndex(({ dataset }) => dataset.time === "now")
const isAtEnd = (player: Element): boolean => currentStepIndex(player) === stepsIn(player).length - 1

/**
 * Makes all players react to clicks and arrow keys. The listeners are on the document, because VitePress replaces the
 * page's content whenever a link is followed.
 */
export function enablePlayers(): void {
  document.addEventListener("click", ({ target }) => {
    const button = target instanceof Element ? target.closest("button") : null
    const player = button?.closest(".player")
    if (!button || !player) return

    if (button.matches(".backward")) stepByHand(player, currentStepIndex(player) - 1)
    else stepByHand(player, isAtEnd(player) ? 0 : currentStepIndex(player) + 1)
  })

  document.addEventListener("keydown", ({ target, key, altKey, metaKey }) => {
    const player = target instanceof Element ? target.closest(".player") : null
    if (!player || altKey || metaKey) return

    if (key === "ArrowLeft") stepByHand(player, currentStepIndex(player) - 1)
    if (key === "ArrowRight") stepByHand(player, currentStepIndex(player) + 1)
  })

  document.addEventListener("toggle", playAnswer, { capture: true }) // this event does not bubble
}

function stepByHand(player: Element, stepIndex: number): void {
  stoppers.get(player)?.()
  showStep(player, stepIndex)

  const caption = player.querySelector("[data-time=now] svg")?.getAttribute("aria-label")
  player.querySelector("[aria-live]")?.replaceChildren(caption ?? "")
}

export function showStep(player: Element, stepIndex: number): void {
  const steps = stepsIn(player)
  const current = steps[stepIndex]
  if (!current) return

  for (const [i, { dataset }] of steps.entries()) dataset.time = i < stepIndex ? "past" : "future"
  current.dataset.time = "now"

  player.querySelector(".forward")?.classList.toggle("quiet", isAtEnd(player))
  player.querySelector(".counter")?.replaceChildren(`${stepIndex + 1} of ${steps.length}`)
  player.querySelector(".backward")?.setAttribute("aria-disabled", String(stepIndex === 0))
  player.querySelector(".forward")?.replaceChildren(isAtEnd(player) ? "Start again" : "What happens next?")
  player.querySelector("a")?.setAttribute("href", current.dataset.lab ?? "")
}

/**
 * Starts an answer's player when the answer is unfolded, and rewinds it when the answer is folded. If the reader
 * prefers reduced motion, the player jumps to its last step instead of playing.
 */
function playAnswer({ target: answer }: Event): void {
  if (!(answer instanceof HTMLDetailsElement)) return

  const player = answer.querySelector(".player")
  if (!player) return

  // `bookmark.ts` has unfolded this answer and restored its step, which must not be changed.
  if (answer.open && currentStepIndex(player) > 0) return

  stoppers.get(player)?.()
  if (!answer.open) showStep(player, 0)
  else if (matchMedia("(prefers-reduced-motion: reduce)").matches) showStep(player, stepsIn(player).length - 1)
  else playWhileInSight(player)
}

/** The share of a picture that must be in the window for it to play. */
const visibleShare = 0.6

function playWhileInSight(player: Element): void {
  let timer = 0

  function advance(): void {
    showStep(player, currentStepIndex(player) + 1)
    if (isAtEnd(player)) stop()
    else timer = window.setTimeout(advance, pauses.later)
  }

  function stop(): void {
    clearTimeout(timer)
    observer.disconnect()
  }

  function pauseOrGoOn(changes: readonly IntersectionObserverEntry[]): void {
    clearTimeout(timer)
    const share = changes.at(-1)?.intersectionRatio ?? 0
    if (share >= visibleShare) timer = window.setTimeout(advance, pauses.first)
  }

  const observer = new IntersectionObserver(pauseOrGoOn, { threshold: visibleShare })
  observer.observe(player)
  stoppers.set(player, stop)
}
