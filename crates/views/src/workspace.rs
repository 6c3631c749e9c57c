//! The stream page: questions, one page of findings and one page of query history.

use crate::chip::Chips;
use crate::context::{ReferencedIds, ViewContext};
use crate::finding::{FindingView, collect_ids, finding_view};
use crate::hypothesis_standing::needs_answer;
use crate::paging::{PageRequest, Paging};
use crate::question::{QuestionRow, question_row};
use crate::stream::{HistoryRow, StreamCard, evidence_row, stream_card, unsent_row};
use evidence::query::SCAN;
use ledger::id::{ActorId, EvidenceId, StreamKey};
use ledger::model::actor::Names;
use ledger::model::state::State;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Workspace {
    pub card: StreamCard,
    /// Answered and closed questions, newest first.
    pub resolved: Vec<QuestionRow>,
    /// Newest first.
    pub findings: Vec<FindingView>,
    pub finding_paging: Paging,
    /// Query runs, unsent queries and other evidence, newest first.
    pub history: Vec<HistoryRow>,
    pub history_paging: Paging,
    /// The result that the page opens with. A scan has a page of its own.
    pub latest: Option<EvidenceId>,
    /// The latest evidence that the viewer added.
    pub latest_own: Option<EvidenceId>,
    pub chips: Chips,
}

/// Returns `None` for an unknown stream.
pub fn build_workspace(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    key: &StreamKey,
    findings: PageRequest,
    history: PageRequest,
) -> Option<Workspace> {
    let context = ViewContext::new(state, names, viewer);
    let card = stream_card(&context, state.stream(key)?);
    let resolved: Vec<_> = (state.questions.values().rev())
        .filter(|question| question.stream == *key)
        .filter(|question| !needs_answer(state, question))
        .map(|question| question_row(&context, question))
        .collect();
    let all_findings = state.findings.values().rev().filter(|finding| finding.stream == *key);
    let finding_paging = findings.locate(all_findings.clone().count());
    let findings: Vec<_> = finding_paging
        .select(all_findings)
        .map(|finding| finding_view(&context, finding))
        .collect();
    let (history, history_paging) = select_history(&context, key, history);

    let mut referenced = ReferencedIds::default();
    for question in card.open.iter().chain(&resolved) {
        referenced.ids(&[question.id]);
        referenced.ids(question.refutes.as_slice());
        referenced.text(&question.text);
    }
    for finding in &findings {
        referenced.ids(&[finding.id]);
        collect_ids(finding, &mut referenced);
    }
    for row in &history {
        referenced.ids(row.id.as_slice());
    }
    let mut evidence = state.primary_evidence().rev().filter(|record| {
        record.stream == *key && record.run().is_none_or(|run| run.query.ask.language_key() != SCAN)
    });
    Some(Workspace {
        latest: evidence.clone().next().map(|record| record.id),
        latest_own: evidence.find(|record| record.recorded.by == *viewer).map(|record| record.id),
        chips: context.chips(&referenced),
        card,
        resolved,
        findings,
        finding_paging,
        history,
        history_paging,
    })
}

fn select_history(
    context: &ViewContext<'_>,
    key: &StreamKey,
    page: PageRequest,
) -> (Vec<HistoryRow>, Paging) {
    let evidence = (context.state.evidence.values().rev())
        .filter(|record| record.stream == *key && context.state.is_listed(record.id));
    let unsent = context.state.tries.iter().rev().filter(|attempt| attempt.stream == *key);
    let paging = page.locate(evidence.clone().count() + unsent.clone().count());
    let evidence = evidence.map(|record| (record.recorded.seq, evidence_row(context, record)));
    let unsent = unsent.map(|attempt| (attempt.stamp.seq, unsent_row(context, attempt)));
    let mut rows: Vec<_> =
        evidence.take(paging.range.end).chain(unsent.take(paging.range.end)).collect();
    rows.sort_by_key(|(seq, _)| Reverse(*seq));
    (paging.select(rows).map(|(_, row)| row).collect(), paging)
}
