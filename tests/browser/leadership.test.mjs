// Leadership: who leads how much, beside who stalls, made of evidence on record. Numbers are those of the account of the incident.

import assert from "node:assert/strict";
import { test } from "node:test";
import { browser, demo } from "./on-demo.mjs";
import { sample, startPrometheusRoom } from "./stub.mjs";
import { openPage } from "./support.mjs";
import { chooseFromMenu, dialog, submitDialog } from "./ui.mjs";
import { choosePartitions, findTable, openQuery, readCounts, readRows } from "./leadership.mjs";

const path = "/i/lock-convoy/leadership";

const findChart = (page) => page.getByRole("region", { name: "Partitions led" });

/** What the chart's table of values has for a broker. */
const readCount = (page, broker) => findChart(page).locator(`[data-broker="${broker}"]`).textContent();

test("the demo opens at all partitions, and the job's are a view of their own", async (t) => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", path);
  t.after(() => context.close());
  const list = page.getByLabel("Partitions of", { exact: true });
  assert.equal(await list.locator(":checked").textContent(), "the whole cluster");
  assert.match(await findChart(page).getByRole("heading").textContent(), /broker-a .*1,649.* 1\.35 times .*blocked/);
  const whole = await page.locator("main").textContent();
  assert.doesNotMatch(whole, /\b864\b|disagree/);
  // By the account the first let go at 15:49, with the reassignment, and the second when the consumers were stopped at 17:41.
  assert.match(whole, /Related items.*Timeline entry.*As a stall ended.*A-2.*As a stall ended/);

  await choosePartitions(page, await list.getByText(/replicat/).first().textContent());
  await findChart(page).getByRole("heading", { name: "864" }).waitFor();
  assert.equal(await readCount(page, "broker-a"), "864");
  assert.equal((await readCounts(page))["broker-a"], 864);
  assert.doesNotMatch(await page.locator("main").textContent(), /disagree/);
  assert.deepEqual(complaints, []);
});

test("the job's partitions show the ranking of the account, its states and who did not report", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", `${path}?of=E-55`);
  const counts = await readCounts(page);
  const text = await page.locator("main").textContent();
  const bars = await page.getByRole("list", { name: "FetchFollower local time" }).getByRole("listitem").allTextContents();
  await context.close();
  assert.deepEqual([bars[0], bars[7]], ["broker-a Blocked 84 ms", "broker-h No stall seen 1.1 ms"]);
  assert.deepEqual(Object.values(counts).slice(0, 8), [864, 771, 756, 739, 674, 603, 258, 77]);
  // 864 of 4,742 over the eight brokers that report.
  assert.match(text, /broker-a leads 864 of (the )?4,742 partitions[^.]*, 1\.46 times/);
  assert.match(text, /Same rank order as partitions led/);
  assert.match(text, /broker-i and broker-j are missing/);
  // The proof is on record.
  assert.match(text, /F-17.*From thread dumps.*E-61.*E-62.*E-63/);
  assert.deepEqual(complaints, []);
});

test("without scripts the page is whole: charts, table, choices with an address", async () => {
  const context = await browser.newContext({ javaScriptEnabled: false });
  await demo.enter(context, "demo-metrics");
  const page = await context.newPage();
  await page.goto(`${demo.address}${path}?minute=2026-09-10T15:50:00Z`);
  const drawn = await findChart(page).locator("svg[role=img]:visible").count();
  const led = Object.values(await readCounts(page));
  await findChart(page).getByRole("link", { name: /replicat/ }).first().click();
  await findChart(page).getByRole("heading", { name: /4,742/ }).waitFor();
  await context.close();
  assert.equal(drawn, 1);
  // About 980 each after the rebalancing.
  assert.ok(led.length === 10 && led.every((count) => Math.abs(count - 980) <= 10), JSON.stringify(led));
});

test("two minutes are compared broker by broker", async (t) => {
  const { context, page } = await demo.open(browser, "demo-coordinator", `${path}?of=E-109&minute=2026-09-10T15:50:00Z`);
  t.after(() => context.close());
  await findTable(page).getByLabel("Compare with").fill("2026-09-10 13:30");
  await findTable(page).getByRole("button", { name: "Compare" }).click();
  await findTable(page).getByText("At 10 Sep 2026 15:50:00 UTC, compared with 13:30:00.").waitFor();
  const { Moved } = (await readRows(page)).find(({ Leader }) => Leader === "broker-a");
  // A leads 1,649 of all while it is blocked.
  assert.equal(Moved, `${1649 - (await readCounts(page))["broker-a"]} fewer than at 13:30:00`);
});

