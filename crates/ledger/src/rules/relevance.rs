//! Finds the timeline entries that concern a hypothesis.
//!
//! Entries and hypotheses rarely cite each other, so they are compared by the evidence, times and
//! words that they share. A term counts for less the more entries have it.

use super::support::{evidence_behind, supporting_evidence};
use super::{HypothesisState, onset, state_of};
use crate::id::EvidenceId;
use crate::model::event::{EntryType, TimelineEntryKind};
use crate::model::state::{Hypothesis, State, TimelineEntry};
use evidence::time::Micros;

/// Only this many entries, those nearest to the onset, are compared.
const MAX_ENTRIES: usize = 100;
/// Limits the terms of one text.
const MAX_TERMS: usize = 400;
/// The weight of a term that only one entry has.
const FULL_WEIGHT: usize = 1_000;
/// Words that do not tell one event from another, without a final "s".
const COMMON_WORDS: &[&str] = &[
    "about", "after", "again", "all", "and", "are", "back", "because", "been", "before", "both",
    "but", "change", "changed", "deploy", "deployed", "each", "every", "for", "from", "had", "has",
    "have", "into", "its", "more", "not", "now", "one", "only", "out", "over", "per", "release",
    "released", "than", "that", "the", "their", "then", "there", "they", "thi", "too", "under",
    "until", "was", "were", "when", "which", "while", "with",
];

pub struct RelatedEntry<'a> {
    pub entry: &'a TimelineEntry,
    pub score: usize,
}

/// When the impact began, or else when the incident was opened.
pub fn incident_start(state: &State) -> Micros {
    onset(state).or(state.incident.as_ref().map(|incident| incident.opened.at)).unwrap_or(state.at)
}

/// Whether the entry is about a change to the system, such as a deploy.
pub fn is_change(state: &State, entry: &TimelineEntry) -> bool {
    state.entry_type(entry.id).map_or(entry.kind == TimelineEntryKind::Change, |chosen| {
        matches!(chosen, EntryType::Change | EntryType::Mitigation)
    })
}

/// The entries that have more in common with the hypothesis and the impact than with the
/// hypotheses that were ruled out, nearest to the onset first.
pub fn related_entries<'a>(state: &'a State, hypothesis: &Hypothesis) -> Vec<RelatedEntry<'a>> {
    let start = incident_start(state);
    let mut entries: Vec<&TimelineEntry> =
        state.timeline_entries().filter(|entry| !state.is_retracted(entry.id)).collect();
    entries.sort_unstable_by_key(|entry| (entry.occurred.at.0.abs_diff(start.0), entry.id));
    entries.truncate(MAX_ENTRIES);
    let terms: Vec<Vec<String>> =
        entries.iter().map(|entry| describe_entry(state, entry)).collect();
    let score = |wanted: Vec<String>| {
        let mut scores = vec![0; terms.len()];
        for term in &wanted {
            let count = terms.iter().filter(|terms| terms.contains(term)).count();
            for (score, terms) in scores.iter_mut().zip(&terms) {
                if count > 0 && terms.contains(term) {
                    *score += FULL_WEIGHT / count;
                }
            }
        }
        scores
    };
    let scores = score(describe_hypothesis(state, hypothesis));
    let rival_scores = score(describe_rivals(state, hypothesis));
    let scored = entries.into_iter().zip(scores).zip(rival_scores);
    scored
        .filter_map(|((entry, score), rival)| {
            (score > rival).then_some(RelatedEntry { entry, score })
        })
        .collect()
}

/// Whether two texts have enough words in common to describe the same event.
pub fn are_alike(one: &str, other: &str) -> bool {
    let terms = list_terms(one, &[]);
    one == other || list_terms(other, &[]).iter().filter(|term| terms.contains(term)).count() > 1
}

fn describe_entry(state: &State, entry: &TimelineEntry) -> Vec<String> {
    let title = state.title(entry.id).unwrap_or_default();
    let text = format!("{} {} {title} {}", entry.id, entry.occurred.at.clock(), entry.text);
    list_terms(&text, &evidence_behind(state, &entry.cites))
}

fn describe_hypothesis(state: &State, hypothesis: &Hypothesis) -> Vec<String> {
    let id = hypothesis.id.into();
    let status = state.stand.last().filter(|status| status.cites.iter().any(|cite| cite.id == id));
    let mut steps = String::new();
    for step in state.steps(hypothesis.id) {
        let finding = step.finding.map(String::from).unwrap_or_default();
        steps.extend([finding.as_str(), " ", step.text.as_str(), " "]);
    }
    let texts = [
        Some(hypothesis.text.as_str()),
        state.title(id),
        Some(steps.as_str()),
        status.map(|status| status.text.as_str()),
        state.impact.last().map(|impact| impact.text.as_str()),
    ];
    let mut evidence = supporting_evidence(state, hypothesis);
    evidence.extend(super::symptom_results(state).first());
    list_terms(&texts.map(Option::unwrap_or_default).join(" "), &evidence)
}

fn describe_rivals(state: &State, hypothesis: &Hypothesis) -> Vec<String> {
    let mut text = String::new();
    for rival in state.hypotheses.values().filter(|rival| rival.id != hypothesis.id) {
        if matches!(state_of(state, rival), HypothesisState::Refuted | HypothesisState::Retracted) {
            text.extend([rival.text.as_str(), " "]);
        }
    }
    list_terms(&text, &[])
}

/// The distinct IDs, times, numbers and words, in lower case.
fn list_terms(text: &str, evidence: &[EvidenceId]) -> Vec<String> {
    let ids: Vec<String> = evidence.iter().map(ToString::to_string).collect();
    let text = format!("{} {text}", ids.join(" ")).to_ascii_lowercase();
    let mut terms: Vec<String> = Vec::new();
    for word in text.split(|letter: char| !letter.is_alphanumeric() && !".:-_".contains(letter)) {
        let word = word.trim_matches(['.', ':', '-', '_']);
        let word = word.strip_suffix('s').filter(|_| word.len() > 3).unwrap_or(word);
        let is_telling = word.len() > 2 && !COMMON_WORDS.contains(&word);
        if is_telling && terms.len() < MAX_TERMS && !terms.iter().any(|term| term == word) {
            terms.push(word.to_owned());
        }
    }
    terms
}
