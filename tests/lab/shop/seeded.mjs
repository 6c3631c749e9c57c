// A server whose requests to the lab's search engine pass through the test.

import { readFile } from "node:fs/promises";
import { forward } from "../../browser/connected.mjs";
import { startRoom, startSource } from "../../browser/stub.mjs";

/**
 * Like `startRoom`, on the lab's sources. `editConfig` changes their configuration.
 * `intercept(request, body)` may return the `status` and `text` of a response, which then replaces the search engine's.
 */
export async function startSeededRoom(source, { editConfig = (config) => config, intercept } = {}) {
  const proxy = await startSource(async (request, response, body) => {
    const { status, text } = intercept?.(request, body) ?? (await forward(process.env.LAB_SEARCH + request.url, request, body));
    response.writeHead(status, { "content-type": "application/json" }).end(text);
  });
  const config = editConfig(await readFile(process.env.INQUEST_CONFIG, "utf8")).replace(`"${process.env.LAB_SEARCH}"`, `"${proxy.address}"`);
  const room = await startRoom(config, source).catch((error) => {
    proxy.close();
    throw error;
  });
  return { ...room, stop: () => room.stop().finally(proxy.close) };
}
