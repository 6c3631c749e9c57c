// Takes the saved text out of a draft, and puts it back.
//
// A browser is never told what was redacted. So the sentences that a draft has unchanged from its base become references, which only the
// saved text can resolve. A sentence that the author wrote or changed stays whole, and loses only the words that the saved text turns
// out to have had redacted.

import { align } from "./align.js";

/**
 * @typedef {import("../../../src/ui/typed.js").Edit} Edit
 * @typedef {{ word: string, positions: number[] }} SharedWord a word of the author, and the positions at which the base has it too
 * @typedef {(string | number[] | SharedWord)[]} SealedText literal text, the positions at which the base has a missing word, or a shared word
 * @typedef {{ id: string, checksums: number[], before: SealedText, value: SealedText }} SealedEdit
 */

const REDACTED = "[redacted]";
/** A mark, which Markdown may escape, with what is left of the words in which the redacted text began and ended. */
const MARKED_WORD = /[\p{L}\p{N}]*\\?\[redacted\\?\][\p{L}\p{N}]*/gu;
/** Enough values to align two texts, and too few to identify a word. */
const CHECKSUMS = 1021;
/** Private-use characters, which stand for a word that was redacted, and for one that a colleague has changed. */
const [ERASED, CHANGED] = ["\uE000", "\uE001"];
/** One redaction can cover several words, as in an email address. */
const ERASED_WORDS = /\uE000(?:[^\p{L}\p{N}\n\uE000\uE001]*\uE000)*/gu;

/**
 * The words are at the odd indexes of the result.
 * @param {string} text
 */
const split = (text) => text.split(/([\p{L}\p{N}]+)/u);

/** @param {string} text */
const listWords = (text) => split(text).filter((_, index) => index % 2 === 1);

/** @param {string} word */
const computeChecksum = (word) => [...word].reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) % CHECKSUMS, 0);

/**
 * Each sentence ends with the space or line break after it.
 * @param {string} text
 */
const splitSentences = (text) => text.split(/(?<=[.!?] |\n)/);

/**
 * @param {Edit} edit
 * @returns {SealedEdit}
 */
export function seal({ id, before, value }) {
  const words = listWords(before);
  /** @type {Map<string, number>} The position of the first word of each sentence. */
  const starts = new Map();
  let position = 0;
  for (const sentence of splitSentences(before)) {
    starts.set(sentence.trim(), position);
    position += listWords(sentence).length;
  }
  const sealText = (/** @type {string} */ text) => {
    const places = align(listWords(text), words).values();
    return splitSentences(text).flatMap((sentence) => {
      const start = starts.get(sentence.trim());
      return split(sentence).map((piece, index) => {
        if (index % 2 === 0) return piece;
        const place = places.next().value ?? -1;
        if (!words.includes(piece)) return piece;
        if (start !== undefined) return [start + (index - 1) / 2];
        return { word: piece, positions: place >= 0 ? [place] : [words.indexOf(piece), words.lastIndexOf(piece)] };
      });
    });
  };
  return { id, checksums: words.map(computeChecksum), before: sealText(before), value: sealText(value) };
}

/**
 * @param {number[]} checksums of the words of the base
 * @param {string} saved
 * @returns {string[]} for each word of the base, that word, `ERASED` or `CHANGED`
 */
function recoverWords(checksums, saved) {
  const marks = saved.match(MARKED_WORD) ?? [];
  const markedWords = marks.flatMap(listWords);
  const words = listWords(saved);
  const places = align(checksums, words.map(computeChecksum));
  return places.map((place, position) => {
    if (place >= 0) return words[place];
    const previous = places.slice(0, position).findLast((other) => other >= 0) ?? -1;
    const replacement = words.slice(previous + 1, places.slice(position).find((other) => other >= 0));
    const isRedacted = replacement.some((word) => `[${word}]` === REDACTED) && replacement.every((word) => markedWords.includes(word));
    return isRedacted ? ERASED : CHANGED;
  });
}

/**
 * @param {SealedEdit} edit
 * @param {string} saved the text with which the field begins now
 * @returns {Edit}
 */
export function unseal({ id, checksums, before, value }, saved) {
  const words = recoverWords(checksums, saved);
  const unsealPiece = (/** @type {SealedText[number]} */ piece) => {
    if (typeof piece === "string") return piece;
    if (Array.isArray(piece)) return words[piece[0]];
    return piece.positions.every((position) => words[position] === ERASED) ? ERASED : piece.word;
  };
  const [base, draft] = [before, value].map((pieces) => splitSentences(pieces.map(unsealPiece).join("")));
  // The author left these alone, and the saved text has a colleague's version of them.
  const outdated = new Set(base.filter((sentence) => sentence.includes(CHANGED)).map((sentence) => sentence.trim()));
  const join = (/** @type {string[]} */ sentences) => {
    const kept = sentences.map((sentence) => (outdated.has(sentence.trim()) ? sentence.replace(/.+/, "") : sentence));
    const text = kept.join("").replace(ERASED_WORDS, REDACTED).replaceAll(CHANGED, "…");
    return outdated.size > 0 ? text.trim() : text;
  };
  return { id, before: join(base), value: join(draft) };
}
