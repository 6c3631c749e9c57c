// What a returning coordinator reads. In the three-day incident, the handovers are on 12 December at 18:00 and on 13 December at 02:03.
// The status of 23:20 says "healthy", A-10 is done at 00:50, and N-10 reports a relapse at 01:50.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { readParts } from "../support/room.mjs";

const BUNDLE = fileURLToPath(new URL("../samples/inputs/three-day-incident.json", import.meta.url));
const RETURN = "2026-12-13T02:00:00Z";

const OVERTAKEN = "Out of date: “Forced an election to move leadership off dir-1” was done since";

const server = await startPrometheusRoom((_, response) => response.writeHead(503).end());
after(() => server.stop());
execFileSync(process.env.INQUEST_BIN, ["import", BUNDLE, "--data", server.data]);

async function readPage(path) {
  const [main] = (await (await server.ada.get(path)).text()).match(/<main.*<\/main>/s);
  return main.replaceAll(/<\/?(a|b|strong|s|del|time)\b[^>]*>|<!>/g, "").replaceAll(/<[^>]*>/g, " ").replaceAll(/\s+/g, " ");
}
const readIncident = (page, at) => readPage(`/i/service-directory-is-slow${page}?at=${at}`);
const readFirstPart = async (at) => (await readIncident("/brief", at)).match(/(Service directory is slow.*?) Description /)[1];

test("the brief starts with the relapse, above the status that it overtook", async () => {
  const text = await readFirstPart(RETURN);
  assert.match(text, new RegExp(`Latest note by [^,]+, (9|10) min ago .*slow again right now.*keep dir-1 and dir-2 from leading.*Status by [^,]+, 2 h (39|40) min ago ${OVERTAKEN}`));
  assert.match(text, new RegExp(`Next step by [^,]+, [^.]* ago ${OVERTAKEN}`));
});

test("its first part shows or names all news of the shift in 300 words", async () => {
  const text = await readFirstPart(RETURN);
  const [, news] = text.split("Since the handover on 12 Dec 18:00");
  assert.match(news, /Forced an election.*Some voters write.*Retracted: Every voter is healthy.*Switched push updates off.*8 earlier actions/);
  for (const id of ["H-9", "H-10", "R-8", "N-9", "Q-12", "Q-13"]) assert.ok(news.includes(id), id);
  assert.doesNotMatch(news, /A-8|N-8|R-7/);
  assert.ok(text.split(" ").length <= 300, text);
});

test("whoever has just taken over still reads about the shift before", async () => {
  assert.match(await readFirstPart("2026-12-13T02:10:00Z"), /Since the handover on 12 Dec 18:00/);
  assert.match(await readFirstPart("2026-12-13T12:00:00Z"), /Since the handover on 13 Dec 02:03/);
  assert.match(await readFirstPart("2026-12-11T06:00:00Z"), /Since the incident was opened/);
});

test("the brief's timeline has the attempts that failed", async () => {
  assert.match(await readIncident("/brief", RETURN), /Timeline .*\bA-3\b.*\bA-6\b.* Open questions/);
});

test("a status is current until something happens that it did not foresee", async () => {
  assert.doesNotMatch(await readFirstPart("2026-12-13T00:10:00Z"), /Out of date/);
  const warnings = (await readFirstPart("2026-12-13T00:30:00Z")).match(/Out of date: .*? since/g);
  assert.equal(warnings.length, 1);
  assert.match(warnings[0], /“Every voter is healthy[^”]*” was retracted/);
});

for (const [name, page] of Object.entries({ overview: "", wall: "/wall" })) {
  test(`the ${name} dates and flags the status`, async () => {
    assert.match(await readIncident(page, RETURN), new RegExp(`Status ${OVERTAKEN}.*? Written by [^,]+, 2 h (39|40) min ago`));
  });

  test(`the ${name} charts the newest run, with its time`, async () => {
    // E-96 ends at 00:27, and F-84 reads "about 2.0 s" from it. The first run ends at 666 ms.
    const text = await readIncident(page, "2026-12-13T00:30:00Z");
    assert.match(text, /\b(1\.9\d|2(\.0\d)?) s latest/);
    assert.match(text, /As of 13 Dec 00:27/);
  });
}

test("the wall dates a figure, and says when the incident has moved on since", async () => {
  const readFigure = async (query) => readParts(await (await server.ada.get(`/i/service-directory-is-slow/wall${query}`)).text(), "now-value");
  assert.match(await readFigure(`?at=${RETURN}`), /As of 13 Dec \d\d:\d\d$/);
  assert.match(await readFigure(""), /As of [^,]*, before it was resolved$/);
});

test("open follow-ups past their day are counted, and REST gives their owners and dates", async () => {
  const send = (endpoint, fields) => server.ada.send(endpoint, { slug: server.slug, ...fields });
  const anHourAgo = new Date(Date.now() - 3_600_000).toISOString();
  for (const due of ["2020-01-01", "2020-01-02", "2020-01-03", anHourAgo, "2099-01-01", ""]) {
    await send("record-follow-up", { text: "Add an alert", owner: "Platform", due, ticket: "https://tickets.example/1" });
  }
  await send("close-follow-up", { follow_up: "U-2", done: "true", why: "It was added." });
  assert.match(await readPage("/"), /Under test SEV 2 Investigating 2 overdue follow-ups/);
  assert.match(await readPage(`/i/${server.slug}/U-1`), /Due 1 Jan 2020 · Overdue/);

  const { call } = restClient(server.address, createToken(server.data, "Laptop", { user: "Ada" }), `/incidents/${server.slug}`);
  const [{ owner, due_at, ticket }] = (await call("/items?kind=follow_up")).items;
  assert.deepEqual([owner, due_at, ticket], ["Platform", "2020-01-01T00:00:00Z", "https://tickets.example/1"]);
});
