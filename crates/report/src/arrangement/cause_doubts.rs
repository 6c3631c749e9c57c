//! Tags a root cause that a person wrote in their own words. Without a citation, such a text would
//! get none of the cautions that the generated sentence has.

use crate::model::{Content, Tag, TagTone};
use crate::withdrawn_cause::WithdrawnCause;
use evidence::display::capitalize;
use ledger::id::AnyId;
use ledger::model::authoring::{SectionEdits, SectionKey};
use ledger::model::command::ReportField;
use ledger::model::event::Part;
use ledger::model::state::State;
use ledger::rules::retraction_impact::RetractionImpact;
use ledger::rules::{DISPUTED_BASIS, find_dispute, root_causes};
use ledger::text::citations;

/// `content` is that of the section "Root cause". A person's words are the last statement of its row.
pub(super) fn tag_own_words(state: &State, edits: &SectionEdits, content: &mut [Content]) {
    let Some(saved_seq) = find_last_save(state, edits).filter(|_| !state.predates_editor()) else {
        return;
    };
    let texts = content.iter().flat_map(Content::texts);
    let cited: Vec<AnyId> = texts.flat_map(|text| citations(&text.0)).map(|(id, _)| id).collect();
    let mut doubts = list_doubts(state, saved_seq, &cited);
    if !doubts.is_empty()
        && let Some(Content::Summary(rows)) = content.first_mut()
        && let Some(statement) = rows.first_mut().and_then(|row| row.statements.last_mut())
    {
        doubts.extend(statement.tag.take().map(|tag| tag.text));
        statement.tag = Some(Tag::new(doubts.join(". "), TagTone::Bad));
    }
}

/// When a person last saved or kept their words. `None` if the row has none.
fn find_last_save(state: &State, edits: &SectionEdits) -> Option<u64> {
    if edits.text.is_some() {
        let mut sections = state.list_section_edits();
        let stored = sections.find(|stored| stored.value.key.as_str() == SectionKey::ROOT_CAUSE);
        return stored.map(|stored| stored.stamp.seq);
    }
    let written = state.report_field(ReportField::RootCause);
    let written = written.or_else(|| state.parts.get(&Part::Hypotheses).map(AsRef::as_ref));
    written.map(|written| written.stamp.seq)
}

/// A cause that is `cited` has its cautions beside the citation.
fn list_doubts(state: &State, saved_seq: u64, cited: &[AnyId]) -> Vec<String> {
    let causes = root_causes(state).into_iter().map(|cause| AnyId::from(cause.id));
    let uncited: Vec<AnyId> = causes.filter(|id| !cited.contains(id)).collect();
    let impact = RetractionImpact::of(state);
    let has_lost_support = uncited.iter().any(|id| impact.for_item(*id).is_some());
    let is_disputed = uncited.iter().any(|id| find_dispute(state, *id).is_some());
    let withdrawn =
        WithdrawnCause::find_latest(state).filter(|cause| cause.may_be_in_text(state, saved_seq));
    let doubts = [
        withdrawn.map(|cause| format!("May give a cause that was {}", cause.name_outcome())),
        has_lost_support.then(|| "Depends on a retracted claim".to_owned()),
        is_disputed.then(|| capitalize(DISPUTED_BASIS)),
    ];
    doubts.into_iter().flatten().collect()
}
