//! Getters for optional fields.

use super::{AuthoredText, Question, Stamp, State, TimelineEntry};
use crate::id::{
    ActionId, AnyId, EvidenceId, HypothesisId, QuestionId, StreamKey, TimelineEntryId,
};
use crate::model::event::{Attribute, EntryType, Milestone, StatedOutcome};
use crate::text::{one_line, summarize_log_line};
use evidence::display::shorten;
use evidence::query::MetricDescription;
use evidence::reading::Headline;
use evidence::time::{Micros, parse_timestamp};
use std::borrow::Cow;
use std::sync::Arc;

const MAX_DERIVED_TITLE_CHARS: usize = 80;

/// The fields that are set on an item or on the incident.
pub type Attributes = Vec<(Attribute, Arc<AuthoredText>)>;

impl State {
    /// Looks up a field of `item`, or of the incident if `item` is `None`.
    pub fn attribute(&self, item: Option<AnyId>, attribute: Attribute) -> Option<&str> {
        self.authored_attribute(item, attribute).map(|value| value.text.as_str())
    }

    /// Like [`Self::attribute`], with the author and citations.
    pub fn authored_attribute(
        &self,
        item: Option<AnyId>,
        attribute: Attribute,
    ) -> Option<&AuthoredText> {
        let attributes = match item {
            Some(id) => self.item_attributes.get(&id)?,
            None => &self.attributes,
        };
        attributes.iter().find(|(name, _)| *name == attribute).map(|(_, value)| value.as_ref())
    }

    pub fn title(&self, id: impl Into<AnyId>) -> Option<&str> {
        self.attribute(Some(id.into()), Attribute::Title)
    }

