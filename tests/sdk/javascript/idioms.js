// idioms: answers each request with what happened, and when, in one use of Node.js's asynchronous functions.
import fs from "node:fs";
import { open, readFile, rename, writeFile } from "node:fs/promises";
import { setInterval as every, setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";
import * as dlab from "../dlab.js";

await delay(1); // before the node runs
const node = new dlab.Node();
let early = -1;
setTimeout(() => (early = node.now()), 5000);

/** @type {Record<string, (note: (what: unknown) => void) => Promise<unknown>>} */
const cases = {
  async sleep(note) {
    await Promise.all([30, 10, 10, 0].map((ms, i) => node.sleep(ms).then(() => note(i))));
    await Promise.resolve().then(() => node.sleep(NaN)).catch((error) => note(error.name));
  },
  async timeouts(note) {
    const cancelled = setTimeout(note, 5, "cancelled");
    const refreshed = setTimeout(note, 15, "refreshed");
    clearTimeout(Number(cancelled));
    setTimeout(() => Promise.resolve().then(() => note("microtask")).then(() => clearTimeout(last)), 10);
    setTimeout(() => note(refreshed.refresh().unref().hasRef()), 10);
    const last = setTimeout(note, 10, "cancelled");
    const interval = setInterval(note, 20, "tick");
    await promisify(setTimeout)(50);
    clearInterval(interval);
    await delay(50);
  },
  async signals(note) {
    const signal = AbortSignal.timeout(25);
    try {
      for await (const value of every(10, "tick", { signal })) note(value);
    } catch (/** @type {any} */ error) {
      note(`${error.name} ${error.cause.name}`);
    }
  },
  async immediates(note) {
    for (let i = 0; i < 20; i++) await new Promise(setImmediate);
    note("chain");
    let ready = false;
    setTimeout(() => (ready = true), 3);
    while (!ready) await new Promise(setImmediate);
    note("polled");
  },
  async clocks(note) {
    const [date, elapsed] = [Date.now(), performance.now()];
    await node.sleep(7);
    note([new Date().getTime() - date, performance.now() - elapsed, Date.now() === node.wall(), new Date(5).getTime()]);
  },
  async files(note) {
    const file = `${node.dataDir}/file`;
    await writeFile(`${file}.tmp`, ["a", "b"]);
    await rename(`${file}.tmp`, file);
    const handle = await open(file, "a+");
    await handle.write("\nc");
    await handle.appendFile("d\n");
    await handle.sync();
    const { bytesRead, buffer } = await handle.read(Buffer.alloc(2), 0, 2, 3);
    await handle.close();
    note([bytesRead, String(buffer), await readFile(file, "utf8")]);
    for await (const line of (await open(file)).readLines()) note(line);
    for await (const chunk of fs.createReadStream(file)) note(chunk.length);
    await new Promise((done) => fs.createWriteStream(file).end("streamed").on("close", done));
    note(await promisify(fs.readFile)(file, "utf8"));
    await Promise.all([fs.promises.stat(`${file}.no`).catch((/** @type {any} */ error) => note(error.code)),
      new Promise((done) => fs.stat(`${file}.no`, (/** @type {any} */ error) => done(note(error.code))))]);
  },
  async random(note) {
    note([Math.random(), Math.random(), node.random(1000), early]);
  },
};

for (const [type, run] of Object.entries(cases)) {
  node.on(type, async (msg) => {
    const start = node.now();
    /** @type {unknown[]} */
    const notes = [];
    await run((what) => notes.push([node.now() - start, what]));
    node.reply(msg, { type: `${type}_ok`, notes });
  });
}

node.run();
