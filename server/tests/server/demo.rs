//! The demo incident follows the ledger's rules and matches the incident report it is based on.

use core_services::auth::Auth;
use engine::{Engine, Parts};
use evidence::query::{Query, QuerySpec};
use evidence::reading::{Cell, Data, Outcome, Reading};
use evidence::time::{Micros, Window};
use ledger::id::{
    ActionId, AnyId, ContradictionId, EvidenceId, HypothesisId, PredictionId, Slug, StreamKey,
};
use ledger::model::actor::{Actor, ActorKind, AuthMethod, Name, Names};
use ledger::model::event::{
    CitationKind, Cite, Event, EvidenceEvent, FindingEvent, HypothesisEvent, NoteEvent,
    QuestionEnd, QuestionEvent, RetractionEvent, Score, TimelineEvent,
};
use ledger::model::state::{Answered, Evidence, EvidenceKind, Finding, Progress, Run, State};
use ledger::replay::apply::Content;
use ledger::rules::{
    Absence, HitRate, HypothesisState, Verdict, absence_of, hit_rate, state_of, verdict_of,
};
use ledger_format::{decode, verify};
use server::demo::{self, ReplayedIncident};
use service_types::records::Me;
use services::AnalysisService;
use services::caller::{Limits, Session};
use sources::clock::Clock;
use sources::{QueryOutcome, QueryRequest, Sources, parse_response};
use std::sync::{Arc, LazyLock};
use store::blobs::FileBlobStore;
use store::{DataFolder, SqliteStore};
use tokio_util::sync::CancellationToken;
use views::action::{ActionPage, action_page};

static DEMO: LazyLock<ReplayedIncident> = LazyLock::new(|| demo::build_incident().unwrap());

fn state() -> &'static State {
    &DEMO.state
}

fn events() -> impl Iterator<Item = (u64, Micros, Event)> {
    DEMO.records.iter().map(|record| match decode(record).event {
        Content::Event(event) => (record.seq, record.at, event),
        other => panic!("event {} is {other:?}", record.seq),
    })
}

/// All answered runs.
fn runs() -> impl Iterator<Item = (&'static Evidence, &'static Run, &'static Answered)> {
    state().evidence.values().filter_map(|evidence| match &evidence.what {
        EvidenceKind::Run(run) => match &run.progress {
            Progress::Answered(answered) => {
                Some((evidence.as_ref(), run.as_ref(), answered.as_ref()))
            }
            Progress::Pending | Progress::Ended { .. } => None,
        },
        EvidenceKind::Material { .. } => None,
    })
}

/// The runs whose query contains all of these fragments.
fn runs_with(fragments: &[&str]) -> Vec<(&'static Evidence, &'static Run, &'static Answered)> {
    runs()
        .filter(|(_, run, _)| {
            fragments.iter().all(|fragment| run.query.ask.text().contains(fragment))
        })
        .collect()
}

fn headline(fragments: &[&str]) -> &'static str {
    let found = runs_with(fragments);
    assert_eq!(found.len(), 1, "{fragments:?} must match exactly one query");
    &found[0].2.summary.headline.text
}

/// Parses the stored response of a run.
fn reading(evidence: &Evidence, run: &Run, answered: &Answered) -> Reading {
    let raw = answered.raw.as_ref().unwrap();
    let body = DEMO
        .bodies
        .iter()
        .find(|body| body.body == raw.body)
        .unwrap_or_else(|| panic!("{} has its body", evidence.id));
    parse_response(&run.query, answered.status.unwrap(), &body.media_type, &body.bytes, usize::MAX)
}

/// The values of the single series returned by the first matching query.
fn points(fragments: &[&str]) -> Vec<f64> {
    let found = runs_with(fragments);
    let (evidence, run, answered) = found[0];
    match reading(evidence, run, answered).data {
        Data::Series { series } if series.len() == 1 => {
            series[0].points.iter().map(|point| point.value.value()).collect()
        }
        other => panic!("{other:?}"),
    }
}

