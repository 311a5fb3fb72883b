// unique-ids: an ID is the node's name, its incarnation number and a sequence number.
import * as dlab from "../dlab.js";

const node = new dlab.Node();
let incarnation = 0;
let count = 0;

node.on("init", () => {
  incarnation = (node.load("incarnation") ?? 0) + 1;
  node.save("incarnation", incarnation);
});
node.on("generate", (msg) => node.reply(msg, { type: "generate_ok", id: `${msg.dest}-${incarnation}-${++count}` }));
node.run();
