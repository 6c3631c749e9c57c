// The first screens of the recorded Kafka incidents. The READMEs of tests/samples/kafka-live and missed-completion say what happened.

import assert from "node:assert/strict";
import { openFromAlert } from "../browser/recordings.mjs";
import { sample } from "../browser/stub.mjs";
import { loadRoom } from "./room.mjs";

export const at = (clock) => `2027-01-01T${clock}Z`;

/** `titles` are all the lines that say what moved and where it fails, apart from the `playbook` and a quoted log line. */
export const INCIDENTS = {
  crash: {
    alert: "kafka-live/alert-1.json",
    cutoff: "07:02:43",
    titles: [/^kafka-2 dropped out/, /^4 partitions of audit-events fell below min ISR/],
    playbook: "Broker loss and leadership skew",
  },
  storm: { alert: "kafka-live/alert-2.json", cutoff: "07:19:12", titles: [/^Consumer group fraud-scorer stopped committing/], playbook: "Rebalance storm" },
  stall: { alert: "kafka-live/alert-3.json", cutoff: "07:33:42", titles: [/^kafka-3 may be a slow follower/] },
  timeouts: {
    alert: "missed-completion/alert-1.json",
    cutoff: "06:58:30",
    titles: [/^Consumer group invoice-archiver stopped committing/, /^OffsetCommit requests wait in the purgatory on kafka-1/],
    playbook: "Missed completion (KAFKA-8334)",
  },
};

export async function openIncident(context, { alert, cutoff }, sources) {
  const server = await openFromAlert({ blind_cutoff: at(cutoff), webhook: JSON.parse(await sample(alert)) }, sources);
  context.after(() => server.stop());
  return server;
}

/** Checks the briefing and the overview against the incident. Returns the briefing's `lines` and the overview's `text`. */
export async function checkFirstScreen(server, { titles, playbook }) {
  const { leads } = await server.rest.call("/briefing");
  const { changed = [], moved = [], failing = [] } = leads.order;
  const lines = [...moved, ...failing];
  const own = lines.filter(({ title }) => !title.endsWith(": Logs"));
  const shown = own.map(({ title }) => title);
  if (playbook) assert.equal(shown.pop(), `Suggested playbook: ${playbook}`);
  assert.equal(shown.length, titles.length, shown.join("\n"));
  for (const [index, title] of titles.entries()) assert.match(shown[index], title);
  assert.match(leads.summary, titles[0]);
  assert.doesNotMatch(JSON.stringify(changed), /Setting /);

  const { leads: html } = await loadRoom(server.ada, server.slug);
  for (const { page } of own) assert.ok(html.includes(`href="/i/${server.slug}/${page.replaceAll("&", "&amp;")}"`), page);
  assert.doesNotMatch(html + leads.caution, /are led by|within noise|before the last outage|analyses are incomplete/);
  return { lines, text: html.replaceAll(/<[^>]+>/g, "") };
}
