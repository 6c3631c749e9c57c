//! A stream's record: its queries, findings, hypotheses, retractions and questions, newest first.
//!
//! The whole stream is ordered by reference, and only the entries of one page are described.

use crate::chip::Chips;
use crate::context::{ReferencedIds, ViewContext, claim_text};
use crate::finding::{FindingView, collect_ids, finding_view};
use crate::paging::{PageRequest, Paging};
use crate::parts::{Attribution, ResultDisplay, ResultKind};
use crate::question::{QuestionRow, question_row};
use crate::reversal::{Reversal, describe_retraction, describe_ruling, find_ruling};
use crate::stream::{HistoryRow, evidence_row, unsent_row};
use ledger::id::{ActorId, AnyId, EvidenceId, HypothesisId, StreamKey};
use ledger::model::actor::Names;
use ledger::model::linked_runs::RunLink;
use ledger::model::state::{
    Evidence, Finding, Hypothesis, Question, Retraction, Stamp, State, UnsentQuery,
};
use ledger::rules::evidence_title::title_query;
use ledger::rules::list_links;
use ledger::text::Prose;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// The part of a record to list.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum RecordFilter {
    #[default]
    Everything,
    Findings,
    /// The latest run of each query, and the queries that were not sent.
    Queries,
    /// Every run of the same query as this one.
    RunsOf(EvidenceId),
    /// Hypotheses, and the news that one was ruled out or retracted.
    Hypotheses,
    Retractions,
    /// It has no entries, because the stream's card has the questions.
    Questions,
}

/// One page of a stream's record.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    pub filter: RecordFilter,
    /// Newest first.
    pub entries: Vec<RecordEntry>,
    pub paging: Paging,
    pub counts: RecordCounts,
    pub chips: Chips,
}

