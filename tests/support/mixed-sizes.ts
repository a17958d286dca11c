/**
 * Sizes for tests of code that may treat large data differently from small data, as buffers and batches do. Projects 3,
 * 10 and 11 use them too.
 */

/**
 * Returns sizes of every order of magnitude up to `limit`: the powers of two, which are the usual sizes of buffers, the
 * numbers halfway between them, and the limit itself. Small and large ones alternate, so that code which sets a large
 * item aside is seen to change the order.
 */
export function mixedSizes(limit: number): readonly number[] {
  const ascending = [1]
  for (let size = 2; size < limit; size *= 2) ascending.push(size, 1.5 * size)

  const sizes = [...ascending.filter((size) => size < limit), limit]
  const pairs = sizes.map((size, i) => [size, sizes.at(-1 - i) ?? size])
  return pairs.flat().slice(0, sizes.length)
}

/** Returns a text for each of the `mixedSizes`. Each repeats its own length, so that a mix-up shows. */
export const mixedTexts = (limit: number): readonly string[] =>
  mixedSizes(limit).map((size) => "".padEnd(size, `${size}.`))
