// The header's menus, dialogs and inbox.

import assert from "node:assert/strict";
import { afterEach, test } from "node:test";
import { desk } from "./desk.mjs";
import { browser, demo } from "./on-demo.mjs";
import { chooseFromMenu, dialog, submitDialog } from "./ui.mjs";

const slug = "lock-convoy";
const { page, complaints } = await demo.open(browser, "demo-coordinator", `/i/${slug}`);
const colleague = desk(demo.address, await demo.be("demo-metrics"));
const header = page.getByRole("banner");
afterEach(() => assert.deepEqual(complaints.splice(0), []));

test("a dialog keeps its input while the incident changes", async () => {
  await chooseFromMenu(page, "Incident actions", "Edit title");
  const form = dialog(page, "Edit incident");
  assert.equal(await form.getByLabel("Title").inputValue(), "Publisher batches timing out");
  await form.getByLabel("Call link").fill("https://example.org/call");
  await colleague.send("write-paragraph", { slug, text: "Written meanwhile." });
  await page.getByText("Written meanwhile.").waitFor();
  await submitDialog(form, "Save");
  assert.equal(await header.getByText("Join call").getAttribute("href"), "https://example.org/call");
});

test("a mention is new in the inbox until it has been seen", async () => {
  const { names } = await (await colleague.get(`/i/${slug}/state`)).json();
  await colleague.send("write-paragraph", { slug, text: `@${names["demo-coordinator"].name} please look.` });
  await page.getByRole("region", { name: "For you" }).getByText("please look.").waitFor();
  for (const unread of [1, 0]) {
    await header.getByRole("link", { name: "Inbox" }).click();
    const row = dialog(page, "Inbox").getByRole("listitem").filter({ hasText: "please look." });
    await row.getByText("mentioned you").waitFor();
    assert.equal(await row.locator(".badge").count(), unread);
    await dialog(page, "Inbox").getByLabel("Close").click();
  }
});

test("a decision is announced on any page, and stays until it is read", async () => {
  const reader = await demo.open(browser, "demo-metrics", `/i/${slug}/timeline`);
  const strip = reader.page.getByRole("region", { name: "For you" });
  const coordinator = desk(demo.address, await demo.be("demo-coordinator"));
  const text = "Restart broker-b, then wait for its replicas, and only then move the leaders back.";
  const { ids: [action] } = await coordinator.send("add-action", { status: "proposed", slug, text });
  await coordinator.send("review-action", { slug, action, approve: "false", why: "Too risky." });
  const news = strip.locator(".inbox-message", { hasText: text });
  await news.getByText("Declined by").waitFor();
  assert.match(await reader.page.title(), /^\(\d+\) .* · Timeline · /);
  await reader.page.reload();
  await news.getByText("Too risky.").waitFor();
  await strip.getByRole("button", { name: "Mark as read" }).click();
  await news.waitFor({ state: "detached" });
  assert.equal(await page.getByRole("region", { name: "For you" }).getByText(text).count(), 0);
  await reader.context.close();
});

for (const width of [1440, 390]) {
  test(`a decision is in view at the bottom of a long page, ${width} px wide`, async () => {
    const reader = await demo.open(browser, "demo-metrics", `/i/${slug}/timeline`);
    await reader.page.setViewportSize({ width, height: 800 });
    await reader.page.getByRole("main").evaluate((main) => (main.style.minHeight = "5000px"));
    await reader.page.evaluate(() => scrollTo(0, document.documentElement.scrollHeight));
    const coordinator = desk(demo.address, await demo.be("demo-coordinator"));
    const text = `Add ${width} partitions.`;
    const { ids: [action] } = await coordinator.send("add-action", { status: "proposed", slug, text });
    await coordinator.send("review-action", { slug, action, approve: "false", why: "Too many." });
    const strip = reader.page.getByRole("region", { name: "For you" });
    await strip.getByText(text).waitFor();
    const { y, height } = await strip.boundingBox();
    const covered = await reader.page.evaluate(() => parseFloat(getComputedStyle(document.documentElement).scrollPaddingTop));
    assert.ok((await reader.page.evaluate(() => scrollY)) > 3000);
    assert.ok(y >= 0 && y + height < 800 / 2, `the strip spans ${y} to ${y + height}`);
    assert.ok(y + height <= covered, "a focused control would be under the strip");
    await reader.context.close();
  });
}

test("a toast moves off the form field in its usual place", async () => {
  await page.evaluate(() => {
    const field = Object.assign(document.createElement("textarea"), { id: "obstacle" });
    field.style.cssText = "position: fixed; inset: auto 0 0; width: 100%; height: 120px";
    document.body.append(field);
  });
  await chooseFromMenu(page, "Incident actions", "Edit title");
  await submitDialog(dialog(page, "Edit incident"), "Save");
  await page.waitForFunction(() => {
    const toast = document.querySelector(".toast")?.getBoundingClientRect();
    return toast?.bottom <= document.querySelector("#obstacle").getBoundingClientRect().top;
  });
  await page.locator("#obstacle").evaluate((field) => field.remove());
});

test("severity and status change from their badges", async () => {
  await chooseFromMenu(page, "Severity", "SEV 3");
  await submitDialog(dialog(page), "Change severity");
  await header.locator(".badge", { hasText: "SEV 3" }).waitFor();
  await chooseFromMenu(page, "Status", "investigating");
  await submitDialog(dialog(page), "Change status");
  await header.locator(".badge", { hasText: "Investigating" }).waitFor();
});

test("Kafka views can be hidden and shown repeatedly", async () => {
  for (const [item, state] of [["Hide", "hidden"], ["Show", "visible"], ["Hide", "hidden"]]) {
    await chooseFromMenu(page, "Incident actions", `${item} Kafka views`);
    await page.locator(".sidebar").getByText("Kafka", { exact: true }).waitFor({ state });
  }
});

test("the theme outlasts signing out", async () => {
  await chooseFromMenu(page, "Account", "Dark theme");
  await chooseFromMenu(page, "Account", "Sign out");
  await page.waitForURL(/sign-in/);
  assert.equal(await page.locator("html").getAttribute("data-theme"), "dark");
});