test("a minute that the evidence does not have is said beside the form, with the evidence that has it", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", `${path}?of=E-55&minute=2026-09-10T16:30:00Z`);
  await page.getByText("has no sample at 10 Sep 16:30. Showing 10 Sep 13:30.").waitFor();
  await page.getByRole("link", { name: "Show 10 Sep 16:30 from E-109" }).click();
  await page.waitForURL(/of=E-109/);
  await page.getByText("As of 10 Sep 2026 16:30:00 UTC.").waitFor();
  const missed = await page.getByText("has no sample at").count();
  await context.close();
  assert.equal(missed, 0);
  assert.deepEqual(complaints, []);
});

test("what a choice can't be read says so and asks for another", async () => {
  const cookie = await demo.be("demo-coordinator");
  for (const [query, words] of [
    ["of=E-1", "E-1 has no leader data"],
    ["minute=yesterdayish", "read the time"],
    ["topics=%2Fa%5B%2F", "read the topics"],
  ]) {
    const answer = await fetch(`${demo.address}${path}?${query}`, { headers: { cookie } });
    const text = await answer.text();
    assert.ok(text.includes(words), `${query}: ${answer.status}`);
  }
});

test("pasted output of kafka-topics --describe is counted, over all topics and a set of them", async () => {
  const room = await startPrometheusRoom((_, response) => response.writeHead(503).end());
  try {
    const slug = await room.ada.send("start-incident", { title: "Paste", severity: "3", onset: "", description: "", labels: "", streams: "people", solo: "on" });
    const read = async (name) => String(await sample(`kafka/cli/topics-describe-${name}.txt`));
    // Broker 2 is down, and was the last in sync of a partition that is offline now.
    const [before, after] = [await read("0-baseline"), `${await read("1-broker2-down")}Topic: lost\tPartitionCount: 1\n\tTopic: lost\tPartition: 0\tLeader: none\tReplicas: 2\tIsr: 2\n`];
    for (const [text, taken_at] of [[before, "now-10m"], [after, "now-5m"]]) await room.ada.send("add-paste-dated", { slug, stream: "people", title: "kafka-topics --describe", text, taken_at });
    /** Counted line by line, apart from the product's reader. */
    const lines = (text) => text.split("\n").map((line) => line.match(/Topic: (\S+)\s+Partition: (\d+)\s+Leader: (\S+)\s+Replicas: (\S+)\s+Isr: (\S+)/)).filter(Boolean);
    const count = (text, keep) => {
      const chosen = lines(text).filter(([, topic]) => keep(topic));
      const byLeader = Map.groupBy(chosen, ([, , , leader]) => (leader === "none" ? "No leader" : `broker ${leader}`));
      return Object.fromEntries([...byLeader].map(([leader, led]) => [leader, led.length]));
    };
    const leaders = new Map(lines(before).map(([, topic, partition, leader]) => [`${topic} ${partition}`, leader]));
    const moved = lines(after).filter(([, topic, partition, leader]) => leaders.has(`${topic} ${partition}`) && leaders.get(`${topic} ${partition}`) !== leader).length;
    const { context, page } = await openPage(browser);
    const [name, value] = room.ada.cookie.split("=");
    await context.addCookies([{ name, value, url: room.address }]);
    const shown = async (query) => {
      await page.goto(`${room.address}/i/${slug}/leadership?${query}`);
      return Object.fromEntries(Object.entries(await readCounts(page)).filter(([, led]) => led > 0));
    };
    assert.deepEqual(await shown("of=E-1"), count(before, () => true));
    assert.deepEqual(await shown("of=E-2"), count(after, () => true));
    const topic = lines(before)[0][1];
    assert.deepEqual(await shown(`of=E-1&topics=${encodeURIComponent(topic)}`), count(before, (other) => other === topic));
    await shown("of=E-2");
    await findTable(page).getByRole("combobox", { name: "Compare with" }).selectOption("E-1");
    await findTable(page).getByRole("button", { name: "Compare" }).click();
    await page.waitForURL(/with=E-1/);
    const arrivals = (await readRows(page, "tr.sums")).map(({ Moved }) => Number(/(\d+) came/.exec(Moved)?.[1] ?? 0));
    await context.close();
    assert.equal(arrivals.reduce((sum, count) => sum + count), moved);
  } finally {
    await room.stop();
  }
});

