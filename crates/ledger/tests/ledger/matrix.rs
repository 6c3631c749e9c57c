//! The arithmetic of the matrix, against an independent computation.

use crate::fixture::{Fixture, person};
use evidence::time::Micros;
use ledger::id::{ActorId, EvidenceId, HypothesisId, QuestionId, RetractionId};
use ledger::model::command::{Command, HypothesisCommand, NewRefuter};
use ledger::model::event::{
    Event, EvidenceEvent, HypothesisEvent, Material, Observed, Rating, RetractionEvent,
};
use ledger::model::state::State;
use ledger::replay::apply::{Content, Entry, fold};
use ledger::replay::ratings::{Ratings, without_rating};
use proptest::prelude::*;
use std::collections::BTreeMap;
use views::matrix::{Matrix, Row, matrix};

const ROWS: u32 = 5;
const COLUMNS: u32 = 6;
const RATINGS: [Rating; 6] = [
    Rating::VeryInconsistent,
    Rating::Inconsistent,
    Rating::Neutral,
    Rating::Consistent,
    Rating::VeryConsistent,
    Rating::NotApplicable,
];

/// Row, column, rater and index into `RATINGS`.
type Given = Vec<(u32, u32, u32, usize)>;

fn rated(given: &Given, retracted: &[u32]) -> (State, Ratings) {
    let evidence = (1..=COLUMNS).map(|number| {
        let evidence = EvidenceId(number);
        (
            "max".to_owned(),
            Event::Evidence(EvidenceEvent::Added {
                evidence,
                stream: "metrics".into(),
                title: String::new(),
                material: Material::Paste,
                raw: None,
                question: None,
            }),
        )
    });
    let proposed = (1..=ROWS).map(|number| {
        (
            "max".to_owned(),
            Event::Hypothesis(HypothesisEvent::Proposed {
                hypothesis: HypothesisId(number),
                text: String::new(),
                cites: Vec::new(),
            }),
        )
    });
    let given = given.iter().map(|(row, column, who, rating)| {
        let event = Event::Hypothesis(HypothesisEvent::EvidenceRated {
            hypothesis: HypothesisId(*row),
            evidence: EvidenceId(*column),
            rating: Some(RATINGS[*rating]),
        });
        (format!("p{who}"), event)
    });
    let retractions = retracted.iter().zip(1..).map(|(column, retraction)| {
        let claim = EvidenceId(*column).into();
        (
            "max".to_owned(),
            Event::Retraction(RetractionEvent::Retracted {
                retraction: RetractionId(retraction),
                claim,
                killed_by: Vec::new(),
                why: String::new(),
                believed: String::new(),
            }),
        )
    });
    let all = evidence.chain(proposed).chain(given).chain(retractions);
    let entries: Vec<Entry> = all
        .zip(1..)
        .map(|((actor, event), seq)| Entry {
            seq,
            at: Micros(0),
            wall: Micros(0),
            actor: ActorId(actor),
            kind: String::new(),
            event: Content::Event(event),
        })
        .collect();
    let mut ratings = Ratings::default();
    entries.iter().for_each(|entry| ratings.add(entry));
    (fold(entries), ratings)
}

/// The mean rating of each cell visible to `p0`, who sees only the cells they rated.
fn means(given: &Given) -> BTreeMap<(u32, u32), Option<f64>> {
    let mut latest: BTreeMap<(u32, u32), BTreeMap<u32, usize>> = BTreeMap::new();
    for (row, column, who, rating) in given {
        latest.entry((*row, *column)).or_default().insert(*who, *rating);
    }
    let seen = latest.into_iter().filter(|(_, cell)| cell.contains_key(&0));
    seen.map(|(place, cell)| {
        let values: Vec<f64> = cell
            .values()
            .filter(|rating| **rating < 5)
            .map(|rating| *rating as f64 - 2.0)
            .collect();
        (place, (!values.is_empty()).then(|| values.iter().sum::<f64>() / values.len() as f64))
    })
    .collect()
}

fn given() -> impl Strategy<Value = Given> {
    prop::collection::vec((1..=ROWS, 1..=COLUMNS, 0..3_u32, 0..RATINGS.len()), 0..90)
}

fn visible_matrix(state: &State, ratings: &Ratings) -> Matrix {
    let who = ActorId::from("p0");
    matrix(state, &ratings.visible_to(&who), &who)
}

