// Seeing, changing, remembering and declaring the scope of an incident.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { until } from "../browser/desk.mjs";
import { FAULT, createGate, toTime } from "../support/alerts.mjs";
import { confirmRedaction, loadFrame } from "../support/forms.mjs";
import { runWithConfig } from "../support/metrics-stub.mjs";
import { startSharedSite } from "../support/scope.mjs";

const CONFIG = `[[scope]]\nalerts = { alertname = ["Declared", "Other"], namespace = "shop" }\nnamespaces = ["shop"]\njobs = ["invoicing"]\n`;
const site = await startSharedSite({ after }, CONFIG);
const { ada, ben, api, loadScope, settle } = site;

const select = (namespace) => JSON.stringify({ namespace });
const loadChanges = (slug) => api.call(`/incidents/${slug}/analyses/changes`);
const loadBriefed = async (slug) => (await api.call(`/incidents/${slug}/briefing`)).scope;
const mentions = async (slug, service) => JSON.stringify((await loadChanges(slug)).changes ?? []).includes(service);
const countListings = () => site.source.requests.filter(({ query }) => query.includes(" unless ALERTS")).length;

async function open(name, labels) {
  const slug = await site.fire(name, labels);
  await site.waitForEnd(slug, 60_000);
  return slug;
}

async function change(person, slug, fields) {
  await person.send("change-scope", { slug, ...fields });
  await settle(slug);
}

test("a scan says where it looked, and has another team's deploy only after somebody looks there", async () => {
  const slug = await open("Deep");
  const { sentence, elsewhere } = await settle(slug);
  assert.match(sentence, /<b>shop<\/b> and <b>data<\/b> in <b>prod</);
  assert.equal((await loadChanges(slug)).scans[0].matchers, (await loadBriefed(slug)).matchers);
  assert.equal(await mentions(slug, "invoicing"), false);
  assert.deepEqual([...elsewhere.matchAll(/<li><b>(.*?)<\/b>/g)].map(([, name]) => name), ["billing", "&lt;i&gt;mail"]);
  assert.doesNotMatch(JSON.stringify(await site.loadState(slug)), /<i>mail/);

  await change(ben, slug, { "members[]": select("billing") });
  assert.deepEqual([await mentions(slug, "invoicing"), await mentions(slug, "sender")], [true, false]);
});

test("viewers share the counts, and a reader gets none", async () => {
  const slug = await open("Counted");
  const before = countListings();
  assert.deepEqual(await settle(slug, ada), await settle(slug, ben));
  assert.equal(countListings(), before + 1);
  const frame = await loadFrame(ben, slug);
  await ben.send("record-follow-up", { slug, text: "Bound the queue." });
  await ada.send("set-role", { slug, member: frame.me.actor.id, role: "reader" });
  const { controls, elsewhere } = await settle(slug, ben);
  assert.deepEqual([controls, elsewhere], ["", ""]);
  await assert.rejects(ben.get(`/rpc/scope-form?slug=${slug}`), /: 403 /);
});

test("two people's changes both count, unless they contradict each other", async () => {
  const slug = await open("Edited");
  await change(ada, slug, { "members[]": select("billing"), labels: 'job!="a"' });
  await change(ben, slug, { "seen_members[]": select("data") });
  await assert.rejects(change(ben, slug, { labels: 'job!="b"' }), /: 409 /);
  await assert.rejects(change(ben, slug, { labels: 'job="a"} or up{' }), /: 422 .*label filter/);
  await assert.rejects(change(ben, slug, { "members[]": "{}" }), /: 422 /);
  const { names, label_filter, origin } = await loadScope(slug);
  assert.deepEqual([names, label_filter, origin], [["billing", "shop"], 'job!="a"', "person"]);
});

test("a search of everything is not remembered, and can be cancelled while the source hangs", async (t) => {
  const slug = await open("Everything");
  const { matchers } = await loadBriefed(slug);
  const released = createGate();
  t.after(released.resolve);
  const readsEverything = ({ query }) => query.includes("namespace!~") && query.includes("__name__");
  site.hold = (request) => readsEverything(request) && released.promise;
  await ben.send("change-scope", { slug, how: "everything" });
  await until("a query of everything", () => site.source.requests.some(readsEverything), 60_000);
  await assert.rejects(change(ada, slug, { "members[]": select("billing") }), /: 409 /);
  await assert.rejects(change(ada, slug, { seen_change: (await loadScope(slug)).changed_after, remember: true }), /: 422 /);
  await ben.send("change-scope", { slug, how: "cancel" });
  await until("a scan of the earlier scope", () => loadChanges(slug).then(({ pending, scans }) => !pending && scans[0].matchers === matchers), 60_000);
  assert.ok((await site.listRuns(slug)).some(({ progress }) => progress.ended?.how === "cancelled"));
});

test("a change during the first look is recorded under its author, and scanned", async (t) => {
  const gate = createGate();
  t.after(gate.resolve);
  site.hold = () => gate.promise;
  const slug = await site.fire("Early");
  await ben.send("change-scope", { slug, "members[]": select("billing") });
  const { author } = await loadScope(slug);
  gate.resolve();
  assert.equal(author, (await loadFrame(ben, slug)).me.actor.id);
  await until("a scan of billing", () => mentions(slug, "invoicing"), 60_000);
  assert.deepEqual((await loadScope(slug)).names, ["billing"]);
});

