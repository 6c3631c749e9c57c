// What needs a module of the browser: loading a bundle that lies beside the page's own script.

/**
 * Loads the bundle `kind` (editor, charts) and lets it enhance an element.
 * @param {string} kind
 * @param {Element} element
 * @returns {{ destroy(): void }} to be called when the element goes, even before the bundle has come
 */
export function enhance(kind, element) {
  let gone = false;
  let handle;
  import(new URL(`./${kind}.js`, import.meta.url).href)
    .then((bundle) => {
      if (!gone) handle = bundle.enhance(element);
    })
    // The element works as the server rendered it; that it was not enhanced is worth a line for whoever looks.
    .catch((error) => console.warn(`inquest: ${kind} could not be loaded`, error));
  return {
    destroy() {
      gone = true;
      handle?.destroy();
    },
  };
}

/**
 * Waits until no other tab of this browser has the turn called `name`, then calls `begin` and has it.
 * @param {string} name
 * @param {() => void} begin
 * @returns {{ destroy(): void }} leaves the line, or lets the next one have the turn
 */
export function waitForTurn(name, begin) {
  const line = new AbortController();
  let end = () => line.abort();
  const turn = () =>
    new Promise((ended) => {
      end = ended;
      begin();
    });
  // Fails when the line is left, which is no failure.
  navigator.locks.request(name, { signal: line.signal }, turn).catch(() => {});
  return { destroy: () => end() };
}

/** What the focus falls back to: the nearest of these around the element that had it. */
const places = "details, li, tr, section, main, [role=group], [tabindex]";

/**
 * Keeps the focus when the element that has it is moved, hidden or taken away, as a form is once it was carried out. Browsers would let it
 * fall to the start of the page, where the next letter is a key of the page.
 */
export function keepFocus() {
  let path = [];
  document.addEventListener("focusin", ({ target }) => {
    path = [];
    for (let element = target; element && element !== document.body; element = element.parentElement) path.push(element);
  });
  // Whoever clicks elsewhere is elsewhere.
  document.addEventListener("pointerdown", ({ target }) => path[0]?.contains(target) || (path = []), true);
  const isThere = (element) => element.isConnected && element.getClientRects().length > 0;
  new MutationObserver((changes) => {
    const [had] = path;
    // What was hidden keeps the focus until the next frame.
    if (!had || ![had, document.body].includes(document.activeElement)) return;
    // `isThere` forces a layout, which changes elsewhere on the page are not worth.
    if (document.activeElement === had && !changes.some(({ target }) => target.contains(had))) return;
    const isMoved = () => changes.some(({ removedNodes }) => [...removedNodes].some((node) => node.contains(had)));
    if (isThere(had) && (document.activeElement === had || !isMoved())) return;
    const near = path.find((element) => isThere(element) && (element === had || element.matches(places)));
    path = [];
    const place = near?.matches("details") ? near.querySelector("summary") : near;
    // What takes no focus by itself takes it from here.
    if (place?.tabIndex === -1) place.tabIndex = -1;
    place?.focus({ preventScroll: true });
  }).observe(document.body, { subtree: true, childList: true, attributeFilter: ["hidden", "open"] });
}

/** Stops what `enhance` or `waitForTurn` began. */
export function release(handle) {
  handle.destroy();
}

/**
 * Marks the fields of a form that hold what an error quotes, until they are changed, and leads to the first of them.
 * @param {HTMLFormElement} form
 * @param {string} why
 */
export function markQuoted(form, why) {
  const clear = () => [...form.elements].forEach((field) => (field.ariaInvalid = null));
  clear();
  form.addEventListener("reset", clear, { once: true });
  const words = (text) => ` ${text.replace(/[,;\s]+/g, " ").trim()} `;
  const quoted = [...why.matchAll(/"([^"]+)"/g)].map(([, text]) => words(text));
  const fields = [...form.elements].filter(({ type, value }) => value?.trim() && !["hidden", "submit", "button"].includes(type));
  const whole = fields.filter(({ value }) => quoted.includes(words(value)));
  // One id of several; or a time, before which its day was put.
  const part = ({ value }) => quoted.some((text) => words(value).includes(text) || text.endsWith(words(value)));
  const wrong = whole.length ? whole : fields.filter(part);
  for (const field of wrong) {
    field.ariaInvalid = "true";
    field.addEventListener("input", () => (field.ariaInvalid = null), { once: true });
  }
  // Whoever has gone on elsewhere stays there.
  if (form.contains(document.activeElement)) wrong[0]?.focus();
}

/**
 * Puts an element on the clipboard: its structure as HTML without classes, forms and scripts, and its text.
 * @param {string} id the element's id
 * @returns {Promise<void>} fails where the browser does not allow it
 */
export async function copyRich(id) {
  const source = document.getElementById(id);
  // Safari allows the write only during the click, so it takes the promise.
  const html = import(new URL("./rich-text.js", import.meta.url).href).then((bundle) => bundle.renderRichText(source));
  source.classList.add("is-copied");
  const text = new Blob([source.innerText], { type: "text/plain" });
  source.classList.remove("is-copied");
  await navigator.clipboard.write([new ClipboardItem({ "text/html": html, "text/plain": text })]);
}
