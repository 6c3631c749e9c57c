// Operates the forms that record a finding and resolve an incident.

import { hydrated } from "./demo.mjs";
import { dialog } from "./ui.mjs";

/** @typedef {import("../../app/web/node_modules/playwright-core").Page} Page */
/** @typedef {import("../../app/web/node_modules/playwright-core").Locator} Locator */

const TEST_RESULTS = { agrees: "It agrees with the hypothesis", rulesOut: "It rules the hypothesis out", inconclusive: "It is inconclusive" };

/**
 * Shows the list of questions in a finding's form.
 * @param {Page | Locator} scope holds one such form
 */
export async function showFindingOptions(scope) {
  const toggle = scope.locator(".finding-defaults").getByRole("button");
  if ((await toggle.getAttribute("aria-expanded")) === "false") await toggle.click();
}

/**
 * Unfolds the rarer fields of a dialog that adds an action or resolves the incident.
 * @param {Locator} opened
 */
export async function showMoreOptions(opened) {
  const options = opened.locator(".more-options");
  if ((await options.getAttribute("open")) === null) await options.getByText("More options").click();
}

/**
 * Fills in a finding's form and submits it.
 * @param {Page | Locator} scope holds one such form
 * @param {{ text?: string, meaning?: string, hypothesis?: string, newHypothesis?: string, question?: string, result?: keyof typeof TEST_RESULTS }} finding
 *   `meaning`, `hypothesis` and `question` are values such as `rules_out`, `H-1` and `Q-1`.
 */
export async function recordFinding(scope, { text, meaning, hypothesis, newHypothesis, question, result }) {
  if (text) await scope.getByRole("textbox", { name: "Finding", exact: true }).fill(text);
  if (meaning) await scope.getByRole("radio", { name: meaning.replace("_", " "), exact: true }).check();
  if (question) await showFindingOptions(scope);
  if (hypothesis) await scope.getByRole("combobox", { name: "Hypothesis" }).selectOption(hypothesis);
  if (newHypothesis) await scope.getByRole("textbox", { name: "New hypothesis" }).fill(newHypothesis);
  if (question) await scope.getByLabel("Question it answers").selectOption(question);
  if (result) await scope.getByRole("radio", { name: TEST_RESULTS[result] }).check();
  await scope.getByRole("button", { name: "Record finding" }).click();
}

/**
 * Makes a recorded finding a step in the open dialog "Link to a hypothesis", without saving.
 * @param {Page} page
 * @param {{ role: string, hypothesis?: string }} step `role` is a value such as `cause`
 */
export async function chooseStep(page, { role, hypothesis }) {
  const opened = page.getByRole("dialog", { name: /to a hypothesis$/ });
  await opened.getByLabel("Meaning").selectOption(role);
  if (hypothesis) await opened.getByRole("combobox", { name: "Hypothesis" }).selectOption(hypothesis);
  return opened;
}

/**
 * Fills in the open dialog "Resolve incident", and waits for the report.
 * @param {Page} page
 * @param {{ cause?: string, impact?: string, summary?: string }} answers `cause` is in the person's own words. It is needed unless a
 *   hypothesis has support.
 */
export async function resolveIncident(page, { cause, impact, summary } = {}) {
  const opened = dialog(page, "Resolve incident");
  if (cause) {
    await opened.getByRole("radio", { name: /^(In your own words|Something else)$/ }).check();
    await opened.getByRole("textbox", { name: "What caused it?" }).fill(cause);
  }
  if (impact) await opened.getByLabel("What was the impact?").fill(impact);
  if (summary) {
    await showMoreOptions(opened);
    await opened.getByRole("textbox", { name: "Summary" }).fill(summary);
  }
  await Promise.all([page.waitForEvent("load"), opened.getByRole("button", { name: "Resolve and open the report" }).click()]);
  await hydrated(page);
}
