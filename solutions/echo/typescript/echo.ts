// echo: replies to each echo request with the same value.

import * as dlab from "../dlab.js";

const node = new dlab.Node<Contracts.Echo>();

node.on("echo", (msg) => {
  if ("in_reply_to" in msg.body && msg.body.in_reply_to !== null) return; // a reply is never answered
  if (node.rejectMalformed(msg, "echo:any")) return;
  node.reply(msg, { type: "echo_ok", echo: msg.body.echo });
});

node.run();
