// The look of the editor: only names of the style sheet's colours, so that both themes hold.

import { HighlightStyle } from "@codemirror/language";
import { EditorView } from "@codemirror/view";
import { tags } from "@lezer/highlight";

/** Colours and measures of the editor, its completion list and its messages. */
export const look = EditorView.theme({
  "&": { color: "var(--text)", backgroundColor: "var(--surface)" },
  "&.cm-focused": { outline: "none" }, // The frame around the whole editor shows the focus.
  ".cm-scroller": { fontFamily: "var(--font-mono)", fontSize: ".84375rem", lineHeight: "1.65" },
  ".cm-content": { padding: ".55rem 0", caretColor: "var(--text)" },
  ".cm-line": { padding: "0 .7rem" },
  ".cm-gutters": { color: "var(--text-muted)", backgroundColor: "transparent", borderRight: "var(--hairline)" },
  ".cm-lineNumbers .cm-gutterElement": { minWidth: "2.2rem", padding: "0 .5rem 0 0" },
  ".cm-placeholder": { color: "var(--text-muted)" },
  ".cm-cursor": { borderLeftColor: "var(--text)" },
  "&.cm-focused > .cm-scroller > .cm-selectionLayer .cm-selectionBackground, .cm-selectionBackground": {
    backgroundColor: "var(--accent-bg)",
  },
  "&.cm-focused .cm-matchingBracket": { backgroundColor: "var(--surface-muted)", outline: "1px solid var(--border-input)" },
  "&.cm-focused .cm-nonmatchingBracket": { backgroundColor: "transparent", outline: "1px solid var(--danger)" },
  ".cm-tooltip": { color: "var(--text-secondary)", backgroundColor: "var(--surface)", border: "1px solid var(--border-input)" },
  ".cm-tooltip.cm-tooltip-autocomplete > ul": { fontFamily: "var(--font-mono)", fontSize: ".8125rem", maxHeight: "14rem" },
  ".cm-tooltip.cm-tooltip-autocomplete > ul > li": { padding: ".28rem .7rem" },
  ".cm-tooltip-autocomplete ul li[aria-selected]": {
    color: "var(--text)",
    backgroundColor: "var(--accent-bg)",
    boxShadow: "inset 3px 0 0 var(--accent)",
  },
  ".cm-completionDetail": { color: "var(--text-muted)", fontFamily: "var(--font-sans)", fontSize: "var(--text-sm)", fontStyle: "normal" },
  ".cm-tooltip.cm-completionInfo": { padding: ".6rem .8rem", fontFamily: "var(--font-sans)", fontSize: "var(--text-sm)", maxWidth: "20rem" },
  ".cm-completionMatchedText": { fontWeight: "650", textDecoration: "none" },
  ".cm-diagnostic": { padding: ".3rem .7rem", fontFamily: "var(--font-sans)", fontSize: "var(--text-sm)" },
  ".cm-diagnostic-error": { borderLeft: "3px solid var(--danger)" },
  ".cm-diagnostic-warning": { borderLeft: "3px solid var(--warning)" },
  // Drawn by the text engine instead of a picture, so that it takes a colour of the theme.
  ".cm-lintRange-error, .cm-lintRange-warning": {
    backgroundImage: "none",
    textDecoration: "underline wavy 1px",
    textUnderlineOffset: ".2em",
  },
  ".cm-lintRange-error": { textDecorationColor: "var(--danger)" },
  ".cm-lintRange-warning": { textDecorationColor: "var(--warning)" },
  ".cm-lintPoint-error:after": { borderBottomColor: "var(--danger)" },
  ".cm-lintPoint-warning:after": { borderBottomColor: "var(--warning)" },
  ".cm-panels": { color: "var(--text)", backgroundColor: "var(--surface-subtle)", borderColor: "var(--border)" },
  ".cm-panel.cm-panel-lint ul [aria-selected], .cm-panel.cm-panel-lint ul:focus [aria-selected]": {
    color: "var(--text)",
    backgroundColor: "var(--accent-bg)",
  },
});

/** Few colours: a query is evidence, and evidence is mostly ink. */
export const highlighting = HighlightStyle.define([
  { tag: [tags.keyword, tags.operatorKeyword, tags.modifier], color: "var(--accent)", fontWeight: "650" },
  { tag: [tags.function(tags.variableName), tags.function(tags.name)], color: "var(--accent)" },
  { tag: [tags.string, tags.special(tags.string)], color: "var(--success)" },
  { tag: [tags.number, tags.bool, tags.null], color: "var(--unknown)" },
  { tag: [tags.labelName, tags.propertyName], color: "var(--warning)" },
  { tag: [tags.comment, tags.lineComment], color: "var(--text-muted)", fontStyle: "italic" },
  { tag: tags.invalid, color: "var(--danger)" },
]);
