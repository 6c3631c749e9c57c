// Markup in any text field stays text on every page and in every export.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { ALL_APPENDICES } from "./desk.mjs";
import { startRoom, startSource } from "./stub.mjs";
import { launchBrowser, openPage } from "./support.mjs";
import { openDialog } from "./ui.mjs";
import { confirmRedaction } from "../support/forms.mjs";

/** Breaks out of attributes, comments and raw-text elements. */
const MARKUP = `"'--></title></textarea></script></style><x-y>&lt;`;
const INJECTED = "x-y, parsererror";
const TEXT_FIELDS = new Set([
  "about", "alias", "answer", "believed", "by", "component", "could_not_check", "description", "expects", "fell", "form[owner]", "how", "labels", "metric",
  "name", "next", "observation", "owner", "path", "reasoning", "repository", "ruled_out", "series", "text", "ticket", "title", "url", "who", "why",
]);
/** Fields with one of those names that hold a choice, an ID or a text to look for. */
const NOT_TEXT = new Set(["amend-finding why", "close-question how", "own-stream owner", "look-for-text text", "confirm-redaction text"]);
const PROMQL = `up{pod=${JSON.stringify(MARKUP)}}`;

let source, server, browser, parser, steps, cookies;
const saved = { title: "Markup" };

/** Answers like Prometheus and Elasticsearch, with markup in labels, warnings and documents. */
function answerQuery(request, response, body) {
  const form = new URLSearchParams(body);
  const seconds = (name) => Number(form.get(name)) || Date.parse(form.get(name)) / 1000 || 0;
  const values = [];
  for (let at = seconds("start"); at <= seconds("end"); at += 60) values.push([at, String(1 + (at % 7))]);
  const result = form.get("query") === "nothing" ? [] : [{ metric: { __name__: "up", pod: MARKUP }, values }];
  const hit = { _index: "logs", _id: "1", _source: { "@timestamp": "2024-03-01T10:05:00Z", message: MARKUP, [MARKUP]: MARKUP } };
  const answer = request.url.includes("/api/v1/")
    ? { status: "success", infos: [MARKUP], data: { resultType: "matrix", result } }
    : { took: 1, timed_out: false, _shards: { total: 1, successful: 1, failed: 0 }, hits: { total: { value: 1, relation: "eq" }, hits: [hit] } };
  response.setHeader("content-type", "application/json").end(JSON.stringify(answer));
}

function addMarkup(rpc, name, value) {
  if (!TEXT_FIELDS.has(name) || NOT_TEXT.has(`${rpc} ${name}`) || value === "") return value;
  if (value === "up") return PROMQL;
  if (rpc === "run-query" && name === "text") return value.replace("timeout", JSON.stringify(MARKUP));
  return value.startsWith("https:") ? value + MARKUP : `${value} ${MARKUP}`;
}

/** Submits a form of markup-forms.jsonl. `$name` is a value that an earlier step saved. */
async function submit({ rpc, method = "POST", as = "ada", fields, save = {} }) {
  const body = new URLSearchParams({ command_id: randomUUID() });
  for (const [name, value] of Object.entries(fields)) body.set(name, addMarkup(rpc, name, value.replace(/\$(\w+)/g, (_, key) => saved[key])));
  if (rpc === "confirm-redaction") return confirmRedaction(server.ada.send, Object.fromEntries(body));
  const headers = { cookie: cookies[as] ?? "", accept: "application/json", "sec-fetch-site": "same-origin" };
  const url = `${server.address}/rpc/${rpc}`;
  const response = await (method === "GET" ? fetch(`${url}?${body}`, { headers }) : fetch(url, { method, headers, body }));
  const text = await response.text();
  assert.equal(response.status, 200, `${rpc}: ${text}`);
  cookies[as] ??= response.headers.getSetCookie()[0].split(";")[0];
  const result = JSON.parse(text);
  for (const [name, path] of Object.entries(save)) saved[name] = String(path.reduce((value, key) => value[key], result)).split("/").pop();
  if (rpc === "run-query" && result.evidence) await server.ada.answered(saved.slug, result.evidence);
}

before(async () => {
  [source, browser] = await Promise.all([startSource(answerQuery), launchBrowser()]);
  parser = (await openPage(browser)).page;
  const configure = (name, rest = 'kind = "prometheus"') => `[[source]]\nname = "${name}"\nurl = "${source.address}"\n${rest}\n`;
  const sources = [configure("metrics"), configure("stressed"), configure("recorded"), configure("logs", 'kind = "search"\nindex = "logs-*"')];
  server = await startRoom(sources.join(""), "metrics");
  cookies = { ada: server.ada.cookie, bob: server.ben.cookie };
  const lines = (await readFile(new URL("markup-forms.jsonl", import.meta.url), "utf8")).trim().split("\n");
  steps = lines.map((line) => JSON.parse(line));
  for (const step of steps.splice(0, steps.findIndex(({ rpc }) => rpc === "close-incident"))) await submit(step);
  await submit({ rpc: "save-report-section", fields: { slug: "$slug", section: "background", heading: MARKUP, text: "Typed" } });
  await submit({ rpc: "suggest-for-report", fields: { slug: "$slug", heading: MARKUP, text: "Suggested", remark: MARKUP } });
  // An open hunch and an open pass have forms of their own.
  await submit({ rpc: "note-hunch", fields: { slug: "$slug", text: "Perhaps" } });
  await submit({ rpc: "start-pass", fields: { slug: "$slug", title: "Second pass" } });
});
after(() => Promise.all([server?.stop(), browser.close(), source.close()]));

