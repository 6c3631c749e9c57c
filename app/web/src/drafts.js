// Puts a draft into a form whose saved values have changed since the draft began.

import { fill, identify, isChanged, isText, listFields, readDrafts, readText, writeDrafts } from "../../src/ui/typed.js";
import { mergeTexts } from "./drafts/merge.js";
import { seal, unseal } from "./drafts/sealing.js";

/**
 * @typedef {import("../../src/ui/typed.js").Field} Field
 * @typedef {import("../../src/ui/typed.js").Edit} Edit
 * @typedef {import("../../src/ui/typed.js").Draft} Draft
 */

/**
 * @param {Field} field
 * @returns {field is HTMLInputElement}
 */
const isCheckable = (field) => ["checkbox", "radio"].includes(field.type);

/**
 * @param {Field} field
 * @returns {Edit}
 */
function readField(field) {
  const [id, value] = [identify(field), field.value];
  if (field instanceof HTMLSelectElement) {
    const initial = [...field.options].find((option) => option.defaultSelected) ?? field.options[0];
    return { id, before: initial?.value ?? "", value };
  }
  // A hidden field has no default value, so one that the user can change names its initial value.
  if (field.type === "hidden") return { id, before: field.dataset.initial ?? value, value };
  return isCheckable(field) ? { id: `${id}=${value}`, before: String(field.defaultChecked), value: String(field.checked) } : readText(field);
}

/**
 * @param {Field} field
 * @param {string} value
 */
function writeField(field, value) {
  if (isCheckable(field)) field.checked = value === "true";
  else fill(field, value);
  field.dispatchEvent(new Event("change", { bubbles: true }));
}

/**
 * @param {string} text
 * @param {Record<string, () => void>} choices the action of each button, by its label
 */
function createNotice(text, choices = {}) {
  const notice = Object.assign(document.createElement("div"), { className: "notice info draft-notice" });
  notice.setAttribute("role", "status");
  notice.append(Object.assign(document.createElement("p"), { textContent: text }));
  for (const [label, choose] of Object.entries(choices)) {
    const button = Object.assign(document.createElement("button"), { type: "button", className: "button", textContent: label });
    button.addEventListener("click", choose);
    notice.append(button);
  }
  return notice;
}

/**
 * The hidden field that says where the text of `field` came from, if its form has one.
 * @param {Field} field
 * @returns {HTMLInputElement | null | undefined}
 */
const findOrigin = (field) => field.form?.querySelector(`[data-origin-of="${field.name}"]`);

/**
 * Shows a notice below a field, with a button for each version. The buttons stay, and each version keeps what was typed into it, so a
 * wrong choice costs one click.
 * @param {Field} field
 * @param {string} text
 * @param {Record<string, string>} versions by the label of their button; the field holds the first
 * @param {Record<string, string>} origins of the versions whose origin is not that of the first
 */
function offerVersions(field, text, versions, origins = { "Use the current version": "" }) {
  const origin = findOrigin(field);
  const firstOrigin = origin?.value ?? "";
  let [chosen] = Object.keys(versions);
  const choose = (/** @type {string} */ label) => {
    versions[chosen] = readField(field).value;
    origins[chosen] = origin?.value ?? "";
    chosen = label;
    if (origin) fill(origin, origins[label] ?? firstOrigin);
    writeField(field, versions[label]);
  };
  const choices = Object.keys(versions).map((label) => [label, () => choose(label)]);
  const anchor = field.closest("[data-row], .columns") ?? field.closest(".field, .composer") ?? field;
  // Two notices would offer different texts under one label.
  if (anchor.nextElementSibling?.matches(".draft-notice") && !anchor.matches("[data-row], .columns")) anchor.nextElementSibling.remove();
  anchor.after(createNotice(text, Object.fromEntries(choices)));
}

/**
 * Puts a suggested text into a field, and merges it with what the author has already typed there.
 * @param {Field} field
 * @param {string} text
 * @param {string} key identifies the suggestion
 */
export function takeSuggestion(field, text, key) {
  const origin = findOrigin(field);
  if (origin?.value === key) return;
  const { before, value: draft } = readField(field);
  const draftOrigin = origin?.value ?? "";
  if (origin) fill(origin, key);
  if (draft === before || draft === text) return writeField(field, text);
  const merged = field.type === "textarea" ? mergeTexts({ base: before, draft, saved: text }) : text;
  writeField(field, merged);
  const label = field.type === "textarea" ? "Use both" : "Use the suggestion";
  offerVersions(field, "You already had a draft here.", { [label]: merged, "Use my draft": draft }, { "Use my draft": draftOrigin });
}

/**
 * Says that a field holds a draft, which could otherwise be taken for the saved text.
 * @param {Field} field
 */
export function markRestored(field) {
  const { before, value } = readField(field);
  offerVersions(field, "Your unsaved draft was restored.", { "Use my draft": value, "Use the current version": before });
}

/**
 * @param {Field} field
 * @param {Edit} edit
 */
