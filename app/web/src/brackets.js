// Finds the mistakes that no dialect of PromQL allows. The source judges everything else when the query runs.

/** A comment, a string, an escaped character of a MetricsQL name, a quote without its partner, or a bracket. */
const TOKENS = /#.*|"(?:\\[^]|[^"\\])*"|'(?:\\[^]|[^'\\])*'|`[^`]*`|\\[^]|["'`()[\]{}]/g;
/** @type {Record<string, string>} */
const CLOSING = { "(": ")", "[": "]", "{": "}" };

/**
 * The first bracket or quote that has no partner.
 * @param {string} query
 * @returns {import("@codemirror/lint").Diagnostic[]}
 */
export function findUnmatched(query) {
  /** @type {(from: number) => import("@codemirror/lint").Diagnostic[]} */
  const mark = (from) => [{ from, to: from + 1, severity: "error", message: `This ${query[from]} has no partner.` }];
  /** @type {number[]} */
  const opened = [];
  for (const { 0: token, index } of query.matchAll(TOKENS)) {
    if (token.length > 1 || token === "#") continue;
    if (token in CLOSING) opened.push(index);
    else if (token !== CLOSING[query[opened.pop() ?? -1]]) return mark(index);
  }
  return opened.slice(-1).flatMap(mark);
}
