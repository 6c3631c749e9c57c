// No form rates evidence, but the demo that 0.8.0 stored has ratings. Unpacking it needs xz.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";
import { scratchFolder } from "../support/operator.mjs";
import { startRelatedSite } from "../support/related.mjs";
import { fixturePath, succeed } from "../support/released.mjs";

test("stored ratings travel in a bundle, and are counted on the page of their hypothesis", async (t) => {
  const { server } = await startRelatedSite(t, "", { firstLook: false });
  const data = await scratchFolder(t);
  execFileSync("tar", ["-xf", fixturePath("0.8.0/data.tar.xz"), "-C", data]);
  const file = join(data, "bundle.json");
  succeed(["export", "lock-convoy", "--data", data, "--format", "json", "--out", file]);
  succeed(["import", file, "--data", server.data]);

  const page = await (await server.ada.get("/i/lock-convoy/H-1")).text();
  const ratings = page.match(/<dt>Ratings<.*?<\/dd>/s)?.[0].replaceAll(/<[^>]*>/g, "");
  assert.match(ratings ?? "", /E-61: 1 very inconsistent, 1 inconsistent.*E-91: 2 very inconsistent/);
});
