//! Finds the IDs in the labels of links, as in `[The pool ran dry (F-1)](https://example.com)`.
//!
//! A label is printed as it was typed, because a link cannot contain another. The cautions about
//! its IDs follow the link.

use super::Rewriter;
use super::cautions::CautionOptions;
use ledger::id::AnyId;
use ledger::text::scan::scan;
use ledger::text::tokens::{Element, Token, tokenize};
use std::collections::BTreeSet;

/// The IDs in the labels of all links of `text`.
pub(crate) fn list_linked_ids(text: &str) -> Vec<AnyId> {
    if !text.contains('[') {
        return Vec::new();
    }
    let tokens = tokenize(text);
    tokens.split_inclusive(is_link_end).flat_map(read_last_label).collect()
}

/// The IDs in the label of the link with which `tokens` end. Empty if they end otherwise.
pub(super) fn read_last_label(tokens: &[Token]) -> Vec<AnyId> {
    if !tokens.last().is_some_and(is_link_end) {
        return Vec::new();
    }
    let label = tokens.rsplit(|token| matches!(token, Token::Start(Element::Link(_)))).next();
    let mut scanned = Vec::new();
    for token in label.unwrap_or_default() {
        if let Token::Text(text) = token {
            scan(text, &mut scanned);
        }
    }
    let to_id = |token| if let Token::Citation(cited) = token { Some(cited.id) } else { None };
    scanned.into_iter().filter_map(to_id).collect()
}

fn is_link_end(token: &Token) -> bool {
    matches!(token, Token::End(Element::Link(_)))
}

impl Rewriter<'_> {
    /// No renderer marks an ID in a label, so these cautions treat every item as unlisted.
    pub(super) fn list_label_cautions(
        &self,
        ids: &[AnyId],
        options: CautionOptions,
    ) -> Vec<String> {
        if ids.is_empty() || self.state.predates_editor() {
            return Vec::new();
        }
        let listed = BTreeSet::new();
        let rewriter = Rewriter { listed: Some(&listed), ..*self };
        rewriter.list_cautions(ids, false, CautionOptions { shows_supplier: true, ..options })
    }
}
