//! The three texts that a summary starts from, and the status that Inquest must not replace.
//!
//! The cause is the text of its hypothesis, the impact is the latest statement or else the findings
//! about it, and the fix is the text of the actions that are named as one. Nothing here is stored.

use crate::id::AnyId;
use crate::model::authoring::SectionKey;
use crate::model::event::Part;
use crate::model::publication::section_text;
use crate::model::state::{AuthoredText, State};
use crate::rules::drafts::{cite, draft_final_impact, is_unedited_draft, quote_given_cause};
use crate::rules::stale::{check_live_summary, check_summary};
use crate::rules::titles::Statement;
use crate::rules::{are_fixes_drafted, find_relapse, list_done_actions, list_fixes, root_causes};
use crate::text::skip_cited_lines;

/// Markdown. A part that nobody has given is empty.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SummaryTexts {
    pub causes: Vec<String>,
    pub impact: String,
    pub fixes: Vec<String>,
}

impl SummaryTexts {
    /// Has only what a person has confirmed, so neither a leading hypothesis nor a likely fix. The
    /// words that an author has typed into the report come first.
    pub fn of(state: &State) -> Self {
        let find_typed = |key| find_typed_paragraph(state, key);
        let find_written = |part| section_text(state, part).map(str::to_owned);
        let marked: Vec<String> = root_causes(state)
            .into_iter()
            .map(|cause| quote_item(&Statement::of(state, cause).cause, cause.id))
            .collect();
        let own_cause = find_typed(SectionKey::ROOT_CAUSE)
            .or_else(|| find_written(Part::Hypotheses).filter(|_| marked.is_empty()));
        let named = if are_fixes_drafted(state) { Vec::new() } else { list_fixes(state) };
        let named = named.into_iter().map(|fix| quote_item(&fix.text, fix.id)).collect();
        let own_fix = find_typed(SectionKey::FIX).or_else(|| find_written(Part::Actions));
        let impact = find_typed(SectionKey::IMPACT).or_else(|| find_written(Part::Impact));
        Self {
            causes: own_cause.map_or(marked, |text| vec![text]),
            impact: impact.unwrap_or_else(|| draft_final_impact(state)),
            fixes: own_fix.map_or(named, |text| vec![text]),
        }
    }

    /// One paragraph. The fix gets a label, because an action is usually worded as an instruction.
    pub fn join(&self) -> String {
        let fixes = self.fixes.iter().enumerate().map(|(index, fix)| match index {
            0 => format!("Fix: {}", fix.trim()),
            _ => fix.clone(),
        });
        let texts = self.causes.iter().cloned().chain([self.impact.clone()]).chain(fixes);
        let sentences: Vec<String> = texts.filter_map(|text| end_sentence(&text)).collect();
        sentences.join(" ")
    }
}

/// The text of a hypothesis or action as a sentence that cites it.
pub fn quote_item(text: &str, id: impl Into<AnyId>) -> String {
    cite(text, id.into())
}

/// `None` for a blank text.
fn end_sentence(text: &str) -> Option<String> {
    let text = text.trim();
    let stop = if text.ends_with(['.', '!', '?', '…']) { "" } else { "." };
    (!text.is_empty()).then(|| format!("{text}{stop}"))
}

/// What follows the first paragraph of a section is its remarks and figures.
fn find_typed_paragraph(state: &State, key: &str) -> Option<String> {
    let text = state.read_section_edits(&key.into()).text?;
    let first = text.split("\n\n").next().filter(|first| !first.is_empty())?;
    (!state.is_section_removed(key)).then(|| first.to_owned())
}

/// What the dialog that resolves an incident offers as its impact. A written statement takes the
/// place of the findings in the report, so it is followed by those that were recorded after it.
pub fn draft_closing_impact(state: &State) -> String {
    let Some(written) = state.impact.last() else { return SummaryTexts::of(state).impact };
    let later: Vec<String> = state
        .list_impact_findings()
        .filter(|finding| finding.recorded.seq > written.stamp.seq)
        .map(|finding| quote_item(skip_cited_lines(&finding.text), finding.id))
        .collect();
    if later.is_empty() {
        return written.text.clone();
    }
    let sentences: Vec<String> = end_sentence(&written.text).into_iter().chain(later).collect();
    sentences.join(" ")
}

/// The latest status, unless it only quotes the record.
pub(crate) fn find_own_status(state: &State) -> Option<&AuthoredText> {
    let status = state.stand.last()?;
    let is_quote = quote_given_cause(state).is_some_and(|quote| quote == status.text);
    (!is_quote && !is_unedited_draft(state, &status.text)).then_some(status.as_ref())
}

/// The status in somebody's own words, unless later events have made it untrue. The report's summary
/// shows it, so resolving without a new summary keeps it.
pub fn find_kept_status(state: &State) -> Option<&AuthoredText> {
    find_own_status(state).filter(|status| {
        check_summary(state).status.is_none()
            && find_relapse(state)
                .is_none_or(|relapse| relapse.resumed.stamp.seq < status.stamp.seq)
    })
}

/// Whether the status was written after the last action and the last alert, and so can describe the end.
pub fn has_closing_status(state: &State) -> bool {
    let actions = list_done_actions(state).into_iter();
    let done = actions.filter_map(|action| Some(action.done.as_ref()?.at));
    let end = done.chain(state.find_all_resolved()).max();
    state.stand.last().zip(end).is_some_and(|(status, end)| status.stamp.at > end)
        && check_live_summary(state).status.is_none()
}
