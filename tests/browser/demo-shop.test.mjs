// The demo's shop incident off the tutorial's path, on a machine without git. Expected values are from samples/shop/TRUTH.md.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { createToken, restClient } from "./agents.mjs";
import { startDemo } from "./demo.mjs";
import { desk } from "./desk.mjs";

const slug = "orders-fail";
const demo = await startDemo({ env: { PATH: "/nonexistent" } });
after(() => demo.stop());
const visitor = desk(demo.address, await demo.be("demo-coordinator"));
const rest = restClient(demo.address, createToken(demo.data, "Visitor", { user: "SRE lead" }), `/incidents/${slug}`);
const whole = { from: "2026-12-25 21:21:39Z", to: "now" };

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

test("every lead of What changed opens a recorded result", async () => {
  await visitor.send("find-changes", { slug });
  const { services, warnings } = await poll(() => rest.call("/analyses/changes"), ({ pending }) => pending);
  assert.deepEqual([services[0].name, warnings], ["checkout", []]);

  const page = await (await visitor.get(`/i/${slug}/changes?all_metrics=true&all_logs=true`)).text();
  const links = [...page.matchAll(/href="[^"?]*\/s\/(\w+)\?([^"]*text=[^"]*)"/g)];
  assert.deepEqual(new Set(links.map(([, stream]) => stream)), new Set(["metrics", "logs", "code"]));
  for (const [, stream, params] of links) {
    const { text, from, to } = Object.fromEntries(new URLSearchParams(params.replaceAll("&amp;", "&")));
    if (stream === "logs") assert.equal((await search({ text, from, to })).status, "complete", text);
    else assert.equal((await rest.call("/queries", { stream, query: text, from, to })).outcome, "value", text);
  }
});

test("a commit is read without git, in any time range", async () => {
  const query = "show b70c87067102";
  assert.match(JSON.stringify(await rest.call("/queries", { stream: "code", query, from: "now-7m" })), /discountFor\(conn, ctx\)/);
});

test("what was not recorded says so, and offers what was", async () => {
  const { status } = await search({ text: '"coupon accepted"', ...whole });
  assert.match(status.failed, /does not contain this query.*Logs matching "coupon rejected"/s);
  assert.match(await (await visitor.get(`/i/${slug}/s/logs`)).text(), /Recorded queries/);
  const refused = await rest.send("/analyses/queries", { analysis: "changes", stream: "metrics", baseline: "yesterday" });
  assert.match(JSON.stringify(refused.body), /does not contain this scan.*21:50:24 to 21:52:24/);
});
