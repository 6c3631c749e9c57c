// Reads the proof that the post-mortem shows beneath a claim.

import assert from "node:assert/strict";
import { restClient } from "../support/agents.mjs";
import { openIncident } from "../support/operator.mjs";

/** An incident for one claim. Its stream is named after `source`, and `token` must be a user's. */
export async function openCase(server, token, source) {
  const slug = await openIncident(server.ada, "One claim", { "sources[0]": source, streams: "", solo: "on" });
  const { call } = restClient(server.address, token, `/incidents/${slug}`);
  return {
    slug,
    call,
    upload: async (content, name = "app.log") => (await call(`/streams/${source}/files?name=${name}`, content)).id,
    paste: async (text) => (await call("/evidence", { stream: source, title: "Pasted", text })).id,
    /**
     * Records the claim as the cause, and returns the Markdown of its step, after its sentence. An unverified zero supports no cause, so its
     * step is under "What is known".
     */
    async prove(text, ...evidence) {
      await call("/findings", { stream: source, text, evidence, meaning: "cause", hypothesis: "Something broke." });
      const report = await call("/exports/post-mortem?format=markdown");
      const steps = report.split(/^## /m).find((section) => /^(How it|What is known)/.test(section)) ?? assert.fail(report);
      const lines = steps.split("\n");
      const sentence = lines.findIndex((line) => line.includes(text.slice(0, 8)));
      assert.ok(sentence > 0, steps);
      return lines.slice(sentence + 1).join("\n");
    },
  };
}
