// The numbers in typed sections of the post-mortem are checked, marked and listed as open points.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { openCase } from "./proof.mjs";
import { importWithPart } from "../support/bundles.mjs";
import { DEFAULT_APPENDICES } from "../support/forms.mjs";

const stream = "prometheus";
const WRONG = "rating-02 logged 53 errors";
const RIGHT = "rating-02 logged 35 errors";
const MARKED = /rating-02 logged 53 \(?differs from the cited evidence/i;

const server = await startPrometheusRoom((_, response) => response.writeHead(404).end());
after(() => server.stop());
const token = createToken(server.data, "Script", { user: "Ada" });

/** E-1 has the errors of three hosts, and E-2 the length of a queue. */
async function openReport() {
  const { slug, call } = await openCase(server, token, stream);
  for (const text of ["host,errors\nshipment-01,53\nshipment-02,52\nrating-02,35\n", "queue,messages\nmail,48213\n"]) {
    await server.ada.send("add-paste-dated", { slug, stream, title: "Output", text });
  }
  return { call, ...connect(slug) };
}

function connect(slug) {
  const send = (endpoint, fields) => server.ada.send(endpoint, { slug, ...fields });
  const edit = (change) => send("edit-report", { edit: JSON.stringify(change) });
  const download = async (path) => (await server.ada.get(`/i/${slug}/${path}`)).text();
  const read = async (query = "", format = "md") => (await download(`post-mortem.${format}?${query}`)).replaceAll(/<[^>]*>|[*\\]/g, "");
  return {
    slug, send, edit, read,
    write: (section, text) => edit({ write: { section, text } }),
    readPoints: async () => (await read()).split(/^## Appendix: open points/im)[1] ?? "",
  };
}

for (const [where, section, text] of [
  ["a sentence", "summary", `Größe: ${WRONG} (E-1).`],
  ["a key figure", "key-figures", `Worst host | ${WRONG} (E-1)`],
  ["a caption", "summary", `Größe.\n\n![${WRONG}](E-1)`],
  ["a figure's own sentence", "summary", `![Größe; ${WRONG}](E-1?sentence=own)`],
  ["the sentence after a figure", "what-happened", `![Größe](E-1)\n\n${WRONG}.`],
]) {
  test(`a wrong number in ${where} is marked in every export, until it is corrected`, async () => {
    const { write, read, send } = await openReport();
    await write(section, text);
    await send("publish-version", { profile: "internal", appendices: DEFAULT_APPENDICES });
    for (const query of ["profile=internal", "profile=management", "version=1"]) {
      for (const format of ["md", "html", "tar"]) assert.match(await read(query, format), MARKED, `${query} as ${format}`);
    }
    await write(section, text.replace(WRONG, RIGHT));
    assert.doesNotMatch(await read(), /differs? from/);
  });
}

test("a number that only an agent typed says so beside the claim", async () => {
  const { slug, write, read } = await openReport();
  const agent = restClient(server.address, createToken(server.data, "Agent", { incident: slug, stream }), `/incidents/${slug}`);
  const { id } = await agent.call("/evidence", { title: "Heap", text: "class,instances\nRateCard,731942\n" });
  await write("summary", `RateCard has 731,942 instances (${id}).`);
  for (const profile of ["internal", "management"]) assert.match(await read(`profile=${profile}`), /RateCard has 731,942.*not verified/);
});

test("the hints and the open points check a caption only against its figure, and never an option", async () => {
  const { send, write, readPoints } = await openReport();
  const text = 'The mail queue had 48,213 messages (E-2).\n\n![The mail queue had 48,213 messages](E-1:2-3,4 "after 4000 ms")';
  const [numbers] = await send("check-numbers", { "claims[0][text]": text });
  assert.deepEqual(numbers.map(({ offset, status }) => [offset, status]), [[text.indexOf("48,"), "found"], [text.lastIndexOf("48,"), "not_found"]]);
  await write("summary", `The mail queue had 48,213 messages (E-2).\n\n![${WRONG}](E-1 "after 4000 ms")`);
  assert.match(await readPoints(), /"Summary" has numbers that differ from its evidence: 53\.$/m);
});

test("an unchanged section is checked again when its finding cites other evidence", async () => {
  const { call, send, write, read } = await openReport();
  await call("/findings", { stream, text: "Hosts failed.", evidence: ["E-2"] });
  await write("summary", `${WRONG} (F-1).`);
  assert.doesNotMatch(await read(), MARKED);
  await send("amend-finding", { finding: "F-1", text: "Hosts failed (E-1).", why: "slip" });
  assert.match(await read(), MARKED);
});

test("a wrong number in the reasoning of a step is marked", async () => {
  const { call, send, write, read } = await openReport();
  await call("/findings", { stream, text: "Hosts failed.", evidence: ["E-1"], meaning: "cause", hypothesis: "Something broke." });
  await send("complete-finding", { finding: "F-1", reasoning: `${WRONG}.`, ruled_out: "", could_not_check: "" });
  await write("summary", "Hosts failed.");
  assert.match(await read(), MARKED);
});

test("a typed section has open points until it is removed", async () => {
  const { write, edit, readPoints } = await openReport();
  await write("background", "Yesterday we had 705 hosts.");
  assert.match(await readPoints(), /"How this normally works" says "yesterday"/);
  await edit({ include: { section: "background", is_included: false } });
  assert.doesNotMatch(await readPoints(), /yesterday|numbers/);
});

test("a text that an author has replaced has no open points until it is restored", async () => {
  const { send, write, edit, readPoints } = await openReport();
  await send("write-impact", { text: `It broke yesterday. Then ${WRONG} (E-1).` });
  await write("impact", "Ratings failed.");
  assert.doesNotMatch(await readPoints(), /yesterday|numbers/);
  await edit({ restore: { section: "impact" } });
  assert.match(await readPoints(), /The impact .*53.*yesterday/);
});

test("of the sections in one older text, only the replaced one loses its open points", async () => {
  const { slug } = await openReport();
  const { write, readPoints } = connect(await importWithPart(server, slug, "what_happened", "It broke yesterday.\n\n## Plans\nWe repair it tomorrow."));
  await write("own-section-1", "It is repaired.");
  assert.deepEqual((await readPoints()).match(/yesterday|tomorrow/g), ["yesterday"]);
});
