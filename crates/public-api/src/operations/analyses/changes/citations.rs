//! Finds the row of a scan that each lead came from.

use crate::context::Context;
use crate::operations::results::{Citer, LogPattern, find_query_writer, number_differences};
use crate::problem::Problem;
use evidence::reading::Line;
use ledger::id::EvidenceId;
use log_explorer::QueryWriter;
use service_types::changes::{
    ChangesView, Event, FieldLead, MetricLead, PatternLead, ScanKind, Sentence,
};
use service_types::error::ApiError;
use service_types::explore::Content;
use services::QueryService;
use std::collections::{BTreeMap, BTreeSet};

/// The results behind the leads.
#[derive(Default)]
pub(in crate::operations) struct ScanRows {
    /// The scans of metrics that still run. Their rows move as more are found.
    running: BTreeSet<EvidenceId>,
    metrics: BTreeMap<EvidenceId, Vec<Line>>,
    logs: BTreeMap<EvidenceId, LogResult>,
}

struct LogResult {
    content: Content,
    writer: QueryWriter,
    citer: Citer,
}

impl ScanRows {
    /// A scan that is still running has no rows yet.
    pub async fn load(context: &Context, view: &ChangesView) -> Result<Self, Problem> {
        let (Context { slug, ledger, state, .. }, engine) = (context, context.engine());
        let mut rows = Self::default();
        for scan in view.scans.iter().filter(|scan| scan.kind == ScanKind::Metrics) {
            if state.is_pending(scan.evidence) {
                rows.running.insert(scan.evidence);
            }
            let payload = match engine.results.load_view(ledger, state, scan.evidence).await {
                Err(ApiError::Missing) => None,
                loaded => loaded?,
            };
            let lines = payload.map(|payload| payload.list_rows()).unwrap_or_default();
            rows.metrics.insert(scan.evidence, lines);
        }
        let of_patterns = view.patterns.iter().map(|lead| lead.evidence);
        let of_fields = view.fields.iter().map(|lead| lead.evidence);
        let results: BTreeSet<EvidenceId> = of_patterns.chain(of_fields).collect();
        for id in results {
            let exploration =
                engine.queries.read_exploration(context.session(), slug, state, id).await?;
            let result = LogResult {
                writer: find_query_writer(context, &exploration),
                citer: Citer::for_rows(state, id),
                content: exploration.content,
            };
            rows.logs.insert(id, result);
        }
        Ok(rows)
    }

    /// Cites a running scan as a whole, because a citation of its row would move.
    pub(crate) fn keep_stable(&self, citation: Option<String>) -> Option<String> {
        let citation = citation?;
        match citation.split_once(':') {
            Some((id, _)) if id.parse().is_ok_and(|id| self.running.contains(&id)) => {
                Some(id.to_owned())
            }
            _ => Some(citation),
        }
    }

    pub(crate) fn cite_sentence(&self, view: &ChangesView, sentence: &Sentence) -> Option<String> {
        let lead = view.patterns.iter().find(|lead| lead.key == sentence.key);
        let of_pattern = lead.and_then(|lead| self.cite_pattern(lead));
        of_pattern.or_else(|| self.keep_stable(sentence.citation.clone()))
    }

    pub(crate) fn cite_metric(
        &self,
        MetricLead { evidence, shift, .. }: &MetricLead,
    ) -> Option<String> {
        self.cite_scan_row(*evidence, |row| {
            row.find_field("query") == Some(shift.query.as_str())
                && row.message.starts_with(&shift.title)
        })
    }

    /// An event that was made from one of the view's `changes` has no row.
    pub(crate) fn cite_event(&self, event: &Event) -> Option<String> {
        if event.row.is_some() {
            return self.keep_stable(event.cite());
        }
        self.cite_scan_row(event.evidence?, |row| {
            row.at == Some(event.at) && row.message.starts_with(&event.title)
        })
    }

    fn cite_scan_row(&self, id: EvidenceId, is_wanted: impl Fn(&Line) -> bool) -> Option<String> {
        let row = self.metrics.get(&id)?.iter().find(|row| is_wanted(row))?;
        Some(format!("{id}:{}", row.index))
    }

    pub(crate) fn cite_pattern(&self, lead: &PatternLead) -> Option<String> {
        let LogResult { content, citer, .. } = self.logs.get(&lead.evidence)?;
        let Content::Patterns(view) = content else { return None };
        let (number, _) =
            (1..).zip(&view.patterns).find(|(_, pattern)| pattern.id == lead.pattern.id)?;
        citer.cite(number)
    }

    pub(crate) fn describe_pattern(&self, lead: PatternLead) -> Option<LogPattern> {
        let writer = &self.logs.get(&lead.evidence)?.writer;
        let cite = self.cite_pattern(&lead);
        Some(LogPattern::brief(lead.pattern, writer, cite))
    }

    pub(crate) fn cite_field(&self, lead: &FieldLead) -> Option<String> {
        let LogResult { content, citer, .. } = self.logs.get(&lead.evidence)?;
        let Content::Fields(view) = content else { return None };
        let filter = &lead.difference.value.filter;
        let (number, _) =
            number_differences(view).find(|(_, difference)| difference.value.filter == *filter)?;
        citer.cite(number)
    }
}
