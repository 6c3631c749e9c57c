// The demo's ticket shop off the path of its browser test, on a machine without git. Expected values are from samples/tickets/TRUTH.md.

import assert from "node:assert/strict";
import { createHash, randomUUID } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { createToken, restClient } from "../support/agents.mjs";
import { startDemo } from "../browser/demo.mjs";
import { desk } from "../browser/desk.mjs";
import { inquest } from "../support/operator.mjs";

const slug = "slow-seat-maps";
const demo = await startDemo({ env: { PATH: "/nonexistent" } });
after(() => demo.stop());
const visitor = desk(demo.address, await demo.be("demo-coordinator"));
const token = createToken(demo.data, "Visitor", { user: "SRE lead" });
const [api, rest] = ["", `/incidents/${slug}`].map((prefix) => restClient(demo.address, token, prefix));
const whole = { from: "2026-12-26 18:33:52Z", to: "now" };

async function poll(load, isPending) {
  for (; ; await sleep(100)) {
    const result = await load();
    if (!isPending(result)) return result;
  }
}

async function search(fields) {
  const { evidence } = await visitor.send("explore", { slug, stream: "logs", ...fields });
  return poll(async () => (await visitor.get(`/rpc/exploration?slug=${slug}&evidence=${evidence}`)).json(), ({ status }) => status === "pending");
}

