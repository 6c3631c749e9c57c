// The features of the benchmark of proportion: their usual size, how their input is generated, and the calls that only they have.

import { buildGroup, toTime } from "../../../tests/support/alerts.mjs";
import { pasteEntries } from "../../../tests/support/forms.mjs";
import { WORDS, random } from "../history-data.mjs";
import { serveLargeCluster } from "../large-cluster.mjs";
import { file, list, mcp, page, refresh, rest, write } from "./calls.mjs";

/** @typedef {import("./calls.mjs").Call} Call */
/** @typedef {import("./calls.mjs").Site} Site */
/**
 * @typedef {object} Feature
 * @property {string} name
 * @property {number} usual The size of an ordinary incident.
 * @property {(size: number) => ReturnType<typeof serveLargeCluster>} [serve] Replaces the server whose source is a stub.
 * @property {(site: Site, size: number) => Promise<unknown>} [prepare] May replace the site's incident.
 * @property {(site: Site, index: number, size: number) => Promise<unknown>} [add] Adds one item over REST.
 * @property {(size: number) => Call[]} [writes] Each is sent once, after the items.
 * @property {Call[]} [reads]
 */

const stream = "metrics";
const NOW = Math.floor(Date.now() / 1000);
const INCIDENT_SECS = 12 * 3600;
export const ONSET = NOW - INCIDENT_SECS;
const FINDINGS_PER_QUERY = 10;
const PARTITIONS_PER_BROKER = 300;
const ENTRY_KINDS = ["event", "change", "alert", "recovery"];

const drawSentence = () => `Broker ${random(30)} ${Array.from({ length: 6 + random(14) }, () => WORDS[random(WORDS.length)]).join(" ")}.`;

/** @type {(index: number, size: number) => number} Spreads the items over the incident, and leaves its last hour free. */
const spread = (index, size) => Math.floor(ONSET + ((index + 1) / size) * (INCIDENT_SECS - 3600));

/** @type {(site: Site, index: number) => Promise<{ id: string }>} */
const runQuery = (site, index) => site.rest("/queries", { stream, query: `depth{queue="q${index}"}`, from: String(ONSET), to: String(ONSET + 3600) });

/** @type {(site: Site, index: number, basis?: string) => Promise<unknown>} Its number is in the evidence about half of the time. */
async function addFinding(site, index, basis) {
  if (index % FINDINGS_PER_QUERY === 0) await runQuery(site, index);
  const text = `The depth reached ${random(1000)}. ${drawSentence()}${basis ? ` This follows from ${basis}.` : ""}`;
  return site.rest("/findings", { stream, text, evidence: [`E-${Math.floor(index / FINDINGS_PER_QUERY) + 1}`] });
}

/** @type {(site: Site, index: number, size: number) => Promise<unknown>} */
function addAction(site, index, size) {
  const expected_effect = { stream, query: "depth", direction: "down" };
  return site.rest("/actions", { text: drawSentence(), done_at: toTime(spread(index, size)), expected_effect });
}

/** @type {(site: Site, index: number, size: number) => Promise<{ incident: string }>} One instance begins to fire, one goes on, and one resolves. */
function notify(site, index, size) {
  const alerts = [index, index - 1, index - 2].filter((instance) => instance >= 0).map((instance) => ({
    ...buildGroup("QueueDeep", { labels: { instance: `worker-${instance}` }, started: spread(instance, size) }).alerts[0],
    ...(instance === index - 2 && { status: "resolved", endsAt: toTime(spread(index, size)) }),
  }));
  return site.api("/webhooks/alertmanager", { groupKey: "QueueDeep", alerts });
}

/** @type {(site: Site, size: number) => Promise<void>} */
async function openFromAlert(site, size) {
  site.slug = (await notify(site, 0, size)).incident;
}

/** @type {(size: number) => Record<string, string>} */
function writeChat(size) {
  const messages = Array.from({ length: size }, (_, index) => `Operator ${random(9)}\n  ${toTime(spread(index, size)).slice(11, 16)}\n${drawSentence()}\n`);
  return { day: toTime(spread(0, size)).slice(0, 10), text: messages.join("\n") };
}

const ENTRY_READS = [...list("timeline", "timeline_entry"), file("timeline.svg")];

