// The running note says which of its entries rest on a zero that no control has verified.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { createToken } from "../support/agents.mjs";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { openCase } from "./proof.mjs";

const stream = "prometheus";
const QUIET = { from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" };
const BUSY = { from: "2026-09-09T13:00:00Z", to: "2026-09-09T13:10:00Z" };

let count = "0";
const server = await startPrometheusRoom((_, response) => {
  const start = Date.parse((count === "0" ? QUIET : BUSY).from) / 1000;
  const values = Array.from({ length: 11 }, (_, minute) => [start + 60 * minute, count]);
  response.setHeader("content-type", "application/json").end(JSON.stringify({ status: "success", data: { resultType: "matrix", result: [{ metric: {}, values }] } }));
});
after(() => server.stop());

test("every place that shows the note marks an unverified zero, until a control finds data", async () => {
  const { slug, call } = await openCase(server, createToken(server.data, "Script", { user: "Ada" }), stream);
  const read = async (path) => (await server.ada.get(`/i/${slug}${path}`)).text();
  const isMarked = (text) => text.includes("Unverified zero");
  async function listMarks() {
    const overview = await read("");
    const findEntry = (id) => overview.match(new RegExp(`<article id="${id}".*?</article>`, "s"))[0];
    const places = {
      finding: findEntry("F-1"),
      paragraph: findEntry("N-1"),
      "unrelated paragraph": findEntry("N-2"),
      wall: (await read("/wall")).match(/aria-label="Running note".*?<\/section>/s)[0],
      export: await call("/exports/note"),
      appendix: (await read("/post-mortem.md?appendices=note")).split(/^#+ .*running note/im)[1],
    };
    return Object.keys(places).filter((place) => isMarked(places[place]));
  }
  await call("/queries", { stream, query: "restarts", ...QUIET, step: "60s" });
  await call("/findings", { stream, text: "Nothing restarted.", evidence: ["E-1"] });
  await call("/note", { text: "We can rule out restarts (F-1)." });
  await call("/note", { text: "Lunch is here." });
  assert.deepEqual(await listMarks(), ["finding", "paragraph", "wall", "export", "appendix"]);

  count = "3";
  await call("/queries", { stream, query: "restarts", ...BUSY, step: "60s" });
  assert.deepEqual(await listMarks(), []);
});