#[test]
fn the_hash_chain_verifies() {
    assert_eq!(verify(&DEMO.records).unwrap().seq, state().seq);
}

#[test]
fn every_event_folds() {
    assert_eq!(state().problems, []);
}

#[test]
fn replay_is_deterministic() {
    assert_eq!(
        demo::build_incident().unwrap().records.last().unwrap().hash,
        DEMO.records.last().unwrap().hash
    );
}

#[test]
fn it_was_recorded_on_the_two_days_of_the_investigation() {
    let days: Vec<String> = DEMO.records.iter().map(|record| record.at.day()).collect();
    assert!(days.iter().all(|day| day == "10 Sep 2026" || day == "11 Sep 2026"));
}

#[test]
fn no_claim_cites_later_evidence() {
    for (seq, at, event) in events() {
        let cites: &[Cite] = match &event {
            Event::Finding(FindingEvent::Recorded { cites, .. })
            | Event::Finding(FindingEvent::Amended { cites, .. })
            | Event::Note(NoteEvent::ParagraphWritten { cites, .. })
            | Event::Note(NoteEvent::ParagraphRevised { cites, .. })
            | Event::Note(NoteEvent::ImpactWritten { cites, .. })
            | Event::Note(NoteEvent::StatusWritten { cites, .. })
            | Event::Timeline(TimelineEvent::Added { cites, .. }) => cites,
            _ => &[],
        };
        let refuting =
            if let Event::Retraction(RetractionEvent::Retracted { killed_by: refuted_by, .. }) =
                &event
            {
                refuted_by.clone()
            } else {
                Vec::new()
            };
        let cited =
            cites.iter().filter(|cite| cite.how == CitationKind::RestsOn).filter_map(|cite| {
                match cite.id {
                    AnyId::EvidenceId(id) => Some(id),
                    _ => None,
                }
            });
        for id in cited.chain(refuting) {
            assert!(
                state().evidence[&id].executed_at().unwrap() <= at,
                "event {seq} rests on {id}"
            );
        }
    }
}

#[test]
fn no_query_window_ends_in_the_future() {
    for (evidence, run, answered) in runs() {
        assert!(
            run.query.window.end <= answered.executed_at,
            "{} was asked before its window ended",
            evidence.id
        );
    }
}

#[test]
fn no_timeline_entry_is_recorded_before_it_ends() {
    for entry in state().moments.values() {
        let recorded = entry.corrected.as_ref().unwrap_or(&entry.recorded);
        assert!(entry.occurred.until.unwrap_or(entry.occurred.at) <= recorded.at, "{}", entry.id);
    }
}

#[test]
fn ids_grow_with_time() {
    let mut last: std::collections::BTreeMap<char, u32> = std::collections::BTreeMap::new();
    for (_, _, event) in events() {
        let id: AnyId = match event {
            Event::Question(QuestionEvent::Asked { question, .. }) => question.into(),
            Event::Evidence(EvidenceEvent::QueryAsked { evidence, .. })
            | Event::Evidence(EvidenceEvent::Added { evidence, .. }) => evidence.into(),
            Event::Finding(FindingEvent::Recorded { finding, .. }) => finding.into(),
            Event::Hypothesis(HypothesisEvent::HunchNoted { hypothesis, .. })
            | Event::Hypothesis(HypothesisEvent::Proposed { hypothesis, .. }) => hypothesis.into(),
            Event::Retraction(RetractionEvent::Retracted { retraction, .. }) => retraction.into(),
            Event::Note(NoteEvent::ParagraphWritten { paragraph, .. }) => paragraph.into(),
            Event::Timeline(TimelineEvent::Added { moment: entry, .. }) => entry.into(),
            _ => continue,
        };
        let text = id.to_string();
        let number: u32 = text[2..].parse().unwrap();
        let before = last.insert(text.chars().next().unwrap(), number).unwrap_or(0);
        assert_eq!(number, before + 1, "{text}");
    }
}