/** @type {Pick<Feature, "writes" | "reads">} */
const RETRACTION = {
  writes: () => [
    refresh("retraction-preview", "&claim=F-1"),
    write("REST", "the retraction", (site) => site.rest("/retractions", { claim: "F-1", reason: drawSentence() })),
  ],
  reads: [page("F-1"), page("F-2"), ...list("findings", "finding"), rest("retractions"), mcp("get_item", { id: "F-1" })],
};

/** @type {Record<string, Feature>} */
export const FEATURES = {
  findings: {
    name: "Findings",
    usual: 200,
    add: (site, index) => addFinding(site, index),
    reads: [page("F-1"), page("E-1"), ...list("findings", "finding"), mcp("get_item", { id: "F-1" })],
  },
  chain: { ...RETRACTION, name: "A retracted chain of citations", usual: 50, add: (site, index) => addFinding(site, index, index ? `F-${index}` : undefined) },
  fan: { ...RETRACTION, name: "Citations of one retracted finding", usual: 100, add: (site, index) => addFinding(site, index, index ? "F-1" : undefined) },
  hypotheses: {
    name: "Hypotheses with three tests",
    usual: 20,
    add: (site) => site.rest("/hypotheses", { text: drawSentence(), tests: Array.from({ length: 3 }, () => ({ stream, refuted_if: drawSentence() })) }),
    reads: [page("H-1"), refresh("hypothesis-table"), ...list("hypotheses", "hypothesis"), rest("questions"), mcp("get_item", { id: "H-1" })],
  },
  entries: {
    name: "Timeline entries",
    usual: 200,
    add: (site, index, size) => site.rest("/timeline", { at: toTime(spread(index, size)), text: drawSentence() }),
    reads: ENTRY_READS,
  },
  paste: {
    name: "Pasted chat messages",
    usual: 50,
    writes: (size) => [write("Page", "the paste", ({ person, slug }) => pasteEntries(person.send, { slug, ...writeChat(size) }))],
    reads: ENTRY_READS,
  },
  note: {
    name: "Note paragraphs",
    usual: 100,
    add: (site) => site.rest("/note", { text: `${drawSentence()} ${drawSentence()}` }),
    reads: list("note", "paragraph"),
  },
  actions: { name: "Measured actions", usual: 10, add: addAction, reads: [page("A-1"), ...list("actions", "action"), mcp("get_item", { id: "A-1" })] },
  notifications: { name: "Notifications", usual: 64, prepare: openFromAlert, add: notify, reads: [refresh("overview-alert")] },
  streams: {
    name: "Streams",
    usual: 10,
    add: (site, index) => site.rest("/streams", { name: `Stream ${index}`, source: stream }),
    reads: [rest("streams")],
  },
  axis: {
    name: "Marks and periods on an alert's time axis",
    usual: 100,
    prepare: openFromAlert,
    add(site, index, size) {
      const at = spread(index, size);
      const until = random(3) === 0 ? toTime(at + 60 + random(1800)) : undefined;
      return site.rest("/timeline", { at: toTime(at), until, kind: ENTRY_KINDS[random(ENTRY_KINDS.length)], text: drawSentence() });
    },
    reads: [page("timeline?lanes=broker"), refresh("overview-alert"), ...ENTRY_READS],
  },
  partitions: {
    name: `Partitions, with ${PARTITIONS_PER_BROKER} on each broker`,
    usual: 3000,
    serve: (size) => serveLargeCluster(Math.ceil(size / PARTITIONS_PER_BROKER), size),
    async prepare(site) {
      // The leaders of the generated cluster change ten minutes before its start.
      const window = { stream, from: "now-13m", to: "now-9m" };
      for (const analysis of ["leadership", "consumer_groups"]) await site.rest("/analyses/queries", { analysis, ...window });
      await site.rest("/findings", { stream, text: drawSentence(), evidence: ["E-1"] });
    },
    reads: [
      page("leadership"),
      page("consumer-groups"),
      rest("analyses/leadership"),
      rest("analyses/consumer-groups"),
      mcp("analyze_leadership"),
      mcp("analyze_consumer_groups"),
      file("leadership/table.csv"),
    ],
  },
};
