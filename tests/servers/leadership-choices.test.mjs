// Stored leadership of chosen partitions, on kafka-placement. The counts are from its README, and the lags from Prometheus's raw samples.

import assert from "node:assert/strict";
import { test } from "node:test";
import { openCase } from "../api/proof.mjs";
import { iso, startInquest } from "../browser/leadership.mjs";
import { serveMetrics } from "../browser/recordings.mjs";
import { sample } from "../browser/stub.mjs";
import { createToken } from "../support/agents.mjs";
import { at, openPlacement } from "../support/placement.mjs";
import { askPrometheus, assertTable } from "../support/raw-partitions.mjs";

const stream = "prometheus";
const WINDOW = { from: iso(at("17:48:00")), to: iso(at("18:05:00")) };
const HEADLINE = /events-broker-2 leads 9 of the 12 partitions of the group eta-calculator, 3\.00 times an even share/;

/** What the page gets for the parameters of its URL. */
async function readDisplay({ ada }, slug, params = {}) {
  const query = new URLSearchParams([["slug", slug], ["name", "leadership"], ...Object.entries(params).map(([name, value]) => [`params[${name}]`, value])]);
  const { view } = await (await ada.get(`/rpc/analysis?${query}`)).json();
  return JSON.parse(view.result.details);
}

/** Records the page's draft as the cause, and returns its numbers that were not traced, in the form or afterwards, and the post-mortem. */
async function recordDraft({ ada }, { slug, call }, { dashboard: { page } }, settings = {}) {
  const [{ claim, cites }] = page.sheets;
  const prefix = (start, values) => Object.fromEntries(Object.entries(values).map(([name, value]) => [`${start}[${name}]`, value]));
  const chosen = { of: page.ask.of, minute: page.ask.at, ...settings };
  const draft = { ...prefix("claims[0][cites]", cites), ...prefix("claims[0][page][settings]", chosen) };
  const [unsaved] = await ada.send("check-numbers", { slug, "claims[0][text]": claim, "claims[0][page][analysis]": "leadership", ...draft });
  const form = { slug, stream, text: claim, evidence: cites.join(" "), analysis: "leadership", ...prefix("settings", chosen) };
  const { ids: [id] } = await ada.send("record-drafted-finding", form);
  await ada.send("pin", { slug, id, pinned: "true" });
  const { numbers } = await call(`/items/${id}`);
  return { untraced: [...unsaved, ...numbers].filter(({ status }) => status === "not_found"), report: await call("/exports/post-mortem?format=markdown") };
}

