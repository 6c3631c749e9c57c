// The controls of stream pages and item pages work.

import assert from "node:assert/strict";
import { test } from "node:test";
import { hydrated } from "./demo.mjs";
import { desk } from "./desk.mjs";
import { browser, demo } from "./on-demo.mjs";
import { findBarriers } from "./support.mjs";
import { chooseFromMenu, dialog, openDialog } from "./ui.mjs";

const incident = "/i/lock-convoy";

test("every submit button has a target, every dialog link opens a dialog, and every other button changes the page", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-metrics", "/", { permissions: ["clipboard-write"] });
  const opened = new Set();
  for (const path of ["/", "/new", ...["", "/s/metrics", "/Q-24", "/E-1", "/F-29"].map((page) => incident + page)]) {
    await page.goto(demo.address + path);
    await hydrated(page);
    const main = page.getByRole("main");
    assert.deepEqual(await page.locator("button:not([type=button], [popovertarget], [hidden])").evaluateAll(listWithoutTarget), [], path);
    for (const href of await main.locator('a[href^="?dialog="]').evaluateAll((links) => links.map((link) => link.search))) {
      const { dialog: name, ...params } = Object.fromEntries(new URLSearchParams(href));
      if (opened.has(name)) continue;
      opened.add(name);
      await (await openDialog(page, name, params)).getByRole("button", { name: "Close", exact: true }).click();
      await dialog(page).waitFor({ state: "detached" });
    }
    for (const button of await main.locator("button[type=button]:visible").elementHandles()) {
      if (await button.isVisible()) assert.ok(await button.evaluate(clickAndObserve), await button.innerText());
    }
  }
  await context.close();
  assert.ok(opened.has("retract") && opened.has("upload-token"));
  assert.deepEqual(complaints, []);
});

function listWithoutTarget(buttons) {
  return buttons.filter(({ form }) => !form || (form.method === "post" && !form.hasAttribute("action"))).map((button) => button.outerHTML);
}

function clickAndObserve(button) {
  return new Promise((resolve) => {
    const isClock = ({ target }) => (target.closest ? target : target.parentElement)?.closest("time, #plan, .topbar");
    const observer = new MutationObserver((changes) => changes.every(isClock) || resolve(true));
    observer.observe(document.body, { subtree: true, childList: true, attributes: true, characterData: true });
    setTimeout(() => resolve(false), 10_000);
    button.click();
  });
}

test("the demo's coordinator gets from a stream to a new chart in its default time range", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", `${incident}/s/metrics`);
  await page.getByRole("button", { name: /^Sign in as .* to query$/ }).click();
  await page.locator(".cm-content").waitFor();
  await page.locator(".cm-content").fill("kafka_server_replicamanager_leadercount");
  const run = page.getByRole("button", { name: "Run", exact: true });
  const [response] = await Promise.all([page.waitForResponse("**/rpc/run-query"), run.click()]);
  const { evidence } = await response.json();
  const result = page.getByRole("article", { name: evidence });
  await result.getByRole("tab", { name: "Chart" }).waitFor();
  await chooseFromMenu(result, `Chart options for ${evidence}`, "Pin to overview");
  await result.getByText("Unpin from overview").waitFor({ state: "attached" });
  await chooseFromMenu(result, `Actions for ${evidence}`, "Run again");
  await result.waitFor({ state: "detached" });

  await page.getByRole("tab", { name: "Queries" }).click();
  await page.getByRole("link", { name: /earlier run/ }).first().click();
  await page.getByRole("region", { name: "Record" }).getByRole("link", { name: evidence }).click();
  const drawer = dialog(page, `Evidence ${evidence}`);
  await drawer.getByText("Same headline").waitFor();
  await drawer.getByLabel("Add a comment").fill("Matches the dashboard.");
  await drawer.getByRole("button", { name: "Comment" }).click();
  await drawer.getByRole("paragraph").getByText("Matches the dashboard.").waitFor();
  assert.deepEqual([...complaints, ...(await findBarriers(page))], []);
  await context.close();
});

test("every example query of the ticket shop's metrics is answered by the recording", async () => {
  const owner = desk(demo.address, await demo.be("demo-coordinator"));
  const [, examples] = (await (await owner.get("/rpc/workspace?slug=slow-seat-maps&stream=metrics")).json()).view;
  assert.ok(examples.length >= 3);
  for (const { ask, window } of examples) {
    const [from, to] = [window.start, window.end].map((micros) => new Date(micros / 1000).toISOString());
    const fields = { stream: "metrics", language: "promql", text: ask.text, from, to, step: ask.step_secs ?? "instant" };
    const { what } = await owner.run("slow-seat-maps", fields);
    assert.equal(what.run.progress.answered.summary.reason, undefined, ask.text);
  }
});

test("the editor opens with the query of the result below it", async () => {
  for (const [person, slug] of [["demo-metrics", "lock-convoy"], ["demo-coordinator", "slow-seat-maps"]]) {
    const { context, page } = await demo.open(browser, person, `/i/${slug}/s/metrics`);
    const result = await page.getByRole("article", { name: /^Evidence/ }).textContent();
    const text = await page.getByRole("form", { name: "Query editor" }).locator("[name=text]").inputValue();
    assert.ok(text !== "" && result.includes(text), `${slug}: ${text}`);
    await context.close();
  }
});