proptest! {
    #[test]
    fn the_inconsistency_score_sums_negative_means(given in given(), retracted in prop::collection::btree_set(1..=COLUMNS, 0..2)) {
        let retracted: Vec<u32> = retracted.into_iter().collect();
        let (state, ratings) = rated(&given, &retracted);
        let means = means(&given);
        for row in visible_matrix(&state, &ratings).rows {
            let expected: f64 = (1..=COLUMNS)
                .filter(|column| !retracted.contains(column))
                .filter_map(|column| means.get(&(row.hypothesis.0, column)).copied().flatten())
                .filter(|mean| *mean < 0.0)
                .map(|mean| -mean)
                .sum();
            prop_assert!((row.against - expected).abs() < 1e-9, "{}: {} is not {expected}", row.hypothesis, row.against);
        }
    }

    #[test]
    fn diagnostic_value_is_the_standard_deviation_of_the_means(given in given()) {
        let (state, ratings) = rated(&given, &[]);
        let means = means(&given);
        for column in visible_matrix(&state, &ratings).columns {
            let values: Vec<f64> = (1..=ROWS).filter_map(|row| means.get(&(row, column.evidence.0)).copied().flatten()).collect();
            // The mean of the squares less the square of the mean.
            let n = values.len() as f64;
            let variance = values.iter().map(|value| value * value).sum::<f64>() / n - (values.iter().sum::<f64>() / n).powi(2);
            match column.splits {
                None => prop_assert!(values.len() < 2),
                Some(splits) => prop_assert!((splits - (variance.max(0.0) * n / (n - 1.0)).sqrt()).abs() < 1e-6, "{}: {splits}", column.evidence),
            }
        }
    }

    #[test]
    fn rows_sort_by_inconsistency_and_columns_by_diagnostic_value(given in given()) {
        let (state, ratings) = rated(&given, &[1]);
        let seen = visible_matrix(&state, &ratings);
        // Unrated hypotheses come last.
        let order = seen.rows.iter().map(|row| (row.cells.iter().all(|cell| cell.mean.is_none()), row.against));
        prop_assert!(order.is_sorted());
        let deviations: Vec<_> = seen.columns.iter().filter(|column| !column.fallen).map(|column| column.splits.unwrap_or(-1.0)).collect();
        prop_assert!(deviations.is_sorted_by(|a, b| a >= b));
        prop_assert!(seen.columns.iter().skip_while(|column| !column.fallen).all(|column| column.fallen));
    }

    #[test]
    fn ratings_are_visible_only_in_cells_the_viewer_rated(given in given()) {
        let (state, ratings) = rated(&given, &[]);
        let mine: Vec<(u32, u32)> = given.iter().filter(|(.., who, _)| *who == 0).map(|(row, column, ..)| (*row, *column)).collect();
        let seen = visible_matrix(&state, &ratings);
        for row in &seen.rows {
            for (cell, column) in row.cells.iter().zip(&seen.columns) {
                let is_mine = mine.contains(&(row.hypothesis.0, column.evidence.0));
                prop_assert_eq!((cell.mine.is_some(), cell.given.is_empty()), (is_mine, !is_mine));
            }
        }
    }
}

fn first_row(seen: &Matrix) -> &Row {
    seen.rows.iter().find(|row| row.hypothesis == HypothesisId(1)).expect("a row")
}

#[test]
fn the_mean_includes_neutral_and_excludes_not_applicable() {
    let (state, ratings) =
        rated(&vec![(1, 1, 0, 0), (1, 1, 1, 5), (1, 2, 0, 0), (1, 2, 1, 2)], &[]);
    let seen = visible_matrix(&state, &ratings);
    let means: BTreeMap<u32, Option<f64>> = seen
        .columns
        .iter()
        .zip(&first_row(&seen).cells)
        .map(|(column, cell)| (column.evidence.0, cell.mean))
        .collect();
    assert_eq!(means, BTreeMap::from([(1, Some(-2.0)), (2, Some(-1.0))]));
}

#[test]
fn retracted_evidence_is_excluded_from_scores() {
    let (state, ratings) = rated(&vec![(1, 1, 0, 0), (2, 1, 0, 4)], &[1]);
    let seen = visible_matrix(&state, &ratings);
    assert_eq!(
        (seen.rows[0].against, seen.columns[0].splits, seen.columns[0].fallen),
        (0.0, None, true)
    );
}

#[test]
fn ratings_on_both_sides_of_neutral_are_a_dispute() {
    let (state, ratings) =
        rated(&vec![(1, 1, 0, 1), (1, 1, 1, 3), (1, 2, 0, 3), (1, 2, 1, 4)], &[]);
    let seen = visible_matrix(&state, &ratings);
    let disputed: BTreeMap<u32, bool> = seen
        .columns
        .iter()
        .zip(&first_row(&seen).cells)
        .map(|(column, cell)| (column.evidence.0, cell.is_disputed()))
        .collect();
    assert_eq!(disputed, BTreeMap::from([(1, true), (2, false)]));
}

#[test]
fn a_rating_is_withheld_on_the_wire() {
    let event = |rating| {
        Content::Event(Event::Hypothesis(HypothesisEvent::EvidenceRated {
            hypothesis: HypothesisId(1),
            evidence: EvidenceId(1),
            rating,
        }))
    };
    let entry = |event| Entry {
        seq: 1,
        at: Micros(0),
        wall: Micros(0),
        actor: "max".into(),
        kind: String::new(),
        event,
    };
    assert_eq!(without_rating(entry(event(Some(Rating::Neutral)))), entry(event(None)));
}

#[test]
fn a_refuter_check_suggests_a_rating() {
    let mut fixture = Fixture::open();
    let refuters = vec![NewRefuter::Ask {
        observation: "A block without pressure.".into(),
        stream: "metrics".into(),
        component: None,
        window: None,
    }];
    fixture.execute(
        &person("carla"),
        Command::Hypothesis(HypothesisCommand::Propose {
            hunch: None,
            text: "It is the CPU.".into(),
            refuters,
        }),
    );
    let evidence = fixture.run_query(evidence::reading::Outcome::Value, "0.2");
    fixture.execute(
        &person("max"),
        Command::Hypothesis(HypothesisCommand::LookFor {
            question: QuestionId(1),
            observed: Observed::Yes,
            evidence: vec![evidence],
            text: String::new(),
        }),
    );
    let cell =
        matrix(&fixture.state, &Ratings::default(), &"carla".into()).rows[0].cells[0].clone();
    assert_eq!((cell.mine, cell.suggested), (None, Some(Rating::VeryInconsistent)));
}
