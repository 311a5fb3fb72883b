// Prepares a JavaScript node for `dlab debug`. usage: node --require inspector_launcher.cjs SCRIPT [ARGUMENTS]
//
// It works with any SDK copy or with none. debug_node.h describes the environment and the notes.
"use strict";

const fs = require("node:fs");
const path = require("node:path");
const { Worker, isMainThread } = require("node:worker_threads");

const START_LIMIT_MS = 30000;
const DISCONNECT_LIMIT_MS = 1000;
const NAP_MAX_MS = 5;

const flag = new Int32Array(new SharedArrayBuffer(4)); // 1: the prompt is connected; 2: it is to disconnect

/** The inspector cannot interrupt a read, but it can interrupt Atomics.wait. dlab has made the input non-blocking. */
function waitInterruptibly() {
  const { readSync } = fs;
  const unset = new Int32Array(new SharedArrayBuffer(4));
  fs.readSync = (/** @type {number} */ fd, /** @type {unknown[]} */ ...args) => {
    for (let nap = 0.05; ; nap = Math.min(2 * nap, NAP_MAX_MS)) {
      try {
        return readSync(fd, ...args);
      } catch (/** @type {any} */ error) {
        if (fd !== 0 || error.code !== "EAGAIN") throw error;
      }
      Atomics.wait(unset, 0, 0, nap);
    }
  };
}

function startPrompt() {
  new Worker(path.join(__dirname, "inspector_prompt.cjs"), { workerData: flag, execArgv: [] }).unref();
  if (Atomics.wait(flag, 0, 0, START_LIMIT_MS) === "timed-out") throw new Error("cannot connect to the inspector");
  process.on("exit", () => { // or Node.js would say that it waits for the debugger
    Atomics.store(flag, 0, 2);
    Atomics.wait(flag, 0, 2, DISCONNECT_LIMIT_MS);
    Atomics.wait(flag, 0, 0, NAP_MAX_MS); // takes the inspector's interrupt
  });
}

const folder = process.env.DLAB_DEBUG_DIR;
delete process.env.DLAB_DEBUG_DIR; // a process that the node forks inherits --require
if (isMainThread && folder) {
  process.env.DLAB_INSPECTOR_DIR = folder;
  waitInterruptibly();
  if (!process.env.DLAB_DEBUG_EXTERNAL) startPrompt();
  fs.writeFileSync(path.join(folder, "notes"), "l");
}
