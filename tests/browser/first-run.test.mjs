// A new installation: no configuration file, no data folder and no account.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { test } from "node:test";
import { hydrated } from "./demo.mjs";
import { post, signIn, until } from "./desk.mjs";
import { inquest, scratchFolder } from "../support/operator.mjs";
import { serveSamples } from "./prometheus.mjs";
import { findBarriers, launchBrowser, openPage } from "./support.mjs";
import { replaceQuery } from "./ui.mjs";

const password = "a long password";

/** Two hours of samples up to now, in which broker 1 leads three partitions and broker 2 leads one. */
function recentLeaders() {
  const now = Math.floor(Date.now() / 1000);
  const times = Array.from({ length: 241 }, (_, index) => now - 7200 + index * 30);
  const lines = [1, 1, 1, 2].flatMap((broker, partition) =>
    times.map((time) => `kafka_topic_partition_leader{topic="orders",partition="${partition}"} ${broker} ${time}\n`),
  );
  return `${lines.join("")}# EOF\n`;
}

async function readSetupLink(server) {
  for await (const line of createInterface({ input: server.stdout })) {
    const link = line.match(/http:\S+\/setup\/\w+/);
    if (link) return new URL(link[0]);
  }
  throw new Error("the server printed no setup link");
}

test("the printed link creates one administrator, who gets a first chart in a few actions", async (t) => {
  const [prometheus, browser, cwd] = await Promise.all([serveSamples(recentLeaders()), launchBrowser(), scratchFolder(t)]);
  const server = spawn(process.env.INQUEST_BIN, ["serve", "--listen", "127.0.0.1:0", "--prometheus", prometheus.url], { cwd, stdio: ["ignore", "pipe", "ignore"] });
  const ended = once(server, "exit");
  try {
    const link = await readSetupLink(server);
    const secret = link.pathname.split("/").pop();
    const attempt = async (fields) => (await post(link.origin, undefined, "create-admin", { secret, name: "Ben", password, ...fields })).status;
    assert.equal(await attempt({ secret: "0".repeat(64) }), 422);
    assert.equal(await attempt({ password: "short" }), 422);

    const { page, complaints } = await openPage(browser);
    await page.goto(link.href);
    await hydrated(page);
    assert.deepEqual(await findBarriers(page), []);
    await page.getByLabel("Name").fill("Ada");
    await page.getByLabel("Password").fill(password);
    await page.keyboard.press("Enter");
    await page.waitForURL(`${link.origin}/`);
    assert.deepEqual(complaints, []);
    assert.equal(await attempt({}), 422);
    assert.match(inquest(["user", "list", "--data", join(cwd, "inquest-data")]).stdout, /NAME\nactive +admin +Ada\n$/);

    // Actions 1 and 2 of both paths.
    await hydrated(page);
    await page.getByLabel("Title").fill("First");
    await page.getByRole("button", { name: "Create incident" }).click();

    // A leadership chart is action 3.
    await page.getByRole("button", { name: "Chart Kafka leadership" }).click();
    const counts = page.getByRole("region", { name: "Timeline" }).locator("[data-broker]");
    await counts.first().waitFor({ state: "attached" });
    assert.deepEqual(await counts.allTextContents(), ["3", "1"]);

    // A PromQL chart is actions 3 to 5.
    const query = "count(kafka_topic_partition_leader)";
    await page.getByRole("navigation").getByRole("link", { name: "Prometheus" }).click();
    await replaceQuery(page, query);
    await page.keyboard.press("Control+Enter");
    const ada = await signIn(link.origin, "Ada", password);
    const result = await until("the query's result", async () => {
      const { state } = await (await ada.get("/i/first/state")).json();
      return Object.values(state.evidence).find(({ what: { run } }) => run.query.ask.text === query && run.progress.answered);
    });
    assert.match(result.what.run.progress.answered.summary.headline.text, /^the value stayed at 4 from /);
    await page.getByRole("article", { name: `Evidence ${result.id}` }).locator(".chart svg").first().waitFor();
    assert.deepEqual(complaints, []);
  } finally {
    server.kill();
    await Promise.all([ended, browser.close(), prometheus.stop()]);
  }
});

test("a source flag that is not a URL is refused", () => {
  const { status, stderr } = inquest(["serve", "--elasticsearch", "not a url"]);
  assert.equal(status, 1);
  assert.match(stderr, /elasticsearch.*url/i);
});
