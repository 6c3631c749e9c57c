// Placement, focus and keyboard handling for menus, tabs, dialogs, toasts and errors, and copies of the frame.

const MARGIN = 8;
/** No event reports that a field has moved. This is short enough to look immediate. */
const TOAST_CHECK_MS = 100;
const FIELDS = "input:not([type=hidden], [readonly]), textarea, select";

/**
 * @param {ParentNode} scope
 * @param {string} selector
 */
const findAll = (scope, selector) => /** @type {HTMLElement[]} */ ([...scope.querySelectorAll(selector)]);

/**
 * Shows a popup in the top layer, below its anchor if it fits there.
 * @param {HTMLElement} popup
 * @param {Element} anchor
 */
export function showBeside(popup, anchor) {
  if (!popup.isConnected) return;
  popup.popover = "manual";
  popup.togglePopover(true);
  const { top, right, bottom } = anchor.getBoundingClientRect();
  const fitsBelow = bottom + popup.offsetHeight + MARGIN < innerHeight;
  const y = Math.max(MARGIN, fitsBelow ? bottom : top - popup.offsetHeight);
  const x = Math.max(MARGIN, right - popup.offsetWidth);
  Object.assign(popup.style, { position: "fixed", inset: `${y}px auto auto ${x}px` });
}

/** @param {HTMLDialogElement} dialog */
export function showModal(dialog) {
  if (!dialog.isConnected || dialog.open) return;
  dialog.showModal();
  if (dialog.matches(".dialog")) findAll(dialog, FIELDS)[0]?.focus();
}

/** Focuses the first field of a dialog whose form arrives after it has opened. */
export function focusLoadedDialog() {
  requestAnimationFrame(() => {
    const dialog = document.querySelector("dialog.dialog:modal");
    if (dialog && !document.activeElement?.closest(".dialog-form")) findAll(dialog, FIELDS)[0]?.focus();
  });
}

/**
 * Closes the dialog around an element. A drawer stays open.
 * @param {Element} inside
 */
export function closeDialog(inside) {
  const dialog = inside.closest("dialog");
  if (dialog?.matches(".dialog")) dialog.close();
}

/**
 * Removes a server-rendered dialog, unless it holds the user's input or an error.
 * @param {HTMLDialogElement} dialog
 */
export function removeUnlessEdited(dialog) {
  const fields = /** @type {HTMLInputElement[]} */ (findAll(dialog, "input, textarea"));
  const isEdited = fields.some((field) => field.value !== field.defaultValue || field.checked !== field.defaultChecked);
  if (isEdited || dialog.querySelector("[role=alert]")) return false;
  dialog.remove();
  return true;
}

/**
 * Lifts the toasts to the lowest place where they cover no form field.
 * @param {HTMLElement} region
 */
function placeToasts(region) {
  region.style.marginBottom = "";
  const toast = region.getBoundingClientRect();
  if (toast.height === 0) return;
  const fields = findAll(region.closest("dialog") ?? document, `${FIELDS}, [contenteditable]`)
    .map((field) => field.getBoundingClientRect())
    .filter(({ left, right }) => left < toast.right && right > toast.left)
    .sort((upper, lower) => lower.bottom - upper.bottom);
  let bottom = toast.bottom;
  for (const field of fields) {
    if (field.top < bottom && field.bottom > bottom - toast.height) bottom = field.top - MARGIN;
  }
  // If fields fill the screen, the toast must still be read.
  if (bottom >= toast.height) region.style.marginBottom = `${toast.bottom - bottom}px`;
}

/**
 * Keeps the toasts off the form fields, also when the page changes or scrolls.
 * @param {HTMLElement} region
 */
export function keepOffFields(region) {
  const timer = setInterval(() => {
    placeToasts(region);
    if (!region.isConnected || region.childElementCount === 0) clearInterval(timer);
  }, TOAST_CHECK_MS);
  requestAnimationFrame(() => placeToasts(region));
}

/** @type {WeakMap<Element, () => void>} Undoes the move of an error to its field. */
const errorMoves = new WeakMap();

/**
 * The field that a refusal quotes, or else the only one that is required or filled in.
 * @param {Element} form
 * @param {boolean} isAboutInput
 */