#[test]
fn every_result_is_marked_as_replayed() {
    let mut fetched = runs().filter(|(_, run, _)| !run.query.ask.is_calculation());
    assert!(fetched.all(|(_, _, answered)| {
        answered.replayed.as_ref().is_some_and(|replayed| !replayed.source_build.is_empty())
    }));
}

#[test]
fn retracted_claim_lifetimes_match_the_report() {
    let mut lifetimes: Vec<i64> =
        state().retractions.values().map(|retraction| retraction.stood_us / 60_000_000).collect();
    lifetimes.sort_unstable();
    assert_eq!(lifetimes, [5, 20, 30, 40, 60, 60, 120]);
}

#[test]
fn hypothesis_states_match_the_report() {
    let status = |number| {
        let hypothesis = &state().hypotheses[&HypothesisId(number)];
        state_of(state(), hypothesis)
    };
    // The commit, the CPU bursts, a hunch, the lock of the wide fetch, the batch timer, sixteen
    // members.
    let expected = [
        HypothesisState::Refuted,
        HypothesisState::Demoted,
        HypothesisState::Hunch,
        HypothesisState::Surviving(3),
        HypothesisState::Surviving(1),
        HypothesisState::Untested,
    ];
    assert_eq!([1, 2, 3, 4, 5, 6].map(status), expected);
}

/// Adding publishers had no effect; stopping the eight consumers raised throughput 2.8 times.
#[test]
fn mitigation_effects_match_the_report() {
    let verdict = |number| verdict_of(&state().actions[&ActionId(number)]);
    assert_eq!([1, 2].map(verdict), [Some(Verdict::None), Some(Verdict::Improved)]);
    let (_, before, after) = state().actions[&ActionId(2)].measured.as_ref().unwrap();
    let ratio = after.median.parse::<f64>().unwrap() / before.median.parse::<f64>().unwrap();
    assert!((2.6..3.1).contains(&ratio), "{ratio}");
}

fn experiment() -> ActionPage {
    action_page(state(), &Names::default(), &"demo-metrics".into(), ActionId(2)).unwrap()
}

/// The report's per-minute table contradicts its summary at 17:43.
#[test]
fn the_experiment_page_shows_throughput_latency_and_the_contradiction() {
    let page = experiment();
    let minutes = |index: usize| {
        let (evidence, run, answered) =
            runs().find(|(evidence, ..)| evidence.id == page.beside[index].id).unwrap();
        let Data::Series { series } = reading(evidence, run, answered).data else {
            panic!("no series")
        };
        series[0].points.iter().map(|point| point.value.value()).collect::<Vec<f64>>()
    };
    assert_eq!(
        minutes(0),
        [
            11_870.0, 11_400.0, 12_160.0, 17_059.0, 32_600.0, 35_900.0, 36_300.0, 35_000.0,
            33_100.0, 33_100.0
        ]
    );
    assert_eq!(minutes(1), [354.0, 366.0, 368.0, 344.0, 299.0, 120.0, 71.0, 60.0, 81.0, 55.0]);
    assert_eq!(
        page.contradictions.iter().map(|row| row.id).collect::<Vec<_>>(),
        [ContradictionId(2)]
    );
}

#[test]
fn the_experiment_page_lists_the_confirmed_prediction() {
    assert_eq!(experiment().predictions, [(PredictionId(3), Score::Hit)]);
}

