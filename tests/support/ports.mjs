// Loopback ports for servers that must be told their port before they start.

import { once } from "node:events";
import { connect, createServer } from "node:net";

/**
 * The port stays reserved until this process ends. The kernel assigns no port that still has a connection,
 * but it lets a server that names the port listen there.
 */
export async function findFreePort() {
  const listener = createServer().listen(0, "127.0.0.1");
  await once(listener, "listening");
  const { port } = listener.address();
  connect(port, "127.0.0.1").unref();
  const [connection] = await once(listener, "connection");
  connection.unref();
  listener.close();
  return port;
}
