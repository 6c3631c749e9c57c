// Keeps what is typed into a form in local storage. Every page has this code, so the rarer work is in the bundle `drafts`.

/**
 * @typedef {HTMLInputElement | HTMLTextAreaElement | HTMLSelectElement} Field
 * @typedef {{ id: string, before: string, value: string }} Edit what a field began with, and what it holds
 * @typedef {import("../../web/src/drafts/sealing.js").SealedEdit} SealedEdit
 */

/**
 * @typedef {object} Draft
 * @property {string} [id] changes with every edit
 * @property {string} [dialog]
 * @property {string} [place] lets a page reopen the form
 * @property {number} [redactions] how many of the incident's redactions its author had seen
 * @property {(Edit | SealedEdit)[]} edits
 * @property {Record<string, string>} [choices] what was chosen in the lists and radio buttons within `data-kept-choices`, by name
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
  // A beginning that the page only offers gives way to a draft.
  if ("offered" in field.dataset) return { id: identify(field), before: "", value: field.value === before ? "" : field.value };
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
 * Each tab that has typed into a form has a draft of its own. The newest comes first.
 * @param {string} key
 * @returns {Draft[]}
 */
export function readDrafts(key) {
  try {
    const stored = JSON.parse(localStorage.getItem(key) ?? "null");
    if (!stored) return [];
    // Releases up to 0.6.0 stored a list.
    if (Array.isArray(stored)) return [{ edits: stored.map(([id, value, before]) => ({ id, before, value })) }];
    const { others = [], ...newest } = stored;
    return [newest, ...others];
  } catch {
    return [];
  }
}

/**
 * @param {string} key
 * @param {Draft[]} drafts
 */
export function writeDrafts(key, [newest, ...others]) {
  if (newest) localStorage.setItem(key, JSON.stringify({ ...newest, others }));
  else localStorage.removeItem(key);
}

/**
 * The draft that this tab stored last, or else the newest.
 * @param {HTMLFormElement} form
 * @param {string} key
 * @returns {{ draft?: Draft, isOwn: boolean }}
 */
function findDraft(form, key) {
  try {
    // Releases up to 0.8.0 stored the text of a new note under a key of its own.
    const oldKey = form.querySelector("[data-old-key]")?.getAttribute("data-old-key");
    const value = oldKey && localStorage.getItem(oldKey);
    if (value) {
      writeDrafts(key, [...readDrafts(key), { edits: [{ id: "text", before: "", value }] }]);
      localStorage.removeItem(oldKey);
    }
    const drafts = readDrafts(key);
    const own = drafts.find(({ id }) => id === sessionStorage.getItem(key));
    return { draft: own ?? drafts[0], isOwn: own !== undefined };
  } catch {
    return { isOwn: false };
  }
}

/**
 * A form counts a redaction only once its author has checked the draft that was typed before it.
 * @param {HTMLFormElement} form
 */
function countRedactions(form) {
  const field = form.querySelector(".draft-check :invalid") ?? form.querySelector("[name=redactions]");
  return Number(field?.getAttribute("value"));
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
  const { draft, isOwn } = findDraft(form, key);
  /** The draft that the form shows. It takes over another tab's draft only when it is edited. */
  let shown = { id: draft?.id, isOwn };
  let isRestoring = false;
  /** @type {Set<string>} */
  const chosen = new Set();
  const readChoices = () => Object.fromEntries([...chosen].map((name) => [name, String(new FormData(form).get(name) ?? "")]));
  const store = (/** @type {Edit[]} */ edits) => {
    const others = readDrafts(key).filter(({ id }) => id !== shown.id);
    const id = String(Math.random());
    shown = { id, isOwn: edits.some(isChanged) };
    try {
      writeDrafts(key, shown.isOwn ? [{ id, dialog, place, redactions: countRedactions(form), edits, choices: readChoices() }, ...others] : others);
      sessionStorage.setItem(key, id);
    } catch {
      // The form also works without storage.
    }
  };
  const keep = () => isRestoring || store(listTexts().map(readText));
  /** Another tab can take over this form's draft, and then save or discard it. */
  const keepAgain = (/** @type {StorageEvent} */ event) => {
    if (!form.isConnected) removeEventListener("storage", keepAgain);
    else if (event.key === key && shown.isOwn && readDrafts(key).every(({ id }) => id !== shown.id)) keep();
  };
  form.addEventListener("input", ({ target }) => {
    const field = /** @type {Field} */ (target);
    if (field.matches("[data-kept-choices] :is(select, [type=radio])")) chosen.add(field.name);
    keep();
  });
  form.addEventListener("reset", () => chosen.clear());
  for (const type of ["reset", "discard"]) form.addEventListener(type, () => store([]));
  addEventListener("storage", keepAgain);

  const predecessor = outdatedForm?.dataset.draftKey === key && outdatedForm;
  const current = listTexts().map(readText);
  const isBeforeRedaction = (draft?.redactions ?? 0) < countRedactions(form);
  form.dataset.draftKey = key;
  if (predecessor) {
    outdatedForm = undefined;
    loadBundle().then((bundle) => bundle.carryOver(predecessor, form));
  } else if (!isBeforeRedaction && draft?.edits.every(({ id, before }) => current.some((edit) => edit.id === id && edit.before === before))) {
    isRestoring = true;
    for (const field of listTexts()) {
      const edit = /** @type {Edit | undefined} */ (draft.edits.find(({ id }) => id === identify(field)));
      // What was typed while the page loaded is newer than the draft.
      if (!edit || !isChanged(edit) || isChanged(readText(field))) continue;
      fill(field, edit.value);
      if (dialog && edit.before && field.type === "textarea") loadBundle().then((bundle) => bundle.markRestored(field));
    }
    isRestoring = false;
    const { choices = {} } = draft;
    if (Object.keys(choices).length > 0) loadBundle().then((bundle) => bundle.restoreChoices(form, choices));
  } else if (draft) {
    // Typing would overwrite the draft before it is merged.
    lockTexts(form, place !== undefined);
    loadBundle().then((bundle) => {
      lockTexts(form, false);
      bundle.restore(form, draft, { dialog, isBeforeRedaction });
    });
  }
  if (!dialog && current.some(isChanged)) keep();
}

/**
 * Removes the draft that a form shows, and leaves those of other tabs.
 * @param {HTMLFormElement} form
 */
export function discardTyped(form) {
  form.dispatchEvent(new Event("discard"));
}

/**
 * A form that was replaced while it was sent is never reset. This removes its draft, also from the form that has taken it over.
 * @param {HTMLFormElement} sent
 */
export function discardSaved(sent) {
  if (sent.isConnected) return;
  discardTyped(sent);
  const describe = (/** @type {HTMLFormElement} */ form) => JSON.stringify([form.dataset.draftKey, listFields(form).filter(isText).map(readText)]);
  for (const form of document.forms) if (describe(form) === describe(sent)) form.reset();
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
