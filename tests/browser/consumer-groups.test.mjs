// The Consumer groups page, on real output of kafka_exporter and kafka-consumer-groups.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { hydrated } from "./demo.mjs";
import { iso, openQuery, startInquest } from "./leadership.mjs";
import { RECORDING, serveSamples } from "./prometheus.mjs";
import { sample } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { chooseFromMenu, dialog } from "./ui.mjs";
import { loadAnalysis } from "../support/forms.mjs";

const AT = Date.UTC(2024, 2, 1, 10) / 1000;
const exported = String(gunzipSync(await sample("kafka/metrics/kafka_exporter-0-baseline.txt.gz"))).split("\n").filter((line) => line.startsWith("kafka_consumergroup"));
// Offset and lag of partitions that are behind, uncommitted, one ahead and far ahead.
const edgeCases = [[10, 7], [-1, -1], [5, -1], [500, -500]].flatMap(([offset, lag], partition) => {
  const labels = `{consumergroup="edge",partition="${partition}",topic="orders"}`;
  return [`kafka_consumergroup_current_offset${labels} ${offset}`, `kafka_consumergroup_lag${labels} ${lag}`];
});

/** A group's lag by the exporter's own sums, which Inquest does not read. */
const sumOf = (group) =>
  exported.filter((line) => line.startsWith(`kafka_consumergroup_lag_sum{consumergroup="${group}"`)).reduce((sum, line) => sum + Number(line.split(" ")[1]), 0);

test("consumer groups", async (t) => {
  const server = await startInquest(t, await serveSamples(`${[...exported, ...edgeCases].map((line) => `${line} ${AT}\n`).join("")}# EOF\n`));
  const { ada, slug } = server;
  const browser = await launchBrowser();
  t.after(() => browser.close());
  const { page, complaints } = await server.open(browser, ada, `/i/${slug}/consumer-groups`);
  const cells = (name) => page.getByRole("region", { name: "Groups" }).getByRole("row", { name }).getByRole("cell").allInnerTexts();

  await t.test("kafka_exporter gives lag, empty groups, missing commits and negative lag", async () => {
    const form = await openQuery(page, iso(AT), iso(AT + 120));
    await form.getByRole("button", { name: "Run query" }).click();
    await page.waitForURL(/of=E-3/);
    await page.locator(".chart-host svg").waitFor();
    for (const group of ["billing", "nightly-export", "profile-sync"]) assert.equal(Number((await cells(group))[3]), sumOf(group));
    assert.deepEqual(await cells("edge"), ["edge", "no value", "4", "7", "7", "1", "2"]);
    await page.getByText(/No members reported: .*nightly-export.* Missing commits: edge\..*KIP-848/).waitFor();
    assert.deepEqual(await findBarriers(page), []);
  });

  await t.test("a time without samples does not show older data", async () => {
    await ada.send("query-consumer-groups", { slug, stream: "prometheus", from: iso(AT), to: iso(AT + 3600) });
    await ada.answered(slug, "E-6");
    const view = await loadAnalysis(ada, slug, "consumer_groups");
    assert.deepEqual([view.snapshot, view.warnings], [null, ["E-6 has no consumer group data for 1 Mar 2024 11:00:00 UTC."]]);
  });

  await t.test("CLI output gives partitions per member, and its chart can be pinned", async () => {
    await page.getByRole("link", { name: "Import CLI output" }).click();
    await dialog(page).getByLabel("Output of").fill(await readFile(`${RECORDING}/cli/groups-convoy-members.txt`, "utf8"));
    await dialog(page).getByRole("button", { name: "Import" }).click();
    await page.waitForURL(/of=E-7/);
    await hydrated(page);
    await page.getByText("Lag is not shown.").waitFor();
    await chooseFromMenu(page, "Chart options for Partitions per member, highest", "Pin to overview");
    await page.locator(".toast").waitFor();
    const { cards } = await (await ada.get(`/rpc/chart-cards?slug=${slug}`)).json();
    assert.deepEqual([cards.map((card) => `${card.figure} ${card.detail}`), complaints], [["196 in lake-export"], []]);
  });
});
