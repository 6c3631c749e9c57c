// Alert groups that are large, malformed or from several senders, on a server with 1 GiB of memory.

import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { startPrometheusRoom } from "../browser/stub.mjs";

const MAX_BODY_BYTES = 4 * 1024 * 1024;
const SEED = 20_240_301;
const [startsAt, endsAt] = ["2024-03-01T10:00:00Z", "2024-03-01T10:20:00Z"];
let folder, server, api;

before(async () => {
  // The limit must apply from the start, or the allocator reserves all of it at once.
  folder = await mkdtemp(join(tmpdir(), "inquest-limited-"));
  await writeFile(join(folder, "inquest"), `#!/bin/sh\nulimit -c 0\nulimit -d 1048576\nexec '${process.env.INQUEST_BIN}' "$@"\n`, { mode: 0o755 });
  process.env.INQUEST_BIN = join(folder, "inquest");
  server = await startPrometheusRoom((request, response) => response.writeHead(503).end());
  api = restClient(server.address, createToken(server.data, "Alerts", { user: "Ada" }));
});
after(async () => {
  await server?.stop();
  await rm(folder, { recursive: true });
});

let state = SEED;
const random = (limit) => (state = (state * 48_271) % 2_147_483_647) % limit;
const repeat = (length, build) => Array.from({ length }, (_, index) => build(index));
const LETTERS = [..."abcdefgh0123 -_*`<&\"\\é語"];
const randomText = (length) => repeat(length, () => LETTERS[random(LETTERS.length)]).join("");
const alert = (labels, fields) => ({ status: "firing", startsAt, labels: { alertname: "Errors", ...labels }, ...fields });
const notify = (groupKey, alerts, query = "") => api.call(`/webhooks/alertmanager${query}`, { groupKey, alerts });
const readSeverity = async (slug) => (await api.call(`/incidents/${slug}`)).severity;
const readState = async (slug) => (await (await server.ada.get(`/i/${slug}/state`)).json()).state;

/** Repeats items in place of "ITEMS" until the body is as large as permitted. */
function fillBody(group, buildItem) {
  const [head, tail] = JSON.stringify(group).split('"ITEMS"');
  const items = [];
  let size = Buffer.byteLength(head + tail);
  for (let item = buildItem(0); (size += Buffer.byteLength(item) + 1) <= MAX_BODY_BYTES; item = buildItem(items.length)) items.push(item);
  return head + items.join() + tail;
}
const fillAlerts = (groupKey, build) => fillBody({ groupKey, alerts: ["ITEMS"] }, (index) => JSON.stringify(build(index)));
const nest = (depth) => "[".repeat(depth) + "]".repeat(depth);

const LARGEST = {
  "tiny alerts": (key) => fillAlerts(key, (index) => alert({ n: String(index) })),
  "ordinary alerts": (key) => fillAlerts(key, (index) => alert({ pod: `web-${index}` }, { annotations: { summary: randomText(600 + random(200)) } })),
  "long labels": (key) => fillAlerts(key, () => alert({ alertname: randomText(20_000), [randomText(20_000)]: randomText(random(40_000)) })),
  "many labels": (key) => fillBody({ groupKey: key, alerts: [alert({ last: "ITEMS" })] }, (index) => (index ? `"l${index}":"${random(10)}"` : '""')),
  "deep JSON beside the alerts": (key) => fillBody({ groupKey: key, alerts: [alert()], extra: ["ITEMS"] }, () => nest(100 + random(20))),
  "deep JSON in the alerts": (key) => fillAlerts(key, (index) => alert({ n: String(index) }, { annotations: { extra: repeat(500, () => JSON.parse(nest(100))) } })),
  "a long name that alerts mention": (key) => {
    const named = alert({}, { user: "U", user_profile: { real_name: "n".repeat(3_900_000) } });
    return JSON.stringify({ groupKey: key, alerts: [named, ...repeat(20, (index) => alert({ n: String(index) }, { text: "<@U>".repeat(2_000) }))] });
  },
  "a long ID that links repeat": (key) => {
    const alerts = repeat(1_000, (index) => alert({ n: String(index) }, { id: "1" }));
    return JSON.stringify({ groupKey: key, guild: { id: "1".repeat(3_900_000) }, channel: { id: "1" }, alerts });
  },
};

