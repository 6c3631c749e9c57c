// A trigger gets its time from what its finding cites, and is marked on the overview. The demo replays the recording in
// samples/tickets, whose TRUTH.md has the time of the release.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { listParts, readParts } from "../support/room.mjs";
import { startDemo } from "../browser/demo.mjs";
import { desk, until } from "../browser/desk.mjs";

const slug = "slow-seat-maps";
const demo = await startDemo();
after(() => demo.stop());
const visitor = desk(demo.address, await demo.be("demo-coordinator"));
const { call } = restClient(demo.address, createToken(demo.data, "Visitor", { user: "SRE lead" }), `/incidents/${slug}`);
const load = async (name) => (await visitor.get(`/rpc/${name}?slug=${slug}`)).json();
await until("the first look", async () => !(await load("overview-alert")).is_running, 120_000);
const { services } = await call("/analyses/changes");
const deploy = services.flatMap(({ changes }) => changes ?? []).find(({ title }) => title === "pricing 3.5.0 deployed");
const RELEASED = Date.parse("2026-12-26T19:01:47Z");

/** The item, label and time of each mark of an axis that says "Trigger". */
function listTriggers(axis) {
  const marks = listParts(axis, "axis-mark").map((mark) => ({ id: mark.match(/data-item="(.*?)"/)?.[1], label: readParts(mark, "axis-label"), at: Number(mark.match(/data-at="(\d+)"/)[1]) }));
  return marks.filter(({ label }) => label.startsWith("Trigger"));
}

/** Makes a finding the trigger, and returns the overview with it. The finding is then unlinked again. */
async function recordTrigger(stream, text) {
  const { id } = await call("/findings", { stream, text, evidence: text.match(/E-\d+/g), meaning: "trigger", hypothesis: "Pricing got slow." });
  const { room, dashboard } = (await load("overview-screen")).view;
  await visitor.send("add-meaning", { slug, finding: id, "meaning[kind]": "none", "meaning[hypothesis]": "Pricing got slow.", "meaning[at]": "" });
  const mark = listTriggers(room.axis).find((entry) => entry.id === id);
  return { label: mark?.label, at: mark?.at, chart: dashboard.charts.cards[0].html };
}

function assertNearRelease(at) {
  assert.ok(at >= RELEASED && at <= RELEASED + deploy.uncertainty_secs * 1000, `marked at ${at}`);
}

test("a cited deploy dates the trigger, on the timeline and on the key chart", async () => {
  const { label, at, chart } = await recordTrigger("metrics", `Pricing was released (${deploy.cite})`);
  assert.equal(label, "Trigger: Pricing was released");
  assertNearRelease(at);
  assert.match(chart, /class="trigger"[^>]*data-marker="19:02:00 Trigger: Pricing was released"/);
});

test("a cited commit has the time of its deploy, not its own", async () => {
  const { data } = await call("/queries", { stream: "code", query: "log pricing@3.4.0...pricing@3.5.0" });
  const [, { cite, fields }] = data.lines;
  assertNearRelease((await recordTrigger("code", `A commit shipped (${cite})`)).at);
  const diff = await call("/queries", { stream: "code", query: `show ${fields.commit}` });
  assertNearRelease((await recordTrigger("code", `A change shipped (${diff.id})`)).at);
});

test("a commit whose deploy is unknown gives no mark", async () => {
  // The release of pricing 3.4.0, which ran before the recording began.
  const { id, outcome } = await call("/queries", { stream: "code", query: "show 1a47961fc9dcb48dc6695ee395954cb0ac740f97" });
  assert.equal(outcome, "value");
  const { at, chart } = await recordTrigger("code", `An old commit shipped (${id})`);
  assert.equal(at, undefined);
  assert.doesNotMatch(chart, /Trigger/);
});

test("a cited log line dates the trigger", async () => {
  const search = { text: 'log:"POST] [trace_id" and log:"Exception on" and log:"ERROR"', from: "2026-12-26 19:03:52Z", to: "2026-12-26 19:07:37Z" };
  const { evidence } = await visitor.send("explore", { slug, stream: "logs", ...search });
  const [line] = await until("the lines", async () => (await call(`/evidence/${evidence}`)).data?.lines);
  const { at } = await recordTrigger("logs", `The first error came (${line.cite})`);
  assert.equal(Math.floor(at / 1000), Math.floor(Date.parse(line.time) / 1000));
});

