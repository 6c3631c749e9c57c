// Spares the tests of verdicts the scans of their first looks, which they do not read.

import { startSource } from "../browser/stub.mjs";

const HEADERS = { "content-type": "application/x-www-form-urlencoded", "accept-encoding": "identity" };

/**
 * Passes requests on to a Prometheus, but lists no metric names, so that there is nothing to scan. Returns its URL.
 * @param {import("node:test").TestContext} context
 * @param {(query: string) => string} chooseUrl gives the Prometheus for a query, which is empty for a request without one
 * @returns {Promise<string>}
 */
export async function startScanlessSource(context, chooseUrl) {
  async function fetchAnswer({ url, method }, body) {
    if (url.startsWith("/api/v1/label/__name__/values")) return Response.json({ status: "success", data: [] });
    const query = new URLSearchParams(body || url.split("?")[1]).get("query") ?? "";
    const answer = await fetch(chooseUrl(query) + url, { method, headers: HEADERS, body: body || undefined });
    return new Response(await answer.arrayBuffer(), { status: answer.status });
  }
  const source = await startSource(async (request, response, body) => {
    // At the end of a test, the Prometheus may stop before Inquest does.
    const answer = await fetchAnswer(request, body).catch(() => new Response("", { status: 502 }));
    response.writeHead(answer.status, { "content-type": "application/json" }).end(Buffer.from(await answer.arrayBuffer()));
  });
  context.after(() => source.close());
  return source.address;
}
