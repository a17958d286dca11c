/** The switch between light and dark, which looks like the book's. Its styles are in `site-navigation.css`. */
import { useEffect, useState } from "preact/hooks"
import { isDarkTheme, switchTheme, systemDarkTheme } from "./common.ts"

const sun =
  "M8 12a4 4 0 1 0 8 0 4 4 0 1 0-8 0M12 2v2m0 16v2M4.9 4.9l1.4 1.4m11.4 11.4 1.4 1.4M2 12h2m16 0h2M6.3 17.7l-1.4 1.4M19.1 4.9l-1.4 1.4"
const moon = "M12 3a6 6 0 0 0 9 9 9 9 0 1 1-9-9"

export function ThemeSwitch() {
  const [isDark, setIsDark] = useState(isDarkTheme)
  const update = (): void => setIsDark(isDarkTheme())

  // The theme also changes with the system's setting, and with the switch in another tab.
  useEffect(() => {
    const listening = new AbortController()
    systemDarkTheme.addEventListener("change", update, { signal: listening.signal })
    addEventListener("storage", update, { signal: listening.signal })
    return () => listening.abort()
  }, [])

  const onClick = (): void => {
    switchTheme()
    update()
  }

  return (
    <button
      role="switch"
      aria-checked={isDark}
      aria-label="Appearance"
      title={`Switch to ${isDark ? "light" : "dark"} theme`}
      onClick={onClick}
    >
      <span>
        <svg viewBox="0 0 24 24" aria-hidden="true">
          <path d={isDark ? moon : sun} />
        </svg>
      </span>
    </button>
  )
}
