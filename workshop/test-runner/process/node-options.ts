/**
 * Options for a Node process that runs tests. Node 20 optimizes code so early that compiling takes a third of the time
 * in short runs. Later versions do not have this option.
 */
export const optimizeLater = process.versions.node.startsWith("20.") ? ["--interrupt-budget=1000000"] : []
