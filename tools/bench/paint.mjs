// When a page is first painted, in a browser that nothing looks into while it loads: what a tool for tests does at each new document takes
// as long as a small page.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findChromium, flags } from "../../tests/browser/support.mjs";

/** Runs in a page: the milliseconds from the start of its loading to its first text or picture; none in the page before. */
const look = (address) => `location.href === ${JSON.stringify(address)} && new Promise((resolve) => {
  new PerformanceObserver((list, observer) => {
    const [painted] = list.getEntriesByName("first-contentful-paint");
    if (!painted) return; // The first paint of all can come apart.
    observer.disconnect();
    resolve(painted.startTime);
  }).observe({ type: "paint", buffered: true });
})`;

/** Starts a browser with one tab and one cookie. `painted(address)` opens a page and answers when it was first painted, in milliseconds. */
export async function startPainter(address, cookie) {
  const folder = await mkdtemp(join(tmpdir(), "inquest-paint-"));
  const options = ["--headless", "--window-size=1440,900", `--user-data-dir=${folder}`, "--remote-debugging-pipe", "about:blank"];
  const child = spawn(findChromium(), [...flags, ...options], { stdio: ["ignore", "ignore", "ignore", "pipe", "pipe"] });
  const [, , , into, from] = child.stdio;
  const waiting = new Map();
  let rest = "";
  from.on("data", (data) => {
    const messages = (rest + data).split("\0");
    rest = messages.pop();
    for (const { id, result, error } of messages.map((text) => JSON.parse(text))) {
      const { resolve, reject } = waiting.get(id) ?? {};
      if (error) reject?.(new Error(error.message));
      else resolve?.(result);
    }
  });
  let sessionId;
  const send = (method, params = {}, session = { sessionId }) => {
    const id = waiting.size + 1;
    into.write(`${JSON.stringify({ id, method, params, ...session })}\0`);
    return new Promise((resolve, reject) => waiting.set(id, { resolve, reject }));
  };
  /** Waits until the browser does nothing more: what it still compiles for the page before would take its share of the processors. */
  const settle = async () => {
    const used = async () => (await send("SystemInfo.getProcessInfo", {}, {})).processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0);
    for (let before = await used(), now; ; before = now) {
      await new Promise((resolve) => setTimeout(resolve, 100));
      now = await used();
      if (Math.abs(now - before) < 0.01) return; // It falls when a process ends.
    }
  };
  const { targetInfos } = await send("Target.getTargets");
  const { targetId } = targetInfos.find(({ type }) => type === "page");
  ({ sessionId } = await send("Target.attachToTarget", { targetId, flatten: true }));
  const [name, value] = cookie.split("=");
  await send("Network.setCookie", { name, value, url: address });
  return {
    async painted(page) {
      await settle();
      await send("Page.navigate", { url: page });
      for (;;) {
        const { result } = await send("Runtime.evaluate", { expression: look(page), awaitPromise: true, returnByValue: true });
        if (typeof result.value === "number") return result.value;
      }
    },
    async stop() {
      child.kill();
      await once(child, "exit");
      await rm(folder, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}