const read = async (path) => (await server.ada.get(path)).text();

/** Lets Chromium parse a document as the server sent it. */
const hasInjection = (text, type) =>
  parser.evaluate(([text, type, selector]) => new globalThis.DOMParser().parseFromString(text, type).querySelector(selector) !== null, [text, type, INJECTED]);

async function findInjections(paths) {
  const found = [];
  for (const path of paths) if (await hasInjection(await read(path), path.includes(".svg") ? "image/svg+xml" : "text/html")) found.push(path);
  return found;
}

async function listPages() {
  const { state } = JSON.parse(await read(`/i/${saved.slug}/state`));
  const ids = new Set(Object.values(state).flatMap((items) => Object.keys(items ?? {})).filter((key) => /^[A-Z]+-\d+$/.test(key)));
  assert.equal(new Set([...ids].map((id) => id.split("-")[0])).size, 11, "every kind of item has a page");
  const encoded = encodeURIComponent(MARKUP);
  const pages = [
    ...["ruled-out", "retractions", "predictions", "contradictions"].map((view) => `hypotheses?view=${view}`), "timeline?dialog=longest-gaps",
    "hypotheses", "timeline", "leadership", "queue-map", "brief", "wall", "people", "playbooks", "thread-dumps", "calculate?e=E-1", "consumer-groups", ...ids, ...state.streams.map(({ key }) => `s/${key}`),
    "post-mortem", "post-mortem?for=management", "post-mortem?for=customer", "post-mortem?view=preview",
    ...["title", "new", "background", "background.suggest", encoded].map((form) => `post-mortem?edit=${form}`),
    `s/metrics?text=${encoded}&from=${encoded}`, `s/metrics?paste=${encoded}`, `timeline?at=${encoded}`, `leadership?topics=${encoded}`,
  ];
  return [
    "/", "/new", "/search?q=textarea", `/search?q=${encoded}&into=${encoded}`, `/sign-in?next=${encoded}`, `/join/${saved.secret}`,
    `/i/${saved.slug}`, `/i/${saved.slug}?edit=${saved.n}`, ...pages.map((page) => `/i/${saved.slug}/${page}`),
  ];
}

test("no page turns text into markup", async () => {
  const pages = await listPages();
  const dialogs = new Map();
  for (const path of pages.filter((path) => !path.includes("?"))) {
    for (const [, query, name] of (await read(path)).matchAll(/href="(\?dialog=([\w-]+)[^"]*)/g)) dialogs.set(name, path + query.replaceAll("&amp;", "&"));
  }
  assert.ok(dialogs.size > 40, `${dialogs.size} dialogs`);
  assert.deepEqual(await findInjections([...pages, ...dialogs.values()]), []);
});

test("text areas and titles hold the exact text, from the server and after navigating", async () => {
  const query = `\n${MARKUP}`;
  const { page, complaints } = await server.open(browser, server.ada, `/i/${saved.slug}/s/metrics?text=${encodeURIComponent(query)}`);
  assert.equal(await page.locator("#query-text").inputValue(), query);
  await page.locator(".sidebar a", { hasText: "Recorded" }).click();
  await page.waitForFunction((name) => globalThis.document.title.includes(name), `Recorded ${MARKUP}`);
  const amendment = (await openDialog(page, "amend", { item: saved.f })).locator("textarea[name=text]");
  assert.equal(await amendment.inputValue(), `The zeppelin broker is always up ${MARKUP}`);
  assert.equal(await page.locator(INJECTED).count(), 0);
  assert.deepEqual(complaints.filter((line) => !line.includes("Failed to load resource")), []);
});

test("no export turns text into markup", async () => {
  const base = `/i/${saved.slug}`;
  await server.ada.send("accept-for-customers", { slug: saved.slug, title: MARKUP, text: `${MARKUP}\n## ${MARKUP}\nText` });
  assert.deepEqual(await findInjections([`${base}/timeline.svg`, `${base}/${saved.e}/chart.svg?file=true`, `${base}/${saved.a}/chart.svg?file=true`]), []);
  for (const profile of ["internal", "management", "customer"]) {
    assert.deepEqual(await findInjections([`${base}/post-mortem.html?profile=${profile}&${ALL_APPENDICES}`]), []);
    // The archive is uncompressed, so its Markdown and SVG files can be searched as they are.
    for (const format of ["md", "tar"]) {
      const outsideCode = (await read(`${base}/post-mortem.${format}?profile=${profile}&${ALL_APPENDICES}`)).replace(/\\.|(`+)[^]*?\1/g, "_");
      assert.ok(outsideCode.includes("x-y"));
      assert.deepEqual(outsideCode.match(/.{0,100}<x-y/g), null, `${profile} ${format}`);
    }
  }
  for (const file of ["timeline.csv", `${saved.log}/table.csv`, `${saved.paste}/table.csv`]) {
    assert.ok((await read(`${base}/${file}`)).includes(`${MARKUP.replace('"', '""')}"`), file);
  }
  const { bodies } = JSON.parse(await read(`${base}/post-mortem.json`));
  assert.ok(bodies.some((body) => atob(body.bytes).endsWith(MARKUP)));
  assert.match((await server.ada.get(`${base}/${saved.paste}/raw`)).headers.get("content-type"), /^text\/plain/);
});

test("closing, reopening and handing over add no markup", async () => {
  for (const step of steps) {
    await submit(step);
    assert.deepEqual(await findInjections(["", "/timeline", "/post-mortem"].map((page) => `/i/${saved.slug}${page}`)), [], step.rpc);
  }
});
