// Inquest behind a real nginx, configured with the server block from the operations guide.

import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { hydrated } from "./demo.mjs";
import { signIn } from "./desk.mjs";
import { createCertificate, startNginx } from "./nginx.mjs";
import { inquest, openIncident, scratchFolder } from "../support/operator.mjs";
import { findFreePort } from "../support/ports.mjs";
import { launchBrowser, openPage, startServer } from "./support.mjs";

const form = { name: "Ada", password: "a password for tests" };
const guide = await readFile(new URL("../../docs/operate/one-server.md", import.meta.url), "utf8");
const documented = guide.match(/```nginx\n([^]*?)```/)[1];
const bare = documented.replace(" http2", "").replace(/^ *(proxy_(?!pass)|client_).*\n/gm, "");
const plainHttp = bare.replace(" ssl;", ";");

let browser;
before(async () => {
  browser = await launchBrowser();
});
after(() => browser?.close());

/** Starts Inquest behind nginx. `page` is signed in through the proxy; `ada` talks to Inquest directly. */
async function start(t, serverBlock) {
  const folder = await scratchFolder(t);
  const host = `127.0.0.1:${await findFreePort()}`;
  const origin = `${serverBlock.includes("443 ssl") ? "https" : "http"}://${host}`;
  const { context, page } = await openPage(browser, { baseURL: origin, ignoreHTTPSErrors: true });
  t.after(() => context.close());
  await writeFile(join(folder, "inquest.toml"), `[server]\npublic_url = "${origin}"\n`);
  const server = await startServer(["serve", "--config", join(folder, "inquest.toml")]);
  const local = serverBlock.replace("listen 443", `listen ${host}`).replace("http://127.0.0.1:3000", server.address).replaceAll("/etc/ssl", folder);
  createCertificate(folder, "inquest");
  await startNginx(t, folder, local).finally(() => t.after(() => server.stop()));
  inquest(["user", "add", form.name, "--data", server.data], form.password);
  const ada = await signIn(server.address, form.name, form.password);
  await page.request.post("/rpc/sign-in", { form });
  return { origin, context, page, ada, slug: await openIncident(ada, "Proxy") };
}

async function openWarRoom(page, slug) {
  await Promise.all([page.waitForRequest(/\/live\?/), page.goto(`/i/${slug}`)]);
  await hydrated(page);
}

async function assertLive({ page, ada, slug }, text) {
  await ada.send("write-paragraph", { slug, text });
  await page.getByText(text).first().waitFor();
}

for (const [name, serverBlock] of [["the documented configuration", documented], ["a bare proxy_pass with TLS", bare]]) {
  test(`in a browser, live updates arrive through ${name}`, async (t) => {
    const proxied = await start(t, serverBlock);
    await openWarRoom(proxied.page, proxied.slug);
    await assertLive(proxied, "Through the proxy.");
  });
}

test("in a browser, a proxy that holds events back causes a warning", async (t) => {
  const { page, slug } = await start(t, bare.replace("proxy_pass", "proxy_ignore_headers X-Accel-Buffering; proxy_pass"));
  await page.clock.install();
  await openWarRoom(page, slug);
  await page.clock.fastForward(11_000);
  await page.getByText("The connection was lost").waitFor();
});

test("in a browser, a connection that misses its heartbeat is replaced", async (t) => {
  const proxied = await start(t, documented);
  await proxied.page.clock.install();
  await openWarRoom(proxied.page, proxied.slug);
  await assertLive(proxied, "Before the silence.");
  await proxied.page.clock.fastForward(26_000);
  await proxied.page.getByText("The connection is back").waitFor();
  await proxied.page.emulateMedia({ media: "print" });
  assert.equal(await proxied.page.getByText("The connection is back").isVisible(), false);
  await proxied.page.emulateMedia({ media: "screen" });
  await assertLive(proxied, "After the silence.");
});

test("the documented configuration passes a file of the maximum size", async (t) => {
  const { page, slug } = await start(t, documented);
  const response = await page.request.put(`/i/${slug}/s/files/upload?name=heap.bin`, { data: Buffer.alloc(32 * 1024 * 1024), timeout: 0 });
  assert.equal(response.status(), 201);
});

for (const [scheme, serverBlock, secure] of [["https", documented, true], ["http", plainHttp, false]]) {
  test(`with an ${scheme} public URL, the session cookie is ${secure ? "" : "not "}Secure`, async (t) => {
    const { context } = await start(t, serverBlock);
    assert.deepEqual((await context.cookies()).map((cookie) => [cookie.name, cookie.secure, cookie.httpOnly]), [["inquest", secure, true]]);
  });
}

test("when the proxy rewrites Host, Origin is compared with the public URL", async (t) => {
  const { origin, page } = await start(t, plainHttp);
  const status = async (headers) => (await page.request.post("/rpc/sign-in", { form, headers })).status();
  assert.equal(await status({ origin }), 200);
  for (const other of ["http://elsewhere.example", `${origin}0`, "null"]) assert.equal(await status({ origin: other }), 403);
});
