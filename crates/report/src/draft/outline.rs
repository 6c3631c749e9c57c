//! Describes each section to its author, without rendering it.

use super::{DraftSection, DraftSuggestion, FlaggedSentence, SectionKind};
use crate::Block;
use crate::arrangement::{ArrangedSection, Compiler, SourceWriter, arrange};
use crate::model::Content;
use crate::references::Retracted;
use crate::wording::join_sentences;
use ledger::id::ActorId;
use ledger::model::actor::Names;
use ledger::model::authoring::{Layout, OutlineEntry, PastBelief, SectionKey, Stamped};
use ledger::model::event::Profile;
use ledger::model::publication::Appendix;
use ledger::model::state::State;
use ledger::text::{citations, one_line};
use sha2::{Digest, Sha256};
use views::context::ViewContext;

/// A basis only tells two states of one section apart, so a few digits of the hash are enough.
const BASIS_DIGITS: usize = 8;

/// All sections in the order of the report, followed by the appendices. The result is empty before
/// the incident is opened.
pub fn outline_draft(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    profile: Profile,
) -> Vec<DraftSection> {
    let Some(incident) = &state.incident else { return Vec::new() };
    let arrange_for = |profile| arrange(Compiler { state, names, profile }, incident).sections;
    let internal = arrange_for(Profile::Internal);
    let for_audience = (profile != Profile::Internal).then(|| arrange_for(profile));
    let describer = Describer {
        state,
        internal: &internal,
        sources: SourceWriter::new(state),
        retracted: Retracted::of(state),
    };
    let arranged = for_audience.as_ref().unwrap_or(&internal).iter();
    let mut sections: Vec<_> = arranged.map(|section| describer.describe(section)).collect();
    add_suggestions(&mut sections, state, &ViewContext::new(state, names, viewer));
    sections.extend(list_appendices(state));
    sections
}

impl DraftSection {
    fn new(key: SectionKey, name: String, kind: SectionKind) -> Self {
        Self {
            key,
            name,
            kind,
            html: String::new(),
            preceding_html: String::new(),
            source: String::new(),
            basis: String::new(),
            question: None,
            has_content: false,
            is_written: false,
            can_restore: false,
            is_removed: false,
            is_for_management: false,
            changed_record: None,
            flags: Vec::new(),
            suggestions: Vec::new(),
        }
    }
}

struct Describer<'a> {
    state: &'a State,
    /// The audiences share their typed text, so a basis is always that of the internal report.
    internal: &'a [ArrangedSection],
    sources: SourceWriter<'a>,
    retracted: Retracted,
}

impl Describer<'_> {
    fn describe(&self, section: &ArrangedSection) -> DraftSection {
        let ArrangedSection { entry, edits, name, generated, printed } = section;
        let key = &entry.key;
        let kind = match key.layout() {
            Layout::Untitled if entry.heading.is_none() => SectionKind::Untitled,
            Layout::Row => SectionKind::Row,
            Layout::Untitled | Layout::Headed => SectionKind::Headed,
        };
        let recorded = self.find_recorded(key);
        let basis = compute_basis(recorded);
        let is_outdated = edits.text.is_some() && !edits.basis.is_empty() && edits.basis != basis;
        DraftSection {
            source: edits.text.clone().unwrap_or_else(|| self.sources.write(key, generated)),
            basis,
            question: key.find_standard().and_then(|standard| standard.question).map(str::to_owned),
            has_content: !printed.content.is_empty(),
            is_written: edits.text.is_some(),
            can_restore: !edits.is_empty() && !key.is_added(),
            is_removed: entry.is_removed,
            is_for_management: entry.is_for_management,
            changed_record: is_outdated.then(|| self.sources.write(key, recorded)),
            flags: self.list_flags(&printed.content, edits.text.is_some()),
            ..DraftSection::new(key.clone(), name.clone(), kind)
        }
    }

    /// The generated content whose change can make the typed text of a section wrong.
    fn find_recorded(&self, key: &SectionKey) -> &[Content] {
        let source = match key.as_str() {
            SectionKey::SUMMARY => SectionKey::ROOT_CAUSE,
            own => own,
        };
        let section = self.internal.iter().find(|section| section.entry.key.as_str() == source);
        section.map_or(&[], |section| &section.generated)
    }

    /// Steps and tables follow the record, and are corrected there.
    fn list_flags(&self, content: &[Content], is_typed: bool) -> Vec<FlaggedSentence> {
        let can_be_typed = |content: &&Content| {
            matches!(
                content,
                Content::Block(Block::Prose(_)) | Content::Summary(_) | Content::KeyFigures(_)
            )
        };
        let texts = content.iter().filter(can_be_typed).flat_map(Content::texts);
        let beliefs =
            texts.flat_map(|text| self.retracted.list_unsettled(self.state, text, is_typed));
        beliefs.map(|belief| self.flag(belief)).collect()
    }

    fn flag(&self, belief: PastBelief) -> FlaggedSentence {
        let retractions = belief.retracted.iter().filter_map(|id| self.state.retraction_of(*id));
        let reason = join_sentences(retractions.map(|found| one_line(&found.why, usize::MAX)));
        FlaggedSentence { belief, reason }
    }
}

