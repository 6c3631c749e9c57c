//! Findings and retractions.

use ledger::id::{CommandId, FindingId, Slug, StreamKey};
use ledger::model::command::CommandResult;
use ledger::model::event::Amendment;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;
use std::collections::BTreeMap;

#[cfg(feature = "ssr")]
use crate::api::request::{
    execute, invalid, non_blank, now, parse_any_ids, parse_evidence_ids, parse_id, parse_observed,
    parse_rank, time_context,
};
#[cfg(feature = "ssr")]
use ledger::id::QuestionId;
#[cfg(feature = "ssr")]
use ledger::model::command::{Command, EvidenceCommand, FindingCommand, RetractionCommand};
#[cfg(feature = "ssr")]
use ledger::model::linked_runs::AnalysisRequest;
#[cfg(feature = "ssr")]
use ledger::model::refusal::RefusalKind;
#[cfg(feature = "ssr")]
use ledger::rules::steps::StepRole;
#[cfg(feature = "ssr")]
use services::batch::Batch;
#[cfg(feature = "ssr")]
use services::meaning::{Meaning, add_impact};

/// The value of the list of hypotheses while it waits for a choice.
pub(crate) const UNCHOSEN_HYPOTHESIS: &str = "unchosen";

/// What a finding means. A blank `kind` gives it no meaning.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct MeaningForm {
    kind: String,
    /// The ID of the hypothesis that was chosen from the list.
    existing: String,
    /// What was typed, which takes precedence over `existing`.
    hypothesis: String,
    at: String,
    /// The question that a new finding answers, and the result if that is a test.
    question: String,
    observed: String,
    /// The JSON of the [`ProofView`](ledger::claim::ProofView) that the author of a new finding saw.
    proof: String,
    /// Whether a new finding is saved even if its meaning is refused. The pages ask for that.
    optional: bool,
}

#[cfg(feature = "ssr")]
impl MeaningForm {
    /// The hypothesis that was typed or chosen. It is empty for the default.
    fn read_hypothesis(&self) -> Result<&str, ApiError> {
        if !self.hypothesis.trim().is_empty() {
            Ok(&self.hypothesis)
        } else if self.existing != UNCHOSEN_HYPOTHESIS {
            Ok(&self.existing)
        } else if StepRole::parse(&self.kind).is_some_and(|role| role != StepRole::Impact) {
            let why =
                "no hypothesis is chosen. Choose the one that this step belongs to, or a new one";
            Err(invalid("record the step", why))
        } else {
            Ok("")
        }
    }

    /// Saves the finding with this `text` that `record` describes. If only an optional meaning is
    /// refused, the finding is saved without it, and the result's hint says so.
    async fn save_with(
        &self,
        record: impl Fn() -> Batch + Send + Sync,
        text: &str,
        slug: Slug,
        command_id: CommandId,
    ) -> Result<CommandResult, ApiError> {
        let linked = match self.add_to(record(), &slug, (None, text)).await {
            Ok(batch) => execute(slug.clone(), command_id.clone(), batch).await,
            Err(error) => Err(error),
        };
        let refusal = match linked {
            // An outage says nothing about the link, and the write may have succeeded.
            Err(ApiError::Refused { refusal })
                if self.optional
                    && !self.kind.is_empty()
                    && refusal.kind != RefusalKind::ReadOnly =>
            {
                refusal
            }
            other => return other,
        };
        let unlinked = crate::api::proof_views::add_seen_view(record(), &self.proof)?;
        let mut saved = execute(slug, command_id, unlinked).await?;
        let finding = saved.ids.first().map_or_else(|| "Finding".to_owned(), ToString::to_string);
        let why = refusal.why;
        // The form is cleared, so the notice keeps what was typed.
        let typed = match self.hypothesis.trim() {
            "" => String::new(),
            text => format!(" with “{text}”"),
        };
        let notice = format!(
            "{finding} saved, but not linked: {why}. Select “Link to a hypothesis” on the finding to \
             try again{typed}."
        );
        saved.hint =
            Some([notice].into_iter().chain(saved.hint.take()).collect::<Vec<_>>().join(" "));
        Ok(saved)
    }

