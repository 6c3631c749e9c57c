// Deleting an incident, and the stored size of each.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { queryFields, readCookie, retry } from "../support/cluster.mjs";
import { onPostgres } from "../support/database.mjs";
import { desk, post } from "./desk.mjs";
import { createJoinLink } from "../support/forms.mjs";
import { databaseContains, inquest, openIncident, runSql, upload } from "../support/operator.mjs";
import { sample, startPrometheusRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";

let server;
before(async () => {
  const answer = await sample("prometheus3/range.json");
  server = await startPrometheusRoom((_, response) => response.writeHead(200, { "content-type": "application/json" }).end(answer));
  assert.equal(run(["user", "promote", "Ada"]).status, 0);
});
after(() => server?.stop());

const run = (args, input) => inquest([...args, "--data", server.data], input);
const remove = (client, slug, confirmation = slug) => client.send("delete-incident", { slug, confirmation });
const read = async (client, path) => (await client.get(path)).text();
const findLedger = (slug) => runSql(server.data, `select ledger_id from ledgers where slug = '${slug}'`);
const countRows = (table, ledger) => Number(runSql(server.data, `select count(*) from ${table} where ledger_id = '${ledger}'`));
const hasBlobs = (ledger) => (onPostgres ? countRows("blobs", ledger) > 0 : existsSync(join(server.data, "bodies", ledger)));

test("a deletion leaves nothing of the incident but its audit entries, and spares the others", async () => {
  const { ada, address, data } = server;
  const [slug, other] = [await openIncident(ada, "Quokka outage", { "sources[0]": "prometheus", solo: "on" }), await openIncident(ada, "Kept")];
  for (const one of [slug, other]) assert.equal(await upload(address, one, { cookie: ada.cookie }), 201);
  await ada.send("write-paragraph", { slug, text: "The quokka is down." });
  await ada.run(slug, queryFields("prometheus", "up"));
  await ada.send("upload-token", { slug, stream: "files" });
  const link = await createJoinLink(ada.send, { slug, role: "reader", hours: "1" });
  const guest = desk(address, readCookie(await post(address, undefined, "join", { secret: link.address.split("/").pop(), name: "Guest quokka" })));
  const agent = restClient(address, createToken(data, "Agent quokka", { incident: slug, stream: "files" }));
  const ledger = findLedger(slug);
  const tables = ["ledgers", "events", "commands", "summaries", "previews", "links", "uploads", "tokens", onPostgres ? "blobs" : "small_blobs"];
  await retry("a row in every table", () => countRows("previews", ledger) > 0 && tables.every((table) => countRows(table, ledger) > 0));
  const live = await ada.get(`/i/${slug}/live`);
  assert.ok(hasBlobs(ledger));
  assert.notDeepEqual(JSON.parse(await read(ada, "/rpc/search?text=quokka")).hits, []);

  await remove(ada, slug);
  assert.deepEqual(tables.filter((table) => countRows(table, ledger) > 0), []);
  assert.equal(hasBlobs(ledger), false);
  for (const text of ["quokka", "Quokka"]) assert.equal(await databaseContains(data, text), false, text);
  assert.match(await live.text(), /event: reload/);
  await assert.rejects(ada.get(`/i/${slug}/state`), /404/);
  await assert.rejects(guest.get("/rpc/incident-listing"), /401/);
  assert.equal((await agent.send("/incidents")).status, 401);
  assert.deepEqual(JSON.parse(await read(ada, "/rpc/search?text=quokka")).hits, []);

  const entries = JSON.parse(await read(ada, "/rpc/audit-log")).entries.filter(({ detail }) => detail.includes(ledger));
  assert.deepEqual([entries[0].action, entries[0].actor], ["Incident deleted", "Ada"]);
  assert.ok(entries.some(({ action }) => action === "Invite link created"));
  assert.equal(await read(ada, `/i/${other}/E-1/raw`), "a thread dump");
  assert.equal(run(["backup", join(data, "backup.tar")]).status, 0);
});

test("a deletion needs the slug again, and an administrator's sign-in", async () => {
  const slug = await openIncident(server.ben, "Confirm me");
  await assert.rejects(remove(server.ben, slug), /403/);
  for (const wrong of ["", "yes", server.slug]) {
    await assert.rejects(remove(server.ada, slug, wrong), /422.*confirmation differs/);
    assert.match(run(["incident", "delete", slug], `${wrong}\n`).stderr, /confirmation differs/);
  }
  await server.ben.get(`/i/${slug}/state`);
  assert.equal(run(["incident", "delete", slug], `${slug}\n`).status, 0);
  await assert.rejects(server.ben.get(`/i/${slug}/state`), /404/);
  assert.match(run(["incident", "delete", slug, "--confirm", slug]).stderr, /no such incident/);
  assert.equal(run(["incident", "delete", "_house", "--confirm", "_house"]).status, 1);
});

test("an administrator learns nothing of a private incident or its deletion without being a member", async () => {
  const slug = await openIncident(server.ben, "Payroll");
  await server.ben.send("set-visibility", { slug, private: true });
  const observe = async () => [await read(server.ada, "/rpc/stored-incidents"), await read(server.ada, "/rpc/audit-log")];
  const [ledger, seen] = [findLedger(slug), await observe()];
  assert.doesNotMatch(seen.join(), /payroll/i);
  const [hidden, missing] = await Promise.all([slug, "no-such-incident"].map((one) => remove(server.ada, one).catch(String)));
  assert.match(hidden, /404/);
  assert.equal(hidden, missing);

  assert.equal(run(["incident", "delete", slug, "--confirm", slug]).status, 0);
  assert.deepEqual(await observe(), seen);
  run(["user", "promote", "Ben"]);
  assert.ok((await read(server.ben, "/rpc/audit-log")).includes(ledger));
  run(["user", "demote", "Ben"]);
});

test("deleting an incident lifts its pause of a source", async () => {
  const slug = await openIncident(server.ada, "Pauses", { "sources[0]": "prometheus" });
  await server.ada.send("set-source-mode", { slug, source: "prometheus", mode: "paused", why: "Load." });
  const query = () => server.ada.run(server.slug, queryFields("prometheus", "up"));
  await assert.rejects(query(), /paused/);
  assert.equal(run(["incident", "delete", slug, "--confirm", slug]).status, 0);
  await query();
});

test("an earlier export of a deleted incident can be imported, and its events are protected again", async () => {
  const [slug, file] = [await openIncident(server.ada, "Archived"), join(server.data, "archived.json")];
  await upload(server.address, slug, { cookie: server.ada.cookie });
  await writeFile(file, await read(server.ada, `/i/${slug}/post-mortem.json`));
  await server.ada.send("write-paragraph", { slug, text: "Written after the export." });
  assert.equal(run(["incident", "delete", slug, "--confirm", slug]).status, 0);
  assert.equal(run(["import", file]).status, 0);
  await retry("the server to drop its copy", async () => !(await read(server.ada, `/i/${slug}/state`)).includes("after the export"));
  assert.equal(await read(server.ada, `/i/${slug}/E-1/raw`), "a thread dump");
  assert.throws(() => runSql(server.data, `delete from events where ledger_id = '${findLedger(slug)}'`), /events are never/);
  await remove(server.ada, slug);
});

test("the stored size counts compressed evidence", async () => {
  const slug = await openIncident(server.ada, "Sized");
  // Hexadecimal digits compress to a little over half, and the repeated line to almost nothing.
  for (const body of [randomBytes(2_000_000).toString("hex"), "the same line\n".repeat(500_000)]) {
    const response = await fetch(`${server.address}/i/${slug}/s/files/upload?name=file.txt`, { method: "PUT", headers: { cookie: server.ada.cookie }, body });
    assert.ok(response.ok);
  }
  assert.match(run(["incident", "list"]).stdout, /^sized +everyone +2\.[0-3]\d? MB {2}Sized$/m);
  assert.match(await read(server.ada, "/admin/storage"), /Sized.*?2\.[0-3]\d? MB/s);
});

test("without JavaScript, the Storage page deletes an incident", async (t) => {
  const [slug, browser] = [await openIncident(server.ada, "Plain form"), await launchBrowser()];
  t.after(() => browser.close());
  const context = await browser.newContext({ javaScriptEnabled: false });
  await server.enter(context, server.ada);
  const page = await context.newPage();
  await page.goto(`${server.address}/admin/storage`);
  await page.getByRole("link", { name: "Delete Plain form" }).click();
  await page.getByLabel(`Type ${slug} to confirm`).fill(slug);
  await page.getByRole("button", { name: "Delete incident" }).click();
  await page.getByRole("dialog").waitFor({ state: "detached" });
  await assert.rejects(server.ada.get(`/i/${slug}/state`), /404/);
});

test("in a browser, the Storage page deletes an incident once its slug is typed", async (t) => {
  const [slug, browser] = [await openIncident(server.ada, "False alarm"), await launchBrowser()];
  t.after(() => browser.close());
  const { page } = await server.open(browser, server.ada, "/admin/storage");
  const link = page.getByRole("link", { name: "Delete False alarm" });
  await link.press("Enter");
  const field = page.getByLabel(`Type ${slug} to confirm`);
  await field.fill("yes");
  await field.press("Enter");
  await page.getByText("the confirmation differs").waitFor();
  assert.deepEqual(await findBarriers(page), []);
  await field.fill(slug);
  await field.press("Enter");
  await link.waitFor({ state: "detached" });
});