/// Compares the median of 17:40 and 17:41 with that of 17:46 to 17:49; the settling period ends at
/// 17:45:14. Two points are too few to estimate noise, so the verdict uses the 21 points of the
/// action's own window.
#[tokio::test(flavor = "multi_thread")]
async fn the_experiment_page_summarizes_the_changes() {
    let root = tempfile::tempdir().unwrap();
    let engine = engine(&DataFolder::create(root.path()).unwrap()).await;
    demo::prepare(&engine).await.unwrap();
    let actor = Actor {
        id: "demo-metrics".into(),
        nature: ActorKind::Person,
        via: AuthMethod::Account { admin: false },
    };
    let name = Name { name: "Metrics".into(), by_link: false, agent: false };
    let session =
        Session { me: Some(Me { actor, name }), only: None, zone: None, limits: Limits::None };
    let page = experiment();
    let mut summaries = Vec::new();
    for line in &page.beside[..2] {
        summaries.push(
            engine
                .analyses
                .describe_change(
                    &session,
                    &Slug("lock-convoy".into()),
                    line.id,
                    page.windows.unwrap(),
                )
                .await
                .unwrap(),
        );
    }
    let expected = [
        "Produce requests went from 11,635 to 34,050 (few samples: 2 before, 4 after).",
        "Produce p99 latency went from 360 ms to 65.5 ms (few samples: 2 before, 4 after).",
    ];
    assert_eq!(summaries, expected);
}

/// The broker ranking, the stack frames and the experiment were each predicted in advance.
#[test]
fn all_three_predictions_count_as_hits() {
    let predictions: Vec<_> = state().predictions.values().map(AsRef::as_ref).collect();
    assert_eq!(hit_rate(state(), predictions.iter().copied()), HitRate { hits: 3, misses: 0 });
    assert!(predictions.iter().all(|prediction| prediction.hypothesis == Some(HypothesisId(4))));
}

#[test]
fn one_contradiction_is_explained_and_one_stays_open() {
    let explained: Vec<bool> =
        state().contradictions.values().map(|one| one.explained.is_some()).collect();
    assert_eq!(explained, [true, false]);
}

/// The keyword field omits lines over 256 characters, so the control query finds nothing either.
#[test]
fn the_zero_of_the_keyword_field_had_a_control_that_failed() {
    let zeros = runs_with(&["message.keyword:*queued.max.requests*"]);
    let first = zeros[0].0;
    assert!(
        matches!(absence_of(state(), first.id), Some(Absence::ControlFailed { control }) if control == zeros[1].0.id)
    );
    assert_eq!(zeros[1].1.control_of, Some(first.id));
}

/// There are no WARN or ERROR lines on the worst days; the control finds some after two brokers
/// fail.
#[test]
fn the_absence_of_broker_warnings_is_proven() {
    let quiet = runs_with(&["level:(WARN OR ERROR)"])[0].0;
    assert!(matches!(absence_of(state(), quiet.id), Some(Absence::Proven { .. })));
}

fn claim(id: AnyId) -> &'static Finding {
    let AnyId::FindingId(id) = id else { panic!("{id} is not a finding") };
    &state().findings[&id]
}

#[test]
fn each_retraction_targets_the_reported_claim() {
    let fragments = [
        ("regressed", 60),
        ("CPU bursts", 120),
        ("second producer fleet", 40),
        ("added a month", 20),
        ("restarted", 30),
        ("request queue", 60),
        ("never logged", 5),
    ];
    for (fragment, minutes) in fragments {
        let found: Vec<i64> = state()
            .retractions
            .values()
            .filter(|retraction| claim(retraction.claim).text.contains(fragment))
            .map(|retraction| retraction.stood_us / 60_000_000)
            .collect();
        assert_eq!(found, [minutes], "{fragment}");
    }
}

#[test]
fn no_active_finding_uses_the_queue_metric_of_a_combined_pod() {
    for (evidence, run, answered) in runs_with(&["requestqueuesize"]) {
        let text = run.query.ask.text();
        let is_broker_only = text.contains("broker-[d-j]") || text.contains("broker-d");
        // The request path and the playbook read every broker, and flag a zero as inconclusive themselves.
        let is_one_of_many = text.contains("__name__=~") || state().is_playbook_check(evidence.id);
        let is_zero = answered.summary.outcome == Outcome::Zero;
        assert!(
            is_broker_only || is_one_of_many || is_zero,
            "{} reads a value on A, B or C",
            evidence.id
        );
        if is_broker_only {
            continue;
        }
        let dependents: Vec<AnyId> = state()
            .findings
            .values()
            .filter(|finding| !state().is_retracted(finding.id))
            .filter(|finding| {
                finding.cites.iter().any(|cite| cite.id == AnyId::EvidenceId(evidence.id))
            })
            .map(|finding| finding.id.into())
            .collect();
        assert_eq!(dependents, [], "an active finding depends on {}", evidence.id);
    }
}

