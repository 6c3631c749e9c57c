//! A stream: its card in the war room, and its page.

use crate::actor::Names;
use crate::id::{ActorId, EvidenceId, QuestionId, StreamKey};
use crate::state::{Evidence, Progress, State, Stream, Try, What};
use crate::view::chip::Chips;
use crate::view::finding::{FindingView, finding_view, want};
use crate::view::look::{Look, Wanted, chart_title, shown, title_of};
use crate::view::paging::{PageRequest, Paging};
use crate::view::parts::{By, Person, Shown, Sign, count};
use crate::view::prediction::{self, PredictionRow, prediction_of_run};
use crate::view::question::{QuestionRow, QuestionState, question_row};
use evidence::query::Query;
use evidence::reading::Headline;
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeMap;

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
    pub asked: By,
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
    pub latest: TryRow,
    /// Newest first.
    pub earlier: Vec<TryRow>,
}

/// A query run, an unsent query or other evidence.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TryRow {
    /// `None` for an unsent query, which is not evidence.
    pub id: Option<EvidenceId>,
    pub by: By,
    /// Empty unless this is a query.
    pub source: String,
    pub query: Option<Query>,
    /// The query text, or the title of other evidence.
    pub title: String,
    pub chart_title: Option<String>,
    /// Position among the attempts for the same question, or among reruns.
    pub place: Place,
    /// The result. An unsent query is displayed as failed.
    pub shown: Shown,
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

pub fn stream_page(state: &State, names: &Names, who: &ActorId, key: &StreamKey) -> Option<StreamPage> {
    paginate_stream(state, names, who, key, PageRequest::ALL, PageRequest::ALL).map(|paged| paged.page)
}

/// Like [`stream_page`], with one page of findings and one page of runs.
pub fn paginate_stream(
    state: &State,
    names: &Names,
    who: &ActorId,
    key: &StreamKey,
    findings: PageRequest,
    runs: PageRequest,
) -> Option<PagedStream> {
    let look = Look::at(state, names, who);
    let stream = state.stream(key)?;
    let mut answered = Vec::new();
    let mut closed = Vec::new();
    for question in state.questions.values().rev().filter(|question| question.stream == *key) {
        let row = question_row(&look, question);
        match row.state {
            QuestionState::Answered { .. } => answered.push(row),
            QuestionState::Closed { .. } => closed.push(row),
            QuestionState::Unseen | QuestionState::Seen | QuestionState::Taken => {}
        }
    }
    let of_stream = state.findings.values().rev().filter(|finding| finding.stream == *key);
    let finding_paging = findings.locate(of_stream.clone().count());
    let findings: Vec<FindingView> = finding_paging.select(of_stream).map(|finding| finding_view(&look, finding)).collect();
    let card = stream_card(&look, stream);
    let tries = chains(&look, |stream, _| stream == key);
    let run_paging = runs.locate(tries.len());
    let tries: Vec<Chain> = run_paging.select(tries).collect();

    let mut wanted = Wanted::default();
    for row in card.open.iter().chain(&answered).chain(&closed) {
        wanted.ids(&[row.id]);
        wanted.text(&row.text);
        if let QuestionState::Answered { finding: Some(finding) } = row.state {
            wanted.ids(&[finding]);
        }
    }
    for finding in &findings {
        want(finding, &mut wanted);
    }
    for row in tries.iter().flat_map(|chain| std::iter::once(&chain.latest).chain(&chain.earlier)) {
        wanted.ids(&row.id.into_iter().chain(row.rerun_of).collect::<Vec<_>>());
        wanted.absence(row.shown.absence);
        if let Some(expected) = &row.prediction {
            prediction::want(expected, &mut wanted);
        }
    }
    wanted.ids(&tries.iter().filter_map(|chain| chain.question).collect::<Vec<_>>());
    let page = StreamPage { card, answered, closed, findings, tries, chips: look.chips(&wanted) };
    Some(PagedStream { page, findings: finding_paging, runs: run_paging })
}

