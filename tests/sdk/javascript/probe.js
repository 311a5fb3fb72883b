// probe: calls every function of the SDK on demand, like the probes in the other languages.

import * as dlab from "../dlab.js";

if (process.env.DLAB_EARLY) console.log("before the node");
const node = new dlab.Node();
let lives = 0;

node.on("init", () => {
  lives = (node.load("lives") ?? 0) + 1;
  node.save("lives", lives);
  node.log(`life ${lives} of ${node.id}`);
});
node.on("print", (msg) => process.stdout.write(msg.body.name));
node.on("echo", (msg) => node.reply(msg, { type: "echo_ok", echo: msg.body.echo }));
node.on("who", (msg) => {
  node.reply(msg, { type: "who_ok", id: node.id, ids: node.ids, config: node.config, now: node.now(), lives });
});
node.on("refuse", (msg) => node.replyError(msg, 22, 'no "way"\n'));
node.on("two", (msg) => {
  node.send("n2", { type: "one" });
  node.send("n3", { type: "two" });
  node.reply(msg, { type: "two_ok" });
});
node.on("arm", ({ body: { name, after } }) => {
  node.timer(name, after, () => node.send("c9", { type: "fired", name, now: node.now() }));
});
node.on("stop", (msg) => node.cancelTimer(msg.body.name));
node.on("ask", async (msg) => {
  const got = await node.rpc(msg.body.of, { type: "question" }, msg.body.timeout);
  node.send("c9", { type: "got", from: got.src, answer: got.body.type, code: got.body.code ?? -1, now: node.now() });
});
node.on("chance", (msg) => {
  node.reply(msg, { type: "chance_ok", ints: [1, 2, 3].map(() => node.random(1000)), unit: node.randomUnit() });
});
node.on("report", () => {
  node.state({ role: "leader", term: 3 });
  node.apply({ index: 7 });
});
node.on("hold", () => {
  node.show("log", { at: 3, text: "apple", tone: 1, settled: true });
  node.show("owner", { at: "k1", text: 'no "way"', tone: "n2" });
  node.show("log", { at: 4 });
  node.showAll("log", [{ at: 5, text: "pear", tone: 2 }, { at: "last" }]);
  node.showAll("log", []);
});
node.on("hold_many", (msg) => {
  node.showAll("log", Array.from({ length: msg.body.cells }, (_, at) => ({ at, text: "entry" })));
});
node.on("put", (msg) => node.reply(msg, { type: "put_ok", kept: node.save("value", msg.body.value) }));
node.on("fetch", (msg) => node.reply(msg, { type: "fetch_ok", value: node.load("value") }));
node.on("check", (msg) => node.rejectMalformed(msg, msg.body.name) || node.reply(msg, { type: "check_ok" }));

node.run();
