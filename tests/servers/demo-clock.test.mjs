// The demo's clock continues from the ticket shop's recording, which is months later than its Kafka incident.

import assert from "node:assert/strict";
import { test } from "node:test";
import { startDemo } from "../browser/demo.mjs";
import { desk } from "../browser/desk.mjs";
import { createClock } from "../support/clock.mjs";

const AGE_OF_MONTHS = /\b\d{3,} ?(d|days)\b/;

for (const offset of ["-5y", "+5y"]) {
  test(`the demo labels its clock and dates its Kafka incident on a machine at ${offset}`, async (context) => {
    let demo;
    // The server must end before its clock is removed.
    context.after(() => demo?.stop());
    const clock = await createClock(context);
    await clock.shift(offset);
    demo = await startDemo({ env: clock.env });
    const visitor = desk(demo.address, await demo.be("demo-coordinator"));
    const expected = {
      "/": [/Updated 11 Sep /, /Started 2 Sep 17:46 UTC · impact lasted 7 d 23 h · \d+ open questions/],
      "/i/lock-convoy": [/Demo 19:\d\d UTC/, /Written by SRE lead, 11 Sep /],
      "/i/lock-convoy/people": [/ 11 Sep /],
      "/i/lock-convoy/wall": [/19:\d\d UTC/, /11 Sep 09:16/],
    };
    for (const [path, patterns] of Object.entries(expected)) {
      const html = await (await visitor.get(path)).text();
      const text = html.replaceAll(/<script.*?<\/script>|<[^>]*>/gs, " ").replaceAll(/\s+/g, " ");
      for (const pattern of patterns) assert.match(text, pattern);
      assert.doesNotMatch(text, AGE_OF_MONTHS);
    }
  });
}
