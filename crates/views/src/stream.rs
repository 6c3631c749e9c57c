//! A stream: its card in the war room, and its page.

use crate::chip::Chips;
use crate::context::{
    ReferencedIds, ViewContext, chart_title, describe_result, evidence_title, without_answer,
};
use crate::finding::{FindingView, collect_ids, finding_view};
use crate::hypothesis_standing::needs_answer;
use crate::paging::{PageRequest, Paging};
use crate::parts::{Attribution, Person, ResultDisplay, ResultKind, count};
use crate::prediction::{self, PredictionRow, prediction_of_run};
use crate::question::{QuestionRow, QuestionState, question_row};
use evidence::query::Query;
use evidence::time::Micros;
use ledger::id::{ActorId, EvidenceId, QuestionId, StreamKey};
use ledger::model::actor::Names;
use ledger::model::state::{Evidence, EvidenceKind, Progress, Run, State, Stream, UnsentQuery};
use ledger::rules::evidence_title::title_query;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamCard {
    pub key: StreamKey,
    pub name: String,
    /// The configured source; `None` for streams with manually added evidence only.
    pub source: Option<String>,
    pub owner: Option<Person>,
    /// Questions that are neither answered nor closed, oldest first.
    pub open: Vec<QuestionRow>,
    /// Oldest first.
    pub pending: Vec<RunRow>,
    /// Number of unretracted findings.
    pub findings: u32,
}

/// A queued or running query.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunRow {
    pub id: EvidenceId,
    pub query: Query,
    pub source: String,
    pub asked: Attribution,
    pub question: Option<QuestionId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamPage {
    pub card: StreamCard,
    /// Answered but not closed, newest first.
    pub answered: Vec<QuestionRow>,
    /// Newest first.
    pub closed: Vec<QuestionRow>,
    /// Newest first.
    pub findings: Vec<FindingView>,
    /// All query attempts and other evidence, grouped into chains, newest first.
    pub tries: Vec<Chain>,
    pub chips: Chips,
}

/// The query attempts for one question, or a run and its reruns.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Chain {
    pub question: Option<QuestionId>,
    pub latest: HistoryRow,
    /// Newest first.
    pub earlier: Vec<HistoryRow>,
}

/// A query run, an unsent query or other evidence.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HistoryRow {
    /// `None` for an unsent query, which is not evidence.
    pub id: Option<EvidenceId>,
    pub by: Attribution,
    /// Empty unless this is a query.
    pub source: String,
    pub query: Option<Query>,
    /// The query text, or the title of other evidence.
    pub title: String,
    pub chart_title: Option<String>,
    /// Position among the attempts for the same question, or among reruns.
    pub place: Place,
    /// The result. An unsent query is displayed as failed.
    pub shown: ResultDisplay,
    /// When the request was sent.
    pub executed_at: Option<Micros>,
    /// From sending to the last byte, microseconds.
    pub took_us: Option<i64>,
    pub rerun_of: Option<EvidenceId>,
    /// Set if the result came from a recording.
    pub replayed: bool,
    /// The prediction submitted with the query.
    pub prediction: Option<Box<PredictionRow>>,
}

/// A position in a chain, such as attempt 2 of 6.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Place {
    /// Starts at 1.
    pub number: u32,
    pub of: u32,
}

/// A stream's page with part of its findings and runs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PagedStream {
    /// Holds only the selected findings and chains.
    pub page: StreamPage,
    /// The position of `page.findings`.
    pub findings: Paging,
    /// The position of `page.tries`.
    pub runs: Paging,
}

/// Builds a stream's page with all findings and runs, or `None` for an unknown stream.
pub fn stream_page(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    key: &StreamKey,
) -> Option<StreamPage> {
    paginate_stream(state, names, viewer, key, PageRequest::ALL, PageRequest::ALL)
        .map(|paged| paged.page)
}