test("charts, and what is typed and chosen, stay when more evidence comes, which can be chosen at once", async () => {
  const room = await startPrometheusRoom((_, response) => response.writeHead(503).end());
  try {
    const slug = await room.ada.send("start-incident", { title: "Paste", severity: "3", onset: "", description: "", labels: "", streams: "people", solo: "on" });
    const paste = async (name) => room.ada.send("add-paste-dated", { slug, stream: "people", title: name, text: String(await sample(`kafka/cli/topics-describe-${name}.txt`)) });
    await paste("0-baseline");
    const { context, page, complaints } = await room.open(browser, room.ada, `/i/${slug}/leadership?of=E-1`);
    await choosePartitions(page, "other topics…");
    await page.getByRole("combobox", { name: "Topics" }).fill("orders");
    await page.locator(".leadership-chart").evaluate((chart) => (chart.dataset.before = "yes"));
    await paste("1-broker2-down");
    await page.getByRole("combobox", { name: "Import" }).locator("option", { hasText: "1-broker2-down" }).waitFor({ state: "attached" });
    const kept = {
      topics: await page.getByRole("combobox", { name: "Topics" }).inputValue(),
      counted: await page.getByRole("combobox", { name: "Import" }).inputValue(),
      chart: await page.locator(".leadership-chart").getAttribute("data-before"),
    };
    await context.close();
    assert.deepEqual({ ...kept, complaints }, { topics: "orders", counted: "E-1", chart: "yes", complaints: [] });
  } finally {
    await room.stop();
  }
});

test("a chart shows what was recorded when its page was made, and a page made later shows more", async () => {
  const room = await startPrometheusRoom((_, response) => {
    const at = Date.UTC(2026, 8, 10, 13) / 1000;
    const values = [0, 60, 120, 180].map((secs) => [at + secs, "60"]);
    const result = ["1", "2"].map((broker) => ({ metric: { broker }, values }));
    response.setHeader("content-type", "application/json");
    response.end(JSON.stringify({ status: "success", data: { resultType: "matrix", result } }));
  });
  try {
    const { ada, slug } = room;
    const text = "kafka_server_replicamanager_leadercount";
    await ada.run(slug, { stream: "prometheus", language: "promql", text, from: "2026-09-10 13:00", to: "2026-09-10 13:03", step: "60" });
    /** The address of the history chart on the page as it is now. */
    const chart = async () => {
      const page = await (await ada.get(`/i/${slug}/leadership`)).text();
      return page.match(/href="([^"]*part=history[^"]*)"/)[1].replaceAll("&amp;", "&");
    };
    const hasMark = async (address) => {
      const answer = await ada.get(address);
      assert.match(answer.headers.get("cache-control"), /no-cache/);
      return /It began/.test(await answer.text());
    };
    const before = await chart();
    await ada.send("add-moment", { slug, at: "2026-09-10 13:01", precision: "minute", text: "It began." });
    assert.deepEqual([await hasMark(before), await hasMark(await chart())], [false, true]);
  } finally {
    await room.stop();
  }
});

