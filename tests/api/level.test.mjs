// The crossings of a level on a stored result become the episodes of an incident without an alert.

import assert from "node:assert/strict";
import { test } from "node:test";
import { startDemo } from "../browser/demo.mjs";
import { desk } from "../browser/desk.mjs";
import { answerAsQueue, buildGroup, describeSource, startAlertServer, startWatchedSource } from "../support/alerts.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { loadRoom } from "../support/room.mjs";

const toMinute = (minute) => `2026-09-10T13:${String(minute).padStart(2, "0")}:00Z`;
const readText = async (person, path) => (await person.get(path)).text();

test("a level on a file", async (context) => {
  const site = await startAlertServer(context, describeSource("metrics", "prometheus", await startWatchedSource(context, answerAsQueue)));
  const { ada, slug } = site;
  const send = (form, fields) => ada.send(form, { slug, ...fields });
  const upload = async (name, lines) => (await site.api.call(`/incidents/${slug}/evidence`, { stream: "metrics", title: name, file_name: name, text: lines.join("\n") })).id;
  const evidence = await upload("depth.csv", ["time,depth", ...[3, 50, 60, 3, 3, 900, 3, 3, 50].map((depth, minute) => `${toMinute(minute)},${depth}`)]);
  const setLevel = (level, fields) => send("set-level", { evidence, name: "Depth", side: "above", level, ...fields });
  const loadScreen = () => loadRoom(ada, slug).then(({ history, axis }) => history + axis);
  const hasLevel = async () => (await loadRoom(ada, slug)).has_rules;
  const listBars = async () => [...(await loadScreen()).matchAll(/data-episode="(\w+)".*?title="(.*?)"/g)].map(([, kind, title]) => [kind, ...title.match(/13:\d\d/g)].join(" "));

  await context.test("bad input is refused with its reason", async () => {
    await assert.rejects(setLevel("5 MB"), /not a number, or its unit/);
    await assert.rejects(setLevel("1k"), /never crosses it: its values are 3 to 900/);
    await assert.rejects(setLevel("10", { name: " " }), /the name must be one line/);
    await assert.rejects(setLevel("10", { evidence: "E-99" }), /E-99 is not in this incident/);
    await assert.rejects(setLevel("10", { slug: await site.notify(buildGroup("Deep")) }), /come from its alert/);
    assert.deepEqual([await hasLevel(), await listBars()], [false, []]);
  });

  await context.test("an episode that outlasts the result has no end", async () => {
    assert.match((await setLevel("10")).hint, /^Depth above 10: 3 episodes\. The time after this result stays unknown/);
    assert.deepEqual(await listBars(), ["cleared 13:01 13:03", "cleared 13:05 13:06", "unknown 13:08"]);
  });

  await context.test("a correction replaces the episodes, and a healthy end is no recovery", async () => {
    await setLevel("100");
    assert.deepEqual(await listBars(), ["cleared 13:05 13:06"]);
    assert.match(await loadScreen(), /Unknown: no data since 10 Sep 13:08/);
    assert.deepEqual(Object.keys((await site.loadState(slug)).moments), ["M-1"]);
  });

  await context.test("a level that is set aside stays visible", async () => {
    await send("set-alerts-aside", { "unrelated[]": "M-1 rule" });
    assert.deepEqual(await listBars(), ["aside 13:05 13:06"]);
  });

  await context.test("the lines of a log are counted by the minute", async () => {
    const lines = [6, 6, 0, 1, 6, 6].flatMap((count, minute) => Array(count).fill(`${toMinute(minute)} INFO sent a letter`));
    await setLevel("3/min", { evidence: await upload("mail.log", lines), side: "below" });
    assert.deepEqual(await listBars(), ["cleared 13:02 13:04"]);
  });

  await context.test("a redaction reaches its name, and removes it with its result", async () => {
    await setLevel("10", { name: "<i>Queue of *velvet_otter*" });
    assert.match(await loadScreen(), /&lt;i&gt;Queue/);
    await confirmRedaction(send, { text: "*velvet_otter*", why: "A customer." });
    assert.doesNotMatch(await readText(ada, `/i/${slug}/state`), /velvet/);
    assert.equal((await listBars()).length, 3);
    await confirmRedaction(send, { evidence, why: "A customer." });
    assert.deepEqual([await hasLevel(), await listBars()], [false, []]);
  });
});

test("the demo's CPU bursts line up with only two of its episodes", async (context) => {
  const demo = await startDemo();
  context.after(() => demo.stop());
  const visitor = desk(demo.address, await demo.be("demo-metrics"));
  // The lab models the five days, two evenings, three rebalances and the afternoon of 10 September.
  assert.match(await readText(visitor, "/i/lock-convoy"), /7 episodes since 2 Sep/);
  assert.match(await readText(visitor, "/i/lock-convoy/E-115"), /\?↑↑––––/);
  assert.match(await readText(visitor, "/i/lock-convoy"), /title="Broker latency[^"]*">7 episodes/);
  assert.match(await readText(visitor, "/i/lock-convoy/H-2"), /<ul class="tests">(?:(?!<\/ul>).)*bursts coincided with/s);
  assert.doesNotMatch(await readText(visitor, "/i/lock-convoy/post-mortem.md"), /F-31 has numbers/);
});
