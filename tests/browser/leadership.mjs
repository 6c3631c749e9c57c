// Drives the Leadership page over HTTP, and the query dialog of the Kafka pages.

import { until } from "./desk.mjs";
import { startRoom } from "./stub.mjs";
import { dialog } from "./ui.mjs";

/** Starts Inquest in front of `source` (`{ url, stop }`). Both stop with the test. */
export async function startInquest(context, source, settings = "") {
  context.after(() => source.stop());
  const server = await startRoom(`[[source]]\nname = "prometheus"\nkind = "prometheus"\nurl = "${source.url}"\n${settings}\n`, "prometheus");
  context.after(() => server.stop());
  return server;
}

/** Opens an incident. `take` records a reading and returns the page; `show` returns the page for a selection. */
export async function openIncident({ ada }, source = "prometheus") {
  const slug = await ada.send("start-incident", {
    title: `Leaders ${crypto.randomUUID()}`, severity: "2", onset: "", description: "", labels: "", "sources[0]": source, streams: "", solo: "on",
  });
  async function show(ask = {}) {
    const query = new URLSearchParams([["slug", slug], ...Object.entries(ask).map(([name, value]) => [`ask[${name}]`, value])]);
    const { view } = await (await ada.get(`/rpc/leadership?${query}`)).json();
    const table = view.sheets[0]?.table;
    const rows = (table?.rows ?? []).map((row) => row.map((cell) => cell.of)).filter(([name]) => name !== "no leader");
    // Beside a signal, the table is in the order of the counts.
    rows.sort(([one], [other]) => one.localeCompare(other, "en", { numeric: true }));
    const numbers = (index) => rows.map((row) => (row[index] === undefined ? null : Number(row[index])));
    const state = table?.columns.findIndex(({ name }) => name === "state");
    const stateOf = (broker) => rows.find(([name]) => name.includes(broker))[state];
    return { ...view, leaders: numbers(1), ratios: numbers(2), hasTotal: numbers(2).some((ratio) => ratio !== null), stateOf };
  }
  async function take(fields) {
    await ada.send("take-leadership", { slug, stream: source, ...fields });
    await until("all answers", async () => {
      const { state } = await (await ada.get(`/i/${slug}/state`)).json();
      return Object.values(state.evidence).every(({ what }) => !what.run || what.run.progress.answered);
    });
    return show();
  }
  return { slug, show, take };
}

/** Formats Unix seconds for a form. */
export const iso = (secs) => new Date(secs * 1000).toISOString();

/** Opens a Kafka page's query dialog and sets its time range. */
export async function openQuery(page, from, to) {
  await page.getByRole("link", { name: "Query metrics" }).click();
  const picker = dialog(page).getByRole("group", { name: "Time range" });
  await picker.locator("summary").click();
  await picker.getByLabel("From").fill(from);
  await picker.getByLabel("To").fill(to);
  await page.keyboard.press("Escape");
  return dialog(page);
}

/** The card with the table of partitions. */
export const findTable = (page) => page.getByRole("region", { name: "Partitions by leader" });

/** The rows of that table, each as an object with its column's headings as keys. `selector` picks some of them. */
export const readRows = (page, selector = "tbody tr") =>
  findTable(page).locator(selector).evaluateAll((rows) => rows.map((row) => {
    const headings = [...row.closest("table").querySelectorAll("thead th")].map((heading) => heading.textContent);
    return Object.fromEntries([...row.children].map((cell, index) => [headings[index], cell.textContent.trim()]));
  }));

/** How many partitions each leader in that table has. `null` is unknown. */
export async function readCounts(page) {
  const rows = await readRows(page, "tr.sums");
  return Object.fromEntries(rows.map(({ Leader, Partition }) => [Leader, Partition === "unknown" ? null : Number(Partition.replace(/\D/g, ""))]));
}

/** Chooses from the list "Partitions of", as with a pointer. */
export const choosePartitions = (page, label) => page.getByLabel("Partitions of", { exact: true }).selectOption({ label });