#[test]
fn leader_counts_match_the_report() {
    let found = runs_with(&["count_values(\"broker\""]);
    let (evidence, run, answered) = found[0];
    let Data::Series { series } = reading(evidence, run, answered).data else {
        panic!("no series")
    };
    let counts: Vec<f64> = series.iter().map(|one| one.points[0].value.value()).collect();
    assert_eq!(counts, [864.0, 771.0, 756.0, 739.0, 674.0, 603.0, 258.0, 77.0]);
}

#[test]
fn the_leaders_sum_to_4742() {
    let sums: Vec<&str> = runs()
        .filter(|(_, run, _)| run.query.ask.text() == "count(kafka_topic_partition_leader)")
        .map(|(_, _, answered)| answered.summary.headline.text.as_str())
        .collect();
    assert!(sums.contains(&"4742"), "{sums:?}");
}

#[test]
fn each_group_covers_4742_partitions() {
    assert_eq!(headline(&["kafka_consumergroup_lag)", "> 300"]), "8 series, each 4742");
}

#[test]
fn the_experiment_minute_by_minute_matches_the_report() {
    let requests = points(&["requests_total{request=\"Produce\"}"]);
    assert_eq!(
        requests,
        [
            11_870.0, 11_400.0, 12_160.0, 17_059.0, 32_600.0, 35_900.0, 36_300.0, 35_000.0,
            33_100.0, 33_100.0
        ]
    );
}

#[test]
fn the_latency_minute_by_minute_matches_the_report() {
    let found = runs().find(|(_, run, _)| {
        run.query.ask.text() == "cluster:produce_totaltimems:p99_max"
            && run.query.window.end.short() == "10 Sep 17:49"
            && run.rerun_of.is_none()
    });
    let (evidence, run, answered) = found.unwrap();
    let Data::Series { series } = reading(evidence, run, answered).data else {
        panic!("no series")
    };
    let p99: Vec<f64> = series[0].points.iter().map(|point| point.value.value()).collect();
    assert_eq!(p99, [354.0, 366.0, 368.0, 344.0, 299.0, 120.0, 71.0, 60.0, 81.0, 55.0]);
}

#[test]
fn the_tail_is_22500_failures_at_exactly_240_seconds() {
    let found = runs_with(&["batch_failed", "duration_ms"]);
    let (evidence, run, answered) =
        *found.iter().find(|(_, run, _)| run.query.window.start.short() == "10 Sep 15:33").unwrap();
    let Data::Table(table) = reading(evidence, run, answered).data else { panic!("no table") };
    let numbers: Vec<f64> = table.rows[0]
        .iter()
        .filter_map(
            |cell| if let Cell::Number(number) = cell { Some(number.value()) } else { None },
        )
        .collect();
    assert_eq!(
        (table.rows.len(), numbers.contains(&240_000.0), numbers.contains(&22_500.0)),
        (1, true, true),
        "{table:?}"
    );
}

#[test]
fn all_four_outcomes_occur() {
    for outcome in [Outcome::Value, Outcome::Zero, Outcome::NoData, Outcome::CouldNotAsk] {
        assert!(runs().any(|(_, _, answered)| answered.summary.outcome == outcome), "{outcome:?}");
    }
}

#[test]
fn questions_end_in_every_way_and_some_stay_open() {
    let ends = |end| {
        state()
            .questions
            .values()
            .any(|question| question.closed.as_ref().is_some_and(|(_, how, _)| *how == end))
    };
    let open = state()
        .questions
        .values()
        .filter(|question| question.closed.is_none() && question.answers.is_empty())
        .count();
    assert!(
        ends(QuestionEnd::Answered)
            && ends(QuestionEnd::Unproven)
            && ends(QuestionEnd::CouldNotLook)
            && open >= 3,
        "{open} are open"
    );
}

