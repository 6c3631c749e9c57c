// Pasted and oversized input, from the form to the lab's Prometheus.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { startRoom } from "../browser/stub.mjs";
import { findBarriers, launchBrowser } from "../browser/support.mjs";

let browser;
let server;
before(async () => {
  browser = await launchBrowser();
  server = await startRoom(`[[source]]\nname = "metrics"\nkind = "prometheus"\nurl = "${process.env.LAB_PROMETHEUS}"\n`, "metrics");
});
after(async () => {
  await browser?.close();
  await server?.stop();
});

async function paste(text) {
  const opened = await server.open(browser, server.ada, `/i/${server.slug}/s/metrics?paste=`);
  await opened.page.getByLabel("URL or curl command").focus();
  await opened.page.keyboard.insertText(text);
  await opened.page.keyboard.press("Enter");
  return opened;
}

const getHeadline = (evidence) => evidence.what.run.progress.answered.summary.headline.text;

test("a pasted curl command keeps its line breaks", async () => {
  const { page, complaints } = await paste(`curl ${process.env.LAB_PROMETHEUS}/api/v1/query \\\n--data-urlencode 'query=vector(40) # base\n+ 2'`);
  await page.getByRole("button", { name: "Run", exact: true }).and(page.locator(":focus")).waitFor();
  const [response] = await Promise.all([page.waitForResponse("**/rpc/run-query"), page.keyboard.press("Enter")]);
  assert.equal(getHeadline(await server.ada.answered(server.slug, (await response.json()).evidence)), "42");
  assert.deepEqual(complaints, []);
});

test("a long URL that cannot be translated is kept as a link with the reason", async () => {
  const url = `http://kibana.test/app/discover#/?_g=(time:(from:now-1h,to:now))&_a=(columns:!(${"message,".repeat(600)}`;
  const { page, complaints } = await paste(url);
  await page.getByRole("button", { name: "Keep as a link" }).click();
  await page.getByRole("heading", { name: "Not run" }).waitFor();
  const { state } = await (await server.ada.get(`/i/${server.slug}/state`)).json();
  const link = Object.values(state.evidence).map((evidence) => JSON.stringify(evidence)).find((json) => json.includes(url));
  assert.match(link, /the _a parameter of the URL is cut off/);
  assert.deepEqual([...complaints, ...(await findBarriers(page))], []);
});

test("oversized PromQL is refused, and the server keeps working", async () => {
  const run = (text) => server.ada.run(server.slug, { stream: "metrics", language: "promql", text, from: "", to: "", step: "instant" });
  await assert.rejects(run(`${"-".repeat(65_000)}a`), /16,?000/);
  await assert.rejects(run(`${"a+".repeat(7_000)}a`), /more than 500 operators/);
  await assert.rejects(run(`up{${String.raw`a=~"\\w{100}",`.repeat(800)}}`), /more than 256 regular expressions/);
  assert.equal(getHeadline(await run(`${"1+".repeat(500)}vector(1)`)), "501");
});
