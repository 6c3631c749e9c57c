//! Past states and the changes between them.

use crate::every_kind::events;
use crate::fixture::{Fixture, START, names, person, record};
use crate::folding::content;
use evidence::reading::Outcome;
use evidence::time::Micros;
use ledger::id::{AnyId, FindingId, HypothesisId};
use ledger::model::command::{Command, HypothesisCommand, NewRefuter, RetractionCommand};
use ledger::model::event::{
    Event, EvidenceEvent, HypothesisEvent, IncidentEvent, Observed, QuestionEvent,
};
use ledger::model::state::State;
use ledger::replay::apply::{Content, Entry, fold};
use ledger::replay::history::{ReplayLog, SNAPSHOT_EVERY, redaction_count, retracted_since};
use ledger::rules::HypothesisState;
use proptest::prelude::*;
use views::changes::{Changes, changes};

fn history(entries: &[Entry]) -> ReplayLog {
    let mut history = ReplayLog::default();
    assert!(entries.iter().all(|entry| history.push(entry.clone())));
    history
}

/// Generates consecutive entries with non-decreasing, often equal timestamps.
fn ledgers(longest: usize) -> impl Strategy<Value = Vec<Entry>> {
    let parts = prop::collection::vec(
        (content(), prop_oneof![3 => Just(0_i64), 2 => 1..4_i64]),
        0..longest,
    );
    parts.prop_map(|parts| {
        let mut at = START;
        let entry = |((event, gap), seq)| {
            at = Micros(at.0 + gap);
            Entry { seq, at, wall: at, actor: "max".into(), kind: String::new(), event }
        };
        parts.into_iter().zip(1..).map(entry).collect()
    })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    #[test]
    fn as_of_equals_the_fold_of_the_prefix(entries in ledgers(3 * SNAPSHOT_EVERY), times in prop::collection::vec(0.0..1.0_f64, 30)) {
        let history = history(&entries);
        let length = entries.last().map_or(0, |last| last.at.0 - START.0);
        for share in times {
            // From a microsecond before the first to one after the last.
            #[expect(clippy::cast_possible_truncation, clippy::cast_precision_loss, reason = "a few thousand microseconds")]
            let at = Micros(START.0 - 1 + (share * (length + 3) as f64) as i64);
            let prefix = entries.iter().take_while(|entry| entry.at <= at).cloned();
            prop_assert_eq!(history.as_of(at), fold(prefix), "at {} of {}", at.0 - START.0, length);
        }
    }

    #[test]
    fn steps_visit_every_recorded_time_once_in_both_directions(entries in ledgers(60)) {
        let history = history(&entries);
        let mut times: Vec<Micros> = entries.iter().map(|entry| entry.at).collect();
        times.dedup();
        let forward: Vec<Micros> = std::iter::successors(history.after(Micros(0)), |at| history.after(*at)).collect();
        let back = std::iter::successors(entries.last().map(|entry| entry.at), |at| history.before(*at));
        prop_assert_eq!(&forward, &times);
        prop_assert_eq!(back.collect::<Vec<_>>().into_iter().rev().collect::<Vec<_>>(), times);
    }

    #[test]
    fn any_two_times_can_be_compared(entries in ledgers(60), first in 0_u64..70, second in 0_u64..70) {
        let history = history(&entries);
        let (from, to) = (first.min(second), first.max(second));
        let (before, after) = (history.at_seq(from), history.at_seq(to));
        let listed = changes(&before, history.between(from, to), &after, &names(), &"max".into());
        prop_assert_eq!(listed.rows.len() + usize::try_from(listed.quiet).expect("small"), history.between(from, to).len());
        retracted_since(&before, &after);
    }
}

#[test]
fn as_of_includes_all_events_with_the_same_timestamp() {
    let mut fixture = Fixture::open();
    fixture.record_finding("The queue is fine.");
    let last = fixture.entries.last().expect("entries").at;
    let together = fixture.entries.iter().filter(|entry| entry.at == last).count();
    assert!(together > 1, "the answer and the finding share a timestamp");
    assert_eq!(history(&fixture.entries).as_of(last), fixture.state);
}

#[test]
fn out_of_sequence_entry_is_rejected() {
    let fixture = Fixture::open();
    let mut history = history(&fixture.entries);
    let [first, last] = [fixture.entries.first(), fixture.entries.last()]
        .map(|entry| entry.expect("entries").clone());
    let skipped = Entry { seq: last.seq + 2, ..last };
    assert!(!history.push(first) && !history.push(skipped));
    assert_eq!(history.at_seq(u64::MAX), fixture.state);
}

#[test]
fn counts_redactions() {
    let mut entries = Fixture::open().entries;
    assert_eq!(redaction_count(&fold(entries.clone())), 0);
    let last = entries.last().expect("an entry").clone();
    let event = Event::Incident(IncidentEvent::TextRedacted {
        rewritten: Vec::new(),
        bodies: Vec::new(),
        why: "It contained a name.".into(),
    });
    entries.push(Entry { seq: last.seq + 1, event: Content::Event(event), ..last });
    assert_eq!(redaction_count(&fold(entries)), 1);
}

fn retract(claim: FindingId, refuted_by: ledger::id::EvidenceId) -> Command {
    Command::Retraction(RetractionCommand::Retract {
        claim: claim.into(),
        reasons: vec![refuted_by.into()],
        why: "It always reads zero.".into(),
        believed: String::new(),
    })
}

