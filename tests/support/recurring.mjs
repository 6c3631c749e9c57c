// An incident whose episodes are known from notifications alone.

import { toTime } from "./alerts.mjs";

/** `episodes` are `[start, end]` in seconds. Returns the incident's slug. */
export async function openRecurring(api, name, episodes) {
  const notify = (describe) => {
    const alerts = episodes.map(([start, end], index) => ({ labels: { alertname: name, queue: `q${index}` }, startsAt: toTime(start), ...describe(end) }));
    return api.call("/webhooks/alertmanager", { groupKey: name, alerts });
  };
  const { incident } = await notify(() => ({ status: "firing" }));
  // An incident that nobody has worked on may close itself.
  await api.call(`/incidents/${incident}/actions`, { text: "Look into it." });
  await notify((end) => ({ status: "resolved", endsAt: toTime(end) }));
  return incident;
}
