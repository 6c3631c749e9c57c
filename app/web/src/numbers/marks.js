// Underlines the numbers of a recorded claim.

import { check } from "./check.js";
import { OUTCOMES, create, describeContradiction, explain, getOutcome, listNotFound, renderKey, renderStatus } from "./explain.js";
import { attachPopover } from "./popover.js";

/** @import { CheckedNumber } from "./check.js" */

const MAX_REMEMBERED = 500;
/** Their text is quoted or withdrawn. */
const UNCHECKED = "pre, s, a:not(.chip), .sr-only, .number-popover";
/** Evidence, or an item that rests on evidence. */
const SOURCE_ID = /\b[EFHQ]-[1-9]/;
const BLOCKS = "p, li, td, th, br, h3, h4";

/**
 * Lets a claim that is rendered again keep its marks. A redaction reloads the page.
 * @type {Map<string, Promise<CheckedNumber[] | undefined>>}
 */
const remembered = new Map();

/** A check uses today's evidence, and stepping through history sends no requests. */
const isPast = () => document.querySelector(".history-bar, .as-of .info") !== null;

/**
 * @param {HTMLElement} claim
 * @param {string} slug
 * @param {AbortSignal} signal
 */
export function markClaim(claim, slug, signal) {
  if (claim.closest("s, .is-retracted")) return;
  /** @type {HTMLElement[]} */
  let notices = [];
  const removeNotices = () => notices.forEach((notice) => notice.remove());
  const update = async () => {
    if (claim.querySelector(".checked") || isPast()) return;
    const { text } = readText(claim);
    const numbers = await recall(slug, text, claim.dataset.cites ?? "");
    // The page may have replaced the content in the meantime.
    const current = readText(claim);
    if (signal.aborted || isPast() || !numbers?.length || current.text !== text || claim.querySelector(".checked")) return;
    const shown = numbers.filter((number) => isShown(number, claim));
    const marks = wrapNumbers(current, shown);
    if (marks.length === 0) return;
    observer.takeRecords();
    if (!claim.closest("a, button, summary")) makeInteractive(marks, slug, signal);
    removeNotices();
    notices = claim.matches("div") ? renderNotice(numbers) : [];
    // An item's own page has room for the key. Elsewhere it is in each number's popover.
    if (claim.matches(".claim > div")) notices.push(...renderKey(shown));
    claim.after(...notices);
  };
  const observer = new MutationObserver(update);
  observer.observe(claim, { childList: true });
  signal.addEventListener("abort", () => {
    observer.disconnect();
    removeNotices();
  });
  update();
}

/**
 * @param {string} slug
 * @param {string} text
 * @param {string} cites
 */
async function recall(slug, text, cites) {
  const key = JSON.stringify([slug, text, cites]);
  if (remembered.size > MAX_REMEMBERED) remembered.clear();
  if (!remembered.has(key)) remembered.set(key, check(slug, { text, cites: cites.split(" ").filter(Boolean) }));
  const numbers = await remembered.get(key);
  // Evidence that could not be read may be readable next time.
  if (!numbers || numbers.some((number) => getOutcome(number) === "unsearched")) remembered.delete(key);
  return numbers;
}

/**
 * Returns the text as displayed, and the position of each of its nodes.
 * @param {Element} claim
 */
function readText(claim) {
  let text = "";
  /** @type {{ node: Text, start: number }[]} */
  const parts = [];
  /** @param {Node} node */
  const visit = (node) => {
    if (node instanceof Text) {
      parts.push({ node, start: text.length });
      text += node.data;
    } else if (node instanceof Element && node.matches(UNCHECKED)) {
      text += " ";
    } else if (node instanceof Element && node.matches("code")) {
      // Its numbers are not checked, but it may name a series.
      text += `\`${node.textContent?.replaceAll("`", " ")}\``;
    } else if (node instanceof Element) {
      if (text && node.matches(BLOCKS)) text += "\n";
      node.childNodes.forEach(visit);
    }
  };
  claim.childNodes.forEach(visit);
  return { text, parts };
}

/**
 * @param {ReturnType<typeof readText>} content
 * @param {CheckedNumber[]} numbers
 * @returns {[HTMLElement, CheckedNumber][]} in reading order
 */
function wrapNumbers({ text, parts }, numbers) {
  const [bytes, decoder] = [new TextEncoder().encode(text), new TextDecoder()];
  /** @type {[HTMLElement, CheckedNumber][]} */
  const marks = [];
  // From the end, because wrapping splits a node.
  for (const number of numbers.toReversed()) {
    const position = decoder.decode(bytes.subarray(0, number.offset)).length;
    const part = parts.findLast(({ start }) => start <= position);
    if (!part) continue;
    const range = new Range();
    range.setStart(part.node, position - part.start);
    range.setEnd(part.node, Math.min(part.node.length, position - part.start + number.text.length));
    const mark = create("span", { class: `checked ${OUTCOMES[getOutcome(number)].mark}` });
    range.surroundContents(mark);
    marks.unshift([mark, number]);
  }
  return marks;
}

/**
 * A claim can have dozens of numbers, so they share one tab stop, and the arrow keys move between them.
 * @param {[HTMLElement, CheckedNumber][]} marks
 * @param {string} slug
 * @param {AbortSignal} signal
 */
function makeInteractive(marks, slug, signal) {
  const [first] = marks.find(([, number]) => getOutcome(number) === "contradicted") ?? marks[0];
  marks.forEach(([mark, number], position) => {
    Object.assign(mark, { role: "button", tabIndex: mark === first ? 0 : -1, ariaLabel: `${number.text}, ${OUTCOMES[getOutcome(number)].label.toLowerCase()}` });
    mark.addEventListener("focus", () => marks.forEach(([other]) => (other.tabIndex = other === mark ? 0 : -1)));
    mark.addEventListener("keydown", (event) => {
      const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
      if (!step || event.altKey || event.metaKey) return;
      event.preventDefault();
      marks.at((position + step) % marks.length)?.[0].focus();
    });
    attachPopover(mark, () => explain(slug, number), signal);
  });
}

/**
 * A heading or a draft shows only what is wrong, and a text that cites no evidence has nothing to trace its numbers to.
 * @param {CheckedNumber} number
 * @param {HTMLElement} claim
 */
function isShown(number, claim) {
  const outcome = getOutcome(number);
  if (claim.closest("h3, a, .summary-draft")) return outcome === "contradicted";
  // The narrow column of the note marks only the numbers in doubt. The note at full width, and an entry's own page, mark all.
  if (OUTCOMES[outcome].mark === "confirmed" && claim.closest(".with-rail:not(.note-expanded) .note")) return false;
  return outcome !== "untraced" || SOURCE_ID.test(`${claim.dataset.cites} ${claim.textContent}`);
}

/** @param {CheckedNumber[]} numbers */
function renderNotice(numbers) {
  return /** @type {const} */ (["contradicted", "reported"]).flatMap((reason) => {
    const found = listNotFound(numbers, reason);
    if (found.length === 0) return [];
    const detail = reason === "contradicted" && found.length === 1 ? `. ${describeContradiction(found[0])}` : `: ${found.map(({ text }) => text).join(" · ")}`;
    return [renderStatus(reason, OUTCOMES[reason].label + detail)];
  });
}
