/** Returns a pattern that matches exactly this text. Node 20 lacks `RegExp.escape`. */
export const escapeRegExp = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")
