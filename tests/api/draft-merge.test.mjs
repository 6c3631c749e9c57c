// How the browser merges a draft with a newer text, and removes redacted words from it.

import assert from "node:assert/strict";
import { test } from "node:test";
import { mergeTexts } from "../../app/web/src/drafts/merge.js";
import { seal, unseal } from "../../app/web/src/drafts/sealing.js";
import "../support/time-limits.mjs";

for (const [name, base, draft, saved, expected] of [
  ["two first sections", "", "## A\n\na", "## B\n\nb", "## B\n\nb\n\n## A\n\na"],
  ["edits of adjacent lines", "a\nb", "A\nb", "a\nB", "A\nB"],
  ["two edits of one line", "a\n\nb\n\nc", "a\n\nmine\n\nc", "a\n\ntheirs\n\nc", "a\n\ntheirs\n\nmine\n\nc"],
  ["the same edit twice", "a\nb\nc", "A\nb\nC", "A\nb\nc", "A\nb\nC"],
  ["a deletion and an edit of one line", "a\nb", "a", "a\nB", "a\nB"],
  ["a paragraph and a new section", "## A", "## A\na", "## A\n\n## B\nb", "## A\na\n\n## B\nb"],
  ["an answer under a moved heading", "## A\n\n## B", "## A\na\n\n## B", "## B\nb\n\n## A", "## B\nb\n\n## A\na"],
]) {
  test(`merging ${name}`, () => assert.equal(mergeTexts({ base, draft, saved }), expected));
}

const edit = { id: "text", before: "Mail to zoë@quill.example failed.", value: "Mail to zoë@quill.example failed twice.\nWe called zoë." };

test("a sealed draft has none of the sentences that its author left alone, and loses nothing to an unrelated redaction", () => {
  const added = { ...edit, value: `${edit.before} Refunds are due.` };
  assert.doesNotMatch(JSON.stringify(seal(added)), /Mail|zoë|quill|failed/);
  for (const draft of [edit, added]) assert.deepEqual(unseal(seal(draft), edit.before), draft);
});

const [before, own] = ["The queue was full, and the cache was cold.", "The queue was not full, and the cache was warm."];
for (const [name, value] of Object.entries({ appended: `${before} ${own}`, prepended: `${own} ${before}`, "on a new line": `${before}\n\n${own}`, reworded: own })) {
  test(`the author's sentence survives a colleague's rewrite of a sealed draft's base: ${name}`, () => {
    assert.equal(unseal(seal({ id: "text", before, value }), "Orders of [redacted] stalled.").value, own);
  });
}

test("a redacted word does not return, even where the author repeated it", () => {
  const before = "Mail to [redacted] failed.";
  assert.deepEqual(unseal(seal(edit), before), { id: "text", before, value: "Mail to [redacted] failed twice.\nWe called [redacted]." });
});

for (const [name, before, saved] of [
  ["is part of a word", "The key is skHunter22x today.", "The key is sk[redacted]x today."],
  ["has an escaped mark", "The key is Hunter22 today.", "The key is \\[redacted\\] today."],
  ["has words that also stand alone", "Each hunter knows the key hunter horse, like any horse today.", "Each hunter knows the key [redacted], like any horse today."],
]) {
  test(`a sentence that the author changed loses a redacted text that ${name}`, () => {
    const { value } = unseal(seal({ id: "text", before, value: before.replace("today", "tonight") }), saved);
    assert.doesNotMatch(value, /Hunter22|hunter horse/);
    assert.match(value, /\[redacted\].* tonight\.$/);
  });
}
