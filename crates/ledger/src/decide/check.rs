//! Shared validation of text, references and citations.

use super::{Context, Decision};
use crate::id::{AnyId, EvidenceId, FindingId, ParagraphId, QuestionId, StreamKey};
use crate::model::event::{CitationKind, Cite, Event};
use crate::model::refusal::{Refusal, RefusalKind};
use crate::model::state::{
    AuthoredText, Evidence, EvidenceKind, Finding, Paragraph, Progress, Question, State, Stream,
};
use crate::text::{citations, is_ambiguous};
use evidence::reading::Outcome;

pub(crate) const MAX_TITLE_CHARS: usize = 200;
/// Applies to claims, questions and reasons.
pub(crate) const MAX_SENTENCE_CHARS: usize = 2_000;
pub(crate) const MAX_PARAGRAPH_CHARS: usize = 20_000;

impl Context<'_> {
    pub(crate) fn invalid(&self, why: impl Into<String>, next_step: impl Into<String>) -> Refusal {
        self.refuse(RefusalKind::Invalid, why, next_step)
    }

    pub(crate) fn conflict(&self, why: impl Into<String>, next_step: impl Into<String>) -> Refusal {
        self.refuse(RefusalKind::Conflict, why, next_step)
    }

    pub(crate) fn missing(&self, why: impl Into<String>, next_step: impl Into<String>) -> Refusal {
        self.refuse(RefusalKind::Missing, why, next_step)
    }

    /// Trims required text and checks its length in characters.
    pub(crate) fn text(&self, name: &str, text: &str, limit: usize) -> Result<String, Refusal> {
        let text = self.optional_text(name, text, limit)?;
        if text.is_empty() {
            return Err(self.invalid(format!("{name} is empty"), format!("Write {name}.")));
        }
        Ok(text)
    }

    /// Like [`Self::text`], but allows empty text.
    pub(crate) fn optional_text(
        &self,
        name: &str,
        text: &str,
        limit: usize,
    ) -> Result<String, Refusal> {
        let text = text.trim();
        let length = text.chars().count();
        if length > limit {
            let why = format!("{name} has {length} characters, at most {limit} are allowed");
            return Err(self.invalid(why, "Shorten it, or attach the long text as evidence."));
        }
        Ok(text.to_owned())
    }

    /// Like [`Self::optional_text`], for the optional field with this label.
    pub(crate) fn field_text(
        &self,
        label: &str,
        text: &str,
        limit: usize,
    ) -> Result<String, Refusal> {
        self.optional_text(&format!("the {label}"), text, limit)
    }

    pub(crate) fn invalid_field(
        &self,
        label: &str,
        text: &str,
        next_step: impl Into<String>,
    ) -> Refusal {
        self.invalid(format!("\"{text}\" is not a valid {label}"), next_step)
    }

    /// Accepts an item in any condition, even a retracted one.
    pub(crate) fn require_item(&self, id: impl Into<AnyId>) -> Result<(), Refusal> {
        let id = id.into();
        if self.state.has(id) { Ok(()) } else { Err(self.not_found(id)) }
    }

    pub(crate) fn stream(&self, key: &StreamKey) -> Result<&Stream, Refusal> {
        self.state.stream(key).map(AsRef::as_ref).ok_or_else(|| {
            let existing = self
                .state
                .streams
                .iter()
                .map(|stream| stream.key.0.as_str())
                .collect::<Vec<_>>()
                .join(", ");
            let next_step = if existing.is_empty() {
                "Open a stream first.".to_owned()
            } else {
                format!("Pick one of: {existing}.")
            };
            self.missing(format!("there is no stream {key}"), next_step)
        })
    }

    pub(crate) fn question(&self, id: QuestionId) -> Result<&Question, Refusal> {
        self.state.questions.get(&id).map(AsRef::as_ref).ok_or_else(|| self.not_found(id.into()))
    }

    /// Looks up a question and requires that it is not closed.
    pub(crate) fn open_question(&self, id: QuestionId) -> Result<&Question, Refusal> {
        let question = self.question(id)?;
        match &question.closed {
            None => Ok(question),
            Some((stamp, ..)) => {
                let why = format!("the question was closed on {} UTC", stamp.at.day_time());
                Err(self.conflict(why, "Ask a new question."))
            }
        }
    }

    pub(crate) fn finding(&self, id: FindingId) -> Result<&Finding, Refusal> {
        self.state.findings.get(&id).map(AsRef::as_ref).ok_or_else(|| self.not_found(id.into()))
    }

    /// Looks up a finding and requires that it is not retracted.
    pub(crate) fn active_finding(&self, id: FindingId) -> Result<&Finding, Refusal> {
        let finding = self.finding(id)?;
        self.require_active(id)?;
        Ok(finding)
    }

    pub(crate) fn require_active(&self, claim: impl Into<AnyId>) -> Result<(), Refusal> {
        let claim = claim.into();
        match self.state.fallen.get(&claim) {
            None => Ok(()),
            Some(_) => {
                let why = format!("{} was already retracted", claim.mention());
                Err(self.conflict(why, "Record a new finding if there is something new to say."))
            }
        }
    }

    pub(crate) fn paragraph(&self, id: ParagraphId) -> Result<&Paragraph, Refusal> {
        self.state.paragraphs.get(&id).map(AsRef::as_ref).ok_or_else(|| self.not_found(id.into()))
    }

    pub(crate) fn evidence(&self, id: EvidenceId) -> Result<&Evidence, Refusal> {
        self.state.evidence.get(&id).map(AsRef::as_ref).ok_or_else(|| self.not_found(id.into()))
    }

    /// Looks up evidence that can support a claim: it already has a result and is not retracted.
    pub(crate) fn usable_evidence(&self, id: EvidenceId) -> Result<&Evidence, Refusal> {
        let found = self.evidence(id)?;
        if self.state.fallen.contains_key(&id.into()) {
            let why = format!("{id} was retracted");
            return Err(
                self.invalid(why, "Cite evidence that is not retracted, or run the query again.")
            );
        }
        match found.executed_at() {
            Some(executed_at) if executed_at <= self.now => Ok(found),
            Some(executed_at) => {
                let why = format!(
                    "{id} was executed on {} UTC, which is in the future",
                    executed_at.day_time()
                );
                Err(self.invalid(why, "Cite evidence that has already been executed."))
            }
            None => match &found.what {
                EvidenceKind::Run(run) if run.progress == Progress::Pending => {
                    let next_step = "Wait for the result, then try again. Your input is kept.";
                    Err(self.conflict(format!("{id} has no result yet"), next_step))
                }
                EvidenceKind::Run(_) | EvidenceKind::Material { .. } => {
                    let why = format!("{id} ended without a result, so it cannot support a claim");
                    Err(self.invalid(why, "Run the query again and cite the new record."))
                }
            },
        }
    }

    /// Requires at least one ID, checks each with [`Self::usable_evidence`] and removes duplicates.
    pub(crate) fn require_evidence(
        &self,
        ids: &[EvidenceId],
        next_step: &str,
    ) -> Result<Vec<EvidenceId>, Refusal> {
        if ids.is_empty() {
            return Err(self.invalid("no evidence is cited", next_step));
        }
        let mut found = Vec::new();
        for id in ids {
            self.usable_evidence(*id)?;
            if !found.contains(id) {
                found.push(*id);
            }
        }
        Ok(found)
    }

    pub(crate) fn is_failed_query(&self, id: EvidenceId) -> bool {
        let summary = self.state.evidence.get(&id).and_then(|found| found.summary());
        summary.is_some_and(|summary| summary.outcome == Outcome::CouldNotAsk)
    }

    /// Like [`Self::require_evidence`], but also refuses a list of only failed queries.
    pub(crate) fn require_successful_evidence(
        &self,
        ids: &[EvidenceId],
        next_step: &str,
    ) -> Result<Vec<EvidenceId>, Refusal> {
        let found = self.require_evidence(ids, next_step)?;
        if found.iter().all(|id| self.is_failed_query(*id)) {
            let why = "all of the cited queries failed";
            return Err(
                self.invalid(why, "Run the query again, or record the result as inconclusive.")
            );
        }
        Ok(found)
    }

    /// Resolves the citations in `text`. Unknown IDs are refused, so that a typo cannot later refer
    /// to an unrelated item.
    ///
    /// Evidence, findings, hypotheses and notes are cited as support. Retracted claims and runs
    /// without a result are only mentioned.
    pub(crate) fn resolve_citations(&self, text: &str) -> Result<Vec<Cite>, Refusal> {
        let mut cites = Vec::new();
        for (id, line) in citations(text) {
            let how = match id {
                _ if is_ambiguous(id) && !self.state.has(id) => continue,
                _ if self.state.is_retracted(id) => CitationKind::Mentions,
                AnyId::EvidenceId(evidence) => self
                    .evidence(evidence)?
                    .executed_at()
                    .map_or(CitationKind::Mentions, |_| CitationKind::RestsOn),
                AnyId::FindingId(finding) => {
                    self.finding(finding).map(|_| CitationKind::RestsOn)?
                }
                AnyId::HypothesisId(_) | AnyId::ParagraphId(_) if self.state.has(id) => {
                    CitationKind::RestsOn
                }
                _ => {
                    if !self.state.has(id) {
                        return Err(self.not_found(id));
                    }
                    CitationKind::Mentions
                }
            };
            cites.push(Cite { id, line, how });
        }
        Ok(cites)
    }

    /// Resolves the citations of an edit, whose earlier text had the citations `before`. The edit
    /// still rests on what that text rested on, so fixing a typo does not clear a retraction's flag.
    pub(crate) fn resolve_edit(&self, before: &[Cite], text: &str) -> Result<Vec<Cite>, Refusal> {
        let mut cites = self.resolve_citations(text)?;
        for cite in &mut cites {
            if before.iter().any(|old| old.id == cite.id && old.how == CitationKind::RestsOn) {
                cite.how = CitationKind::RestsOn;
            }
        }
        Ok(cites)
    }

    /// Decides a new status, impact or next step. These have no ID to reaffirm, so saving one as it
    /// is confirms it.
    pub(crate) fn replace_summary_text(
        &self,
        current: Option<&AuthoredText>,
        text: String,
        to_event: fn(String, Vec<Cite>) -> Event,
    ) -> Result<Decision, Refusal> {
        let edited = current.filter(|current| current.text != text);
        let cites = self.resolve_edit(list_cites(edited), &text)?;
        if is_unchanged(current, &text, &cites) {
            return Ok(Decision::default());
        }
        let mut support = cites.iter().filter(|cite| cite.how == CitationKind::RestsOn);
        let hint =
            support.find(|cite| self.state.is_retracted(cite.id)).map(|Cite { id, .. }| {
                format!(
                    "It still cites the retracted {id}. To confirm it, save it again unchanged."
                )
            });
        Ok(Decision { events: vec![to_event(text, cites)], hint })
    }

    pub(crate) fn not_found(&self, id: AnyId) -> Refusal {
        let next_step = nearest(self.state, id).map_or_else(
            || "This incident has no items of that kind yet.".to_owned(),
            |near| format!("Check the ID; the closest match is {near}. To write it without citing, put it between backticks."),
        );
        self.missing(format!("{id} is not in this incident"), next_step)
    }
}

