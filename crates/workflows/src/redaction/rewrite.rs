//! Rewrites events: replaces the text and its parts, and erases what was copied from evidence.
//!
//! It edits the stored JSON, so that an event keeps its version and the fields of later releases.

use super::derived::Reach;
use crate::analyses::leads::Leads;
use ledger::claim::ProofView;
use ledger::id::{AnyId, EvidenceId};
use ledger::model::event::{
    ActionEvent, CitationKind, Cite, Event, EvidenceEvent, FindingEvent, HypothesisEvent,
    Measurement, ReportEvent, TimelineEvent,
};
use ledger::model::redacted::REDACTED;
use ledger::replay::apply::Content;
use ledger::subjects::alert::AlertEvent;
use ledger::text::figure::{FoundFigure, find_figures};
use ledger_format::redaction::{RedactionError, Secret};
use ledger_format::{Record, decode};
use serde_json::Value;
use std::collections::BTreeSet;

/// The parts of a result's summary that can quote its content.
const SUMMARY_FIELDS: &[&str] = &[
    "/summary/headline/text",
    "/summary/sentence",
    "/summary/missing",
    "/summary/truncated",
    "/summary/reason/what",
    "/summary/reason/detail",
];
/// The same parts of a watch's reading.
const READING_FIELDS: &[&str] = &["/headline/text", "/reason/what", "/reason/detail"];
const ENTRY_FIELDS: &[&str] = &["/text", "/told/who", "/told/series"];

pub(super) struct Rewriter<'a> {
    reach: &'a Reach,
    secret: &'a Secret,
    words: Secret,
    phrases: Vec<Secret>,
}

impl<'a> Rewriter<'a> {
    pub fn new(reach: &'a Reach, secret: &'a Secret, text: &str) -> Self {
        let phrases = list_phrases(text).into_iter().map(|it| Secret::new(&it, Vec::new()));
        Self { reach, secret, words: secret.with_words(), phrases: phrases.collect() }
    }

    /// Returns `None` if the record does not change.
    pub(crate) fn rewrite(&self, record: &Record) -> Result<Option<Record>, RedactionError> {
        let Content::Event(event) = decode::<Event>(record).event else {
            return self.secret.redact(record);
        };
        // This event holds no user text, and a chance match in its digest would lose the version.
        if matches!(event, Event::Report(ReportEvent::VersionStored { .. })) {
            return Ok(None);
        }
        let mut changed = self.secret.redact(record)?;
        // If a part is also in the event's structure, only the whole text can be replaced.
        for part in self.list_parts(&event) {
            changed = part.redact(changed.as_ref().unwrap_or(record))?.or(changed);
        }
        Ok(self.erase_copies(&event, changed.as_ref().unwrap_or(record)).or(changed))
    }

    /// The parts of the text that the event may hold without the rest.
    fn list_parts(&self, event: &Event) -> &[Secret] {
        let is_probe = |id: &EvidenceId| self.reach.probes.contains(id);
        let words = std::slice::from_ref(&self.words);
        match event {
            Event::Evidence(EvidenceEvent::QueryAsked { evidence, .. }) if is_probe(evidence) => {
                words
            }
            Event::Evidence(EvidenceEvent::ResultDiagnosed(diagnosis))
                if diagnosis.probes.iter().any(is_probe) =>
            {
                words
            }
            _ if self.phrases.is_empty() => &[],
            // A pattern can be turned into a search, or recorded.
            Event::Evidence(EvidenceEvent::QueryAsked { query, .. })
            | Event::Evidence(EvidenceEvent::QueryNotSent { query, .. })
                if query.ask.exploration().is_some() =>
            {
                &self.phrases
            }
            Event::Finding(FindingEvent::Recorded { cites, .. })
            | Event::Finding(FindingEvent::Amended { cites, .. })
            | Event::Hypothesis(HypothesisEvent::HunchNoted { cites, .. })
            | Event::Hypothesis(HypothesisEvent::Proposed { cites, .. })
            | Event::Timeline(TimelineEvent::Added { cites, .. })
            | Event::Timeline(TimelineEvent::Corrected { cites, .. })
                if cites.iter().any(|cite| is_among(cite, &self.reach.deleted)) =>
            {
                &self.phrases
            }
            _ => &[],
        }
    }

