// A change that the first look found is a hollow mark on the time axis, until somebody records it. The demo replays the recording in
// samples/tickets, whose TRUTH.md has the time of the release.

import assert from "node:assert/strict";
import { test } from "node:test";
import { startDemo } from "../browser/demo.mjs";
import { desk, until } from "../browser/desk.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { loadFrame } from "../support/forms.mjs";
import { listParts, loadRoom } from "../support/room.mjs";

const slug = "slow-seat-maps";
const RELEASED = Date.parse("2026-12-26T19:01:47Z");

test("a found change is recorded once, with its row as evidence, and not by a reader", async (context) => {
  const demo = await startDemo();
  context.after(() => demo.stop());
  const [lead, reader] = [desk(demo.address, await demo.be("demo-coordinator")), desk(demo.address, await demo.be("demo-responders"))];
  const { call } = restClient(demo.address, createToken(demo.data, "Visitor", { user: "SRE lead" }), `/incidents/${slug}`);
  await until("the first look", async () => !(await (await lead.get(`/rpc/overview-alert?slug=${slug}`)).json()).is_running, 120_000);
  await lead.send("set-role", { slug, member: (await loadFrame(reader, slug)).me.actor.id, role: "reader" });
  const { services } = await call("/analyses/changes");
  const deploy = services.flatMap(({ changes }) => changes ?? []).find(({ title }) => title === "pricing 3.5.0 deployed");
  const listMarks = async () => listParts((await loadRoom(reader, slug)).axis, "axis-mark").filter((mark) => mark.includes(deploy.title));
  const loadEntries = async () => (await (await lead.get(`/i/${slug}/state`)).json()).state.moments;

  const [before, hollow] = [await loadEntries(), await listMarks()];
  assert.deepEqual(hollow.map((mark) => mark.includes("is-found")), [true]);
  const fields = { slug, change: hollow[0].match(/name="change" value="(.*?)"/)[1] };
  await assert.rejects(reader.send("record-change", fields), /403/);
  assert.deepEqual([await loadEntries(), await listMarks()], [before, hollow]);

  await lead.send("record-change", fields);
  const after = await loadEntries();
  const added = Object.values(after).filter(({ id }) => !(id in before));
  assert.deepEqual(added.map(({ cites }) => cites.map(({ id, line }) => `${id}:${line}`)), [[deploy.cite]]);
  const [{ id, text, occurred }] = added;
  assert.match(text, /^pricing 3\.5\.0 deployed, replacing .?3\.4\.0/);
  assert.deepEqual([occurred.precision, (occurred.until - occurred.at) / 1e6], ["between", deploy.uncertainty_secs]);
  assert.ok(occurred.at / 1000 <= RELEASED && RELEASED <= occurred.until / 1000, `${JSON.stringify(occurred)} should bound the release`);
  assert.deepEqual((await listMarks()).map((mark) => [mark.includes("is-found"), mark.match(/data-item="(.*?)"/)?.[1]]), [[false, id]]);

  await assert.rejects(lead.send("record-change", fields), /422.*already on the timeline/);
  assert.deepEqual(await loadEntries(), after);
});
