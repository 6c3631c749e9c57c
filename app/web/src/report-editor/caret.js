// Places the caret in a section's Markdown, and inserts there.

/** Fewer letters than this would match by chance. */
const MIN_MATCH = 8;

/**
 * Puts the caret after `words`, or else at the end. Printed words lack their citations and emphasis, so their start is enough.
 * @param {HTMLTextAreaElement} area
 * @param {string} words
 */
export function placeCaret(area, words) {
  let start = words;
  while (start.length >= MIN_MATCH && !area.value.includes(start)) start = start.slice(0, -1);
  const caret = start.length >= MIN_MATCH ? area.value.indexOf(start) + start.length : area.value.length;
  area.setSelectionRange(caret, caret);
}

/**
 * The click that opens a text leaves the caret anywhere, and a new paragraph must not split a sentence.
 * @param {string} text
 * @param {number} caret
 */
function findBreak(text, caret) {
  const boundary = /^|$/gm;
  boundary.lastIndex = caret;
  return boundary.exec(text)?.index ?? text.length;
}

/**
 * Inserts a paragraph at the caret.
 * @param {HTMLTextAreaElement} area
 * @param {string} markdown
 * @param {boolean} isPicked whether it replaces a search that was begun with `#`
 */
export function insertParagraph(area, markdown, isPicked) {
  const { value, selectionEnd } = area;
  const caret = isPicked ? selectionEnd : findBreak(value, selectionEnd);
  const typed = value.slice(0, caret);
  const before = (isPicked ? typed.replace(/\(?#[^\s(]*$/, "") : typed).trimEnd();
  const after = value.slice(caret).trimStart();
  area.setRangeText(`${before ? "\n\n" : ""}${markdown}\n\n`, before.length, value.length - after.length, "end");
  area.focus();
  // This saves the draft and closes the picker, as typing would.
  area.dispatchEvent(new Event("input", { bubbles: true }));
}
