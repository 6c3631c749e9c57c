// Evidence that a person or an agent supplied, and numbers that the evidence does not bear out, on pages, over REST and in exports.

import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { inquest, scratchFolder } from "../support/operator.mjs";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";

/** In this recording, broker-1 leads 154 partitions. */
const RECORDING = { file: "prometheus2/02-leadercount-one-down.json", time: 1796072577 };
const BY_AGENT = "supplied by the agent Scout, unverified";

const server = await startPrometheusRoom(async (_, response) => {
  response.writeHead(200, { "content-type": "application/json" }).end(await sample(RECORDING.file));
});
after(() => server.stop());
const { slug, ada } = server;
const stream = "prometheus";
const connect = (name, flags) => restClient(server.address, createToken(server.data, name, flags), `/incidents/${slug}`);
const [person, agent] = [connect("Laptop", { user: "Ada" }), connect("Scout", { incident: slug, stream })];

const readPage = async (path) => (await ada.get(`/i/${slug}${path}`)).text();
const exportAs = (profile, rest = "format=markdown") => person.call(`/exports/post-mortem?audience=${profile}&${rest}`);
const findSection = (markdown, heading) => markdown.split(/^## /m).find((section) => heading.test(section.split("\n")[0])) ?? assert.fail(markdown);
const assertIncludes = (text, expected) => assert.ok(text.includes(expected), `no "${expected}" in:\n${text}`);
const record = (text, evidence, more) => agent.call("/findings", { text, evidence: [evidence], ...more });

const window = { from: String(RECORDING.time - 60), to: String(RECORDING.time), step: "instant" };
const { id: fetched } = await agent.call("/queries", { query: "kafka_server_replicamanager_leadercount", ...window });
const { id: typed } = await agent.call("/evidence", { title: "Heap histogram", text: "1: 731942 46844288 com.example.RateCard" });
const { id: typedFile } = await agent.call("/evidence", { title: "Counts", file_name: "counts.csv", text: "host,cards\na,400\nb,517\n" });
const { ids: [pasted] } = await ada.send("add-paste-dated", { slug, stream, title: "Console", text: "restart count 17", question: "", taken_at: "" });
const { id: calculated } = await agent.call("/calculations", { sql: `SELECT sum(cards) AS cards FROM ${typedFile.replace("-", "_")}` });

const cause = await record("The cache holds 731942 rate cards.", typed, { meaning: "cause", hypothesis: "The cache never evicts." });
const hypothesis = cause.new_hypothesis;
await record("broker-1 leads 154 partitions.", fetched, { meaning: "supports", hypothesis });
await record("broker-1 has 911 leaders.", fetched, { meaning: "effect", hypothesis });
const unlinked = await record("broker-3 leads 411 partitions.", fetched);
await person.call("/note", { text: `See ${pasted} and ${fetched}.` });
const impact = `The cache holds 731942 rate cards (${cause.id}). broker-1 has 911 leaders (${fetched}). It restarted (${pasted}).`;
await ada.send("write-impact", { slug, text: impact });

test("an item says who supplied it, and fetched evidence says nothing", async () => {
  const read = (path) => Promise.all([fetched, typed, typedFile, pasted].map(async (id) => (await agent.call(`${path}/${id}`)).provenance));
  const expected = [undefined, "Supplied by the agent Scout, unverified", "Supplied by the agent Scout, unverified", "Supplied by Ada"];
  assert.deepEqual(await read("/items"), expected);
  assert.deepEqual(await read("/evidence"), expected);
});

test("a calculation and a finding keep the supplier of their evidence", async () => {
  for (const path of [`/evidence/${calculated}`, `/items/${calculated}`, `/items/${cause.id}`]) {
    assert.equal((await agent.call(path)).provenance, `From data ${BY_AGENT}`, path);
  }
  const { findings } = await agent.call("/briefing");
  assert.deepEqual(findings.latest.filter(({ provenance }) => provenance).map(({ id }) => id), [cause.id]);
});

test("a file that an agent sends to an upload URL is the agent's", async () => {
  const { url } = await agent.call("/upload-urls", { file_name: "gc.log" });
  const { pathname, search } = new URL(url);
  const reply = await (await fetch(`${server.address}${pathname}${search}`, { method: "PUT", body: "Pause Full 8012ms\n" })).text();
  const [id] = reply.split(/\s/);
  const bundle = await person.call("/exports/bundle");
  assert.equal((await agent.call(`/items/${id}`)).provenance, "Supplied by the agent Scout, unverified");
  assert.deepEqual(JSON.parse(bundle.records.at(-1).body).value, { supplier: "agent", delivery: "uploaded" });
});

test("pages name the supplier on the evidence, under a step and on each citation", async () => {
  for (const path of [`/${typed}`, `/${cause.id}`, "/steps/H-1"]) {
    assert.match(await readPage(path), /class="status caution warning">(<[^>]*>)*Supplied by the agent Scout, unverified/, path);
  }
  for (const path of [`/${calculated}`, ""]) {
    assert.match(await readPage(path), /class="status caution warning">(<[^>]*>)*From data supplied by the agent Scout/, path);
  }
  const findChip = async (id) => (await readPage("/N-1")).match(new RegExp(`<a [^>]*data-item="${id}"[^>]*>`))[0];
  assert.match(await findChip(pasted), /title="Supplied by Ada"/);
  assert.doesNotMatch(await findChip(fetched), /title=/);
});

test("the post-mortem gives the supplier's role, and the working documents give the name", async () => {
  const postMortem = await exportAs("internal");
  assert.match(findSection(postMortem, /^How it/), /\*\*Heap histogram\*\*.*Pasted by an agent.*Reported, not verified/);
  assertIncludes(findSection(postMortem, /^Impact/), "(from an agent, not verified)");
  const evidence = findSection(postMortem, /^Appendix: evidence$/);
  assert.match(evidence, new RegExp(`Pasted by (the coordinator|an investigator).*\\| ${pasted} \\|`));
  assert.doesNotMatch(evidence, new RegExp(`(Pasted|Reported).*\\| ${fetched} \\|`));
  assertIncludes(await exportAs("internal", "format=html"), "Pasted by an agent");
  assertIncludes(await person.call("/exports/note"), `${pasted} supplied by Ada`);
  for (const text of [await person.call(`/exports/findings/${stream}`), await readPage("/brief")]) assertIncludes(text, BY_AGENT);
});

test("management learns that an agent supplied the data, but no name", async () => {
  const text = await exportAs("management");
  assertIncludes(text, "(from data supplied by an agent, not verified)");
  assert.doesNotMatch(text, /Scout|Ada/);
});

test("only linked findings are proof of the cause, and the others are in the appendix", async () => {
  const postMortem = await exportAs("internal");
  const proof = findSection(postMortem, /^How it/);
  assertIncludes(proof, "broker-1 has 911");
  assert.doesNotMatch(proof, /broker-3 leads/);
  assert.match(findSection(postMortem, /^Appendix: other findings$/), new RegExp(`\\| ${unlinked.id} \\| broker-3 leads`));
});

test("a contradicted number is marked where it stands, in every format and in the preview", async () => {
  const marked = /has (911 (\*\*|<b>)?\(differs from the cited evidence\)|<u>911<\/u> <span[^>]*>Differs from the cited evidence)/;
  const texts = [exportAs("internal"), exportAs("internal", "format=html"), exportAs("management")];
  texts.push(person.call(`/exports/findings/${stream}`), readPage("/post-mortem"), readPage("/post-mortem?for=management"), readPage("/brief"));
  for (const text of await Promise.all(texts)) {
    assert.match(text, marked);
    assert.doesNotMatch(text, /154 (\*\*|<b>)?\((differs|reported)|<u>154/);
  }
});

test("a number that only an agent typed is called not verified once", async () => {
  for (const profile of ["internal", "management"]) {
    assert.match(findSection(await exportAs(profile), /^Impact/), /holds 731942 rate cards[^.]*an agent, not verified\)/);
  }
});

test("text that an agent typed in another stream is not a second source", async () => {
  await person.call("/streams", { name: "Dumps" });
  const other = connect("Helper", { incident: slug, stream: "dumps" });
  const { id: echo } = await other.call("/evidence", { title: "Leaders", text: "broker-1 is a leader" });
  const { id } = await agent.call("/findings", { text: "broker-1 is a leader.", evidence: [fetched, echo] });
  const file = await person.call(`/exports/findings/${stream}`);
  assertIncludes(file, id);
  assert.doesNotMatch(file.slice(file.indexOf(id)), /Draws on 2 sources/);
});

test("a bundle keeps that an agent supplied the evidence, although it has no names", async (context) => {
  const data = await scratchFolder(context);
  const file = join(data, "bundle.json");
  await writeFile(file, JSON.stringify(await person.call("/exports/bundle")));
  assert.equal(inquest(["import", file, "--data", data]).status, 0);
  const { stdout } = inquest(["export", slug, "--data", data]);
  assert.match(stdout, new RegExp(`Reported, not verified.*Pasted by an agent.*\\| ${typed} \\|`));
  assert.match(stdout, new RegExp(`Pasted by (the coordinator|an investigator).*\\| ${pasted} \\|`));
});
