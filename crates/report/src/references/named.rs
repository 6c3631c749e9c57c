//! Handles the IDs that are part of a sentence. The internal version lists their items, so that each
//! ID links to a row. For another audience, the author is asked to reword the sentence.

use super::cautions::CautionOptions;
use super::{Rewriter, choose_evidence, find_text};
use crate::CustomerStatus;
use crate::appendix::to_appendix;
use crate::format::join_ids;
use crate::model::{Report, ReportSection};
use crate::sections::{section, table};
use crate::wording::cite_remaining;
use ledger::id::AnyId;
use ledger::model::event::Profile;
use ledger::model::state::State;
use ledger::text::tokens::{Token, tokenize};
use ledger::text::{Prose, one_line, single_line};
use std::collections::{BTreeMap, BTreeSet};

/// This many characters are enough for an author to recognize a text.
const MAX_EXCERPT_CHARS: usize = 80;

impl Report {
    /// Tells a script what the preview would ask its author. It is ASCII, so that it fits in a header.
    pub fn find_export_warning(&self, state: &State) -> Option<&'static str> {
        if self.list_texts_to_reword(state).is_empty() {
            return CustomerStatus::find_export_warning(state, self.profile);
        }
        Some(
            "Some sentences have IDs that the readers of this version cannot look up. \
             The Post-mortem page lists the texts to reword.",
        )
    }

    /// One phrase for each text that names items which its audience cannot look up, such as
    /// `H-1 in “We tested H-1.”`.
    pub fn list_texts_to_reword(&self, state: &State) -> Vec<String> {
        if self.profile == Profile::Internal {
            return Vec::new();
        }
        let describe = |text: &Prose| {
            let ids = join_ids(list_named(state, text));
            let excerpt = one_line(&text.0, MAX_EXCERPT_CHARS);
            (!ids.is_empty()).then(|| format!("{ids} in “{excerpt}”"))
        };
        self.texts().filter_map(describe).collect()
    }
}

impl Rewriter<'_> {
    /// An appendix of the items that the report names, and that have no row or number yet.
    pub(super) fn tabulate_named(&self, report: &Report) -> ReportSection {
        let state = self.state;
        let mut pending: Vec<AnyId> =
            report.texts().flat_map(|text| list_named(state, text)).collect();
        let mut rows = BTreeMap::new();
        while let Some(id) = pending.pop() {
            if self.keeps(id) || matches!(id, AnyId::EvidenceId(_)) || rows.contains_key(&id) {
                continue;
            }
            let text = single_line(&find_text(state, id).unwrap_or_default());
            let mut text = Prose(cite_remaining(state, &text, choose_evidence(state, id)));
            // The renderer marks the ID of a retracted item, so its row needs no other warning.
            let options = CautionOptions {
                lists_retractions: self.is_retracted(id),
                ..CautionOptions::default()
            };
            self.rewrite_text(&mut text, options);
            self.caution_row(id, std::slice::from_mut(&mut text), options);
            pending.extend(list_named(state, &text));
            rows.insert(id, [id.to_string(), id.name_kind().to_owned(), text.0]);
        }
        let blocks = table(["ID", "Kind", "Text"], rows.into_values().collect());
        to_appendix(section("named-items", "items named in the text", blocks))
    }
}

/// Text that only looks like an ID names nothing.
fn list_named(state: &State, text: &Prose) -> BTreeSet<AnyId> {
    let to_id = |token| match token {
        Token::Citation(cited) if state.has(cited.id) => Some(cited.id),
        _ => None,
    };
    tokenize(&text.0).into_iter().filter_map(to_id).collect()
}
