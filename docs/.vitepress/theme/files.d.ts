/** Types for non-TypeScript imports. */
declare module "*.vue" {
  import type { Component } from "vue"
  const component: Component
  export default component
}
declare module "*.css"
