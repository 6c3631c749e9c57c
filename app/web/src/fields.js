// Completes field names in log searches.

/** @import { CompletionSource } from "@codemirror/autocomplete" */

/**
 * Whether a field name can follow: inside quotes in JSON, elsewhere outside quotes and values.
 * @param {string} before
 * @param {string} language
 * @returns {boolean}
 */
function expectsField(before, language) {
  const withoutStrings = before.replace(/"(?:\\.|[^"\\])*"/g, "_");
  return language === "json" ? withoutStrings.endsWith('"') : !/"|[:<>=]\s*$|:\s*\([^)]*$/.test(withoutStrings);
}

/**
 * @param {() => Promise<string[]>} listFields
 * @param {string} language
 * @returns {CompletionSource}
 */
export function completeFields(listFields, language) {
  return async (context) => {
    const word = context.matchBefore(/[\w@][\w@.-]*/);
    const from = word?.from ?? context.pos;
    if (!(word || context.explicit) || !expectsField(context.state.sliceDoc(0, from), language)) return null;
    // Metadata fields such as _id come last.
    const options = (await listFields()).map((label) => ({ label, boost: label.startsWith("_") ? -99 : 0 }));
    // A busy source lists nothing. Without a result, the next key asks again.
    return options.length > 0 ? { from, options, validFor: /^[\w@.-]*$/ } : null;
  };
}
