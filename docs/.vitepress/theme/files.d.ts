/** Types for non-TypeScript imports. */
declare module "*.css"