/// Finds the existing ID of the same kind with the closest number.
fn nearest(state: &State, id: AnyId) -> Option<AnyId> {
    match id {
        AnyId::EvidenceId(id) => id.nearest(&state.evidence).map(Into::into),
        AnyId::FindingId(id) => id.nearest(&state.findings).map(Into::into),
        AnyId::HypothesisId(id) => id.nearest(&state.hypotheses).map(Into::into),
        AnyId::QuestionId(id) => id.nearest(&state.questions).map(Into::into),
        AnyId::RetractionId(id) => id.nearest(&state.retractions).map(Into::into),
        AnyId::ParagraphId(id) => id.nearest(&state.paragraphs).map(Into::into),
        AnyId::MomentId(id) => id.nearest(&state.moments).map(Into::into),
        AnyId::ActionId(id) => id.nearest(&state.actions).map(Into::into),
        AnyId::PredictionId(id) => id.nearest(&state.predictions).map(Into::into),
        AnyId::ContradictionId(id) => id.nearest(&state.contradictions).map(Into::into),
        AnyId::FollowUpId(id) => id.nearest(&state.follow_ups).map(Into::into),
    }
}

/// The citations of a field, which has none until it is written.
pub(crate) fn list_cites(current: Option<&AuthoredText>) -> &[Cite] {
    current.map_or(&[], |current| &current.cites)
}

/// Whether a field already has this text with these citations. An empty text equals a missing one.
pub(crate) fn is_unchanged(current: Option<&AuthoredText>, text: &str, cites: &[Cite]) -> bool {
    current.map_or(text.is_empty(), |current| current.text == text && current.cites == cites)
}
