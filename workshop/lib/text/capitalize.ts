/** Makes a text's first letter a capital, as at the start of a sentence or a title. */
export const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1)
