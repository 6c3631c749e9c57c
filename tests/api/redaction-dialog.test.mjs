// Without JavaScript, a redaction lists what it erases before it does, and no form that was open brings its text back.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, test } from "node:test";
import { createToken } from "../support/agents.mjs";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { openCase } from "./proof.mjs";
import { DEFAULT_APPENDICES, confirmRedaction } from "../support/forms.mjs";

const stream = "prometheus";
const SECRET = "Zq9xvLm4K7pw";
const values = Array.from({ length: 31 }, (_, minute) => [Date.parse("2026-09-10T13:00:00Z") / 1000 + 60 * minute, minute < 20 ? "3" : "4200"]);
const answer = JSON.stringify({ status: "success", data: { resultType: "matrix", result: [{ metric: { tenant: "acme" }, values }] } });
const server = await startPrometheusRoom((_, response) => response.setHeader("content-type", "application/json").end(answer));
after(() => server.stop());
const token = createToken(server.data, "Script", { user: "Ada" });

const decode = (html) => html.replaceAll("&quot;", '"').replaceAll("&amp;", "&");

/** Reads the form of a page whose action matches `endpoint`, and returns a function that posts it as a browser without JavaScript does. */
async function openForm(path, endpoint) {
  const page = await (await server.ada.get(path)).text();
  const [, action, content] = page.match(new RegExp(`<form[^>]*action="(/rpc/(?:${endpoint})(?:\\?[^"]*)?)"(.*?)</form>`, "s"));
  const readAttribute = (tag, name) => decode(tag.match(new RegExp(` ${name}="([^"]*)"`))?.[1] ?? "");
  const hidden = content.match(/<input[^>]*type="hidden"[^>]*>/g).map((tag) => [readAttribute(tag, "name"), readAttribute(tag, "value")]);
  return (fields) =>
    fetch(server.address + decode(action), {
      method: "POST",
      redirect: "manual",
      headers: { cookie: server.ada.cookie, accept: "text/html", "sec-fetch-site": "same-origin", referer: server.address + path },
      body: new URLSearchParams({ ...Object.fromEntries(hidden), command_id: randomUUID(), ...fields }),
    });
}

test("the dialog of one result erases nothing until it has listed all that it erases", async () => {
  const { slug, call } = await openCase(server, token, stream);
  const window = { from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:30:00Z", step: "60s" };
  await call("/queries", { stream, query: "queue_length", ...window });
  await call("/queries", { stream, query: "unrelated", ...window });
  await call("/calculations", { stream, sql: "SELECT max(value) FROM E_1" });
  await call("/findings", { stream, text: "The queue grew.", evidence: ["E-1"] });
  await server.ada.send("publish-version", { slug, profile: "internal", appendices: DEFAULT_APPENDICES });
  const listKept = async () => {
    const headers = { cookie: server.ada.cookie };
    const responses = await Promise.all([1, 2, 3].map((number) => fetch(`${server.address}/i/${slug}/E-${number}/raw`, { headers })));
    return responses.flatMap(({ ok }, index) => (ok ? [`E-${index + 1}`] : []));
  };
  async function confirm(path) {
    const response = await (await openForm(path, "confirm-redaction"))({ why: "Personal data." });
    const { pathname, search } = new URL(response.headers.get("location"), server.address);
    return pathname + search;
  }

  const listing = await confirm(`/i/${slug}?dialog=redact&item=E-1`);
  assert.deepEqual(await listKept(), ["E-1", "E-2", "E-3"]);
  const [message] = (await (await server.ada.get(listing)).text()).match(/Nothing was erased yet[^<]*/);
  assert.deepEqual(message.match(/[EF]-\d|version \d/g), ["E-1", "E-3", "F-1", "version 1"]);
  await confirm(listing);
  assert.deepEqual(await listKept(), ["E-2"]);
});

for (const [name, path, endpoint, fields] of [
  ["a section", "/post-mortem?edit=summary", "save-report-section", { text: `The key ${SECRET} leaked twice.` }],
  ["an edit of a note", "?dialog=edit-note&item=N-1", "revise-paragraph", { text: `The key ${SECRET} leaked twice.` }],
  ["the incident's details", "?dialog=edit-incident", "edit-incident", { title: "Leak", description: SECRET }],
  ["a new note", "", "write-paragraph", { text: `Rotate ${SECRET}.` }],
  ["a query", `/s/${stream}`, "run-query", { language: "promql", text: `up{key="${SECRET}"}`, from: "now-1h", to: "now" }],
]) {
  test(`the form of ${name} is refused after a redaction, and returns its text`, async () => {
    const { slug } = await openCase(server, token, stream);
    const send = (endpoint, fields) => server.ada.send(endpoint, { slug, ...fields });
    await send("write-paragraph", { text: `The key ${SECRET} leaked.` });
    await send("edit-report", { edit: JSON.stringify({ write: { section: "summary", text: `The key ${SECRET} leaked.` } }) });
    const post = await openForm(`/i/${slug}${path}`, endpoint);
    await confirmRedaction(send, { text: SECRET, why: "A key." });
    const response = await post(fields);
    assert.equal(response.status, 409);
    assert.match(await response.text(), new RegExp(`text was redacted while this form was open.*${SECRET}`, "s"));
    assert.ok(!(await (await server.ada.get(`/i/${slug}/post-mortem.json`)).text()).includes(SECRET));

    const fresh = await (await openForm(`/i/${slug}${path}`, endpoint))(JSON.parse(JSON.stringify(fields).replaceAll(SECRET, "K1")));
    assert.doesNotMatch(fresh.headers.get("location"), /__err=[^&]/);
  });
}

test("a save whose base is older than a redaction is refused", async () => {
  const { slug } = await openCase(server, token, stream);
  const { seq } = await server.ada.send("write-impact", { slug, text: `The key ${SECRET} leaked.` });
  await confirmRedaction(server.ada.send, { slug, text: SECRET, why: "A key." });
  await assert.rejects(server.ada.send(`write-impact?base=${seq}`, { slug, text: `The key ${SECRET} leaked twice.` }), /409.*redacted/);
});
