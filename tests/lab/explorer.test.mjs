// The log explorer's requests on a real search engine. `cargo xtask matrix` runs the same checks on every supported one.

import { test } from "node:test";
import { connect, describeSource } from "../browser/connected.mjs";
import { createLogIndex, createMixedIndices, listSourceChecks } from "./explorer-cases.mjs";

test("the log explorer on a search source", async (t) => {
  const { index, remove } = await createLogIndex(process.env.LAB_SEARCH);
  const mixed = await createMixedIndices(process.env.LAB_SEARCH);
  t.after(() => Promise.all([remove(), mixed.remove()]));
  const incident = await connect(t, { logs: describeSource("search", process.env.LAB_SEARCH, `index = "${index}"`) });
  for (const [name, check] of Object.entries(listSourceChecks(incident, "logs", index, mixed.index))) await t.test(name, check);
});
