// The steps of docs/tutorial.md, by heading. The browser test and the pictures both follow them.

/** @typedef {import("./visitor.mjs").Visitor} Visitor */

const FINDING = "What does this result show?";

/** @type {Record<string, (you: Visitor) => Promise<void>>} */
export const TUTORIAL = {
  async "Open the incident"(you) {
    await you.click("Solve an incident");
    await you.page.waitForURL("**/i/*");
    await you.page.locator("html[data-hydrated]").waitFor({ state: "attached" });
    for (const stream of ["Metrics", "Logs", "Code"]) await you.see(stream, you.sidebar);
    await you.takePicture("tutorial-start", you.page.locator("body"), you.main.locator(".strip"));
  },

  async "See what changed"(you) {
    await you.click("What changed", you.sidebar);
    await you.click("Compare");
    await you.main.getByRole("heading", { name: /stands? out\.$/ }).waitFor({ timeout: 180_000 });
    for (const list of ["Strongest series", "Services"]) await findLeads(you, list).getByRole("link", { name: /^Record finding/ }).first().waitFor();
    await you.see("payments deployed");
    const deploy = await findLead(you, "Services", "checkout deployed");
    await you.click("Add to timeline", deploy);
    await deploy.getByRole("link", { name: /^M-\d+$/ }).waitFor();
    await you.takePicture("changes", you.main, you.main.getByRole("region", { name: "Leads" }));
  },

  async "Record a finding"(you) {
    for (const text of ["checkout", "Pg backends count"]) await you.see(text, findLeads(you, "Services"));
    await findLeads(you, "Services").getByRole("link", { name: /^Pg backends count.*idle in transaction/ }).click();
    await you.main.locator(".headline", { hasText: "from 0 to 16" }).waitFor();
    await you.fill(FINDING, "Checkout holds 61 connections that are idle in a transaction.");
    await you.see("61 is not in the cited evidence");
    await you.takePicture("numbers", you.main.getByRole("article"), you.main.getByRole("tabpanel", { name: "Chart" }));
    await you.fill(FINDING, "Checkout holds 16 connections that are idle in a transaction.");
    await you.see("Found in the cited evidence");
    await you.choose("Meaning", "Effect", you.main);
    await recordFinding(you, "F-1");
    await you.takePicture("streams", you.main, you.main.getByRole("article"));
  },

  async "Read the logs"(you) {
    await you.click("What changed", you.sidebar);
    await you.see("checkout", findLeads(you, "Services"));
    await you.click("Open query", await findLead(you, "Services", "request failed: timeout exceeded"));
    await you.main.getByRole("button", { name: /^Details of E-\d+:1$/ }).click();
    await you.takePicture("logs", you.main, you.main.getByRole("article"));
    await you.see("saveOrder");
    await you.main.getByRole("link", { name: /checkout\/index\.js:45$/ }).click();
    await you.dialog.locator("[aria-current]", { hasText: "db.connect()" }).waitFor();
    await closeDrawer(you);
    await you.click("Cite", you.main.locator(".log-details"));
    await you.type("Requests time out while they wait for a connection.");
    await you.choose("Meaning", "Impact", you.main);
    await recordFinding(you, "F-2");
  },

  async "Find the commit"(you) {
    await you.click("What changed", you.sidebar);
    await you.click("Commits", await findLead(you, "Services", "checkout deployed"));
    await you.click("checkout: record coupon redemptions with the order");
    await you.see("services/checkout/index.js", you.dialog);
    await you.click("Cite changes", you.dialog.locator(".code-listing > *", { hasText: "@@" }).last());
    await you.type("Release 1.3.0 leaks a connection for each rejected coupon, because it checks the coupon outside the try block.");
    await you.dialog.locator(".code-line").last().scrollIntoViewIfNeeded();
    await you.takePicture("code", you.dialog, you.dialog.locator(".code-listing"));
    await you.choose("Meaning", "Cause", you.dialog);
    await recordFinding(you, "F-3", you.dialog);
    await closeDrawer(you);
  },

  async "Test a hypothesis"(you) {
    await you.click("Hypotheses", you.sidebar);
    await you.click("Add a test");
    await you.fill("Refuted if", "Release 1.3.0 rejected fewer coupons than there are stuck connections.", you.dialog);
    await you.choose("Tested by", "Logs", you.dialog);
    await you.submit("Add test");
    await you.click("Logs", you.sidebar);
    const bar = you.main.getByRole("search");
    await you.fill("Query", '"coupon rejected" and service.version: 1.3.0', bar);
    await you.click("Run", bar);
    await you.main.locator(".log-summary .figure").getByText("16", { exact: true }).waitFor();
    await you.fill(FINDING, "Release 1.3.0 rejected 16 coupons, one for each stuck connection.");
    await you.check("No, it still stands");
    await you.choose("Meaning", "Trigger", you.main);
    await you.see("Found in the cited evidence");
    await you.takePicture("tutorial-test", you.main, you.main.getByRole("article"));
    await recordFinding(you, "F-4");
  },

  async "Rule out the alternative"(you) {
    await you.click("Metrics", you.sidebar);
    await you.main.locator(".headline", { hasText: "from 0 to 16" }).waitFor();
    await you.fill(FINDING, "The connections began to pile up before payments was deployed.");
    await you.choose("Meaning", "Rules out", you.main);
    await you.fill("Find or add a hypothesis", "The payments release blocks orders.");
    await recordFinding(you, "F-5");
    await you.click("Hypotheses", you.sidebar);
    await you.click("Mark as root cause");
    await you.submit("Mark as root cause");
    await you.main.getByRole("heading", { name: "Root cause", exact: true }).waitFor();
    await you.main.locator(".proof").nth(3).waitFor();
    await you.takePicture("tutorial-cause", you.main, you.main.locator(".explanation"));
  },

  async "Export the post-mortem"(you) {
    await you.click("Post-mortem", you.sidebar);
    await you.click("Edit");
    await you.click("Summary", you.main.locator(".menu"));
    await you.fill("Summary", "Checkout 1.3.0 leaked database connections until none was left for orders (F-1, F-4).", you.dialog);
    await you.submit("Save");
    for (const label of ["until none was left", "Open points", "Internal", "Management", "Customer"]) await you.see(label);
    await you.takePicture("post-mortem", you.main, you.main.getByRole("figure").first());
    await you.click("Export");
    await you.click("HTML");
  },
};

/**
 * @param {Visitor} you
 * @param {string} name
 */
function findLeads(you, name) {
  return you.main.getByRole("list", { name, exact: true });
}

/**
 * The first row with this text in a list of What changed.
 * @param {Visitor} you
 * @param {string} list
 * @param {string} text
 */
async function findLead(you, list, text) {
  await you.see(text, findLeads(you, list));
  return findLeads(you, list).locator(".lead", { hasText: text }).first();
}

/**
 * @param {Visitor} you
 * @param {string} id the ID that the finding must get
 */
async function recordFinding(you, id, scope = you.main) {
  await you.click("Record finding", scope);
  await you.page.getByText(`${id} saved`).waitFor();
}

/** @param {Visitor} you */
async function closeDrawer(you) {
  await you.click("Close", you.dialog);
  await you.dialog.waitFor({ state: "hidden" });
}
