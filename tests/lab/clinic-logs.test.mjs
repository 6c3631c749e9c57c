// What the first screens of tests/samples/clinic quote from the logs.

import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { describeMetrics, openFromAlert, serveMetrics } from "../browser/recordings.mjs";
import { sample } from "../browser/stub.mjs";
import { serveDocuments } from "./log-scan.mjs";
import { startSolo } from "../support/forms.mjs";
import { loadRoom } from "../support/room.mjs";

const CUTOFFS = ["2026-12-30T20:25:26.000Z", "2026-12-30T20:31:16.000Z"];
const REPOSITORY = fileURLToPath(new URL("../samples/clinic/repo.bundle", import.meta.url));

test("a clinic's logs", async (context) => {
  const documents = String(gunzipSync(await sample("clinic/logs.ndjson.gz"))).trim().split("\n").map((text) => JSON.parse(text));
  const listBefore = (time) => documents.filter((document) => document["@timestamp"] < time);
  const logs = await serveDocuments(context, listBefore(CUTOFFS[1]));
  const metrics = await serveMetrics("clinic");
  context.after(metrics.stop);
  const sources = `${describeMetrics(metrics)}[[source]]\nname = "logs"\n${logs}\n[[source]]\nname = "code"\nkind = "git"\nurl = "${REPOSITORY}"\n`;

  /** Returns the `rest` client, the overview's leads as `html` and `text`, and what the `chat` gets. */
  async function open(context, number) {
    const webhook = JSON.parse(await sample(`clinic/alert-${number}.json`));
    const server = await openFromAlert({ blind_cutoff: CUTOFFS[number - 1], webhook }, sources);
    context.after(() => server.stop());
    await startSolo(server.ada, server.slug);
    const { leads: html } = await loadRoom(server.ada, server.slug);
    return { rest: server.rest, html, text: html.replaceAll(/<[^>]+>/g, ""), chat: JSON.stringify(server.alert) };
  }

  await context.test("the retry storm", async (context) => {
    const { rest, html, text, chat } = await open(context, 1);
    await context.test("a logged rollout replaces its restart, and opens its diff", () => {
      assert.match(text, /“booking-web: configuration at 183f4f0d rolled out by \w+”/);
      assert.doesNotMatch(text, /booking-web restarted|availability: release/);
      assert.match(html, /data-run="show 183f4f0d"/);
    });
    await context.test("the chat gets no quotation", () => {
      assert.match(chat, /The logs report a change in booking-web/);
      assert.doesNotMatch(chat, /183f4f0d|timed out/);
    });
    await context.test("an error's count is that of the raw lines, and of its link", async () => {
      const { length: count } = listBefore(CUTOFFS[0]).filter(({ message }) => /^no free calendar connection/.test(message));
      assert.ok(text.includes(`${count.toLocaleString("en")} lines`), text);
      const [, link] = html.match(/href="[^"?]*\?([^"]*)"(?:(?!<\/a>).)*no free calendar connection/);
      const { text: query, from, to } = Object.fromEntries(new URLSearchParams(link.replaceAll("&amp;", "&")));
      const { data } = await rest.call("/queries", { stream: "logs", language: "kql", query, from, to });
      assert.equal(data.hits, count);
    });
  });

  await context.test("the expired certificate", async (context) => {
    const { rest, text, chat } = await open(context, 2);
    await context.test("its notice is on the first screen, but not in the chat", () => {
      assert.match(text, /Certificate Expired/);
      assert.doesNotMatch(chat, /Certificate Expired/);
    });
    await context.test("a release lists no commit of another service", async () => {
      const { changes } = await rest.call("/briefing");
      const isRelease = ({ after }) => after === "2.2.2";
      const query = changes.find(isRelease).commits_query;
      if (query) await rest.call("/queries", { stream: "code", query });
      const commits = (await rest.call("/briefing")).changes.find(isRelease).commits.join("\n");
      assert.match(commits, /Accept dashes/);
      assert.doesNotMatch(commits, /notifier|nginx/);
    });
  });
});
