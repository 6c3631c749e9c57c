// Checked numbers in replies, on pages, while typing and in the post-mortem. The matching itself is tested in `analysis`.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { connectHttp, createToken, restClient } from "../support/agents.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { inquest } from "../support/operator.mjs";
import { sample, startPrometheusRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";

const LOG = "pool opened\ncheckout waited 4012 ms for token hunter2\n";
const OPEN_POINT = /has numbers that differ from its evidence: 8,640/;
let server, api, browser;

const statuses = ({ numbers }) => numbers.map(({ text, status, reason }) => `${text} ${reason ?? status}`);

before(async () => {
  server = await startPrometheusRoom(async (_, response) => {
    response.writeHead(200, { "content-type": "application/json" }).end(await sample("prometheus3/range.json"));
  });
  api = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${server.slug}`);
  await api.call("/queries", { stream: "prometheus", query: "leaders", from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" });
  await api.call("/evidence", { stream: "prometheus", title: "Log", text: LOG });
  browser = await launchBrowser();
});
after(() => Promise.all([browser?.close(), server?.stop()]));

test("replies trace each number, and a wrong one never blocks", async (context) => {
  const agent = await connectHttp(server.address, createToken(server.data, "Agent", { incident: server.slug, stream: "prometheus" }));
  context.after(() => agent.client.close());
  const finding = await agent.call("record_finding", { text: "Broker 1 led 864 at 13:05 and broker 2 led 771, 93 fewer. Requests waited 4 s.", evidence: ["E-1"] });
  const [found, , computed, missing] = finding.numbers;
  assert.deepEqual(statuses(finding), ["864 found", "771 found", "93 computed", "4 s absent"]);
  assert.deepEqual([found.evidence, found.time, found.value], ["E-1", "2026-09-10T13:05:00Z", 864]);
  assert.match(found.series, /broker="1"/);
  assert.equal(computed.arithmetic, "864 − 771 = 93");
  assert.deepEqual(missing.elsewhere, []);
  assert.deepEqual((await api.call("/items/F-1")).numbers, finding.numbers);

  const note = await api.call("/note", { text: "The gap is 93 (F-1), after a wait of 4,012 ms (E-2)." });
  assert.deepEqual(statuses(note), ["93 computed", "4,012 ms found"]);
  const { hypothesis } = await api.call("/hypotheses", { text: "Leaders are uneven.", tests: [{ stream: "prometheus", refuted_if: "They are even." }] });
  const answer = await agent.call("record_test_result", { id: hypothesis.tests[0].question, result: "not_refuted", text: "Broker 1 has 8,640 leaders.", evidence: ["E-1"] });
  assert.deepEqual([answer.numbers[0].status, answer.numbers[0].nearest.value], ["not_found", 864]);
});

test("a claim shows its marks, and a draft its hints", async (context) => {
  const { page, context: profile, complaints } = await server.open(browser, server.ada, `/i/${server.slug}/N-1`);
  context.after(() => profile.close());
  await page.getByRole("button", { name: "93, computed" }).focus();
  await page.keyboard.press("ArrowRight");
  const popover = page.getByRole("dialog", { name: "Source of this number" });
  assert.match(await popover.innerText(), /Found in the cited evidence[^]*4012 ms/);
  assert.deepEqual(await findBarriers(page), []);
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await page.locator(".drawer [aria-current]", { hasText: "checkout waited" }).waitFor();

  await page.goto(`${server.address}/i/${server.slug}/E-1`);
  await page.getByRole("textbox", { name: "Finding" }).fill("Broker 2 led 771. Broker 1 had 8,640 leaders. It took 9 s, then 17 s.");
  await page.getByText("8,640 differs from the cited evidence. E-1 has 864.").waitFor();
  await page.getByText("Not traced to the cited evidence: 9 s · 17 s").waitFor();
  await page.getByText("Found in the cited evidence: 771").waitFor();

  await page.goto(`${server.address}/i/${server.slug}/post-mortem`);
  const points = await page.getByRole("region", { name: "Open points" }).textContent();
  assert.match(points, OPEN_POINT);
  assert.doesNotMatch(points, /evidence: 4 s/);
  assert.doesNotMatch(await page.locator(".sheet").textContent(), OPEN_POINT);
  assert.deepEqual(complaints, []);
});

test("a number that could match by chance is not traced, and only its author can cite its line", async (context) => {
  const lines = Array.from({ length: 80 }, (_, index) => `served in ${index + 10} ms`);
  const { id } = await api.call("/evidence", { stream: "prometheus", title: "Timings", text: lines.join("\n") });
  const finding = await api.call("/findings", { stream: "prometheus", text: "It took 41 ms.", evidence: [id] });
  const [{ status, reason, candidates }] = finding.numbers;
  assert.deepEqual([status, reason, candidates[0].line], ["not_found", "ambiguous", 32]);

  const { page, context: profile, complaints } = await server.open(browser, server.ada, `/i/${server.slug}/${finding.id}`);
  context.after(() => profile.close());
  await page.getByRole("button", { name: "41 ms, in a cited line, but perhaps about something else" }).waitFor();
  assert.deepEqual(await page.locator(".number-key .number-sample").allInnerTexts(), ["Not traced"]);
  assert.equal(await page.locator(".number-status").count(), 0);

  await page.goto(`${server.address}/i/${server.slug}/${id}`);
  const field = page.getByRole("textbox", { name: "Finding" });
  await field.fill("It took 57 ms.");
  await page.getByText("In a cited line, but perhaps about something else: 57 ms").waitFor();
  assert.equal(await page.getByText("Not traced to the cited evidence").count(), 0);
  assert.equal(await page.locator(".number-hints button").count(), 0);
  assert.deepEqual(await findBarriers(page), []);
  await field.fill(`It took 57 ms (${id}:48).`);
  await page.getByText("Found in the cited evidence: 57 ms").waitFor();
  assert.deepEqual(complaints, []);
});

test("a number that only an agent typed is marked as reported", async (context) => {
  const agent = await connectHttp(server.address, createToken(server.data, "Typist", { incident: server.slug, stream: "prometheus" }));
  context.after(() => agent.client.close());
  const { id } = await agent.call("attach_evidence", { title: "Histogram", text: "instances=731942" });
  const finding = await agent.call("record_finding", { text: "There are 731,942 instances.", evidence: [id] });
  const { page, context: profile, complaints } = await server.open(browser, server.ada, `/i/${server.slug}/${finding.id}`);
  context.after(() => profile.close());
  await page.getByRole("button", { name: "731,942, reported by an agent, not verified" }).waitFor();
  await page.getByText("Reported by an agent, not verified: 731,942").waitFor();
  assert.deepEqual(await findBarriers(page), []);
  assert.deepEqual(complaints, []);
});

test("an Impact that is shown without its citation keeps its numbers confirmed, also after a live change", async (context) => {
  const rest = "every one of those customers saw an error page and had to start the booking again from the very beginning";
  await server.ada.send("write-impact", { slug: server.slug, text: `Checkout waited 4,012 ms for the pool; ${rest} (E-2).` });
  const { page, context: profile } = await server.open(browser, server.ada, `/i/${server.slug}`);
  context.after(() => profile.close());
  const summary = page.getByRole("region", { name: "Summary" });
  const confirmed = summary.getByRole("button", { name: "4,012 ms, found in the cited evidence" });
  await confirmed.waitFor();
  await server.ada.send("write-stand", { slug: server.slug, text: "Looking into it." });
  await summary.getByText("Looking into it.").waitFor();
  await confirmed.waitFor();
});

test("the status dialog speaks only of a number that the evidence contradicts", async (context) => {
  const { page, context: profile } = await server.open(browser, server.ada, `/i/${server.slug}`);
  context.after(() => profile.close());
  await page.getByRole("link", { name: "Update", exact: true }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByRole("textbox", { name: "Impact" }).fill("35% of calls fail. Broker 2 led 771. Broker 1 had 8,640 leaders (E-1).");
  const hints = dialog.locator(".number-hints", { hasText: "8,640" });
  assert.equal(await hints.innerText(), "8,640 differs from the cited evidence. E-1 has 864.");
});

test("a number that is merely not traced is underlined for every reader, and has no mark in print", async (context) => {
  const own = await api.call("/findings", { stream: "prometheus", text: "The restart took 17 s.", evidence: ["E-1"] });
  const { page, context: profile } = await server.open(browser, server.ada, `/i/${server.slug}/${own.id}`);
  context.after(() => profile.close());
  await page.getByRole("button", { name: "17 s, not traced to the cited evidence" }).waitFor();
  assert.equal(await page.locator(".number-status, .checked.unmatched").count(), 0);
  await page.goto(`${server.address}/i/${server.slug}/F-1`);
  await page.getByRole("button", { name: "93, computed" }).waitFor();
  assert.deepEqual(await page.locator(".claim .checked.untraced").allInnerTexts(), ["4 s"]);
  assert.match(await api.call("/exports/findings/prometheus"), /The restart took 17 s\./);
});

test("actions and pass summaries are checked", async () => {
  const action = await api.call("/actions", { text: "Raise the pool to 20, because checkout waited 4,012 ms and 9,012 ms (E-2)." });
  assert.deepEqual(statuses(action), ["4,012 ms found", "9,012 ms absent"]);
  await api.call("/passes", { title: "First" });
  assert.deepEqual(statuses(await api.call("/passes/end", { conclusion: "Checkout waited 4,012 ms (E-2)." })), ["4,012 ms found"]);
});

test("only the internal export lists contradicted numbers, and none lists untraced ones", () => {
  const exported = (profile) => inquest(["export", server.slug, "--data", server.data, "--format", "md", "--profile", profile]).stdout;
  assert.match(exported("internal"), OPEN_POINT);
  assert.doesNotMatch(exported("internal"), /evidence: (4 s|41 ms|17 s)/);
  assert.match(exported("management"), /Under test/);
  assert.doesNotMatch(exported("management"), /differ from its evidence/);
});

test("redacted evidence is no longer searched", async () => {
  await confirmRedaction(server.ada.send, { slug: server.slug, text: "hunter2", why: "A secret." });
  const { status, reason, unsearched } = (await api.call("/items/N-1")).numbers.at(-1);
  assert.deepEqual([status, reason, unsearched], ["not_found", "unsearched", ["E-2"]]);
});

test("a contradicted number stays marked in the heading of its hypothesis", async (context) => {
  const text = "Broker 1 has 8,640 leaders.";
  const finding = await api.call("/findings", { stream: "prometheus", text, evidence: ["E-1"], meaning: "cause", hypothesis: text });
  const { page, context: profile } = await server.open(browser, server.ada, `/i/${server.slug}/${finding.new_hypothesis}`);
  context.after(() => profile.close());
  await page.locator("h3 .checked.unmatched", { hasText: "8,640" }).waitFor();
});
