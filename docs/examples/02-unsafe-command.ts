import { createSocket } from "node:dgram"

const socket = createSocket("udp4")
socket.send("EW-G", 20000, "127.0.0.1", () => socket.close())
