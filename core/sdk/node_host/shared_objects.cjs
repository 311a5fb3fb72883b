// Records the properties of the objects that all incarnations share, such as Array.prototype, and restores them.
"use strict";

const { doubt } = require("./doubt.cjs");

const { defineProperty, deleteProperty, getOwnPropertyDescriptor, getPrototypeOf, isExtensible, ownKeys } = Reflect;
const { is } = Object;

/**
 * @typedef {object} Recording
 * @property {object} object
 * @property {object | null} prototype
 * @property {boolean} extensible
 * @property {PropertyKey[]} keys
 * @property {any[]} properties the descriptor of each key
 */

/** @type {Recording[]} */
const recordings = [];
const seen = new Set();

/**
 * Records an object and its prototypes, and likewise what its properties hold, down to a depth.
 * @param {any} object
 * @param {number} depth
 */
function record(object, depth) {
  if (Object(object) !== object || seen.has(object)) return;
  seen.add(object);
  const keys = ownKeys(object);
  const properties = keys.map((key) => getOwnPropertyDescriptor(object, key));
  recordings.push({ object, prototype: getPrototypeOf(object), extensible: isExtensible(object), keys, properties });
  keys.forEach((key, i) => {
    const value = properties[i]?.value;
    const isMethod = typeof value === "function" && !/^[A-Z]/.test(String(key)) && Object.keys(value).length === 0;
    if (key === "prototype") record(value, 0);
    else if (depth > 0 && typeof key === "string" && !key.startsWith("_") && !isMethod) record(value, depth - 1);
  });
  record(getPrototypeOf(object), 0);
}

/** @param {object} object one whose changes are harmless, or are undone elsewhere */
function exempt(object) {
  seen.add(object);
}

/** @type {(a: any, b: any) => boolean} */
function isSameProperty(a, b) {
  return a !== undefined && is(a.value, b.value) && a.get === b.get && a.set === b.set && a.writable === b.writable &&
    a.enumerable === b.enumerable && a.configurable === b.configurable;
}

/** The program may have replaced any method, so this calls none. */
function restore() {
  for (let r = 0; r < recordings.length; r++) {
    const { object, prototype, extensible, keys, properties } = recordings[r];
    if (getPrototypeOf(object) !== prototype || isExtensible(object) !== extensible) doubt("it changed a built-in");
    for (let i = 0; i < keys.length; i++) {
      const now = getOwnPropertyDescriptor(object, keys[i]);
      if (isSameProperty(now, properties[i])) continue;
      if (!now || !defineProperty(object, keys[i], properties[i])) doubt(`it removed or froze ${String(keys[i])}`);
    }
    const current = ownKeys(object);
    for (let i = 0, known = 0; current.length > keys.length && i < current.length; i++) {
      if (current[i] === keys[known]) known++;
      else if (!deleteProperty(object, current[i])) doubt(`it added ${String(current[i])} for good`);
    }
  }
}

module.exports = { record, exempt, restore };