/// Hashes the citations, lengths, verdicts and durations of generated content. People's words are left
/// out, because their hash would outlive a redaction and could confirm a guess at them.
fn compute_basis(generated: &[Content]) -> String {
    let mut hasher = Sha256::new();
    for content in generated {
        for text in content.texts() {
            citations(&text.0).iter().for_each(|(id, _)| hasher.update(id.to_string()));
            hasher.update(text.0.len().to_string());
        }
        let mut tags: Vec<_> = content.statements().flat_map(|statement| &statement.tag).collect();
        match content {
            Content::Verdicts { rows, .. } => tags.extend(rows.iter().flat_map(|row| &row.tag)),
            Content::Steps(steps) => tags.extend(steps.iter().flat_map(|step| &step.tags)),
            Content::KeyFigures(figures) => {
                figures.iter().for_each(|figure| hasher.update(&figure.value.0));
            }
            _ => {}
        }
        tags.iter().for_each(|tag| hasher.update(&tag.text));
    }
    format!("{:.BASIS_DIGITS$}", hex::encode(hasher.finalize()))
}

/// A suggested section stands where accepting it would put it.
fn add_suggestions(sections: &mut Vec<DraftSection>, state: &State, context: &ViewContext<'_>) {
    let mut outline = state.read_outline();
    for Stamped { stamp, value: suggestion } in state.list_suggestions() {
        let key = suggestion.section.clone();
        if outline.find(&key).is_none() {
            let successor = outline.find_successor(suggestion);
            let position = outline.insert(OutlineEntry::new(key.clone()), successor.as_ref());
            let name = suggestion.heading.clone();
            sections.insert(position, DraftSection::new(key.clone(), name, SectionKind::Suggested));
        }
        let Some(section) = sections.iter_mut().find(|section| section.key == key) else {
            continue;
        };
        let has_typed_text = section.is_written && !section.source.is_empty();
        section.suggestions.push(DraftSuggestion {
            replaces_typed_text: has_typed_text && !suggestion.text.is_empty(),
            suggestion: suggestion.clone(),
            suggested: context.attribution(stamp),
            html: String::new(),
        });
    }
}

fn list_appendices(state: &State) -> impl Iterator<Item = DraftSection> {
    let chosen = state.list_chosen_appendices();
    Appendix::ALL.into_iter().map(move |appendix| {
        let key = SectionKey::of_appendix(appendix);
        DraftSection {
            has_content: true,
            is_removed: !chosen.contains(&appendix),
            can_restore: !state.read_section_edits(&key).is_empty(),
            ..DraftSection::new(key, appendix.label().to_owned(), SectionKind::Appendix)
        }
    })
}
