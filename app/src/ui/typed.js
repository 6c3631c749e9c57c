// Keeps what is typed into a form in local storage. Every page has this code, so the rarer work is in the bundle `drafts`.

/**
 * @typedef {HTMLInputElement | HTMLTextAreaElement | HTMLSelectElement} Field
 * @typedef {{ id: string, before: string, value: string }} Edit what a field began with, and what it holds
 * @typedef {import("../../web/src/drafts/sealing.js").SealedEdit} SealedEdit
 * @typedef {{ dialog?: string, place?: string, edits: (Edit | SealedEdit)[] }} Draft `place` lets a page reopen the form
 */

/** @returns {Promise<typeof import("../../web/src/drafts.js")>} */
const loadBundle = () => import(new URL("./drafts.js", import.meta.url).href);

/** @type {HTMLFormElement | undefined} A refused form, whose input goes to the form that replaces it. */
let outdatedForm;

/** @param {HTMLFormElement} form */
export const listFields = (form) => /** @type {Field[]} */ ([...form.querySelectorAll("[name]:is(input, textarea, select):not([data-draft])")]);

/** @param {Field} field */
export const isText = (field) => ["text", "url", "textarea"].includes(field.type);

/**
 * A row of a list can move, so its `data-row` replaces the index in its fields' names.
 * @param {Field} field
 */
export function identify(field) {
  const row = field.closest("[data-row]")?.getAttribute("data-row");
  return row ? field.name.replace(/\d+/, row) : field.name;
}

/**
 * @param {Field} field a text field
 * @returns {Edit}
 */
export function readText(field) {
  // A time that the page filled in was not typed.
  if (field.value === field.dataset.stamped) return { id: identify(field), before: "", value: "" };
  const before = /** @type {HTMLInputElement} */ (field).defaultValue.replace(/\r\n?|\n/g, field.type === "textarea" ? "\n" : "");
  return { id: identify(field), before, value: field.value };
}

/** @param {Edit | SealedEdit} edit */
export const isChanged = ({ before, value }) => before !== value;

/**
 * @param {Field} field
 * @param {string} value
 */
export function fill(field, value) {
  field.value = value;
  field.dispatchEvent(new Event("input", { bubbles: true }));
}

/**
 * @param {string} key
 * @returns {Draft | null}
 */
export function readDraft(key) {
  try {
    const stored = JSON.parse(localStorage.getItem(key) ?? "null");
    // Releases up to 0.6.0 stored a list.
    return Array.isArray(stored) ? { edits: stored.map(([id, value, before]) => ({ id, before, value })) } : stored;
  } catch {
    return null;
  }
}

/**
 * Keeps a form's texts until the form is reset, and restores them if the form begins as it did then. If the same dialog begins
 * differently, somebody has saved in the meantime, and the two versions are merged.
 * @param {HTMLFormElement} form
 * @param {string} key
 * @param {string} [query] the query string of the form's dialog
 */
export function keepTyped(form, key, query) {
  const dialog = query && String(new URLSearchParams(query));
  const place = form.closest("[data-place]")?.getAttribute("data-place") ?? undefined;
  const listTexts = () => listFields(form).filter(isText);
  const store = (/** @type {Edit[]} */ edits) => {
    try {
      if (edits.some(isChanged)) localStorage.setItem(key, JSON.stringify({ dialog, place, edits }));
      else localStorage.removeItem(key);
    } catch {
      // The form also works without storage.
    }
  };
  const keep = () => store(listTexts().map(readText));
  form.addEventListener("input", keep);
  form.addEventListener("reset", () => store([]));

  const draft = readDraft(key);
  const predecessor = outdatedForm?.dataset.draftKey === key && outdatedForm;
  const current = listTexts().map(readText);
  form.dataset.draftKey = key;
  if (predecessor) {
    outdatedForm = undefined;
    loadBundle().then((bundle) => bundle.carryOver(predecessor, form));
  } else if (draft?.edits.every(({ id, before }) => current.some((edit) => edit.id === id && edit.before === before))) {
    for (const field of listTexts()) {
      const edit = /** @type {Edit | undefined} */ (draft.edits.find(({ id }) => id === identify(field)));
      // What was typed while the page loaded is newer than the draft.
      if (!edit || !isChanged(edit) || isChanged(readText(field))) continue;
      fill(field, edit.value);
      if (dialog && edit.before && field.type === "textarea") loadBundle().then((bundle) => bundle.markRestored(field));
    }
  } else if (draft) {
    // Typing would overwrite the draft before it is merged.
    lockTexts(form, place !== undefined);
    loadBundle().then((bundle) => {
      lockTexts(form, false);
      bundle.restore(form, key, dialog);
    });
  }
  if (!dialog && current.some(isChanged)) keep();
}

/**
 * Stops the typing of words that would be lost. A locked field keeps the focus, so that no key becomes a shortcut.
 * @param {HTMLFormElement} form
 * @param {boolean} isLocked
 */
export function lockTexts(form, isLocked) {
  for (const field of form.querySelectorAll(isLocked ? ":is(input, textarea):read-write" : "[data-locked]")) {
    for (const name of ["readonly", "data-locked"]) field.toggleAttribute(name, isLocked);
  }
}

/** @param {HTMLFormElement} form */
export function handOver(form) {
  outdatedForm = form;
}

/**
 * @param {string} slug
 * @param {number} count how many redactions the incident has had
 */
export function noteRedactions(slug, count) {
  loadBundle()
    .then((bundle) => bundle.sealDrafts(slug, count))
    // Either the browser stores nothing, or the next page tries again.
    .catch(() => {});
}
