// Accounts that belong to no incident, and a comparison of what the server tells them.

import assert from "node:assert/strict";
import { signIn } from "../browser/desk.mjs";
import { inquest } from "./operator.mjs";

/** Adds and signs in Otto and the administrator Root. */
export async function addOutsiders({ address, data, password }) {
  const add = (name, ...flags) => {
    const { status, stderr } = inquest(["user", "add", name, "--data", data, ...flags], password);
    assert.equal(status, 0, stderr);
    return signIn(address, name, password);
  };
  return { otto: await add("Otto"), root: await add("Root", "--admin") };
}

/** A response's status, headers and body, without the requested slug and the values that change with every request. */
export async function describeResponse(response, slug = "SLUG") {
  const isStream = response.headers.get("content-type")?.startsWith("text/event-stream");
  const body = await (isStream ? response.body.cancel() : response.text());
  const headers = [...response.headers].filter(([name]) => !["date", "content-length"].includes(name));
  return [response.status, ...headers, body]
    .join("\n")
    .replaceAll(slug, "SLUG")
    .replace(/nonce(-|=")[\w-]+/g, "NONCE")
    .replace(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g, "UUID")
    .replace(/\b\d+ (s|min) ago\b/g, "AGE")
    .replace(/"As of","[^"]+"/g, "NOW")
    .replace(/\b\d{16}\b/g, "TIME");
}

/** Checks that `request(caller, slug)` tells outsiders exactly what it does for a missing incident, and a member something else. */
export async function assertHidden(request, slug, outsiders, member) {
  const observe = async (caller, asked) => describeResponse(await request(caller, asked), asked);
  const unused = "z".repeat(slug.length);
  let missing;
  for (const outsider of outsiders) {
    missing = await observe(outsider, unused);
    assert.match(missing, /^404\n/);
    assert.equal(await observe(outsider, slug), missing);
  }
  const shown = await observe(member, slug);
  assert.notEqual(shown, missing);
  assert.doesNotMatch(shown, /^(40[01]|5\d\d)\n/);
}
