// The pictures that the tutorial does not pass, by file name.

import { hydrated } from "../../tests/browser/demo.mjs";
import { replaceQuery } from "../../tests/browser/ui.mjs";

/** @typedef {import("./visitor.mjs").Visitor} Visitor */
/** @typedef {import("./visitor.mjs").Locator} Locator */

/**
 * @typedef {object} Screen
 * @property {string} path within the demo's Kafka incident
 * @property {string} [user] by default, the owner of the metrics stream
 * @property {(you: Visitor) => Promise<unknown>} [prepare]
 * @property {(you: Visitor) => [area: Locator, last?: Locator]} frame
 */

/** @type {Record<string, Screen>} */
export const SCREENS = {
  overview: { path: "", frame: ({ page }) => [page.locator("body")] },
  hypotheses: { path: "/hypotheses", frame: ({ main }) => [main, main.locator(".explanation")] },
  timeline: { path: "/timeline", frame: ({ main }) => [main, main.getByText("Last failed batch").last()] },
  charts: { path: "/s/metrics?e=E-112", frame: ({ main }) => [main.getByRole("article")] },
  files: { path: "/thread-dumps", frame: ({ main }) => [main, main.locator(".card", { hasText: "Thread pools by state" }).last()] },
  playbooks: { path: "/playbooks", frame: ({ main }) => [main, main.locator(".card").first()] },
  people: { path: "/people", user: "demo-coordinator", frame: ({ main }) => [main, main.locator(".card").last()] },
  leadership: { path: "/leadership", frame: ({ main }) => [main, main.locator(".card", { hasText: "Leaders per broker over time" }).last()] },
  "request-path": { path: "/queue-map", frame: ({ main }) => [main, main.locator(".card", { hasText: "Time per stage" }).last()] },
  "refuted-by-episodes": {
    path: "/H-2",
    async prepare({ page }) {
      for (const id of ["F-31", "E-115"]) await page.getByText(id).filter({ visible: true }).first().click();
      await page.getByText("Not raised in episode").waitFor();
    },
    frame: ({ main }) => [main.locator(".."), main.locator(".card").first()],
  },
  traps: {
    path: "/s/metrics",
    async prepare({ main }) {
      await replaceQuery(main.page(), "sum by (job) (up == 0)");
      await main.getByText("This adds up zeros").click();
    },
    frame: ({ main }) => [main.locator(".query-form")],
  },
  calculations: {
    path: "/calculate?e=E-112",
    async prepare(you) {
      await replaceQuery(you.page, "SELECT pod, count(*) * 5 AS blocked_minutes\nFROM E_112\nWHERE value < 0.2\nGROUP BY pod");
      await you.click("Run");
      await you.page.waitForURL(/\/E-\d+/);
      await hydrated(you.page);
    },
    frame: ({ main }) => [main, main.locator(".card", { hasText: "GROUP BY" }).last()],
  },
};
