// A person at the server's HTTP interface: signs in, sends the forms that the pages send, reads what the pages read.

import { randomUUID } from "node:crypto";
import { setTimeout } from "node:timers/promises";

const FIRST_PAUSE_MS = 10;
const MAX_PAUSE_MS = 100;

/** Waits until `look` answers something true, and answers that. Fails after `limit_ms` with the words. */
export async function until(what, look, limit_ms = 30_000) {
  const end = Date.now() + limit_ms;
  for (let pause = FIRST_PAUSE_MS; ; pause = Math.min(2 * pause, MAX_PAUSE_MS)) {
    const found = await look();
    if (found) return found;
    if (Date.now() > end) throw new Error(`waited ${limit_ms} ms in vain for: ${what}`);
    await setTimeout(pause);
  }
}

/** Signs in by name and password. */
export async function signIn(address, name, password) {
  const answer = await post(address, undefined, "sign-in", { name, password, next: "/" });
  const cookie = answer.headers.getSetCookie().map((line) => line.split(";")[0]).find((pair) => pair.startsWith("inquest="));
  if (!cookie) throw new Error(`${name} could not sign in: ${answer.status} ${await answer.text()}`);
  return desk(address, cookie);
}

/** Posts a form and returns the raw response. */
export function post(address, cookie, endpoint, fields) {
  const headers = { accept: "application/json", "content-type": "application/x-www-form-urlencoded", "sec-fetch-site": "same-origin" };
  if (cookie) headers.cookie = cookie;
  return fetch(`${address}/rpc/${endpoint}`, { method: "POST", redirect: "manual", headers, body: new URLSearchParams(fields) });
}

/** A client that uses an existing session cookie. */
export function desk(address, cookie) {
  /** Sends a form; answers the JSON of its result. */
  async function send(endpoint, fields) {
    const answer = await post(address, cookie, endpoint, { command_id: randomUUID(), ...fields });
    const text = await answer.text();
    if (!answer.ok) throw new Error(`${endpoint}: ${answer.status} ${text}`);
    return JSON.parse(text);
  }

  async function get(path) {
    const answer = await fetch(`${address}${path}`, { headers: { cookie } });
    if (!answer.ok) throw new Error(`${path}: ${answer.status} ${await answer.text()}`);
    return answer;
  }

  /** Runs a query and waits for its answer; answers the evidence's record in the incident's state. */
  async function run(slug, fields) {
    const started = await send("run-query", { slug, ...fields });
    if (started.is !== "in_line") throw new Error(`not sent: ${JSON.stringify(started)}`);
    return answered(slug, started.evidence);
  }

  /** Waits for the answer to a query that is in line; answers its record. */
  function answered(slug, evidence) {
    return until(`an answer to ${evidence}`, async () => {
      const { state } = await (await get(`/i/${slug}/state`)).json();
      const record = state.evidence[evidence];
      return record?.what.run?.progress.answered && record;
    });
  }

  return { address, cookie, send, get, run, answered };
}

/** The query parameter that makes an export of the post-mortem as complete as it can be. */
export const ALL_APPENDICES = "appendices=timeline,hypotheses,findings,actions,note,evidence,uncited-evidence,open-points";
