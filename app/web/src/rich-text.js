// Turns a document into HTML that a word processor can paste. Such a program knows neither the page's style sheet nor inline SVG,
// and cannot sign in to load an image.

import { embedChart, embedImage, readStyles } from "./rich-text/pictures.js";

const CONTROLS = "script, style, button, form, input, details, [hidden], .screen-only";
const CHARTS = ".figure-plot, .leadership-chart, .proof-trace, svg";
const KEPT_ATTRIBUTES = ["href", "colspan", "rowspan", "scope", "start"];
/** The elements that only the style sheet puts on a line of their own. */
const LINES = ".proof-log code, .references code, .figure-effect > p > :is(strong, small)";

/**
 * @param {HTMLElement} source
 * @returns {Promise<Blob>} fails if a chart cannot be converted, so that none is lost unnoticed
 */
export async function renderRichText(source) {
  const copy = /** @type {HTMLElement} */ (source.cloneNode(true));
  copy.querySelectorAll("figure > [data-evidence]").forEach(linkToEvidence);
  for (const control of copy.querySelectorAll(CONTROLS)) control.remove();
  for (const image of copy.querySelectorAll("img")) image.replaceWith(await embedImage(image));
  const styles = readStyles();
  for (const chart of copy.querySelectorAll(CHARTS)) {
    // A nested drawing has left together with its chart.
    if (copy.contains(chart)) chart.replaceWith(await embedChart(chart, styles));
  }
  spellOutLayout(copy);
  copy.querySelectorAll(":not(img)").forEach(reduceAttributes);
  copy.querySelectorAll("table").forEach(addGrid);
  return new Blob(['<meta charset="utf-8">', copy.innerHTML], { type: "text/html" });
}

/**
 * Some editors, such as Confluence's, drop embedded pictures. The link then shows that one is missing, and leads to it.
 * @param {Element} address
 */
function linkToEvidence(address) {
  const link = create("a", "Open this figure in Inquest");
  link.setAttribute("href", address.getAttribute("data-evidence") ?? "");
  address.replaceWith(create("p", link));
}

/**
 * Replaces what the style sheet does with elements that any program knows.
 * @param {HTMLElement} copy
 */
function spellOutLayout(copy) {
  for (const line of copy.querySelectorAll(LINES)) if (line.previousSibling) line.before(create("br"));
  for (const quote of copy.querySelectorAll("blockquote")) {
    // Setting `innerText` turns each line break into an element.
    if (quote.matches(".proof-reported > *")) quote.innerText = quote.textContent ?? "";
  }
  for (const tag of copy.querySelectorAll(".tag")) tag.replaceChildren("(", ...tag.childNodes, ")");
  for (const code of copy.querySelectorAll(".proof-code")) code.replaceWith(create("pre", ...[...code.children].map(renderCodeLine)));
  for (const steps of copy.querySelectorAll(".report-steps")) steps.replaceWith(...[...steps.children].map(renderStep));
  for (const term of copy.querySelectorAll("dt")) term.replaceWith(create("p", create("b", ...term.childNodes)));
  for (const title of copy.querySelectorAll("figcaption > span:first-child")) title.after(" ");
  for (const caption of copy.querySelectorAll("figcaption")) caption.replaceWith(create("p", ...caption.childNodes));
  for (const block of copy.querySelectorAll("dl, dd, figure, header, section")) block.replaceWith(create("div", ...block.childNodes));
}

/**
 * In a list item, the table of a proof would be pushed over the edge of the page.
 * @param {Element} step
 * @param {number} position
 */
function renderStep(step, position) {
  const role = step.querySelector(".step-role");
  role?.replaceChildren(create("b", `${position + 1}. `, ...role.childNodes));
  return create("div", ...step.childNodes);
}

/** @param {Element} line the name of a file, or the cells with a line's number, sign and text */
function renderCodeLine(line) {
  const cells = [...line.childNodes].map((cell) => cell.textContent || " ");
  return create(line.matches(".is-cited") ? "b" : "span", `${cells.join(" ")}\n`);
}

/** @param {Element} element */
function reduceAttributes(element) {
  for (const name of element.getAttributeNames()) if (!KEPT_ATTRIBUTES.includes(name)) element.removeAttribute(name);
  const href = element.getAttribute("href");
  if (href) element.setAttribute("href", new URL(href, location.href).href);
}

/** @param {HTMLTableElement} table */
function addGrid(table) {
  for (const [name, value] of Object.entries({ border: "1", cellspacing: "0", cellpadding: "4", width: "100%" })) table.setAttribute(name, value);
  for (const heading of table.querySelectorAll("th")) heading.setAttribute("align", "left");
}

/**
 * @param {string} tag
 * @param {...(Node | string)} children
 */
function create(tag, ...children) {
  const element = document.createElement(tag);
  element.append(...children);
  return element;
}