    fn erase_copies(&self, event: &Event, record: &Record) -> Option<Record> {
        let is_erased = |id: &EvidenceId| self.reach.erased.contains(id);
        match event {
            Event::Evidence(EvidenceEvent::QueryAsked { evidence, .. })
                if self.reach.quoting.contains(evidence) =>
            {
                record.edit_body(|body| {
                    erase(body, &["/query/ask/text"]);
                    replace(body, "/query/ask/explore", Value::Null);
                })
            }
            Event::Evidence(EvidenceEvent::QueryAnswered { evidence, .. })
                if is_erased(evidence) =>
            {
                record.edit_body(|body| {
                    erase(body, SUMMARY_FIELDS);
                    replace(body, "/summary/headline/unit", "".into());
                    replace(body, "/summary/remarks", Value::Array(Vec::new()));
                })
            }
            Event::Evidence(EvidenceEvent::WatchRead { evidence, .. }) if is_erased(evidence) => {
                record.edit_body(|body| {
                    erase(body, READING_FIELDS);
                    replace(body, "/headline/unit", "".into());
                })
            }
            Event::Evidence(EvidenceEvent::ResultDiagnosed(diagnosis))
                if diagnosis.probes.iter().any(is_erased) =>
            {
                record.edit_body(|body| {
                    erase(body, &["/explanation"]);
                    replace(body, "/correction", Value::Null);
                })
            }
            Event::Action(ActionEvent::EffectMeasured { before, after, .. })
                if is_erased(&before.evidence) || is_erased(&after.evidence) =>
            {
                record.edit_body(|body| number_series(body, [before, after]))
            }
            Event::Action(ActionEvent::Assessed { action, .. })
                if self.reach.actions.contains(action) =>
            {
                record.edit_body(|body| erase(body, &["/value/series"]))
            }
            Event::Timeline(TimelineEvent::Added { text, cites, .. })
            | Event::Timeline(TimelineEvent::Corrected { text, cites, .. }) => {
                let mut cites =
                    cites.iter().filter(|cite| is_among(cite, &self.reach.erased)).peekable();
                cites.peek()?;
                let is_copy = cites.any(|cite| is_imported(cite, text));
                record.edit_body(|body| {
                    erase(body, if is_copy { ENTRY_FIELDS } else { &["/told/series"] });
                    if is_copy {
                        replace(body, "/told/link", "".into());
                    }
                })
            }
            Event::Alert(event) => self.erase_from_alert(event, record),
            Event::Evidence(EvidenceEvent::ProofChosen { owner, view }) => {
                self.erase_view(*owner, view.as_ref()?, record)
            }
            // A damaged text reads as its removal, but may still have figures.
            Event::Report(
                ReportEvent::SectionEdited { .. }
                | ReportEvent::SectionRestored { .. }
                | ReportEvent::Suggested { .. }
                | ReportEvent::SuggestionSettled { .. },
            ) => record.edit_body(|body| self.erase_series_names(body)),
            _ => None,
        }
    }

    fn erase_from_alert(&self, event: &AlertEvent, record: &Record) -> Option<Record> {
        let Reach { erased, affected, has_leads, .. } = self.reach;
        let is_copy = match event {
            AlertEvent::LeadDismissed { .. } | AlertEvent::LeadRestored { .. } if *has_leads => {
                return record.edit_body(|body| erase(body, &["/value"]));
            }
            AlertEvent::RuleRecorded { rule: Some(rule), .. } => {
                rule.notifications.iter().any(|id| erased.contains(id))
            }
            AlertEvent::LevelSet { level: Some(level) } => erased.contains(&level.choice.evidence),
            AlertEvent::LeadsRecorded { leads } => {
                let is_affected = |scan: &EvidenceId| affected.contains(scan);
                *has_leads || Leads::read(leads.as_ref()?)?.scans.iter().any(is_affected)
            }
            _ => false,
        };
        is_copy.then(|| record.edit_body(|body| replace(body, "/value", "".into())))?
    }

    /// A figure names the series that it leaves out, and those names are copied from its evidence.
    fn erase_series_names(&self, value: &mut Value) {
        match value {
            Value::Array(items) => items.iter_mut().for_each(|item| self.erase_series_names(item)),
            Value::Object(fields) => {
                fields.values_mut().for_each(|item| self.erase_series_names(item))
            }
            Value::String(text) => {
                for FoundFigure { range, mut figure, .. } in find_figures(text).into_iter().rev() {
                    let is_deleted = match figure.evidence.map_or(figure.subject, AnyId::from) {
                        AnyId::EvidenceId(id) => self.reach.deleted.contains(&id),
                        subject => self.reach.without_figure.contains(&subject),
                    };
                    if is_deleted && !figure.hidden_series.is_empty() {
                        figure.hidden_series.clear();
                        text.replace_range(range, &figure.to_markdown());
                    }
                }
            }
            _ => {}
        }
    }

