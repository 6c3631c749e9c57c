// A new installation: no configuration file, no data folder and no account.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { test } from "node:test";
import { hydrated } from "./demo.mjs";
import { post, signIn } from "./desk.mjs";
import { inquest, openIncident, scratchFolder } from "./operator.mjs";
import { serveRecording } from "./prometheus.mjs";
import { findBarriers, launchBrowser, openPage } from "./support.mjs";

const password = "a long password";

async function readSetupLink(server) {
  for await (const line of createInterface({ input: server.stdout })) {
    const link = line.match(/http:\S+\/setup\/\w+/);
    if (link) return new URL(link[0]);
  }
  throw new Error("the server printed no setup link");
}

test("the printed link creates one administrator, who can query the Prometheus given as a flag", async (t) => {
  const [prometheus, browser, cwd] = await Promise.all([serveRecording(), launchBrowser(), scratchFolder(t)]);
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

    const ada = await signIn(link.origin, "Ada", password);
    const slug = await openIncident(ada, "First", { "sources[0]": "prometheus", solo: "on" });
    const text = "sum(kafka_server_replicamanager_leadercount)";
    const result = await ada.run(slug, { stream: "prometheus", language: "promql", text, from: "2026-12-24 23:38", to: "2026-12-24 23:40", step: "60" });
    assert.match(result.what.run.progress.answered.summary.headline.text, /^204\b/);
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
