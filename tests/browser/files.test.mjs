// Uploading, analyzing and viewing files. Expected values are those of the recording's INDEX.md.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { gunzipSync, gzipSync } from "node:zlib";
import { createToken, restClient } from "../support/agents.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { startIdleServer, upload } from "../support/load.mjs";
import { openFromPalette } from "../support/navigation.mjs";
import { findBarriers, launchBrowser, startServer } from "./support.mjs";
import { chooseFromMenu, dialog, submitDialog } from "./ui.mjs";

let inquest, browser;
before(async () => {
  [inquest, browser] = await Promise.all([startIdleServer(), launchBrowser()]);
});
after(() => Promise.all([inquest?.stop(), browser?.close()]));

const load = (name) => readFile(new URL(`../samples/${name}`, import.meta.url));
const open = (path) => inquest.open(browser, inquest.ada, `/i/${inquest.slug}/${path}`);
const readState = async () => (await (await inquest.ada.get(`/i/${inquest.slug}/state`)).json()).state;
const query = async (name, params) => (await inquest.ada.get(`/rpc/${name}?${new URLSearchParams({ slug: inquest.slug, ...params })}`)).json();

async function importFile(timeline, body) {
  const headers = { cookie: inquest.ada.cookie, "sec-fetch-site": "same-origin" };
  return (await fetch(`${inquest.address}/i/${inquest.slug}/s/prometheus/upload?name=file&timeline=${timeline}`, { method: "PUT", headers, body })).text();
}

