// The team's own sections of a post-mortem, and the file that prefills them.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { startRoom, startSource } from "../browser/stub.mjs";
import { importWithPart } from "../support/bundles.mjs";

const TEMPLATE = "## Detection\nWho noticed first?\n\n## Luck\nWhat could have been worse?\n\n## Lessons\n\n";

const folder = await mkdtemp(join(tmpdir(), "inquest-sections-"));
await writeFile(join(folder, "team.md"), `\ufeff${TEMPLATE}`);
const source = await startSource((_, response) => response.writeHead(404).end());
const configure = (file) => `[post_mortem]\ntemplate_file = "${file}"\n[[source]]\nname = "metrics"\nkind = "prometheus"\nurl = "${source.address}"\n`;
const server = await startRoom(configure(join(folder, "team.md")), "metrics");
after(async () => {
  source.close();
  await server.stop();
  await rm(folder, { recursive: true });
});

const send = (endpoint, fields) => server.ada.send(endpoint, { slug: server.slug, ...fields });
const write = (text) => importWithPart(server, server.slug, "what_happened", text);
const read = async (path, slug = server.slug) => (await server.ada.get(`/i/${slug}/${path}`)).text();

test("the file prefills the editor, also without scripts, and prints nothing by itself", async () => {
  assert.match(await read("post-mortem?edit=new.1"), /value="Luck".*<textarea[^>]*>What could have been worse\?/s);
  assert.doesNotMatch(await read("post-mortem.md"), /What happened|Detection|Luck|Lessons/);
});

test("only answered sections are printed, and the others are asked again", async () => {
  const slug = await write("The disk filled.\n\n## Luck\nIt was a quiet night.");
  for (const profile of ["internal", "management"]) {
    const report = await read(`post-mortem.md?profile=${profile}`, slug);
    assert.match(report, /\n## What happened\s+The disk filled\.[^]*\n## Luck\s+It was a quiet night\./);
    assert.doesNotMatch(report, /Detection|Who noticed|Lessons/);
  }
  assert.doesNotMatch(await read("post-mortem.md?profile=customer", slug), /quiet night/);
  assert.match(await read("post-mortem", slug), /Who noticed first\?/);
});

test("a heading stays text and gets its aliases, and the numbers below it are checked", async () => {
  await send("add-paste-dated", { stream: "metrics", title: "Errors", text: "host,errors\nweb-01,53\nweb-02,17\n" });
  await send("set-alias", { name: "web-01", alias: "a server" });
  const slug = await write("## Why <b>web-01</b>\nweb-01 had 35 errors (E-1).");
  const report = await read("post-mortem.html?profile=management", slug);
  assert.match(report, /Why &lt;b&gt;a server&lt;\/b&gt;<\/h2>[^]*Differs from the cited evidence/);
});

test("a missing or overlong file stops the server, which names it beside the configuration", async () => {
  await writeFile(join(folder, "long.md"), "a".repeat(10_001));
  for (const [file, cause] of [["absent.md", "cannot be read"], ["long.md", "has over 10000 characters"]]) {
    const config = join(folder, "inquest.toml");
    await writeFile(config, configure(file));
    const command = ["serve", "--config", config, "--data", folder, "--listen", "127.0.0.1:0"];
    const { stderr } = spawnSync(process.env.INQUEST_BIN, command, { encoding: "utf8", timeout: 60_000 });
    assert.ok(stderr.includes(`template_file names ${join(folder, file)}, which ${cause}`), stderr);
  }
});

test("the preview warns of a secret in a heading", async () => {
  const slug = await write("## Why DB_PASSWORD=Zq81xk4Tm2 expired\nNobody renewed it.");
  assert.match(await read("post-mortem", slug), /may contain a password or key, in a heading/);
});
