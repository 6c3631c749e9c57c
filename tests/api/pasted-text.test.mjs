// Timelines, report sections and command output that were written elsewhere arrive with all their text.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import process from "node:process";
import { after, test } from "node:test";
import { URL } from "node:url";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { createToken } from "../support/agents.mjs";
import { pasteEntries as pasteRows, readPasteRows } from "../support/forms.mjs";
import { openCase } from "./proof.mjs";

const stream = "prometheus";
const server = await startPrometheusRoom((_, response) => response.writeHead(404).end());
after(() => server.stop());
const token = createToken(server.data, "Script", { user: "Ada" });

const load = (name) => readFileSync(new URL(`../samples/inputs/${name}`, import.meta.url), "utf8");
const WRAPPED = "The sorter stopped at noon because its queue had filled up, and\nnobody saw the warning.";

async function start() {
  const { slug, call, paste } = await openCase(server, token, stream);
  const send = (endpoint, fields) => server.ada.send(endpoint, { slug, ...fields });
  return {
    call,
    send,
    listEntries: async () => Object.values((await (await server.ada.get(`/i/${slug}/state`)).json()).state.moments),
    addEvidence: paste,
    pasteEntries: (text, fields) => pasteRows(send, { text, ...fields }),
    write: (section, text) => send("edit-report", { edit: JSON.stringify({ write: { section, text } }) }),
    read: async (ending) => (await server.ada.get(`/i/${slug}/post-mortem.${ending}`)).text(),
  };
}

function readFile(input) {
  const { stdout } = spawnSync(process.env.INQUEST_BIN, ["read", "auto", "-"], { input, encoding: "utf8" });
  return JSON.parse(stdout);
}

test("a pasted entry keeps its code and emphasis, also beside an unknown ID", async () => {
  const { pasteEntries, read } = await start();
  await pasteEntries(`${load("timeline-commands.md").trim()}\n- **13:07** **Stopped** the M-50 motor with \`kill  -9 *\``);
  const report = await read("html");
  assert.ok(report.includes("Ran <code>find /spool -path '**/old/*' -delete</code>"));
  assert.ok(report.includes("Restored <code>__init__.py</code>"));
  assert.ok(report.includes("<b>Stopped</b> the <code>M-50</code> motor with <code>kill  -9 *</code>"));
});

for (const fields of [{}, { clock: "Europe/Berlin" }, { kind: "change" }]) {
  test(`the report prints every entry that was pasted with ${JSON.stringify(fields)}`, async () => {
    const { pasteEntries, read } = await start();
    await pasteEntries(load("timeline-long.md"), fields);
    const report = await read("md?appendices=");
    assert.equal(report.match(/^- .*(was merged|was checked)/gm)?.length, 14);
    assert.doesNotMatch(report, /more entr/);
  });
}

test("imported entries that do not fit are counted, and written ones take none of their room", async () => {
  const { call, pasteEntries, read } = await start();
  const deploys = Array.from({ length: 20 }, (_, minute) => `2026-09-10T12:${10 + minute}:00Z Deployed build b${minute}`);
  await call(`/streams/${stream}/files?name=deploys.log&timeline=changes`, deploys.join("\n"));
  await pasteEntries(load("timeline-long.md"));
  const report = await read("md?appendices=");
  assert.equal(report.match(/^- .*(was merged|was checked)/gm)?.length, 14);
  assert.equal(report.match(/^- .*Deployed build/gm)?.length, 12);
  assert.match(report, /8 more entries are on record/);
});

test("a line with an unknown time is skipped, and the confirmation counts it", async () => {
  const { pasteEntries, read } = await start();
  const { hint } = await pasteEntries(load("timeline-unknown-time.md"));
  assert.match(hint, /Skipped 1 line\./);
  assert.match(await read("md"), /The sorter stopped.*\n.*The sorter ran again/);
});

test("a line that the ledger would refuse is unticked, and does not hold up the others", async () => {
  const { pasteEntries, listEntries } = await start();
  const { hint } = await pasteEntries(`2026-09-10 13:00 First\n13:05 ${"long ".repeat(500)}\n25:00 Mistyped\n13:10 Second\n2199-01-01 10:00 Future`);
  assert.match(hint, /Added 2 entries.*Skipped 3 lines/);
  assert.deepEqual((await listEntries()).map(({ text }) => text).slice(-2), ["First", "Second"]);
});

test("a paste of 500 long entries fits into its form, and keeps its order", async () => {
  const { pasteEntries, listEntries } = await start();
  const texts = Array.from({ length: 500 }, (_, index) => `Entry ${index} ${"of the sorter, ".repeat(130)}ends`);
  const { ids } = await pasteEntries(texts.map((text) => `2026-09-10 13:00 ${text}`).join("\n"));
  const stored = new Map((await listEntries()).map(({ id, text }) => [id, text]));
  assert.deepEqual(ids.map((id) => stored.get(id)), texts);
});

test("a text whose rows would not fit into a form is refused before anybody corrects them", async () => {
  const { send } = await start();
  await assert.rejects(send("paste-entries", { text: "2026-09-10 13:00 It stopped\n".repeat(8000) }), /paste it in parts/);
});

