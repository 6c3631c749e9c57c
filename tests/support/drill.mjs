// The demo's drill, on a server whose clock a test can move forward.

import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { desk, until } from "../browser/desk.mjs";
import { startServer } from "../browser/support.mjs";
import { createClock } from "./clock.mjs";

/** Long enough for a first look on a busy machine. */
export const PATIENCE_MS = 150_000;
/** An action is measured for two minutes, and its last sample may take another scrape. */
const MEASURING_SECS = 140;


/** Starts `inquest demo`, with `config` (TOML) if there is one. */
export async function startDrillServer(context, config) {
  const data = await mkdtemp(join(tmpdir(), "inquest-drill-"));
  const command = ["demo"];
  if (config) {
    await writeFile(join(data, "inquest.toml"), config);
    command.push("--config", join(data, "inquest.toml"));
  }
  let server;
  // Hooks run in order, and the server needs its clock until it has stopped.
  context.after(async () => {
    await server?.stop();
    await rm(data, { recursive: true });
  });
  const clock = await createClock(context);
  // Reading the clock's file at every look at the clock would slow the server down severalfold.
  const env = { ...clock.env, FAKETIME_NO_CACHE: undefined, FAKETIME_CACHE_DURATION: "1" };
  const start = async () => (server = await startServer(command, { data, env }));
  await start();
  let skippedSecs = 0;

  /** Presses the sign-in page's first button. */
  async function enter(person = "demo-coordinator") {
    const response = await fetch(`${server.address}/sign-in/drill`, { method: "POST", redirect: "manual", body: new URLSearchParams({ person }) });
    assert.equal(response.status, 303, await response.text());
    const user = desk(server.address, response.headers.getSetCookie()[0].split(";")[0]);
    const slug = response.headers.get("location").replace("/i/", "");
    const loadState = async () => (await (await user.get(`/i/${slug}/state`)).json()).state;
    return {
      ...user,
      slug,
      loadState,
      write: (endpoint, fields) => user.send(endpoint, { slug, ...fields }),
      waitForFirstLook: () => until("the end of the first look", async () => (await loadState()).alerts?.first_look?.value === "finished", PATIENCE_MS),
      /** The values of an instant query, by their label `pod`. */
      async readByPod(text, at = "now") {
        const { id } = await user.run(slug, { stream: "metrics", language: "promql", text, from: at, to: at, step: "instant" });
        const { data } = await (await user.get(`/i/${slug}/${id}/raw`)).json();
        return Object.fromEntries(data.result.map(({ metric, value }) => [metric.pod ?? "", Number(value[1])]));
      },
    };
  }

  return {
    data,
    get address() {
      return server.address;
    },
    enter,
    /** Moves the clock to the end of the window in which the latest action is measured. */
    async skipMeasuring() {
      // Entering brings the cluster up to date, which the skipped seconds would have done.
      await enter();
      const readClock = async () => Date.parse((await fetch(`${server.address}/healthz`)).headers.get("date")) / 1000;
      const before = await readClock();
      await clock.shift(`+${(skippedSecs += MEASURING_SECS)}`);
      await until("the later time", async () => (await readClock()) >= before + MEASURING_SECS);
    },
    async restart() {
      await server.stop();
      await start();
    },
  };
}