function findRefusedField(form, isAboutInput) {
  const [marked] = findAll(form, "[aria-invalid=true]");
  marked?.closest("details:not(.menu-anchor)")?.setAttribute("open", "");
  if (marked?.offsetParent) return marked;
  const fields = /** @type {HTMLInputElement[]} */ (findAll(form, FIELDS));
  const used = fields.filter(({ offsetParent, type, required, value }) => offsetParent && !["radio", "checkbox"].includes(type) && (required || value));
  return isAboutInput && used.length === 1 ? used[0] : undefined;
}

/** @param {Element} element */
function hasColumns(element) {
  const { display, flexDirection, gridTemplateColumns } = getComputedStyle(element);
  return display.endsWith("flex") ? flexDirection === "row" : display.endsWith("grid") && gridTemplateColumns.includes(" ");
}

/**
 * Puts an error beneath the whole row of a field, so that it squeezes no neighbour.
 * @param {HTMLElement} message
 * @param {HTMLElement} field
 */
function moveError(message, field) {
  let row = field.closest("label") ?? field;
  while (!row.matches("form") && row.parentElement && hasColumns(row.parentElement)) row = row.parentElement;
  const home = document.createComment("");
  message.before(home);
  row.after(message);
  const description = field.getAttribute("aria-describedby");
  message.id ||= `error-${Math.random().toString(36).slice(2)}`;
  field.setAttribute("aria-describedby", description ? `${message.id} ${description}` : message.id);
  errorMoves.set(message, () => {
    home.replaceWith(message);
    if (description) field.setAttribute("aria-describedby", description);
    else field.removeAttribute("aria-describedby");
  });
}

/** @param {HTMLElement} message */
export function putErrorBack(message) {
  errorMoves.get(message)?.();
  errorMoves.delete(message);
}

/**
 * Whether an element is neither scrolled away nor under a sticky bar.
 * @param {Element} element
 */
function isInView(element) {
  const { left, width, top, bottom } = element.getBoundingClientRect();
  return [top + 1, bottom - 1].every((y) => element.contains(document.elementFromPoint(left + width / 2, y)));
}

/**
 * Scrolls to the error of a form. That of a `CommandForm` first moves to the field that it concerns.
 * @param {HTMLElement} message
 * @param {boolean} isAboutInput
 */
export function showError(message, isAboutInput) {
  // By the next frame, the form has marked the fields that the error quotes.
  requestAnimationFrame(() => {
    putErrorBack(message);
    if (!message.isConnected) return;
    const form = message.parentElement?.querySelector(":scope[role=group] > form");
    const field = form && findRefusedField(form, isAboutInput);
    if (field) moveError(message, field);
    if (!isInView(message)) message.scrollIntoView({ block: "center" });
  });
}

/** @param {string} text */
export async function copyText(text) {
  if (isSecureContext) return navigator.clipboard.writeText(text);
  // The clipboard API does not exist on plain HTTP.
  const write = (/** @type {ClipboardEvent} */ event) => {
    event.clipboardData?.setData("text/plain", text);
    event.preventDefault();
  };
  document.addEventListener("copy", write);
  const succeeded = document.execCommand("copy");
  document.removeEventListener("copy", write);
  if (!succeeded) throw new Error("the browser refused to copy");
}

/** @param {"system" | "light" | "dark"} theme */
export function setTheme(theme) {
  const { dataset } = document.documentElement;
  if (theme === "system") delete dataset.theme;
  else dataset.theme = theme;
  document.cookie = `theme=${theme}; path=/; max-age=31536000; samesite=lax`;
}

/** A browser refuses to leave full screen while it is still entering it, so each change waits for the last. */
let lastFullscreenChange = Promise.resolve();

/** @param {boolean} isOn */
export function setFullscreen(isOn) {
  const change = () => (isOn ? document.documentElement.requestFullscreen?.() : document.exitFullscreen?.());
  // The wall display also works in a window.
  lastFullscreenChange = lastFullscreenChange.then(change).catch(() => {});
}

const findOpenMenus = () => findAll(document, ".menu-anchor[open]");

function placeMenus() {
  for (const anchor of findOpenMenus()) findAll(anchor, ".menu").forEach((menu) => showBeside(menu, anchor));
}

