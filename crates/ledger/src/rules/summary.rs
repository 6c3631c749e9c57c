//! Tells a person's own words in a status or summary from the sentences that only quote the record.
//!
//! For example, of `Root cause: The pool leaks (H-1). No order was lost.` only the second sentence is
//! somebody's own. Page one of the report has the first as a row.

use crate::model::authoring::SectionKey;
use crate::model::event::{Part, Profile};
use crate::model::publication::section_text;
use crate::model::state::{AuthoredText, State};
use crate::rules::drafts::{
    cite, draft_final_impact, list_cause_quotes, list_elimination_quotes, list_outcome_quotes,
    quote_given_cause,
};
use crate::rules::stale::check_summary;
use crate::rules::titles::Statement;
use crate::rules::{explanations, find_relapse, list_done_actions, root_causes};
use crate::text::skip_cited_lines;
use evidence::display::{SENTENCE_ENDS, end_sentence};

/// The summary of an incident that was resolved without a cause and without a person's own summary.
pub const UNKNOWN_CAUSE_TEXT: &str = "The cause is not known.";

/// Whether `text` has only the sentences of a drafted status.
fn is_unedited_draft(state: &State, text: &str) -> bool {
    let quotes =
        [list_cause_quotes(state), list_elimination_quotes(state), list_outcome_quotes(state)]
            .concat();
    remove_sentences(text, &quotes).is_empty()
}

/// What a status or summary adds to the rows that this audience reads beneath it. May be empty.
pub fn remove_repeated_rows(state: &State, text: &str, profile: Profile) -> String {
    if is_unedited_draft(state, text) {
        return String::new();
    }
    if state.predates_editor() {
        return text.to_owned();
    }
    let outline = state.read_outline();
    let is_printed = |key: &str| {
        let is_shared = outline.find(&key.into()).is_some_and(|entry| entry.is_for_management);
        state.follows_record(key) && (profile == Profile::Internal || is_shared)
    };
    let rows = [
        (SectionKey::ROOT_CAUSE, list_cause_wordings(state)),
        (SectionKey::IMPACT, list_impact_wordings(state)),
        (SectionKey::FIX, list_fix_wordings(state)),
    ];
    let printed = rows.into_iter().filter(|(key, _)| is_printed(key));
    let wordings = printed.flat_map(|(_, wordings)| wordings);
    let repeats: Vec<String> = wordings.map(|wording| end_sentence(&wording)).collect();
    remove_sentences(text, &repeats)
}

fn list_cause_wordings(state: &State) -> Vec<String> {
    let mut wordings = list_cause_quotes(state);
    wordings.extend(quote_given_cause(state));
    wordings.extend(section_text(state, Part::Hypotheses).map(str::to_owned));
    for cause in root_causes(state) {
        let text = Statement::of(state, cause).cause;
        wordings.extend([cite(&text, cause.id.into()), text]);
    }
    wordings.extend(explanations(state).is_empty().then(|| UNKNOWN_CAUSE_TEXT.to_owned()));
    wordings
}

fn list_impact_wordings(state: &State) -> Vec<String> {
    let written = state.parts.get(&Part::Impact).or(state.impact.last());
    vec![written.map_or_else(|| draft_final_impact(state), |written| written.text.clone())]
}

fn list_fix_wordings(state: &State) -> Vec<String> {
    let mut wordings = list_outcome_quotes(state);
    for action in list_done_actions(state) {
        let cited = cite(&action.text, action.id.into());
        wordings.extend([format!("Fix: {}", action.text), format!("Fix: {cited}"), cited]);
    }
    wordings
}

/// Removes each of the `passages` where it stands as whole sentences, and the longest of several.
fn remove_sentences(text: &str, passages: &[String]) -> String {
    let mut kept = String::new();
    let mut rest = text.trim();
    while !rest.is_empty() {
        let endings = passages.iter().filter_map(|passage| rest.strip_prefix(passage.as_str()));
        let whole = endings.filter(|ending| ending.chars().next().is_none_or(char::is_whitespace));
        rest = match whole.min_by_key(|ending| ending.len()) {
            Some(ending) => ending.trim_start(),
            None => {
                let (sentence, later) = split_first_sentence(rest);
                kept.push_str(sentence);
                later
            }
        };
    }
    kept.trim_end().to_owned()
}

/// The first part ends with the space that follows the sentence.
fn split_first_sentence(text: &str) -> (&str, &str) {
    let mut splits =
        text.match_indices(char::is_whitespace).filter_map(|(at, _)| text.split_at_checked(at));
    let later = splits.find(|(start, _)| start.ends_with(SENTENCE_ENDS));
    let later = later.map_or("", |(_, later)| later.trim_start());
    (text.strip_suffix(later).unwrap_or(text), later)
}

/// What follows the first paragraph of a section is its remarks and figures.
fn find_reported_impact(state: &State) -> Option<String> {
    let typed = state.read_section_edits(&SectionKey::IMPACT.into()).text;
    let typed = typed.filter(|_| !state.is_section_removed(SectionKey::IMPACT));
    let first = typed.as_deref().and_then(|text| text.split("\n\n").next());
    let text =
        first.filter(|first| !first.is_empty()).or_else(|| section_text(state, Part::Impact));
    text.map(str::to_owned)
}

/// What the dialog that resolves an incident offers as its impact. A written statement takes the
/// place of the findings in the report, so it is followed by those that were recorded after it.
pub fn draft_closing_impact(state: &State) -> String {
    let Some(written) = state.impact.last() else {
        return find_reported_impact(state).unwrap_or_else(|| draft_final_impact(state));
    };
    let later: Vec<String> = state
        .list_impact_findings()
        .filter(|finding| finding.recorded.seq > written.stamp.seq)
        .map(|finding| cite(skip_cited_lines(&finding.text), finding.id.into()))
        .collect();
    if later.is_empty() {
        return written.text.clone();
    }
    format!("{} {}", end_sentence(&written.text), later.join(" ")).trim_start().to_owned()
}

/// The latest status, unless it only quotes the record.
pub(crate) fn find_own_status(state: &State) -> Option<&AuthoredText> {
    let status = state.stand.last()?;
    let is_quote = quote_given_cause(state).is_some_and(|quote| quote == status.text);
    (!is_quote && !is_unedited_draft(state, &status.text)).then_some(status.as_ref())
}

/// The status in somebody's own words, unless later events have made it untrue. Whoever resolves the
/// incident may keep it as the summary.
pub fn find_kept_status(state: &State) -> Option<&AuthoredText> {
    find_own_status(state).filter(|status| {
        check_summary(state).status.is_none()
            && find_relapse(state)
                .is_none_or(|relapse| relapse.resumed.stamp.seq < status.stamp.seq)
    })
}
