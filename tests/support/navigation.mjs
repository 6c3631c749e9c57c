// Reaches the pages and views that have no link in the sidebar.

import { chooseFromMenu } from "../browser/ui.mjs";

/** @typedef {import("playwright-core").Page} Page */

/**
 * Opens the Kafka page from the sidebar, and then one of its tabs.
 * @param {Page} page
 * @param {"Leadership" | "Request path" | "Consumer groups"} name
 */
export async function openKafkaTab(page, name) {
  await page.locator(".sidebar").getByRole("link", { name: "Kafka", exact: true }).click();
  await page.getByRole("navigation", { name: "Kafka" }).getByRole("link", { name }).click();
  await page.getByRole("heading", { level: 1, name }).waitFor();
}

/**
 * Shows a view of the Hypotheses page, which must be open.
 * @param {Page} page
 * @param {"Tests with an expected result" | "All contradictions" | "All retractions"} name
 */
export async function openHypothesesView(page, name) {
  await chooseFromMenu(page.getByRole("main"), "More tools", name);
  const panel = page.getByRole("region", { name });
  await panel.waitFor();
  return panel;
}

/**
 * Types into the palette, and chooses its first result.
 * @param {Page} page
 * @param {string} text
 */
export async function openFromPalette(page, text) {
  await page.keyboard.press("Control+k");
  const search = page.getByRole("searchbox", { name: "Page, command, ID or text" });
  await search.fill(text);
  await search.press("Enter");
}
