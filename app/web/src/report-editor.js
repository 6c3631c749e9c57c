// Looks after the focus and the caret in the editor of the post-mortem. See app/src/features/post_mortem/editor.rs.

import { takeSuggestion } from "./drafts.js";
import { insertParagraph, placeCaret } from "./report-editor/caret.js";
import { followSearch } from "./report-editor/search.js";

/** A click on one of these does not open the text around it. */
const NOT_TEXT = "a, button, summary, figure, .report-timeline, #follow-ups table";
const MAIN_FIELD = "[name=title], [name=remark], [name=heading]:invalid, [name=text]";

/**
 * @param {HTMLElement} sheet
 * @returns {{ destroy(): void }}
 */
export function enhance(sheet) {
  const lifetime = new AbortController();
  const { signal } = lifetime;
  const page = sheet.closest("main");
  if (page) {
    followForms(page, signal);
    followInsertions(page, signal);
    followSearch(page, signal);
    sheet.classList.add("is-ready");
    sheet.querySelector("textarea")?.focus();
  }
  return { destroy: () => lifetime.abort() };
}

/**
 * @param {HTMLElement} page
 * @param {AbortSignal} signal
 */
function followForms(page, signal) {
  /** @param {MouseEvent} event */
  async function handleClick({ target }) {
    if (!(target instanceof Element)) return;
    const link = target.closest("a");
    if (link?.hash.startsWith("#edit-")) {
      const form = await waitForForm(link);
      fillFromSuggestion(form, link.dataset);
      return focusField(form, link.dataset);
    }
    const selection = getSelection();
    // Whoever selects text wants to copy it.
    if (!target.closest(".draft-text") || target.closest(NOT_TEXT) || selection?.type === "Range") return;
    const find = selection?.anchorNode?.nodeValue?.slice(0, selection.anchorOffset);
    const field = target.closest(".sheet-heading:not(.draft-question *)") ? "heading" : undefined;
    focusField(await openForm(target.closest(".draft-section")?.querySelector(".edit-text")), { field, find });
  }
  page.addEventListener("click", handleClick, { signal });
  page.addEventListener("reset", keepSavedText, { signal });
}

/**
 * @param {Element | null} form
 * @param {{ suggestion?: string, heading?: string, text?: string }} offered what the clicked link has of a suggestion
 */
function fillFromSuggestion(form, { suggestion, heading, text }) {
  const [headingField, textField] = ["heading", "text"].map((name) => form?.querySelector(`[name=${name}]`));
  if (!suggestion) return;
  if (heading && headingField instanceof HTMLInputElement) takeSuggestion(headingField, heading, suggestion);
  if (text && textField instanceof HTMLTextAreaElement) takeSuggestion(textField, text, suggestion);
}

/**
 * A saved form stays until the sheet has its text, and must not return to the old text meanwhile.
 * @param {Event} event
 */
function keepSavedText(event) {
  const form = event.target;
  if (!(form instanceof HTMLFormElement) || !form.closest(".draft-form")) return;
  event.preventDefault();
  const edit = form.closest(".draft-section")?.querySelector(".edit-text");
  if (edit instanceof HTMLElement && form.contains(document.activeElement)) edit.focus({ preventScroll: true });
  form.inert = true;
}

/**
 * @param {HTMLElement} page
 * @param {AbortSignal} signal
 */
function followInsertions(page, signal) {
  /** @type {Element | undefined} */
  let lastForm;
  /** @type {Element | null} */
  let lastSection = null;

  /** @param {FocusEvent} event */
  function remember({ target }) {
    const form = target instanceof Element && target.closest(".draft-form:has(.composer)");
    if (form) [lastForm, lastSection] = [form, form.closest(".draft-section")];
  }

  async function findTarget() {
    const open = [...page.querySelectorAll(".draft-form:has(form:not([inert], [aria-busy]) .composer)")];
    if (open.length > 0) return open.find((form) => form === lastForm) ?? open[0];
    // A form that was just sent is about to close.
    while (lastForm?.isConnected && lastForm.querySelector("[inert], [aria-busy]")) await new Promise(requestAnimationFrame);
    return openForm(lastSection?.querySelector(".edit-text") ?? page.querySelector(".default-form"));
  }

  /** @param {MouseEvent} event */
  async function handleClick({ target }) {
    if (!(target instanceof HTMLElement) || !target.dataset.insert) return;
    const picker = target.closest(".composer");
    const area = (picker ?? (await findTarget()))?.querySelector("[name=text]");
    if (area instanceof HTMLTextAreaElement) insertParagraph(area, target.dataset.insert, picker !== null);
  }
  page.addEventListener("focusin", remember, { signal });
  page.addEventListener("click", handleClick, { signal });
}

/** @param {Element | null | undefined} link */
async function openForm(link) {
  if (!(link instanceof HTMLAnchorElement)) return null;
  link.click();
  return waitForForm(link);
}

/**
 * The page builds the form of a clicked link before the next task. The form is locked while its draft is merged, and while it is sent.
 * @param {HTMLAnchorElement} link
 */
async function waitForForm(link) {
  const find = () => document.getElementById(link.hash.slice(1));
  if (!find()) await new Promise((resolve) => setTimeout(resolve));
  while (find()?.querySelector("[data-locked]")) await new Promise(requestAnimationFrame);
  return find();
}

/**
 * @param {Element | null} form
 * @param {{ field?: string, find?: string }} wanted the name of a field, and the words after which its caret belongs
 */
function focusField(form, { field, find }) {
  const control = form?.querySelector(field ? `[name=${field}]` : MAIN_FIELD);
  if (control instanceof HTMLTextAreaElement) placeCaret(control, find ?? "");
  if (control instanceof HTMLInputElement) control.select();
  if (control instanceof HTMLElement) control.focus();
}