/// How many items of each kind the whole stream has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordCounts {
    pub findings: usize,
    /// The runs of one query count once.
    pub queries: usize,
    pub hypotheses: usize,
    pub retractions: usize,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordEntry {
    /// Unique in the record, and the same after a live update.
    pub key: String,
    pub recorded: Attribution,
    pub content: EntryContent,
    /// The result on which a finding or a reversal rests.
    pub result: Option<EntryResult>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum EntryContent {
    Finding(Box<FindingView>),
    Query {
        latest: Box<HistoryRow>,
        earlier_runs: usize,
    },
    /// All the queries from which nobody drew a finding.
    UnusedQueries {
        latest: Box<HistoryRow>,
        others: usize,
    },
    /// A file, a paste or a link.
    Attachment(Box<HistoryRow>),
    Hypothesis {
        id: HypothesisId,
        text: Prose,
    },
    Reversal(Box<Reversal>),
    Question(Box<QuestionRow>),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntryResult {
    pub id: EvidenceId,
    /// The query on one line. `None` for an attachment.
    pub query: Option<String>,
    /// Whether it belongs to this stream, whose page can then show it.
    pub is_local: bool,
    /// Whether it may have values over time to draw.
    pub is_over_time: bool,
    pub shown: ResultDisplay,
}

/// Builds one page of the record of `stream`.
pub fn build_record(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    stream: &StreamKey,
    filter: RecordFilter,
    page: PageRequest,
) -> Record {
    let contents = Contents::collect(state, stream);
    let mut items = contents.select(filter);
    // One command may record a finding and rule a hypothesis out. The later kind then comes first.
    items.reverse();
    items.sort_by_key(|item| Reverse(item.stamp().seq));
    let paging = page.locate(items.len());
    let context = ViewContext::new(state, names, viewer);
    let entries: Vec<RecordEntry> =
        paging.select(items).filter_map(|item| item.describe(&context, stream)).collect();
    let mut referenced = ReferencedIds::default();
    for entry in &entries {
        entry.collect_ids(&mut referenced);
    }
    Record { filter, entries, paging, counts: contents.count(), chips: context.chips(&referenced) }
}

/// Everything that belongs to one stream.
struct Contents<'a> {
    state: &'a State,
    findings: Vec<&'a Finding>,
    /// The runs of each query, oldest first.
    queries: Vec<Vec<Attempt<'a>>>,
    attachments: Vec<&'a Evidence>,
    hypotheses: Vec<&'a Hypothesis>,
    retractions: Vec<&'a Retraction>,
    questions: Vec<&'a Question>,
}

impl<'a> Contents<'a> {
    fn collect(state: &'a State, stream: &StreamKey) -> Self {
        let evidence = (state.evidence.values().map(|record| &**record))
            .filter(|record| record.stream == *stream && state.is_listed(record.id));
        let unsent = state.tries.iter().filter(|attempt| attempt.stream == *stream);
        let mut queries = group_runs(evidence.clone());
        queries.extend(unsent.map(|attempt| vec![Attempt::Unsent(attempt)]));
        let hypotheses: Vec<&Hypothesis> = state
            .list_hypotheses()
            .filter(|hypothesis| draws_on(state, hypothesis, stream))
            .collect();
        let is_own = |claim: AnyId| match claim {
            AnyId::HypothesisId(id) => hypotheses.iter().any(|hypothesis| hypothesis.id == id),
            _ => find_stream(state, claim) == Some(stream),
        };
        Self {
            state,
            findings: (state.findings.values().map(|finding| &**finding))
                .filter(|finding| finding.stream == *stream)
                .collect(),
            queries,
            attachments: evidence.filter(|record| record.run().is_none()).collect(),
            retractions: (state.retractions.values().map(|retraction| &**retraction))
                .filter(|retraction| is_own(retraction.claim))
                .collect(),
            hypotheses,
            questions: (state.questions.values().map(|question| &**question))
                .filter(|question| question.stream == *stream)
                .collect(),
        }
    }

    fn count(&self) -> RecordCounts {
        RecordCounts {
            findings: self.findings.len(),
            queries: self.queries.len(),
            hypotheses: self.hypotheses.len(),
            retractions: self.retractions.len(),
        }
    }

    fn select(&self, filter: RecordFilter) -> Vec<Item<'a>> {
        let findings = self.findings.iter().copied().map(Item::Finding);
        let retractions = self.retractions.iter().copied();
        let hypotheses = self.hypotheses.iter().copied().flat_map(|hypothesis| {
            let ruling = find_ruling(self.state, hypothesis);
            std::iter::once(Item::Hypothesis(hypothesis))
                .chain(ruling.map(|ruling| Item::Ruling(hypothesis, ruling.stamp)))
        });
        match filter {
            RecordFilter::Everything => (self.fold_unused_queries().into_iter())
                .chain(self.attachments.iter().copied().map(Item::Attachment))
                .chain(self.questions.iter().copied().map(Item::Question))
                .chain(findings)
                .chain(hypotheses)
                .chain(retractions.map(Item::Retraction))
                .collect(),
            RecordFilter::Findings => findings.collect(),
            RecordFilter::Queries => (self.queries.iter().filter_map(|runs| runs.split_last()))
                .map(|(latest, earlier)| Item::Query(*latest, earlier.len()))
                .collect(),
            RecordFilter::RunsOf(id) => (self.queries.iter())
                .filter(|runs| runs.iter().any(|run| run.id() == Some(id)))
                .flatten()
                .map(|run| Item::Query(*run, 0))
                .collect(),
            RecordFilter::Hypotheses => {
                let of_hypotheses =
                    retractions.filter(|found| matches!(found.claim, AnyId::HypothesisId(_)));
                hypotheses.chain(of_hypotheses.map(Item::Retraction)).collect()
            }
            RecordFilter::Retractions => retractions.map(Item::Retraction).collect(),
            RecordFilter::Questions => Vec::new(),
        }
    }

    /// A query counts as used once a finding of any stream cites one of its runs, or a request that
    /// Inquest made in support of one.
    fn fold_unused_queries(&self) -> Option<Item<'a>> {
        let cites = self.state.findings.values().flat_map(|finding| &finding.cites);
        let find_parent = |id: AnyId| {
            let AnyId::EvidenceId(id) = id else { return None };
            let RunLink::ProbeOf(parent) = self.state.find_link(id)? else { return None };
            Some(AnyId::from(parent))
        };
        let cited: BTreeSet<AnyId> =
            cites.flat_map(|cite| [Some(cite.id), find_parent(cite.id)]).flatten().collect();
        let is_cited = |run: &Attempt<'_>| run.id().is_some_and(|id| cited.contains(&id.into()));
        let unused: Vec<Attempt<'a>> = (self.queries.iter())
            .filter(|runs| !runs.iter().any(is_cited))
            .filter_map(|runs| runs.last().copied())
            .collect();
        let latest = unused.iter().max_by_key(|run| run.stamp().seq)?;
        Some(Item::UnusedQueries(*latest, unused.len() - 1))
    }
}

