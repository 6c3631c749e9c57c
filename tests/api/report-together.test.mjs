// Authors of a post-mortem see who writes what, and correct each other's follow-ups.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { confirmRedaction } from "../support/forms.mjs";

const server = await startPrometheusRoom((_, response) => response.end("{}"));
after(() => server.stop());
const { ada, ben, slug } = server;
const share = (person, tab, sections = "") => person.send("share-open-sections", { slug, tab, sections });
const edit = (person, edit) => person.send("edit-report", { slug, edit: JSON.stringify(edit) });
const read = async (path) => (await ada.get(`/i/${slug}/${path}`)).text();

test("each tab shares its open sections with other people, until it closes them or falls silent", async () => {
  await share(ada, 1, "summary no-such-section");
  assert.deepEqual(await share(ada, 2, "summary"), []);
  assert.deepEqual(await share(ben, 1), [{ section: null, colleague: "Ada" }, { section: "summary", colleague: "Ada" }]);
  await share(ada, 1);
  assert.deepEqual(await share(ben, 1), [{ section: "summary", colleague: "Ada" }]);
  // Ben's requests keep the shared value alive, so only the expiry of Ada's own tab ends this.
  while ((await share(ben, 1, "impact")).length > 0) await sleep(500);
});

test("a section names whoever last changed its text, and not who chose a row", async () => {
  const findWriter = async () => (await (await ada.get(`/rpc/report-screen?slug=${slug}`)).json()).view.editor.sections.find(({ key }) => key === "timeline").notes.match(/Last written by (\w+)/)?.[1];
  await edit(ben, { write: { section: "timeline", text: "All times are UTC." } });
  await edit(ada, { show_row: { row: "M-1", is_shown: false } });
  assert.equal(await findWriter(), "Ben");
  await edit(ada, { write: { section: "timeline", text: "Times are UTC." } });
  assert.equal(await findWriter(), "Ada");
  assert.doesNotMatch(await read("post-mortem.html"), /Last written/);
  await edit(ada, { restore: { section: "timeline" } });
  assert.equal(await findWriter(), undefined);
});

test("an open follow-up is reworded, and keeps its earlier texts until a redaction", async () => {
  const { ids: [id] } = await ada.send("save-follow-up", { slug, "form[text]": "Rotate hunter2xyz." });
  await ben.send("save-follow-up", { slug, "form[id]": id, "form[text]": "Rotate the pasword." });
  const rest = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${slug}`);
  await rest.call(`/items/${id}`, { text: "Rotate the password." });
  assert.match(await read("post-mortem.md"), /Rotate the password\./);
  assert.doesNotMatch(await read("post-mortem.md"), /pasword|hunter2xyz/);
  assert.match(await read(id), /Before edit.*pasword.*Before edit.*hunter2xyz/s);
  await confirmRedaction(ada.send, { slug, text: "hunter2xyz", why: "A secret." });
  assert.doesNotMatch(await read(id), /hunter2xyz/);
  await ada.send("close-follow-up", { slug, follow_up: id, done: "true" });
  assert.equal((await rest.send(`/items/${id}`, { text: "Something else." })).status, 409);
});
