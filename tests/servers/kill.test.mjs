// After kill -9, every acknowledged write is there, and so is every query that reached its source.
// INQUEST_KILL_ROUNDS sets the number of kills. The default is one of each kind.

import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { PASSWORD, describeSource, loadState, openSoloIncident } from "../support/cluster.mjs";
import { desk, signIn } from "../browser/desk.mjs";
import { inquest, scratchFolder } from "../support/operator.mjs";
import { startSource } from "../browser/stub.mjs";
import { startServer } from "../browser/support.mjs";

const ROUNDS = Number(process.env.INQUEST_KILL_ROUNDS ?? 2);
/** Keeps the work per round constant. */
const ROUNDS_PER_INCIDENT = 20;

/** The response to a query that is a number. Every third is too large for a row of the database. */
function buildResponse(query) {
  const padding = " ".repeat(Number(query) % 3 === 0 ? 40_000 : 0);
  return `{"status":"success",${padding}"data":{"resultType":"scalar","result":[1789045200,"${query}"]}}`;
}

test(`${ROUNDS} kills lose no acknowledged write and no query that was sent`, { timeout: 60_000 + 20_000 * ROUNDS }, async (t) => {
  let server, onQuery, cookie;
  t.after(() => server?.stop());
  const source = await startSource((_, response, body) => {
    const query = new URLSearchParams(body).get("query");
    // Health checks ask for 1.
    if (Number(query) > 1) onQuery(query);
    response.writeHead(200, { "content-type": "application/json" }).end(buildResponse(query));
  });
  t.after(() => source.close());
  const data = await scratchFolder(t);
  await writeFile(join(data, "inquest.toml"), describeSource("metrics", source));
  assert.equal(inquest(["user", "add", "Ada", "--data", data], PASSWORD).status, 0);
  const token = createToken(data, "Script", { user: "Ada", budget: 1_000_000 });

  async function start() {
    server = await startServer(["serve", "--config", join(data, "inquest.toml")], { data });
    cookie ??= (await signIn(server.address, "Ada", PASSWORD)).cookie;
    return desk(server.address, cookie);
  }

  const incidents = [];
  let count = 1;
  for (let round = 0; round < ROUNDS; round += 1) {
    const ada = await start();
    if (round % ROUNDS_PER_INCIDENT === 0) {
      incidents.push({ slug: await openSoloIncident(ada, `Round ${round}`, "metrics"), texts: [], sent: [], answered: [] });
    }
    const { slug, texts, sent, answered } = incidents.at(-1);
    const api = restClient(server.address, token, `/incidents/${slug}`);

    // Rounds end after different numbers of writes: even ones at an acknowledgement, odd ones as a query arrives.
    let [remaining, isKilled] = [5 + ((round * 7) % 23), false];
    const killIfDue = (parity) => {
      if (remaining <= 0 && answered.length > 0 && round % 2 === parity) isKilled ||= process.kill(server.pid, "SIGKILL");
    };
    onQuery = (query) => {
      killIfDue(1);
      sent.push(query);
    };
    const writes = [
      async (text) => texts.push([(await ada.send("write-paragraph", { slug, text })).ids[0], text]),
      async (text) => texts.push([(await ada.send("add-paste-dated", { slug, stream: "metrics", title: text, text: text.repeat(200) })).ids[0], text]),
      async (query) => {
        const { id, outcome } = await api.call("/queries", { stream: "metrics", query });
        assert.equal(outcome, "value");
        answered.push([id, query]);
      },
    ];
    await Promise.all([...writes, writes[2]].map(async (write) => {
      while (!isKilled) {
        count += 1;
        await write(String(count)).catch((error) => assert.ok(isKilled, error));
        remaining -= 1;
        killIfDue(0);
      }
    }));
    await server.ended;
  }

  const ada = await start();
  for (const { slug, texts, sent, answered } of incidents) {
    const verified = inquest(["verify", slug, "--data", data]);
    assert.equal(verified.status, 0, verified.stdout + verified.stderr);
    const { paragraphs, evidence } = await loadState(ada, slug);
    const readText = (id) => paragraphs[id]?.versions[0].text ?? evidence[id]?.what.material.title;
    assert.deepEqual(texts.map(([id]) => [id, readText(id)]), texts);
    const recorded = new Set(Object.values(evidence).map(({ what }) => what.run?.query.ask.text));
    assert.deepEqual(sent.filter((query) => !recorded.has(query)), []);
    assert.ok(answered.length > 0);
    for (const [id, query] of answered) assert.equal(await (await ada.get(`/i/${slug}/${id}/raw`)).text(), buildResponse(query));
  }
});
