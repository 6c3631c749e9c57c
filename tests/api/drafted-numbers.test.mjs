// Records every finding that the demo's pages draft, through the form that they offer. No sentence is spelled out here, so
// the test follows whatever Inquest writes.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { startDemo } from "../browser/demo.mjs";
import { desk, until } from "../browser/desk.mjs";
import { sample } from "../browser/stub.mjs";

const demo = await startDemo();
after(() => demo.stop());
const visitor = desk(demo.address, await demo.be("demo-coordinator"));
const token = createToken(demo.data, "Visitor", { user: "SRE lead" });
const open = (slug) => ({ slug, api: restClient(demo.address, token, `/incidents/${slug}`) });
const [tickets, kafka] = [open("slow-seat-maps"), open("lock-convoy")];

const decode = (html) => html.replaceAll("&lt;", "<").replaceAll("&gt;", ">").replaceAll("&quot;", '"').replaceAll("&amp;", "&");
const load = async (path) => (await visitor.get(path)).text();
const listLinks = (html) => [...new Set([...html.matchAll(/href="([^"]*)"/g)].map(([, href]) => decode(href)))];

/** The endpoint and the fields of the form that each "Record finding" or "Cite" link of a page opens. */
async function listDrafts({ slug }, page) {
  const path = page.startsWith("/") ? page : `/i/${slug}/${page}`;
  const links = listLinks(await load(path)).filter((href) => /^\?dialog=\w+-finding&/.test(href));
  const drafts = [];
  for (const link of links) {
    const params = Object.fromEntries(new URLSearchParams(link));
    const forms = (await load(`/i/${slug}/people${link}`)).match(/<form[^>]*action="\/rpc\/record-[\w-]*finding.*?<\/form>/s);
    const hidden = [...forms[0].matchAll(/type="hidden" name="([^"]*)" value="([^"]*)"/g)].map(([, name, value]) => [name, decode(value)]);
    const { text, stream, evidence } = params;
    drafts.push({ endpoint: forms[0].match(/\/rpc\/([\w-]+)/)[1], fields: { text, stream, evidence, ...Object.fromEntries(hidden) } });
  }
  assert.ok(drafts.length > 0, `${path} drafts no finding`);
  return drafts;
}

async function record({ api }, { endpoint, fields }, text = fields.text) {
  const form = { ...fields, text };
  // A repeated ID would record nothing.
  delete form.command_id;
  const { ids } = await visitor.send(endpoint, form);
  return { id: ids[0], numbers: await readNumbers(api, ids[0]) };
}

/** A check that takes long goes on after its reply. */
function readNumbers(api, id) {
  const read = async () => {
    const { numbers } = await api.call(`/items/${id}`);
    return numbers.every(({ reason }) => reason !== "unsearched") && numbers;
  };
  return until(`the numbers of ${id}`, read, 120_000);
}

async function assertConfirmed(incident, pages) {
  const doubted = [];
  let count = 0;
  for (const page of pages) {
    for (const draft of await listDrafts(incident, page)) {
      const { id, numbers } = await record(incident, draft);
      // Steps and the drafted summary copy a finding like this.
      const copy = await incident.api.call("/note", { text: `${draft.fields.text.replace(/\.$/, "")} (${id}).` });
      count += numbers.length;
      const others = [...numbers, ...(await readNumbers(incident.api, copy.id))].filter(({ status }) => status === "not_found");
      doubted.push(...others.map(({ text, reason }) => `${text} is ${reason} in: ${draft.fields.text}`));
    }
  }
  assert.deepEqual([...new Set(doubted)], []);
  assert.ok(count > 0, "no draft has a number");
}

const loadAlert = async () => (await visitor.get(`/rpc/overview-alert?slug=${tickets.slug}`)).json();
// The first visit starts it.
before(() => until("the first look", async () => !(await loadAlert()).is_running, 120_000));

test("What changed: services, metrics, events, log patterns and fields", () =>
  assertConfirmed(tickets, ["changes?all_changes=true&all_metrics=true&all_logs=true"]));

/** The pages of a few traces that the comparison gives as examples. */
async function listTracePages() {
  const links = listLinks(await load(`/i/${tickets.slug}/analyses/traces`));
  return links.filter((href) => /analyses\/trace\?.*row=/.test(href)).slice(0, 3);
}

test("a comparison of traces, also with windows of one's own", () =>
  assertConfirmed(tickets, ["analyses/traces", "analyses/traces?window_from=2026-12-26T19:05:00Z&window_to=2026-12-26T19:06:00Z"]));

test("Cite trace and Cite span", async () => assertConfirmed(tickets, await listTracePages()));

test("leadership, also against another signal", () => assertConfirmed(kafka, ["leadership", "leadership?signal=E-67"]));
test("the request path, also of another broker", () => assertConfirmed(kafka, ["queue-map", "queue-map?broker=broker-b"]));
test("consumer groups", async () => {
  const text = String(await sample("kafka/cli/group-fraud-scoring-describe-end.txt"));
  await visitor.send("add-paste-dated", { slug: kafka.slug, stream: "responders", title: "Groups", text });
  await assertConfirmed(kafka, ["consumer-groups"]);
});
test("thread dumps", () => assertConfirmed(kafka, ["thread-dumps"]));

test("a number that was changed in a draft is not confirmed", async () => {
  const [draft] = await listDrafts(tickets, (await listTracePages())[0]);
  const [{ text: number }] = (await record(tickets, draft)).numbers;
  const changed = `73${number}`;
  const { numbers } = await record(tickets, draft, draft.fields.text.replace(number, changed));
  assert.deepEqual([numbers[0].text, numbers[0].status], [changed, "not_found"]);
});
