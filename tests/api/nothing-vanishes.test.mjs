// An export loses no finding and no field because of similar words, and its file's name hides what its aliases hide.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startRoom } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { startMcpReplay } from "../support/mcp-replay.mjs";
import { openCase } from "./proof.mjs";

const stream = "tools";
const RECORD = { time: "2026-09-10T13:00:00Z", level: "error", message: "GET /orders/5001 failed", status: 500 };
const replay = await startMcpReplay("opensearch-mcp", [{ name: "run", reply: () => ({ content: [{ type: "text", text: JSON.stringify([RECORD]) }] }) }]);
const server = await startRoom(`[[source]]\nname = "${stream}"\nkind = "mcp"\nurl = "${replay.url}"\ntools = ["run"]\n`, stream);
after(async () => {
  await server.stop();
  replay.close();
});
const token = createToken(server.data, "Script", { user: "Ada" });
const exportMarkdown = ({ call }) => call("/exports/post-mortem?format=markdown");

test("a finding that contradicts the impact is in the report", async () => {
  const incident = await openCase(server, token, stream);
  await server.ada.send("write-impact", { slug: incident.slug, text: "No orders were lost." });
  await incident.call("/findings", { stream, text: "Orders were lost.", evidence: [await incident.paste("The table has gaps.")] });
  assert.match(await exportMarkdown(incident), /Orders were lost\./);
});

test("the internal version gives the command of an action", async () => {
  const { call } = await openCase(server, token, stream);
  await call("/actions", { text: "Stop the job.", command: "kubectl delete job payouts", done_at: "2026-09-10T13:20:00Z" });
  assert.match(await call("/exports/post-mortem?appendices="), /`kubectl delete job payouts`/);
  assert.doesNotMatch(await call("/exports/post-mortem?audience=management"), /kubectl/);
});

test("a cited line keeps a field whose value is part of another number", async () => {
  const incident = await openCase(server, token, stream);
  const { id } = await incident.call("/queries", { stream, query: "run {}" });
  const proof = await incident.prove(`Requests fail with status 500 (${id}:1)`, id);
  assert.match(proof, /5001 failed status=500/);
  const [, appendix] = (await exportMarkdown(incident)).split("## Appendix: cited lines");
  assert.match(appendix, /5001 failed.* status=500/);
});

test("the management version's file is not named after a hidden name", async () => {
  const { slug } = await restClient(server.address, token).call("/incidents", { title: "Acme import fails" });
  const readName = async () => (await server.ada.get(`/i/${slug}/post-mortem.md?profile=management`)).headers.get("content-disposition");
  assert.match(await readName(), /"acme-import-fails-management\.md"/);
  await server.ada.send("set-alias", { slug, name: "Acme", alias: "A customer" });
  assert.match(await readName(), /"incident-report-\d{4}-\d\d-\d\d-management\.md"/);
});
