// The version for customers, and published versions of this release and of earlier ones.

import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { createToken, restClient } from "../support/agents.mjs";
import { DEFAULT_APPENDICES } from "../support/forms.mjs";
import { readFixture, succeed, unpackFixture } from "../support/released.mjs";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { openCase } from "./proof.mjs";

const WARNING = /nearly empty, because no text has been accepted/;

const server = await startPrometheusRoom((_, response) => response.writeHead(404).end());
after(() => server.stop());
const token = createToken(server.data, "Laptop", { user: "Ada" });

function connect(slug) {
  const download = (query, format = "md") => server.ada.get(`/i/${slug}/post-mortem.${format}?${query}`);
  return {
    slug,
    download,
    read: async (query, format) => (await download(query, format)).text(),
    send: (endpoint, fields) => server.ada.send(endpoint, { slug, ...fields }),
    preview: async (query) => (await (await server.ada.get(`/rpc/report-screen?slug=${slug}&is_preview=true&${query}`)).json()).view.preview,
  };
}

async function openIncident(title, onset = "2026-09-10 13:00") {
  const fields = { title, severity: "1", onset, description: "", labels: "", "sources[0]": "prometheus", streams: "", solo: "on" };
  return connect(await server.ada.send("start-incident", fields));
}

async function importBundle(slug, content) {
  const file = join(server.data, `${slug}.json`);
  await writeFile(file, content);
  succeed(["import", file, "--data", server.data]);
  return connect(slug);
}

/** The numbers from `first` to `last`. */
const range = (first, last) => Array.from({ length: last - first + 1 }, (_, index) => first + index);
/** The distinct numbers that the group of `pattern` matches, sorted. */
const findNumbers = (text, pattern) => [...new Set([...text.matchAll(pattern)].map((match) => Number(match[1])))].sort((a, b) => a - b);

