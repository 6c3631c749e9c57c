//! The post-mortem for customers. Its only words from the record are those that a person has
//! accepted for them, as they were then.

mod draft;

pub use draft::{CustomerDraft, draft_for_customers};

use super::format::STATUS;
use super::sections::{heading, prose, section};
use crate::model::{Placement, ReportSection};
use ledger::model::authoring::SectionKey;
use ledger::model::command::ReportField;
use ledger::model::event::{IncidentState, Part, Profile};
use ledger::model::state::{Incident, LifecycleChange, State};
use ledger::text::to_source;
use ledger::text::tokens::{Element, Token, tokenize};
use serde::{Deserialize, Serialize};
use views::wording::status_label;

/// The title until one is accepted. The incident's own title usually names a service or an alert.
pub(super) const DEFAULT_TITLE: &str = "Incident report";
pub(super) const HEADING: &str = "\n## ";
pub(super) const LINK_REMOVED: &str = "(link removed)";

/// Whether a person has accepted a text for customers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CustomerStatus {
    NotAccepted,
    Accepted,
    /// The incident's status or impact has changed since the text was accepted.
    Outdated,
}

impl CustomerStatus {
    pub fn of(state: &State) -> Self {
        let Some(accepted) = state.report_field(ReportField::CustomerText) else {
            return Self::NotAccepted;
        };
        let impact = state.parts.get(&Part::Impact).or(state.impact.last());
        let typed = state.read_section_edits(&SectionKey::IMPACT.into());
        let has_new_impact = match impact {
            _ if typed.written_at > accepted.stamp.seq => true,
            Some(impact) => impact.stamp.seq > accepted.stamp.seq,
            None => state
                .list_impact_findings()
                .any(|finding| finding.recorded.seq > accepted.stamp.seq),
        };
        let is_resolved = state
            .incident
            .as_ref()
            .is_some_and(|incident| incident.state == IncidentState::Resolved);
        // A change of status can be backdated, so the order of the events decides.
        let mut later = state.lifecycle.iter().filter(|entry| entry.stamp.seq > accepted.stamp.seq);
        let has_new_status = later.any(|entry| match entry.change {
            LifecycleChange::Status(_) => true,
            LifecycleChange::Closed | LifecycleChange::Reopened => !is_resolved,
            _ => false,
        });
        if has_new_impact || has_new_status { Self::Outdated } else { Self::Accepted }
    }

    /// Tells a script why its export is nearly empty. It is ASCII, so that it fits in a header.
    pub fn find_export_warning(state: &State, profile: Profile) -> Option<&'static str> {
        if profile != Profile::Customer || Self::of(state) != Self::NotAccepted {
            return None;
        }
        Some(
            "The customer version is nearly empty, because no text has been accepted for it. \
             Accept the draft on the Post-mortem page, under Customer.",
        )
    }
}

pub(super) fn find_title(state: &State) -> &str {
    state.report_text(ReportField::CustomerTitle).unwrap_or(DEFAULT_TITLE)
}

/// The severity is an internal code, and the times are in the accepted text.
pub(super) fn list_facts(incident: &Incident) -> Vec<(String, String)> {
    vec![(STATUS.to_owned(), status_label(incident).to_owned())]
}

pub(super) fn build_sections(state: &State) -> Vec<ReportSection> {
    let accepted = state.report_text(ReportField::CustomerText).unwrap_or_default();
    let text = format!("{}\n{accepted}", heading(Part::Summary));
    let sections = text.split(HEADING).enumerate().filter_map(|(index, part)| {
        let (name, body) = part.split_once('\n').filter(|(_, body)| !body.trim().is_empty())?;
        let blocks = vec![prose(remove_links(body))];
        let written = section(&format!("section-{index}"), &remove_urls(name.trim()), blocks);
        Some(ReportSection::from_blocks(written, Placement::PageOne))
    });
    sections.collect()
}

/// Reduces named links to their text and removes bare URLs. A URL does not reveal whether it is
/// internal, so none is kept.
fn remove_links(source: &str) -> String {
    let mut tokens = tokenize(source);
    tokens.retain(|token| {
        !matches!(token, Token::Start(Element::Link(_)) | Token::End(Element::Link(_)))
    });
    for token in &mut tokens {
        if let Token::Text(text) | Token::Code(text) | Token::CodeBlock { code: text, .. } = token {
            *text = remove_urls(text);
        }
    }
    to_source(&tokens)
}

pub(super) fn remove_urls(text: &str) -> String {
    let remove = |piece: &str| {
        let Some((before, url)) = find_url(piece).and_then(|start| piece.split_at_checked(start))
        else {
            return piece.to_owned();
        };
        let after = url.strip_prefix(url.trim_end().trim_end_matches(['.', ',', ';', ')']));
        format!("{before}{LINK_REMOVED}{}", after.unwrap_or_default())
    };
    text.split_inclusive(char::is_whitespace).map(remove).collect()
}

/// Where a URL starts in `word`. Mail programs and Markdown also make a link of one without a scheme,
/// if it starts with `www.`.
fn find_url(word: &str) -> Option<usize> {
    let is_letter = |letter: char| letter.is_ascii_alphanumeric();
    let scheme = word.split_once("://").map(|(before, _)| before.trim_end_matches(is_letter).len());
    let lower = word.to_ascii_lowercase();
    let host = lower.match_indices("www.").map(|(start, _)| start).find(|start| {
        let (before, host) = lower.split_at_checked(*start).unwrap_or_default();
        !before.ends_with(is_letter)
            && host.trim_start_matches("www.").starts_with(char::is_alphanumeric)
    });
    scheme.into_iter().chain(host).min()
}

#[cfg(test)]
mod tests {
    use super::remove_links;

    #[test]
    fn links_keep_their_text_and_lose_their_target() {
        assert_eq!(
            remove_links("See [the plan](https://wiki.internal/a), twice."),
            "See the plan, twice."
        );
        assert_eq!(remove_links("At HTTP://kibana.internal/#/?_g=(a:b)&c."), "At (link removed).");
        assert_eq!(
            remove_links("`psql postgres://db.internal` failed"),
            "`psql (link removed)` failed"
        );
    }
}