test("the first visit starts the first look, and every lead opens a recorded result", async () => {
  const loadAlert = async () => (await visitor.get(`/rpc/overview-alert?slug=${slug}`)).json();
  // Visits at the same time start only one first look.
  await Promise.all([loadAlert(), loadAlert()]);
  const { leads, skipped } = await poll(loadAlert, ({ is_running }) => is_running);
  const { scans, warnings } = await rest.call("/analyses/changes");
  assert.deepEqual([leads[0].split(":")[0], skipped, warnings, scans.length], ["pricing", [], [], 2]);

  const page = await (await visitor.get(`/i/${slug}/changes?all_changes=true&all_metrics=true&all_logs=true`)).text();
  const links = [...page.matchAll(/href="[^"?]*\/s\/(\w+)\?([^"]*text=[^"]*)"/g)];
  assert.deepEqual(new Set(links.map(([, stream]) => stream)), new Set(["metrics", "logs", "code"]));
  for (const [, stream, params] of links) {
    const { text, from, to } = Object.fromEntries(new URLSearchParams(params.replaceAll("&amp;", "&")));
    if (stream === "logs") assert.equal((await search({ text, from, to })).status, "complete", text);
    else assert.match((await rest.call("/queries", { stream, query: text, from, to })).outcome, /^(value|zero)$/, text);
  }
});

test("the field list starts with the fields that vary, and ends with the constants of an error's class", async () => {
  const { evidence } = await search({ text: '"aborted due to timeout"', ...whole });
  const page = await (await visitor.get(`/i/${slug}/s/logs?e=${evidence}`)).text();
  const list = page.match(/aria-label="Field list".*?<\/ul>/s)[0];
  const names = [...list.matchAll(/<span[^>]*title="([^"]*)"[^>]*>\1</g)].map(([, name]) => name);
  const order = ["level", "trace_id", "err.name", "err.INDEX_SIZE_ERR"];
  assert.deepEqual(names.filter((name) => order.includes(name)), order);
  // The Web IDL standard gives DOMException 25 constants.
  assert.deepEqual(names.slice(-25).filter((name) => !/^err\.[A-Z_]+_ERR$/.test(name)), []);
});

test("a commit is read without git, in any time range", async () => {
  const query = "show 9449386a1e22";
  assert.match(JSON.stringify(await rest.call("/queries", { stream: "code", query, from: "now-7m" })), /pbkdf2Sync/);
});

test("what was not recorded says so, and offers what was", async () => {
  const { status } = await search({ text: '"aborted due to timeouts"', ...whole });
  assert.match(status.failed, /does not contain this query.*Logs matching "aborted due to timeout"/s);
  assert.match(await (await visitor.get(`/i/${slug}/s/logs`)).text(), /Recorded queries/);
  const refused = await rest.send("/analyses/queries", { analysis: "changes", stream: "metrics", baseline: "yesterday" });
  assert.match(JSON.stringify(refused.body), /does not contain this scan.*19:03:52 to 19:07:37/);
});

test("an action after the recording gets no verdict, and the real fix is measured as far as the recording goes", async () => {
  const { offers } = await (await visitor.get(`/rpc/room?slug=${slug}`)).json();
  assert.deepEqual(offers, [], "the fix would give the cause away");
  const windows = { before_mins: "10", settle_mins: "0", after_mins: "10" };
  const addAction = (text, at) => visitor.send("add-action", { slug, text, at, status: "done", chart: "alert", ...windows });

  await addAction("Deployed pricing 3.5.1", "2026-12-26 19:07:52Z");
  const { effect } = await rest.call("/items/A-1");
  assert.deepEqual([effect.outcome, effect.basis], ["improved", "early_reading"]);
  assert.ok(effect.after.window.to <= "2026-12-26T19:09:12Z", effect.after.window.to);
  // During the incident, the 95th percentile had a mean of 2.18 s and a maximum of 2.42 s.
  assert.ok(effect.verdict.before > 2.1 && effect.verdict.before < 2.42, effect.change);

  const { hint } = await addAction("Restarted catalog", "2026-12-26 19:09:01Z");
  assert.match(hint, /A-2 was not measured: the recording ends at .*19:09:10.*recorded fix was made at .*19:07:52/);
});

/** Runs a git query and a calculation, and returns the bundle, which also has the first look's scans. */
async function exportNewRecords() {
  const { id } = await rest.call("/queries", { stream: "code", query: "log pricing/v3.5.0" });
  await rest.call("/calculations", { stream: "code", sql: `SELECT count(*) FROM ${id.replace("-", "_")}` });
  return { input: id, bundle: await rest.call("/exports/bundle") };
}

let exported;

test("a bundle names the language of each query and keeps its settings in fields", async () => {
  const { input, bundle } = await (exported ??= exportNewRecords());
  assert.deepEqual(bundle.records.filter(({ body }) => /\besql\b/.test(body)), []);
  const queries = bundle.records.filter(({ kind }) => kind === "query.asked").map(({ version, body }) => ({ version, ...JSON.parse(body).query.ask }));
  const last = (language) => queries.findLast((query) => query.language === language);
  assert.deepEqual(last("git"), { version: 2, language: "git", text: "log pricing/v3.5.0", view: "code", timeless: true });
  assert.deepEqual(last("calculation").settings, { inputs: [input] });
  const { baseline } = last("changes").settings;
  assert.ok(baseline.start < baseline.end);
  const { explore, text } = last("query_dsl");
  assert.ok(explore.task && !("explore" in JSON.parse(text)), text);
});

test("rewording every generated title changes nothing else", async () => {
  const { bundle } = await (exported ??= exportNewRecords());
  const reword = (body) => {
    const ask = body.query?.ask;
    if (ask?.explore) ask.explore.title = "Reworded";
    if (ask?.language === "changes") ask.text = "Reworded";
    if (body.policy) body.policy = "Reworded";
    if (body.cause) body.title = "Reworded";
  };
  const queries = bundle.records.filter(({ kind }) => kind === "query.asked").map(({ body }) => JSON.parse(body));
  const titled = queries.filter(({ query: { ask } }) => ask.explore || ask.language === "changes").slice(0, 8);
  async function readCopy(name, edit) {
    const file = join(demo.data, `${name}.json`);
    await writeFile(file, JSON.stringify(rewriteBundle(bundle, edit)));
    const { status, stderr } = inquest(["import", file, "--data", demo.data, "--as", name]);
    assert.equal(status, 0, stderr);
    const paths = ["analyses/changes", "items", ...titled.map(({ evidence }) => `evidence/${evidence}`)];
    const read = (path) => api.call(`/incidents/${name}/${path}?max_bytes=1000000${path === "items" ? "&kind=evidence&limit=1000" : ""}`);
    return JSON.parse(JSON.stringify(await Promise.all(paths.map(read))).replaceAll(name, slug));
  }
  const [before, after] = [await readCopy("copy-one", () => {}), await readCopy("copy-two", reword)];
  assert.ok(before[0].metrics.length > 0 && before[0].patterns.length > 0);
  assert.notDeepEqual(after, before);
  const undo = (value, original) => {
    if (typeof value === "string") return value.includes("Reworded") ? original : value;
    for (const key of Object.keys(value ?? {})) value[key] = undo(value[key], original?.[key]);
    return value;
  };
  assert.deepEqual(undo(after, before), before);
});

/** Edits each event's body and hashes the events again as a new ledger, as STORAGE.md describes. */
function rewriteBundle(bundle, edit) {
  const sha256 = (...parts) => createHash("sha256").update(Buffer.concat(parts.map((part) => Buffer.from(part)))).digest("hex");
  const hex = (text) => Buffer.from(text, "hex");
  const integer = (value, bytes = 8) => hex(value.toString(16).padStart(2 * bytes, "0"));
  const ledger = randomUUID();
  let hash = "00".repeat(32);
  const records = bundle.records.map((original) => {
    const record = { ...original, ledger, prev_hash: hash };
    if (record.body && record.nonce) {
      const body = JSON.parse(record.body);
      edit(body);
      record.body = JSON.stringify(body);
      record.body_digest = sha256(hex(record.nonce), record.body);
    }
    const { seq, at, wall, actor, command, kind, version, body_digest } = record;
    const fields = [hex(hash), ledger, integer(seq), integer(at), integer(wall), actor, command, kind, integer(version, 2), hex(body_digest)];
    hash = sha256("inquest ledger record 1", ...fields.flatMap((field) => [integer(Buffer.byteLength(field)), field]));
    return { ...record, hash };
  });
  return { ...bundle, ledger, records, head: { ...bundle.head, hash } };
}
