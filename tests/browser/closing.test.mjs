// A test can end while its page navigates. Without tests/support/closing.mjs, the page hangs in both builds of Chromium 156, and the
// context in the full one.

import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { after, test } from "node:test";
import { startSource } from "./stub.mjs";
import { launchBrowser, openPage } from "./support.mjs";

const requests = new EventEmitter();
const site = await startSource(({ url }, response) => {
  requests.emit(url);
  response.writeHead(200, { "content-type": "text/html" }).end("<p>A page");
});
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), site.close()]));

/** Runs in the page. It announces the commit of its navigation, and holds it up long enough for a request to close to arrive. */
function leaveSlowly() {
  addEventListener("pagehide", () => {
    navigator.sendBeacon("/leaving");
    const end = Date.now() + 250;
    while (Date.now() < end);
  });
  setTimeout(() => location.assign("/next"));
}

for (const target of ["page", "context"]) {
  test(`a ${target} closes while a navigation commits`, async () => {
    const opened = await openPage(browser);
    await opened.page.goto(site.address);
    await Promise.all([once(requests, "/leaving"), opened.page.evaluate(leaveSlowly)]);
    await opened[target].close();
    assert.ok(opened.page.isClosed());
  });
}
