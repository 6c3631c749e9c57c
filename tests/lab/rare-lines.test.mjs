// A scan finds single new lines among hundreds of frequent kinds, and calls nothing new that the week before has.

import assert from "node:assert/strict";
import { test } from "node:test";
import { line, repeat, scan } from "./log-scan.mjs";

const DAY = 86_400;
const ERROR = { level: "error" };
const UNREAD = /Rare patterns may be missing among [\d,]+ lines that were not read/;

/** A word without digits for each number. */
const spell = (n) => [...n.toString(26).padStart(3, "0")].map((digit) => String.fromCharCode(97 + parseInt(digit, 26))).join("");
/** 300 kinds of line, of which the first is 300 times as frequent as the last, in the baseline and in the window. */
const noise = repeat(300, (kind) => {
  const count = Math.ceil(6000 / (kind + 1));
  return repeat(count, (n) => line((1200 * (n + 0.5)) / count, `ka${spell(kind)} lo${spell(kind)} mi${spell(kind)} entry ${n}`));
}).flat();

async function loadPatterns({ ada, slug, result }) {
  const { content, notices } = await (await ada.get(`/rpc/exploration?slug=${slug}&evidence=${result.scans[0].evidence}`)).json();
  return { rows: content.patterns.patterns, notices };
}
const findPattern = ({ result }, words) => result.patterns.find(({ template }) => template.includes(words));

for (const type of ["text", "keyword"]) {
  test(`only the planted lines are new, in a ${type} field`, async (t) => {
    const planted = [
      line(598, "journal could not be flushed", ERROR),
      line(700, "lease went to the standby node"),
      line(900, "keystore reload gave up", ERROR),
      ...repeat(40, (n) => line(800 + 7 * n, `clock jumped by ${n} ms`)),
    ];
    const { rows, notices } = await loadPatterns(await scan(t, [...noise, ...planted], { properties: { message: { type } } }));
    const absent = rows.filter(({ baseline }) => baseline.count === 0 && !baseline.is_estimate);
    assert.deepEqual(Object.fromEntries(absent.map(({ template, current }) => [template, current.count])), {
      "journal could not be flushed": 1,
      "lease went to the standby node": 1,
      "keystore reload gave up": 1,
      "clock jumped by <*>": 40,
    });
    // Words cannot tell these kinds from longer messages.
    assert.match(String(notices), UNREAD);
  });
}

const USUAL = "failed to deliver webhook";
const CAUSE = "because the signing certificate of the gateway has expired";

/** Scans frequent errors, and one that goes on to name a cause. */
function scanLongerMessage(t, write, message) {
  const usual = repeat(24_000, (n) => line(n / 20, write(n), ERROR));
  const longer = line(900, `${write(0)} ${CAUSE}`, ERROR);
  return scan(t, [...usual, longer], { properties: { message } });
}

for (const [name, mapping] of Object.entries({ "a keyword": { type: "keyword" }, "text with a keyword form": undefined })) {
  test(`a longer message is found behind a constant one, in ${name}`, async (t) => {
    const { rows, notices } = await loadPatterns(await scanLongerMessage(t, () => USUAL, mapping));
    const errors = rows.filter(({ severity }) => severity === "error");
    assert.deepEqual(Object.fromEntries(errors.map(({ template, current }) => [template, current.count])), { [USUAL]: 12_000, [`${USUAL} ${CAUSE}`]: 1 });
    assert.deepEqual(notices, []);
  });
}

test("the lines that may hide a longer message count as unread", async (t) => {
  for (const [write, mapping] of [[() => USUAL, { type: "text" }], [(n) => `${USUAL} ${n}`, undefined]]) {
    const { result } = await scanLongerMessage(t, write, mapping);
    assert.match(String(result.warnings), UNREAD);
  }
});

test("a scan says so if it could not read all rare lines", async (t) => {
  const unlike = repeat(9000, (n) => line(600 + n / 15, `ka${spell(n)} lo${spell(n)} mi${spell(n)}`));
  const { result } = await scan(t, unlike);
  assert.match(result.warnings.join(" "), UNREAD);
});

const FAILURES = [
  ...[700, 710, 720, 700 - 2 * DAY].map((secs) => line(secs, "receipt could not be signed", ERROR)),
  ...[700 - 3 * DAY, ...repeat(50, (n) => 700 + n)].map((secs) => line(secs, "relay refused the letter", ERROR)),
  ...[700 - 8 * DAY, ...repeat(50, (n) => 700 + n)].map((secs) => line(secs, "spool is locked", ERROR)),
];

test("an error that the week before has is no lead if it is rare, and otherwise says when it was logged", async (t) => {
  const scanned = await scan(t, FAILURES);
  assert.equal(findPattern(scanned, "receipt"), undefined);
  assert.equal(findPattern(scanned, "relay").history, "also logged 3 d earlier");
  assert.equal(findPattern(scanned, "spool").history, undefined);
  assert.deepEqual(["relay", "spool"].map((words) => findPattern(scanned, words).change), ["returned", "new"]);
  assert.doesNotMatch(JSON.stringify(scanned.result), /New error “relay/);
});

test("a source's max_window_hours shortens the history, and a new error says so", async (t) => {
  const scanned = await scan(t, FAILURES, { keys: "policy = { max_window_hours = 24 }" });
  // The request ends with the window, 500 seconds after the first line.
  assert.equal(findPattern(scanned, "relay").history, "compared with only the 23 h 51 min before");
});