test("a gap in which the exporter was not reached is said to be one, with what its scrapes took", async () => {
  const job = { job: "kafka-exporter", instance: "exporter:9308" };
  // A broker is down from 13:03 to 13:07: the exporter takes longer than the 10 s that a scrape may.
  const isDown = (at) => at >= Date.UTC(2026, 8, 10, 13, 3) / 1000 && at < Date.UTC(2026, 8, 10, 13, 7) / 1000;
  const room = await startPrometheusRoom((request, response, body) => {
    response.setHeader("content-type", "application/json");
    const fields = new URLSearchParams(body);
    const [start, end, step] = ["start", "end", "step"].map((name) => Number(fields.get(name)));
    const points = (value) => {
      const times = Array.from({ length: Math.floor((end - start) / step) + 1 }, (_, n) => start + n * step);
      return times.map((at) => [at, value(at)]).filter(([, value]) => value !== undefined).map(([at, value]) => [at, String(value)]);
    };
    const series = (metric, value) => ({ metric, values: points(value) });
    const answer = (result) => response.end(JSON.stringify({ status: "success", data: { resultType: "matrix", result } }));
    if (!fields.has("step")) {
      // Which metrics it has; no label tells clusters apart.
      const names = request.url.includes("/__name__/") ? ["kafka_topic_partition_leader", "up"] : [];
      return response.end(JSON.stringify({ status: "success", data: names }));
    }
    if (fields.get("query").includes("scrape_duration_seconds")) {
      return answer([
        series({ __name__: "up", ...job }, (at) => (isDown(at) ? 0 : 1)),
        series({ __name__: "scrape_duration_seconds", ...job }, (at) => (isDown(at) ? 10 : 0.4)),
      ]);
    }
    return answer([["1", 60], ["2", 40]].map(([broker, led]) => series({ broker }, (at) => (isDown(at) ? undefined : led))));
  });
  try {
    const window = { stream: "prometheus", from: "2026-09-10 13:00", to: "2026-09-10 13:10" };
    await room.ada.run(room.slug, { ...window, language: "promql", text: '{__name__=~"up|scrape_duration_seconds"}', step: "5" });
    const { context, page, complaints } = await room.open(browser, room.ada, `/i/${room.slug}/leadership`);
    await (await openQuery(page, window.from, window.to)).getByRole("button", { name: "Run query" }).click();
    await page.waitForURL(/of=E-/);
    const sheet = page.getByRole("region", { name: "Scrape health" });
    await sheet.locator(".chart-host svg").waitFor();
    const [text, whole] = [await sheet.innerText(), await page.locator("main").innerText()];
    await context.close();
    assert.match(text, /kafka-exporter, exporter:9308\s+48 of 121 sampled scrapes failed\s+0\.40\s+10\.00/);
    assert.match(whole, /no broker reported from 10 Sep 2026 13:02:55 to 13:07:00 UTC, so leadership is unknown there/);
    assert.deepEqual(complaints, []);
  } finally {
    await room.stop();
  }
});

test("sources that disagree about the same partitions become a contradiction", async (t) => {
  const room = await startPrometheusRoom((_, response, body) => {
    const counts = body.includes("leadercount") ? ["60", "40"] : ["40", "60"];
    const result = counts.map((led, index) => ({ metric: { broker: String(index + 1) }, value: [Date.UTC(2026, 8, 10, 13) / 1000, led] }));
    response.setHeader("content-type", "application/json");
    response.end(JSON.stringify({ status: "success", data: { resultType: "vector", result } }));
  });
  t.after(() => room.stop());
  const { ada, slug } = room;
  for (const text of ['count_values("broker", kafka_topic_partition_leader)', "kafka_server_replicamanager_leadercount"]) {
    await ada.run(slug, { stream: "prometheus", language: "promql", text, from: "", to: "2026-09-10 13:00", step: "instant" });
  }
  const { context, page } = await room.open(browser, ada, `/i/${slug}/leadership`);
  t.after(() => context.close());
  await page.getByRole("link", { name: "Record contradiction" }).click();
  await submitDialog(dialog(page), "Record contradiction");
  const recorded = JSON.stringify((await (await ada.get(`/i/${slug}/state`)).json()).state.contradictions);
  for (const id of ["E-1", "E-2"]) assert.ok(recorded.includes(`"${id}"`), recorded);
});

