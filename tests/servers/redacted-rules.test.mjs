// A rule whose query has lost a name to a redaction follows its notifications, and never looks healthy by itself.

import assert from "node:assert/strict";
import { test } from "node:test";
import { serveSamples } from "../browser/prometheus.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { startRelay } from "../support/relay.mjs";
import { listNotifications, listStatuses, saysRecovered, startReplay, toSecs } from "../support/replay.mjs";
import { loadRoom, readNow } from "../support/room.mjs";

const NAME = "quillfeather";
const FAULT = toSecs("2026-12-02T12:00:00Z");
const RULES = [
  { expr: `sum(rate(requests_total{code="500",customer="${NAME}"}[1m])) / sum(rate(requests_total[1m])) > 0.1`, labels: { alertname: "InExpression" } },
  { expr: 'sum by (customer) (rate(requests_total{code="500"}[1m])) > 0.1', labels: { alertname: "InLabel", customer: NAME } },
];

/** Half of all requests fail from `FAULT` on. */
function writeSamples() {
  const times = Array.from({ length: 240 }, (_, index) => FAULT - 1_800 + 15 * index);
  const count = (code, since) => times.map((time) => `requests_total{code="${code}",customer="${NAME}"} ${Math.max(0, time - since)} ${time}\n`).join("");
  return `${count(200, times[0])}${count(500, FAULT)}# EOF\n`;
}

for (const { expr, labels } of RULES) {
  test(`the rule ${labels.alertname} follows its notifications after a redaction`, async (context) => {
    const metrics = await serveSamples(writeSamples());
    const relay = await startRelay(metrics.url);
    context.after(() => Promise.all([relay.close(), metrics.stop()]));
    const replay = await startReplay(context, relay.address, FAULT);
    const notifications = listNotifications("errors", [{ rule: { expr }, labels, fired: FAULT + 120, end: FAULT + 900 }]);
    for (const { body } of notifications) body.alerts[0].fingerprint = "5f1c0e7a9b3d2c48";
    const incident = replay.follow(notifications);
    await replay.playUntil(FAULT + 300);
    const [before] = (await incident.read()).rules;
    assert.ok(before.as_of);

    await confirmRedaction(replay.server.ada.send, { slug: incident.slug(), text: NAME, why: "A customer." });
    await replay.playUntil(FAULT + 600);
    const during = await incident.read();
    assert.match(during.now, /^No current value.*redacted/);
    assert.deepEqual([listStatuses(during), saysRecovered(during), during.rules[0].episodes], [["firing"], false, before.episodes]);
    assert.match(readNow(await loadRoom(replay.server.ben, incident.slug())), /No current value.*redacted.*Firing since/);

    await replay.playUntil(FAULT + 960);
    assert.deepEqual(listStatuses(await incident.read()), ["clear"]);
    assert.deepEqual(relay.requests.filter(({ query }) => query?.includes("redacted")), []);
  });
}
