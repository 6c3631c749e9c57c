// An investigation of the demo's ticket shop, which a browser test and the guides' pictures both follow.

/** @typedef {import("./visitor.mjs").Visitor} Visitor */

const FINDING = "What does this result show?";
const ADDED_STEPS = [
  { number: 3, role: "Effect", finding: "F-1" },
  { number: 4, role: "Impact", finding: "F-2" },
];

/** @type {Record<string, (you: Visitor) => Promise<void>>} */
const STEPS = {
  async "Open the incident"(you) {
    await you.click("Explore the demo");
    await you.open("All incidents");
    await you.click("Seat maps are slow or fail to load");
    await you.page.waitForURL("**/i/slow-seat-maps");
    await you.page.locator("html[data-hydrated]").waitFor({ state: "attached" });
    const leads = you.main.getByRole("region", { name: "Leads" });
    await leads.getByRole("list", { name: "Metrics that moved" }).getByRole("heading", { name: /pricing/ }).first().waitFor({ timeout: 180_000 });
    await you.main.getByText("First look running").waitFor({ state: "detached", timeout: 180_000 });
    for (const heading of ["Leads", "Latest changes"]) await you.see(heading);
    for (const stream of ["Metrics", "Traces", "Logs", "Code"]) await you.see(stream, you.sidebar);
    await you.takePicture("leads", you.main, leads);
    await you.click("Open What changed");
    await you.see("pricing", findRows(you, "Metrics"));
    await you.see("catalog 1.9.0 deployed");
  },

  async "Follow a trace"(you) {
    await you.open("Traces");
    await you.see("pricing spends");
    await you.click("Typical");
    await you.see("Critical path");
    await you.takePicture("traces", you.main, you.main.getByRole("region", { name: "Waterfall" }));
    await you.click("Cite trace");
    await you.recordFinding("F-1", you.dialog);
  },

  async "Read the logs"(you) {
    await you.open("What changed");
    await findLead(you, "New in the logs", "seating").getByRole("link", { name: "The operation was aborted" }).click();
    await you.main.getByRole("button", { name: /^Details of E-\d+:1$/ }).click();
    await you.takePicture("logs", you.main, you.main.getByRole("article"));
    await you.main.getByRole("link", { name: /seating\/main\.js:17$/ }).click();
    await you.dialog.locator("[aria-current]", { hasText: "fetch" }).waitFor();
    await closeDrawer(you);
    await you.fill(FINDING, "Seating logged 133 timeouts, and each is a failed seat map.");
    await you.see("133 differs from the cited evidence");
    await you.fill(FINDING, "Seating logged 331 timeouts, and each is a failed seat map.");
    await you.see("Found in the cited evidence");
    await you.recordFinding("F-2");
  },

  async "Find the commit"(you) {
    await you.open("What changed");
    await you.click("Show commits", findLead(you, "Latest changes", "pricing 3.5.0"));
    await you.click("pricing: stop reading voucher codes in clear text", you.dialog);
    await you.click("Cite changes", you.dialog.locator(".code-listing > *", { hasText: "@@" }).last());
    await you.type("Each voucher check hashes the code once per voucher, which blocks pricing.");
    await you.check("supports", you.dialog);
    await you.fill("New hypothesis", "Voucher checks block pricing.", you.dialog);
    await you.recordFinding("F-3", you.dialog);
    await closeDrawer(you);
  },

  async "Test the hypothesis"(you) {
    await you.open("Hypotheses");
    await you.click("What would prove it wrong?");
    await you.fill("Wrong if", "The event loop of pricing is not delayed.", you.dialog);
    await you.choose("Tested by", "Metrics", you.dialog);
    await you.submit("Add test");
    await you.open("Metrics");
    await you.click("Browse");
    await you.click("Recorded queries");
    await you.click("nodejs_eventloop_delay_max");
    await you.main.getByRole("article").getByText("nodejs_eventloop_delay_max").first().waitFor({ state: "attached" });
    await you.fill(FINDING, "The event loop of pricing stalls for seconds.");
    await you.check("supports");
    await you.choose("Hypothesis", "Voucher checks", you.main);
    await you.click("Answer the test");
    await you.check("It agrees with the hypothesis");
    await you.recordFinding("F-4");
  },

  async "Rule out the alternative"(you) {
    await you.open("What changed");
    await you.click("Show all", findRows(you, "Metrics"));
    await you.click("Latency", findRows(you, "Metrics").getByRole("row").filter({ hasText: /^Latency\s+catalog/ }));
    await you.main.getByRole("article").getByText('"catalog"').first().waitFor({ state: "attached" });
    await you.fill(FINDING, "Catalog answers as fast as before.");
    await you.check("rules out");
    await you.fill("New hypothesis", "The catalog release slowed the shop.");
    await you.recordFinding("F-5");
  },

  async "Write the steps"(you) {
    await you.open("Hypotheses");
    await you.click("Write steps");
    const findStep = (/** @type {number} */ number) => you.dialog.getByRole("group", { name: `Step ${number}`, exact: true });
    await you.choose("Role", "Cause", findStep(1));
    for (const { number, role, finding } of ADDED_STEPS) {
      const row = findStep(number);
      await you.choose("Role", role, row);
      await you.choose("Finding", finding, row);
    }
    await you.submit("Save");
  },

  async "Measure the fix"(you) {
    await you.open("Overview");
    await you.click("Record the fix");
    await you.submit("Measure");
    await you.click("Actions", you.main.getByRole("tablist"));
    await you.see("Helped", you.main.getByRole("tabpanel", { name: "Actions" }));
  },

  async "Resolve the incident"(you) {
    await you.click("Resolve incident");
    const conclusion = "Pricing 3.5.0 hashes the code once per voucher, so each voucher check blocked pricing for seconds. Seat maps need prices, and timed out.";
    await you.fill("What caused it?", conclusion, you.dialog);
    await you.choose("Trigger", "pricing 3.5.0", you.dialog);
    await you.see("What fixed it?", you.dialog);
    await you.see("What was the impact?", you.dialog);
    await you.click("Resolve and open the report", you.dialog);
    await you.page.waitForURL("**/post-mortem");
    await you.page.locator("html[data-hydrated]").waitFor({ state: "attached" });
    await you.open("Hypotheses");
    await you.click("Show the steps");
    await you.main.getByRole("heading", { name: "Root cause", exact: true }).waitFor();
    await you.main.locator(".proof").nth(4).waitFor();
    await you.takePicture("root-cause", you.main.getByRole("region", { name: "Explanation" }));
  },

  async "Export the post-mortem"(you) {
    await you.open("Post-mortem");
    await you.see("How this normally works");
    await you.main.locator(".is-ready #draft-background .draft-question").click();
    await you.fill("Text", "Seating asks pricing for the prices of every seat map.");
    await you.click("Done");
    await you.main.locator(".draft-form").waitFor({ state: "detached" });
    await you.see("Open points");
    await you.main.getByRole("heading", { level: 1 }).click();
    await you.see("Publish");
    await you.click("Export");
    await you.click("HTML");
  },
};

/**
 * Leads from the sign-in page to the download of the report.
 * @param {Visitor} you
 * @returns {Promise<void>}
 */
export async function investigateTicketShop(you) {
  for (const step of Object.values(STEPS)) await step(you);
}

/**
 * A part of the table on What changed.
 * @param {Visitor} you
 * @param {string} name
 */
function findRows(you, name) {
  return you.main.getByRole("rowgroup", { name, exact: true });
}

/**
 * A line in the list of leads.
 * @param {Visitor} you
 * @param {string} group
 * @param {string} text
 */
function findLead(you, group, text) {
  return you.main.getByRole("list", { name: group }).getByRole("listitem").filter({ hasText: text });
}

/** @param {Visitor} you */
async function closeDrawer(you) {
  await you.click("Close", you.dialog);
  await you.dialog.waitFor({ state: "hidden" });
}