test("where a source has several clusters, a reading is of the one that is named", async () => {
  const room = await startPrometheusRoom((request, response) => {
    const names = { __name__: ["kafka_topic_partition_leader"], strimzi_io_cluster: ["prod", "test"] };
    const label = /\/label\/([^/]+)\//.exec(request.url)?.[1];
    response.setHeader("content-type", "application/json");
    response.end(JSON.stringify({ status: "success", data: label ? (names[label] ?? []) : { resultType: "vector", result: [] } }));
  });
  try {
    const { context, page } = await room.open(browser, room.ada, `/i/${room.slug}/leadership`);
    await openQuery(page, "", "now");
    await page.getByRole("button", { name: "Run query" }).click();
    await page.getByText(/several clusters, which would be counted as one: strimzi_io_cluster is prod, test/).waitFor();
    await page.getByLabel("Label filter").fill('strimzi_io_cluster="prod"');
    await page.getByRole("button", { name: "Run query" }).click();
    await page.waitForURL(/of=E-1/);
    await page.getByText("E-1 has no leader data for").waitFor();
    const { what } = await room.ada.answered(room.slug, "E-1");
    assert.match(what.run.query.ask.text, /^count_values\("broker", max by \(topic, partition\) \(kafka_topic_partition_leader\{strimzi_io_cluster="prod"\}/);
    await context.close();
  } finally {
    await room.stop();
  }
});

test("the coordinator works with the demo's leadership", async (t) => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", path);
  t.after(() => context.close());
  const readState = async () => (await (await context.request.get(`${demo.address}/i/lock-convoy/state`)).json()).state;

  await t.test("the history's CSV has a row for each of the 73 samples", async () => {
    const url = await page.getByLabel("Chart options for Partitions led").getByText("Download CSV").getAttribute("href");
    const lines = (await (await context.request.get(`${demo.address}${url}`)).text()).trim().split("\n");
    assert.deepEqual([lines[0].split('"')[1], lines.length], ["broker-a, id 1", 1 + 73]);
  });

  await t.test("the downloaded chart has the lanes of all partitions", async () => {
    const url = await page.getByLabel("Chart options for Partitions led").getByText("Download SVG").getAttribute("href");
    const svg = await (await context.request.get(`${demo.address}${url}`)).text();
    for (const text of ["broker-a", "1,649", "Blocked", "Not reporting", "E-109"]) assert.ok(svg.includes(text), text);
  });

  await t.test("a user without a source asks for the data", async () => {
    await page.locator(".page-header").getByRole("link", { name: "Ask for data" }).click();
    await submitDialog(dialog(page), "Ask");
    assert.match(JSON.stringify((await readState()).questions), /How many partitions does each broker lead\?/);
  });

  await t.test("a click on a lane shows its time", async () => {
    const lanes = page.locator(".leadership-lanes:visible");
    // The lanes run from 12:00 to 18:00, with a sample every five minutes.
    await lanes.click({ position: { x: ((await lanes.boundingBox()).width * 272.5) / 360, y: 10 } });
    await page.getByText("As of 10 Sep 2026 16:30:00 UTC.").waitFor();
    assert.equal(await readCount(page, "broker-a"), "981");
  });

  await t.test("the arrow keys show another time and keep the focus", async () => {
    await page.getByRole("group", { name: "The arrow keys show another time" }).press("End");
    await page.getByText("As of 10 Sep 2026 18:00:00 UTC.").waitFor();
    await page.keyboard.press("ArrowLeft");
    await page.getByText("As of 10 Sep 2026 17:55:00 UTC.").waitFor();
    assert.equal(new URL(page.url()).searchParams.get("minute"), "2026-09-10T17:55:00Z");
  });

  await t.test("the chart is added to the post-mortem", async () => {
    await chooseFromMenu(page, "Chart options for Partitions led", "Add to post-mortem");
    await page.getByLabel("Chart options for Partitions led").getByText("Remove from post-mortem").waitFor({ state: "attached" });
    assert.deepEqual([(await readState()).pinned.includes("E-109"), complaints], [true, []]);
  });
});

test("the stream's owner queries the demo's leadership", async (t) => {
  const { context, page } = await demo.open(browser, "demo-metrics", path);
  t.after(() => context.close());
  const form = await openQuery(page, "", "2026-09-10 13:30");
  await form.getByRole("button", { name: "Run query" }).click();
  await page.waitForURL(/of=E-/);
  // The demo's exporter covers only the job's partitions, so it cannot stand in for the brokers' counts.
  await page.getByText("As of 10 Sep 2026 13:30:00 UTC.").waitFor();
  assert.equal(await readCount(page, "broker-a"), "1,649");
});

test("a group is fetched for the time shown, and then more of one leader's partitions", async (t) => {
  const { context, page } = await demo.open(browser, "demo-metrics", `${path}?minute=2026-09-10T13:30:00Z`);
  t.after(() => context.close());
  const press = (name) => Promise.all([page.waitForEvent("load"), page.getByRole("button", { name, exact: true }).click()]);
  await choosePartitions(page, "another consumer group…");
  await page.getByRole("combobox", { name: "Consumer group" }).fill("replicator-1");
  await press("Show");
  // By the account, broker-a leads 864 of the job's partitions. Five are listed at first, and at most 500.
  await findTable(page).getByRole("link", { name: "859 more" }).click();
  await findTable(page).getByText(", not fetched").waitFor();
  await press("Fetch the partitions");
  await findTable(page).getByText("364 more, too many to list").waitFor();
});
