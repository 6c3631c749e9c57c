// Searching for phrases, and in the post-mortem.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { toText } from "../support/room.mjs";

const server = await startPrometheusRoom((_, response) => response.writeHead(404).end());
after(() => server.stop());
const { ada, slug } = server;
const rest = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${slug}`);
const search = async (text) => (await (await ada.get(`/rpc/search?text=${encodeURIComponent(text)}`)).json()).hits;
const write = (section, text) => ada.send("edit-report", { slug, edit: JSON.stringify({ write: { section, text } }) });

test("quotation marks find a phrase", async () => {
  const notes = ["The pool had 412 waiting requests.", "Requests are waiting for the pool.", "No more waiting\nrequests, it is up.", 'See job="api".', 'See job="api-2".'];
  for (const text of notes) await ada.send("write-paragraph", { slug, text });
  const cases = {
    "waiting requests": [1, 2, 3],
    '"waiting requests"': [1, 3],
    "“Waiting  Requests”": [1, 3],
    "„waiting requests“": [1, 3],
    'pool "waiting requests': [1],
    '"waiting requests" "the pool" 412': [1],
    '"requests waiting"': [],
    '"is up"': [3],
    'job="api"': [4],
    '""': [],
  };
  for (const [text, numbers] of Object.entries(cases)) {
    const expected = numbers.map((number) => `N-${number}`);
    assert.deepEqual((await search(text)).map(({ thing }) => thing).sort(), expected, text);
    assert.deepEqual((await rest.call(`/search?text=${encodeURIComponent(text)}`)).items.map(({ id }) => id).sort(), expected, text);
  }
});

test("a hit in the post-mortem has its section, the time of its text and the doubts about it", async () => {
  await ada.send("note-hunch", { slug, text: "Wide fetches block the broker." });
  await write("root-cause", "A zeppelin blocked the gate.");
  await write("root-cause", "A zeppelin blocked the broker (H-1).");
  const { state } = await (await ada.get(`/i/${slug}/state`)).json();
  await rest.call("/retractions", { claim: "H-1", reason: "The fetches were narrow." });

  assert.deepEqual((await search("zeppelin")).map(({ at }) => at), [state.at], "the earlier text is left out");
  const [results] = (await (await ada.get("/search?q=zeppelin")).text()).match(/<ol[^>]*aria-label="Results".*?<\/ol>/s);
  assert.match(toText(results), /blocked the broker.*Post-mortem.*Depends on a retracted claim.*Root cause ·/s);
  const [, path, fragment] = results.match(/href="([^"#]+)#([^"]+)"/);
  assert.match(await (await ada.get(path)).text(), new RegExp(`id=\\\\?"${fragment}\\\\?"><dt>Root cause`));
});
