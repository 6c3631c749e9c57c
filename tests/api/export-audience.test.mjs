// A request that names an audience never gets more than that audience may see.

import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { DEFAULT_APPENDICES } from "../support/forms.mjs";
import { assertFails, succeed } from "../support/released.mjs";
import "../support/time-limits.mjs";

const server = await startPrometheusRoom((_, response) => response.writeHead(404).end());
after(() => server.stop());
const { ada, data, slug } = server;
const rest = restClient(server.address, createToken(data, "Script", { user: "Ada" }), `/incidents/${slug}`);
await rest.call("/note", { text: "The note names the zeppelin." });
await ada.send("add-paste-dated", { slug, stream: "prometheus", title: "A dump of the zeppelin", text: "zeppelin" });
await ada.send("accept-for-customers", { slug, title: "Late orders", text: "We are sorry." });
await ada.send("publish-version", { slug, profile: "internal", appendices: DEFAULT_APPENDICES });
await ada.send("publish-version", { slug, profile: "customer", why: "For customers.", appendices: DEFAULT_APPENDICES });
const download = async (path) => (await fetch(`${server.address}/i/${slug}/${path}`, { headers: { cookie: ada.cookie } })).status;

for (const audience of ["customer", "management"]) {
  test(`the command line refuses a bundle for the audience ${audience}`, () => {
    const out = join(data, `${audience}.json`);
    assertFails(["export", slug, "--format", "json", "--profile", audience, "--out", out, "--data", data], /only for the internal audience/);
    assert.equal(existsSync(out), false);
  });

  test(`REST refuses the internal exports for the audience ${audience}`, async () => {
    for (const path of ["bundle", "note", "findings/prometheus"]) {
      for (const key of ["audience", "profile"]) assert.equal((await rest.send(`/exports/${path}?${key}=${audience}`)).status, 422, path);
      assert.equal((await rest.send(`/exports/${path}?audience=internal`)).status, 200, path);
    }
  });

  test(`the pages refuse the internal downloads for the audience ${audience}`, async () => {
    for (const path of ["post-mortem.json?", "s/prometheus/findings.md?", "post-mortem.md?version=1&", "post-mortem.html?version=1&"]) {
      for (const key of ["audience", "profile"]) assert.equal(await download(`${path}${key}=${audience}`), 422, path);
      assert.equal(await download(`${path}profile=internal`), 200, path);
    }
  });

  test(`appendices add nothing to a document for the audience ${audience}`, async () => {
    const appendices = "timeline,note,evidence,uncited-evidence";
    for (const format of ["md", "html", "tar"]) {
      const run = (profile) => succeed(["export", slug, "--format", format, "--profile", profile, "--appendices", appendices, "--data", data]).stdout;
      assert.match(run("internal"), /zeppelin/);
      assert.doesNotMatch(run(audience), /zeppelin/);
      const file = await ada.get(`/i/${slug}/post-mortem.${format}?audience=${audience}&appendices=${appendices}`);
      assert.doesNotMatch(await file.text(), /zeppelin/);
    }
  });
}

test("the version for customers has no bundle", async () => {
  assert.equal(await download("post-mortem.json?version=2"), 422);
  assert.equal(await download("post-mortem.md?version=2&profile=customer"), 200);
});