/// What the runs of one query share. Their time ranges and steps may differ.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct QueryIdentity<'a> {
    source: &'a str,
    language: &'a str,
    index: Option<&'a str>,
    text: Cow<'a, str>,
}

fn group_runs<'a>(evidence: impl Iterator<Item = &'a Evidence>) -> Vec<Vec<Attempt<'a>>> {
    let mut groups = BTreeMap::<QueryIdentity<'a>, Vec<Attempt<'a>>>::new();
    for record in evidence {
        let Some(run) = record.run() else { continue };
        let spec = &run.query.ask;
        let identity = QueryIdentity {
            source: &run.source,
            language: spec.language_key(),
            index: spec.index(),
            text: spec.entered_text(),
        };
        groups.entry(identity).or_default().push(Attempt::Sent(record));
    }
    groups.into_values().collect()
}

/// Whether the hypothesis cites the stream, is tested in it, or has one of its findings as a step or
/// as a reason for or against.
fn draws_on(state: &State, hypothesis: &Hypothesis, stream: &StreamKey) -> bool {
    let cites = hypothesis.cites.iter().map(|cite| cite.id);
    let tests = hypothesis.refuters.iter().map(|test| AnyId::from(test.question));
    let steps = state.steps(hypothesis.id).into_iter().filter_map(|step| step.finding);
    let links = list_links(state, hypothesis.id).map(|link| link.finding.id);
    let mut items = cites.chain(tests).chain(steps.chain(links).map(AnyId::from));
    items.any(|id| find_stream(state, id) == Some(stream))
}

fn find_stream(state: &State, id: AnyId) -> Option<&StreamKey> {
    match id {
        AnyId::EvidenceId(id) => Some(&state.evidence.get(&id)?.stream),
        AnyId::QuestionId(id) => Some(&state.questions.get(&id)?.stream),
        _ => claim_text(state, id)?.1,
    }
}

#[derive(Clone, Copy)]
enum Attempt<'a> {
    Sent(&'a Evidence),
    Unsent(&'a UnsentQuery),
}

impl<'a> Attempt<'a> {
    fn id(self) -> Option<EvidenceId> {
        match self {
            Self::Sent(record) => Some(record.id),
            Self::Unsent(_) => None,
        }
    }

    fn stamp(self) -> &'a Stamp {
        match self {
            Self::Sent(record) => &record.recorded,
            Self::Unsent(attempt) => &attempt.stamp,
        }
    }

    fn describe(self, context: &ViewContext<'_>) -> Box<HistoryRow> {
        Box::new(match self {
            Self::Sent(record) => evidence_row(context, record),
            Self::Unsent(attempt) => unsent_row(context, attempt),
        })
    }
}

