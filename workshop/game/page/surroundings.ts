/** Where the game is being played, as far as that changes more than its styles. */
import { isEmbedded } from "../../web/page/common.ts"

/** Whether this is the small game on the site's front page. Its styles are in `front-page.css`. */
export const isOnFrontPage = isEmbedded

/** Whether the moves are beside the board. The width is that of `wide-screen.css`. */
export const isWideScreen = (): boolean => matchMedia("(width >= 56rem)").matches

/** The verb that tells the player to choose a server. */
export const clickOrTap = matchMedia("(pointer: coarse)").matches ? "Tap" : "Click"
