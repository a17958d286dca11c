// Without this file, Vitest would use the course's own configuration. The setting only keeps this folder tidy.
export default { test: { cache: false } }
