import { courseTitle } from "./navigation.ts"

interface PageTitleProps {
  readonly title: string
  /** A small line over the title, such as "Level 2 of 15". */
  readonly above: string
}

/** A page's title, for the `#head` of its header. */
export function PageTitle({ title, above }: PageTitleProps) {
  return (
    <>
      <b class="course">{courseTitle}</b>
      <h1 tabindex={-1}>
        <small>{above}</small> {title}
      </h1>
    </>
  )
}
