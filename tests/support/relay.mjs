// Passes requests on to a Prometheus, and records them.

import { startSource } from "../browser/stub.mjs";

/** `requests` lists `{ path, query, bytes }`. While `isBroken` is set, every request fails. */
export async function startRelay(target) {
  const relay = { requests: [], isBroken: false };
  const source = await startSource(async ({ url, method }, response, body) => {
    const headers = { "content-type": "application/x-www-form-urlencoded" };
    const answer = relay.isBroken ? undefined : await fetch(target + url, { method, headers, body: body || undefined }).catch(() => undefined);
    const text = (await answer?.text()) ?? "";
    const { pathname, search } = new URL(url, target);
    relay.requests.push({ path: pathname, query: new URLSearchParams(body || search).get("query"), bytes: Buffer.byteLength(text) });
    response.writeHead(answer?.status ?? 500, { "content-type": "application/json" }).end(text);
  });
  return Object.assign(relay, source);
}
