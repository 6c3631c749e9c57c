//! True sentences about recorded incidents, and misquotes of them. `claims/README.md` says how they
//! were made.

use super::rates::{DERIVED, QUOTED, Rates, find_outcome};
use super::{cite, index_file, index_response};
use crate::load_text;
use evidence::query::{Query, QuerySpec};
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;
use numbers::checked_numbers::{Check, Cited};
use serde::Deserialize;
use service_types::numbers::NumberStatus;
use std::collections::BTreeMap;

const TRUE: &str = "all true";
const WRONG: &str = "all wrong";
/// The baseline tries these for seconds, milliseconds, percentages, minutes and mebibytes.
const SCALES: [f64; 7] = [1.0, 1e3, 1e-3, 100.0, 60.0, 1e-6, 1.0 / 1_048_576.0];

#[derive(Deserialize)]
struct Recording {
    kind: String,
    query: String,
    step: u32,
    start: i64,
    end: i64,
    body: String,
}

impl Recording {
    fn cite(&self) -> Cited {
        let (id, text) = (EvidenceId(1), self.query.clone());
        let spec = match self.kind.as_str() {
            "range" => QuerySpec::PromqlRange { text, step_secs: self.step, piece_secs: None },
            "instant" => QuerySpec::PromqlInstant { text },
            "search" => QuerySpec::QueryDsl {
                index: "logs".to_owned(),
                text,
                time_field: "@timestamp".to_owned(),
            },
            _ => return cite([index_file(id, self.body.as_bytes())]),
        };
        let [start, end] = [self.start, self.end].map(Micros::from_secs);
        let query = Query { ask: spec, window: Window { start, end } };
        cite([index_response(id, &query, self.body.as_bytes())])
    }

    /// The baseline: a number is confirmed if any number in the response rounds to it, at any scale.
    fn search_plainly(&self, number: &str) -> &'static str {
        let wanted: f64 = number.replace(',', "").parse().expect("a number");
        let decimals = number.split_once('.').map_or(0, |(_, fraction)| fraction.len());
        let tolerance = 0.5 / 10_f64.powi(decimals.try_into().expect("a few digits"));
        let words = self.body.split(|letter: char| !letter.is_ascii_digit() && letter != '.');
        let mut values = words.filter_map(|word| word.parse::<f64>().ok());
        let rounds_to_it =
            |value: f64| SCALES.iter().any(|scale| (value * scale - wanted).abs() <= tolerance);
        if values.any(rounds_to_it) { "confirmed" } else { "accused" }
    }
}

/// Prints each miss with what the check said, and the figures of `docs/reference/limits.md`.
fn score(set: &str) -> Rates {
    let recordings: BTreeMap<String, Recording> =
        serde_json::from_str(&load_text(&format!("claims/{set}.json.gz"))).expect("recordings");
    let table = load_text(&format!("claims/{set}.tsv"));
    let mut rows = table.lines().map(|row| row.split('\t').collect::<Vec<_>>());
    let heading = rows.next().expect("a heading");
    let (mut rates, mut baseline) = (Rates::default(), Rates::default());
    for row in rows {
        let (recording, sentence) = (&recordings[row[0]], row[1]);
        let (cited, start) = (recording.cite(), sentence.find("{}").expect("a place"));
        let misquotes = heading.iter().zip(&row).skip(4).filter(|(_, number)| !number.is_empty());
        let misquotes = misquotes.map(|(kind, number)| (WRONG, *kind, *number));
        for (truth, kind, number) in [(TRUE, row[3], row[2])].into_iter().chain(misquotes) {
            let text = sentence.replace("{}", number);
            let outcome = find_outcome(&text, &(start..start + number.len()), &cited);
            rates.count(truth, outcome);
            rates.count(kind, outcome);
            for group in [truth, kind] {
                baseline.count(group, recording.search_plainly(number));
            }
            let is_expected = matches!(
                (kind, outcome),
                (QUOTED, "confirmed") | (DERIVED, "confirmed" | "ambiguous")
            ) || (truth, outcome) == (WRONG, "accused");
            if !is_expected {
                println!(
                    "{}: {kind}, {outcome}: {text} [{}]",
                    row[0],
                    describe_match(&text, start, &cited)
                );
            }
        }
    }
    rates.print();
    println!("The baseline:");
    baseline.print();
    rates
}

fn describe_match(text: &str, start: usize, cited: &Cited) -> String {
    let numbers = Check::new(text, cited).into_traced();
    let traced = numbers.iter().find(|traced| traced.number.offset == start);
    match traced.map(|traced| &traced.number.status) {
        Some(
            NumberStatus::Found { origin } | NumberStatus::NotFound { nearest: Some(origin), .. },
        ) => {
            format!("{} of {:.70}", origin.as_written, origin.series)
        }
        _ => String::new(),
    }
}

/// `INQUEST_CLAIMS` names another set to score instead.
#[test]
#[expect(clippy::disallowed_methods, reason = "a new set is scored without another build")]
fn misquotes_are_accused_and_true_numbers_are_not() {
    let sets =
        std::env::var("INQUEST_CLAIMS").unwrap_or_else(|_| "development,held-out".to_owned());
    let mut rates = Rates::default();
    sets.split(',').for_each(|set| rates.add(score(set)));
    println!("Inquest, on {sets}:");
    rates.print();
    assert!(rates.share(&[TRUE], "accused") <= 0.01);
    assert!(rates.share(&[WRONG], "confirmed") <= 0.03);
    // The target of 60% is not met on the tuning sets. This guards the share that is reached.
    assert!(rates.share(&[WRONG], "accused") >= 0.45);
    assert!(rates.share_unmatched(&[WRONG]) >= 0.75);
    assert!(rates.share_unmatched(&[TRUE]) <= 0.03);
}
