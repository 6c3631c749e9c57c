// The editor of the post-mortem loses no text that a person typed. `INQUEST_DRAFT_SEED` gives the random test another order.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { after, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { hydrated } from "./demo.mjs";
import { startPrometheusRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { chooseFromMenu, dialog } from "./ui.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { loadDraft } from "../support/report.mjs";

const SEED = process.env.INQUEST_DRAFT_SEED ?? "1";
/** Enough for every kind of step to meet the others, within half a minute. */
const RANDOM_STEPS = 90;

const browser = await launchBrowser();
const server = await startPrometheusRoom((_, response) => response.writeHead(404).end());
after(() => Promise.all([browser.close(), server.stop()]));
const personalToken = createToken(server.data, "Script", { user: "Ada" });
const credential = createToken(server.data, "Writer", { user: "Ben", agent: true });

const link = (scope, name) => scope.getByRole("link", { name, exact: true });
const button = (scope, name) => scope.getByRole("button", { name, exact: true });
const textField = (scope) => scope.getByRole("textbox", { name: "Text", exact: true });
const waitForText = (page, text) => page.waitForFunction((text) => document.querySelector(".draft-form [name=text]")?.value === text, text);

async function waitForEditor(page) {
  await hydrated(page);
  await page.locator(".draft.is-ready:not(:has([data-locked]))").waitFor();
}

async function reload(page) {
  await page.reload();
  await waitForEditor(page);
}

async function save(page) {
  await textField(page).press("Control+Enter");
  await page.locator(".draft-form").waitFor({ state: "detached" });
}

/** Opens an incident that Ada coordinates, and whose summary she has typed. */
async function openIncident(t, summary) {
  const { slug } = await restClient(server.address, personalToken).call("/incidents", { title: "Checkout fails", solo: true });
  const agent = restClient(server.address, credential, `/incidents/${slug}`);
  const path = `/i/${slug}/post-mortem`;
  const send = (endpoint, fields, person = server.ada) => person.send(endpoint, { slug, ...fields });
  const edit = (change, person) => send("edit-report", { edit: JSON.stringify(change) }, person);
  const readSections = async () => (await loadDraft(server.ada, slug)).sections;
  await edit({ write: { section: "summary", text: summary } });
  return {
    path,
    send,
    edit,
    readSections,
    suggest: (fields) => agent.call("/post-mortem/suggestions", fields),
    /** The text of a section, followed by those of its suggestions. */
    async listTexts(key) {
      const { source, suggestions } = (await readSections()).find((section) => section.key === key);
      return [source, ...suggestions.map(({ text }) => text)];
    },
    async open(person) {
      const { context, page } = await server.open(browser, person, path);
      t.after(() => context.close());
      page.setDefaultTimeout(15_000);
      await waitForEditor(page);
      return page;
    },
  };
}

test("a draft reopens after a reload and a preview, Publish names it, and it can be discarded", async (t) => {
  const page = await (await openIncident(t, "Orders failed.")).open(server.ada);
  await link(page, "Edit Summary").click();
  await textField(page).fill("Orders failed twice.");
  await reload(page);
  await waitForText(page, "Orders failed twice.");
  await link(page, "Preview").click();
  await page.locator(".sheet:not(.draft)").waitFor();
  await link(page, "Publish").click();
  await dialog(page).getByText("Your unsaved drafts are left out: “Summary”.").waitFor();
  await button(dialog(page), "Cancel").click();
  await link(page, "Edit").click();
  await waitForText(page, "Orders failed twice.");

  await button(page, "Discard draft").click();
  await reload(page);
  assert.equal(await textField(page).count(), 0);
});

test("the next person in a browser does not get the draft, and its author still does", async (t) => {
  const page = await (await openIncident(t, "Orders failed.")).open(server.ada);
  await link(page, "Edit Summary").click();
  await textField(page).fill("Only for Ada.");
  await server.enter(page.context(), server.ben);
  await reload(page);
  await link(page, "Edit Summary").click();
  await textField(page).and(page.locator(":focus")).waitFor();
  assert.equal(await textField(page).inputValue(), "Orders failed.");
  await server.enter(page.context(), server.ada);
  await reload(page);
  await waitForText(page, "Only for Ada.");
});

test("a rewording is saved although the agent has corrected its suggestion, and the replaced text can be put back", async (t) => {
  const { open, suggest, listTexts } = await openIncident(t, "Orders failed at noon.");
  await suggest({ section: "summary", text: "Orders stalled at noon." });
  const page = await open(server.ada);
  const changes = page.getByRole("group", { name: "Changes", exact: true });
  assert.deepEqual([await changes.locator("del").allInnerTexts(), await changes.locator("ins").allInnerTexts()], [["failed"], ["stalled"]]);
  await link(page, "Edit").click();
  await waitForText(page, "Orders stalled at noon.");
  await textField(page).fill("Orders stalled at midday.");
  await suggest({ section: "summary", text: "Orders stalled at one." });
  await reload(page);
  await waitForText(page, "Orders stalled at midday.");
  await save(page);
  assert.deepEqual(await listTexts("summary"), ["Orders stalled at midday.", "Orders stalled at one.", "Orders failed at noon."]);
  assert.deepEqual(await findBarriers(page), []);

  await button(page, "Put back").click();
  await page.locator("#draft-summary > .draft-text").getByText("Orders failed at noon.").waitFor();
  assert.deepEqual(await listTexts("summary"), ["Orders failed at noon.", "Orders stalled at one.", "Orders stalled at midday."]);
});

test("the rewording of a new section survives its dismissal and a reload", async (t) => {
  const { open, suggest, edit, listTexts } = await openIncident(t, "Orders failed.");
  const { id, section } = await suggest({ heading: "Luck", text: "It was night." });
  const page = await open(server.ada);
  await link(page, "Edit").click();
  await waitForText(page, "It was night.");
  await textField(page).fill("It was a quiet night.");
  await edit({ dismiss: { suggestion: id } }, server.ben);
  await reload(page);
  await waitForText(page, "It was a quiet night.");
  await save(page);
  assert.deepEqual(await listTexts(section), ["It was a quiet night."]);
  await link(page, "Edit Luck").waitFor();
});

test("a form takes no words while it is sent, and takes them again after a failure", async (t) => {
  const page = await (await openIncident(t, "Orders failed.")).open(server.ada);
  await link(page, "Edit Summary").click();
  await textField(page).fill("Sent.");
  const held = [];
  await page.route(/save-report-section/, (route) => held.push(route));
  await Promise.all([page.waitForRequest(/save-report-section/), page.keyboard.press("Control+Enter")]);
  await page.keyboard.type(" Late.");
  assert.equal(await textField(page).inputValue(), "Sent.");
  await held[0].abort();
  await page.locator(".draft-form").getByRole("alert").waitFor();
  await page.keyboard.type(" Again.");
  assert.equal(await textField(page).inputValue(), "Sent. Again.");
});

test("an added sentence survives an unrelated redaction and a colleague's rewrite", async (t) => {
  const [base, added] = ["The queue was full, and the cache was cold by then.", "The queue was not the cause, and the cache was warm by noon."];
  const { open, path, send, edit } = await openIncident(t, base);
  await send("write-paragraph", { text: "The password is hunter22." });
  const page = await open(server.ben);
  await link(page, "Edit Summary").click();
  await textField(page).fill(`${base} ${added}`);
  // Away from its form, the draft stays as the redaction leaves it.
  await page.goto("about:blank");
  await confirmRedaction(send, { text: "hunter22", why: "A password." });
  await page.goto(server.address + path.replace("post-mortem", "people"));
  await page.waitForFunction(() => JSON.stringify(localStorage).includes("checksums"));
  await edit({ write: { section: "summary", text: "Orders stalled." } });
  await page.goto(server.address + path);
  await waitForEditor(page);
  await link(page, "Edit Summary").click();
  await waitForText(page, `Orders stalled.\n\n${added}`);
});

test("a section that is open during a redaction loses the text, and is saved only after its author has checked it", async (t) => {
  const { open, send, listTexts } = await openIncident(t, "We used the password Zq9_xv*Lm4_K7pw to log in.");
  const page = await open(server.ben);
  await link(page, "Edit Summary").click();
  await textField(page).fill("We used the password Zq9_xv*Lm4_K7pw to log in twice.");
  await Promise.all([page.waitForEvent("load"), confirmRedaction(send, { text: "Zq9_xv*Lm4_K7pw", why: "A password." })]);
  const check = page.getByLabel("My draft has nothing that was redacted");
  await check.waitFor();
  await reload(page);
  await check.waitFor();
  await waitForText(page, "We used the password [redacted] to log in twice.");
  assert.deepEqual(await findBarriers(page), []);
  await button(page, "Done").click();
  await check.and(page.locator(":focus")).press("Space");
  await save(page);
  assert.deepEqual(await listTexts("summary"), ["We used the password [redacted] to log in twice."]);
});

test("a new note that was typed before a redaction is not posted unchecked, however much later it is restored", async (t) => {
  const { open, path, send } = await openIncident(t, "The password is hunter22.");
  const [page, overview] = [await open(server.ada), server.address + path.replace("/post-mortem", "")];
  await page.goto(overview);
  await hydrated(page);
  await page.getByLabel("New note").fill("Rotate hunter22.");
  await page.goto("about:blank");
  await confirmRedaction(send, { text: "hunter22", why: "A password." });
  await page.goto(overview);
  const check = page.getByLabel("My draft has nothing that was redacted");
  await check.waitFor();
  await page.getByLabel("New note").press("Control+Enter");
  await check.and(page.locator(":focus")).press("Space");
  await page.getByLabel("New note").fill("Rotate the password.");
  await button(page, "Post").click();
  await check.waitFor({ state: "detached" });
  await page.locator("#N-1").getByText("Rotate the password.").waitFor();
});

for (const [name, isOpenedLate, isClosed] of [["is still open", false, false], ["lent its draft to the second", true, false], ["was closed", false, true]]) {
  test(`saving in a second tab leaves the draft of a tab that ${name}`, async (t) => {
    const first = await (await openIncident(t, "Orders failed.")).open(server.ada);
    const url = first.url();
    async function openTab() {
      const tab = await first.context().newPage();
      await tab.goto(url);
      await waitForEditor(tab);
      return tab;
    }
    let second = isOpenedLate ? undefined : await openTab();
    await second?.getByRole("link", { name: "Edit Summary" }).click();
    await link(first, "Edit Summary").click();
    await textField(first).fill("Orders failed.\n\nFrom the first tab.");
    if (isClosed) await first.close();
    second ??= await openTab();
    await textField(second).fill("Orders failed.\n\nFrom the second tab.");
    await save(second);
    const reader = isClosed ? second : first;
    await reload(reader);
    await waitForText(reader, "Orders failed.\n\nFrom the second tab.\n\nFrom the first tab.");
  });
}

test("two people and an agent type, save, suggest, accept, reload and go offline in random order, and no sentence is lost", async (t) => {
  const SECTIONS = [{ key: "summary", name: "Summary" }, { key: "impact", name: "Impact" }];
  const { open, suggest, readSections } = await openIncident(t, "Sentence 0 is here.");
  const people = [{ name: "Ada", page: await open(server.ada) }, { name: "Ben", page: await open(server.ben) }];
  const typed = ["Sentence 0 is here."];
  let draws = 0;
  const pick = (list) => list[createHash("sha256").update(`${SEED}/${draws++}`).digest().readUInt32LE() % list.length];

  /** Adds a new sentence at the end of the field that has just got the focus. */
  async function typeInto(page, place) {
    const field = page.locator(`#edit-${place.replace(".", "\\.")} [name=text]`);
    await field.locator("xpath=ancestor::form").locator(":focus").waitFor();
    await field.press("Control+End");
    typed.push(`Sentence ${typed.length} is here.`);
    await page.keyboard.insertText(`\n\n${typed.at(-1)}`);
  }

  /** A live update may replace the controls at any moment, so one call finds and clicks. Returns the section of the control. */
  function clickAny(page, labels) {
    const click = (controls, { labels, choice }) => {
      const matching = controls.filter((control) => labels.includes(control.textContent));
      const control = matching[choice % matching.length];
      const section = control?.closest(".draft-section")?.id.replace("draft-", "");
      control?.click();
      return control && (section ?? "all");
    };
    return page.locator(".draft-notes :is(a, button)").evaluateAll(click, { labels, choice: pick([0, 1, 2, 3, 4, 5]) });
  }

  async function setOffline(person, isOffline) {
    person.isOffline = isOffline;
    await person.page.context().setOffline(isOffline);
  }

  // A step returns false if there was nothing for it to do.
  const steps = {
    async type({ page }, { key, name }) {
      await link(page, `Edit ${name}`).press("Enter");
      await typeInto(page, key);
    },
    async suggest({ page }, { key, name }) {
      await page.locator(`#draft-${key}`).hover();
      await chooseFromMenu(page, `Actions for ${name}`, "Suggest a change");
      await typeInto(page, `${key}.suggest`);
    },
    async reword({ page }) {
      const section = await clickAny(page, ["Edit"]);
      return section ? typeInto(page, section) : false;
    },
    async save({ page, isOffline }) {
      const form = pick(await page.locator(".draft-form").elementHandles());
      if (!form) return false;
      await (await form.$("[name=text]")).press("Control+Enter");
      await page.waitForFunction(([form, isOffline]) => (isOffline ? form.querySelector("form:not([aria-busy]) + .form-error") : !form.isConnected), [form, isOffline]);
    },
    async accept({ page, isOffline }) {
      const answered = page.waitForEvent(isOffline ? "requestfailed" : "response", (call) => call.url().includes("edit-report")).catch(() => {});
      return (await clickAny(page, ["Accept", "Accept all", "Put back"])) ? answered : false;
    },
    async reload(person) {
      await setOffline(person, false);
      await reload(person.page);
    },
    disconnect: (person) => setOffline(person, true),
    reconnect: (person) => setOffline(person, false),
    askAgent: (_, { key }) => suggest({ section: key, text: `The agent wrote ${draws}.` }),
  };

  const history = [];
  async function assertNothingLost() {
    // A form closes only after its save, so the forms are read first.
    const drafts = await Promise.all(people.map(({ page }) => page.locator(".draft-form [name=text]:visible").evaluateAll((areas) => areas.map(({ value }) => value))));
    const saved = (await readSections()).flatMap(({ source, suggestions }) => [source, ...suggestions.map(({ text }) => text)]);
    const kept = [...drafts.flat(), ...saved].join("\n");
    assert.deepEqual(typed.filter((sentence) => !kept.includes(sentence)), [], `seed ${SEED}: ${history.join(", ")}`);
  }

  const weighted = [...Object.keys(steps), "type", "save", "save", "accept", "reconnect"];
  const done = new Set();
  while (history.length < RANDOM_STEPS) {
    const [step, person, section] = [pick(weighted), pick(people), pick(SECTIONS)];
    history.push(`${person.name}: ${step}`);
    if ((await steps[step](person, section)) !== false) done.add(step);
    await assertNothingLost();
  }
  for (const person of people) await steps.reload(person);
  await assertNothingLost();
  assert.deepEqual([...done].sort(), Object.keys(steps).sort());
});
