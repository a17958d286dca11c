// Without this file, Vitest would use the course's own configuration. With CommonJS and no cache, it writes nothing.
module.exports = { test: { cache: false } }
