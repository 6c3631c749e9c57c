// Plays notifications and actions to a server whose clock jumps from one to the next. Times are in seconds.

import assert from "node:assert/strict";
import { until } from "../browser/desk.mjs";
import { startRoom } from "../browser/stub.mjs";
import { createToken, restClient } from "./agents.mjs";
import { describeSource, startChat, toTime } from "./alerts.mjs";
import { createClock } from "./clock.mjs";
import { loadRoom } from "./room.mjs";

/** A reading is renewed once it is older than 15 seconds. */
export const RENEWAL_SECS = 16;
const MAX_RENEWALS = 2;
const WAIT_MS = 90_000;

export const toSecs = (time) => Date.parse(time) / 1000;
export const listStatuses = ({ rules = [] }) => rules.map(({ status }) => status);
export const saysRecovered = ({ now, recovered_at }) => Boolean(recovered_at) || /since about|recovered at/i.test(now);
export const describeEffect = ({ summary, change }) => `${summary}: ${change}`;

export function describeAlert({ state, now, rules = [] }) {
  const describeEpisode = ({ began, stopped, cleared }) => ` [${[began, stopped, cleared].map((time) => time?.slice(8, 19) ?? "open").join(", ")}]`;
  return [state, now, ...rules.map(({ name, status, episodes }) => `${name} ${status}${episodes.map(describeEpisode).join("")}`)].join(" | ");
}

export function assertNear(time, expected, toleranceSecs, what) {
  assert.ok(Math.abs(toSecs(time) - expected) <= toleranceSecs, `${what} is ${time}, and should be within ${toleranceSecs} s of ${toTime(expected)}`);
}

/** What Alertmanager would send about the spells of `startRuleStore`, as `{ at, body }`. */
export function listNotifications(groupKey, spells) {
  const alerts = spells.filter(({ fired }) => fired);
  const describe = ({ rule, labels, fired, end }, at) => ({
    labels,
    annotations: { summary: rule.summary },
    startsAt: toTime(fired),
    ...(end === at ? { status: "resolved", endsAt: toTime(end) } : { status: "firing" }),
    generatorURL: rule.expr && `http://prometheus.example/graph?g0.expr=${encodeURIComponent(rule.expr)}`,
  });
  return [...new Set(alerts.flatMap(({ fired, end }) => [fired, end]))].map((at) => {
    const current = alerts.filter(({ fired, end }) => fired <= at && at <= end);
    return { at, body: { groupKey, alerts: current.map((alert) => describe(alert, at)) } };
  });
}

/** A server that reads the Prometheus at `address`, and whose clock stands at `start`. `keys` are further lines of the table `[alerts]`, and `sourceKeys` of the source. */
export async function startReplay(context, address, start, keys = "", sourceKeys = "") {
  let server;
  // The server must end before its clock is removed.
  context.after(() => server?.stop());
  const [clock, chat] = [await createClock(context), await startChat(context)];
  const agenda = [];
  let now = start;
  let shifting = Promise.resolve();
  function setClock(at) {
    now = Math.max(now, at);
    shifting = shifting.then(() => clock.shift(toTime(now).slice(0, 19).replace("T", " ")));
    return shifting;
  }
  await setClock(start);
  server = await startRoom(chat.config.replace("[alerts]", `[alerts]\n${keys}`) + describeSource("metrics", "prometheus", { address }).replace("[[source]]", `[[source]]\n${sourceKeys}`), "metrics", clock.env);
  const api = restClient(server.address, createToken(server.data, "Alerts", { user: "Ada", budget: 100_000 }));

  function follow(notifications, actionTimes = []) {
    let slug;
    const call = (path, body) => api.call(`/incidents/${slug}${path}`, body);
    const loadEffect = async (action) => (await call(`/items/${action}`)).effect;
    const listMessages = () => chat.messages.filter((text) => text.includes(`/i/${slug}|`));
    async function notify(body) {
      const { incident } = await api.call("/webhooks/alertmanager", body);
      if (slug) return assert.equal(incident, slug, "the notification went to another incident");
      slug = incident;
      await until(`the first look of ${slug}`, async () => !(await (await server.ada.get(`/rpc/overview-alert?slug=${slug}`)).json()).is_running, WAIT_MS);
    }
    agenda.push(...notifications.map(({ at, body }) => ({ at, run: () => notify(body) })));
    agenda.push(...actionTimes.map((at) => ({ at, run: () => call("/actions", { text: "An action", done_at: toTime(at) }) })));
    agenda.sort((one, other) => one.at - other.at);
    return {
      call,
      slug: () => slug,
      loadEffect,
      listMessages,
      loadFirstScreen: () => loadRoom(server.ada, slug),
      hear: (pattern) => until(`the message ${pattern} about ${slug}`, () => listMessages().find((text) => pattern.test(text)), WAIT_MS),
      measure: (action) => call(`/actions/${action}/measurement`, {}).then(() => loadEffect(action)),
      /** The briefing's alert. A reading that a jump of the clock has overtaken is renewed only if the clock moves again. */
      async read() {
        for (let renewals = 0; ; renewals += 1) {
          const asked = now;
          const alert = await until(`a reading of ${slug}`, () => call("/briefing").then(({ alert }) => !alert.now?.includes("Still querying") && alert), WAIT_MS);
          if (renewals === MAX_RENEWALS || !listStatuses(alert).includes("not_read")) return alert;
          await setClock(asked + RENEWAL_SECS);
        }
      },
    };
  }

  /** Plays what is scheduled until `end`, and leaves the clock at the last of that. */
  async function playAgenda(end) {
    while (agenda[0]?.at <= end) {
      const { at, run } = agenda.shift();
      await setClock(at);
      await run();
    }
  }

  return {
    api,
    server,
    now: () => now,
    /** Schedules an incident's notifications and actions, and returns the incident. */
    follow,
    playAgenda,
    async playUntil(end) {
      await playAgenda(end);
      await setClock(end);
    },
  };
}
