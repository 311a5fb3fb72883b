// The globals and built-in modules that a program may use in the host. They keep no state but their properties.
"use strict";

const fs = require("node:fs");
const Module = require("node:module");
const timers = require("node:timers");
const timerPromises = require("node:timers/promises");
const { doubt, forbid, trap } = require("./doubt.cjs");
const shared = require("./shared_objects.cjs");

const MODULES = new Set(("assert assert/strict buffer crypto events fs fs/promises module os path path/posix process " +
  "stream stream/promises string_decoder timers timers/promises url util util/types").split(" "));
// Node.js loads some globals on first use. These are safe, and the others end the host.
const LAZY_GLOBALS = new Set(("AbortController AbortSignal Buffer DOMException Event EventTarget TextDecoder " +
  "TextEncoder URL URLSearchParams atob btoa performance process structuredClone").split(" "));
const UNSAFE_GLOBALS = new Set("BroadcastChannel FinalizationRegistry MessageChannel WebAssembly fetch".split(" "));

const load = Module._load;
/** @type {Map<string, any>} */
const loaded = new Map();

/** @type {(object: object, name: string, get: () => unknown) => void} */
function replaceAccessor(object, name, get) {
  Object.defineProperty(object, name, { get, set: () => doubt(`it sets ${name}`) });
}

/** Its asynchronous functions run on other threads, and could call back into a later incarnation. */
function synchronousCrypto() {
  const crypto = { ...load("node:crypto"), subtle: trap("subtle"), webcrypto: trap("webcrypto") };
  for (const [name, original] of Object.entries(crypto)) {
    if (!/^[a-z]/.test(name) || name === "subtle" || name === "webcrypto" || typeof original !== "function") continue;
    crypto[name] = (/** @type {unknown[]} */ ...args) =>
      typeof args.at(-1) === "function" ? doubt(`it calls ${name} with a callback`) : original(...args);
  }
  forbid(crypto, ["setEngine", "setFips"]);
  return crypto;
}

/**
 * @param {string} specifier
 * @returns {any} the module's exports; undefined if it is not built in
 */
function builtin(specifier) {
  if (!Module.isBuiltin(specifier)) return undefined;
  const name = specifier.replace(/^node:/, "");
  if (!MODULES.has(name)) doubt(`it loads ${specifier}`);
  if (!loaded.has(name)) {
    const exports = name === "crypto" ? synchronousCrypto() : load(`node:${name}`);
    if (name === "os") forbid(exports, ["setPriority"]);
    if (name === "util") shared.record(exports.inspect.defaultOptions, 0);
    shared.record(exports, 1);
    loaded.set(name, exports);
  }
  return loaded.get(name);
}

function restrictGlobals() {
  for (const [name, property] of Object.entries(Object.getOwnPropertyDescriptors(globalThis))) {
    if (!property.get && !UNSAFE_GLOBALS.has(name)) continue;
    if (!LAZY_GLOBALS.has(name)) replaceAccessor(globalThis, name, () => doubt(`it uses ${name}`));
    else Object.defineProperty(globalThis, name, { value: Reflect.get(globalThis, name), writable: true });
  }
  forbid(Atomics, ["waitAsync"]);
  forbid(AbortSignal, ["timeout"]);
  forbid(console, ["count", "group", "groupCollapsed", "time"]);
  forbid(performance, ["mark", "measure"]);
}

/** The SDK replaces the streams, timers and file operations with its own. Those of Node.js outlive an incarnation. */
function restrictModules() {
  for (const name of ["stdin", "stdout", "stderr"]) replaceAccessor(process, name, () => trap(`process.${name}`));
  forbid(process, ["binding", "chdir", "dlopen", "emitWarning", "getBuiltinModule", "setSourceMapsEnabled",
    "setUncaughtExceptionCaptureCallback", "umask"]);
  forbid(fs.promises, Object.keys(fs.promises));
  forbid(fs, [...Object.keys(fs).filter((name) => `${name}Sync` in fs), "opendirSync", "watch", "watchFile"]);
  forbid(timerPromises, ["setInterval", "setTimeout"]);
  forbid(timerPromises.scheduler, ["wait"]);
  forbid(timers, ["setInterval"]);
  forbid(globalThis, ["setInterval"]);
  forbid(Module, ["register", "registerHooks"]);
  forbid(load("node:stream"), ["setDefaultHighWaterMark"]);
  const events = load("node:events");
  const { defaultMaxListeners, captureRejections } = events;
  forbid(events, ["setMaxListeners"]);
  return () => events.defaultMaxListeners === defaultMaxListeners && events.captureRejections === captureRejections;
}

/** Call it once, after all other changes to the built-ins. Returns a function that undoes the program's changes. */
function prepare() {
  restrictGlobals();
  const hasDefaultSettings = restrictModules();
  for (const object of [process.env, process.moduleLoadList, process.config, process.versions]) shared.exempt(object);
  shared.record(globalThis, 1);
  for (const sample of [[].values(), new Map().values(), new Set().values(), (function* () {})()]) {
    shared.record(Object.getPrototypeOf(sample), 0);
  }
  // The SDK changes these, and must not do so before they are recorded.
  for (const name of ["fs/promises", "fs", "module", "timers", "timers/promises", "events", "stream"]) builtin(name);
  return () => {
    shared.restore();
    if (!hasDefaultSettings()) doubt("it changed the defaults of EventEmitter");
  };
}

module.exports = { builtin, prepare };