pub(super) fn stream_card(look: &Look<'_>, stream: &Stream) -> StreamCard {
    let state = look.state;
    let open = state
        .questions
        .values()
        .filter(|question| question.stream == stream.key && question.answers.is_empty() && question.closed.is_none());
    let pending = state.evidence.values().filter(|found| found.stream == stream.key).filter_map(|found| match &found.what {
        What::Run(run) if run.progress == Progress::Pending => Some(RunRow {
            id: found.id,
            query: run.query.clone(),
            source: run.source.clone(),
            asked: look.by(&found.recorded),
            question: found.question,
        }),
        What::Run(_) | What::Material { .. } => None,
    });
    let standing = state.findings.values().filter(|finding| finding.stream == stream.key && !state.fallen.contains_key(&finding.id.into()));
    StreamCard {
        key: stream.key.clone(),
        name: stream.name.clone(),
        source: stream.source.clone(),
        owner: stream.owner.as_ref().map(|owner| look.person(owner)),
        open: open.map(|question| question_row(look, question)).collect(),
        pending: pending.collect(),
        findings: standing.map(|_| 1).sum(),
    }
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Kin {
    Question(QuestionId),
    /// The original run of a series of reruns.
    Root(EvidenceId),
    /// An unsent query without a question, identified by its event's sequence number.
    Alone(u64),
}

/// Groups the attempts and evidence that `keep` accepts into chains, newest first.
pub(super) fn chains(look: &Look<'_>, keep: impl Fn(&StreamKey, Option<QuestionId>) -> bool) -> Vec<Chain> {
    let state = look.state;
    let mut kin: BTreeMap<Kin, Vec<(u64, TryRow)>> = BTreeMap::new();
    for found in state.evidence.values().filter(|found| keep(&found.stream, found.question)) {
        kin.entry(kin_of(state, found)).or_default().push((found.recorded.seq, evidence_row(look, found)));
    }
    for kept in state.tries.iter().filter(|kept| keep(&kept.stream, kept.question)) {
        let key = kept.question.map_or(Kin::Alone(kept.stamp.seq), Kin::Question);
        kin.entry(key).or_default().push((kept.stamp.seq, try_row(look, kept)));
    }
    let mut chains: Vec<(u64, Chain)> = kin.into_iter().filter_map(|(kin, rows)| fold_chain(kin, rows)).collect();
    chains.sort_by_key(|(seq, _)| Reverse(*seq));
    chains.into_iter().map(|(_, chain)| chain).collect()
}

fn fold_chain(kin: Kin, mut rows: Vec<(u64, TryRow)>) -> Option<(u64, Chain)> {
    rows.sort_by_key(|(seq, _)| *seq);
    let of = count(rows.len());
    for ((_, row), number) in rows.iter_mut().zip(1..) {
        row.place = Place { number, of };
    }
    let (seq, latest) = rows.pop()?;
    let question = match kin {
        Kin::Question(question) => Some(question),
        Kin::Root(_) | Kin::Alone(_) => None,
    };
    Some((seq, Chain { question, latest, earlier: rows.into_iter().rev().map(|(_, row)| row).collect() }))
}

fn kin_of(state: &State, found: &Evidence) -> Kin {
    match (&found.what, found.question) {
        (What::Run(_), Some(question)) => Kin::Question(question),
        (What::Run(run), None) => {
            let mut root = found.id;
            let mut earlier = run.rerun_of;
            // A rerun always refers to a lower ID. Following only those links rules out cycles.
            while let Some(before) = earlier.filter(|before| *before < root) {
                root = before;
                earlier = match state.evidence.get(&before).map(|found| &found.what) {
                    Some(What::Run(run)) => run.rerun_of,
                    Some(What::Material { .. }) | None => None,
                };
            }
            Kin::Root(root)
        }
        (What::Material { .. }, _) => Kin::Root(found.id),
    }
}

fn evidence_row(look: &Look<'_>, found: &Evidence) -> TryRow {
    let run = match &found.what {
        What::Run(run) => Some(run),
        What::Material { .. } => None,
    };
    let answered = run.and_then(|run| match &run.progress {
        Progress::Answered(answered) => Some(answered),
        Progress::Pending | Progress::Ended { .. } => None,
    });
    TryRow {
        id: Some(found.id),
        by: look.by(&found.recorded),
        source: run.map(|run| run.source.clone()).unwrap_or_default(),
        query: run.map(|run| run.query.clone()),
        title: title_of(found).to_owned(),
        chart_title: chart_title(look.state, &look.falls, found.id),
        place: Place { number: 1, of: 1 },
        shown: shown(look.state, found),
        executed_at: found.executed_at(),
        took_us: answered.map(|answered| answered.took_us),
        rerun_of: run.and_then(|run| run.rerun_of),
        replayed: answered.is_some_and(|answered| answered.replayed.is_some()),
        prediction: prediction_of_run(look, found.id).map(Box::new),
    }
}

fn try_row(look: &Look<'_>, kept: &Try) -> TryRow {
    TryRow {
        id: None,
        by: look.by(&kept.stamp),
        source: kept.source.clone(),
        query: Some(kept.query.clone()),
        title: kept.query.ask.text().to_owned(),
        chart_title: None,
        place: Place { number: 1, of: 1 },
        shown: Shown {
            sign: Sign::CouldNotAsk,
            headline: Headline::default(),
            sentence: String::new(),
            reason: Some(kept.reason.clone()),
            missing: Vec::new(),
            truncated: None,
            warnings: 0,
            absence: None,
        },
        executed_at: None,
        took_us: None,
        rerun_of: None,
        replayed: false,
        prediction: None,
    }
}
