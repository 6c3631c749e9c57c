// Takes the manual's pictures and exports its example: all of them, or those named in the arguments. Run it with `cargo xtask pictures`.

import { mkdir } from "node:fs/promises";
import { hydrated, startDemo } from "../../tests/browser/demo.mjs";
import { serveSamples } from "../../tests/browser/prometheus.mjs";
import { startRoom } from "../../tests/browser/stub.mjs";
import { launchBrowser, openPage } from "../../tests/browser/support.mjs";
import { startLab } from "../../tests/support/lab.mjs";
import { savePicture } from "./camera.mjs";
import { EXAMPLE, exportExample } from "./example.mjs";
import { INCIDENT_PICTURES, showIncident } from "./incident.mjs";
import { SCREENS } from "./screens.mjs";
import { TUTORIAL } from "./tutorial.mjs";
import { Visitor } from "./visitor.mjs";
import { showWall } from "./wall.mjs";

const FOLDER = new URL("../../docs/images/", import.meta.url);
const viewport = { width: 1440, height: 900 };
const names = process.argv.slice(2);
const missing = new Set(names);

/** @param {string} name */
const isWanted = (name) => names.length === 0 || missing.has(name);

/** @type {import("./visitor.mjs").Camera} */
async function takePicture(name, area, last) {
  if (!isWanted(name)) return;
  const bytes = await savePicture(new URL(`${name}.png`, FOLDER), area, last);
  missing.delete(name);
  console.log(`   ${name}.png, ${Math.round(bytes / 1000)} kB`);
}

async function showScreens() {
  for (const [name, { path, user = "demo-metrics", prepare, frame }] of Object.entries(SCREENS)) {
    if (!isWanted(name)) continue;
    const { page, context } = await demo.open(browser, user, `/i/lock-convoy${path}`, { viewport });
    const you = new Visitor(page, takePicture);
    await prepare?.(you);
    await takePicture(name, ...frame(you));
    await context.close();
  }
}

/** A diagnosis sends queries of its own, so it needs a real source. */
async function showDiagnosis() {
  const start = Date.UTC(2026, 8, 10, 13) / 1000;
  const samples = Array.from({ length: 60 }, (_, minute) => `http_errors_total{job="mailer"} ${minute} ${start + 60 * minute}\n`);
  const prometheus = await serveSamples(`${samples.join("")}# EOF\n`);
  let server;
  try {
    server = await startRoom(`[[source]]\nname = "metrics"\nkind = "prometheus"\nurl = "${prometheus.url}"\n`, "metrics");
    const query = { stream: "metrics", language: "promql", text: 'http_errors_total{job="mialer"}', from: "2026-09-10 13:00", to: "2026-09-10 14:00" };
    await server.ada.run(server.slug, query);
    const { page } = await server.open(browser, server.ada, `/i/${server.slug}/s/metrics`);
    const you = new Visitor(page, takePicture);
    await you.click("Why is this empty?");
    await you.see("mailer");
    await takePicture("results", you.main.getByRole("article"));
  } finally {
    await Promise.all([server?.stop(), prometheus.stop()]);
  }
}

async function showTutorial() {
  const { page } = await openPage(browser, { viewport });
  await page.goto(demo.address);
  await hydrated(page);
  const you = new Visitor(page, takePicture);
  for (const step of Object.values(TUTORIAL)) await step(you);
}

await mkdir(FOLDER, { recursive: true });
const [browser, demo] = await Promise.all([launchBrowser(), startDemo()]);
try {
  // The export comes first, because some screens add to the incident.
  if (isWanted(EXAMPLE)) {
    await exportExample(demo.address, await demo.be("demo-coordinator"));
    missing.delete(EXAMPLE);
  }
  await showScreens();
  if (isWanted("wall")) await showWall(browser, takePicture);
  if (isWanted("results")) await showDiagnosis();
  if (INCIDENT_PICTURES.some(isWanted)) {
    const lab = await startLab("rides");
    await showIncident(browser, lab.sources, takePicture).finally(lab.stop);
  }
  if (names.length === 0 || missing.size > 0) await showTutorial();
  if (missing.size > 0) throw new Error(`there is no picture named ${[...missing].join(" or ")}`);
} finally {
  await Promise.all([browser.close(), demo.stop()]);
}
