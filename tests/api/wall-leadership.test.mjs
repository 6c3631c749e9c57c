// Leadership on the overview's card and the wall of the demo's finished incident. In it, broker-a was blocked from 13:20 to 15:50 on
// 10 September, while broker-i and broker-j were down, and broker-d was blocked afterwards.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { startDemo } from "../browser/demo.mjs";
import { desk } from "../browser/desk.mjs";
import { readLeadership } from "../support/wall.mjs";

const DURING_STALL = `&at=${Date.parse("2026-09-10T15:00:00Z") * 1000}`;

let demo, viewer;
before(async () => {
  demo = await startDemo();
  viewer = desk(demo.address, await demo.be("demo-coordinator"));
});
after(() => demo?.stop());

const load = async (endpoint, query) => (await viewer.get(`/rpc/${endpoint}?slug=lock-convoy${query}`)).json();
const SCREENS = {
  card: async (query = "") => readLeadership((await load("overview-leaders", query)).html),
  wall: async (query = "") => readLeadership((await load("wall-screen", query)).view.html),
};

for (const [name, read] of Object.entries(SCREENS)) {
  test(`after the skew, the ${name} still says who was blocked and when`, async () => {
    const { headline, drawing, brokers } = await read();
    assert.match(headline, /^Leadership has been even since 15:5\d.* broker-a led up to .* blocked from 13:2\d to 15:5\d/);
    assert.match(drawing, /broker-a.*broker-d/);
    assert.deepEqual(Object.keys(brokers).filter((broker) => brokers[broker].remarks.includes("Blocked")), ["broker-a", "broker-d"]);
  });

  test(`during the stall, the ${name} names the overloaded broker`, async () => {
    // The only count so far is E-55, which knows broker-a by its ID alone.
    const { headline, drawing } = await read(DURING_STALL);
    assert.match(headline, /^broker 1 leads 864/);
    assert.match(drawing, /^Even share 593 broker 1 864 /);
  });
}
