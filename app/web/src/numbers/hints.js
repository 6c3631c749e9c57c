// Checks the numbers in a form's text while it is typed.

import { check } from "./check.js";
import { create, describeValue, getOutcome, listNotFound, renderStatus, suggest } from "./explain.js";

/** @import { CheckedNumber, Offer } from "./check.js" */

const TYPING_PAUSE_MS = 400;

/**
 * @param {HTMLElement} hints
 * @param {string} slug
 * @param {AbortSignal} signal
 */
export function followDraft(hints, slug, signal) {
  const form = hints.closest("form");
  if (!form) return;
  // A form can have several composers, each with its own hints.
  const findField = () => hints.closest(".composer")?.querySelector("textarea") ?? form.elements.namedItem("text");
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
    const content = create("div", {}, ...render(numbers, findField, claim.cites.length > 0 || hasCitation(claim.text)));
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

/** @param {string} text */
const hasCitation = (text) => /\b[A-Z]-[1-9]/.test(text);

/** @param {unknown} field */
const isTextField = (field) => field instanceof HTMLInputElement || field instanceof HTMLTextAreaElement;

/**
 * @param {HTMLFormElement} form
 * @param {unknown} field the field with the text
 */
function readClaim(form, field) {
  const fields = new FormData(form);
  const cited = [...fields.getAll("evidence"), ...fields.getAll("finding")].join(" ");
  return { text: isTextField(field) ? field.value : "", cites: [...(cited.match(/\b[EF]-[1-9]\d{0,8}\b/g) ?? [])] };
}

/**
 * @param {CheckedNumber[] | undefined} numbers
 * @param {() => unknown} findField
 * @param {boolean} isCited
 */
function render(numbers, findField, isCited) {
  if (!numbers) return [create("p", { class: "meta" }, "The numbers could not be checked.")];
  const list = /** @type {const} */ ([
    ["found", "Found in the cited evidence: "],
    ["computed", "Computed: "],
    ["reported", "Reported by an agent, not verified: "],
    ["unsearched", "Not searched: "],
  ]).flatMap(([outcome, label]) => {
    const texts = new Set(numbers.filter((number) => getOutcome(number) === outcome).map(({ text }) => text));
    return texts.size > 0 ? [renderStatus(outcome, label, [...texts].join(" · "))] : [];
  });
  list.push(...renderChoices(listNotFound(numbers, "unsearched"), findField));
  const untraced = listNotFound(numbers, "untraced");
  if (!isCited && untraced.length > 0) return [...list, create("p", { class: "meta" }, "This text cites no evidence, so its numbers cannot be looked up.")];
  for (const number of untraced) {
    list.push(renderStatus("untraced", `${number.text} could not be traced to the cited evidence. ${suggest(number)}`));
    list.push(...renderChoices(numbers.filter(({ text }) => text === number.text), findField));
  }
  for (const number of listNotFound(numbers, "contradicted")) {
    list.push(renderStatus("contradicted", create("b", {}, number.text), ` differs from the cited evidence. ${suggest(number)}`));
  }
  return list;
}

/**
 * The citations that would confirm these numbers, each once.
 * @param {CheckedNumber[]} numbers
 * @param {() => unknown} findField
 */
function renderChoices(numbers, findField) {
  const offers = numbers.flatMap((number) => (number.status === "not_found" && number.candidates) || []);
  const choices = [...new Map(offers.map((offer) => [offer.citation, offer])).values()].filter(({ citation }) => citation);
  return choices.length > 0 ? [create("div", { class: "number-choices" }, ...choices.map((offer) => renderChoice(offer, findField)))] : [];
}

/**
 * A button that adds a candidate's citation to the text.
 * @param {Offer} offer
 * @param {() => unknown} findField
 */
function renderChoice({ origin, citation }, findField) {
  const place = origin.line ? `${origin.evidence}:${origin.line}` : origin.evidence;
  const button = create("button", { type: "button", class: "button" }, `Cite ${place} · ${describeValue(origin)}`);
  button.addEventListener("click", () => {
    const field = findField();
    if (!isTextField(field)) return;
    // Without brackets, the report would print the citation as a part of the sentence.
    field.value = `${field.value.trimEnd()} (${citation})`;
    field.dispatchEvent(new Event("input", { bubbles: true }));
    field.focus();
  });
  return button;
}
