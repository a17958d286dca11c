/** Project 8's fuzzer, shrinker and model checker. */
export * from "#08-testing"
