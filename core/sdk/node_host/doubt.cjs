// Ends the host when a program does something that a later incarnation might notice. dlab then starts it cold.
"use strict";

const { openSync, writeSync } = require("node:fs");

const { kill, pid } = process;
const log = process.env.DLAB_HOST_LOG;

/** @type {(reason: string) => never} */
function doubt(reason) {
  try {
    writeSync(2, `dlab: this node needs cold starts: ${reason}\n`);
    if (log) writeSync(openSync(log, "a"), `${reason}\n`);
  } catch {
    // The host must end even if the reason cannot be written.
  }
  for (;;) kill(pid, "SIGKILL"); // process.exit would run the program's listeners
}

/**
 * A stand-in for a function or object, which ends the host when it is used.
 * @param {string} name
 * @returns {any}
 */
function trap(name) {
  const use = () => doubt(`it uses ${name}`);
  return new Proxy(function () {}, { apply: use, construct: use, get: use, set: use, has: use });
}

/**
 * Makes a call of these methods end the host. The program may still read them, or replace them.
 * @param {any} object
 * @param {string[]} names
 */
function forbid(object, names) {
  for (const name of names.filter((name) => typeof object[name] === "function")) {
    const value = function () {
      doubt(`it calls ${name}`);
    };
    // Some inherited methods are read-only on Node.js 18.
    if (!Reflect.set(object, name, value)) {
      Object.defineProperty(object, name, { value, writable: true, configurable: true });
    }
  }
}

module.exports = { doubt, trap, forbid };