test("chosen partitions in stored evidence", async (context) => {
  const metrics = await serveMetrics("kafka-placement");
  const server = await startInquest(context, metrics);
  const token = createToken(server.data, "Script", { user: "Ada" });
  const incident = await openCase(server, token, stream);
  const { slug, call } = incident;
  const collect = (options) => call("/analyses/queries", { analysis: "leadership", stream, ...WINDOW, ...options });
  await collect({});

  await context.test("a choice that was not fetched has no counts, and says how to get them", async () => {
    const lack = "No stored evidence counts the partitions of the group eta-calculator.";
    const display = await readDisplay(server, slug, { topics: "group:eta-calculator" });
    assert.deepEqual([display.lack, display.lanes, display.placement], [lack, "", null]);
    const { summary, advice, sections } = await call("/analyses/leadership?topics=group:eta-calculator");
    assert.deepEqual([summary, sections], [lack, []]);
    assert.match(advice, /run_analysis_queries/);
  });

  await context.test("an unknown group or topic is refused by its name", async () => {
    const take = (topics) => server.ada.send("take-leadership", { slug, stream, topics, ...WINDOW });
    await assert.rejects(take("group:no-such-group"), /does not know the group no-such-group/);
    await assert.rejects(take("parcel-scans, no-such-topic"), /does not know the topic no-such-topic/);
  });

  await collect({ group: "eta-calculator" });
  const display = await readDisplay(server, slug, { topics: "group:eta-calculator" });

  await context.test("a group's page names it, and has the cluster's count and every partition", async () => {
    assert.match(display.headline, HEADLINE);
    assert.equal(display.caveats[0], "In the whole cluster, it leads 15 of 36.");
    assert.deepEqual(display.populations.map(({ name, is_shown }) => [name, is_shown]), [["the group eta-calculator", true], ["the whole cluster", false]]);
    const partitions = await assertTable(display.placement.table, askPrometheus(metrics.url), { group: "eta-calculator" }, 15);
    assert.equal(partitions.filter(({ move }) => move).length, 6);
    assert.match((await readDisplay(server, slug, { topics: "*" })).headline, /leads 15 of 36 partitions/);
  });

  await context.test("its files and REST name the group, and list its partitions", async () => {
    const download = async (query) => (await (await server.ada.get(`/i/${slug}/leadership/table.csv?${query}`)).text()).trim().split(/\r?\n/).slice(1);
    const partitions = await download(display.placement_file);
    assert.equal(partitions.length, 12);
    for (const row of [...partitions, ...(await download(display.dashboard.page.sheets[0].file))]) assert.match(row, /,the group eta-calculator$/);
    const { summary, sections } = await call("/analyses/leadership?topics=group:eta-calculator");
    assert.match(summary, HEADLINE);
    const { table } = sections.find(({ title }) => title === "Partitions by leader");
    assert.equal(table.rows.filter(([leader]) => leader === "events-broker-2").length, 9);
  });

  await context.test("its finding says what the partitions carry, traces, and has a proof that names them", async () => {
    assert.match(display.dashboard.page.sheets[0].claim, new RegExp(`${HEADLINE.source}.* lagging messages`));
    const { untraced, report } = await recordDraft(server, incident, display);
    assert.deepEqual(untraced, []);
    assert.match(report, /Leadership per broker, for the group eta-calculator/);
  });

  await context.test("its counts trace in other words, but not when they are altered", async () => {
    const check = async (text) => (await server.ada.send("check-numbers", { slug, "claims[0][text]": text, "claims[0][cites][0]": "F-1" }))[0].map(({ status }) => status);
    assert.deepEqual(await check("The commit put 9 of its 12 leaders on events-broker-2. The even share is 3."), ["found", "found", "found"]);
    assert.deepEqual(await check("The commit put 8 of its 14 leaders on events-broker-2. The even share is 5."), ["not_found", "not_found", "not_found"]);
  });

  await context.test("a topic of an import reaches the finding and its proof", async () => {
    const imported = await openCase(server, token, stream);
    await imported.paste(String(await sample("kafka/cli/topics-describe-0-baseline.txt")));
    const settings = { topics: "orders" };
    const shown = await readDisplay(server, imported.slug, settings);
    assert.match(shown.dashboard.page.sheets[0].claim, /of the 48 partitions of the topic orders/);
    const { untraced, report } = await recordDraft(server, imported, shown, settings);
    assert.deepEqual(untraced, []);
    assert.match(report, /Leadership per broker, for the topic orders/);
    assert.doesNotMatch(report, /\b145\b/);
  });
});

test("the first look stores the alert's group, and the page opens on it", async (context) => {
  const { server, slug, call } = await openPlacement(context);
  const { headline, caveats, placement, populations } = await readDisplay(server, slug);
  assert.match(headline, HEADLINE);
  assert.equal(caveats[0], "In the whole cluster, it leads 15 of 36.");
  assert.equal(placement.table.leaders[0].rows.length + placement.table.leaders[0].folded, 9);
  assert.deepEqual([populations[0].query, populations.at(-1).query], ["topics=group%3Aeta-calculator", "topics=*"]);
  assert.match((await call("/analyses/leadership")).summary, /leads 15 of 36 partitions/);
});