test("a deploy that is chosen while marking the root cause becomes its trigger", async () => {
  const finding = { stream: "metrics", evidence: [deploy.cite.split(":")[0]] };
  await call("/findings", { ...finding, text: "Pricing waits.", meaning: "cause", hypothesis: "Pricing waits for a lookup." });
  await call("/findings", { ...finding, text: "Traffic is steady.", meaning: "rules_out", hypothesis: "Traffic grew." });
  const { hypotheses } = (await load("overview-screen")).view.dashboard.overview;
  const findId = (start) => hypotheses.find(({ title }) => title.startsWith(start)).id;
  const hypothesis = findId("Pricing waits for");
  const mark = { slug, hypothesis, rival: findId("Traffic grew"), text: `${hypothesis} fits.` };
  await assert.rejects(visitor.send("mark-root-cause", { ...mark, trigger: "unknown" }), /no longer listed/);

  const [trigger] = (await load("trigger-choices")).find(([, label]) => label.startsWith(deploy.title));
  await visitor.send("mark-root-cause", { ...mark, trigger });
  assertNearRelease(listTriggers((await load("room")).axis).find(({ label }) => label.startsWith("Trigger: pricing 3.5.0")).at);
});

test("the conclusion is told when the commit of its cause was made", async () => {
  const { data } = await call("/queries", { stream: "code", query: "log pricing@3.4.0...pricing@3.5.0" });
  const [, { time, fields }] = data.lines;
  const diff = await call("/queries", { stream: "code", query: `show ${fields.commit}` });
  const finding = { stream: "code", text: "A commit added work.", evidence: [diff.id], meaning: "cause", hypothesis: "A commit is slow." };
  const { new_hypothesis: id } = await call("/findings", finding);
  const { committed } = await (await visitor.get(`/rpc/cause-times?slug=${slug}&id=${id}`)).json();
  assert.equal(committed / 1000, Date.parse(time));
});

test("a commit's time in the finding gives way to the time of its deploy", async () => {
  const { data } = await call("/queries", { stream: "code", query: "log pricing@3.4.0...pricing@3.5.0" });
  const [, { cite, time }] = data.lines;
  const readTime = async (text) => {
    const { new_hypothesis: id } = await call("/findings", { stream: "code", text, evidence: text.match(/E-\d+/g), meaning: "trigger", hypothesis: text.slice(0, 40) });
    return Date.parse((await call(`/items/${id}`)).steps[0].at);
  };
  assertNearRelease(await readTime(`The commit of ${new Date(time).toISOString()} added work (${cite})`));
  assert.equal(await readTime(`Its flag was set at 2026-12-26T19:03:10Z (${cite})`), Date.parse("2026-12-26T19:03:10Z"));
});

test("an undated trigger is offered the deploys, and its commit's time only as such", async () => {
  const diff = await call("/queries", { stream: "code", query: "show 1a47961fc9dcb48dc6695ee395954cb0ac740f97" });
  const committed = Date.parse(diff.data.lines[0].time);
  const text = `The commit of ${new Date(committed).toISOString()} set a limit.`;
  const { new_hypothesis: hypothesis } = await call("/findings", { stream: "code", text, evidence: [diff.id], meaning: "trigger", hypothesis: "A limit is too low." });
  const readTimes = async () => (await call(`/items/${hypothesis}`)).steps.map(({ at }) => at && Date.parse(at));
  assert.ok(!(await readTimes())[0]);

  const options = await (await visitor.get(`/rpc/trigger-choices?slug=${slug}&undated=${hypothesis}`)).json();
  assert.match(options.at(-1)[1], new RegExp(`^Committed at .* ${new Date(committed).toISOString().slice(11, 19)} UTC$`));
  const [trigger] = options.find(([, label]) => label.startsWith(deploy.title));
  const mark = { slug, hypothesis, conclusion: "A limit was too low.", trigger };
  await assert.rejects(visitor.send("mark-root-cause", { ...mark, trigger_at: "2026-12-26 19:00" }), /Clear one of them/);
  await assert.rejects(visitor.send("mark-root-cause", { ...mark, trigger: "at noon" }), /cannot be read/);
  await visitor.send("mark-root-cause", mark);
  const times = await readTimes();
  assert.equal(times.length, 1);
  assertNearRelease(times[0]);
});

test("the demo's timeline has its migration and its mitigation once each", async () => {
  const { view, recorded } = (await (await visitor.get("/rpc/timeline-view?slug=lock-convoy")).json()).view;
  const listRows = (pattern) => view.entries.filter(({ text }) => pattern.test(text));
  assert.deepEqual(listRows(/migration/).map(({ text }) => text), ["Trigger: A hardware migration concentrated leadership on two brokers."]);
  assert.equal(recorded.match(/class="axis-label">[^<]*migration/g).length, 1);
  const stops = listRows(/8 replication consumers/);
  assert.deepEqual(stops.map(({ id, milestones }) => [id, milestones]), [["A-2", ["mitigated"]]]);
  assert.ok(stops[0].evidence.includes("M-16"));
});
