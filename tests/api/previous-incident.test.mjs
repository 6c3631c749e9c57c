// The overview links the previous incident of its alert, for the viewers who may see it.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { waitForIdle } from "../support/idle.mjs";
import { buildAlert, startRelatedSite } from "../support/related.mjs";

const site = await startRelatedSite({ after });
const { ada, ben } = site.server;
const read = async (viewer, path) => {
  const response = await viewer.get(path);
  assert.equal(response.status, 200, path);
  return response.text();
};
const loadPrevious = async (viewer, slug) => JSON.parse(await read(viewer, `/rpc/related-incidents?slug=${slug}`)).previous;

async function openIncident(name, started, labels = {}) {
  const slug = await site.open(`${name}${started}`, { ...buildAlert(name, { started, labels }), fingerprint: `${name}${started}` });
  await site.hear(slug, "first look");
  return slug;
}

async function solve(slug) {
  const call = (path, body) => site.ada.call(`/incidents/${slug}${path}`, body);
  await call("/findings", { stream: "metrics", text: "The queue is full.", evidence: ["E-1"], meaning: "cause" });
  await ada.send("mark-root-cause", { slug, hypothesis: "H-1", conclusion: "Zebra filled the `<img>` queue." });
  await call("/actions", { text: "Stop zebra", done_at: "now" });
  await call("/status", { status: "resolved", reason: "It is over." });
}

test("a private predecessor shows only on its members' overview", async () => {
  const earlier = await openIncident("Secret", -7200);
  await site.ada.call(`/incidents/${earlier}/visibility`, { private: true });
  await solve(earlier);
  const slug = await openIncident("Secret", 300);
  // The outcome's text changes when the server chooses the metric, which it does in the background.
  await waitForIdle(site.server);
  const link = await loadPrevious(ada, slug);
  assert.match(link, /Effect not measured yet/);
  assert.match(link, new RegExp(`^<a href="/i/${earlier}">Previous incident \\(private\\): .*Zebra filled the .?&lt;img&gt;.*Its fix:</b> Stop zebra`));
  assert.ok((await read(ada, `/i/${slug}`)).includes(link));

  const leak = new RegExp(`zebra|Previous incident|/i/${earlier}(?![\\w-])`, "i");
  const pages = ["wall", "post-mortem.md", "post-mortem.html", "post-mortem.json"].map((page) => `/i/${slug}/${page}`);
  for (const path of [...pages, `/rpc/room?slug=${slug}`]) assert.doesNotMatch(await read(ada, path), leak, path);
  for (const path of ["briefing", "related"]) assert.doesNotMatch(JSON.stringify(await site.ada.call(`/incidents/${slug}/${path}`)), leak, path);
  assert.doesNotMatch(JSON.parse(await read(ada, `/rpc/overview-screen?slug=${slug}`)).view.chat_text, leak);
  assert.doesNotMatch(site.listMessages(slug, "").join(), leak);
  assert.doesNotMatch(await read(ben, `/i/${slug}`), leak);

  await site.ada.call(`/incidents/${earlier}/visibility`, { private: false });
  assert.match(await loadPrevious(ben, slug), /Previous incident: .*Zebra filled/);
});

test("an incident of another rule, another cluster or a later time is no predecessor", async () => {
  const first = await openIncident("Queue", -7200, { cluster: "east" });
  const elsewhere = await openIncident("Queue", -3600, { cluster: "west" });
  const second = await openIncident("Queue", 300, { cluster: "east" });
  assert.deepEqual([await loadPrevious(ben, first), await loadPrevious(ben, elsewhere)], ["", ""]);
  assert.match(await loadPrevious(ben, second), new RegExp(`^<a href="/i/${first}">[^<]*</a>$`));
});
