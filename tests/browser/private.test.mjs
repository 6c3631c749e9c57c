// Private incidents, seen from outside. doors.test.mjs and api-roles.test.mjs cover the routes that address one.

import assert from "node:assert/strict";
import { readFile, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { connectHttp, createToken, restClient } from "../support/agents.mjs";
import { desk, post, until } from "./desk.mjs";
import { confirmRedaction, createJoinLink, pasteEntries } from "../support/forms.mjs";
import { inquest, openIncident, upload } from "../support/operator.mjs";
import { addOutsiders, describeResponse } from "../support/outsiders.mjs";
import { sample, startRoom, startSource } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { chooseFromMenu, dialog, submitDialog } from "./ui.mjs";

let server, stub, otto, root, ids;
const api = {};
const messages = [];
// A stressed source gets no health checks, whose times would differ between two page loads.
const configure = () => `[[source]]\nname = "metrics"\nkind = "prometheus"\nurl = "${stub.address}"\npolicy = { stressed = true }\n`;

before(async () => {
  stub = await startSource(async (request, response, body) => {
    if (request.url === "/hook") messages.push(body);
    response.writeHead(200, { "content-type": "application/json" }).end(await sample("prometheus3/range.json"));
  });
  server = await startRoom(`[webhook]\nurl = "${stub.address}/hook"\n${configure()}`, "metrics");
  ({ otto, root } = await addOutsiders(server));
  for (const user of ["Ada", "Otto", "Root"]) api[user] = restClient(server.address, createToken(server.data, "Script", { user }));
  ids = Object.fromEntries((await (await otto.get("/rpc/colleagues")).json()).map(({ name, id }) => [name, id]));
});
after(async () => {
  await server?.stop();
  stub?.close();
});

const openPrivate = async (title) => (await api.Ada.call("/incidents", { title, private: true, solo: true })).slug;
const setPrivate = (slug, value) => server.ada.send("set-visibility", { slug, private: value });
const canRead = (client, slug) => client.get(`/i/${slug}/state`).then(() => true, ({ message }) => (assert.match(message, /: 404 /), false));
const invite = async (slug) => (await createJoinLink(server.ada.send, { slug, role: "reader", hours: "1" })).address.split("/").pop();

/** Every page, route and reading server function, addressed to the public incident where it takes one. */
async function listPaths() {
  const read = async (folder) => {
    const url = new URL(`../../${folder}/`, import.meta.url);
    const files = (await readdir(url, { recursive: true })).filter((name) => name.endsWith(".rs"));
    return Promise.all(files.map((name) => readFile(new URL(name, url), "utf8")));
  };
  const code = [await read("app/src"), await read("server/src/http")].join();
  const find = (pattern) => [...code.matchAll(pattern)].map(([, name]) => name);
  const query = `slug=${server.slug}&stream=metrics`;
  const routes = find(/(?:\.route|path!)\(\s*"([^"]+)"/g).map((route) => route.replace(/\{slug\}|:slug/, server.slug));
  return {
    pages: routes.filter((route) => !/[:{]/.test(route)).map((route) => `${route}?q=payroll`),
    functions: find(/endpoint = "([a-z-]+)",\s*input = GetUrl/g).flatMap((name) => ["payroll", "E-1"].map((text) => `/rpc/${name}?${query}&text=${text}`)),
  };
}

async function load({ cookie }, paths) {
  const responses = {};
  for (const path of paths) {
    responses[path] = await describeResponse(await fetch(`${server.address}${path}`, { headers: { cookie }, redirect: "manual" }));
  }
  return responses;
}

test("a private incident changes no list, count, search result or admin page of an outsider", async (context) => {
  await server.ada.send("write-paragraph", { slug: server.slug, text: "A long public remark that mentions the payroll just once." });
  const agent = await connectHttp(server.address, createToken(server.data, "Reader", { incident: server.slug, role: "reader" }));
  const lasting = await connectHttp(server.address, createToken(server.data, "Lasting", { user: "Root", agent: true }));
  context.after(() => Promise.all([agent.client.close(), lasting.client.close()]));
  const { pages, functions } = await listPaths();
  assert.ok(pages.includes("/metrics?q=payroll") && functions.some((path) => path.startsWith("/rpc/search?")));
  // The list of past alerts changes by itself while its source is read.
  const steady = functions.filter((path) => !path.startsWith("/rpc/past-alerts?"));
  const observe = async () => [
    await load(otto, steady),
    await load(root, steady),
    await api.Root.call("/incidents?limit=1"),
    await api.Otto.call(`/incidents/${server.slug}/search?text=payroll`),
    await agent.call("search", { text: "payroll" }),
    await lasting.call("list_incidents"),
    await lasting.call("list_incidents", { text: "payroll" }),
    await lasting.refuse("search", { text: "payroll" }),
    await lasting.client.listResources(),
  ];
  const earlier = await observe();

  const slug = await openPrivate("Zebra payroll");
  const send = (endpoint, fields) => server.ada.send(endpoint, { slug, ...fields });
  await server.ada.run(slug, { stream: "metrics", language: "promql", text: "zebra", from: "", to: "", step: "" });
  // More matches than a search reads from the index.
  for (let batch = 0; batch < 5; batch++) {
    await pasteEntries(send, { day: "2026-09-10", text: Array.from({ length: 90 }, (_, index) => `13:05 Zebra payroll ${batch}-${index}`).join("\n") });
  }
  await send("set-role", { member: ids.Ben, role: "reader" });
  const { info } = await send("connect-agent", { name: "Zebra agent", role: "reader", hours: "1", query_budget: "1" });
  await send("revoke-token", { id: info.id });
  await confirmRedaction(send, { text: "payroll 4-89", why: "Zebra." });
  assert.ok((await post(server.address, undefined, "join", { secret: await invite(slug), name: "Zebra guest" })).ok);
  await (await server.ada.get(`/i/${slug}/post-mortem.md`)).text();
  assert.deepEqual(await observe(), earlier);

  await send("set-source-mode", { source: "metrics", mode: "paused", why: "Zebra load." });
  const findTraces = async (client) => {
    const responses = Object.entries(await load(client, [...pages, ...functions]));
    return responses.filter(([, text]) => /zebra/i.test(text) || text.includes(slug)).map(([path]) => path.split("?")[0]);
  };
  assert.deepEqual([await findTraces(otto), await findTraces(root)], [[], []]);
  let live = "";
  for await (const text of (await otto.get(`/i/${server.slug}/live`)).body.pipeThrough(new TextDecoderStream())) {
    if ((live += text).includes("event: warning")) break;
  }
  assert.match(live, /Ada/);
  assert.doesNotMatch(live, /zebra/i);
  const seenByMember = await findTraces(server.ben);
  for (const path of ["/", "/search", "/rpc/incident-listing", "/rpc/source-restriction"]) assert.ok(seenByMember.includes(path), path);
  await root.send("lift-restrictions", { source: "metrics" });
  assert.equal(await canRead(root, slug), false);
  assert.equal(await openIncident(otto, "Zebra payroll"), "zebra-payroll");
});

test("webhooks neither announce a private incident nor find it", async () => {
  const slug = await openPrivate("Okapi");
  await server.ada.send("change-state", { slug, state: "mitigated", why: "Okapi." });
  const group = { version: "4", groupKey: "disk", alerts: [{ status: "firing", labels: { alertname: "DiskFull" }, startsAt: "2026-09-10T13:00:00Z" }] };
  const { incident } = await api.Ada.call("/webhooks/alertmanager", group);
  await until("the later, public notification", () => messages.some((text) => text.includes("DiskFull")));
  assert.doesNotMatch(messages.join(), /Okapi/);
  await setPrivate(incident, true);
  assert.equal((await api.Ada.call("/webhooks/alertmanager", group)).incident, incident);
  assert.equal((await api.Otto.call("/webhooks/alertmanager", group)).opened, true);
});

test("live streams end with the loss of access and deliver nothing after it", async () => {
  const slug = await openIncident(server.ada, "Live");
  await server.ben.send("write-paragraph", { slug, text: "Public." });
  const [outsider, member] = [await otto.get(`/i/${slug}/live`), await server.ben.get(`/i/${slug}/live`)];
  await setPrivate(slug, true);
  await server.ada.send("write-paragraph", { slug, text: "For members." });
  assert.doesNotMatch(await outsider.text(), /For members|visibility/);
  let [received, removal] = [""];
  for await (const text of member.body.pipeThrough(new TextDecoderStream())) {
    received += text;
    if (removal || !received.includes("For members")) continue;
    removal = await server.ada.send("remove-member-with-streams", { slug, member: ids.Ben });
    await server.ada.send("write-paragraph", { slug, text: "Without Ben." });
  }
  assert.ok(removal);
  assert.doesNotMatch(received, /Without Ben/);
});

test("guests who joined stay, earlier links and outsiders' tokens stop, and a new link admits", async () => {
  const slug = await openIncident(server.ada, "Links");
  const follow = (secret, cookie) => post(server.address, cookie, "join", { secret, name: "Gus" });
  const early = await invite(slug);
  const guest = desk(server.address, (await follow(early)).headers.getSetCookie()[0].split(";")[0]);
  const issue = async (client) => ({ authorization: (await client.send("upload-token", { slug, stream: "files" })).curl.match(/Bearer [^']+/)[0] });
  const tokens = [await issue(server.ada), await issue(otto)];
  await setPrivate(slug, true);
  assert.ok(await canRead(guest, slug));
  assert.deepEqual(await Promise.all(tokens.map((headers) => upload(server.address, slug, headers))), [201, 404]);
  const preview = (secret) => post(server.address, undefined, "preview-invitation", { secret });
  for (const request of [follow, preview, (secret) => follow(secret, otto.cookie)]) {
    assert.equal(await describeResponse(await request(early)), await describeResponse(await request("unknown")));
  }
  const late = await invite(slug);
  await follow(late, otto.cookie);
  assert.ok(await canRead(otto, slug));
  await assert.rejects(otto.send("write-paragraph", { slug, text: "Hello." }), /403/);
  await server.ada.send("remove-member-with-streams", { slug, member: ids.Otto });
  await follow(late, otto.cookie);
  assert.equal(await canRead(otto, slug), false);
});

test("an imported incident stays private until the command line gives it a coordinator", async (context) => {
  const slug = await openIncident(server.ada, "Moved");
  await setPrivate(slug, true);
  const other = await startRoom(configure(), "metrics");
  context.after(() => other.stop());
  const bundle = join(other.data, "bundle.json");
  await writeFile(bundle, await (await server.ada.get(`/i/${slug}/post-mortem.json`)).text());
  const run = (...args) => inquest([...args, "--data", other.data]);
  assert.equal(run("import", bundle).status, 0);
  assert.equal(await canRead(other.ben, slug), false);
  assert.match(run("incident", "list").stdout, /moved +private/);
  assert.match(run("incident", "recover", slug, "--to", "Nobody").stderr, /no account has this name/);
  assert.equal(run("incident", "recover", slug, "--to", "Ben").status, 0);
  assert.equal(await canRead(other.ada, slug), false);
  assert.match(await (await other.ben.get(`/i/${slug}/timeline`)).text(), /Ben took over coordination/);
});

test("the coordinator creates a private incident, adds a member and opens it to everyone", async (context) => {
  const browser = await launchBrowser();
  context.after(() => browser.close());
  const { page, complaints } = await server.open(browser, server.ada, "/new");
  await page.getByLabel("Title", { exact: true }).fill("Leaked keys");
  await page.getByLabel("Private").check();
  await page.getByRole("button", { name: "Create incident" }).click();
  const badge = page.getByText("Private", { exact: true });
  await badge.waitFor();
  const slug = new URL(page.url()).pathname.split("/")[2];
  assert.equal(await canRead(server.ben, slug), false);

  await page.getByRole("link", { name: "People", exact: true }).first().click();
  await chooseFromMenu(page, "Invite", "Add a person");
  await dialog(page).getByRole("combobox").selectOption({ label: "Ben" });
  await submitDialog(dialog(page), "Add person");
  assert.deepEqual([await canRead(server.ben, slug), await canRead(otto, slug)], [true, false]);
  assert.deepEqual(await findBarriers(page), []);
  for (const [change, state] of [["Make visible", "hidden"], ["Make private", "visible"]]) {
    await page.getByRole("link", { name: change }).click();
    await submitDialog(dialog(page), change);
    await badge.waitFor({ state });
    assert.equal(await canRead(otto, slug), state === "hidden");
  }
  assert.deepEqual(complaints, []);
});