    /// Nobody sees these copies, so nobody would redact them separately. The series of a chart that
    /// is kept stay hidden.
    fn erase_view(&self, owner: AnyId, view: &ProofView, record: &Record) -> Option<Record> {
        let Reach { deleted, affected, findings, .. } = self.reach;
        let evidence = view.evidence?;
        record.edit_body(|body| {
            if affected.contains(&evidence) || findings.contains(&owner) {
                replace(body, "/value/draft", "".into());
            }
            if deleted.contains(&evidence) {
                erase(body, &["/value/hidden_series"]);
            }
        })
    }
}

/// A log pattern replaces the words that have digits, and keeps the phrases between them. A single
/// word says too little, and would match too much.
fn list_phrases(text: &str) -> Vec<String> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let phrases = words.split(|word| word.contains(|letter: char| letter.is_ascii_digit()));
    let phrases = phrases.filter(|phrase| (2..words.len()).contains(&phrase.len()));
    phrases.map(|phrase| phrase.join(" ")).collect()
}

fn is_among(cite: &Cite, evidence: &BTreeSet<EvidenceId>) -> bool {
    matches!(cite.id, AnyId::EvidenceId(id) if evidence.contains(&id))
}

/// A person cites a line in their text, whereas an import attaches it.
fn is_imported(cite: &Cite, text: &str) -> bool {
    cite.how == CitationKind::RestsOn
        && cite.line.is_some_and(|line| !text.contains(&format!("{}:{line}", cite.id)))
}

fn replace(body: &mut Value, pointer: &str, value: Value) {
    if let Some(field) = body.pointer_mut(pointer) {
        *field = value;
    }
}

/// Replaces each field that has text, and each text in a field that is a list.
fn erase(body: &mut Value, pointers: &[&str]) {
    for pointer in pointers {
        let texts = match body.pointer_mut(pointer) {
            Some(Value::Array(items)) => items.as_mut_slice(),
            Some(field) => std::slice::from_mut(field),
            None => continue,
        };
        for text in texts.iter_mut().filter(|it| it.as_str().is_some_and(|it| !it.is_empty())) {
            *text = REDACTED.into();
        }
    }
}

/// Replaces the labels that name each series. Both windows get the same names, so that the verdict
/// stays the same.
fn number_series(body: &mut Value, windows: [&Measurement; 2]) {
    let names: BTreeSet<&String> = windows.iter().flat_map(|it| it.series.keys()).collect();
    for pointer in ["/before/series", "/after/series"] {
        let Some(Value::Object(series)) = body.pointer_mut(pointer) else { continue };
        let mut named = std::mem::take(series);
        let statistics = names.iter().enumerate().filter_map(|(index, name)| {
            Some((format!("{REDACTED} {:04}", index + 1), named.remove(*name)?))
        });
        series.extend(statistics);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn phrases_are_what_a_pattern_keeps_of_the_text() {
        assert_eq!(
            list_phrases("velvet  otter 4417 marble canyon"),
            ["velvet otter", "marble canyon"]
        );
        for text in ["Bearer abc123", "no digits at all", "hunter2", ""] {
            assert!(list_phrases(text).is_empty(), "{text}");
        }
    }

    #[test]
    fn series_keep_their_pairs_without_their_names() {
        let measure = |series: Value| json!({ "evidence": "E-1", "points": 1, "low": "1", "median": "1", "high": "1", "series": series });
        let leaf = measure(json!({}));
        let mut body = json!({
            "before": measure(json!({ "user=ann": leaf, "user=ben": leaf })),
            "after": measure(json!({ "user=ben": leaf })),
        });
        let [before, after]: [Measurement; 2] =
            ["before", "after"].map(|side| serde_json::from_value(body[side].clone()).unwrap());
        number_series(&mut body, [&before, &after]);
        assert_eq!(
            body["before"]["series"],
            json!({ "[redacted] 0001": leaf, "[redacted] 0002": leaf })
        );
        assert_eq!(body["after"]["series"], json!({ "[redacted] 0002": leaf }));
    }
}
