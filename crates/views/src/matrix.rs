//! The matrix that rates each piece of evidence against each hypothesis.
//!
//! It follows the analysis of competing hypotheses (R. Heuer, Psychology of Intelligence Analysis,
//! chapter 8): only inconsistent evidence counts, and evidence that fits all hypotheses equally has
//! no diagnostic value. Hypotheses are rows for readability.

use crate::parts::count;
use evidence::values::statistics::{self, standard_deviation};
use ledger::id::{ActorId, AnyId, EvidenceId, HypothesisId};
use ledger::model::event::{CitationKind, Cite, Observed, Rating};
use ledger::model::state::{Hypothesis, State};
use ledger::replay::ratings::Ratings;
use ledger::rules::evidence_title::title_evidence;
use ledger::rules::{self, HypothesisState, TestOutcome};
use ledger::text::one_line;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The longest title of a column, in characters.
const MAX_TITLE_CHARS: usize = 90;

/// The matrix as visible to one viewer.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Matrix {
    /// Most diagnostic first. Retracted evidence comes last and is excluded from scores.
    pub columns: Vec<Column>,
    /// Least contradicted first. Unrated hypotheses come last.
    pub rows: Vec<Row>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Column {
    pub evidence: EvidenceId,
    /// The short title, or else the text of a finding it supports, or else its query.
    pub title: String,
    /// Population standard deviation of the mean ratings; `None` for fewer than two.
    pub splits: Option<f64>,
    /// Whether it was retracted.
    pub fallen: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Row {
    pub hypothesis: HypothesisId,
    /// Inconsistency score: the sum of the magnitudes of all negative mean ratings.
    pub against: f64,
    /// Number of cells the viewer rated, including "not applicable".
    pub rated: u32,
    /// Number of cells, excluding retracted evidence.
    pub cells_in_all: u32,
    /// One per column.
    pub cells: Vec<Cell>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Cell {
    /// The viewer's rating.
    pub mine: Option<Rating>,
    /// Mean of the visible ratings, from -2 (very inconsistent) to 2; `None` without a numeric
    /// rating.
    pub mean: Option<f64>,
    /// The count of each visible rating.
    pub given: Vec<(Rating, u32)>,
    /// Includes people whose rating is hidden from the viewer.
    pub raters: u32,
    /// The rating implied by a refuter check, until the viewer rates the cell.
    pub suggested: Option<Rating>,
}

impl Cell {
    /// Whether any two ratings are more than one step apart.
    pub fn is_disputed(&self) -> bool {
        let mut values = self.given.iter().filter_map(|(rating, _)| value(*rating));
        let Some(first) = values.next() else { return false };
        let (low, high) =
            values.fold((first, first), |(low, high), value| (low.min(value), high.max(value)));
        high - low > 1.0
    }
}

/// The numeric value of a rating; `None` for "not applicable".
pub fn value(rating: Rating) -> Option<f64> {
    match rating {
        Rating::VeryInconsistent => Some(-2.0),
        Rating::Inconsistent => Some(-1.0),
        Rating::Neutral => Some(0.0),
        Rating::Consistent => Some(1.0),
        Rating::VeryConsistent => Some(2.0),
        Rating::NotApplicable => None,
    }
}

/// Builds the viewer's matrix. `ratings` must contain only the cells they have rated.
pub fn matrix(state: &State, ratings: &Ratings, viewer: &ActorId) -> Matrix {
    let hypotheses: Vec<&Hypothesis> =
        state.list_hypotheses().filter(|one| is_row(state, one)).collect();
    let mut columns: Vec<Column> = collect_evidence(&hypotheses)
        .into_iter()
        .filter_map(|id| build_column(state, ratings, &hypotheses, id))
        .collect();
    columns.sort_by(|a, b| {
        let split = |column: &Column| column.splits.unwrap_or(-1.0);
        a.fallen
            .cmp(&b.fallen)
            .then(split(b).total_cmp(&split(a)))
            .then(a.evidence.cmp(&b.evidence))
    });
    let mut rows: Vec<Row> = hypotheses
        .into_iter()
        .map(|hypothesis| build_row(state, ratings, viewer, hypothesis, &columns))
        .collect();
    rows.sort_by(|a, b| {
        let unrated = |row: &Row| row.cells.iter().all(|cell| cell.mean.is_none());
        unrated(a)
            .cmp(&unrated(b))
            .then(a.against.total_cmp(&b.against))
            .then(a.hypothesis.cmp(&b.hypothesis))
    });
    Matrix { columns, rows }
}

fn is_row(state: &State, hypothesis: &Hypothesis) -> bool {
    !matches!(
        rules::state_of(state, hypothesis),
        HypothesisState::Hunch | HypothesisState::Retracted
    )
}

/// Collects evidence that was rated, used in a refuter check or cited by a hypothesis.
fn collect_evidence(hypotheses: &[&Hypothesis]) -> BTreeSet<EvidenceId> {
    let mut found = BTreeSet::new();
    for hypothesis in hypotheses {
        found.extend(hypothesis.rated.keys());
        found.extend(
            hypothesis
                .refuters
                .iter()
                .flat_map(|refuter| &refuter.looks)
                .flat_map(|check| &check.evidence),
        );
        found.extend(hypothesis.cites.iter().filter_map(|cite| match cite.id {
            AnyId::EvidenceId(id) => Some(id),
            _ => None,
        }));
    }
    found
}

fn build_column(
    state: &State,
    ratings: &Ratings,
    hypotheses: &[&Hypothesis],
    id: EvidenceId,
) -> Option<Column> {
    let found = state.evidence.get(&id)?;
    let means: Vec<f64> =
        hypotheses.iter().filter_map(|hypothesis| mean(ratings, hypothesis.id, id)).collect();
    let is_retracted = state.is_retracted(id);
    let title = state
        .title(id)
        .or_else(|| supported_finding_text(state, id))
        .map_or_else(|| title_evidence(state, found), str::to_owned);
    Some(Column {
        evidence: id,
        title: one_line(&title, MAX_TITLE_CHARS),
        splits: standard_deviation(&means).filter(|_| !is_retracted),
        fallen: is_retracted,
    })
}

/// The text of the oldest unretracted finding that the evidence supports.
fn supported_finding_text(state: &State, id: EvidenceId) -> Option<&str> {
    let is_support = |cite: &Cite| cite.id == AnyId::from(id) && cite.how == CitationKind::RestsOn;
    let mut findings = state.findings.values().filter(|finding| !state.is_retracted(finding.id));
    findings
        .find(|finding| finding.cites.iter().any(is_support))
        .map(|finding| finding.text.as_str())
}

fn build_row(
    state: &State,
    ratings: &Ratings,
    viewer: &ActorId,
    hypothesis: &Hypothesis,
    columns: &[Column],
) -> Row {
    let cells: Vec<Cell> = columns
        .iter()
        .map(|column| build_cell(state, ratings, viewer, hypothesis, column.evidence))
        .collect();
    let counted =
        || cells.iter().zip(columns).filter(|(_, column)| !column.fallen).map(|(cell, _)| cell);
    Row {
        hypothesis: hypothesis.id,
        against: counted().filter_map(|cell| cell.mean).map(|mean| (-mean).max(0.0)).sum(),
        rated: count(counted().filter(|cell| cell.mine.is_some()).count()),
        cells_in_all: count(counted().count()),
        cells,
    }
}

fn build_cell(
    state: &State,
    ratings: &Ratings,
    viewer: &ActorId,
    hypothesis: &Hypothesis,
    evidence: EvidenceId,
) -> Cell {
    let visible = ratings.cell(hypothesis.id, evidence);
    let mut given: Vec<(Rating, u32)> = Vec::new();
    for rating in visible.into_iter().flat_map(|cell| cell.values()) {
        match given.iter_mut().find(|(known, _)| known == rating) {
            Some((_, count)) => *count += 1,
            None => given.push((*rating, 1)),
        }
    }
    given.sort_unstable();
    let mine = visible.and_then(|cell| cell.get(viewer)).copied();
    Cell {
        mine,
        mean: mean(ratings, hypothesis.id, evidence),
        given,
        raters: count(hypothesis.rated.get(&evidence).map_or(0, BTreeSet::len)),
        suggested: if mine.is_none() { suggest_rating(state, hypothesis, evidence) } else { None },
    }
}

/// Refuting evidence is very inconsistent; evidence from a passed check is consistent.
fn suggest_rating(state: &State, hypothesis: &Hypothesis, evidence: EvidenceId) -> Option<Rating> {
    let mut looks = hypothesis.refuters.iter().flat_map(|refuter| &refuter.looks);
    let latest = looks.rfind(|check| check.evidence.contains(&evidence))?;
    match (latest.observed, rules::evaluate_test(state, latest)) {
        (Observed::Yes, TestOutcome::Seen) => Some(Rating::VeryInconsistent),
        (Observed::No, TestOutcome::NotSeen) => Some(Rating::Consistent),
        _ => None,
    }
}

fn mean(ratings: &Ratings, hypothesis: HypothesisId, evidence: EvidenceId) -> Option<f64> {
    let values: Vec<f64> =
        ratings.cell(hypothesis, evidence)?.values().filter_map(|rating| value(*rating)).collect();
    statistics::mean(&values)
}
