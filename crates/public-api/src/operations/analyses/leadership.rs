//! Partition leadership per broker.

use super::{NO_EVIDENCE, format_choice};
use crate::context::{Context, non_empty, to_strings};
use crate::operations::results::{Table, TimeRange, format_table};
use crate::problem::Problem;
use evidence::reading::Cell;
use ledger::id::EvidenceId;
use serde::{Deserialize, Serialize};
use service_types::records::{LeadershipParams, LeadershipSection};
use services::KafkaService;
use utoipa::ToSchema;

const FETCH_ADVICE: &str = "The owner of a Prometheus stream collects these counts with \
    run_analysis_queries, and its `topics` or `group`.";

#[derive(Deserialize, ToSchema)]
pub(super) struct AnalyzeLeadership {
    /// RFC 3339. Default: the worst stall or skew.
    #[serde(default)]
    at: String,
    /// A second time to compare with.
    #[serde(default)]
    compare_at: String,
    /// Leader metrics or `kafka-topics --describe` output. Default: the latest.
    #[schema(value_type = Option<String>)]
    evidence: Option<EvidenceId>,
    /// Other evidence to compare with.
    #[schema(value_type = Option<String>)]
    compare_evidence: Option<EvidenceId>,
    /// Comma-separated topics, a `/regex/`, or `group:NAME`.
    #[serde(default)]
    topics: String,
}

#[derive(Serialize, ToSchema)]
pub(super) struct Leadership {
    /// The largest shifts in the whole window, oldest first.
    shifts: Vec<Shift>,
    /// The periods in which a broker stalled, oldest first.
    stalls: Vec<Stall>,
    /// The time that `summary` and `advice` describe.
    at: Option<String>,
    summary: String,
    advice: Option<String>,
    warning: Option<String>,
    sections: Vec<Section>,
}

#[derive(Serialize, ToSchema)]
struct Shift {
    /// From the last sample before the shift to the first one after it.
    between: TimeRange,
    /// Each broker's net loss or gain of partitions led.
    changes: Vec<String>,
}

#[derive(Serialize, ToSchema)]
struct Stall {
    broker: String,
    /// `elevated` or `blocked`.
    state: &'static str,
    /// From the first to the last sample that shows it.
    between: TimeRange,
}

#[derive(Serialize, ToSchema)]
struct Section {
    title: String,
    scope: String,
    summary: String,
    /// Missing data and assumptions.
    warnings: Vec<String>,
    table: Option<Table>,
    /// Cite these in findings.
    evidence: Vec<String>,
}

pub(super) async fn analyze(
    context: Context,
    input: AnalyzeLeadership,
) -> Result<Leadership, Problem> {
    let has_choice = !input.topics.trim().is_empty();
    let params = LeadershipParams {
        of: format_choice(&context, input.evidence)?,
        with: format_choice(&context, input.compare_evidence)?,
        at: input.at,
        then: input.compare_at,
        topics: input.topics,
        ..LeadershipParams::default()
    };
    let page = context
        .engine()
        .kafka
        .leadership(context.session(), &context.slug, &context.state, params)
        .await?;
    if let Some(error) = page.unread {
        return Err(error.into());
    }
    // The page has only the first rows of each table.
    let mut sections = page.sheets;
    let (mut shifts, mut stalls) = (Vec::new(), Vec::new());
    if !sections.is_empty() {
        let view = context.engine().charts.leadership_view(
            &context.ledger,
            &context.state,
            None,
            page.ask.clone(),
        );
        let view = view.await?;
        sections = view.list_sections();
        shifts = view.shifts();
        stalls.extend(view.stalls().iter().map(|stall| Stall {
            broker: stall.broker.clone(),
            state: stall.judgement.word(),
            between: stall.window.into(),
        }));
    }
    for section in &mut sections {
        section.remarks.extend(context.warn_of_origins(&section.cites));
    }
    Ok(Leadership {
        shifts: shifts
            .into_iter()
            .map(|(window, changes)| Shift { between: window.into(), changes })
            .collect(),
        stalls,
        at: non_empty(&page.ask.at).filter(|_| !sections.is_empty()),
        summary: non_empty(&page.said).unwrap_or_else(|| NO_EVIDENCE.to_owned()),
        advice: non_empty(&page.advice)
            .or_else(|| (has_choice && sections.is_empty()).then(|| FETCH_ADVICE.to_owned())),
        warning: page.missed.map(|missed| {
            format!(
                "{} has no sample near {}, so another time is shown.",
                missed.of,
                missed.asked.rfc3339()
            )
        }),
        sections: sections.into_iter().map(Section::from).collect(),
    })
}

impl From<LeadershipSection> for Section {
    fn from(mut section: LeadershipSection) -> Self {
        if let Some(history) = section.table.as_mut().filter(|table| table.is_over_time()) {
            history.rows.dedup_by(|later, earlier| later.get(1..) == earlier.get(1..));
            let is_unknown = |row: &Vec<Cell>| row.iter().skip(1).all(|cell| *cell == Cell::None);
            if history.rows.first().is_some_and(is_unknown) {
                history.rows.remove(0);
            }
            section.about.push_str(
                " The table lists only changes. Brokers are scraped at different times, so a row \
                 during a change can mix old and new counts. Null means no usable sample.",
            );
        }
        Self {
            title: section.title,
            scope: section.about,
            summary: section.said,
            warnings: section.remarks,
            table: section.table.as_ref().map(format_table),
            evidence: to_strings(section.cites),
        }
    }
}
