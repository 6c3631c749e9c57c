// Every form of a time, sent to the time fields of the pages and the REST API.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { desk } from "../browser/desk.mjs";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";

const MINUTE = 60_000;
const stream = "prometheus";
const text = "Something happened.";
let server, page, rest, token;

before(async () => {
  server = await startPrometheusRoom(async (_, response) => {
    response.writeHead(200, { "content-type": "application/json" }).end(await sample("prometheus3/range.json"));
  });
  const ada = desk(server.address, `${server.ada.cookie}; inquest-zone=Asia/Tokyo`);
  page = (endpoint, fields) => ada.send(endpoint, { slug: server.slug, ...fields });
  token = createToken(server.data, "Script", { user: "Ada" });
  rest = restClient(server.address, token, `/incidents/${server.slug}`).call;
});
after(() => server?.stop());

const iso = (ms) => new Date(ms).toISOString().replace(".000", "");
const clock = (ms, offsetHours = 0) => iso(ms + offsetHours * 60 * MINUTE).slice(11, 16);
const FORMS = [
  iso,
  (ms) => clock(ms),
  (ms) => `${clock(ms, 2)} +02:00`,
  (ms) => `${new Date(ms).toUTCString().slice(5, 11)} ${clock(ms)}`,
  (ms) => String(ms / 1000),
];
const local = (ms) => `${clock(ms, 9)} local`;

const PAGE_FIELDS = {
  "onset": (onset) => page("edit-incident", { title: "Under test", onset }),
  "entry": (at) => page("add-moment", { at, precision: "minute", text }),
  "action": (at) => page("record-action", { at, text, by: "The storage team" }),
  "paste": (taken_at) => page("add-paste-dated", { stream, title: "A text", text, taken_at }),
  "question": (from) => page("ask-question", { stream, text: `Why since ${from}?`, from }),
  "query": (from) => page("run-query", { stream, language: "promql", text: "up", from, to: "now", step: "60" }),
  "update due": (at) => page("set-update-due", { at }),
};
const REST_FIELDS = {
  "entry": (at) => rest("/timeline", { at, text }),
  "action": (done_at) => rest("/actions", { text, done_at }),
  "question": (from) => rest("/questions", { stream, text: `Why since ${from}?`, from }),
  "refuter": (from) => rest("/hypotheses", { text: `It broke at ${from}.`, tests: [{ refuted_if: "It is up.", stream, from }] }),
  "query": (from) => rest("/queries", { stream, query: "up", from, step: "60" }),
};

// Each write uses a minute of its own, so finding that minute in the state shows how it was read.
const start = Math.floor(Date.now() / MINUTE) * MINUTE;
let minutes = 30;

for (const [door, fields, forms] of [["page", PAGE_FIELDS, [...FORMS, local]], ["REST", REST_FIELDS, FORMS]]) {
  for (const [name, send] of Object.entries(fields)) {
    test(`the ${door} field for the ${name} accepts every form`, async () => {
      for (const form of forms) {
        const ms = start + (name === "update due" ? 1 : -1) * ++minutes * MINUTE;
        await send(form(ms));
        const state = await (await server.ada.get(`/i/${server.slug}/state`)).text();
        assert.ok(state.includes(`${ms}000`) || state.includes(`(taken ${iso(ms)})`), form(ms));
      }
      await assert.rejects(send("lunch"), /(at|from|onset): cannot read \\"lunch\\" as a time; write it like/);
    });
  }
}

const OLD = "2026-09-07 23:57";
const STEP = { "steps[0][position]": "1", "steps[0][role]": "cause", "steps[0][text]": text };
/** Each records `OLD` with `send`, and then corrects it to `at`. */
const CORRECTIONS = {
  "an entry": async (send, at) => send("save-entry", { entry: (await send("save-entry", { text, at: OLD })).ids[0], text, at }),
  "the end of an entry": async (send, until) => {
    const fields = { text, at: "2026-09-05 10:00" };
    return send("save-entry", { ...fields, entry: (await send("save-entry", { ...fields, until: OLD })).ids[0], until });
  },
  "a milestone": (send, at) => send("save-entry", { text, milestone: "detected", shown: Date.parse(`${OLD}Z`) * 1000, at }),
  "an action": async (send, at) => send("correct-action", { action: (await send("record-action", { text, at: OLD })).ids[0], at }),
  "the impact": (send, at) => send("set-impact", { "impact[shown_began]": "7 Sep 2026 23:57:00", "impact[began]": at }),
  "the incident": async (send, onset) => {
    await send("edit-incident", { title: "Corrected", onset: OLD });
    return send("edit-incident", { title: "Corrected", onset });
  },
  "a step": async (send, at, slug) => {
    const { hypothesis: { id: hypothesis } } = await restClient(server.address, token, `/incidents/${slug}`).call("/hypotheses", { text, tests: [{ refuted_if: "It is up.", stream: "people" }] });
    await send("write-steps", { hypothesis, ...STEP, "steps[0][at]": OLD });
    return send("write-steps", { hypothesis, ...STEP, "steps[0][at]": at });
  },
};

for (const [name, correct] of Object.entries(CORRECTIONS)) {
  test(`the corrected time of ${name} takes the nearest day, and is confirmed in full`, async () => {
    const slug = await server.ada.send("start-incident", { title: "Corrected", severity: "3", onset: "", description: "", labels: "", streams: "people", solo: "on" });
    const { hint } = await correct((endpoint, fields) => page(endpoint, { ...fields, slug }), "00:02", slug);
    assert.match(hint, /was set to 8 Sep 2026 00:02:00 UTC \(8 Sep 2026 09:02:00 \+09:00\)\./);
    const state = await (await server.ada.get(`/i/${slug}/state`)).text();
    assert.ok(state.includes(`${Date.parse("2026-09-08T00:02Z")}000`));
  });
}

test("a time of day is on the day of a past incident, in every field", async () => {
  const day = iso(start - 3 * 24 * 60 * MINUTE).slice(0, 10);
  await PAGE_FIELDS.onset(`${day} 08:00`);
  await page("resolve-with-fixes", { summary: "It ended." });
  const { entry, action, paste, question } = PAGE_FIELDS;
  for (const [index, send] of [entry, action, paste, question, REST_FIELDS.entry, REST_FIELDS.action].entries()) {
    const time = `09:${10 + index}:07`;
    await send(time);
    const state = await (await server.ada.get(`/i/${server.slug}/state`)).text();
    assert.ok(state.includes(`${Date.parse(`${day}T${time}Z`)}000`) || state.includes(`(taken ${day}T${time}Z)`), String(send));
  }
});
