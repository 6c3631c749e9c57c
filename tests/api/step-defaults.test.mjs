// The hypothesis and the time of a step that names neither.

import assert from "node:assert/strict";
import { test } from "node:test";
import { startRoom } from "../browser/stub.mjs";
import { connectHttp, createToken, restClient } from "../support/agents.mjs";
import { startMcpReplay } from "../support/mcp-replay.mjs";

const stream = "tools";
const AT = "2026-09-10T13:04:00Z";
const DATED = `Calls failed at ${AT}.`;

/** Starts an incident in which Ben's H-1 leads. Ada and an agent then add steps. */
async function startIncident(context) {
  const source = await startMcpReplay("opensearch-mcp");
  context.after(() => source.close());
  const server = await startRoom(`[[source]]\nname = "${stream}"\nkind = "mcp"\nurl = "${source.url}"\ntools = ["SearchIndexTool"]\n`, stream);
  context.after(() => server.stop());
  const token = createToken(server.data, "Script", { user: "Ada" });
  const { call } = restClient(server.address, token, `/incidents/${server.slug}`);
  const { id: evidence } = await call("/evidence", { stream, title: "Pasted", text: "The pool is empty." });
  const submitForm = (person, text) => person.send("record-finding-with-meaning", { slug: server.slug, stream, text, evidence, "meaning[kind]": "cause" });
  await submitForm(server.ben, "The pool is empty.");
  const mcp = await connectHttp(server.address, createToken(server.data, "Agent", { incident: server.slug, stream }));
  context.after(() => mcp.client.close());
  const record = (fields) => call("/findings", { stream, evidence: [evidence], ...fields });
  return {
    record,
    submitForm: (text) => submitForm(server.ada, text),
    findStep: async (hypothesis, id) => (await call(`/items/${hypothesis}`)).steps.find((step) => step.finding === id),
    /** Each way in which a program can make a step. */
    writers: [
      record,
      (fields) => mcp.call("record_finding", { stream, evidence: [evidence], ...fields }),
      async ({ text, ...meaning }) => {
        const { id } = await record({ text });
        return { id, ...(await call(`/items/${id}`, meaning)) };
      },
    ],
  };
}

test("a program's step joins its author's own hypothesis, and takes no time from its text", async (context) => {
  const { writers, findStep } = await startIncident(context);
  for (const write of writers) {
    const reply = await write({ text: DATED, meaning: "impact" });
    assert.equal((await findStep(reply.new_hypothesis ?? "H-2", reply.id)).at, undefined);
  }
});

test("the form has the same defaults", async (context) => {
  const { findStep, submitForm } = await startIncident(context);
  const { ids } = await submitForm(DATED);
  assert.equal((await findStep("H-2", ids[0])).at, undefined);
});

test("a trigger's time is converted from its zone, or left empty if the zone is unclear", async (context) => {
  const { record, findStep } = await startIncident(context);
  const inZones = (time, zones) => Object.fromEntries(zones.map((zone) => [`Deployed on 10 Sep 2026 at 05:59${zone}.`, time]));
  const expected = {
    ...inZones("05:59:00", ["", " UTC", " GMT", "Z", ", and CPU time rose", " for the first time", " - 3 pods restarted"]),
    ...inZones("03:59:00", [" UTC+2", " +0200", "+02:00", " +02:00", " (GMT+2)", " CEST"]),
    ...inZones("10:59:00", [" UTC-5", " UTC−5", " -0500"]),
    ...inZones(undefined, [" Berlin time", " berlin time", " (New York time) by a job", " Europe/Berlin", " Pacific", " IST", " MEZ", " local"]),
    ...inZones(undefined, [" UTC +2", " UTC + 2", " UTC+25", " +2", " p.m", "pm", " our time, by a job", " by a job (CEST)", "-06:00", "–06:00"]),
    "Deployed at 2026-09-10T05:59:00.250-02:00.": "07:59:00.250",
    "Deployed at 2026-09-10T05:59:00.250Z.": "05:59:00.250",
    "Response time rose at 2026-09-10 05:59.": "05:59:00",
    "In UTC+2, the deploy ran at 2026-09-10 05:59.": undefined,
  };
  const stored = {};
  for (const text of Object.keys(expected)) {
    const { id, new_hypothesis: hypothesis } = await record({ text, meaning: "trigger", hypothesis: `Case ${Object.keys(stored).length}` });
    stored[text] = (await findStep(hypothesis, id)).at?.replace(/^2026-09-10T(.*)Z$/, "$1");
  }
  assert.deepEqual(stored, expected);
});
