// Ada coordinates while Max and Lena each investigate a stream, through the forms and the pages that the server renders.
// tests/browser/three-people.test.mjs follows a longer story in three browsers.

import assert from "node:assert/strict";
import { test } from "node:test";
import { loadState, queryFields, readCookie, readUntil } from "../support/cluster.mjs";
import { desk, post } from "../browser/desk.mjs";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";
import { openIncident } from "../support/operator.mjs";

const QUESTION = "Did the gateway restart?";
const MISTAKE = "The gateway restarted.";
const CAUSE = "The connection pool is exhausted.";
const CONCLUSION = "A leak exhausted the connection pool.";

test("three people get from a question to a report, past a wrong claim", async (context) => {
  const answer = await sample("prometheus3/range.json");
  const { ada, address, stop } = await startPrometheusRoom((_, response) => response.writeHead(200, { "content-type": "application/json" }).end(answer));
  context.after(stop);
  const slug = await openIncident(ada, "Slow checkout", { "sources[0]": "prometheus" });
  const send = (person, endpoint, fields) => person.send(endpoint, { slug, ...fields });
  await send(ada, "open-stream", { name: "Database", source: "prometheus" });

  async function invite(name, stream) {
    const { links } = await send(ada, "invite", { role: "investigator", hours: "1", "streams[0]": stream });
    const joined = await post(address, undefined, "join", { secret: links[0].link.address.split("/").pop(), name });
    return { ...desk(address, readCookie(joined)), stream };
  }
  const [max, lena] = [await invite("Max", "prometheus"), await invite("Lena", "database")];
  async function record(person, text, fields) {
    const { id } = await person.run(slug, queryFields(person.stream, "up"));
    await send(person, "record-finding-with-meaning", { stream: person.stream, text, evidence: id, ...fields });
  }
  /** The names of those whose inbox has the text. */
  async function listRecipients(text) {
    const names = [];
    for (const [name, person] of Object.entries({ ada, max, lena })) {
      const page = await (await person.get(`/i/${slug}/people?dialog=inbox`)).text();
      if (page.match(/<dialog.*?<\/dialog>/s)[0].includes(text)) names.push(name);
    }
    return names;
  }

  // Only its owner gets a stream's question, and may query for it. The answer goes to the one who asked.
  await send(ada, "ask-question", { stream: max.stream, text: QUESTION });
  assert.deepEqual(await listRecipients(QUESTION), ["max"]);
  for (const other of [ada, lena]) await assert.rejects(other.run(slug, queryFields(max.stream, "up")), /403/);
  await record(max, MISTAKE, { question: "Q-1" });
  assert.deepEqual(await listRecipients(MISTAKE), ["ada"]);

  // A colleague's evidence refutes the answer, and open pages hear of the retraction.
  await record(lena, CAUSE, { "meaning[kind]": "cause" });
  const live = await lena.get(`/i/${slug}/live?after=${(await loadState(lena, slug)).seq}`);
  await send(max, "retract-and-rule-out", { claim: "F-1", killed_by: "E-2", why: "It was another host.", believed: "" });
  await readUntil(live, /It was another host\./);
  assert.deepEqual(await listRecipients("It was another host."), ["ada", "lena"]);

  // The conclusion reaches both investigators and the report.
  await send(ada, "mark-root-cause", { hypothesis: "H-1", conclusion: CONCLUSION });
  assert.deepEqual(await listRecipients(CONCLUSION), ["max", "lena"]);
  const report = await (await ada.get(`/i/${slug}/post-mortem.md`)).text();
  for (const text of [CONCLUSION, CAUSE, `~~${MISTAKE}~~`]) assert.ok(report.includes(text), `${text}\n${report}`);
  assert.ok(!report.replaceAll(`~~${MISTAKE}~~`, "").includes(MISTAKE), report);
});
