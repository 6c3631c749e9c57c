// The watch: one query in the head of every page, read again and again, and honest where it could not be read.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { sample, startRoom, startSource } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { chooseFromMenu } from "./ui.mjs";

let browser;
let source;
let room;
let fails = false;
before(async () => {
  browser = await launchBrowser();
  source = await startSource(async (request, response) => {
    if (fails) return response.writeHead(503, { "content-type": "text/plain" }).end("over capacity");
    const name = request.url.includes("buildinfo") ? "buildinfo" : "range";
    response.writeHead(200, { "content-type": "application/json" }).end(await sample(`prometheus3/${name}.json`));
  });
  const table = (name, more) => `[[source]]\nname = "${name}"\nkind = "prometheus"\nurl = "${source.address}"\n${more}`;
  room = await startRoom(table("prometheus", "") + table("fragile", "[source.policy]\nstressed = true\n"), "prometheus");
});
after(async () => {
  await browser?.close();
  await room?.stop();
  source?.close();
});

const query = { stream: "prometheus", language: "promql", text: "up", from: "2026-09-10 13:00", to: "2026-09-10 13:10", step: "60" };

test("a run is pinned by a button, read at once, and seen by others; readings mint no id", async () => {
  await room.ada.run(room.slug, query);
  const reader = await room.open(browser, room.ben, `/i/${room.slug}`);
  const { context, page, complaints } = await room.open(browser, room.ada, `/i/${room.slug}/E-1`);
  await chooseFromMenu(page, "Actions for E-1", "Watch");
  await page.getByRole("button", { name: "Watch", exact: true }).click();
  const watch = reader.page.getByRole("group", { name: "Watch", exact: true });
  await watch.getByText(/ ago$/).waitFor();
  await watch.getByRole("link", { name: /up/ }).waitFor();
  await reader.page.getByRole("region", { name: "Key chart" }).getByText("Live, not stored as evidence").waitFor();
  assert.deepEqual(await findBarriers(page), []);
  const { state } = await (await room.ada.get(`/i/${room.slug}/state`)).json();
  assert.deepEqual([Object.keys(state.evidence), state.watch.evidence, state.watch.readings.length > 0], [["E-1"], "E-1", true]);
  await context.close();
  await reader.context.close();
  assert.deepEqual(complaints, []);
});

test("a source that fails does not look like a number", async () => {
  fails = true;
  await room.ada.send("pin-watch", { slug: room.slug, evidence: "E-1", every_secs: "15" });
  const { context, page } = await room.open(browser, room.ada, `/i/${room.slug}`);
  const watch = page.getByRole("group", { name: "Watch", exact: true });
  await watch.getByText("Query failed").waitFor();
  fails = false;
  await chooseFromMenu(watch, "Watch actions", "Stop watching");
  await watch.waitFor({ state: "detached" });
  await context.close();
});

test("a stressed source is not watched", async () => {
  await room.ada.send("open-stream", { slug: room.slug, name: "Fragile", source: "fragile" });
  const { state } = await (await room.ada.get(`/i/${room.slug}/state`)).json();
  await room.ada.send("own-stream", { slug: room.slug, stream: "fragile", owner: state.incident.coordinator });
  await room.ada.run(room.slug, { ...query, stream: "fragile" });
  await assert.rejects(room.ada.send("pin-watch", { slug: room.slug, evidence: "E-2", every_secs: "60" }), /under stress/);
});