/// Returns the state at `seq` and the changes after it.
fn changes_since(fixture: &Fixture, seq: u64) -> (State, Changes) {
    let history = history(&fixture.entries);
    let before = history.at_seq(seq);
    let listed =
        changes(&before, history.between(seq, u64::MAX), &fixture.state, &names(), &"carla".into());
    (before, listed)
}

fn summaries(changes: &Changes) -> Vec<(String, &str)> {
    changes
        .rows
        .iter()
        .map(|row| (row.id.map(|id| id.to_string()).unwrap_or_default(), row.did.as_str()))
        .collect()
}

#[test]
fn changes_list_a_retraction_and_its_evidence() {
    let mut fixture = Fixture::open();
    let finding = fixture.record_finding("The queue is fine.");
    let seq = fixture.state.seq;
    let refuting = fixture.run_query(Outcome::Value, "500");
    fixture.execute(&person("max"), retract(finding, refuting));
    let (before, listed) = changes_since(&fixture, seq);
    assert_eq!(
        summaries(&listed),
        [("F-1".to_owned(), "retracted"), ("E-2".to_owned(), "reads 500")]
    );
    assert_eq!(listed.rows[0].text.0, "It always reads zero.");
    assert_eq!(retracted_since(&before, &fixture.state), [AnyId::from(finding)]);
}

#[test]
fn retracted_since_ignores_newer_claims() {
    let mut fixture = Fixture::open();
    let before = fixture.state.clone();
    let finding = fixture.record_finding("The queue is fine.");
    let refuting = fixture.run_query(Outcome::Value, "500");
    fixture.execute(&person("max"), retract(finding, refuting));
    assert_eq!(retracted_since(&before, &fixture.state), []);
}

#[test]
fn changes_include_derived_hypothesis_states() {
    let mut fixture = Fixture::open();
    let refuter = NewRefuter::Ask {
        observation: "A block while the disks idle.".into(),
        stream: "metrics".into(),
        component: None,
        window: None,
    };
    fixture.execute(
        &person("carla"),
        Command::Hypothesis(HypothesisCommand::Propose {
            hunch: None,
            text: "The disks are slow.".into(),
            refuters: vec![refuter],
        }),
    );
    let seq = fixture.state.seq;
    let seen = fixture.run_query(Outcome::Value, "7");
    let question = *fixture.state.questions.last_key_value().expect("the refuter is asked").0;
    fixture.execute(
        &person("max"),
        Command::Hypothesis(HypothesisCommand::LookFor {
            question,
            observed: Observed::Yes,
            evidence: vec![seen],
            text: "It was there.".into(),
        }),
    );
    let (_, listed) = changes_since(&fixture, seq);
    let moved: Vec<_> = listed.moved.iter().map(|one| (one.id, one.before, one.after)).collect();
    assert_eq!(
        moved,
        [(HypothesisId(1), Some(HypothesisState::Untested), HypothesisState::Refuted)]
    );
}

#[test]
fn every_kind_is_listed_or_deliberately_hidden() {
    let entries: Vec<Entry> = events(0)
        .into_iter()
        .zip(1..)
        .map(|(event, seq)| Entry {
            seq,
            at: START,
            wall: START,
            actor: "max".into(),
            kind: String::new(),
            event: Content::Event(event),
        })
        .collect();
    let listed =
        changes(&State::default(), &entries, &fold(entries.clone()), &names(), &"max".into());
    let quiet = entries.iter().filter(|entry| {
        matches!(
            entry.event,
            Content::Event(
                Event::Question(QuestionEvent::Seen { .. })
                    | Event::Hypothesis(HypothesisEvent::EvidenceRated { .. })
                    | Event::Evidence(EvidenceEvent::QueryAsked { .. })
                    | Event::Evidence(EvidenceEvent::QueryLinked { .. })
                    | Event::Evidence(EvidenceEvent::WatchRead { .. })
            )
        )
    });
    assert_eq!(usize::try_from(listed.quiet).expect("small"), quiet.count());
}

#[test]
fn a_long_list_keeps_the_newest_and_counts_the_rest() {
    let mut fixture = Fixture::open();
    let seq = fixture.state.seq;
    let evidence = fixture.run_query(Outcome::Value, "1");
    for number in 0..210 {
        fixture.execute(&person("max"), record(&format!("Number {number}."), vec![evidence]));
    }
    let (_, listed) = changes_since(&fixture, seq);
    assert_eq!(
        (listed.rows.len(), listed.left_out, listed.rows[0].text.0.as_str()),
        (200, 11, "Number 209.")
    );
}

#[test]
fn truncation_keeps_retractions() {
    let mut fixture = Fixture::open();
    let seq = fixture.state.seq;
    let evidence = fixture.run_query(Outcome::Value, "1");
    fixture.execute(&person("max"), record("It was the neighbour.", vec![evidence]));
    let refuting = fixture.run_query(Outcome::Value, "2");
    let retraction = Command::Retraction(RetractionCommand::Retract {
        claim: FindingId(1).into(),
        reasons: vec![refuting.into()],
        why: "It was not.".into(),
        believed: String::new(),
    });
    fixture.execute(&person("max"), retraction);
    for number in 0..210 {
        fixture.execute(&person("max"), record(&format!("Number {number}."), vec![evidence]));
    }
    let (_, listed) = changes_since(&fixture, seq);
    let oldest = listed.rows.last().expect("rows");
    assert_eq!(
        (listed.rows.len(), oldest.id, oldest.did.as_str()),
        (201, Some(FindingId(1).into()), "retracted")
    );
}
