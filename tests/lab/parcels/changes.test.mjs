// What changed on Spring Boot services with Kafka, which run on named hosts. Expected values are from samples/parcels/truth.json.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { METRICS, scanStreams } from "../../browser/recordings.mjs";
import { sample, startRoom } from "../../browser/stub.mjs";

const { incidents, deploys, flag_changes: flags } = JSON.parse(await sample("parcels/truth.json"));
const [silence, canary] = incidents;
const findTruth = (incident, what) => incident.figures.metrics.find((metric) => metric.what.includes(what));
const shorten = (address) => address.split(".")[0];

let server;
/** The rows, calls and remaining events of each incident. */
const views = new Map();
before(async () => {
  const config = await readFile(process.env.INQUEST_CONFIG, "utf8");
  server = await startRoom(`[api]\nrequests_per_minute = 1000000\n${config}`, METRICS);
  const streams = [METRICS, "parcels-logs", "parcels-traces"].filter((name) => config.includes(`"${name}"`));
  for (const incident of incidents) {
    const { page } = await scanStreams(server, streams, { from: incident.onset, to: incident.blind_cutoff });
    views.set(incident, page.services);
  }
});
after(() => server?.stop());

function findRow(incident, service) {
  const { services } = views.get(incident);
  return services.find(({ name }) => name === service) ?? assert.fail(`${service} is not among ${services.map(({ name }) => name)}`);
}

function listEvents(incident) {
  const { services, events } = views.get(incident);
  return [...services.flatMap((service) => service.events), ...events];
}

/** The truth has the highest one-minute rate of a window, which a median cannot exceed. */
function assertSteadyRate(value, { mean, max }) {
  assert.ok(mean / 2 < value && value <= max, `${value} is not near ${mean}`);
}

test("no host is a service, in the rows or in the calls", () => {
  for (const { services, calls } of views.values()) {
    const names = [...services.map(({ name }) => name), ...calls.flatMap(({ caller, callee }) => [caller, callee])];
    assert.deepEqual(names.filter((name) => /-0\d\b|\.internal|^[\d.:]+$|localhost/.test(name)), []);
  }
  const hosts = new Set(deploys.filter(({ service }) => service === "shipment-service").map(({ host }) => host));
  assert.deepEqual(findRow(canary, "shipment-service").instances.map(({ name }) => name).toSorted(), [...hosts]);
});

test("calls that stop are a lead, while the messages that are still handled are not", () => {
  const { state, signals, sentences } = findRow(silence, silence.victims[0]);
  assert.equal(state, "stands_out");
  const stopped = signals.filter(({ kind, shift }) => kind === "stopped" && shift.query);
  const calls = stopped.find(({ shift }) => shift.name.startsWith("http_client_requests")) ?? assert.fail(JSON.stringify(sentences));
  const truth = findTruth(silence, "Calls to the provider");
  assertSteadyRate(calls.shift.before, truth.healthy);
  assert.equal(calls.shift.after, truth.incident.last);
  assert.ok(sentences.some(({ key }) => stopped.some(({ shift }) => shift.key === key)), JSON.stringify(sentences));

  assert.deepEqual(stopped.filter(({ messages }) => messages?.consumed), []);
});

test("the callee that was deployed just before the calls stopped has a row", () => {
  const { state, events } = findRow(silence, silence.faulty_service);
  assert.notEqual(state, "unchanged");
  assert.ok(events.some(({ kind, after }) => kind === "deploy" && `${silence.faulty_service}-${after}` === silence.culprit_release));
});

test("the instance that differs leads, with its version and against its peer", () => {
  const [{ name, instances, headline, signals }] = views.get(canary).services;
  const host = shorten(canary.faulty_instance);
  const { version } = deploys.find(({ tag }) => tag === canary.culprit_release);
  assert.equal(name, canary.faulty_service);
  assert.deepEqual(instances.map(({ name, differs }) => [name, differs]).toSorted(), [["rating-01", false], [host, true]]);
  assert.equal(instances.find(({ differs }) => differs).version, version);
  assert.ok(headline.includes(host) && headline.includes(version), headline);

  const collection = signals.find(({ shift }) => shift.name.startsWith("jvm_gc_pause_seconds"));
  assert.ok(collection, JSON.stringify(signals.map(({ text }) => text)));
  assert.equal(collection.instance, host);
  // The truth was evaluated at other times than the scan's, so the worst minutes differ a little.
  const worst = findTruth(canary, "share of time in GC, rating-02").incident.max;
  assert.ok(Math.abs(collection.shift.after - worst) < worst / 10, `${collection.shift.after} is not near ${worst}`);
  assert.ok(collection.peers.after <= findTruth(canary, "Share of time in GC, rating-01").incident.max);
});

test("a full heap is shown against its limit", () => {
  const { signals } = findRow(canary, canary.faulty_service);
  const heap = signals.find(({ kind, shift }) => kind === "saturation" && /heap|old generation/i.test(shift.title));
  // TRUTH.md: the heap has 128 MB, of which up to 123.5 MiB are used.
  assert.ok(heap?.shift.after > 0.9 && heap.shift.after <= 1, JSON.stringify(heap?.shift.after ?? signals.map(({ text }) => text)));
  assert.match(heap.text, /%/);
});

test("a logged flag is a change, in the window and between the baseline and the window", () => {
  const [, beforeSilence, duringCanary] = flags;
  for (const [incident, truth] of [[silence, beforeSilence], [canary, duringCanary]]) {
    const found = listEvents(incident).filter(({ kind, title }) => kind === "setting" && title.includes(truth.flag));
    assert.deepEqual(found.map(({ subject }) => subject), [truth.service]);
    assert.ok(found[0].title.includes(`${truth.old} → ${truth.new}`), found[0].title);
    // Each instance logs the line when it next polls its flags.
    const delay = found[0].at / 1000 - Date.parse(truth.time);
    assert.ok(delay >= 0 && delay < 10_000, `${delay} ms late`);
  }
});