/// Like [`stream_page`], with one page of findings and one page of runs.
pub(crate) fn paginate_stream(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    key: &StreamKey,
    findings: PageRequest,
    runs: PageRequest,
) -> Option<PagedStream> {
    let context = ViewContext::new(state, names, viewer);
    let stream = state.stream(key)?;
    let mut answered = Vec::new();
    let mut closed = Vec::new();
    for question in state.questions.values().rev().filter(|question| question.stream == *key) {
        let row = question_row(&context, question);
        match row.state {
            QuestionState::Answered { .. } => answered.push(row),
            QuestionState::Closed { .. } => closed.push(row),
            QuestionState::Unseen | QuestionState::Seen | QuestionState::Taken => {}
        }
    }
    let of_stream = state.findings.values().rev().filter(|finding| finding.stream == *key);
    let finding_paging = findings.locate(of_stream.clone().count());
    let findings: Vec<FindingView> =
        finding_paging.select(of_stream).map(|finding| finding_view(&context, finding)).collect();
    let card = stream_card(&context, stream);
    let attempts = chains(&context, |stream, _| stream == key);
    let run_paging = runs.locate(attempts.len());
    let attempts: Vec<Chain> = run_paging.select(attempts).collect();

    let mut referenced = ReferencedIds::default();
    for row in card.open.iter().chain(&answered).chain(&closed) {
        referenced.ids(&[row.id]);
        referenced.text(&row.text);
        if let QuestionState::Answered { finding: Some(finding) } = row.state {
            referenced.ids(&[finding]);
        }
    }
    for finding in &findings {
        collect_ids(finding, &mut referenced);
    }
    for row in
        attempts.iter().flat_map(|chain| std::iter::once(&chain.latest).chain(&chain.earlier))
    {
        referenced.ids(&row.id.into_iter().chain(row.rerun_of).collect::<Vec<_>>());
        referenced.absence(row.shown.absence);
        if let Some(expected) = &row.prediction {
            prediction::collect_ids(expected, &mut referenced);
        }
    }
    referenced.ids(&attempts.iter().filter_map(|chain| chain.question).collect::<Vec<_>>());
    let page = StreamPage {
        card,
        answered,
        closed,
        findings,
        tries: attempts,
        chips: context.chips(&referenced),
    };
    Some(PagedStream { page, findings: finding_paging, runs: run_paging })
}

