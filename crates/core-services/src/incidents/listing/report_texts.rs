//! Locates the typed texts of the post-mortem, so that a search can lead to them.

use ledger::model::authoring::SectionKey;
use ledger::model::command::ReportField;
use ledger::model::state::State;
use serde::{Deserialize, Serialize};
use service_types::records::HitSection;

#[derive(Serialize, Deserialize)]
pub(crate) struct ReportText {
    /// The event that saved it last.
    pub seq: u64,
    /// The event that last changed its words.
    pub written_seq: u64,
    pub section: HitSection,
}

/// Leaves out the texts that were typed over or removed.
pub(super) fn list_report_texts(state: &State) -> Vec<ReportText> {
    let mut texts: Vec<ReportText> = Vec::new();
    let mut place = |key: SectionKey, seq, written_seq| {
        texts.retain(|text| text.section.key != key);
        let section = HitSection { name: state.name_section(&key), key };
        texts.push(ReportText { seq, written_seq, section });
    };
    for (part, text) in &state.parts {
        place(SectionKey::of_part(*part), text.stamp.seq, text.stamp.seq);
    }
    for (field, key) in [
        (ReportField::KeyFigures, SectionKey::KEY_FIGURES),
        (ReportField::RootCause, SectionKey::ROOT_CAUSE),
        (ReportField::Resolution, SectionKey::FIX),
    ] {
        if let Some(text) = state.report_field(field) {
            place(key.into(), text.stamp.seq, text.stamp.seq);
        }
    }
    for edits in state.list_section_edits().filter(|edits| edits.value.text.is_some()) {
        place(edits.value.key.clone(), edits.stamp.seq, edits.value.written_at);
    }
    texts.retain(|text| !state.is_section_removed(text.section.key.as_str()));
    if let Some(title) = state.report_field(ReportField::Title) {
        // The title stands above all sections, which an empty URL fragment leads to.
        let section = HitSection { key: SectionKey::default(), name: "Title".to_owned() };
        texts.push(ReportText { seq: title.stamp.seq, written_seq: title.stamp.seq, section });
    }
    texts
}
