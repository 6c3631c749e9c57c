// The hypotheses page, as the server renders it.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";

const RECORDING = { file: "prometheus2/02-leadercount-one-down.json", time: 1796072577 };
const stream = "prometheus";

const server = await startPrometheusRoom(async (_, response) => {
  response.writeHead(200, { "content-type": "application/json" }).end(await sample(RECORDING.file));
});
after(() => server.stop());
const { call } = restClient(server.address, createToken(server.data, "Laptop", { user: "Ada" }), `/incidents/${server.slug}`);
const window = { from: String(RECORDING.time - 60), to: String(RECORDING.time), step: "instant" };
const runQuery = async (query) => (await call("/queries", { stream, query, ...window })).id;

/** The page's own markup, without the data that it carries for the browser. */
async function readMain(path = "/hypotheses") {
  const page = await (await server.ada.get(`/i/${server.slug}${path}`)).text();
  return page.match(/<main.*<\/main>/s)[0].replaceAll(/<!.*?>/g, "");
}

/** The markup of a hypothesis's row, or `undefined` if the page has none. */
const findRow = (page, id) => page.match(new RegExp(`<article[^>]*aria-label="${id}".*?</article>`, "s"))?.[0];
const findRegion = (page, name) => page.match(new RegExp(`<section[^>]*aria-label="${name}".*?</section>`, "s"))?.[0];
const send = (name, fields) => server.ada.send(name, { slug: server.slug, ...fields });

/** The text of each cell of a row, and the dialogs that the row offers for its hypothesis. */
async function readRow(id) {
  const row = findRow(await readMain(), id);
  const cells = row.replaceAll(/<details.*?<\/details>/gs, "").split(/<div[^>]*aria-label="(?:For|Against|Next)"[^>]*>/);
  const [claim, supporting, opposing, next] = cells.map((cell) => cell.replaceAll(/<[^>]*>/g, ""));
  const dialogs = [...row.matchAll(new RegExp(`dialog=([a-z-]+)&amp;item=${id}"`, "g"))].map(([, name]) => name);
  return { claim, supporting, opposing, next, dialogs };
}

async function recordFinding(text, meaning, hypothesis) {
  return call("/findings", { stream, text, evidence: [await runQuery("up")], meaning, hypothesis });
}

test("a sentence is a row that asks for a test, then says who checks it, and then that it has passed", async () => {
  await send("propose-hypothesis", { text: "A broker was stopped.", stream });
  const { state } = await (await server.ada.get(`/i/${server.slug}/state`)).json();
  assert.equal(state.hypotheses["H-1"].proposed, null, "it is stored as a hunch");
  let row = await readRow("H-1");
  assert.match(row.claim, /^Open\s*No test passed\s*A broker was stopped\./);
  assert.match(row.next, /What would prove it wrong\?\s*Nobody is checking this\./);
  assert.ok(row.dialogs.includes("rule-out"));
  const refused = ["root-cause", "steps", "supersede", "demote", "contributing-factor", "new-prediction"];
  assert.deepEqual(row.dialogs.filter((name) => refused.includes(name)), []);

  await send("add-refuter", { hypothesis: "H-1", stream, observation: "All brokers report." });
  assert.match((await readRow("H-1")).next, /Wrong if: All brokers report\.\s*Waiting for Ada \(Prometheus\), since /);
  await send("take-question", { question: "Q-1" });
  assert.match((await readRow("H-1")).next, /Ada is checking, since /);

  const evidence = [await runQuery("kafka_server_replicamanager_leadercount")];
  await call("/questions/Q-1/test-result", { result: "not_refuted", text: "Only two brokers report.", evidence });
  row = await readRow("H-1");
  assert.match(row.claim, /^Open\s*1 test passed/);
  assert.match(row.supporting, /Passed a test\.\s*Only two brokers report\./);
  assert.match(row.next, /^\s*Mark as root cause\s*Rule out\s*Write steps/);

  await send("annotate-item", { item: "Q-1", attribute: "dispute", value: "One scrape failed." });
  row = await readRow("H-1");
  assert.match(row.claim, /No test passed/);
  assert.doesNotMatch(row.supporting, /Only two/);
  assert.match(row.next, /Disputed: One scrape failed\.\s*Waiting for Ada/);
});

