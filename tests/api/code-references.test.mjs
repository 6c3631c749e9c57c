// Who may read a repository through a code reference.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { createToken, restClient } from "../support/agents.mjs";
import { desk, post } from "../browser/desk.mjs";
import { createJoinLink } from "../support/forms.mjs";
import { openIncident } from "../support/operator.mjs";
import { startRoom } from "../browser/stub.mjs";

const BUNDLE = fileURLToPath(new URL("../samples/shop/repo.bundle", import.meta.url));
const CODE = { repository: "code", commit: "main", path: "services/checkout/index.js" };
const LINE = "db.connect()";

let server;
before(async () => {
  const table = (name) => `[[source]]\nname = "${name}"\nkind = "git"\nurl = "${BUNDLE}"\n`;
  server = await startRoom(table("code") + table("other"), "code");
  // A reference does not wait for the first fetch.
  await server.ada.run(server.slug, { stream: "code", text: "show", language: "", from: "", to: "" });
});
after(() => server?.stop());

const openTeamIncident = () => openIncident(server.ada, "Review", { "sources[0]": "code", "sources[1]": "other" });

function connectAgent(incident, flags) {
  const rest = restClient(server.address, createToken(server.data, "Agent", { incident, ...flags }), `/incidents/${incident}`);
  return {
    rest,
    refer: async () => (await rest.call("/evidence", { title: "Checkout", stream: flags.stream ?? "code", code: CODE })).id,
    sees: async (id) => JSON.stringify(await rest.call(`/evidence/${id}`)).includes(LINE),
  };
}

function browse(slug, client) {
  return {
    async refer() {
      await client.send("add-material", { slug, stream: "code", title: "Checkout", is: "code", ...CODE });
      return Object.keys((await (await client.get(`/i/${slug}/state`)).json()).state.evidence).at(-1);
    },
    sees: async (id) => (await (await client.get(`/i/${slug}/${id}`)).text()).includes(LINE),
  };
}

async function inviteGuest(slug, role) {
  const { address } = await createJoinLink(server.ada.send, { slug, role, hours: "1" });
  const joined = await post(server.address, undefined, "join", { secret: address.split("/").pop(), name: `A ${role}` });
  return browse(slug, desk(server.address, joined.headers.getSetCookie()[0].split(";")[0]));
}

test("only a reference by the stream's owner shows its lines to the others", async () => {
  const slug = await openTeamIncident();
  const owner = connectAgent(slug, { stream: "code" });
  const others = {
    "another stream's agent": connectAgent(slug, { stream: "other" }),
    "a coordinating agent": connectAgent(slug, { role: "coordinator" }),
    "the coordinator": browse(slug, server.ada),
    "an account without a stream": browse(slug, server.ben),
    "a guest": await inviteGuest(slug, "responder"),
  };
  const shared = await owner.refer();
  for (const [name, other] of Object.entries(others)) {
    const own = await other.refer();
    const seen = [await other.sees(own), await others["the coordinator"].sees(own), await owner.sees(own), await other.sees(shared)];
    assert.deepEqual(seen, [false, false, true, true], name);
  }
});

test("an agent that has lost the stream can no longer refer to its repository", async () => {
  const slug = await openTeamIncident();
  const former = connectAgent(slug, { stream: "code" });
  const current = connectAgent(slug, { stream: "code" });
  const id = await former.refer();
  assert.deepEqual([await former.sees(id), await current.sees(id)], [false, true]);
});

test("references do not extend a query budget", async () => {
  const slug = await openTeamIncident();
  const owner = connectAgent(slug, { stream: "code", budget: 1 });
  const id = await owner.refer();
  assert.deepEqual([await owner.sees(id), await owner.sees(id)], [true, false]);
  assert.equal((await owner.rest.send("/queries", { query: "show" })).status, 403);
  assert.equal(await connectAgent(slug, { role: "reader" }).sees(id), false);
  assert.equal(await browse(slug, server.ada).sees(id), true);
});