/// An entry that has not been described yet.
#[derive(Clone, Copy)]
enum Item<'a> {
    Finding(&'a Finding),
    /// With the number of its earlier runs.
    Query(Attempt<'a>, usize),
    /// The latest, with the number of the others.
    UnusedQueries(Attempt<'a>, usize),
    Attachment(&'a Evidence),
    Hypothesis(&'a Hypothesis),
    Ruling(&'a Hypothesis, &'a Stamp),
    Retraction(&'a Retraction),
    Question(&'a Question),
}

impl<'a> Item<'a> {
    fn stamp(self) -> &'a Stamp {
        match self {
            Self::Finding(finding) => &finding.recorded,
            Self::Query(latest, _) | Self::UnusedQueries(latest, _) => latest.stamp(),
            Self::Attachment(record) => &record.recorded,
            Self::Hypothesis(hypothesis) => &hypothesis.noted,
            Self::Ruling(_, stamp) => stamp,
            Self::Retraction(retraction) => &retraction.stamp,
            Self::Question(question) => &question.asked,
        }
    }

    fn name(self) -> String {
        match self {
            Self::Finding(finding) => finding.id.to_string(),
            Self::Query(Attempt::Sent(record), _) | Self::Attachment(record) => {
                record.id.to_string()
            }
            Self::Query(Attempt::Unsent(attempt), _) => format!("unsent-{}", attempt.stamp.seq),
            Self::UnusedQueries(..) => "unused-queries".to_owned(),
            Self::Hypothesis(hypothesis) => hypothesis.id.to_string(),
            Self::Ruling(hypothesis, _) => format!("ruled-out-{}", hypothesis.id),
            Self::Retraction(retraction) => retraction.id.to_string(),
            Self::Question(question) => question.id.to_string(),
        }
    }

    fn describe(self, context: &ViewContext<'_>, stream: &StreamKey) -> Option<RecordEntry> {
        let content = match self {
            Self::Finding(finding) => {
                EntryContent::Finding(Box::new(finding_view(context, finding)))
            }
            Self::Query(latest, earlier_runs) => {
                EntryContent::Query { latest: latest.describe(context), earlier_runs }
            }
            Self::UnusedQueries(latest, others) => {
                EntryContent::UnusedQueries { latest: latest.describe(context), others }
            }
            Self::Attachment(record) => {
                EntryContent::Attachment(Box::new(evidence_row(context, record)))
            }
            Self::Hypothesis(hypothesis) => {
                EntryContent::Hypothesis { id: hypothesis.id, text: Prose(hypothesis.text.clone()) }
            }
            Self::Ruling(hypothesis, _) => {
                let ruling = find_ruling(context.state, hypothesis)?;
                EntryContent::Reversal(Box::new(describe_ruling(context, hypothesis, &ruling)))
            }
            Self::Retraction(retraction) => {
                EntryContent::Reversal(Box::new(describe_retraction(context, retraction)?))
            }
            Self::Question(question) => {
                EntryContent::Question(Box::new(question_row(context, question)))
            }
        };
        let evidence = match &content {
            EntryContent::Finding(finding) => find_evidence(context.state, finding.id.into()),
            EntryContent::Reversal(reversal) => (reversal.refuted_by.iter())
                .chain([&reversal.claim])
                .find_map(|id| find_evidence(context.state, *id)),
            _ => None,
        };
        Some(RecordEntry {
            key: self.name(),
            recorded: context.attribution(self.stamp()),
            content,
            result: evidence.map(|record| describe_evidence(context.state, record, stream)),
        })
    }
}

/// The evidence itself, or the first that a finding cites.
fn find_evidence(state: &State, id: AnyId) -> Option<&Evidence> {
    let find = |id: AnyId| match id {
        AnyId::EvidenceId(id) => state.evidence.get(&id).map(|record| &**record),
        _ => None,
    };
    match id {
        AnyId::FindingId(id) => {
            state.findings.get(&id)?.cites.iter().find_map(|cite| find(cite.id))
        }
        _ => find(id),
    }
}

fn describe_evidence(state: &State, record: &Evidence, stream: &StreamKey) -> EntryResult {
    let spec = record.run().map(|run| &run.query.ask);
    let shown = super::describe_result(state, record);
    EntryResult {
        id: record.id,
        query: spec.map(title_query),
        is_local: record.stream == *stream,
        is_over_time: shown.sign == ResultKind::Value
            && spec.is_some_and(|spec| !spec.is_instant() && !spec.is_tool_call()),
        shown,
    }
}

impl RecordEntry {
    fn collect_ids(&self, referenced: &mut ReferencedIds) {
        referenced.ids(self.result.as_ref().map(|result| result.id).as_slice());
        match &self.content {
            EntryContent::Finding(finding) => {
                referenced.ids(&[finding.id]);
                collect_ids(finding, referenced);
            }
            EntryContent::Query { latest: row, .. }
            | EntryContent::UnusedQueries { latest: row, .. }
            | EntryContent::Attachment(row) => referenced.ids(row.id.as_slice()),
            EntryContent::Hypothesis { id, text } => {
                referenced.ids(&[*id]);
                referenced.text(text);
            }
            EntryContent::Reversal(reversal) => {
                referenced.ids(&[reversal.claim]);
                referenced.ids(&reversal.refuted_by);
                referenced.text(&reversal.text);
                referenced.text(&reversal.why);
            }
            EntryContent::Question(question) => {
                referenced.ids(&[question.id]);
                referenced.ids(question.refutes.as_slice());
                referenced.text(&question.text);
            }
        }
    }
}