test("the draft for customers has the impact, its times and the status, and nothing internal", async () => {
  const { send, preview } = await openIncident("rating-service is down");
  await send("write-impact", { text: "Half of all bookings failed." });
  await send("save-report-section", { section: "summary", text: "rating-02 ran out of memory." });
  await send("save-report-section", { section: "root-cause", text: "A cache grew without limit." });
  await send("save-follow-up", { "form[text]": "Limit the cache." });
  await send("save-entry", { text: "rating-02 is healthy", at: "2026-09-10 13:25", precision: "minute", entry_type: "recovery" });
  const readDraft = async () => (await preview("profile=customer")).customer_draft;
  assert.match((await readDraft()).text, /began on 10 Sep 2026 at 13:00 UTC\.\n\n## Current status\nAs of .*, we are investigating\.$/);

  await send("change-state", { state: "resolved", why: "" });
  assert.deepEqual(await readDraft(), {
    title: "Incident report",
    text: [
      "## What happened\nHalf of all bookings failed.",
      "## When\nThe problem began on 10 Sep 2026 at 13:00 UTC. It ended at 13:25 UTC.",
      "## Current status\nThe incident is resolved.",
    ].join("\n\n"),
  });
});

test("after a conclusion, the draft has the Impact step, and says only that the cause is known", async () => {
  const { slug, send, preview } = await openIncident("No confirmations");
  const api = restClient(server.address, token, `/incidents/${slug}`);
  await send("add-paste-dated", { stream: "prometheus", title: "Queue", text: "no consumer" });
  await api.call("/hypotheses", { text: "A certificate expired.", tests: [{ stream: "prometheus", refuted_if: "It is valid." }] });
  await api.call("/findings", { stream: "prometheus", text: "Confirmations were not sent.", evidence: ["E-1"], meaning: "impact", hypothesis: "H-1" });
  await api.call("/findings", { stream: "prometheus", text: "The broker refuses it.", evidence: ["E-1"], meaning: "supports", hypothesis: "H-1" });
  await send("mark-root-cause", { hypothesis: "H-1", conclusion: "A certificate expired." });
  const { text } = (await preview("profile=customer")).customer_draft;
  assert.match(text, /^## What happened\nConfirmations were not sent[^]*we have identified the cause\./);
  assert.doesNotMatch(text, /certificate|investigating/);
});

test("the draft invents no impact, start or end", async () => {
  const { send, preview } = await openIncident("Nothing is known", "");
  await send("change-state", { state: "mitigated", why: "" });
  const { text } = (await preview("profile=customer")).customer_draft;
  assert.match(text, /^## Current status\nAs of .*, the problem is mitigated, but not yet fully resolved\.$/);
  await send("change-state", { state: "resolved", why: "" });
  assert.match((await preview("profile=customer")).customer_draft.text, /^## When\nWe declared the incident resolved on [^.]* UTC\.\n/);
});

test("every script is warned until a text is accepted", async () => {
  const { slug, send, download } = await openIncident("Unaccepted");
  await send("write-impact", { text: "Orders were late." });
  const rest = restClient(server.address, token, `/incidents/${slug}`);
  async function exportEverywhere(profile) {
    const viaRest = await rest.send(`/exports/post-mortem?audience=${profile}`);
    const viaPage = await download(`profile=${profile}`);
    const viaCommand = succeed(["export", slug, "--data", server.data, "--profile", profile]);
    return [
      { text: viaRest.body, warning: viaRest.headers.get("inquest-warning") ?? "" },
      { text: await viaPage.text(), warning: viaPage.headers.get("inquest-warning") ?? "" },
      { text: viaCommand.stdout, warning: viaCommand.stderr },
    ];
  }
  for (const { text, warning } of await exportEverywhere("customer")) {
    assert.match(warning, WARNING);
    assert.doesNotMatch(text, /Orders|nearly empty/);
  }
  for (const { warning } of await exportEverywhere("management")) assert.doesNotMatch(warning, WARNING);

  await send("accept-for-customers", { title: "Late orders", text: "We are sorry." });
  for (const { text, warning } of await exportEverywhere("customer")) {
    assert.doesNotMatch(warning, WARNING);
    assert.match(text, /We are sorry\./);
  }
});

test("no file for customers has the severity or an internal name", async () => {
  const { send, download } = await openIncident("zeppelin-service is down");
  await send("accept-for-customers", { title: "Late orders", text: "We are sorry." });
  await send("publish-version", { profile: "customer", appendices: DEFAULT_APPENDICES });
  for (const [query, name] of [["profile=customer", "incident-report-2026-09-10"], ["version=1", "incident-report-2026-09-10-v1"]]) {
    for (const format of ["md", "html", "tar"]) {
      const file = await download(query, format);
      assert.equal(file.headers.get("content-disposition"), `attachment; filename="${name}.${format}"`);
      assert.doesNotMatch(await file.text(), /zeppelin|SEV \d|\bAda\b/);
    }
  }
});

test("each version keeps the appendices that it was published with", async () => {
  const { slug, send, read } = await openIncident("Appendices");
  await send("write-paragraph", { text: "Somebody blames the disks." });
  await send("publish-version", { profile: "internal", appendices: "note" });
  await send("publish-version", { profile: "internal", why: "Shorter.", appendices: "" });
  await send("publish-version", { profile: "internal", why: "Longer.", appendices: "note" });
  await send("publish-version", { profile: "internal", why: "From a script.", appendices: DEFAULT_APPENDICES });
  const hasNote = async (query) => (await read(query)).includes("blames the disks");
  assert.deepEqual(await Promise.all([1, 2, 3, 4].map((version) => hasNote(`version=${version}`))), [true, false, true, false]);
  assert.equal(await hasNote("version=1&appendices=findings,evidence,open-points"), false);

  const compare = async () => (await server.ada.get(`/rpc/since?slug=${slug}&version=3`)).text();
  assert.equal(await compare(), "[]");
  await send("write-paragraph", { text: "It was the network." });
  const changes = await compare();
  assert.match(changes, /It was the network/);
  assert.doesNotMatch(changes, /blames the disks/);
});

test("the changes since a version include its title and facts", async () => {
  const { slug, send } = await openIncident("Headers");
  const compare = async (version) => (await server.ada.get(`/rpc/since?slug=${slug}&version=${version}`)).json();
  const text = "Some orders were late.";
  await send("change-severity", { severity: "3", why: "" });
  await send("accept-for-customers", { title: "Late orders", text });
  await send("publish-version", { profile: "management", appendices: DEFAULT_APPENDICES });
  await send("publish-version", { profile: "customer", why: "Ready.", appendices: DEFAULT_APPENDICES });
  assert.deepEqual([await compare(1), await compare(2)], [[], []]);
  await send("change-severity", { severity: "1", why: "All orders." });
  await send("accept-for-customers", { title: "Lost orders", text });
  assert.deepEqual(await compare(1), [{ section: "Severity", was: "SEV 3", now: "SEV 1" }]);
  assert.deepEqual(await compare(2), [{ section: "Title", was: "Late orders", now: "Lost orders" }]);
});

test("a version that directly follows another has only its own number", async () => {
  const { send, read } = await openIncident("Twice");
  await send("publish-version", { profile: "management", appendices: DEFAULT_APPENDICES });
  await send("publish-version", { profile: "management", why: "Again.", appendices: DEFAULT_APPENDICES });
  assert.deepEqual((await read("version=2")).match(/Version \d/g), ["Version 2"]);
});

test("the page and a script are told of an ID that management cannot look up, until it is in brackets", async () => {
  const { send, preview, download } = await openIncident("Named");
  await send("add-action", { text: "Roll back" });
  const readWarnings = async (text) => {
    await send("write-impact", { text });
    return [(await preview("profile=management")).texts_to_reword, (await download("profile=management")).headers.has("inquest-warning")];
  };
  assert.deepEqual(await readWarnings("Orders wait for A-1."), [["A-1 in “Orders wait for A-1.”"], true]);
  assert.deepEqual(await readWarnings("Orders wait for the rollback (A-1)."), [[], false]);
});

test("the preview of an earlier time has the texts of that time", async () => {
  const { slug, send, preview } = await openIncident("Earlier");
  await send("write-impact", { text: "Orders are late." });
  const { state } = await (await server.ada.get(`/i/${slug}/state`)).json();
  await send("write-impact", { text: "Orders are lost." });
  assert.match((await preview(`at=${state.at}`)).html, /Orders are late/);
  assert.match((await preview("")).html, /Orders are lost/);
});

test("an internal version of release 0.1.0 still has all its appendices", async () => {
  const { read } = await importBundle("small-incident", readFixture("0.1.0/small-incident.bundle.json"));
  const text = await read("version=1");
  // A text from each section that the release exported.
  const expected = [
    "Version 1", "A lock was held", "Orders are late", "A lock is held", "The network drops", "Restart broker 1", "kubectl", "Add an alert", "Größe",
    "Alert fired twice", "Is the link clean?", "The disk is full", "It looked full", "It recurs", "These disagree", "The zeppelin broker is always up",
    "No blocked threads", "First note", "a80328ea8153", "ERROR stalled", "team: kafka",
  ];
  assert.deepEqual(expected.filter((part) => !text.includes(part)), []);

  assert.match(text, /\| E-1 \| `a80328ea8153` \| `1 to 7` \|/);
  assert.match(text, /\| E-14 \| `ed1699f5a507` \| `After A-1` \|/);
  assert.match(await read("version=1", "html"), /Result: 1 to 7/);
  assert.doesNotMatch(await read(""), /SHA-256|a80328ea8153/);
});

test("an internal version of an earlier release still has every cited line, and 60 lines of a pasted text", async () => {
  const bundle = gunzipSync(await readFile(new URL("../samples/versions/long-quotes.bundle.json.gz", import.meta.url)));
  const { send, read } = await importBundle("one-claim", bundle);
  // What the server that published it exported.
  for (const format of ["md", "html"]) {
    const text = await read("version=1", format);
    assert.deepEqual(findNumbers(text, /order (\d+) timed out/g), range(3, 14));
    assert.deepEqual(findNumbers(text, /limit_(\d+) = 4/g), range(5, 24));
    assert.deepEqual(findNumbers(text, /pool_(\d+)=full/g), range(1, 60));
    assert.deepEqual(findNumbers(text, /Caller (\d+) cannot pay/g), range(1, 15));
    assert.deepEqual(text.match(/queue_\w/g), ["queue_a", "queue_b", "queue_c", "queue_d"]);
    assert.equal(text.match(/pool_1=full/g).length, 1);
  }

  await send("publish-version", { profile: "internal", why: "Again.", appendices: DEFAULT_APPENDICES });
  const current = await read("version=2");
  assert.deepEqual(findNumbers(current, /order (\d+) timed out/g), range(3, 14));
  assert.deepEqual(findNumbers(current, /pool_(\d+)=full/g), range(1, 20));
});

test("a customer version of an earlier release still has its text and times", async (t) => {
  const data = await unpackFixture(t, "0.3.0/data");
  const file = join(data, "bundle.json");
  succeed(["export", "seat-maps-fail", "--data", data, "--format", "json", "--out", file]);
  const bundle = await readFile(file);
  const text = await (await importBundle("seat-maps-fail", bundle)).read("version=1");
  assert.match(text, /Seat maps loaded slowly[^]*Impact began[^]*Some seat maps loaded slowly or not at all\.[^]*We corrected the fault\./);
  assert.doesNotMatch(text, /no booking was lost|SEV \d/);
});

test("a script can choose the appendices", async () => {
  const { slug, send } = await openIncident("Chosen by a script");
  await send("write-impact", { text: "Orders were late today." });
  await send("write-paragraph", { text: "Somebody blames the disks." });
  const rest = restClient(server.address, token, `/incidents/${slug}/exports/post-mortem`);
  const usual = await rest.call("");
  assert.match(usual, /Appendix: open points/);
  assert.doesNotMatch(usual, /blames the disks/);
  assert.match(await rest.call("?appendices=evidence,note"), /blames the disks/);
  assert.doesNotMatch(await rest.call("?appendices="), /Appendix/);
  assert.doesNotMatch(await rest.call("?audience=management&appendices=note"), /blames the disks/);

  const refused = await rest.send("?appendices=notes");
  assert.equal(refused.status, 422);
  assert.match(refused.body.detail, /"notes" is not an appendix \(timeline, /);
});

test("the command line names an exporter only if it is given one", async () => {
  const { slug, send } = await openIncident("Exporter");
  // The exporter is named only below open points, such as a relative time.
  await send("write-impact", { text: "Orders were late today." });
  const exportWith = (...flags) => succeed(["export", slug, "--data", server.data, ...flags]).stdout;
  assert.doesNotMatch(exportWith(), /Exported by/);
  assert.match(exportWith("--by", "Ada"), /Exported by Ada\./);
});

test("the attachments have the start of a pasted text, unless a step shows that text", async () => {
  const { call, paste, prove } = await openCase(server, token, "prometheus");
  const pools = await paste(range(1, 30).map((number) => `pool_${number}=${number === 25 ? "exhausted" : "idle"}`).join("\n"));
  const settings = await paste(range(1, 30).map((number) => (number % 3 === 0 ? "" : `setting_${number}=on`)).join("\n"));
  assert.match(await prove("Only pool_25 is exhausted.", pools, settings), /pool_25=exhausted/);

  const report = await call("/exports/post-mortem");
  const attachments = report.split(/^## /m).find((section) => section.startsWith("Appendix: attachments"));
  assert.doesNotMatch(attachments, /pool_|…/);
  assert.match(attachments, /First 20 lines/);
  assert.deepEqual(findNumbers(attachments, /^ ?(\d+):/gm), range(1, 20));
});
