// Takes the manual's pictures and exports its example: all of them, or those named in the arguments. Run it with `cargo xtask pictures`.

import { mkdir } from "node:fs/promises";
import { hydrated, startDemo } from "../../tests/browser/demo.mjs";
import { launchBrowser, openPage } from "../../tests/browser/support.mjs";
import { startDrillServer } from "../../tests/support/drill.mjs";
import { savePicture } from "./camera.mjs";
import { EXAMPLE, exportExample } from "./example.mjs";
import { SCREENS } from "./screens.mjs";
import { investigateTicketShop } from "./ticket-shop.mjs";
import { TUTORIAL } from "./tutorial.mjs";
import { Visitor } from "./visitor.mjs";

const FOLDER = new URL("../../docs/images/", import.meta.url);
const viewport = { width: 1440, height: 900 };
/** In the usual window, these pictures would have an empty area or half a row. */
const OTHER_VIEWPORTS = new Map([
  ["traces", { width: 1140, height: 900 }],
  ["logs", { width: 1440, height: 1051 }],
  ["post-mortem", { width: 1440, height: 925 }],
]);
const names = process.argv.slice(2);
const missing = new Set(names);

/** @param {string} name */
const isWanted = (name) => names.length === 0 || missing.has(name);

/** @type {import("./visitor.mjs").Camera} */
async function takePicture(name, area, last) {
  if (!isWanted(name)) return;
  const otherViewport = OTHER_VIEWPORTS.get(name);
  if (otherViewport) await area.page().setViewportSize(otherViewport);
  const bytes = await savePicture(new URL(`${name}.png`, FOLDER), area, last);
  if (otherViewport) await area.page().setViewportSize(viewport);
  missing.delete(name);
  console.log(`   ${name}.png, ${Math.round(bytes / 1000)} kB`);
}

async function showScreens() {
  for (const [name, { path, prepare, frame }] of Object.entries(SCREENS)) {
    if (!isWanted(name)) continue;
    const { page, context } = await demo.open(browser, "demo-metrics", `/i/lock-convoy${path}`, { viewport });
    const you = new Visitor(page, takePicture);
    await prepare?.(you);
    await takePicture(name, ...frame(you));
    await context.close();
  }
}

/** @param {string} address */
async function arrive(address) {
  const { page } = await openPage(browser, { viewport });
  await page.goto(address);
  await hydrated(page);
  return new Visitor(page, takePicture);
}

async function showTutorial() {
  /** @type {(() => unknown)[]} */
  const cleanups = [];
  try {
    const server = await startDrillServer({ after: (/** @type {() => unknown} */ cleanup) => cleanups.push(cleanup) });
    const you = await arrive(server.address);
    for (const step of Object.values(TUTORIAL)) await step(you, server);
  } finally {
    for (const cleanup of cleanups) await cleanup();
  }
}

await mkdir(FOLDER, { recursive: true });
const [browser, demo] = await Promise.all([launchBrowser(), startDemo()]);
try {
  if (isWanted(EXAMPLE)) {
    await exportExample(demo.address, await demo.be("demo-coordinator"));
    missing.delete(EXAMPLE);
  }
  await showScreens();
  if (names.length === 0 || missing.size > 0) await showTutorial();
  if (names.length === 0 || missing.size > 0) await investigateTicketShop(await arrive(demo.address));
  if (missing.size > 0) throw new Error(`there is no picture named ${[...missing].join(" or ")}`);
} finally {
  await Promise.all([browser.close(), demo.stop()]);
}
