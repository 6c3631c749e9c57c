//! Where a broker's requests spend their time.

use super::{NO_EVIDENCE, format_choice};
use crate::context::{Context, non_empty, to_strings};
use crate::operations::results::TimeRange;
use crate::problem::Problem;
use kafka::{Conclusion, Qualifier, QueueMap, Stage, StageCell, StageChange, StressPeriod};
use ledger::id::EvidenceId;
use serde::{Deserialize, Serialize};
use service_types::records::QueueMapParams;
use utoipa::ToSchema;

#[derive(Deserialize, ToSchema)]
pub(super) struct AnalyzeRequestPath {
    /// Default: the most changed.
    #[serde(default)]
    broker: String,
    /// Request metrics of the incident window. Default: the newest run.
    #[schema(value_type = Option<String>)]
    evidence: Option<EvidenceId>,
    /// Request metrics of the healthy window.
    #[schema(value_type = Option<String>)]
    healthy_evidence: Option<EvidenceId>,
}

#[derive(Default, Serialize, ToSchema)]
pub(super) struct RequestPath {
    summary: String,
    advice: Option<String>,
    scope: String,
    /// Each period in which a broker was slow or busy, oldest first. `broker` selects one for the
    /// other fields.
    episodes: Vec<BrokerEpisode>,
    first_slow_stage: Option<&'static str>,
    /// Whether related signals confirm that stage.
    confirmed: bool,
    stages: Vec<StageComparison>,
    related_signals: Vec<String>,
    coverage: Vec<BrokerCoverage>,
    warnings: Vec<String>,
    next_questions: Vec<String>,
    /// Cite these in findings.
    evidence: Vec<String>,
}

#[derive(Serialize, ToSchema)]
struct BrokerEpisode {
    broker: String,
    between: TimeRange,
    summary: String,
    first_slow_stage: Option<&'static str>,
    confirmed: bool,
}

#[derive(Serialize, ToSchema)]
struct StageComparison {
    request: String,
    stage: &'static str,
    verdict: &'static str,
    /// Percentiles in the healthy and the incident window.
    timings: Vec<String>,
}

#[derive(Serialize, ToSchema)]
struct BrokerCoverage {
    broker: String,
    samples: usize,
    expected_samples: Option<usize>,
    sufficient: bool,
}

pub(super) async fn analyze(
    context: Context,
    input: AnalyzeRequestPath,
) -> Result<RequestPath, Problem> {
    let params = QueueMapParams {
        of: format_choice(&context, input.evidence)?,
        healthy: format_choice(&context, input.healthy_evidence)?,
        broker: input.broker.clone(),
        ..QueueMapParams::default()
    };
    let (page, episodes) = context
        .engine()
        .kafka
        .analyze_request_path(&context.ledger, &context.state, params)
        .await?;
    let mut path = match page.map {
        Some(map) if input.broker.is_empty() || input.broker == map.broker => {
            RequestPath::from(map)
        }
        Some(_) => {
            return Err(Problem::invalid(format!(
                "`broker` must be one of: {}",
                page.brokers.join(", ")
            )));
        }
        None => {
            let summary = non_empty(&page.about).unwrap_or_else(|| NO_EVIDENCE.to_owned());
            RequestPath { summary, ..RequestPath::default() }
        }
    };
    path.episodes = episodes.into_iter().map(BrokerEpisode::from).collect();
    path.warnings.extend(page.assumed.map(|id| format!("{id} is assumed to be a healthy window.")));
    path.warnings.extend(context.warn_of_origins(&page.cites));
    Ok(RequestPath { scope: page.about, evidence: to_strings(page.cites), ..path })
}

impl From<StressPeriod> for BrokerEpisode {
    fn from(episode: StressPeriod) -> Self {
        Self {
            first_slow_stage: episode.conclusion.slow_stage().map(|slow| name_stage(slow.stage)),
            confirmed: matches!(episode.conclusion, Conclusion::Confirmed(_)),
            broker: episode.broker,
            between: episode.window.into(),
            summary: episode.summary,
        }
    }
}

impl From<QueueMap> for RequestPath {
    fn from(map: QueueMap) -> Self {
        let stages = map.rows.iter().flat_map(|row| {
            row.cells.iter().chain([&row.total]).map(|cell| StageComparison {
                request: row.request.clone(),
                stage: cell.stage.map_or("total", name_stage),
                verdict: name_verdict(cell),
                timings: cell.figures.clone(),
            })
        });
        let signals = map
            .neighbours
            .iter()
            .map(|one| format!("{}: {} ({})", one.signal, one.figures, one.says));
        let coverage = map.coverage.iter().map(|samples| BrokerCoverage {
            broker: samples.broker.clone(),
            samples: samples.incident,
            expected_samples: samples.expected,
            sufficient: samples.shortfall.is_none(),
        });
        let checks = map.separating.iter().flat_map(|questions| &questions.checks);
        Self {
            summary: map.headline(),
            advice: non_empty(&map.advice),
            first_slow_stage: map.first.map(name_stage),
            confirmed: map.named,
            stages: stages.collect(),
            related_signals: signals.collect(),
            coverage: coverage.collect(),
            next_questions: checks.map(|check| check.ask.clone()).collect(),
            warnings: map.remarks,
            ..Self::default()
        }
    }
}

fn name_stage(stage: Stage) -> &'static str {
    match stage {
        Stage::RequestQueue => "request_queue",
        Stage::Local => "local",
        Stage::Remote => "remote",
        Stage::ResponseQueue => "response_queue",
        Stage::Send => "response_send",
    }
}

fn name_verdict(cell: &StageCell) -> &'static str {
    match (cell.qualifier, cell.verdict) {
        (Some(Qualifier::Fell | Qualifier::MoreIdle), _) => "faster",
        (Some(Qualifier::Restarted), _) => "restarted",
        (Some(Qualifier::LeftOver), _) | (None, StageChange::Stale) => "stale",
        (Some(Qualifier::NotRead | Qualifier::NotEnoughData), _)
        | (None, StageChange::NotExported | StageChange::NoReport | StageChange::OneWindow) => {
            "not_enough_data"
        }
        (Some(Qualifier::Shared), _)
        | (None, StageChange::First | StageChange::Agrees | StageChange::Further) => "slower",
        (None, StageChange::Small) => "slightly_slower",
        (None, StageChange::Still) => "not_slower",
        (None, StageChange::ByDesign) => "waits_by_design",
    }
}
