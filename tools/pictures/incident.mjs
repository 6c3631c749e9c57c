// One recorded incident on real servers, soon after its alert and again after its fix. The demo cannot show
// this, because Inquest reads the present state only from a live source.

import { until } from "../../tests/browser/desk.mjs";
import { METRICS, freezeClock, listIncidents } from "../../tests/browser/recordings.mjs";
import { startRoom } from "../../tests/browser/stub.mjs";
import { createToken, restClient } from "../../tests/support/agents.mjs";
import { Visitor } from "./visitor.mjs";

/** @typedef {import("../../app/web/node_modules/playwright-core").Browser} Browser */

export const INCIDENT_PICTURES = ["order-of-events", "measured-fix"];

/** A verdict is clear by then, and the recording's next incident has not begun. */
const AFTER_FIX_MS = 180_000;

/**
 * @param {Browser} browser
 * @param {string} sources the configuration of the lab of the recording `rides`
 * @param {import("./visitor.mjs").Camera} takePicture
 * @returns {Promise<void>}
 */
export async function showIncident(browser, sources, takePicture) {
  const [, { webhook, blind_cutoff: cutoff, fix }] = await listIncidents("rides");
  const clock = freezeClock(cutoff);
  const server = await startRoom(`[alerts]\nfirst_pass = true\n${sources}`, METRICS, clock);
  try {
    const api = restClient(server.address, createToken(server.data, "Alertmanager", { user: "Ada" }));
    const { incident: slug } = await api.call("/webhooks/alertmanager", webhook);
    const hasEnded = async () => !(await (await server.ada.get(`/rpc/overview-alert?slug=${slug}`)).json()).is_running;
    await until("the end of the first look", hasEnded, 180_000);
    const { page: early, context } = await server.open(browser, server.ada, `/i/${slug}`);
    await takePicture("order-of-events", early.getByRole("main"), early.getByRole("region", { name: "Leads" }));
    await context.close();

    await server.terminate();
    Object.assign(clock, freezeClock(new Date(Date.parse(fix.time) + AFTER_FIX_MS).toISOString()));
    const responder = await server.startAgain();
    await responder.send("add-action", { slug, text: "Rolled back locations and reloaded the cache", status: "done", at: fix.time });
    const { page: late } = await server.open(browser, responder, `/i/${slug}`);
    const alert = late.getByRole("region", { name: "Alert", exact: true });
    await new Visitor(late, takePicture).see("Recovered", alert);
    await takePicture("measured-fix", alert);
  } finally {
    await server.stop();
  }
}
