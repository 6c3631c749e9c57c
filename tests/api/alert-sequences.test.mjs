// Random sequences of notifications, merges, moves and deletions, compared with a model of what the manual promises.
//
// The model knows nothing of ledgers. It keeps a pointer from each group and each moved alert to an incident, and what was last
// delivered there. `PROPTEST_RNG_SEED` is the first seed, and `PROPTEST_CASES` the number of sequences.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { FAULT } from "../support/alerts.mjs";
import { buildAlert, startRelatedSite } from "../support/related.mjs";

const FIRST_SEED = Number(process.env.PROPTEST_RNG_SEED ?? 1);
const CASES = Number(process.env.PROPTEST_CASES ?? 8);
const STEPS = 30;
/** The clock of a sender that is a day ahead. The others are so far behind that a resolved incident is due to close at once. */
const AHEAD = Math.ceil(Date.now() / 1000) + 86_400 - FAULT;

class Sequence {
  incidents = [];
  log = [];
  draws = 0;

  constructor(site, seed) {
    Object.assign(this, { site, seed });
    this.groups = ["A", "B", "C"].map((letter) => {
      const key = `S${seed}${letter}`;
      const alerts = [1, 2, 3].map((number) => ({ name: `${key}${number}` }));
      return { key, alerts, clock: this.pick([0, 0, AHEAD]), maxAlerts: this.pick([1, 2, 3, 3]) };
    });
  }

  pick(items) {
    return items[createHash("sha256").update(`${this.seed} ${this.draws++}`).digest().readUInt32BE() % items.length];
  }

  listOpen() {
    return this.incidents.filter(({ isClosed }) => !isClosed);
  }

  addIncident(slug) {
    const incident = { slug, alerts: new Map(), firings: new Set(), incomplete: new Set() };
    this.incidents.push(incident);
    return incident;
  }

  /** Sends everything that went to one incident to another, or to none. */
  redirect(from, to) {
    for (const sender of this.groups.flatMap((group) => [group, ...group.alerts])) {
      if (sender.incident === from) sender.incident = to;
    }
  }

  /** Like Alertmanager, it lists the first alerts of a group, and then forgets those that have resolved. */
  async notify() {
    const group = this.pick(this.groups);
    const isRecovering = this.pick([true, false, false]);
    for (const alert of group.alerts) {
      if (!alert.times && !isRecovering && this.pick([true, true, false])) alert.times = { started: (group.clock += 10) };
      else if (alert.times && (isRecovering || this.pick([true, false, false]))) alert.times = { ...alert.times, ended: (group.clock += 10) };
    }
    const active = group.alerts.filter(({ times }) => times);
    const listed = active.slice(0, group.maxAlerts);
    if (!listed.length) return;
    const truncatedAlerts = active.length - listed.length;
    this.log.push(`notify ${listed.map(({ name, times }) => `${name} ${JSON.stringify(times)}`)} and ${truncatedAlerts} more`);
    const alerts = listed.map(({ name, times }) => buildAlert(name, times));
    const receipt = await this.site.ada.call("/webhooks/alertmanager", { groupKey: group.key, alerts, truncatedAlerts });

    assert.equal(receipt.opened, !group.incident && listed.some(({ incident, times }) => !incident && !times.ended), "whether it opens an incident");
    if (receipt.opened) group.incident = this.addIncident(receipt.incident);
    for (const alert of listed) {
      const incident = alert.incident ?? group.incident;
      incident?.alerts.set(alert, alert.times);
      incident?.firings.add(alert.name + alert.times.started);
    }
    group.incident?.incomplete[truncatedAlerts ? "add" : "delete"](group);
    for (const alert of active.filter(({ times }) => times.ended)) alert.times = undefined;
  }

  async merge() {
    const target = this.pick(this.listOpen());
    const source = this.pick(this.listOpen().filter((incident) => incident !== target));
    if (!source) return;
    this.log.push(`merge ${source.slug} into ${target.slug}`);
    await this.site.ada.call(`/incidents/${target.slug}/merge`, { other: source.slug });
    for (const [alert, times] of source.alerts) target.alerts.set(alert, times);
    [source.isClosed, target.isTouched] = [true, true];
    this.redirect(source, target);
  }

  async move() {
    const source = this.pick(this.listOpen().filter(({ alerts }) => alerts.size > 1));
    if (!source) return;
    const [alert, times] = this.pick([...source.alerts]);
    const entry = findNewest(await this.site.listAlerts(source.slug), alert);
    const { status, body } = await this.site.ada.send(`/incidents/${source.slug}/alerts/${entry.id}/move`, {});
    if (status >= 400) return assert.match(body.detail, /began with this alert/);
    this.log.push(`move ${alert.name} from ${source.slug} to ${body.slug}`);
    source.alerts.delete(alert);
    alert.incident = this.addIncident(body.slug);
    alert.incident.alerts.set(alert, times);
    source.isTouched = alert.incident.isTouched = true;
  }

  async remove() {
    const incident = this.pick(this.incidents);
    if (!incident) return;
    this.log.push(`delete ${incident.slug}`);
    await this.site.remove(incident.slug);
    this.incidents = this.incidents.filter((other) => other !== incident);
    this.redirect(incident, undefined);
  }

  async compare() {
    for (const incident of this.listOpen()) {
      const entries = await this.site.listAlerts(incident.slug);
      for (const [alert, { ended }] of incident.alerts) {
        assert.equal(findNewest(entries, alert)?.isFiring, !ended, `whether ${alert.name} fires in ${incident.slug}`);
      }
      if (incident.isTouched) continue;
      assert.equal(entries.length, incident.firings.size, `the number of firings in ${incident.slug}`);
      const isLongOver = [...incident.alerts.values()].every(({ ended }) => ended < AHEAD);
      if (isLongOver && !incident.incomplete.size) {
        await this.site.waitForClosing(incident.slug);
        this.log.push(`closed ${incident.slug}`);
        incident.isClosed = true;
        this.redirect(incident, undefined);
      }
    }
  }

  async run() {
    for (let step = 0; step < STEPS; step++) {
      await this[this.pick(["notify", "notify", "notify", "notify", "notify", "merge", "move", "remove"])]();
      await this.compare();
    }
    await this.site.waitForTidying();
    for (const { slug } of this.listOpen()) assert.equal(await this.site.getStatus(slug), "investigating", `the status of ${slug}`);
  }
}

function findNewest(entries, alert) {
  const own = entries.filter(({ name }) => name === alert.name);
  return own.sort((one, other) => one.id.localeCompare(other.id, "en", { numeric: true })).at(-1);
}

test("the record agrees with what was delivered, and only an incident whose alerts are all over closes itself", { concurrency: 8 }, async (context) => {
  const site = await startRelatedSite(context, "close_untouched_after_minutes = 30", { firstLook: false });
  const sequences = Array.from({ length: CASES }, (_, index) => new Sequence(site, FIRST_SEED + index));
  const check = (sequence) => sequence.run().catch((error) => assert.fail(`${error.message}, after:\n${sequence.log.join("\n")}`));
  await Promise.all(sequences.map((sequence) => context.test(`seed ${sequence.seed}`, () => check(sequence))));
  const kinds = new Set(sequences.flatMap(({ log }) => log.map((line) => line.split(" ")[0])));
  if (CASES > 1) assert.deepEqual([...kinds].sort(), ["closed", "delete", "merge", "move", "notify"], "each kind of step has occurred");
});