test("a row keeps the zone, the end and the precision of its line", async () => {
  const { send, pasteEntries, listEntries } = await start();
  const fields = { clock: "Europe/Berlin", day: "2026-09-10" };
  const text = "about 23:50-00:10 Slow\n22:20:05 UTC Stopped";
  const rows = readPasteRows((await send("paste-entries", { text, ...fields })).review);
  assert.deepEqual([rows["rows[0][time]"], rows["rows[1][time]"]], ["about 10 Sep 2026 23:50 to 00:10", "10 Sep 2026 22:20:05 UTC"]);
  await pasteEntries(text, fields);
  const at = (clock) => Date.parse(`2026-09-10T${clock}Z`) * 1000;
  assert.deepEqual((await listEntries()).slice(-2).map(({ occurred, told }) => [occurred, told?.zone]), [
    [{ at: at("21:50"), until: at("22:10"), precision: "about" }, "Europe/Berlin"],
    [{ at: at("22:20:05"), until: null, precision: "second" }, undefined],
  ]);
});

test("a section joins wrapped lines and breaks the lines of a cell, also beside a citation", async () => {
  const { addEvidence, write, read } = await start();
  await addEvidence("queue: full");
  const others = `> ${WRAPPED.replace("\n", "\n> ")}\n\n- ${WRAPPED.replace("\n", "\n  ")}\n\nType \`<br>\` or \\<br>.`;
  await write("background", `${load("report-section.md")}| South | It ran (E-1).<BR />Slowly. |\n\n${others}`);
  const [html, markdown] = [await read("html"), await read("md")];
  for (const report of [html, markdown]) {
    assert.match(report, /and nobody saw the warning until/);
    assert.equal(report.match(/filled up, and nobody saw the warning\./g).length, 2);
  }
  assert.match(html, /<td>It stopped\.<br>\sIt did not restart\.<\/td>[^]*<br>\sSlowly\.<\/td>/);
  assert.ok(html.includes("Type <code>&lt;br&gt;</code> or &lt;br&gt;."));
  assert.ok(markdown.includes("| North | It stopped.<br>It did not restart. |"));
});

test("each image that a section cannot show is an open point", async () => {
  const { write, read } = await start();
  const images = '![Load][load] ![Lag](https://wiki.example/lag.png) <img src="heap.png"> `![x](code.png)`\n\n[load]: load.png';
  await write("background", `${load("report-section.md")}\n${images}`);
  const report = await read("html");
  const named = [...report.matchAll(/has the image &quot;(.*?)&quot;/g)].map(([, address]) => address);
  assert.deepEqual(named, ["images/queue.png", "load.png", "https://wiki.example/lag.png", "heap.png"]);
  assert.ok(report.includes("<p>[Missing image: The queue]</p>"));
});

test("a section prints task lists, and footnotes that any section defines", async () => {
  const { addEvidence, write, read } = await start();
  await addEvidence("queue: full");
  await write("summary", "The belt stopped[^belt], and the queue was full[^12] (E-1). Names match [^a-z].");
  await write("background", "- [x] Restart it\n- [ ] Oil it\n\n[^12]: By noon.\n[^belt]: The north one.\n\n    It is old.");
  const report = await read("html");
  assert.match(report, /The belt stopped⁽¹³⁾, and the queue was full⁽¹²⁾.*Names match \[\^a-z\]\./);
  assert.ok(report.includes("<li>☑ Restart it</li><li>☐ Oil it</li>"));
  assert.ok(report.includes("<p>⁽¹²⁾ By noon.</p><p>⁽¹³⁾ The north one.</p><p>It is old.</p>"));
  assert.doesNotMatch(report, /differs? from/);
});

test("short lines, labelled lines, code and texts outside the editor keep their line ends", async () => {
  const { send, write, read } = await start();
  await send("write-impact", { text: WRAPPED });
  const chat = "Ada: the sorter has stopped, and its queue is full\nBen: I am on it";
  await write("background", `North belt\nSouth belt\n\n${chat}\n\n\`\`\`\n${WRAPPED}\n\`\`\``);
  const report = await read("html");
  for (const lines of [WRAPPED, "North belt\nSouth belt", chat]) assert.ok(report.includes(lines.replace("\n", "<br>\n")), lines);
  assert.ok(report.includes(`<pre><code>${WRAPPED}</code></pre>`));
});

test("a Markdown heading hides no format", () => {
  assert.match(readFile(load("deadlock-under-heading.txt")).summary, /Deadlock between driver and loader/);
  for (const name of ["goroutines.txt", "describe-pod.txt", "hot-threads.txt", "rpk-group-describe.txt", "rpk-topic-describe.txt"]) {
    const text = load(name);
    for (const marked of ["### $&", "**$&**", "# **$&**"].map((heading) => text.replace(/.*/, heading))) assert.equal(readFile(marked).summary, readFile(text).summary, marked);
  }
  assert.equal(readFile(load("slow-queries.log")).kind, "log");
  const json = load("slack-alert-in-attachment.json");
  assert.equal(readFile(`## The chat\n\n${json}`).summary, readFile(json).summary);
});

test("rpk's notices are warnings, and its tables and command are not", () => {
  assert.match(readFile(load("rpk-with-notice.txt")).warnings.join(), /Offsets are missing: partition 0 is without a leader/);
  const table = load("rpk-topic-describe.txt");
  assert.match(readFile(`${table}unable to reach broker 2\n`).warnings.join(), /unable to reach broker 2/);
  const sections = "SUMMARY\n=======\nNAME        parcels\nPARTITIONS  3\n\nCONFIGS\n=======\nKEY             VALUE   SOURCE\ncleanup.policy  delete  DEFAULT_CONFIG";
  assert.deepEqual(readFile(`$ rpk topic describe parcels -a\n${sections}\n\nPARTITIONS\n==========\n${table}`).warnings, []);
});