function applyEdit(field, { before: base, value: draft }) {
  const saved = readField(field).before;
  if (draft.trim() === saved.trim()) return;
  if (base === saved || "stamped" in field.dataset) return writeField(field, draft);
  const versions = { "Use my draft": draft, "Use the current version": saved };
  if (field.type === "textarea") {
    const merged = mergeTexts({ base, draft, saved });
    writeField(field, merged);
    offerVersions(field, "This text has changed since you began, so your draft was merged into it.", { "Use both": merged, ...versions });
  } else {
    const shown = field instanceof HTMLSelectElement ? field.selectedOptions[0]?.text : saved;
    writeField(field, draft);
    offerVersions(field, `This field has ${shown ? `changed to “${shown}”` : "been cleared"} since you began.`, versions);
  }
}

/**
 * The fields that the author left alone keep their new values.
 * @param {HTMLFormElement} form
 * @param {Edit[]} texts
 * @param {Edit[]} choices
 */
function applyEdits(form, texts, choices = []) {
  const untouched = listFields(form).filter((field) => !isChanged(readField(field)));
  for (const edit of [...choices, ...texts].filter(isChanged)) {
    const field = untouched.find((field) => readField(field).id === edit.id);
    if (field) applyEdit(field, edit);
    else if (texts.includes(edit) && edit.value) {
      (form.querySelector(".card-body") ?? form).prepend(createNotice(`This part of your draft no longer has a place in the form: ${edit.value}`));
    }
  }
}

/**
 * Moves the texts and choices of a refused form into the form that has replaced it.
 * @param {HTMLFormElement} outdated
 * @param {HTMLFormElement} form
 */
export function carryOver(outdated, form) {
  const fields = listFields(outdated);
  applyEdits(form, fields.filter(isText).map(readField), fields.filter((field) => !isText(field)).map(readField));
}

/**
 * Repeats those choices of a draft that the form still offers.
 * @param {HTMLFormElement} form
 * @param {Record<string, string>} choices by the name of their field
 */
export function restoreChoices(form, choices) {
  for (const field of listFields(form)) {
    const value = choices[field.name];
    const offered = field instanceof HTMLSelectElement ? [...field.options] : [field];
    if (!form.isConnected || !offered.some((option) => option.value === value)) continue;
    writeField(field, isCheckable(field) ? "true" : value);
    field.dispatchEvent(new Event("input", { bubbles: true }));
  }
}

/**
 * Nothing knows what was redacted, so only the author can tell whether their own words repeat it. The form cannot be sent until they have.
 * @param {HTMLFormElement} form
 * @param {Draft} draft
 */
function requireCheck(form, { redactions = 0 }) {
  const notice = createNotice("Text was redacted from this incident after you began this draft. Saving must not bring it back.");
  notice.classList.replace("info", "warning");
  notice.classList.add("draft-check");
  const label = Object.assign(document.createElement("label"), { className: "choice" });
  label.append(Object.assign(document.createElement("input"), { type: "checkbox", required: true, value: redactions }), "My draft has nothing that was redacted");
  notice.append(label);
  (form.querySelector(".card-body") ?? form).prepend(notice);
  for (const type of ["reset", "discard"]) form.addEventListener(type, () => notice.remove());
}

/** @param {Draft} draft */
const sealEdits = ({ edits }) => edits.map((edit) => ("checksums" in edit || !edit.before ? edit : seal(edit)));

/**
 * Restores a stored draft, unless it was typed for something else, such as another link's query.
 * @param {HTMLFormElement} form
 * @param {Draft} draft
 * @param {{ dialog?: string, isBeforeRedaction: boolean }} opening
 */
export function restore(form, draft, { dialog, isBeforeRedaction }) {
  const readTexts = () => listFields(form).filter(isText).map(readText);
  const current = readTexts();
  const findSaved = (/** @type {string} */ id) => current.find((edit) => edit.id === id)?.before ?? "";
  const stored = isBeforeRedaction ? sealEdits(draft) : draft.edits;
  const edits = stored.map((edit) => ("checksums" in edit ? unseal(edit, findSaved(edit.id)) : edit));
  const missing = edits.filter(({ id, value }) => !current.some((edit) => edit.id === id && edit.value === value));
  if (!(dialog && dialog === draft.dialog) && edits.some(({ id, before }) => before !== findSaved(id))) return;
  applyEdits(form, missing);
  restoreChoices(form, draft.choices ?? {});
  if (isBeforeRedaction && readTexts().some(isChanged)) requireCheck(form, draft);
  // This discards a draft that turns out to have been saved.
  form.dispatchEvent(new Event("input", { bubbles: true }));
}

/**
 * Removes the saved text from those of an incident's drafts that began before a redaction.
 * @param {string} slug
 * @param {number} redactions how many the incident has had
 */
export function sealDrafts(slug, redactions) {
  const sealIfEarlier = (/** @type {Draft} */ draft) => ((draft.redactions ?? 0) < redactions ? { ...draft, edits: sealEdits(draft) } : draft);
  for (const key of Object.keys(localStorage)) {
    if (key.match(/^inquest:form:(?:\/i\/)?([^:/]+)/)?.[1] === slug) writeDrafts(key, readDrafts(key).map(sealIfEarlier));
  }
}