    /// The title of an item or, for an entry that is a cited log line, the line's message.
    pub fn timeline_title(&self, id: AnyId) -> Option<Cow<'_, str>> {
        self.title(id).map(Cow::Borrowed).or_else(|| {
            let AnyId::MomentId(id) = id else { return None };
            let entry = self.moments.get(&id)?;
            entry.cites.iter().find(|cite| cite.line.is_some())?;
            let message = summarize_log_line(&one_line(&entry.text, usize::MAX))?;
            Some(Cow::Owned(shorten(&message, MAX_DERIVED_TITLE_CHARS)))
        })
    }

    /// The unit that someone set for a result or for the latest run of the same query, or else the
    /// [described](Self::find_description) one. Empty if they chose to have none. `None` leaves the
    /// unit to the names in the query.
    pub fn find_unit(&self, id: EvidenceId) -> Option<&str> {
        let text_of = |id: EvidenceId| Some(self.find_run(id)?.query.ask.text());
        let text = text_of(id)?;
        let unit_of = |item: AnyId| {
            let AnyId::EvidenceId(id) = item else { return None };
            self.attribute(Some(item), Attribute::Unit).filter(|_| text_of(id) == Some(text))
        };
        let others = self.item_attributes.keys().rev().copied();
        match std::iter::once(id.into()).chain(others).find_map(unit_of) {
            Some("none") => Some(""),
            Some(unit) => Some(unit),
            None => self.find_description(id)?.find_unit(),
        }
    }

    /// What the catalog or the source said about the metric of a query.
    pub fn find_description(&self, id: EvidenceId) -> Option<MetricDescription> {
        self.read_attribute(id, Attribute::MetricDescription)
    }

    /// Gives a headline of a result the unit of its chart. Only the headline of series quotes the
    /// charted values.
    pub(crate) fn apply_unit(&self, id: EvidenceId, mut headline: Headline) -> Headline {
        let summary = self.evidence.get(&id).and_then(|record| record.summary());
        if summary.is_some_and(|summary| summary.series > 0)
            && let Some(unit) = self.find_unit(id)
        {
            headline.set_chart_unit(unit);
        }
        headline
    }

    /// The latest dispute of a test. It covers the results recorded before it.
    pub fn dispute(&self, test: QuestionId) -> Option<&AuthoredText> {
        self.authored_attribute(Some(test.into()), Attribute::Dispute)
    }

    /// Whether a question awaits an answer: it is not closed, and has none that is undisputed.
    pub fn is_open(&self, question: &Question) -> bool {
        let is_disputed = |seq| self.dispute(question.id).is_some_and(|by| seq < by.stamp.seq);
        question.closed.is_none()
            && question.answers.last().is_none_or(|answer| is_disputed(answer.stamp.seq))
    }

    /// When a person last made the text of the hypothesis their conclusion.
    pub fn find_conclusion(&self, id: HypothesisId) -> Option<&Stamp> {
        Some(&self.authored_attribute(Some(id.into()), Attribute::Conclusion)?.stamp)
    }

    pub fn superseded_by(&self, id: HypothesisId) -> Option<HypothesisId> {
        self.attribute(Some(id.into()), Attribute::SupersededBy)?.parse().ok()
    }

    pub fn merged_into(&self, id: TimelineEntryId) -> Option<TimelineEntryId> {
        self.attribute(Some(id.into()), Attribute::MergedInto)?.parse().ok()
    }

    /// The entry or action that an entry was merged into.
    pub fn find_original(&self, id: TimelineEntryId) -> Option<AnyId> {
        self.attribute(Some(id.into()), Attribute::MergedInto)?.parse().ok()
    }

    /// The timeline entries, without those that were merged.
    pub fn timeline_entries(&self) -> impl Iterator<Item = &TimelineEntry> {
        let entries = self.moments.values().map(AsRef::as_ref);
        entries.filter(|entry: &&TimelineEntry| self.find_original(entry.id).is_none())
    }

    /// Whether the stream's agent was told to stop, and has not been asked anything since.
    pub fn is_dismissed(&self, stream: &StreamKey) -> bool {
        self.authored_attribute(None, Attribute::DismissedStreams).is_some_and(|dismissal| {
            let mut questions = self.questions.values().filter(|asked| asked.stream == *stream);
            let last_asked = |question: &Question| {
                self.dispute(question.id).map_or(question.asked.seq, |dispute| dispute.stamp.seq)
            };
            dismissal.text.split_whitespace().any(|key| key == stream.0)
                && questions.all(|question| last_asked(question) < dismissal.stamp.seq)
        })
    }

    /// Checks the scheme again because imported events are not validated.
    pub fn call_link(&self) -> Option<&str> {
        self.attribute(None, Attribute::CallLink).filter(|link| is_web_url(link))
    }

    /// Returns each figure's value and label.
    pub fn key_figures(&self) -> Vec<(&str, &str)> {
        let text = self.attribute(None, Attribute::KeyFigures).unwrap_or_default();
        text.lines().filter_map(parse_key_figure).collect()
    }

    /// Whether someone has dismissed the lead with this key.
    pub fn is_lead_dismissed(&self, key: &str) -> bool {
        let mut attributes = self.attributes.iter();
        attributes.any(|(name, value)| *name == Attribute::DismissedLead && value.text == key)
    }

    pub fn entry_type(&self, id: TimelineEntryId) -> Option<EntryType> {
        EntryType::parse(self.attribute(Some(id.into()), Attribute::EntryType)?)
    }

    /// Whether the entry starts a period of impact other than the first.
    pub fn is_further_onset(&self, id: TimelineEntryId) -> bool {
        self.attribute(Some(id.into()), Attribute::FurtherOnset).is_some()
            && self.milestones.get(&Milestone::Onset) != Some(&id)
    }

    /// The milestones that an entry marks. A further onset counts as `Milestone::Onset`.
    pub fn list_milestones(&self, id: TimelineEntryId) -> Vec<Milestone> {
        let is_marked = |milestone: &Milestone| {
            self.milestones.get(milestone) == Some(&id)
                || *milestone == Milestone::Onset && self.is_further_onset(id)
        };
        Milestone::ALL.into_iter().filter(is_marked).collect()
    }

    pub fn stated_outcome(&self, id: ActionId) -> Option<StatedOutcome> {
        StatedOutcome::parse(self.attribute(Some(id.into()), Attribute::Outcome)?)
    }

    pub fn capture_time(&self, id: EvidenceId) -> Option<Micros> {
        let value = self.authored_attribute(Some(id.into()), Attribute::CaptureTime)?;
        parse_timestamp(&value.text, value.stamp.at).ok()
    }
}

pub(crate) fn parse_key_figure(line: &str) -> Option<(&str, &str)> {
    let (value, label) = line.split_once('|')?;
    Some((value.trim(), label.trim()))
        .filter(|(value, label)| !value.is_empty() && !label.is_empty())
}

pub(crate) fn is_web_url(text: &str) -> bool {
    let rest = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://"));
    rest.is_some_and(|rest| !rest.is_empty() && !rest.contains(char::is_whitespace))
}
