// Completes a log search from a <datalist> that the page keeps current.

/** @import { CompletionSource } from "@codemirror/autocomplete" */

import { startCompletion } from "@codemirror/autocomplete";
import { EditorState } from "@codemirror/state";
import { ViewPlugin } from "@codemirror/view";

/**
 * @param {HTMLDataListElement} list each option is the whole query, with its last word completed
 * @returns {import("@codemirror/state").Extension}
 */
export function completeFromList(list) {
  /** @type {CompletionSource} */
  const autocomplete = ({ state, pos }) => {
    if (pos < state.doc.length) return null;
    const text = state.doc.toString();
    const before = text.slice(0, text.search(/[^\s:"()]*$/));
    const queries = [...list.options].map(({ value }) => value).filter((query) => query !== text && query.startsWith(before));
    return { from: before.length, options: queries.map((query) => ({ label: query.slice(before.length) })), filter: false };
  };
  // Values from the source arrive after the last key.
  const followList = ViewPlugin.define((view) => {
    const observer = new MutationObserver(() => {
      if (view.hasFocus && list.options.length > 0) startCompletion(view);
    });
    observer.observe(list, { childList: true, attributes: true, subtree: true });
    return { destroy: () => observer.disconnect() };
  });
  // Only the end of the query is completed, so nothing may be added behind the cursor.
  return [EditorState.languageData.of(() => [{ autocomplete, closeBrackets: { brackets: [] } }]), followList];
}
