// What a person does on the pages, where that takes more than one plain request. `send` is a desk's function, or a wrapper of it.

import assert from "node:assert/strict";

/** The appendices of an export that names none. */
export const DEFAULT_APPENDICES = "findings,evidence,open-points";

const load = async (person, path) => (await person.get(`/rpc/${path}`)).json();

/** What the pages outside an incident know, such as `me` and `sources`. */
export const loadSite = async (person) => (await load(person, "incident-listing")).page.list;

/** The slugs on the first page of the list of incidents. */
export const listSlugs = async (person) => (await load(person, "incident-listing")).page.incidents.map(({ row }) => row.slug);

/** What all pages of an incident know, such as `me`, `header` and `sources`. */
export const loadFrame = async (person, slug) => (await load(person, `people?slug=${slug}`)).frame;

/** The join links that the People page shows to a coordinator. */
export const listJoinLinks = async (person, slug) => (await load(person, `people?slug=${slug}`)).view.links;

/** The data from which the page of an analysis is drawn. */
export async function loadAnalysis(person, slug, name, params = {}) {
  const query = new URLSearchParams([["slug", slug], ["name", name], ...Object.entries(params).map(([key, value]) => [`params[${key}]`, value])]);
  return JSON.parse((await load(person, `analysis?${query}`)).view.result.details);
}

/** Invites somebody to no particular stream. */
export const createJoinLink = async (send, fields) => (await send("invite", fields)).links[0].link;

/** Sends the form of a redaction until it has listed what it erases, as a person without JavaScript does. */
export async function confirmRedaction(send, fields) {
  for (let listed = ""; ; ) {
    try {
      return await send("confirm-redaction", { ...fields, listed });
    } catch (error) {
      if (!error.message.includes("nothing was erased yet")) throw error;
      const { refusal } = JSON.parse(error.message.slice(error.message.indexOf("{")));
      assert.notEqual(refusal.why, listed);
      listed = refusal.why;
    }
  }
}

const ENTITIES = { "&lt;": "<", "&gt;": ">", "&quot;": '"', "&amp;": "&" };

/**
 * The fields that the form of a paste's rows sends if nobody changes it.
 * @param {string} markup
 * @returns {Record<string, string>}
 */
export function readPasteRows(markup) {
  const inputs = [...markup.matchAll(/<input [^>]*?name="([^"]+)" value="([^"]*)"[^>]*>/g)].filter(([tag]) => !tag.includes('type="checkbox"') || tag.includes(" checked"));
  const texts = markup.matchAll(/<textarea [^>]*?name="([^"]+)"[^>]*>([^<]*)/g);
  return Object.fromEntries([...inputs, ...texts].map(([, name, value]) => [name, value.replace(/&\w+;/g, (entity) => ENTITIES[entity])]));
}

/** Pastes a text into the timeline, and adds its rows as the preview shows them. */
export async function pasteEntries(send, fields) {
  const { review } = await send("paste-entries", fields);
  const { added } = await send("paste-entries", { ...fields, text: "", ...readPasteRows(review) });
  assert.ok(added, "a row was held back");
  return added;
}

/** Starts solo mode on the page "What changed". Its scan is refused for the baseline, so no query is sent. */
export const startSolo = (person, slug) => assert.rejects(person.send("find-changes", { slug, how: "solo", baseline: "none" }), /Solo mode has started/);

/** Asks for a measurement with a new personal token, because a page turns a refusal into a hint. */
export async function measureAction(person, slug, action) {
  const { secret } = await person.send("create-personal-token", { name: "Measurement", hours: "1", query_budget: "50" });
  const url = `${person.address}/api/v1/incidents/${slug}/actions/${action}/measurement`;
  const response = await fetch(url, { method: "POST", headers: { authorization: `Bearer ${secret}` }, body: "{}" });
  const text = await response.text();
  if (!response.ok) throw new Error(`measurement: ${response.status} ${text}`);
}
