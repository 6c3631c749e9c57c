// A reporter for Node's test runner that names each test as it starts, so that the log of a file that hangs shows where.

/** @param {AsyncIterable<{ type: string, data: { name: string } }>} events */
export default async function* reportStarts(events) {
  for await (const { type, data } of events) {
    if (type === "test:dequeue") yield `started: ${data.name}\n`;
  }
}
