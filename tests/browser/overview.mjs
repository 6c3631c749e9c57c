// Operates the overview: the status, and the tabs and the menu of the running note.

import { chooseFromMenu, dialog, submitDialog } from "./ui.mjs";

/** @typedef {import("playwright-core").Page} Page */

/**
 * @param {Page} page
 * @param {"Running note" | "Open questions" | "Actions"} name
 */
export const openNoteTab = (page, name) => page.locator("#note").getByRole("tab", { name }).click();

/**
 * Opens the list of each person's tasks, and returns it.
 * @param {Page} page
 */
export async function showWork(page) {
  await openNoteTab(page, "Open questions");
  return page.getByRole("region", { name: "Who is doing what" });
}

/**
 * @param {Page} page
 * @param {string} item
 */
export const chooseFromNoteMenu = (page, item) => chooseFromMenu(page, "More for the running note", item);

/**
 * @param {Page} page
 * @param {{ status?: string, impact?: string, nextStep?: string }} texts
 */
export async function updateStatus(page, { status, impact, nextStep }) {
  await page.getByRole("link", { name: /^(Update|Write a status)$/ }).click();
  const editor = dialog(page, "Update the status");
  for (const [name, text] of Object.entries({ "Current status": status, Impact: impact, "Next step": nextStep })) {
    if (text !== undefined) await editor.getByRole("textbox", { name }).fill(text);
  }
  await submitDialog(editor, "Save");
}

/** @param {Page} page */
export const acceptDrafts = (page) => page.getByRole("button", { name: /^Accept drafts?$/ }).click();
