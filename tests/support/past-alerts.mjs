// Reads the list of past alerts as its page does.

import { until } from "../browser/desk.mjs";

/** Waits until no source is being read. Adds the `buttons`, each with its `label` and the `alert` that it sends. */
export const loadPastAlerts = (client) => filterPastAlerts(client, "");

/** Like `loadPastAlerts`, with a text in the filter. */
export async function filterPastAlerts(client, filter) {
  const list = await until("the whole list of alerts", async () => {
    const found = await (await client.get(`/rpc/past-alerts?${new URLSearchParams({ filter })}`)).json();
    return !found.is_reading && found;
  });
  const buttons = [...list.rows.matchAll(/value="([^"]*)" aria-label="Investigate ([^"]*)"/g)];
  return { ...list, buttons: buttons.map(([, value, label]) => ({ label, alert: value.replaceAll("&quot;", '"') })) };
}

/** Presses the first button whose label matches. Returns the incident's `slug`, its `state` and the times of its `alert`. */
export async function investigate(client, pattern) {
  const { buttons } = await loadPastAlerts(client);
  const button = buttons.find(({ label }) => pattern.test(label));
  if (!button) throw new Error(`no ${pattern} among: ${buttons.map(({ label }) => label).join("; ")}`);
  const slug = await client.send("open-past-alert", { alert: button.alert });
  const { state } = await (await client.get(`/i/${slug}/state`)).json();
  return { slug, state, alert: Object.values(state.moments).find(({ kind }) => kind === "alert").occurred };
}
