// A redaction reaches encoded copies, verdicts, merged incidents and repeated notifications, and nothing else.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { until } from "../browser/desk.mjs";
import { answerAsQueue, describeSource, startAlertServer, startWatchedSource, toTime } from "../support/alerts.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { buildAlert, startRelatedSite } from "../support/related.mjs";

const NAME = "quillfeather";
const ADDRESS = `${NAME}@customer.example`;
const now = () => Math.floor(Date.now() / 1000);

/** All events and bodies of an incident. */
async function readStored(api, slug) {
  const { records, bodies } = await api.call(`/incidents/${slug}/exports/bundle`);
  return [...records.map(({ body }) => body), ...bodies.map(({ bytes }) => Buffer.from(bytes, "base64"))].join("\n");
}

async function startSite(context) {
  const site = await startRelatedSite(context, "", { firstLook: false });
  return Object.assign(site, {
    redact: (slug, fields, desk = site.server.ada) => confirmRedaction(desk.send, { slug, why: "Personal data.", ...fields }),
    preview: (slug, fields, desk = site.server.ada) => desk.send("look-for-text", { slug, ...fields }),
    merge: (slug, other) => site.ada.call(`/incidents/${slug}/merge`, { other }),
    has: async (slug, text = NAME) => (await readStored(site.ada, slug)).toLowerCase().includes(text.toLowerCase()),
    /** Sends a notification whose group repeats the labels and annotations of its first alert. */
    async send(group, ...alerts) {
      const [{ labels, annotations }] = alerts;
      const body = { groupKey: `${group} ${labels.recipient}`, commonLabels: labels, commonAnnotations: annotations, alerts };
      return (await site.ada.call("/webhooks/alertmanager", body)).incident;
    },
  });
}

const buildBounce = (times) => ({
  ...buildAlert("Bounces", { ...times, labels: { recipient: ADDRESS } }),
  annotations: { summary: "Mail bounces", description: `Mail to ${ADDRESS} bounces` },
});

test("percent-encoded copies go from files and events, and similar texts stay", async (context) => {
  const site = await startSite(context);
  const { slug } = site.server;
  const text = "Zoë Quillfeather/7";
  const copies = [
    "Zo%C3%AB%20Quillfeather%2F7",
    "zo%c3%ab+%51uillfeather/7",
    "Zo%25C3%25AB%2BQuillfeather%252F7",
    String.raw`Zo\u00eb+Quillfeather\/7`,
    String.raw`Zo%5Cu00eb%20Quillfeather%5C%2F7`,
  ];
  const others = ["Zo%C3%AB%20Quillfeather%2F8", "Zo%C3%AB%2CQuillfeather%2F7"];
  for (const copy of [...copies, ...others]) {
    await site.ada.call(`/incidents/${slug}/streams/metrics/files?name=access.log`, `{"url":"/reset?to=${copy}"}\n`);
    await site.ada.call(`/incidents/${slug}/timeline`, { text: `Saw /reset?to=${copy}&n=1`, at: "now" });
  }
  const { evidence } = await site.redact(slug, { text });
  assert.deepEqual(evidence, ["E-1", "E-2", "E-3", "E-4", "E-5"]);
  const stored = await readStored(site.ada, slug);
  const seen = [...stored.matchAll(/Saw \/reset\?to=(.*?)&n=1/g)].map(([, copy]) => copy);
  assert.deepEqual(seen, [...copies.map(() => "[redacted]"), ...others]);
});

