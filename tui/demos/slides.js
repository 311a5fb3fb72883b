// Steps through a demo's page (demo_page.c). The captions and all frames are already in the document, so this script
// only chooses what is visible.
//
// A stop is where the page waits: at each caption, and at the end of the last step if that changes the picture.
// While a step plays, its caption stays. The next caption appears together with the frame that it describes.
// With Play, or the fragment #play, the page continues by itself until the reader takes over.
"use strict";

const READING_MS = 1000, READING_MS_PER_CHARACTER = 45;
const LOOP_READING_MS = 4000;

const element = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));
const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");

const steps = Array.from(document.querySelectorAll("section"), section => {
  const [first, frames, playMs, fromMs, toMs] =
    ["first", "frames", "play", "from", "to"].map(key => Number(section.dataset[key]));
  return { section, first, frames, playMs, fromMs, toMs };
});

// A group appears in the first frame of its list, disappears in the second, and so on.
const groups = Array.from(document.querySelectorAll("g"), node =>
  ({ node, toggles: (node.dataset.frames || "").split(" ").map(Number) }));

const lastStep = steps.length - 1;
const lastStop = changesPicture(lastStep) ? steps.length : lastStep;
const goalStop = steps.findIndex(step => step.section.querySelector(".puzzle")); // Play ends before a solution
let currentStop = 0;
let shownFrame = -1;
let animation = 0; // the pending animation frame, while the step before currentStop plays
let automatic = false;
/** @type {{first: number, last: number} | null} */
let loop = null; // the stops that "#loop-4-6" repeats, until the reader takes over
let readingTimer = 0; // ends the wait at a stop, while automatic

/** @param {number} index */
function changesPicture(index) {
  const { first, frames } = steps[index];
  return groups.some(group => group.toggles.some(frame => frame > first && frame < first + frames));
}

/** Shows a step after the given part of it, from 0 to 1, has played.
 * @param {number} index
 * @param {number} part */
function draw(index, part) {
  const { first, frames, fromMs, toMs } = steps[index];
  const frame = first + Math.floor(part * (frames - 1));
  element("clock").textContent = `t = ${((fromMs + part * (toMs - fromMs)) / 1000).toFixed(3)} s`;
  if (frame === shownFrame) return;
  shownFrame = frame;
  for (const { node, toggles } of groups) {
    node.classList.toggle("on", toggles.filter(toggle => toggle <= frame).length % 2 === 1);
  }
}

/** @param {number} index */
function showCaption(index) {
  const ended = !animation && currentStop === lastStop;
  steps.forEach((step, i) => step.section.classList.toggle("current", i === index));
  document.body.classList.toggle("playing", animation !== 0);
  element("counter").textContent = `Step ${index + 1} of ${steps.length}`;
  const onward = currentStop === lastStep && !ended ? "Finish" : "Next";
  const label = currentStop === goalStop ? "Solution" : onward;
  element("next").textContent = animation ? "Skip" : label;
  element("next").setAttribute("aria-disabled", String(ended));
  for (const id of ["back", "replay"]) element(id).setAttribute("aria-disabled", String(currentStop === 0));
}

const fragmentOf = (/** @type {number} */ stop) => stop > lastStep ? "#end" : `#step-${stop + 1}`;

function stopOfFragment() {
  const match = /^#step-(\d+)$/.exec(location.hash);
  return location.hash === "#end" ? lastStop : match ? Math.min(Number(match[1]) - 1, lastStep) : 0;
}

/** @param {number} stop */
function jump(stop) {
  cancelAnimationFrame(animation);
  animation = 0;
  currentStop = Math.max(0, Math.min(stop, lastStop));
  const index = Math.min(currentStop, lastStep);
  showCaption(index);
  draw(index, currentStop - index);
  scheduleNext();
  try {
    if (stopOfFragment() !== currentStop) history.replaceState(null, "", fragmentOf(currentStop));
  } catch {
    // A sandboxed frame may not change its URL, and Safari limits how often a page does.
  }
}

