import { join } from "#host/files"

/** The files that an import may mean, by the bundler's rules for extensions. */
export function possibleFilesFor(path: string): readonly string[] {
  const withExtensions = (start: string) =>
    [".tsx", ".ts", ".jsx", ".js", ".json"].map((extension) => start + extension)
  const asTypeScript = path.replace(/(\.[cm]?)js(x?)$/, "$1ts$2")
  return [path, ...withExtensions(path), asTypeScript, ...withExtensions(join(path, "index"))]
}
