/** Project 2's traffic light, without the controller, which needs sockets. */
export { initial, lights, step, explore } from "#02-traffic-light"