describe("a verdict", { concurrency: true }, () => {
  /** Measures an action after which both queues of `NAME` are back at `healthy`. */
  async function measure(context, healthy) {
    const [fault, fix] = [now() - 1_000, now() - 700];
    const source = await startWatchedSource(context, (request) => {
      const data = answerAsQueue(request);
      if (!data.result?.[0]?.values) return data;
      const values = data.result[0].values.map(([time]) => [time, time > fault && time < fix ? "500" : healthy]);
      return { ...data, result: ["mail", "print"].map((queue) => ({ metric: { queue: `${NAME}-${queue}` }, values })) };
    });
    const site = await startAlertServer(context, describeSource("metrics", "prometheus", source));
    const { slug } = site;
    const expected_effect = { stream: "metrics", query: "depth", direction: "down" };
    await site.api.call(`/incidents/${slug}/actions`, { text: "Add consumers", done_at: toTime(fix), expected_effect });
    const [, { evidence }] = await until("the verdict", async () => (await site.loadState(slug)).actions["A-1"].measured);
    const readVerdicts = async () => {
      const { records } = await site.api.call(`/incidents/${slug}/exports/bundle`);
      const events = records.map(({ body }) => JSON.parse(body)).filter(({ attribute }) => attribute === "assessment");
      return events.map(({ value }) => value);
    };
    const redact = (fields) => confirmRedaction(site.ada.send, { slug, why: "A customer.", ...fields });
    return { ...site, evidence, readVerdicts, redact };
  }

  test("loses the name of its series, also where it is stored as a string", async (context) => {
    const site = await measure(context, String(271 / 3));
    assert.match(JSON.stringify(await site.readVerdicts()), new RegExp(NAME));
    await site.redact({ evidence: site.evidence });
    assert.doesNotMatch(JSON.stringify(await site.readVerdicts()), new RegExp(NAME));
  });

  for (const healthy of [90, 271 / 3]) {
    test(`at the level ${healthy} outlasts the redaction of its own tags and fields`, async (context) => {
      const site = await measure(context, String(healthy));
      const parse = (value) => (typeof value === "string" ? JSON.parse(value) : value);
      const [verdict] = (await site.readVerdicts()).map(parse);
      for (const text of [verdict.judgement.toUpperCase(), "series"]) {
        await site.api.call(`/incidents/${site.slug}/note`, { text: `The customer ${text} called.` });
        await site.redact({ text });
        assert.ok(!(await readStored(site.api, site.slug)).includes(`customer ${text}`));
      }
      const [kept] = (await site.readVerdicts()).map(parse);
      assert.deepEqual([kept.judgement, kept.series], [verdict.judgement, verdict.series]);
    });
  }
});

describe("after merges", { concurrency: true }, () => {
  /** The alert of `first` has passed through `middle` to `last`. */
  async function mergeChain(context) {
    const site = await startSite(context);
    const first = await site.send("bounces", buildBounce());
    const [middle, last] = [await site.open("queue", buildAlert("Queue")), await site.open("disk", buildAlert("Disk"))];
    await site.merge(middle, first);
    await site.merge(last, middle);
    return { site, slugs: [first, middle, last] };
  }
  const listNamed = ({ linked }) => linked.incidents.map(({ slug }) => slug).sort();

  for (const [position, place] of ["first", "middle", "last"].entries()) {
    test(`a text that is redacted in the ${place} incident goes from all three`, async (context) => {
      const { site, slugs } = await mergeChain(context);
      const others = slugs.toSpliced(position, 1).sort();
      const preview = await site.preview(slugs[position], { text: ADDRESS });
      const reply = await site.redact(slugs[position], { text: ADDRESS });
      for (const slug of slugs) assert.equal(await site.has(slug), false, slug);
      assert.deepEqual([listNamed(preview), listNamed(reply)], [others, others]);
    });
  }

  test("a whole notification takes its copies along, also past a deleted incident", async (context) => {
    const { site, slugs: [first, middle, last] } = await mergeChain(context);
    await site.remove(middle);
    const reply = await site.redact(first, { evidence: "E-1" });
    assert.deepEqual([await site.has(last), await site.has(last, '"alertname":"Queue"')], [false, true]);
    assert.deepEqual(listNamed(reply), [last]);
  });

  test("a whole copy takes its original along", async (context) => {
    const { site, slugs: [first, middle] } = await mergeChain(context);
    await site.redact(middle, { evidence: "E-2" });
    assert.deepEqual((await site.ada.call(`/incidents/${first}/exports/bundle`)).bodies, []);
  });

  test("a text that no alert has stays in the other incident", async (context) => {
    const site = await startSite(context);
    const [merged, kept] = [await site.open("queue", buildAlert("Queue")), await site.open("disk", buildAlert("Disk"))];
    for (const slug of [merged, kept]) await site.ada.call(`/incidents/${slug}/note`, { text: `Ask ${NAME}.` });
    await site.merge(kept, merged);
    assert.equal((await site.redact(kept, { text: NAME })).linked, undefined);
    assert.deepEqual([await site.has(kept), await site.has(merged)], [false, true]);
  });

  test("a private incident is reached and counted, but not named", async (context) => {
    const site = await startSite(context);
    const { ada, ben } = site.server;
    const merged = await site.send("bounces", buildBounce());
    const { slug: kept } = await site.ben.call("/incidents", { title: "Mail is slow" });
    await site.merge(kept, merged);
    await ada.send("set-visibility", { slug: merged, private: "true" });
    for (const reply of [await site.preview(kept, { text: ADDRESS }, ben), await site.redact(kept, { text: ADDRESS }, ben)]) {
      assert.deepEqual(reply.linked, { incidents: [], hidden: 1 });
    }
    assert.equal(await site.has(merged), false);
  });
});