/** Plays the step that leads to a stop.
 * @param {number} stop */
function playTo(stop) {
  const index = stop - 1, began = performance.now();
  const tick = () => {
    const part = (performance.now() - began) / steps[index].playMs;
    if (!(part < 1)) return jump(stop);
    animation = requestAnimationFrame(tick);
    draw(index, part);
  };
  jump(stop);
  tick();
  if (animation) showCaption(index);
  scheduleNext();
}

function scheduleNext() {
  clearTimeout(readingTimer);
  if (!automatic || animation) return;
  if (loop) {
    const { first, last } = loop;
    readingTimer = setTimeout(() => currentStop < last ? next() : jump(first), LOOP_READING_MS);
    return;
  }
  const characters = steps[currentStop]?.section.innerText.length ?? 0;
  readingTimer = setTimeout(() => [goalStop, lastStop].includes(currentStop) ? setAutomatic(false) : next(),
    READING_MS + characters * READING_MS_PER_CHARACTER);
}

/** @param {boolean} on */
function setAutomatic(on) {
  automatic = on;
  if (!on) loop = null;
  element("play").textContent = on ? "Pause" : "Play";
  element("steps").setAttribute("aria-live", on ? "off" : "polite");
  scheduleNext();
}

function play() {
  setAutomatic(!automatic);
  if (!automatic) jump(currentStop);
  else if (currentStop === lastStop) jump(0);
  else if (!animation) next();
}

/** Does what the reader asks for. A move to another step ends automatic play.
 * @param {() => void} action */
function perform(action) {
  if (action !== play && action !== notes) setAutomatic(false);
  action();
}

function next() {
  if (animation || currentStop === lastStop) jump(currentStop);
  else if (reducedMotion.matches) jump(currentStop + 1);
  else playTo(currentStop + 1);
}

function back() {
  jump(currentStop - 1);
}

// The reader asks for this motion, so it plays even with reduced motion.
function replay() {
  if (currentStop > 0) playTo(currentStop);
}

function notes() {
  element("notes").setAttribute("aria-pressed", String(document.body.classList.toggle("notes")));
}

const keys = new Map([
  ["ArrowRight", next], ["ArrowDown", next], ["PageDown", next], [" ", next],
  ["ArrowLeft", back], ["ArrowUp", back], ["PageUp", back],
  ["Home", () => jump(0)], ["End", () => jump(lastStop)],
  ["r", replay], ["R", replay], ["n", notes], ["N", notes], ["p", play], ["P", play],
]);

document.addEventListener("keydown", event => {
  const action = event.key === " " && event.shiftKey ? back : keys.get(event.key);
  const pressesButton = event.key === " " && event.target instanceof HTMLButtonElement;
  if (!action || pressesButton || event.ctrlKey || event.altKey || event.metaKey) return;
  event.preventDefault();
  perform(action);
});

for (const [id, action] of Object.entries({ back, next, play, replay, notes })) {
  element(id).addEventListener("click", event => {
    if (event.detail > 0) element(id).blur(); // after a mouse click, Space still means "next"
    perform(action);
  });
}

element("stage").addEventListener("click", event => {
  const box = element("stage").getBoundingClientRect();
  perform(event.clientX < box.left + box.width / 4 ? back : next);
});

addEventListener("hashchange", () => jump(stopOfFragment()));
document.body.classList.add("slides");
document.body.classList.toggle("embedded", parent !== window);
document.querySelector("nav")?.removeAttribute("hidden");
element("notes").hidden = !document.querySelector(".note");
const fragment = location.hash, looped = /^#loop-(\d+)-(\d+)$/.exec(fragment);
jump(looped ? Number(looped[1]) - 1 : stopOfFragment());
if (fragment === "#play" && !reducedMotion.matches) play();
if (looped && !reducedMotion.matches) {
  loop = { first: currentStop, last: Math.min(Number(looped[2]) - 1, lastStop) };
  setAutomatic(true);
}
