// What management and customers get of links and internal names.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { DEFAULT_APPENDICES } from "../support/forms.mjs";
import { openIncident } from "../support/operator.mjs";
import { startPrometheusRoom } from "../browser/stub.mjs";

const server = await startPrometheusRoom((_, response) => response.writeHead(404).end());
after(() => server.stop());

async function start() {
  const slug = await openIncident(server.ada, "Late orders", { "sources[0]": "prometheus", streams: "", solo: "on" });
  return {
    send: (endpoint, fields) => server.ada.send(endpoint, { slug, ...fields }),
    read: async (profile, format = "md") => (await server.ada.get(`/i/${slug}/post-mortem.${format}?profile=${profile}`)).text(),
  };
}

test("no version for customers is published without a text", async () => {
  const { send } = await start();
  async function assertRefused() {
    await assert.rejects(send("publish-version", { profile: "customer", why: "Ready.", appendices: "" }), /409.*no text has been accepted/);
  }
  await assertRefused();
  await send("accept-for-customers", { title: "Late orders", text: "## What happened\n\n## When" });
  await assertRefused();
  await send("accept-for-customers", { title: "Late orders", text: "## What happened\nOrders were late." });
  await send("publish-version", { profile: "customer", appendices: DEFAULT_APPENDICES });
});

test("customers get no address that starts with www", async () => {
  const { send, read } = await start();
  const text = [
    "## On www.heading.corp",
    "See www.grafana.corp/d/1, (WWW.Wiki.corp/a?b=c) and `curl www.api.corp`.",
    "[www.label.corp](https://target.corp) and <www.angle.corp> and *www.bold.corp/E-1/@ops*",
    "Awww.That hurt, as did the www.",
  ].join("\n\n");
  await send("accept-for-customers", { title: "Outage of www.title.corp", text });
  for (const format of ["md", "html"]) assert.doesNotMatch(await read("customer", format), /\.corp|\/d\/1|b=c|@ops/i);
  const report = await read("customer", "html");
  assert.ok(report.includes("See (link removed), ((link removed)) and"), report);
  assert.ok(report.includes("Awww.That hurt, as did the www."), report);
});

test("an alias ignores letter case, and the name's own spelling comes first", async () => {
  const { send, read } = await start();
  for (const [name, alias] of [["broker-a", "a server"], ["zürich", "a site"], ["Rex", "a team"], ["REX", "a tool"]]) await send("set-alias", { name, alias });
  const text = "Broker-a and BROKER-A in ZÜRICH failed, unlike broker-ab. Then Rex ran REX.";
  await send("write-impact", { text });
  await send("accept-for-customers", { title: "Late orders", text });
  for (const profile of ["management", "customer"]) {
    assert.match(await read(profile), /a server and a server in a site failed, unlike broker-ab\. Then a team ran a tool\./);
  }
});

test("a link whose URL has an aliased name is removed, and says so", async () => {
  const { send, read } = await start();
  await send("set-alias", { name: "pub-prod-7", alias: "a server" });
  await send("record-follow-up", { text: "Bound the queue.", ticket: "https://tickets.example/new?host=pub-prod-7" });
  await send("record-follow-up", { text: "Add an alert.", ticket: "https://tickets.example/42" });
  await send("write-impact", { text: "Orders failed, as https://logs.example/PUB-PROD-7/errors shows." });
  const report = await read("management");
  assert.match(report, /Bound the queue\..*Ticket \(link removed\)/);
  assert.match(report, /as \(link removed\) shows/);
  assert.deepEqual(report.match(/https:[^>)\s]*/g), ["https://tickets.example/42"]);
  assert.match(await read("internal"), /host=pub-prod-7/);
});
