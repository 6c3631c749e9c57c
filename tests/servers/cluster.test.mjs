// One case of each guarantee about several servers. tests/browser/cluster.test.mjs and cluster-crashes.test.mjs have the others.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, before, test } from "node:test";
import {
  PASSWORD, describeSource, loadState, openSoloIncident, queryFields, readCookie, readUntil, retry, startCluster, startCountingSource, uploadText,
} from "../support/cluster.mjs";
import { desk, post, signIn } from "../browser/desk.mjs";
import { confirmRedaction, createJoinLink, listJoinLinks } from "../support/forms.mjs";
import { succeed } from "../support/released.mjs";

/** With this many, some writes are still under way when the first is acknowledged. */
const CONCURRENT_WRITES = 8;
let cluster, a, b, metrics, fragile;

before(async () => {
  [metrics, fragile] = [await startCountingSource(), await startCountingSource()];
  cluster = await startCluster(describeSource("metrics", metrics) + describeSource("fragile", fragile, "stressed = true, timeout_secs = 600"));
  [a, b] = cluster.servers;
});
after(async () => {
  for (const source of [metrics, fragile]) source?.close();
  await cluster?.stop();
});

const waitUntilReady = () => Promise.all(cluster.servers.map((server) => retry("readiness", async () => (await server.readiness()) === 200)));

test("a query waits while the other server uses a stressed source's only permit", async () => {
  const slug = await openSoloIncident(a.ada, "Limits", "fragile");
  const first = a.ada.run(slug, queryFields("fragile", "held_first"));
  const release = await retry("the first query at the source", () => fragile.held.get("held_first"));
  const second = b.ada.run(slug, queryFields("fragile", "second"));
  await readUntil(await b.ada.get(`/i/${slug}/live`), /"evidence":"E-2"[^}]*"place":1/);
  release();
  await Promise.all([first, second]);
  assert.deepEqual([fragile.peak, fragile.queries.includes("second")], [1, true]);
});

test("signing out or revoking a link ends the live stream on the other server", async () => {
  const slug = await openSoloIncident(a.ada, "Revocation", "metrics");
  const user = await signIn(a.address, "Ada", PASSWORD);
  const secret = (await createJoinLink(a.ada.send, { slug, role: "reader", hours: "1" })).address.split("/").pop();
  const guest = readCookie(await post(b.address, undefined, "join", { secret, name: "Gus" }));
  const [{ id: link }] = await listJoinLinks(a.ada, slug);
  const cases = [["User", user.cookie, () => user.send("sign-out")], ["Guest", guest, () => a.ada.send("revoke-join-link", { slug, link })]];
  for (const [name, cookie, revoke] of cases) {
    const stream = await desk(b.address, cookie).get(`/i/${slug}/live`);
    await revoke();
    await a.ada.send("write-paragraph", { slug, text: `${name} has left.` });
    assert.ok(!(await readUntil(stream, /event: reload/)).includes(`${name} has left.`));
    await assert.rejects(loadState(desk(b.address, cookie), slug), /401/);
  }
});

test("redacted text is not served by a server that missed the notification", async () => {
  const slug = await openSoloIncident(a.ada, "Leak", "metrics");
  await uploadText(a, slug, "2026-09-10 13:18:00 the password is hunter2\n");
  await a.ada.run(slug, queryFields("metrics", 'up{key="hunter2"}'));
  await a.ada.send("write-stand", { slug, text: "Rotating hunter2." });
  const pages = ["", "/state", "/log", "/E-1", "/E-1/raw", "/E-2", "/post-mortem.json"].map((path) => `/i/${slug}${path}`);
  const paths = [...pages, "/", "/search?q=Rotating", `/rpc/file-text?slug=${slug}&evidence=E-1&filter[search]=password`];
  async function listLeaks() {
    const texts = await Promise.all(paths.map(async (path) => (await fetch(b.address + path, { headers: { cookie: b.ada.cookie } })).text()));
    return paths.filter((_, index) => texts[index].includes("hunter2"));
  }
  assert.deepEqual(await listLeaks(), paths);

  b.process.kill("SIGSTOP");
  try {
    await cluster.postgres.restart();
    await retry("the first server", async () => (await a.readiness()) === 200);
    await confirmRedaction(a.ada.send, { slug, text: "hunter2", why: "A password." });
  } finally {
    b.process.kill("SIGCONT");
  }
  assert.deepEqual(await listLeaks(), []);
  await waitUntilReady();
  assert.deepEqual(await listLeaks(), []);
  assert.doesNotMatch(await readUntil(await b.ada.get(`/i/${slug}/live?after=0`), /A password\./), /hunter2/);
});

// The killed server stays down, so its case comes last.
const CRASHES = { PostgreSQL: () => cluster.postgres.restart("immediate").then(waitUntilReady), "a server": () => a.kill() };

for (const [victim, crash] of Object.entries(CRASHES)) {
  test(`a crash of ${victim} neither loses nor duplicates an acknowledged write`, async () => {
    const slug = await retry("a new incident", () => openSoloIncident(a.ada, `Crash of ${victim}`, "metrics"));
    const loadTexts = async () => {
      const { paragraphs } = await retry("the state", () => loadState(b.ada, slug));
      return Object.fromEntries(Object.entries(paragraphs).map(([id, paragraph]) => [id, JSON.stringify(paragraph).match(/Write \d+/)[0]]));
    };
    const forms = Array.from({ length: CONCURRENT_WRITES }, (_, index) => ({ slug, text: `Write ${index}`, command_id: randomUUID() }));
    const write = async (server, form) => [(await server.ada.send("write-paragraph", form)).ids[0], form.text];
    const writes = forms.map((form) => write(a, form));
    await Promise.any(writes);
    await crash();
    const acknowledged = (await Promise.allSettled(writes)).filter(({ status }) => status === "fulfilled");
    const survivors = await loadTexts();
    for (const { value: [id, text] } of acknowledged) assert.equal(survivors[id], text);

    // A client cannot tell a lost request from a lost reply, so it sends the same form again.
    const repeated = await Promise.all(forms.map((form) => retry(form.text, () => write(b, form))));
    assert.deepEqual(Object.entries(await loadTexts()).sort(), repeated.sort());
    succeed(["verify", slug, "--database", cluster.database]);
  });
}
