// A citation made by release 0.2.0 shows its old row or says that it cannot. It never shows another.

import assert from "node:assert/strict";
import { test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { hydrated } from "./demo.mjs";
import { signIn } from "./desk.mjs";
import { PASSWORD, unpackFixture } from "../support/released.mjs";
import { launchBrowser, openPage, startServer } from "./support.mjs";

const INCIDENT = "/i/checkout-errors";

test("an old line keeps its place, and old pattern and field rows are reported as lost", async (t) => {
  const server = await startServer(["serve"], { data: await unpackFixture(t, "0.2.0/data") });
  const browser = await launchBrowser();
  try {
    const client = await signIn(server.address, "Commander", PASSWORD);
    const { context, page } = await openPage(browser);
    const [name, value] = client.cookie.split("=");
    await context.addCookies([{ name, value, url: server.address }]);
    const open = async (path) => {
      await page.goto(`${server.address}${INCIDENT}/${path}`);
      await hydrated(page);
    };

    // F-2: "Rejected coupons (E-23:70) precede pool timeouts (E-32:1), which set failing lines apart (E-35:1)."
    await open("E-23#line-70");
    assert.match(await page.locator("main tbody[aria-current]").innerText(), /coupon/i);
    for (const evidence of ["E-32", "E-35"]) {
      await open(`${evidence}#line-1`);
      await page.getByText("The cited row 1 cannot be recovered").waitFor();
      assert.equal(await page.locator(".log-comparison li[aria-current]").count(), 0, evidence);
    }

    const rest = restClient(server.address, createToken(server.data, "Script", { user: "Commander" }), INCIDENT.replace("/i/", "/incidents/"));
    async function proveWith(evidence, line) {
      const finding = { stream: "logs", text: `See ${evidence}:${line}.`, evidence: [evidence], meaning: "cause", hypothesis: `Line ${line} of result ${evidence.slice(2)} explains it.` };
      const { new_hypothesis: id } = await rest.call("/findings", finding);
      return (await (await client.get(`/rpc/steps-of-explanation?slug=checkout-errors&id=${id}`)).json()).steps[0].proof;
    }
    assert.match(await proveWith("E-23", 70), /<code>.*coupon/i);
    for (const evidence of ["E-32", "E-35"]) assert.match(await proveWith(evidence, 1), /The cited row was not stored/, evidence);
  } finally {
    await browser.close();
    await server.stop();
  }
});
