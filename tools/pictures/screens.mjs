// The pictures of the demo's finished Kafka incident, by file name.

import { replaceQuery } from "../../tests/browser/ui.mjs";

/** @typedef {import("./visitor.mjs").Visitor} Visitor */
/** @typedef {import("./visitor.mjs").Locator} Locator */

/**
 * @typedef {object} Screen
 * @property {string} path within the demo's Kafka incident
 * @property {(you: Visitor) => Promise<unknown>} [prepare]
 * @property {(you: Visitor) => [area: Locator, last?: Locator]} frame
 */

/** @type {Record<string, Screen>} */
export const SCREENS = {
  overview: { path: "", frame: ({ page }) => [page.locator("body")] },
  playbooks: { path: "/playbooks", frame: ({ main }) => [main, main.locator(".card").nth(1)] },
  leadership: { path: "/leadership", frame: ({ main }) => [main, main.getByRole("region", { name: "Stall signal" })] },
  "request-path": { path: "/queue-map", frame: ({ main }) => [main, main.locator(".card", { hasText: "Time per stage" }).last()] },
  "refuted-by-episodes": {
    path: "/E-115",
    prepare: (you) => you.see("Not raised in episode"),
    frame: ({ main }) => [main.locator(".card").first()],
  },
  traps: {
    path: "/s/metrics",
    async prepare({ main }) {
      await replaceQuery(main.page(), "sum by (job) (up == 0)");
      await main.getByText("This adds up zeros").click();
    },
    frame: ({ main }) => [main.locator(".query-form")],
  },
};
