// Secrets in places that are easy to overlook: unusual notations, the labels of charts, and packed files.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { deflateRawSync, gzipSync } from "node:zlib";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { createToken } from "../support/agents.mjs";
import { openCase } from "./proof.mjs";
import { importWithEvent } from "../support/bundles.mjs";
import { confirmRedaction } from "../support/forms.mjs";

const stream = "prometheus";
const SECRET = "zqxjkv9";
const [FROM, DONE, TO] = ["13:10", "13:20", "13:30"].map((time) => `2026-09-10T${time}:00Z`);

const server = await startPrometheusRoom((request, response, body) => {
  const params = body ? new URLSearchParams(body) : new URL(request.url, "http://stub").searchParams;
  const [start, end] = ["start", "end"].map((name) => Number(params.get(name)) || Date.parse(params.get(name)) / 1000);
  const step = parseFloat(params.get("step"));
  const times = Array.from({ length: (end - start) / step + 1 }, (_, index) => start + index * step);
  const values = times.map((time) => [time, time < Date.parse(DONE) / 1000 ? "4200" : "3"]);
  const result = ["a", "b"].map((host) => ({ metric: { addr: `redis://app:${SECRET}@${host}`, password: SECRET + host }, values }));
  response.setHeader("content-type", "application/json").end(JSON.stringify({ status: "success", data: { resultType: "matrix", result } }));
});
after(() => server.stop());
const token = createToken(server.data, "Script", { user: "Ada" });

/** Checks that no export has the secret, and returns the internal one as HTML. */
async function checkExports(slug) {
  const read = async (format, profile) => (await server.ada.get(`/i/${slug}/post-mortem.${format}?profile=${profile}&appendices=findings,evidence,actions,timeline`)).text();
  for (const profile of ["internal", "management"]) {
    for (const format of ["html", "tar"]) assert.equal((await read(format, profile)).match(/.{0,80}zqx.{0,80}/)?.[0], undefined);
  }
  return read("html", "internal");
}

for (const form of [`DB_PASSWORD=k(${SECRET}`, `postgres://app:a/${SECRET}@db`, `{"password"=>"${SECRET}"}`, `<password>${SECRET}</password>`, `Uid=app;Pwd=${SECRET};`]) {
  test(`a proof masks ${form}`, async () => {
    const { upload, prove } = await openCase(server, token, stream);
    const proof = await prove("The login failed (E-1:1).", await upload(`${FROM} ERROR no login with ${form} today\n`));
    assert.match(proof, /no login with .*\[masked\].* today/);
    assert.ok(!proof.includes(SECRET), proof);
  });
}

test("the chart of a claim masks its labels", async () => {
  const { slug, call, prove } = await openCase(server, token, stream);
  const { id } = await call("/queries", { stream, query: "queue_length", from: FROM, to: TO, step: "60s" });
  await prove("The queue was long.", id);
  await call(`/items/${id}`, { pinned: true });
  assert.match(await checkExports(slug), /figure-plot.*redis:\/\/app:\[masked\]@a/);
});

test("the verdict and the chart of an action mask their labels", async () => {
  const { slug, call } = await openCase(server, token, stream);
  await call("/actions", { text: "Restart the cache", done_at: DONE, expected_effect: { stream, query: "queue_length", direction: "down" } });
  assert.match(await checkExports(slug), /The metric for .*redis:\/\/app:\[masked\]@/);
  // In a stored measurement of results that a person chose, each series is compared with itself, and the chart names it.
  const { state } = await (await server.ada.get(`/i/${slug}/state`)).json();
  const { text: query, step_secs: step } = state.actions["A-1"].expects[1].ask;
  const run = async (from, to) => (await call("/queries", { stream, query, from, to, step: `${step}s` })).id;
  async function measure(from, to, value) {
    const whole = { evidence: await run(from, to), points: 10, low: value, median: value, high: value };
    const names = ["a", "b"].map((host) => `{addr="redis://app:${SECRET}@${host}",password="${SECRET}${host}"}`);
    return { ...whole, series: Object.fromEntries(names.map((name) => [name, whole])) };
  }
  const measured = { action: "A-1", before: await measure(FROM, DONE, "4200"), after: await measure(DONE, TO, "3") };
  assert.match(await checkExports(await importWithEvent(server, slug, "effect.measured", measured)), /figure-effect.*redis:\/\/app:\[masked\]@/);
});

test("a redaction, its preview and its refusal list the files that could not be searched", async () => {
  const { slug, paste } = await openCase(server, token, stream);
  async function upload(body, name = "app.log") {
    const url = `${server.address}/api/v1/incidents/${slug}/streams/${stream}/files?name=${name}`;
    return (await (await fetch(url, { method: "POST", headers: { authorization: `Bearer ${token}` }, body })).json()).id;
  }
  const packed = deflateRawSync(`password ${SECRET}\n`.repeat(20));
  const unsearched = [
    await upload(Buffer.concat([Buffer.from("PK\x03\x04"), packed]), "misnamed.log"),
    await upload("%PDF-1.7\n1 0 obj\n", "report.pdf"),
    await upload(gzipSync("A line\n".repeat(100_000)).subarray(0, -20), "cut.log.gz"),
  ];
  await upload(gzipSync("A line\n"), "whole.log.gz");
  await upload("Another line\n");
  const send = (endpoint, fields) => server.ada.send(endpoint, { slug, text: SECRET, ...fields });
  await assert.rejects(send("look-for-text"), /may remain in E-1, E-2, E-3\./);
  await paste(`It is ${SECRET}.`);
  assert.deepEqual((await send("look-for-text")).unsearched, unsearched);
  assert.deepEqual((await confirmRedaction(send, { evidence: "E-1", why: "A password." })).unsearched, ["E-2", "E-3"]);
});
