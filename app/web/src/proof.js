// Shows the proof that a form would save. See app/src/ui/proof_preview.rs.

import { VIEW_EVENT, readView } from "./chart-view.js";
import { fitFields, followSubject } from "./figure-form.js";

const TYPING_PAUSE_MS = 400;
const VIEW_FIELD = "meaning[proof]";
/** The fields that a proof depends on. */
const INPUTS = /^(slug|item|text|evidence|analysis|meaning\[proof\]|(settings|figure)\[.*)$/;

/**
 * @param {HTMLElement} preview
 * @returns {{ destroy(): void }}
 */
export function enhance(preview) {
  const lifetime = new AbortController();
  const form = preview.closest("form");
  if (form) follow(form, preview, lifetime.signal);
  return { destroy: () => lifetime.abort() };
}

/**
 * @param {HTMLFormElement} form
 * @param {HTMLElement} preview
 * @param {AbortSignal} signal
 */
function follow(form, preview, signal) {
  const card = form.closest(".result-card");
  let timer = 0;
  let latest = "";
  async function update() {
    const fields = [...new FormData(form)].filter(([name]) => INPUTS.test(name));
    const body = new URLSearchParams(fields.map(([name, value]) => [name, String(value)]));
    if (signal.aborted || String(body) === latest) return;
    latest = String(body);
    const { content, figure } = body.get("text")?.trim() === "" ? { content: [] } : await load(preview.dataset.url ?? "", body, signal);
    if (String(body) !== latest) return;
    preview.replaceChildren(...content);
    if (figure) fitFields(form, figure);
  }
  /** @param {Event} [event] */
  function schedule(event) {
    clearTimeout(timer);
    timer = window.setTimeout(update, !event || event.type === "reset" ? 0 : TYPING_PAUSE_MS);
  }
  // The view is read whenever the form is, so that a finding never gets an earlier zoom.
  if (card) form.addEventListener("formdata", ({ formData }) => formData.set(VIEW_FIELD, JSON.stringify(readView(card, String(formData.get("evidence"))))), { signal });
  // Citing a line and opening another tab of a result change fields without an input event.
  for (const type of ["input", "click", "focusin", "reset", VIEW_EVENT]) (card ?? form).addEventListener(type, schedule, { signal });
  // Scrolling only while somebody types moves no button from under the pointer.
  if (card) form.addEventListener("input", (event) => event instanceof InputEvent && preview.scrollIntoView({ block: "nearest" }), { signal });
  followSubject(form, signal);
  schedule();
}

/**
 * @param {string} url
 * @param {URLSearchParams} body
 * @param {AbortSignal} signal
 * @returns {Promise<{ content: Node[], figure?: import("./figure-form.js").FigurePreview }>}
 */
async function load(url, body, signal) {
  try {
    const response = await fetch(url, { method: "POST", body, signal });
    const answer = await response.json();
    if (!response.ok) return { content: [createNote(`There is no preview: ${answer.refusal?.why ?? "the server could not read the evidence"}.`)] };
    if (!answer) return { content: [createNote("The report will show no proof.")] };
    if (typeof answer === "object") return { content: [parse(answer.html)], figure: answer };
    return { content: [createNote("Proof in the report, if this is a step or rules out a cause"), parse(answer)] };
  } catch {
    return { content: [createNote("The preview of the proof could not be loaded.")] };
  }
}

/** @param {string} innerHTML markup in which the server has escaped all text */
const parse = (innerHTML) => Object.assign(document.createElement("template"), { innerHTML }).content;

/** @param {string} textContent */
const createNote = (textContent) => Object.assign(document.createElement("p"), { className: "meta", textContent });
