// Leadership on the overview and the wall of the demo's finished incident. In it, broker-a was blocked from 13:20 to 15:50 on
// 10 September, while broker-i and broker-j were down, and broker-d was blocked afterwards.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { startDemo } from "../browser/demo.mjs";
import { desk } from "../browser/desk.mjs";
import { readLeadership } from "../support/room.mjs";

const DURING_STALL = "?at=2026-09-10T15:00:00Z";

let demo, viewer;
before(async () => {
  demo = await startDemo();
  viewer = desk(demo.address, await demo.be("demo-coordinator"));
});
after(() => demo?.stop());

for (const [name, page] of Object.entries({ overview: "", wall: "/wall" })) {
  async function read(query = "") {
    const [main] = (await (await viewer.get(`/i/lock-convoy${page}${query}`)).text()).match(/<main.*<\/main>/s);
    return readLeadership({ axis: main, table: main });
  }

  test(`after the skew, the ${name} still says who was blocked and when`, async () => {
    const { headline, lanes, brokers } = await read();
    assert.match(headline, /^Leadership has been even since 15:5\d.* broker-a led up to .* blocked from 13:2\d to 15:5\d/);
    assert.match(lanes, /broker-a.*broker-d/);
    assert.deepEqual(Object.keys(brokers).filter((broker) => brokers[broker].remarks.includes("Blocked")), ["broker-a", "broker-d"]);
  });

  test(`during the stall, the ${name} names the broker that leads most`, async () => {
    // The only count so far is E-55, which knows broker-a by its ID alone.
    const { headline, lanes } = await read(DURING_STALL);
    assert.match(headline, /^broker 1 leads 864/);
    assert.match(lanes, /^broker 1 (.* )?864 /);
  });
}