#[test]
fn both_rejected_queries_are_recorded() {
    let codes: Vec<&str> = state().tries.iter().map(|kept| kept.reason.code.as_str()).collect();
    assert_eq!(codes, ["window_too_long", "syntax"]);
}

#[test]
fn there_are_six_passes() {
    assert_eq!(state().current_pass(), 6);
}

#[test]
fn the_recording_has_at_most_3_mb() {
    assert!(demo::recording_bytes() <= 3_000_000);
}

#[test]
fn every_query_of_the_stories_is_recorded() {
    let recording = demo::recording().unwrap();
    let missing: Vec<_> = demo::queries()
        .unwrap()
        .into_iter()
        .filter(|(source, query)| recording.find(source, query).is_none())
        .collect();
    assert!(missing.is_empty(), "record again with `cargo xtask lab record`: {missing:?}");
}

#[tokio::test]
async fn a_query_that_is_not_recorded_says_so_and_names_the_nearest() {
    let folder = tempfile::tempdir().unwrap();
    let sources = Sources::new(&demo::sources(), Clock::system()).unwrap();
    let end = Micros::from_secs(1_789_047_000);
    let request = QueryRequest {
        source: "prometheus-main".to_owned(),
        query: Query {
            ask: QuerySpec::PromqlInstant {
                text: "count(kafka_topic_partition_leader == 9)".to_owned(),
            },
            window: Window { start: end, end },
        },
        ledger: demo::ledger(),
        evidence: EvidenceId(1).to_string(),
        stream: StreamKey::from("metrics"),
        who: "demo-metrics".into(),
    };
    let asked = sources
        .run_query(request, &FileBlobStore::new(folder.path().to_owned()), CancellationToken::new())
        .await;
    let QueryOutcome::Answered(answer) = asked else { panic!("{asked:?}") };
    let reason = answer.summary.reason.unwrap();
    assert_eq!(
        (reason.code.as_str(), reason.detail.contains("count(kafka_topic_partition_leader == 1)")),
        ("not_recorded", true),
        "{}",
        reason.detail
    );
}

async fn engine(folder: &DataFolder) -> Engine {
    let store = SqliteStore::open(folder).await.unwrap();
    let clock = Clock::system();
    Engine::new(Parts {
        auth: Auth::new(store.people()),
        store: Arc::new(store),
        bodies: Arc::new(FileBlobStore::new(folder.blobs())),
        sources: Sources::new(&demo::sources(), clock.clone()).unwrap(),
        clock,
        build: String::new(),
        public_url: String::new(),
        demo: true,
    })
}

#[tokio::test(flavor = "multi_thread")]
async fn prepare_is_idempotent() {
    let root = tempfile::tempdir().unwrap();
    let engine = engine(&DataFolder::create(root.path()).unwrap()).await;
    demo::prepare(&engine).await.unwrap();
    demo::prepare(&engine).await.unwrap();
    let head = engine.store.head(&demo::ledger()).await.unwrap();
    assert_eq!(head.hash, DEMO.records.last().unwrap().hash);
}

#[tokio::test(flavor = "multi_thread")]
async fn every_referenced_blob_is_stored() {
    let root = tempfile::tempdir().unwrap();
    let engine = engine(&DataFolder::create(root.path()).unwrap()).await;
    demo::prepare(&engine).await.unwrap();
    for (_, _, event) in events() {
        if let Some(raw) = store::blobs::referenced_blob(&event) {
            engine.bodies.check(&demo::ledger(), raw).await.unwrap();
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn every_demo_user_can_sign_in() {
    let root = tempfile::tempdir().unwrap();
    let engine = engine(&DataFolder::create(root.path()).unwrap()).await;
    demo::prepare(&engine).await.unwrap();
    for person in demo::people() {
        engine.auth.session_for(&person.actor, engine.clock.now()).await.unwrap();
    }
}
