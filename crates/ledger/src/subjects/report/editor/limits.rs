//! Bounds the size of the post-mortem, and of the suggestions that its editor shows with it.

use crate::decide::Context;
use crate::model::authoring::{Outline, SectionEdits, SectionKey, Suggestion};
use crate::model::event::{Event, ReportEvent};
use crate::model::refusal::Refusal;
use crate::model::state::State;
use crate::text::figure::find_figures;
use std::collections::BTreeMap;

/// About 30,000 words. Every page of an incident loads its state, which holds this text.
const MAX_REPORT_CHARS: usize = 200_000;
/// Each figure reads a stored response, and an export waits for all of them.
const MAX_FIGURES: usize = 60;
/// This allows a whole draft and a round of remarks, and stops an agent that is caught in a loop.
const MAX_OPEN_SUGGESTIONS: usize = 60;

/// Checks the report as it would be with `text` in the section `key`.
pub(super) fn check_report_size(
    context: &Context<'_>,
    key: &SectionKey,
    text: &str,
) -> Result<(), Refusal> {
    let written = context.state.list_written_sections();
    let others = written.iter().filter(|edits| edits.key != *key);
    let texts: Vec<_> = others.filter_map(|edits| edits.text.as_deref()).chain([text]).collect();
    let check = |count: usize, limit: usize, unit: &str| {
        if count <= limit {
            return Ok(());
        }
        let why = format!("the report would have {count} {unit}, at most {limit} are allowed");
        Err(context.invalid(why, "Shorten this section, or remove another."))
    };
    check(texts.iter().map(|text| text.chars().count()).sum(), MAX_REPORT_CHARS, "characters")?;
    check(texts.iter().map(|text| find_figures(text).len()).sum(), MAX_FIGURES, "figures")
}

/// Checks the report together with its open suggestions, as they would be after `events`. A report
/// that is already past a limit still takes every change that does not add to it.
pub(super) fn check_editor_size(context: &Context<'_>, events: &[Event]) -> Result<(), Refusal> {
    let before = FigureCounts::of(context.state);
    let mut after = before.clone();
    for event in events {
        after.apply(event);
    }
    if after.suggestions.len() > before.suggestions.len().max(MAX_OPEN_SUGGESTIONS) {
        let why = format!("the report already has {MAX_OPEN_SUGGESTIONS} open suggestions");
        return Err(context.conflict(why, "A person must accept or dismiss some of them first."));
    }
    let figures = after.sum();
    if figures > before.sum().max(MAX_FIGURES) {
        let why = format!(
            "the report and its open suggestions would have {figures} figures, at most \
             {MAX_FIGURES} are allowed"
        );
        return Err(context.invalid(why, "Use fewer figures, or have a suggestion dismissed."));
    }
    Ok(())
}

/// The number of figures in each typed text and each open suggestion, by their keys.
#[derive(Clone)]
struct FigureCounts {
    outline: Outline,
    sections: BTreeMap<SectionKey, usize>,
    suggestions: BTreeMap<String, usize>,
}

impl FigureCounts {
    fn of(state: &State) -> Self {
        let mut counts = Self {
            outline: state.read_outline(),
            sections: BTreeMap::new(),
            suggestions: BTreeMap::new(),
        };
        state.list_section_edits().for_each(|edits| counts.count_section(&edits.value));
        state.list_suggestions().into_iter().for_each(|open| counts.count_suggestion(&open.value));
        counts
    }

    fn apply(&mut self, event: &Event) {
        let Event::Report(event) = event else { return };
        match event {
            ReportEvent::OutlineChanged { outline } => self.outline.clone_from(outline),
            ReportEvent::SectionEdited { edits } => self.count_section(edits),
            ReportEvent::SectionRestored { section } => _ = self.sections.remove(section),
            ReportEvent::Suggested { suggestion } => self.count_suggestion(suggestion),
            ReportEvent::SuggestionSettled { key } => _ = self.suggestions.remove(key),
            _ => {}
        }
    }

    fn count_section(&mut self, edits: &SectionEdits) {
        let text = edits.text.as_deref().unwrap_or_default();
        self.sections.insert(edits.key.clone(), find_figures(text).len());
    }

    fn count_suggestion(&mut self, suggestion: &Suggestion) {
        self.suggestions.insert(suggestion.key.clone(), find_figures(&suggestion.text).len());
    }

    fn sum(&self) -> usize {
        let included = self.outline.entries.iter().filter(|entry| !entry.is_removed);
        let typed = included.filter_map(|entry| self.sections.get(&entry.key));
        typed.chain(self.suggestions.values()).sum()
    }
}