for (const [name, build] of Object.entries(LARGEST)) {
  test(`the largest body with ${name} opens one incident of proportionate size`, async () => {
    const body = build(name);
    const size = Buffer.byteLength(body);
    assert.ok(size > 0.9 * MAX_BODY_BYTES && size <= MAX_BODY_BYTES, `${size} bytes`);
    const receipts = await Promise.all(repeat(3, () => api.call("/webhooks/alertmanager", body)));
    assert.equal(receipts.filter(({ opened }) => opened).length, 1);
    const slug = receipts[0].incident;
    const { bodies, records } = await api.call(`/incidents/${slug}/exports/bundle`);
    assert.equal(bodies.length, 1);
    assert.ok(Buffer.from(bodies[0].bytes, "base64").equals(Buffer.from(body)));
    const stored = JSON.stringify(records).length;
    assert.ok(stored < 4 * size, `${stored} bytes of events`);
    for (const path of ["", "/timeline", "/E-1"]) {
      const response = await server.ada.get(`/i/${slug}${path}`);
      const { length } = await response.text();
      assert.ok(response.ok && length < 2 * size, `${path}: status ${response.status}, ${length} characters`);
    }
  });
}

test("bodies beyond the limits are refused with the cause", async () => {
  const send = (extra) => api.send("/webhooks/alertmanager", `{"groupKey": "refused", "alerts": [${JSON.stringify(alert())}], "extra": ${extra}}`);
  const [deep, large] = [await send(nest(2_000_000)), await send(`"${"x".repeat(MAX_BODY_BYTES)}"`)];
  assert.deepEqual([deep.status, large.status], [400, 413]);
  assert.match(deep.body.detail, /levels of nesting/);
  assert.match(large.body.hint, /max_alerts/);
});

test("Go's escapes and whitespace do not change the stored payload", async () => {
  const group = { groupKey: "escapes", truncatedAlerts: 2, alerts: [alert({ url: 'a?b=1&c="[ ]"\\' })] };
  const { incident } = await api.call("/webhooks/alertmanager", `${JSON.stringify(group, null, 2).replace("&", "\\u0026")}\n`);
  const { bodies } = await api.call(`/incidents/${incident}/exports/bundle`);
  assert.equal(Buffer.from(bodies[0].bytes, "base64").toString(), JSON.stringify(group));
  assert.equal((await api.call(`/incidents/${incident}`)).title, "Errors (3 alerts)");
});

test("resolving alerts takes one write for every 500", async () => {
  for (const count of [500, 5_000]) {
    const alerts = repeat(count, (index) => alert({ pod: `web-${index}` }, { fingerprint: index.toString(16) }));
    const { incident } = await notify(`resolve ${count}`, alerts);
    await notify(`resolve ${count}`, alerts.map((one) => ({ ...one, status: "resolved", endsAt })));
    const ends = Object.values((await readState(incident)).moments).map(({ occurred }) => occurred.until);
    assert.deepEqual(ends, repeat(count, () => Date.parse(endsAt) * 1_000));
    const { records } = await api.call(`/incidents/${incident}/exports/bundle`);
    assert.equal(new Set(records.slice(-count).map(({ command }) => command)).size, count / 500);
  }
});

test("an import in several writes is refused before the first", async () => {
  const tomorrow = new Date(Date.now() + 86_400_000).toISOString();
  const alerts = [...repeat(500, (index) => alert({ pod: `web-${index}` })), alert({ pod: "last" }, { startsAt: tomorrow })];
  // A mere list of alerts is no notification, whose times would be replaced.
  const request = { method: "POST", headers: { cookie: server.ada.cookie, origin: server.address }, body: JSON.stringify({ alerts }) };
  const response = await fetch(`${server.address}/i/${server.slug}/s/prometheus/upload?name=alerts.json&timeline=alerts`, request);
  assert.match(await response.text(), /Nothing went on the timeline: .*in the future/);
  assert.deepEqual(Object.keys((await readState(server.slug)).moments), []);
});

test("alerts that are too many for the timeline count as unknown", async () => {
  const { incident } = await notify("too many", repeat(5_001, (index) => alert({ pod: `web-${index}` })));
  assert.match(await (await server.ada.get(`/i/${incident}?dialog=resolve`)).text(), /alerts are not on the timeline/);
});

test("equal groups of different senders get separate incidents", async () => {
  const send = (sender, severity) => notify('{}:{alertname="Errors"}', [alert({ severity })], `?sender=${sender}`);
  const [staging, production] = [await send("staging", "info"), await send("production", "critical")];
  assert.deepEqual([await readSeverity(staging.incident), await readSeverity(production.incident)], [4, 1]);
  assert.equal((await send("production", "critical")).incident, production.incident);
});

test("a more severe alert raises the severity, but its repetition does not overrule a person", async () => {
  const alerts = [];
  async function add(...severities) {
    alerts.push(...severities.map((severity) => alert({ severity, pod: `web-${alerts.length}` })));
    return (await notify("severity", alerts)).incident;
  }
  const slug = await add("warning");
  assert.equal(await readSeverity(await add("info")), 3);
  assert.equal(await readSeverity(await add("critical")), 1);
  await api.call(`/incidents/${slug}/severity`, { severity: 4 });
  assert.equal(await readSeverity(await add()), 4);
  assert.equal(await readSeverity(await add("error")), 2);
});
