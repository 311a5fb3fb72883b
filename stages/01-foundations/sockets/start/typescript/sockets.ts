// Lab sockets: send every line back to the client that sent it. `dlab guide sockets` has the rules.
//
// Node.js serves all connections from one event loop. This starter reads the input but does not reply yet.

import net from "node:net";
import process from "node:process";

// `conn` is a net.Socket. `dlab guide typescript` shows how to get the types of Node.js.
function serve(conn: any): void {
  // A chunk may hold part of a line, or several lines.
  conn.on("data", (chunk: Uint8Array) => {
    console.error("read", JSON.stringify(String(chunk))); // stderr is your log
    // Your code goes here: buffer the input and echo each complete line.
  });
  conn.on("end", () => conn.end()); // the client has finished sending
}

// Part 3: process.on("SIGTERM", ...) installs a signal handler.
const [host, port] = String(process.env.DLAB_LISTEN).split(":");
net.createServer({ allowHalfOpen: true }, serve).listen(Number(port), host);
