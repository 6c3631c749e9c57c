// A server that receives alerts under Ada's token, for tests of incidents that belong together.

import { createToken, restClient } from "./agents.mjs";
import { answerAsQueue, describeSource, FAULT, startChat, startWatchedSource, toTime } from "./alerts.mjs";
import { inquest } from "./operator.mjs";
import { signIn, until } from "../browser/desk.mjs";
import { startRoom } from "../browser/stub.mjs";

/** An alert as Alertmanager sends it. Its times are seconds after the fault, and its name is its fingerprint. */
export function buildAlert(name, { started = 300, ended, labels = {} } = {}) {
  const end = ended === undefined ? { status: "firing" } : { status: "resolved", endsAt: toTime(FAULT + ended) };
  const generatorURL = "http://prometheus.example/graph?g0.expr=depth+%3E+100";
  return { labels: { alertname: name, ...labels }, fingerprint: name, startsAt: toTime(FAULT + started), generatorURL, ...end };
}

/** `keys` are further lines of the table `[alerts]`. */
export async function startRelatedSite(context, keys = "", { firstLook = true } = {}) {
  const [chat, source] = await Promise.all([startChat(context), startWatchedSource(context, answerAsQueue)]);
  const server = await startRoom(chat.config.replace("first_pass = true", `first_pass = ${firstLook}\n${keys}`) + describeSource("metrics", "prometheus", source), "metrics");
  context.after(() => server.stop());
  const tokens = Object.fromEntries(["Ada", "Ben"].map((user) => [user, createToken(server.data, user, { user })]));
  let administrator;
  let blips = 0;
  const site = {
    server,
    chat,
    tokens,
    connect(address) {
      [site.ada, site.ben] = [restClient(address, tokens.Ada), restClient(address, tokens.Ben)];
    },
    /** Returns the receipt. */
    notify: (groupKey, ...alerts) => site.ada.call("/webhooks/alertmanager", { groupKey, alerts }),
    open: async (groupKey, ...alerts) => (await site.notify(groupKey, ...alerts)).incident,
    async remove(slug) {
      if (!administrator) inquest(["user", "add", "Root", "--admin", "--data", server.data], server.password);
      administrator ??= signIn(server.address, "Root", server.password);
      await (await administrator).send("delete-incident", { slug, confirmation: slug });
    },
    waitForClosing: (slug) => until(`${slug} to close`, async () => (await site.ada.call("/incidents?limit=1"), await site.getStatus(slug)) === "closed", 60_000),
    /** Waits until the server has closed a newer incident and told the chat, so that it has had its chance with the others. */
    async waitForTidying() {
      const name = `Blip${++blips}`;
      const slug = await site.open(name, buildAlert(name));
      await site.notify(name, buildAlert(name, { ended: 400 }));
      await site.waitForClosing(slug);
      await site.hear(slug, "closed");
    },
    listMessages: (slug, news) => chat.messages.filter((text) => text.includes(`/i/${slug}|`) && text.includes(news)),
    hear: (slug, news) => until(`the message "${news}" about ${slug}`, () => site.listMessages(slug, news)[0], 60_000),
    getStatus: async (slug) => (await site.ada.call(`/incidents/${slug}`)).status,
    listRelated: (slug, client = site.ada) => client.call(`/incidents/${slug}/related`),
    /** The alerts on a timeline, in order of their names and starts. */
    async listAlerts(slug) {
      const { items } = await site.ada.call(`/incidents/${slug}/timeline`);
      const entries = items.filter(({ text }) => text.startsWith("Alert "));
      const alerts = entries.map(({ id, text, ended_at }) => ({ id, name: text.match(/^Alert (\w+)/)[1], isFiring: !ended_at }));
      return alerts.sort((one, other) => one.name.localeCompare(other.name));
    },
    describeAlerts: async (slug) => (await site.listAlerts(slug)).map(({ name, isFiring }) => `${name} ${isFiring ? "fires" : "resolved"}`),
  };
  site.connect(server.address);
  return site;
}
