// The log lines that a scan quotes: those that announce a change, and the earliest new one.

import assert from "node:assert/strict";
import { test } from "node:test";
import { line, repeat, scan } from "./log-scan.mjs";

const TOOL = { service: "shipit", host: "ops-01" };
const loadOrder = async ({ ada, slug }) => (await (await ada.get(`/rpc/changes?slug=${slug}`)).json()).view.services.order;

for (const type of ["text", "keyword"]) {
  test(`rare lines about a deploy or a crash are quoted once, from a ${type} field`, async (t) => {
    const lines = [
      ...repeat(3, (n) => line(300 + n, "Rolled out mail at 4f2a91c7 with token=swordfish", TOOL)),
      line(400, "mail 2.0.0 was not deployed", TOOL),
      line(410, "Transaction 9b1e03aa rolled back to savepoint"),
      line(420, "Flag mail.beta rollout changed from 5 to 50"),
      line(0, "backup.service: Main process exited, code=exited, status=1/FAILURE", { service: "systemd" }),
      line(590, "mail.service: Main process exited, code=killed, status=9/KILL", { service: "systemd" }),
      ...repeat(20, (n) => line(60 * n, "deployed version 1.9.0 is healthy")),
    ];
    const { titles, result } = await scan(t, lines, { properties: { message: { type } } });
    assert.deepEqual(
      titles.filter((title) => !title.startsWith("Flag")),
      ["“Rolled out mail at 4f2a91c7 with token=[masked]”", "“mail.service: Main process exited, code=killed, status=9/KILL” on mail-01"],
    );
    assert.deepEqual(result.warnings, ["Left out 20 frequent lines about deploys or crashes."]);
  });
}

test("the lines of a source's changes query replace the guessed ones, and a misspelled field is reported", async (t) => {
  const lines = [
    line(300, "traffic moved to the west", TOOL),
    line(400, "Setting smtp.password changed from swordfish to haddock", TOOL),
    line(500, "Deployed mail 2.0.0"),
  ];
  const { titles, result } = await scan(t, lines, { keys: 'changes = "service:shipit or servise:ops"' });
  assert.deepEqual(titles, ["“Setting smtp.password changed from [masked] to [masked]”", "“traffic moved to the west”"]);
  assert.deepEqual(result.warnings, ["The changes query names servise, which the index lacks."]);
});

test("each service's largest new line is a lead at any level, the earliest first", async (t) => {
  const order = await loadOrder(
    await scan(t, [
      line(601, "listening on port 25"),
      line(530, "Deployed mail 2.0.0"),
      ...repeat(5, (n) => line(535 + 70 * n, "worker is ready")),
      ...repeat(50, (n) => line(602 + 10 * n, "thumbnail cache is cold", { service: "photos" })),
      ...repeat(6, (n) => line(610 + 60 * n, "relay quota is used up")),
      ...repeat(60, (n) => line(630 + 9 * n, "sending failed", { level: "error" })),
    ]),
  );
  assert.deepEqual(order.moved.map(({ service, sentences }) => [service, sentences[0].emphasis]), [["photos", "“thumbnail cache is cold”"], ["mail", "“sending failed”"]]);
});

test("an error is counted from its first line, in all the messages that have it", async (t) => {
  const fields = { level: "error", stack_trace: "java.io.IOException: disk full\n\tat com.shop.Audit.write(Audit.java:1)" };
  const order = await loadOrder(
    await scan(t, [...repeat(60, (n) => line(582 + 9 * n, "Could not list the letters", fields)), ...repeat(30, (n) => line(580 + 9 * n, "Upload failed", fields))]),
  );
  const [{ at, sentences }] = order.moved;
  assert.deepEqual([new Date(at / 1000).toISOString(), sentences[0].detail], ["2026-09-10T13:09:40.000Z", "90 lines"]);
});

test("an error that began long before the onset is counted and dated from the onset", async (t) => {
  const fail = (secs) => line(secs, "Upload failed", { level: "error" });
  const order = await loadOrder(await scan(t, [fail(500), ...repeat(60, (n) => fail(601 + 9 * n))]));
  const [{ at, sentences }] = order.moved;
  assert.equal(sentences[0].detail, "60 lines");
  assert.match(new Date(at / 1000).toISOString(), /T13:10:[0-3]/);
});
