// Leaves packages out of a bundle. This is plain JavaScript, because the CLI's own bundle needs it.

/**
 * Returns a plugin that makes a bundle load these packages when it runs. An ordinary import would look for them beside
 * the bundle, where it could find another version that the student has installed.
 * @param {readonly string[]} names
 * @param {string} courseRoot
 * @returns {import("esbuild").Plugin}
 */
export function unbundledPackages(names, courseRoot) {
  return {
    name: "unbundled packages",
    setup(builder) {
      const namespace = "unbundled"
      builder.onResolve({ filter: new RegExp(`^(${names.join("|")})$`) }, ({ path }) => ({ path, namespace }))
      builder.onLoad({ filter: /.*/, namespace }, ({ path }) => ({
        contents: `module.exports = require("#host/runtime").requirePackage(${JSON.stringify(path)})`,
        resolveDir: courseRoot,
      }))
    },
  }
}
