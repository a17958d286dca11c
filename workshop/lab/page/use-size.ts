import type { RefObject } from "preact"
import { useLayoutEffect, useRef, useState } from "preact/hooks"

export interface Size {
  readonly width: number
  readonly height: number
}

/** Measures an element in pixels, and renders the component again whenever that size changes. */
export function useSize(): readonly [RefObject<HTMLDivElement | null>, Size] {
  const ref = useRef<HTMLDivElement>(null)
  const [size, setSize] = useState<Size>({ width: 0, height: 0 })

  useLayoutEffect(() => {
    const element = ref.current
    if (!element) return undefined

    const measure = () => setSize({ width: element.clientWidth, height: element.clientHeight })
    const observer = new ResizeObserver(measure)
    observer.observe(element)
    measure()
    return () => observer.disconnect()
  }, [])

  return [ref, size]
}
