/** Escapes text for SVG and Markdown, which are built as plain strings. HTML is JSX, which escapes by itself. */
export const escape = (text: string): string => text.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`)
