// Taking a secret out of the record: by a person at the screen, and to the last byte.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFile, readdir } from "node:fs/promises";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { hydrated } from "./demo.mjs";
import { ALL_APPENDICES } from "./desk.mjs";
import { DEFAULT_APPENDICES, confirmRedaction } from "../support/forms.mjs";
import { databaseContains } from "../support/operator.mjs";
import { sample, startPrometheusRoom } from "./stub.mjs";
import { launchBrowser } from "./support.mjs";
import { chooseFromMenu, dialog } from "./ui.mjs";

const secret = "hunter2-hunter2";
let browser;
let room;
before(async () => {
  browser = await launchBrowser();
  // The source repeats the query in its answer, as an error or a label may.
  room = await startPrometheusRoom(async (request, response, body) => {
    const asked = decodeURIComponent(body);
    const answer = request.url.includes("buildinfo")
      ? await sample("prometheus3/buildinfo.json")
      : JSON.stringify({
          status: "success",
          data: { resultType: "matrix", result: [{ metric: { host: asked.includes(secret) ? secret : "broker-1" }, values: [[1789045200, "7"]] }] },
        });
    response.writeHead(200, { "content-type": "application/json" }).end(answer);
  });
});
after(async () => {
  await browser?.close();
  await room?.stop();
});

/** The files below a folder that hold a text. */
async function holding(folder, text) {
  const found = [];
  for (const entry of await readdir(folder, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const bytes = await readFile(join(entry.parentPath, entry.name));
    if (bytes.includes(text)) found.push(entry.name);
  }
  return found;
}

test("a secret is looked for, taken out with a reason, and gone from files, pages and other browsers, and the record verifies", async () => {
  await room.ada.run(room.slug, { stream: "prometheus", language: "promql", text: `up{host="${secret}"}`, from: "2026-09-10 13:00", to: "2026-09-10 13:10", step: "60" });
  await room.ada.send("write-paragraph", { slug: room.slug, text: `The password is ${secret}, see E-1.` });
  const other = await room.open(browser, room.ben, `/i/${room.slug}`);
  await other.page.getByText(`The password is ${secret}`).first().waitFor();
  const { context, page, complaints } = await room.open(browser, room.ada, `/i/${room.slug}`);
  await chooseFromMenu(page, "Incident actions", "Redact");
  const form = dialog(page, "Redact");
  await form.getByLabel("Exact text").fill(secret);
  await form.getByRole("button", { name: "Preview" }).click();
  await form.getByText("Deletes the stored data of E-1.").waitFor();
  await form.getByLabel("Reason").fill("It contained a password.");
  await form.getByRole("button", { name: "Redact" }).click();
  await other.page.getByText("The password is [redacted]").first().waitFor();
  await hydrated(other.page);
  assert.ok(!(await other.page.content()).includes(secret), "another browser shows it no more");
  await page.getByText("The password is [redacted]").first().waitFor();
  assert.deepEqual(await holding(room.data, secret), []);
  assert.equal(await databaseContains(room.data, secret), false);
  const verified = spawnSync(process.env.INQUEST_BIN, ["verify", room.slug, "--data", room.data]);
  assert.equal(verified.status, 0, String(verified.stdout));
  assert.match(String(verified.stdout), /[23] partly redacted/);
  for (const path of [`/i/${room.slug}/state`, `/i/${room.slug}/post-mortem.json`, `/i/${room.slug}/post-mortem.html?${ALL_APPENDICES}`]) {
    assert.ok(!(await (await room.ada.get(path)).text()).includes(secret), path);
  }
  await context.close();
  await other.context.close();
  assert.deepEqual(complaints.filter((line) => !line.includes("net::ERR")), []);
});

test("evidence whose answer was taken out says so, and keeps its query, window and number", async () => {
  const { context, page } = await room.open(browser, room.ada, `/i/${room.slug}/E-1`);
  await page.getByText('up{host="[redacted]"}').first().waitFor();
  await page.getByText("The stored data was redacted.").first().waitFor();
  const raw = await page.request.get(`${room.address}/i/${room.slug}/E-1/raw`);
  assert.equal(raw.status(), 404);
  await context.close();
});

test("a text that nothing holds, one that is too short, and a reason that repeats it are refused", async () => {
  for (const [fields, words] of [
    [{ text: "nothing holds this", why: "A name." }, "no event"],
    [{ text: "abc", why: "A name." }, "3 characters"],
    [{ text: "The password", why: "The password was in it." }, "repeats"],
    [{ text: "", why: "A name." }, "no text or evidence"],
  ]) {
    await assert.rejects(confirmRedaction(room.ada.send, { slug: room.slug, ...fields }), (error) => error.message.includes("422") && error.message.includes(words));
  }
});

test("the dialog of one result lists what it erases without being asked", async (t) => {
  const { slug, ada } = room;
  await ada.run(slug, { stream: "prometheus", language: "promql", text: "up", from: "2026-09-10 13:00", to: "2026-09-10 13:10", step: "60" });
  await ada.send("publish-version", { slug, profile: "internal", appendices: DEFAULT_APPENDICES });
  const { context, page } = await room.open(browser, ada, `/i/${slug}/E-2?dialog=redact&item=E-2`);
  t.after(() => context.close());
  const form = dialog(page, "Redact");
  await form.getByText("Deletes the stored data of E-2.").waitFor();
  await form.getByText(/figures of published version 1/).waitFor();
  await form.getByLabel("Reason").fill("It named a customer.");
  await form.getByRole("button", { name: "Redact" }).click();
  await page.getByText("The stored data was redacted.").first().waitFor();
});