test("a row of one sentence can be ruled out, or supported and marked as the root cause", async () => {
  const add = async (text) => (await send("note-hunch", { text })).ids[0];
  const [wrong, right] = [await add("DNS is slow."), await add("A node was drained.")];
  const [lookups, drain] = [await recordFinding("Lookups are fast."), await recordFinding("The node is cordoned.")];

  await send("rule-out-hypothesis", { hypothesis: wrong, refuted_by: lookups.id });
  const ruledOut = await readRow(wrong);
  assert.match(ruledOut.claim, /^Ruled out\s*DNS is slow/);
  assert.match(ruledOut.opposing, /Lookups are fast\./);
  assert.match(ruledOut.next, /^\s*Ruled out after .*Reopen/);

  assert.match((await readRow(right)).next, /Mark as root cause/);
  await send("mark-root-cause", { hypothesis: right, conclusion: "A node was drained.", title: "A node was drained", "findings[]": drain.id });
  const { claim } = await readRow(right);
  assert.match(claim, /^Root cause\s*No test passed/);
  assert.equal(claim.match(/A node was drained/g).length, 1, "the title is not repeated by the text");
  const order = [...(await readMain()).matchAll(/<article[^>]*aria-label="(H-\d+)"/g)].map(([, id]) => id);
  assert.deepEqual(order, [right, "H-1", wrong]);
});

