// A form that names its base cannot replace a later value.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { FAULT, toTime } from "../support/alerts.mjs";
import { buildAlert, startRelatedSite } from "../support/related.mjs";

const site = await startRelatedSite({ after }, "", { firstLook: false });
const { ada, ben, address } = site.server;
const slug = await site.open("saves", buildAlert("Steady"));
const call = (path, body) => site.ada.call(`/incidents/${slug}${path}`, body);
const readState = async () => (await (await ada.get(`/i/${slug}/state`)).json()).state;
await call("/findings", { stream: "metrics", text: "The queue is full.", evidence: ["E-1"], meaning: "cause" });
await ada.send("record-follow-up", { slug, text: "Bound the queue." });

/** Returns a function that submits a form which is opened now. */
async function openForm(person, endpoint) {
  const { seq } = await readState();
  return (fields) => person.send(`${endpoint}?base=${seq}`, { slug, ...fields });
}

for (const [endpoint, field, others] of [
  ["write-impact", "text"],
  ["write-stand", "text"],
  ["set-next-step", "text"],
  ["accept-drafts", "status"],
  ["update-summary", "status", { impact: "Second" }],
  ["edit-incident", "title"],
  ["accept-for-customers", "text", { title: "Delays" }],
  ["set-alias", "alias", { name: "db-7" }],
  ["set-title", "title", { id: "F-1" }],
  ["mark-root-cause", "conclusion", { hypothesis: "H-1" }],
  ["write-steps", "steps[0][text]", { hypothesis: "H-1", "steps[0][position]": 1, "steps[0][role]": "cause", "steps[0][finding]": "F-1" }],
  ["save-follow-up", "form[owner]", { "form[id]": Object.keys((await readState()).follow_ups)[0] }],
  ["save-follow-up", "form[text]", { "form[id]": Object.keys((await readState()).follow_ups)[0] }],
]) {
  test(`${endpoint} ${field}: the second save from one base is refused, and one without a base is not`, async () => {
    const save = await openForm(ada, endpoint);
    await save({ ...others, [field]: "First" });
    const { seq } = await readState();
    await assert.rejects(save({ ...others, [field]: "Second" }), /409.*"conflict".*Ada/);
    await ada.send(endpoint, { slug, ...others, [field]: "Second" });
    assert.ok((await readState()).seq > seq);
  });
}

test("of two simultaneous saves, exactly one is written", async () => {
  const forms = [await openForm(ada, "set-title"), await openForm(ben, "set-title")];
  const results = await Promise.allSettled(forms.map((save, index) => save({ id: "F-1", title: `Title ${index}` })));
  assert.deepEqual(results.map(({ status }) => status).sort(), ["fulfilled", "rejected"]);
  assert.match(results.find(({ reason }) => reason).reason.message, /409/);
});

test("neither a save of another value nor a retry is a conflict", async () => {
  const save = await openForm(ada, "write-stand");
  await ben.send("set-title", { slug, id: "F-1", title: "Orders failed" });
  const fields = { text: "We look for why it began.", command_id: "sent-twice" };
  await save(fields);
  await save(fields);
});

test("a base that is no number is refused", async () => {
  await assert.rejects(ada.send("write-impact?base=new", { slug, text: "None." }), /422.*sequence number/);
});

test("a form without JavaScript names its base, and a conflict returns both texts", async () => {
  const page = await (await ben.get(`/i/${slug}/post-mortem?edit=title`)).text();
  const [, action] = page.match(/action="(\/rpc\/set-report-title[^"]*)"/);
  await ada.send("set-report-title", { slug, title: "By Ada" });
  const response = await fetch(address + action, {
    method: "POST",
    redirect: "manual",
    headers: { cookie: ben.cookie, accept: "text/html", "sec-fetch-site": "same-origin" },
    body: new URLSearchParams({ slug, command_id: "plain-form", title: "By <b>Ben" }),
  });
  assert.deepEqual([response.status, response.headers.get("content-type")], [409, "text/plain; charset=utf-8"]);
  assert.match(await response.text(), /By Ada.*By <b>Ben/s);
});

test("two people set aside and restore different episodes of one rule", async () => {
  const starts = [1000, 2000, 3000];
  for (const started of starts) await site.notify("saves", buildAlert("Steady"), buildAlert("Flaps", { started, ended: started + 100 }));
  const findRule = async () => (await call("/briefing")).alert.rules.find(({ name }) => name.includes("Flaps"));
  const listCounted = async () => (await findRule()).episodes.map(({ began }) => Date.parse(began) / 1000 - FAULT);
  const { id } = await findRule();
  const [first, second] = starts.map((start) => `${id} ${toTime(FAULT + start).replace(".000", "")}`);
  const [byAda, byBen] = [await openForm(ada, "set-alerts-aside"), await openForm(ben, "set-alerts-aside")];
  await byAda({ "unrelated[]": first });
  const again = await openForm(ada, "set-alerts-aside");
  await byBen({ "unrelated[]": second });
  assert.deepEqual(await listCounted(), [3000]);
  await again({ "earlier[]": first });
  assert.deepEqual(await listCounted(), [1000, 3000]);
});