pub(super) fn stream_card(context: &ViewContext<'_>, stream: &Stream) -> StreamCard {
    let state = context.state;
    let open = state.questions.values().filter(|question| {
        state.is_asked_in(question, &stream.key) && needs_answer(state, question)
    });
    let pending =
        state.evidence.values().filter(|record| record.stream == stream.key).filter_map(|record| {
            let run = record.run().filter(|run| run.progress == Progress::Pending)?;
            Some(RunRow {
                id: record.id,
                query: run.query.clone(),
                source: run.source.clone(),
                asked: context.attribution(&record.recorded),
                question: record.question,
            })
        });
    let active = state
        .findings
        .values()
        .filter(|finding| finding.stream == stream.key && !state.is_retracted(finding.id));
    StreamCard {
        key: stream.key.clone(),
        name: stream.name.clone(),
        source: stream.source.clone(),
        owner: stream.owner.as_ref().map(|owner| context.person(owner)),
        open: open.map(|question| question_row(context, question)).collect(),
        pending: pending.collect(),
        findings: active.map(|_| 1).sum(),
    }
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum ChainKey {
    Question(QuestionId),
    /// The original run of a series of reruns.
    Root(EvidenceId),
    /// An unsent query without a question, identified by its event's sequence number.
    Unsent(u64),
}

/// Groups the attempts and evidence that `keep` accepts into chains, newest first.
pub(super) fn chains(
    context: &ViewContext<'_>,
    keep: impl Fn(&StreamKey, Option<QuestionId>) -> bool,
) -> Vec<Chain> {
    let state = context.state;
    let mut groups: BTreeMap<ChainKey, Vec<(u64, HistoryRow)>> = BTreeMap::new();
    for record in state.evidence.values().filter(|record| keep(&record.stream, record.question)) {
        groups
            .entry(chain_key(state, record))
            .or_default()
            .push((record.recorded.seq, evidence_row(context, record)));
    }
    for attempt in state.tries.iter().filter(|attempt| keep(&attempt.stream, attempt.question)) {
        let key = attempt.question.map_or(ChainKey::Unsent(attempt.stamp.seq), ChainKey::Question);
        groups.entry(key).or_default().push((attempt.stamp.seq, unsent_row(context, attempt)));
    }
    let mut chains: Vec<(u64, Chain)> =
        groups.into_iter().filter_map(|(key, rows)| build_chain(key, rows)).collect();
    chains.sort_by_key(|(seq, _)| Reverse(*seq));
    chains.into_iter().map(|(_, chain)| chain).collect()
}

/// The position that [`chains`] gives to a piece of evidence, without building any rows.
pub(super) fn place_in_chain(state: &State, record: &Evidence) -> Place {
    let key = chain_key(state, record);
    let is_related = |other: &&Arc<Evidence>| {
        (other.stream == record.stream
            || other.question.is_some() && other.question == record.question)
            && chain_key(state, other) == key
    };
    let runs = state.evidence.values().filter(is_related).map(|other| other.recorded.seq);
    let unsent = (state.tries.iter())
        .filter(|attempt| attempt.question.map(ChainKey::Question) == Some(key))
        .map(|attempt| attempt.stamp.seq);
    let chain: Vec<u64> = runs.chain(unsent).collect();
    let number = chain.iter().filter(|seq| **seq <= record.recorded.seq).count();
    Place { number: count(number), of: count(chain.len()) }
}

fn build_chain(key: ChainKey, mut rows: Vec<(u64, HistoryRow)>) -> Option<(u64, Chain)> {
    rows.sort_by_key(|(seq, _)| *seq);
    let of = count(rows.len());
    for ((_, row), number) in rows.iter_mut().zip(1..) {
        row.place = Place { number, of };
    }
    let (seq, latest) = rows.pop()?;
    let question = match key {
        ChainKey::Question(question) => Some(question),
        ChainKey::Root(_) | ChainKey::Unsent(_) => None,
    };
    Some((
        seq,
        Chain { question, latest, earlier: rows.into_iter().rev().map(|(_, row)| row).collect() },
    ))
}

fn chain_key(state: &State, record: &Evidence) -> ChainKey {
    match (&record.what, record.question) {
        (EvidenceKind::Run(_), Some(question)) => ChainKey::Question(question),
        (EvidenceKind::Run(run), None) => {
            let mut root = record.id;
            let mut earlier = run.rerun_of;
            // A rerun always refers to a lower ID. Following only those links rules out cycles.
            while let Some(before) = earlier.filter(|before| *before < root) {
                root = before;
                earlier = state.find_run(before).and_then(|run| run.rerun_of);
            }
            ChainKey::Root(root)
        }
        (EvidenceKind::Material { .. }, _) => ChainKey::Root(record.id),
    }
}

pub(super) fn evidence_row(context: &ViewContext<'_>, record: &Evidence) -> HistoryRow {
    let run = record.run();
    let answered = run.and_then(Run::answer);
    HistoryRow {
        id: Some(record.id),
        by: context.attribution(&record.recorded),
        source: run.map(|run| run.source.clone()).unwrap_or_default(),
        query: run.map(|run| run.query.clone()),
        title: evidence_title(record),
        chart_title: chart_title(context.state, &context.impact, record.id),
        place: Place { number: 1, of: 1 },
        shown: describe_result(context.state, record),
        executed_at: record.executed_at(),
        took_us: answered.map(|answered| answered.took_us),
        rerun_of: run.and_then(|run| run.rerun_of),
        replayed: answered.is_some_and(|answered| answered.replayed.is_some()),
        prediction: prediction_of_run(context, record.id).map(Box::new),
    }
}

pub(super) fn unsent_row(context: &ViewContext<'_>, attempt: &UnsentQuery) -> HistoryRow {
    HistoryRow {
        id: None,
        by: context.attribution(&attempt.stamp),
        source: attempt.source.clone(),
        query: Some(attempt.query.clone()),
        title: title_query(&attempt.query.ask),
        chart_title: None,
        place: Place { number: 1, of: 1 },
        shown: ResultDisplay {
            reason: Some(attempt.reason.clone()),
            ..without_answer(ResultKind::CouldNotAsk)
        },
        executed_at: None,
        took_us: None,
        rerun_of: None,
        replayed: false,
        prediction: None,
    }
}
