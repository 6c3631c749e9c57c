// The incidents of rides on sources that staging and other teams share.

import assert from "node:assert/strict";
import process from "node:process";
import { after, before, test } from "node:test";
import { until } from "../browser/desk.mjs";
import { openFromAlert } from "../browser/recordings.mjs";
import { launchBrowser } from "../browser/support.mjs";
import { judgeLeads, serveCompany } from "../support/company.mjs";

const FLAGS = ["--series", "30000", "--lines", "8000", "--deploy-minutes", "3", "--layers", "bulk", "changes", "staging", "shared-database"];
const LIMIT = { timeout: 240_000 };
/** Generating and indexing the company takes over a minute of CPU time, on cores that other test files share. */
const SETUP_LIMIT = { timeout: 420_000 };

let company;
before(async () => {
  company = await serveCompany("rides", process.env.LAB_SEARCH, FLAGS);
}, SETUP_LIMIT);
after(() => company?.stop(), LIMIT);

async function open(context, index) {
  const server = await openFromAlert(company.incidents[index], company.sources);
  context.after(() => server.stop(), LIMIT);
  const { state } = await (await server.ada.get(`/i/${server.slug}/state`)).json();
  return { server, namespaces: state.alerts.scope.value.members.map(({ namespace }) => namespace) };
}

test("an alert of the shared ingress leads to the team that fails, and to its databases", LIMIT, async (context) => {
  const { server, namespaces } = await open(context, 1);
  assert.deepEqual(namespaces, ["ingress", "rides", "data"]);
  const { texts, ...judgement } = await judgeLeads(server, company, 1);
  assert.deepEqual(judgement, { hasTrigger: true, hasMechanism: true, foreign: [] }, texts.join("\n"));
});

test("another team's deploy that overloads a shared database is the first place to look next", LIMIT, async (context) => {
  const { server, namespaces } = await open(context, 0);
  assert.deepEqual(namespaces, ["rides", "data"]);
  const { foreign, texts } = await judgeLeads(server, company, 0);
  const showsOverload = texts.some((text) => /^mariadb .*waiting for a row lock rose/.test(text));
  assert.deepEqual({ showsOverload, foreign }, { showsOverload: true, foreign: [] }, texts.join("\n"));

  const browser = await launchBrowser();
  context.after(() => browser.close(), LIMIT);
  const { page } = await server.open(browser, server.ada, `/i/${server.slug}`);
  const likeliest = page.locator(".scope-likeliest");
  const [, before, after] = (await likeliest.innerText()).match(/from (\d+) to (\d+) connections/);
  assert.equal(after / before, 12 / 2, "the generator gives each new pod 12 connections, and each old one 2");
  await likeliest.getByRole("button", { name: `Look there too: ${company.culprit.namespace}/${company.culprit.service}` }).click();
  const showsDeploy = async () => (await page.locator(".overview-leads .answer").allInnerTexts()).some((text) => text.includes(company.culprit.service));
  await until("the other team's deploy", showsDeploy, 120_000);
  assert.match(await page.locator(".scope-sentence").innerText(), new RegExp(`${company.culprit.service} went from ${before} to ${after} connections`));
});