describe("a redacted notification", { concurrency: true }, () => {
  for (const [kind, change] of [["with", {}], ["without", { fingerprint: undefined }]]) {
    test(`does not come back with the repeat or the end of an alert ${kind} a fingerprint`, async (context) => {
      const site = await startSite(context);
      const bounce = (times) => ({ ...buildBounce(times), ...change });
      const slug = await site.send("bounces", bounce());
      await site.redact(slug, { text: ADDRESS });
      await site.send("bounces", bounce());
      await site.send("bounces", bounce(), { ...buildAlert("Queue", { labels: { queue: "outbound" } }), ...change });
      assert.deepEqual(await site.describeAlerts(slug), ["Bounces fires", "Queue fires"]);
      await site.send("bounces", bounce({ ended: 400 }));
      assert.deepEqual(await site.describeAlerts(slug), ["Bounces resolved", "Queue fires"]);
      assert.deepEqual([await site.has(slug), await site.has(slug, "outbound")], [false, true]);
    });
  }

  test("does not come back when its alert fires again", async (context) => {
    const site = await startSite(context);
    const slug = await site.send("bounces", buildBounce({ started: 300 }));
    await site.redact(slug, { text: ADDRESS });
    await site.send("bounces", buildBounce({ ended: 400 }));
    await site.send("bounces", buildBounce({ started: 500 }));
    assert.deepEqual([await site.describeAlerts(slug), await site.has(slug)], [["Bounces resolved", "Bounces fires"], false]);
  });

  test("that only repeated its alert with a new annotation does not come back", async (context) => {
    const site = await startSite(context);
    const alert = { ...buildAlert("Bounces"), annotations: { description: ADDRESS } };
    const slug = await site.open("bounces", buildAlert("Bounces"));
    await site.notify("bounces", alert);
    await site.redact(slug, { evidence: "E-2" });
    await site.notify("bounces", alert);
    assert.equal(await site.has(slug), false);
  });

  test("does not come back in the incident that its own is merged into", async (context) => {
    const site = await startSite(context);
    const [merged, kept] = [await site.send("bounces", buildBounce()), await site.open("disk", buildAlert("Disk"))];
    await site.redact(merged, { text: ADDRESS });
    await site.merge(kept, merged);
    await site.send("bounces", buildBounce());
    assert.deepEqual([await site.describeAlerts(kept), await site.has(kept)], [["Bounces fires", "Disk fires"], false]);
  });

  test("does not come back in the group's next incident", async (context) => {
    const site = await startSite(context);
    const earlier = await site.send("bounces", buildBounce());
    await site.redact(earlier, { text: ADDRESS });
    await site.server.ada.send("change-state", { slug: earlier, state: "resolved", why: "Fixed." });
    const later = { ...buildAlert("Queue"), startsAt: toTime(now() + 60) };
    const next = await site.send("bounces", buildBounce(), later);
    assert.notEqual(next, earlier);
    assert.deepEqual([await site.has(next), await site.has(earlier)], [false, false]);
  });

  test("does not come back through a stream's upload URL", async (context) => {
    const site = await startSite(context);
    const { slug, address, ada } = site.server;
    const upload = async (alert) => {
      const request = { method: "PUT", headers: { cookie: ada.cookie }, body: JSON.stringify({ groupKey: ADDRESS, alerts: [alert] }) };
      assert.ok((await fetch(`${address}/i/${slug}/s/metrics/upload?name=alerts.json&timeline=alerts`, request)).ok);
    };
    await upload(buildBounce());
    await site.redact(slug, { text: ADDRESS });
    await upload(buildBounce({ ended: 400 }));
    assert.deepEqual([await site.describeAlerts(slug), await site.has(slug)], [["Bounces resolved"], false]);
  });
});