test("a remembered scope precedes a configured one, only for its own team and environment, and can be withdrawn", async () => {
  const findOrigin = async (labels) => (await loadScope(await open("Declared", labels))).origin;
  const slug = await open("Declared");
  assert.deepEqual((await loadScope(slug)).names, ["invoicing", "shop"]);
  await assert.rejects(change(ben, slug, { remember: true }), /: 403 /);
  await change(ada, slug, { "members[]": select("data"), remember: true });

  const later = await open("Declared", { severity: "page" });
  assert.deepEqual((await loadScope(later)).names, ["data", "invoicing", "shop"]);
  assert.equal(await findOrigin({ namespace: "billing" }), "alert");
  const staging = await loadScope(await open("Declared", { env: "staging" }));
  assert.deepEqual([staging.origin, staging.places.map(({ value }) => value)], ["configuration", ["staging"]]);

  await ada.send("set-visibility", { slug, private: true });
  await assert.rejects(change(ada, slug, { remember: true }), /: 422 .*private/);
  assert.equal(await findOrigin(), "configuration");
  await ada.send("set-visibility", { slug, private: false });
  assert.equal(await findOrigin(), "remembered");
  await ada.send("forget-scope", { slug: later });
  assert.equal(await findOrigin(), "configuration");
});

test("a remembered scope ends with its redaction, and with the deletion of its incident", async () => {
  const first = await open("Removed");
  await change(ada, first, { labels: 'job!="secret-project"', remember: true });
  await confirmRedaction(ada.send, { slug: first, text: "secret-project", why: "It is a code name." });
  const second = await open("Removed");
  assert.equal((await loadScope(second)).origin, "alert");

  await change(ada, second, { remember: true });
  await (await site.signInAsAdministrator()).send("delete-incident", { slug: second, confirmation: second });
  assert.equal((await loadScope(await open("Removed"))).origin, "alert");
});

for (const [part, text, remaining] of [
  ["member", "billing", ["data", "shop", "team-1"]],
  ["service inside a member", "invoicing", ["billing", "data", "shop", "team-1"]],
  ["place", "prod", ["billing", "data", "shop", "team-1"]],
]) {
  test(`a redacted ${part} is neither sent nor stored again, and a change of the scope drops it`, async () => {
    const opened = await open("Hidden");
    await change(ada, opened, { "members[]": select("billing") });
    await confirmRedaction(ada.send, { slug: opened, text, why: "It is a code name." });
    // The title names the place, so its redaction also changes the incident's address.
    const slug = part === "place" ? "hidden-namespace-shop-env-redacted" : opened;
    const form = await (await ada.get(`/rpc/scope-form?slug=${slug}`)).text();
    const lines = await settle(slug);
    assert.equal(lines.elsewhere, "");
    assert.match(lines.sentence, /scope-warning/);
    assert.equal((await loadBriefed(slug)).matchers, undefined);
    const scan = () => ada.send("find-changes", { slug, how: "solo", scope: "incident" });
    await assert.rejects(scan(), /: 422 .*redacted/);
    await assert.rejects(change(ada, slug, { labels: 'job="[redacted]"' }), /: 422 .*redacted/);

    await change(ada, slug, { namespace: "team-1" });
    const scope = await loadScope(slug);
    assert.deepEqual([scope.names, scope.contents.is_outdated], [remaining, false]);
    assert.match((await loadChanges(slug)).scans[0].matchers, /team-1/);
    assert.equal(JSON.stringify([form, lines, scope]).includes(text), false);
    assert.deepEqual(site.source.requests.filter(({ form }) => String(form).includes("redacted")), []);
  });
}

test("an incident that was opened by hand asks first, and a scan without the scope is not shown as one with it", async () => {
  const fields = { title: "By hand", severity: "2", onset: toTime(FAULT), description: "", labels: "", "sources[0]": "metrics", streams: "", solo: "on" };
  const slug = await ada.send("start-incident", fields);
  const scan = (options) => api.call(`/incidents/${slug}/analyses/queries`, { analysis: "changes", stream: "metrics", ...options });
  await assert.rejects(scan({ scope: "incident" }), /nobody has chosen/);
  assert.deepEqual([(await loadScope(slug)).extent, await site.listRuns(slug)], ["undecided", []]);
  assert.doesNotMatch((await settle(slug)).sentence, /scope-warning/);
  await scan({ matchers: 'job="sender"' });
  assert.match((await settle(slug)).sentence, /scope-warning/);

  await change(ada, slug, { "members[]": select("shop") });
  assert.equal((await loadChanges(slug)).scans[0].matchers, 'namespace="shop"');
  await scan({ matchers: 'job="sender"' });
  assert.equal((await loadChanges(slug)).scans[0].matchers, 'job="sender"');
  assert.match((await settle(slug)).sentence, /scope-warning/);
  await scan({ scope: "incident" });
  assert.doesNotMatch((await settle(slug)).sentence, /scope-warning/);
});

test("an invalid declaration is refused with its line and key", async (t) => {
  const { code, output } = await runWithConfig(t, `\n${CONFIG}labels = "team"\n`, ["source", "check"]);
  assert.notEqual(code, 0);
  assert.match(output, /line 2, \[\[scope\]\]: labels/);
});