test("three dropped dumps become a cited finding in three actions", async () => {
  const { page, complaints } = await open("thread-dumps");
  const dumps = await Promise.all([3, 1, 2].map(async (number) => [number, [...(await load(`kafka-recording/dumps/hot-${number}-broker22.txt.gz`))]]));
  const dataTransfer = await page.evaluateHandle((dumps) => {
    const transfer = new DataTransfer();
    for (const [number, bytes] of dumps) transfer.items.add(new File([new Uint8Array(bytes)], `dump-${number}.gz`));
    return transfer;
  }, dumps);

  await page.getByText("Drop thread dumps").dispatchEvent("drop", { dataTransfer });
  await page.getByRole("region", { name: "Dump 3" }).getByText("9 of 10").waitFor();
  await page.getByRole("link", { name: "Record finding" }).click();
  await submitDialog(dialog(page, "Record finding"), "Record finding");

  const finding = JSON.stringify((await readState()).findings["F-1"]);
  for (const part of ["3, 8 and 9 of 10 request handlers", "UnifiedLog.append", '"E-1"', '"E-2"', '"E-3"']) assert.ok(finding.includes(part), finding);

  await page.getByRole("button", { name: "Dump 2", exact: true }).click();
  const holder = page.getByRole("region", { name: "Lock holder" });
  await holder.getByText("request-handler-4").waitFor();
  await holder.getByRole("link", { name: "View raw" }).click();
  assert.match(await page.getByRole("list", { name: "Lines" }).locator("[aria-current]").innerText(), /request-handler-4"/);
  assert.deepEqual(complaints, []);
});

test("a log is paged, searched, cited and moved to its time zone", async () => {
  const log = await load("kafka-recording/logs/broker23-server.log.gz");
  const search = "Stabilized group courier-dispatch";
  const line = 1 + gunzipSync(log).toString().split("\n").findIndex((text) => text.includes(search));
  const id = await upload(inquest, "server.log.gz", log);
  const { page, complaints } = await open(id);
  const viewer = page.getByRole("region", { name: "Full text" });
  await viewer.getByText("Lines 1 to 200").waitFor();
  await viewer.getByRole("button", { name: "Next" }).click();
  await viewer.getByText("Lines 201 to 400").waitFor();
  await viewer.getByLabel("Search").fill(search.toUpperCase());
  await page.keyboard.press("Enter");
  await viewer.getByText("22 matches").waitFor();
  await viewer.getByRole("button", { name: `Cite line ${line}`, exact: true }).click();
  await page.waitForFunction((citation) => document.activeElement.value?.includes(citation), `${id}:${line}`);
  assert.deepEqual(await findBarriers(page), []);

  await page.getByRole("button", { name: "Read as" }).click();
  await dialog(page).getByLabel("Time zone").fill("Europe/Berlin");
  await submitDialog(dialog(page), "Save");
  await page.getByRole("group", { name: "Rebalances", exact: true }).getByText("22:46:").first().waitFor();
  const count = async (from) => (await query("file-text", { evidence: id, "filter[search]": search, "filter[from]": from })).matches;
  assert.deepEqual([await count("22:46"), await count("23:00")], [22, 0]);
  await assert.rejects(inquest.ada.send("correct-file", { slug: inquest.slug, evidence: id, zone: "Mars/Base" }), /not a time zone/);
  await inquest.ada.send("correct-file", { slug: inquest.slug, evidence: id, kind: "text" });
  await page.getByText(/^Plain text/).waitFor();
  assert.deepEqual(complaints, []);
});

test("Attach uploads chosen files, and the palette's dialog takes a drop for its own stream", async () => {
  await inquest.ada.send("open-stream", { slug: inquest.slug, name: "Support", source: "" });
  const { page, context, complaints } = await open("s/prometheus");
  const [chooser] = await Promise.all([page.waitForEvent("filechooser"), chooseFromMenu(page, "Attach", "Choose files")]);
  await chooser.setFiles({ name: "chosen.txt", mimeType: "text/plain", buffer: Buffer.from("Chosen from the menu") });
  await page.getByRole("list", { name: "Uploads" }).getByText("Added").waitFor();

  await openFromPalette(page, "attach to support");
  const form = dialog(page, "Attach to Support");
  const dataTransfer = await page.evaluateHandle(() => {
    const transfer = new DataTransfer();
    transfer.items.add(new File(["Dropped on the dialog"], "dropped.txt", { type: "text/plain" }));
    return transfer;
  });
  await form.getByText("Drop or paste evidence").dispatchEvent("drop", { dataTransfer });
  await form.getByText("Added").waitFor();
  const records = Object.values((await readState()).evidence);
  const listStreams = (name) => records.filter((record) => JSON.stringify(record).includes(name)).map(({ stream }) => stream);
  assert.deepEqual(["chosen.txt", "dropped.txt"].map(listStreams), [["prometheus"], ["support"]]);
  await context.close();
  assert.deepEqual(complaints, []);
});

test("a paste with a secret waits for confirmation, and a failed upload can be retried", async () => {
  const { page, context } = await open("s/prometheus");
  const { seq } = await readState();
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await page.evaluate(() => navigator.clipboard.writeText("acks=all\nssl.key.password=hunter22"));
  await page.locator("summary", { hasText: "Attach" }).click();
  await page.keyboard.press("ControlOrMeta+V");
  const uploads = page.getByRole("list", { name: "Uploads" });
  await uploads.getByText("a password or key on line 2").waitFor();
  assert.equal((await readState()).seq, seq);
  await page.route(/upload\?/, (route) => route.abort(), { times: 1 });
  await uploads.getByRole("button", { name: "Upload anyway" }).click();
  await uploads.getByRole("button", { name: "Retry" }).click();
  await uploads.getByText("Added").waitFor();
  await context.close();
});

test("a redaction finds text inside a gzipped UTF-16 dump and removes its analysis", async () => {
  const evidence = await upload(inquest, "dump.gz", gzipSync(Buffer.from('"opensesame" #1 prio=5 runnable\n\tat a.B.c(B.java:1)\n', "utf16le")));
  const isShown = async () => JSON.stringify(await query("thread-dumps")).includes("opensesame");
  assert.ok(await isShown());
  await confirmRedaction(inquest.ada.send, { slug: inquest.slug, text: "opensesame", evidence: "", why: "A password" });
  assert.ok(!(await isShown()));
  for (const name of ["file-report", "file-links", "file-text"]) await assert.rejects(query(name, { evidence }), /404/);
});

test("an import says what it left out, and takes a large group of alerts", async () => {
  assert.match(await importFile("moments", await load("inputs/table-header-only.csv")), /no rows/);
  assert.match(await importFile("moments", "2025-03-11 09:14 CST Lag rises"), /CST is an ambiguous time zone/);
  assert.match(await importFile("moments", await load("inputs/log-after-prompt.log")), /Skipped 2 lines before the first timestamp/);
  const alerts = Array.from({ length: 600 }, (_, index) => ({ labels: { alertname: `Lag${index}` }, startsAt: "2025-03-11T09:14:00Z" }));
  assert.match(await importFile("alerts", JSON.stringify({ alerts, truncatedAlerts: 40 })), /40 alerts are missing/);
  assert.equal(Object.keys((await readState()).moments).length, 602);
});

test("Kubernetes events go on the timeline as approximate entries", async () => {
  await importFile("moments&taken_at=2025-03-11T10:00:00Z", await load("inputs/events.txt"));
  const entry = Object.values((await readState()).moments).find((it) => it.text.startsWith("Unhealthy"));
  assert.equal(entry.occurred.precision, "about");
  assert.equal(entry.occurred.at, Date.parse("2025-03-11T09:53:48Z") * 1000);
});

test("a dump is matched with the frames that were predicted before it", async () => {
  const predict = (text) => inquest.ada.send("seal-prediction", { slug: inquest.slug, stream: "prometheus", text, about: "the next dump" });
  await predict("Threads are in Journal.append, Index.flush or Cleaner.rest.");
  await predict("The lag rises.");
  const busy = '"writer" #1 prio=5\n java.lang.Thread.State: RUNNABLE\n\tat a.Journal.append(Journal.java:1)\n';
  const idle = '"cleaner" #2 prio=5\n java.lang.Thread.State: TIMED_WAITING (sleeping)\n\tat java.lang.Thread.sleep(Native Method)\n\tat a.Cleaner.rest(Cleaner.java:1)\n';
  await upload(inquest, "predicted.txt", `${busy}\n${idle}`);
  await predict("Only Journal.append.");
  const { matched, missing } = (await query("thread-dumps")).view.details.prediction;
  assert.deepEqual([matched, missing.toSorted()], [["Journal.append"], ["Cleaner.rest", "Index.flush"]]);
});

test("a pasted partition listing and a request log show their analysis", async () => {
  const paste = async (name) => {
    await inquest.ada.send("add-paste-dated", { slug: inquest.slug, stream: "prometheus", title: "Output", text: String(await load(name)) });
    return `E-${Object.keys((await readState()).evidence).length}`;
  };
  const readPage = async (id) => (await inquest.ada.get(`/i/${inquest.slug}/${id}`)).text();
  const evidence = await paste("kafka/cli/topics-describe-0-baseline.txt");
  assert.match(await readPage(evidence), /295 partitions/);
  assert.match(JSON.stringify((await query("file-report", { evidence })).sections[0]), /"63".*"145".*"87"/);
  assert.match(await readPage(await paste("kafka/logs/request-log.txt")), /38 logged requests[^<]*1780\.426/);
  assert.match(await readPage(await upload(inquest, "kafka-request.log", "")), /empty, which proves nothing/);
});

test("goroutine dumps are compared on the Thread dumps page", async () => {
  await upload(inquest, "dumps.txt", await load("go/debug2-twice.txt"));
  const { page, complaints } = await open("thread-dumps");
  await page.getByRole("region", { name: "Dump 2" }).getByText("16 of 19").waitFor();
  const growth = page.getByRole("region", { name: "Changes across dumps" }).getByRole("row").nth(1);
  assert.match(await growth.innerText(), /main\.\(\*Ledger\)\.Append\s+sync\.Mutex\.Lock\s+5\s+10/);
  assert.deepEqual([...(await findBarriers(page)), ...complaints], []);
});

test("--max-file-mib admits a file of that size and refuses one more byte", async () => {
  const limited = await startIdleServer();
  let server;
  try {
    await limited.terminate();
    server = await startServer(["serve", "--max-file-mib", "1"], { data: limited.data });
    const send = (bytes) => upload({ ...limited, address: server.address }, "file.txt", Buffer.alloc(bytes, "some text\n"));
    await assert.rejects(send(2 ** 20 + 1), /413 .*larger than 1 MiB/);
    assert.equal(await send(2 ** 20), "E-1");

    const rest = restClient(server.address, createToken(limited.data, "Alerts", { user: "Ada" }));
    const alerts = [{ status: "firing", startsAt: "2024-03-01T10:00:00Z", labels: { alertname: "Errors" } }];
    assert.equal((await rest.send("/webhooks/alertmanager", { groupKey: "large", alerts, extra: "x".repeat(2 ** 20) })).status, 413);
    assert.equal((await rest.call("/webhooks/alertmanager", { groupKey: "large", alerts })).opened, true);
  } finally {
    await server?.stop();
    await limited.stop();
  }
});
