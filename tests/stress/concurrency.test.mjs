// Pages that are rendered at the same time do not disturb each other. INQUEST_PAGE_LOADS sets the number of loads.

import assert from "node:assert/strict";
import { once } from "node:events";
import { get } from "node:http";
import process from "node:process";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { openIncident, runConcurrently, startIdleServer, upload } from "../support/load.mjs";

const LOADS = Number(process.env.INQUEST_PAGE_LOADS ?? 1_000);
const CLIENTS = 32;
const LOADS_PER_WRITE = 25;

test(`${LOADS} page loads from ${CLIENTS} clients during writes all succeed`, async (t) => {
  const server = await startIdleServer();
  t.after(() => server.stop());
  const { slug } = server;
  const other = await openIncident(server, "Another");
  await upload(server, "note.txt", "The broker is slow.");
  const pages = [
    [`/i/${slug}`, "Overview · Under test"],
    [`/i/${slug}/E-1`, "E-1 · Under test"],
    [`/i/${slug}/hypotheses`, "Hypotheses · Under test"],
    [`/i/${other}/s/people`, "people · Another"],
    [`/i/${other}/brief`, "Another"],
    ["/", "Incidents"],
    ["/search?q=note", "Search"],
  ];

  async function load([path, title], { cookie }) {
    // Much cheaper than `fetch`, which would compete with the server for the processor.
    const [response] = await once(get(server.address + path, { headers: { cookie } }), "response");
    const html = await text(response);
    assert.equal(response.statusCode, 200, path);
    assert.ok(html.includes(`${title} · Inquest</title>`), `${path} has its own title`);
    assert.ok(html.includes("</main>") && html.includes("</html>"), `${path} is complete`);
  }

  let started = 0;
  await runConcurrently(CLIENTS, async (client) => {
    while (started < LOADS) {
      const number = started++;
      // This write replaces the previous one, so the pages do not grow.
      if (number % LOADS_PER_WRITE === 0) await server.ada.send("set-update-due", { slug, at: `now+${number + 1}m` });
      await load(pages[number % pages.length], client % 2 ? server.ada : server.ben);
    }
  });
});