test("support for a ruled-out hypothesis is a warning, then a contradiction until it is reopened or kept", async () => {
  const { new_hypothesis: hypothesis } = await recordFinding("The certificates are valid.", "rules_out", "A certificate expired.");
  const readConflict = async (path) => (await readMain(path)).match(/<section[^>]*aria-label="Contradiction about.*?<\/section>/s)?.[0];

  const { id, warnings } = await recordFinding("Handshakes fail.", "cause", hypothesis);
  assert.match(warnings.join(), new RegExp(`${hypothesis} was ruled out`));
  for (const path of ["", "/hypotheses"]) {
    assert.match(await readConflict(path), /A certificate expired.*by Ada.*Handshakes fail.*The certificates are valid.*Reopen.*Keep it ruled out/s);
  }

  await server.ada.send("keep-dismissed", { slug: server.slug, hypothesis, findings: id, why: "They failed before, too." });
  assert.equal(await readConflict(), undefined);

  await recordFinding("The chain lacks its root.", "supports", hypothesis);
  assert.match(await readConflict(), /The chain lacks its root/);
  await call(`/items/${hypothesis}`, { dispute: "Only the leaf was checked." });
  assert.equal(await readConflict(), undefined);
  assert.match(await readMain(), /The hypothesis was reopened: Only the leaf was checked/);
});

test("the finding form preselects a question only if the query was run for it", async () => {
  const { id: question } = await call("/questions", { stream, text: "Are all brokers up?" });
  const readOption = async (evidence) => (await readMain(`/${evidence}`)).match(new RegExp(`<option value="${question}"[^>]*>`))[0];
  assert.doesNotMatch(await readOption(await runQuery("up")), /selected/);
  assert.match(await readOption((await call("/queries", { stream, query: "up", question, ...window })).id), /selected/);
});

test("every finding is on the page, whatever its meaning and whatever became of it and its hypothesis", async () => {
  const retract = (claim) => call("/retractions", { claim, reason: "It overstates." });
  const fates = {
    open: async () => {},
    "ruled out": (id) => recordFinding("It cannot be that.", "rules_out", id),
    superseded: (id) => call(`/items/${id}`, { superseded_by: "H-1" }),
    contributing: (id) => call(`/items/${id}`, { contributing_factor: "It made things worse." }),
    retracted: retract,
  };
  // Ten steps in all, which is more than a hypothesis can have.
  const meanings = ["supports", "trigger", "cause", "effect", "impact", "effect", undefined];
  const evidence = [await runQuery("up")];
  const expected = [];
  for (const [fate, befall] of Object.entries(fates)) {
    const { new_hypothesis: hypothesis } = await recordFinding("It could be that.", "supports", `A theory that is ${fate}.`);
    await befall(hypothesis);
    for (const isRetracted of [true, false]) {
      for (const [index, meaning] of meanings.entries()) {
        const text = `Fact ${"ABCDEFG"[index]} about the ${fate} theory is ${isRetracted ? "wrong" : "right"}`;
        const { id } = await call("/findings", { stream, text, evidence, meaning, hypothesis: meaning && hypothesis });
        if (isRetracted) await retract(id);
        expected.push({ text, isRetracted });
      }
    }
  }

  const main = await readMain();
  const struck = main.match(/<s>.*?<\/s>/gs).join();
  assert.deepEqual(expected.filter(({ text }) => !main.includes(text)), []);
  assert.deepEqual(expected.filter(({ text, isRetracted }) => struck.includes(text) !== isRetracted), []);
  assert.match(main, /class="finding-author">Ada[^<]* · /);
});

test("long support is folded, except for what is in doubt", async () => {
  const { new_hypothesis: hypothesis } = await recordFinding("Sign A.", "supports", "A quota ran out.");
  const ids = [];
  for (const letter of "BCDEF") ids.push((await recordFinding(`Sign ${letter}.`, "supports", hypothesis)).id);
  await call("/retractions", { claim: ids.at(-1), reason: "It overstates." });
  const [shown, folded] = findRow(await readMain(), hypothesis).split(/aria-label="Against"/)[0].split("2 more");
  assert.deepEqual([shown, folded].map((part) => part.match(/(?<=Sign )\w/g).join("")), ["ABCF", "DE"]);
});

test("a prediction is listed among the tests of its hypothesis, with its author, or else among the other tests", async () => {
  const { hypothesis } = await call("/hypotheses", { text: "A cache is cold.", tests: [{ stream, refuted_if: "It is warm." }] });
  const predict = (text, id) => server.ada.send("seal-prediction", { slug: server.slug, stream, text, about: "the next hour", hypothesis: id });
  await predict("The hit rate rises.", hypothesis.id);
  await predict("The lag falls.", "");
  const page = await readMain();
  assert.match(findRow(page, hypothesis.id), /Expected by Ada.*The hit rate rises\..*dialog=score/s);
  assert.doesNotMatch(findRow(page, hypothesis.id), /The lag falls/);
  assert.match(findRegion(page, "Other tests"), /The lag falls\./);
});

test("an open contradiction is shown on its claim, or else in a card, until it is explained", async () => {
  const { id, new_hypothesis: hypothesis } = await recordFinding("The disks are busy.", "supports", "The disks are slow.");
  const [first, second] = [await runQuery("up == 0"), await runQuery("up == 1")];
  const flag = (text, sides) => server.ada.send("note-contradiction", { slug: server.slug, text, sides });
  await flag("Busy and idle at once.", `${id} ${first}`);
  await flag("Up and down at once.", `${first} ${second}`);
  const page = await readMain();
  const row = findRow(page, hypothesis);
  assert.match(row, /The disks are busy\..*Busy and idle at once\./s);
  assert.match(findRegion(page, "Open contradictions"), /Up and down at once\./);
  assert.doesNotMatch(findRegion(page, "Open contradictions"), /Busy and idle/);

  await server.ada.send("explain-with-evidence", { slug: server.slug, contradiction: row.match(/X-\d+/)[0], text: `Two different disks, as ${second} shows.`, evidence: "" });
  assert.doesNotMatch(await readMain(), /Busy and idle/);
  assert.match(await readMain("/hypotheses?view=contradictions"), /Busy and idle/);
});