/** @param {HTMLElement} anchor */
function closeMenu(anchor) {
  if (anchor.contains(document.activeElement)) anchor.querySelector("summary")?.focus();
  findAll(anchor, ":popover-open").forEach((menu) => menu.hidePopover());
  anchor.removeAttribute("open");
}

/** @param {Event} event */
function closeOtherMenus({ target }) {
  if (target instanceof Node) findOpenMenus().filter((anchor) => !anchor.contains(target)).forEach(closeMenu);
}

/** @param {MouseEvent} event */
function handleClick({ target }) {
  if (!(target instanceof Element)) return;
  if (target.closest(".menu-item")) findOpenMenus().forEach(closeMenu);
  if (target.closest(".sidebar a")) findAll(document, ".sidebar:popover-open")[0]?.hidePopover();
  if (target.closest("[data-close], .palette .menu-item")) closeDialog(target);
  // The drawer's content covers it, so this is a click on the backdrop.
  if (target instanceof HTMLDialogElement && target.matches(".drawer")) target.close();
}

/**
 * @param {KeyboardEvent} event
 * @param {HTMLElement[]} items
 * @param {number} step
 */
function moveFocus(event, items, step) {
  event.preventDefault();
  const next = items.at((items.findIndex((item) => item === event.target) + step) % items.length);
  next?.focus();
  return next;
}

/** @param {KeyboardEvent} event */
function handleKey(event) {
  const { key, target } = event;
  if (!(target instanceof HTMLElement)) return;
  const list = target.closest(".menu-anchor[open], .palette, .picker");
  const tabs = target.closest("[role=tablist]");
  if (key === "Escape" && findOpenMenus().length > 0) {
    event.preventDefault();
    findOpenMenus().forEach(closeMenu);
  } else if (list && ["ArrowDown", "ArrowUp"].includes(key)) {
    moveFocus(event, findAll(list, `summary, .menu-item, ${FIELDS}`), key === "ArrowUp" ? -1 : 1);
  } else if (list && key === "Enter" && !event.ctrlKey && !event.metaKey && target.matches("[role=searchbox]")) {
    event.preventDefault();
    findAll(list, ".menu-item, [type=checkbox]")[0]?.click();
  } else if (tabs && ["ArrowLeft", "ArrowRight"].includes(key)) {
    moveFocus(event, findAll(tabs, "[role=tab]"), key === "ArrowLeft" ? -1 : 1)?.click();
  }
}

/** Installs the listeners for all current and future widgets. Call it once. */
export function installWidgets() {
  for (const kind of ["toggle", "scroll", "resize"]) addEventListener(kind, placeMenus, true);
  for (const kind of ["pointerdown", "focusin"]) document.addEventListener(kind, closeOtherMenus);
  document.addEventListener("click", handleClick);
  document.addEventListener("keydown", handleKey);
  document.addEventListener("submit", ({ target }) => {
    // A menu of options would cover the result.
    if (target instanceof Element && target.closest(".query-form")) findOpenMenus().forEach(closeMenu);
  });
}

/**
 * The sidebar's markup, with the link to `path` marked as current. Only its links to pages work.
 * @param {string} path
 */
export function copySidebar(path) {
  const sidebar = copyElement("#sidebar");
  if (!sidebar) return undefined;
  for (const link of findAll(sidebar, "a.nav-item")) link.ariaCurrent = link.getAttribute("href") === path ? "page" : null;
  findAll(sidebar, 'a[href^="?"], details, button').forEach(disable);
  return sidebar.outerHTML;
}

/** The header's markup, in which no control works. */
export function copyHeader() {
  const header = copyElement(".masthead, .site-topbar");
  if (!header) return "";
  disable(header);
  return header.outerHTML;
}

/** @param {string} selector */
function copyElement(selector) {
  const copy = /** @type {HTMLElement | undefined} */ (document.querySelector(selector)?.cloneNode(true));
  if (copy) for (const menu of findAll(copy, "details")) menu.removeAttribute("open");
  return copy;
}

/** @param {HTMLElement} element */
function disable(element) {
  element.inert = true;
  element.ariaHidden = "true";
}