    /// Adds the meaning to `batch`. It applies to `finding`, or else to the new finding with this
    /// `text` that `batch` records.
    async fn add_to(
        &self,
        batch: Batch,
        slug: &Slug,
        (finding, text): (Option<FindingId>, &str),
    ) -> Result<Batch, ApiError> {
        let batch = crate::api::proof_views::add_seen_view(batch, &self.proof)?;
        if self.kind.is_empty() {
            return Ok(batch);
        }
        let snapshot = crate::api::load_snapshot(slug, None).await?;
        let (state, author) = (snapshot.state, snapshot.frame.me.actor.id);
        let text = finding
            .and_then(|id| state.findings.get(&id))
            .map_or(text, |found| found.text.as_str());
        let times = state.anchor_times(time_context(now()?));
        let times =
            if self.kind == StepRole::Trigger.as_str() { times.near_onset() } else { times };
        let hypothesis = self.read_hypothesis()?;
        // The form disables the other fields of an impact. A client that fills them asks for a step.
        if self.kind == StepRole::Impact.as_str() && hypothesis.is_empty() && self.at.is_empty() {
            return Ok(add_impact(batch, finding, &state));
        }
        Meaning::new(&self.kind, hypothesis, &self.at).by(&author).add_to(
            batch,
            (finding, text),
            &state,
            &times,
        )
    }
}

/// Records a finding with its meaning. It also answers `question` if given.
#[server(prefix = "/rpc", endpoint = "record-finding-with-meaning")]
pub async fn save_finding(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    text: String,
    #[server(default)] evidence: String,
    #[server(default)] question: String,
    #[server(default)] severity: String,
    #[server(default)] observed: String,
    #[server(default)] meaning: MeaningForm,
) -> Result<CommandResult, ApiError> {
    let question: Option<QuestionId> = parse_id(&question)?.or(parse_id(&meaning.question)?);
    let observed = parse_observed(&observed)?.or(parse_observed(&meaning.observed)?);
    let record = Command::Finding(FindingCommand::Record {
        stream,
        text: text.clone(),
        evidence: parse_evidence_ids(&evidence)?,
        question,
        severity: parse_rank(&severity)?,
        observed,
    });
    meaning.save_with(|| record.clone().into(), &text, slug, command_id).await
}

/// Records a finding that the page of an analysis drafted, with the settings of that page.
#[server(prefix = "/rpc", endpoint = "record-drafted-finding")]
pub async fn save_drafted_finding(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    text: String,
    evidence: String,
    #[server(default)] analysis: String,
    #[server(default)] settings: BTreeMap<String, String>,
    #[server(default)] meaning: MeaningForm,
) -> Result<CommandResult, ApiError> {
    let record = Command::Finding(FindingCommand::Record {
        stream,
        text: text.clone(),
        evidence: parse_evidence_ids(&evidence)?,
        question: parse_id(&meaning.question)?,
        severity: None,
        observed: parse_observed(&meaning.observed)?,
    });
    let request = (!settings.is_empty()).then(|| AnalysisRequest::new(&analysis, settings));
    let name_analysis = move |item| {
        request
            .iter()
            .map(|request| {
                Command::Evidence(EvidenceCommand::NameAnalysis { item, request: request.clone() })
            })
            .collect()
    };
    let record = || Batch::creating(record.clone(), name_analysis.clone());
    meaning.save_with(record, &text, slug, command_id).await
}

/// Gives a recorded finding a meaning.
#[server(prefix = "/rpc", endpoint = "add-meaning")]
pub async fn add_meaning(
    slug: Slug,
    command_id: CommandId,
    finding: FindingId,
    meaning: MeaningForm,
) -> Result<CommandResult, ApiError> {
    let batch = meaning.add_to(Vec::<Command>::new().into(), &slug, (Some(finding), "")).await?;
    execute(slug, command_id, batch).await
}

/// Adds details to a finding. Empty fields are left unchanged.
#[server(prefix = "/rpc", endpoint = "complete-finding")]
pub async fn complete_finding(
    slug: Slug,
    command_id: CommandId,
    finding: FindingId,
    reasoning: String,
    ruled_out: String,
    could_not_check: String,
) -> Result<CommandResult, ApiError> {
    let command = Command::Finding(FindingCommand::Complete {
        finding,
        reasoning: non_blank(reasoning),
        ruled_out: non_blank(ruled_out),
        could_not_check: non_blank(could_not_check),
    });
    execute(slug, command_id, command).await
}

/// Corrects a typo in a finding or makes it more precise.
#[server(prefix = "/rpc", endpoint = "amend-finding")]
pub async fn amend_finding(
    slug: Slug,
    command_id: CommandId,
    finding: FindingId,
    text: String,
    why: Amendment,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Finding(FindingCommand::Amend { finding, text, why })).await
}

/// Reaffirms claims that depend on retracted ones. IDs are separated by spaces or commas.
#[server(prefix = "/rpc", endpoint = "affirm-claims")]
pub async fn affirm_claims(
    slug: Slug,
    command_id: CommandId,
    claims: String,
    why: String,
) -> Result<CommandResult, ApiError> {
    execute(
        slug,
        command_id,
        Command::Retraction(RetractionCommand::Affirm { claims: parse_any_ids(&claims)?, why }),
    )
    .await
}
