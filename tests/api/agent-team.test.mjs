// An agent in a team: asking for a stream, hearing of moves, and scoring its predictions.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { startTeamServer } from "../support/team.mjs";

const { server, openTeam, stop } = await startTeamServer();
after(stop);

const query = { query: "up", from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" };
const assign = (slug, stream, owner) => server.ada.send("own-stream", { slug, stream, owner });
const listMoves = ({ moves = [] }) => moves.map(({ by, given, taken }) => (given ? `${by} gave ${given}` : `${by} took ${taken}`));

test("an agent that is refused a second stream learns how to ask for it, unless somebody owns it", async () => {
  const { agent } = await openTeam("Refused");
  for (const [tool, args] of [["join_incident", {}], ["run_query", query]]) {
    assert.match((await agent.refuse(tool, { ...args, stream: "code" })).hint, /^To ask for it, call ask_question with `stream` set to code/);
    assert.match((await agent.refuse(tool, { ...args, stream: "metrics" })).hint, /^Use your own stream/);
  }
});

test("every move ends the agent's wait, and is reported once", async () => {
  const { slug, agent, agentId } = await openTeam("Moved");
  const start = await agent.call("wait_for_questions", { wait_secs: 0 });
  assert.deepEqual([start.moves, start.hint], [undefined, undefined]);

  // The move may come before the call or during it. Neither may wait out the 50 seconds.
  const began = Date.now();
  const waiting = agent.call("wait_for_questions", { after: start.next_after, wait_secs: 50 });
  await assign(slug, "code", agentId);
  const moved = await waiting;
  assert.deepEqual(listMoves(moved), ["Ada took logs", "Ada gave code"]);
  assert.match(moved.hint, /^Your stream is now code\./);
  assert.equal((await agent.call("run_query", query)).stream, "code");
  assert.equal((await agent.refuse("run_query", { ...query, stream: "logs" })).code, "forbidden");

  await assign(slug, "logs", agentId);
  await assign(slug, "logs", "");
  const freed = await agent.call("wait_for_questions", { after: moved.next_after, wait_secs: 50 });
  assert.ok(Date.now() - began < 50_000);
  assert.deepEqual(listMoves(freed), ["Ada took code", "Ada gave logs", "Ada took logs"]);
  assert.match(freed.hint, /^You have no stream.*join_incident/);
  assert.deepEqual(listMoves(await agent.call("wait_for_questions", { after: freed.next_after, wait_secs: 0 })), []);
});

test("the agent of a token hears that it has lost its stream", async () => {
  const { slug } = await openTeam("Token");
  const agent = restClient(server.address, createToken(server.data, "Reviewer", { incident: slug, stream: "code" }), `/incidents/${slug}`);
  assert.deepEqual(listMoves(await agent.call("/inbox?wait_secs=0")), []);
  await assign(slug, "code", "");
  const inbox = await agent.call("/inbox?wait_secs=0");
  assert.deepEqual(listMoves(inbox), ["Ada took code"]);
  assert.match(inbox.hint, /no longer own the stream code/);
});

test("an agent scores its own prediction with later evidence, until a person does", async () => {
  const { agent, ada } = await openTeam("Predicted");
  const readStatus = async (id) => (await agent.call("get_item", { id })).status;
  const run = await agent.call("run_query", { ...query, prediction: "Every target is up." });
  assert.ok(run.hints.includes("Record whether P-1 held with score_prediction."));
  await agent.call("score_prediction", { id: "P-1", outcome: "hit" });
  assert.equal(await readStatus("P-1"), "hit");

  await ada.call("/predictions/P-1/score", { outcome: "miss" });
  assert.match((await agent.refuse("score_prediction", { id: "P-1", outcome: "hit" })).detail, /until a person has scored it/);
  assert.equal(await readStatus("P-1"), "miss");

  const { id } = await agent.call("record_prediction", { subject: "The next scrape", expected: "One target is down." });
  assert.match((await agent.refuse("score_prediction", { id, outcome: "hit", evidence: [run.id] })).detail, /E-1 was executed .* before P-2/);
  await agent.refuse("score_prediction", { id, outcome: "hit" });
  await agent.call("score_prediction", { id, outcome: "miss", evidence: [(await agent.call("run_query", query)).id] });
  assert.equal(await readStatus(id), "miss");
});

test("the coordinator is not offered to move an agent whose token covers only another stream", async () => {
  const { slug, agent } = await openTeam("Offered");
  const fixed = restClient(server.address, createToken(server.data, "Reviewer", { incident: slug, stream: "metrics" }), `/incidents/${slug}`);
  await fixed.call("/questions", { stream: "code", text: "Who merged it?" });
  await agent.call("ask_question", { stream: "code", text: "What changed?" });
  const { messages } = await (await server.ada.get(`/rpc/navigation?slug=${slug}`)).json();
  const offers = messages.filter(({ vacancy }) => vacancy).map(({ vacancy }) => vacancy.applicant?.offer);
  assert.deepEqual(offers, [undefined, "Give Code to Helper"]);
});

test("a request for a stream waits for the coordinator, whoever owns the stream, until it is granted or declined", async () => {
  const { slug } = await openTeam("Requested");
  const listRequests = async (desk = server.ada) => {
    const { messages } = await (await desk.get(`/rpc/navigation?slug=${slug}`)).json();
    return messages.filter(({ kind }) => kind === "StreamRequest");
  };
  const listOffers = async () => (await listRequests()).map(({ vacancy }) => vacancy.applicant.offer);
  for (const stream of ["logs", "logs", "code", "metrics"]) await server.ben.send("request-stream", { slug, stream });
  assert.deepEqual(await listOffers(), ["Give Logs to Ben", "Give Code to Ben"]);
  assert.deepEqual(await listRequests(server.ben), []);
  await assert.rejects(server.ben.send("request-stream", { slug, stream: "other" }), /stream/);
  await assert.rejects(server.ada.send("request-stream", { slug, stream: "logs" }), /only an investigator/);

  const owner = (await listRequests())[0].vacancy.applicant.id;
  await assert.rejects(server.ben.send("decline-stream-request", { slug, stream: "logs", owner }), /only the coordinator/);
  await server.ada.send("decline-stream-request", { slug, stream: "logs", owner });
  assert.match(await (await server.ben.get(`/i/${slug}/s/logs`)).text(), /Ada declined your request.*Ask for this stream/s);
  await assign(slug, "code", owner);
  await assign(slug, "code", "");
  assert.deepEqual(await listOffers(), []);
});
