// Checks the numbers in a form's text while it is typed.

import { check } from "./check.js";
import { create, describeContradiction, getOutcome, listNotFound, renderStatus } from "./explain.js";

/** @import { CheckedNumber, Page } from "./check.js" */

const TYPING_PAUSE_MS = 400;

/** The start of the one line that lists the numbers of an outcome. */
const LABELS = /** @type {const} */ ([
  ["found", "Found in the cited evidence: "],
  ["computed", "Computed: "],
  ["uncertain", "In a cited line, but perhaps about something else: "],
  ["untraced", "Not traced to the cited evidence: "],
  ["unsearched", "Not searched: "],
  ["reported", "Reported by an agent, not verified: "],
]);

/**
 * @param {HTMLElement} hints
 * @param {string} slug
 * @param {AbortSignal} signal
 */
export function followDraft(hints, slug, signal) {
  const form = hints.closest("form");
  if (!form) return;
  // A form can have several composers, each with its own hints.
  const composer = hints.closest(".composer");
  const findField = () => composer?.querySelector("textarea") ?? form.elements.namedItem("text");
  let timer = 0;
  let latest = "";
  const update = async () => {
    const claim = readClaim(form, findField());
    const key = JSON.stringify(claim);
    if (signal.aborted || key === latest) return;
    latest = key;
    const numbers = await check(slug, claim);
    if (key !== latest) return;
    if (!numbers) latest = "";
    const content = create("div", {}, ...render(numbers, composer !== null));
    // A screen reader announces every change.
    if (content.textContent !== hints.textContent) hints.replaceChildren(...content.childNodes);
    // A warning below the window's edge would be missed. Nothing scrolls unless somebody is typing.
    const isTyping = document.activeElement === form.elements.namedItem("text");
    if (isTyping && hints.textContent) (form.querySelector(".finding-submit") ?? hints).scrollIntoView({ block: "nearest" });
  };
  /** @param {Event} [event] */
  const schedule = (event) => {
    clearTimeout(timer);
    timer = window.setTimeout(update, event?.type === "reset" ? 0 : TYPING_PAUSE_MS);
  };
  // Choosing evidence and citing a line change fields without an input event.
  for (const type of ["input", "click", "focusin", "reset"]) form.addEventListener(type, schedule, { signal });
  schedule();
}

/** @param {unknown} field */
const isTextField = (field) => field instanceof HTMLInputElement || field instanceof HTMLTextAreaElement;

/**
 * @param {HTMLFormElement} form
 * @param {unknown} field the field with the text
 */
function readClaim(form, field) {
  const fields = new FormData(form);
  const cited = [...fields.getAll("evidence"), ...fields.getAll("finding")].join(" ");
  return { text: isTextField(field) ? field.value : "", cites: [...(cited.match(/\b[EF]-[1-9]\d{0,8}\b/g) ?? [])], page: readPage(fields) };
}

/**
 * The settings with which an analysis drafted the form's text. The check tries its defaults anyway.
 * @param {FormData} fields
 * @returns {Page | undefined}
 */
function readPage(fields) {
  /** @type {Page["settings"]} */
  const settings = [];
  fields.forEach((value, field) => {
    const name = field.match(/^settings\[(.+)\]$/)?.[1];
    if (name && typeof value === "string") settings.push([name, value]);
  });
  const analysis = fields.get("analysis");
  return typeof analysis === "string" && settings.length > 0 ? { analysis, settings } : undefined;
}

/**
 * @param {CheckedNumber[] | undefined} numbers
 * @param {boolean} isQuiet whether only warnings are shown, as below a status, a note or a section
 */
function render(numbers, isQuiet) {
  if (!numbers) return [create("p", { class: "meta" }, "The numbers could not be checked.")];
  const lines = LABELS.filter(([outcome]) => !isQuiet || outcome === "reported").flatMap(([outcome, label]) => {
    const texts = new Set(numbers.filter((number) => getOutcome(number) === outcome).map(({ text }) => text));
    return texts.size > 0 ? [renderStatus(outcome, label, [...texts].join(" · "))] : [];
  });
  const warnings = listNotFound(numbers, "contradicted").map((number) =>
    renderStatus("contradicted", create("b", {}, number.text), ` differs from the cited evidence. ${describeContradiction(number)}`),
  );
  return [...lines, ...warnings];
}
