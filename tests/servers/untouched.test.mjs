// Work that resembles the webhook's own keeps an incident from being closed and deleted. It needs libfaketime.

import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { until } from "../browser/desk.mjs";
import { sample, startRoom } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { answerAsQueue, buildGroup, describeSource, FAULT, hang, startWatchedSource, toTime } from "../support/alerts.mjs";
import { createClock } from "../support/clock.mjs";
import { waitForTask } from "../support/idle.mjs";
import { scratchFolder } from "../support/operator.mjs";
import { succeed } from "../support/released.mjs";

const WAIT_MS = 60_000;
/** What the coordinator, who also owns the webhook's token, does in each incident. */
const WORK = {
  severity: (call) => call("/severity", { severity: 1, reason: "Customers are affected, see E-1." }),
  "same-reason": (call) => call("/severity", { severity: 1, reason: "A more severe alert is firing: see E-1." }),
  entry: (call) => call("/timeline", { at: toTime(FAULT), kind: "alert", text: "Support was paged about 40 lost orders.", evidence: ["E-1"] }),
  file: (call) => call("/streams/alertmanager-alerts/files?name=notes.txt&title=Alertmanager%20notification", "Support was paged."),
};

/** Runs a server through the closing and the deletion of the incidents that `prepare` adds, and returns the status of those that remain. */
async function tidy(context, prepare, unneeded) {
  let server;
  // The server must end before its clock is removed.
  context.after(() => server?.stop());
  const [clock, source] = [await createClock(context), await startWatchedSource(context, answerAsQueue)];
  const config = `[alerts]\nclose_untouched_after_minutes = 30\ndelete_untouched_after_days = 1\n${describeSource("metrics", "prometheus", source)}`;
  server = await startRoom(config, "metrics", clock.env);
  const token = createToken(server.data, "Alerts", { user: "Ada" });
  await prepare(restClient(server.address, token), server);

  async function restartUntil(offset, task, isDone) {
    await server.terminate();
    await clock.shift(offset);
    const { address } = await server.startAgain();
    const list = async () => Object.fromEntries((await restClient(address, token).call("/incidents")).items.map(({ slug, status }) => [slug, status]));
    await until(task, async () => list().then((statuses) => unneeded.every((slug) => isDone(statuses[slug]))), WAIT_MS);
    await waitForTask({ address }, task);
    return list();
  }
  await restartUntil("+0", "alert_tidying", (status) => status === "closed");
  const remaining = await restartUntil("+25h", "retention", (status) => !status);
  delete remaining[server.slug];
  return remaining;
}

const KEPT = Object.fromEntries(Object.keys(WORK).map((slug) => [slug, "investigating"]));

test("only the webhook's own writes leave an incident untouched", async (context) => {
  async function prepare(api) {
    const buildAlert = (alertname, severity) => ({ labels: { alertname, severity }, annotations: { summary: alertname }, startsAt: toTime(FAULT) });
    const notify = (groupKey, alerts, state) => api.call("/webhooks/alertmanager", { groupKey, alerts: alerts.map((alert) => ({ ...alert, ...state })) });
    for (const name of [...Object.keys(WORK), "quiet", "raised"]) {
      const alerts = [buildAlert(name, "warning")];
      const { incident } = await notify(name, alerts, { status: "firing" });
      await WORK[name]?.((path, body) => api.call(`/incidents/${incident}${path}`, body));
      if (name === "raised") {
        alerts.push(buildAlert("worse", "critical"));
        await notify(name, alerts, { status: "firing" });
        assert.ok((await api.call(`/incidents/${incident}`)).severity < (await api.call("/incidents/quiet")).severity);
      }
      await notify(name, alerts, { status: "resolved", endsAt: toTime(FAULT + 100) });
    }
  }
  assert.deepEqual(await tidy(context, prepare, ["quiet", "raised"]), KEPT);
});

test("the same holds for the incidents that release 0.8.0 recorded", async (context) => {
  async function prepare(_, { data }) {
    const file = join(await scratchFolder(context), "bundle.json");
    for (const bundle of JSON.parse(gunzipSync(await sample("inputs/untouched-by-0.8.0.json.gz")))) {
      await writeFile(file, bundle);
      succeed(["import", file, "--data", data]);
    }
  }
  assert.deepEqual(await tidy(context, prepare, ["quiet"]), KEPT);
});

test("a first look that a restart repeats is nobody's work", async (context) => {
  const source = await startWatchedSource(context, (request) => (request.query.includes("depth") ? hang() : answerAsQueue(request)));
  const server = await startRoom(`[alerts]\nfirst_pass = true\nclose_untouched_after_minutes = 30\n${describeSource("metrics", "prometheus", source)}`, "metrics");
  context.after(() => server.stop());
  const token = createToken(server.data, "Alerts", { user: "Ada" });
  const group = buildGroup("Deep");
  const { incident } = await restClient(server.address, token).call("/webhooks/alertmanager", group);
  await until("the first look's query", () => source.requests.some(({ query }) => query.includes("depth")));
  await server.terminate("SIGKILL");
  // The source has no data, so the incident closes as not confirmed.
  source.answer = (request) => answerAsQueue({ ...request, query: request.query && "nothing" });
  const api = restClient((await server.startAgain()).address, token);
  await api.call("/webhooks/alertmanager", { ...group, alerts: [{ ...group.alerts[0], status: "resolved", endsAt: toTime(FAULT + 400) }] });
  await until("the closing", async () => (await api.call(`/incidents/${incident}`)).status === "closed", WAIT_MS);
});
