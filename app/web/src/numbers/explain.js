// Describes where a number comes from.

import { reveal } from "./reveal.js";

/** @import { CheckedNumber, NotFound, Origin } from "./check.js" */

export const OUTCOMES = {
  found: { label: "Found in the cited evidence", tone: "success", icon: "ok", mark: "confirmed" },
  computed: { label: "Computed", tone: "success", icon: "ok", mark: "confirmed" },
  unsearched: { label: "Some evidence was not searched", tone: "", icon: "ring", mark: "unconfirmed" },
  reported: { label: "Reported by an agent, not verified", tone: "warning", icon: "ring", mark: "reported" },
  untraced: { label: "Not traced to the cited evidence", tone: "", icon: "ring", mark: "untraced" },
  uncertain: { label: "In a cited line, but perhaps about something else", tone: "", icon: "ring", mark: "untraced" },
  contradicted: { label: "Differs from the cited evidence", tone: "warning", icon: "warn", mark: "unmatched" },
};

const KEY = { confirmed: "Found in the evidence", untraced: "Not traced", unconfirmed: "Not searched", reported: "Reported", unmatched: "Differs from the evidence" };

/**
 * @param {CheckedNumber} number
 * @returns {keyof typeof OUTCOMES}
 */
export function getOutcome(number) {
  if (number.status !== "not_found") return number.status;
  // A match that could be chance is no match, but its line may be quoted beside the number.
  if (number.reason === "ambiguous" && number.unsearched.length === 0 && isInLine(number)) return "uncertain";
  if (number.reason === "ambiguous") return number.unsearched.length > 0 ? "unsearched" : "untraced";
  if (number.reason !== "absent") return number.reason;
  return number.nearest ? "contradicted" : "untraced";
}

/**
 * Whether a line of the evidence has the very number.
 * @param {NotFound & { text: string }} number
 */
function isInLine({ text, nearest }) {
  return Boolean(nearest?.line) && nearest?.value === Number.parseFloat(text.replaceAll(",", ""));
}

/**
 * The numbers that are not found for one reason, each once.
 * @param {CheckedNumber[]} numbers
 * @param {keyof typeof OUTCOMES} wanted
 */
export function listNotFound(numbers, wanted) {
  const missing = numbers.filter((number) => number.status === "not_found").filter((number) => getOutcome(number) === wanted);
  return [...new Map(missing.map((number) => [number.text, number])).values()];
}

/**
 * Says what the underlines of these numbers mean.
 * @param {CheckedNumber[]} numbers
 */
export function renderKey(numbers) {
  const used = new Set(numbers.map((number) => OUTCOMES[getOutcome(number)].mark));
  const samples = Object.entries(KEY).filter(([mark]) => used.has(mark)).map(([mark, label]) => create("span", { class: `number-sample ${mark}` }, label));
  return samples.length > 0 ? [create("p", { class: "meta number-key" }, "Numbers:", ...samples)] : [];
}

/**
 * @param {string} tag
 * @param {Record<string, string>} attributes
 * @param {...(Node | string)} children
 */
export function create(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...children);
  return element;
}

/**
 * @param {keyof typeof OUTCOMES} outcome
 * @param {...(Node | string)} content
 */
export function renderStatus(outcome, ...content) {
  const { tone, icon } = OUTCOMES[outcome];
  return create("p", { class: `status number-status ${tone}` }, create("span", { class: `icon i-${icon}` }), create("span", {}, ...content));
}

/**
 * Opens the evidence, at the line if there is one.
 * @param {string} slug
 * @param {Pick<Origin, "evidence"> & Partial<Origin>} origin
 */
function renderLink(slug, { evidence, line }) {
  const href = `/i/${slug}/${evidence}${line ? `#line-${line}` : ""}`;
  return create("a", { class: "chip", "data-item": evidence, href }, line ? `${evidence}:${line}` : evidence);
}

/**
 * @param {string} slug
 * @param {Origin} origin
 */
function renderLinkToValue(slug, origin) {
  const link = renderLink(slug, origin);
  if (!origin.line) link.addEventListener("click", () => reveal(origin));
  return link;
}

/** @param {Origin} origin */
function formatExact({ value, unit }) {
  return `${value}${/^\p{L}/u.test(unit) ? " " : ""}${unit}`;
}

/** @param {Origin} origin */
function formatTime({ at }) {
  return at === null ? "" : `${new Date(at / 1000).toISOString().slice(0, 19).replace("T", " ")} UTC`;
}

/**
 * @param {string} slug
 * @param {Origin} origin
 * @returns {[string, ...(Node | string)[]][]}
 */
function listPlace(slug, origin) {
  return [
    ["Evidence", renderLinkToValue(slug, origin)],
    [origin.line ? "Field" : "Series", origin.series],
    ["Time", formatTime(origin)],
  ];
}

/**
 * @param {string} slug
 * @param {CheckedNumber} number
 * @returns {[string, ...(Node | string)[]][]}
 */
function listFacts(slug, number) {
  /** @param {string[]} ids */
  const links = (ids) => ids.map((evidence) => renderLink(slug, { evidence }));
  switch (number.status) {
    case "found":
      return [...listPlace(slug, number.origin), ["Exact value", create("b", {}, formatExact(number.origin))]];
    case "computed":
      return [
        ["Arithmetic", number.arithmetic],
        ["Evidence", ...links(number.evidence)],
      ];
    case "not_found":
      if (["reported", "uncertain"].includes(getOutcome(number)) && number.nearest) return listPlace(slug, number.nearest);
      if (number.reason === "absent" && number.nearest) return [["Its value", create("b", {}, number.nearest.as_written)], ...listPlace(slug, number.nearest)];
      return [["Not searched", ...links(number.unsearched)]];
  }
}

/**
 * The content of a number's popover.
 * @param {string} slug
 * @param {CheckedNumber} number
 */
export function explain(slug, number) {
  const facts = listFacts(slug, number).filter(([, first]) => first);
  const rows = facts.flatMap(([name, ...content]) => [create("dt", {}, name), create("dd", {}, ...content)]);
  const outcome = getOutcome(number);
  return [renderStatus(outcome, OUTCOMES[outcome].label), ...(rows.length > 0 ? [create("dl", { class: "properties" }, ...rows)] : []), ...renderKey([number])];
}

/**
 * What the evidence has instead of a contradicted number.
 * @param {NotFound} number
 */
export function describeContradiction({ nearest }) {
  return nearest ? `${nearest.evidence} has ${nearest.as_written}.` : "";
}
