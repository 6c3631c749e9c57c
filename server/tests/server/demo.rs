//! The demo incident holds together: it keeps the product's own rules, and its figures are those of the account.

use api::backend::{Backend, Session};
use api::records::Me;
use engine::auth::Auth;
use engine::{Engine, Parts};
use evidence::query::{Ask, Query};
use evidence::reading::{Cell, Data, Outcome, Reading};
use evidence::time::{Micros, Window};
use ledger::actor::{Actor, ActorKind, AuthMethod, Name, Names};
use ledger::apply::Content;
use ledger::event::{CitationKind, Cite, Event, QuestionEnd, Score};
use ledger::id::{ActionId, AnyId, ContradictionId, EvidenceId, HypothesisId, PredictionId, Slug, StreamKey};
use ledger::record::{decode, verify};
use ledger::rules::{Absence, HitRate, HypothesisState, Verdict, absence_of, hit_rate, state_of, verdict_of};
use ledger::state::{Answered, Evidence, EvidenceKind, Finding, Progress, Run, State};
use ledger::view::action::{ActionPage, action_page};
use server::demo::{self, Told};
use sources::clock::Clock;
use sources::{QueryOutcome, QueryRequest, Sources, parse_response};
use std::sync::{Arc, LazyLock};
use store::blobs::FileBlobStore;
use store::{DataFolder, SqliteStore};
use tokio_util::sync::CancellationToken;

static TOLD: LazyLock<Told> = LazyLock::new(|| demo::told().unwrap());

fn state() -> &'static State {
    &TOLD.state
}

fn events() -> impl Iterator<Item = (u64, Micros, Event)> {
    TOLD.records.iter().map(|record| match decode(record).event {
        Content::Event(event) => (record.seq, record.at, event),
        other => panic!("event {} is {other:?}", record.seq),
    })
}

/// All answered runs.
fn runs() -> impl Iterator<Item = (&'static Evidence, &'static Run, &'static Answered)> {
    state().evidence.values().filter_map(|evidence| match &evidence.what {
        EvidenceKind::Run(run) => match &run.progress {
            Progress::Answered(answered) => Some((evidence.as_ref(), run.as_ref(), answered.as_ref())),
            Progress::Pending | Progress::Ended { .. } => None,
        },
        EvidenceKind::Material { .. } => None,
    })
}

/// The runs whose text holds all of these words.
fn runs_with(words: &[&str]) -> Vec<(&'static Evidence, &'static Run, &'static Answered)> {
    runs().filter(|(_, run, _)| words.iter().all(|word| run.query.ask.text().contains(word))).collect()
}

fn headline(words: &[&str]) -> &'static str {
    let found = runs_with(words);
    assert_eq!(found.len(), 1, "{words:?} are the words of one query");
    &found[0].2.summary.headline.text
}

/// What the stored bytes of a run say.
fn reading(evidence: &Evidence, run: &Run, answered: &Answered) -> Reading {
    let raw = answered.raw.as_ref().unwrap();
    let body = TOLD.bodies.iter().find(|body| body.body == raw.body).unwrap_or_else(|| panic!("{} has its body", evidence.id));
    parse_response(&run.query, answered.status.unwrap(), &body.media_type, &body.bytes, usize::MAX)
}

/// The values of the one series of the one query with these words.
fn points(words: &[&str]) -> Vec<f64> {
    let found = runs_with(words);
    let (evidence, run, answered) = found[0];
    match reading(evidence, run, answered).data {
        Data::Series { series } if series.len() == 1 => series[0].points.iter().map(|point| point.value.value()).collect(),
        other => panic!("{other:?}"),
    }
}

#[test]
fn the_chain_holds() {
    assert_eq!(verify(&TOLD.records).unwrap().seq, state().seq);
}

#[test]
fn nothing_could_not_be_folded() {
    assert_eq!(state().problems, []);
}

#[test]
fn told_twice_it_has_the_same_head() {
    assert_eq!(demo::told().unwrap().records.last().unwrap().hash, TOLD.records.last().unwrap().hash);
}

#[test]
fn it_was_recorded_on_the_two_days_of_the_investigation() {
    let days: Vec<String> = TOLD.records.iter().map(|record| record.at.day()).collect();
    assert!(days.iter().all(|day| day == "10 Sep 2026" || day == "11 Sep 2026"));
}

#[test]
fn nothing_rests_on_evidence_that_was_executed_later() {
    for (seq, at, event) in events() {
        let cites: &[Cite] = match &event {
            Event::FindingRecorded { cites, .. }
            | Event::FindingAmended { cites, .. }
            | Event::ParagraphWritten { cites, .. }
            | Event::ParagraphRevised { cites, .. }
            | Event::ImpactWritten { cites, .. }
            | Event::StandWritten { cites, .. }
            | Event::MomentAdded { cites, .. } => cites,
            _ => &[],
        };
        let killers = if let Event::ClaimRetracted { killed_by, .. } = &event { killed_by.clone() } else { Vec::new() };
        let cited = cites.iter().filter(|cite| cite.how == CitationKind::RestsOn).filter_map(|cite| match cite.id {
            AnyId::EvidenceId(id) => Some(id),
            _ => None,
        });
        for id in cited.chain(killers) {
            assert!(state().evidence[&id].executed_at().unwrap() <= at, "event {seq} rests on {id}");
        }
    }
}

#[test]
fn no_query_asks_for_what_was_still_to_come() {
    for (evidence, run, answered) in runs() {
        assert!(run.query.window.end <= answered.executed_at, "{} was asked before its window ended", evidence.id);
    }
}

#[test]
fn no_moment_is_told_before_it_is_over() {
    for moment in state().moments.values() {
        let told = moment.corrected.as_ref().unwrap_or(&moment.recorded);
        assert!(moment.occurred.until.unwrap_or(moment.occurred.at) <= told.at, "{}", moment.id);
    }
}

#[test]
fn ids_grow_with_time() {
    let mut last: std::collections::BTreeMap<char, u32> = std::collections::BTreeMap::new();
    for (_, _, event) in events() {
        let id: AnyId = match event {
            Event::QuestionAsked { question, .. } => question.into(),
            Event::QueryAsked { evidence, .. } | Event::EvidenceAdded { evidence, .. } => evidence.into(),
            Event::FindingRecorded { finding, .. } => finding.into(),
            Event::HunchNoted { hypothesis, .. } | Event::HypothesisProposed { hypothesis, .. } => hypothesis.into(),
            Event::ClaimRetracted { retraction, .. } => retraction.into(),
            Event::ParagraphWritten { paragraph, .. } => paragraph.into(),
            Event::MomentAdded { moment, .. } => moment.into(),
            _ => continue,
        };
        let text = id.to_string();
        let number: u32 = text[2..].parse().unwrap();
        let before = last.insert(text.chars().next().unwrap(), number).unwrap_or(0);
        assert_eq!(number, before + 1, "{text}");
    }
}

#[test]
fn every_answer_says_that_it_is_replayed() {
    assert!(runs().all(|(_, _, answered)| answered.replayed.as_ref().is_some_and(|replayed| !replayed.source_build.is_empty())));
}

#[test]
fn the_seven_retractions_stood_as_long_as_in_the_account() {
    let mut stood: Vec<i64> = state().retractions.values().map(|retraction| retraction.stood_us / 60_000_000).collect();
    stood.sort_unstable();
    assert_eq!(stood, [5, 20, 30, 40, 60, 60, 120]);
}

#[test]
fn the_hypotheses_stand_as_in_the_account() {
    let stands = |number| {
        let hypothesis = &state().hypotheses[&HypothesisId(number)];
        state_of(state(), hypothesis)
    };
    // The commit, the CPU bursts, a hunch, the lock of the wide fetch, the batch timer, sixteen members.
    let expected = [
        HypothesisState::Refuted,
        HypothesisState::Demoted,
        HypothesisState::Hunch,
        HypothesisState::Surviving(3),
        HypothesisState::Surviving(1),
        HypothesisState::Untested,
    ];
    assert_eq!([1, 2, 3, 4, 5, 6].map(stands), expected);
}

/// More publishers gave nothing; without the eight consumers there was 2.8 times the throughput.
#[test]
fn the_two_levers_did_what_the_account_says() {
    let verdict = |number| verdict_of(&state().actions[&ActionId(number)]);
    assert_eq!([1, 2].map(verdict), [Some(Verdict::None), Some(Verdict::Improved)]);
    let (_, before, after) = state().actions[&ActionId(2)].measured.as_ref().unwrap();
    let ratio = after.median.parse::<f64>().unwrap() / before.median.parse::<f64>().unwrap();
    assert!((2.6..3.1).contains(&ratio), "{ratio}");
}

fn experiment() -> ActionPage {
    action_page(state(), &Names::default(), &"demo-metrics".into(), ActionId(2)).unwrap()
}

/// The minute table of the account, and its own summary that contradicts it.
#[test]
fn the_page_of_the_experiment_shows_throughput_and_latency_first_and_the_two_readings_of_17_43() {
    let page = experiment();
    let minutes = |place: usize| {
        let (evidence, run, answered) = runs().find(|(evidence, ..)| evidence.id == page.beside[place].id).unwrap();
        let Data::Series { series } = reading(evidence, run, answered).data else { panic!("no series") };
        series[0].points.iter().map(|point| point.value.value()).collect::<Vec<f64>>()
    };
    assert_eq!(minutes(0), [11_870.0, 11_400.0, 12_160.0, 17_059.0, 32_600.0, 35_900.0, 36_300.0, 35_000.0, 33_100.0, 33_100.0]);
    assert_eq!(minutes(1), [354.0, 366.0, 368.0, 344.0, 299.0, 120.0, 71.0, 60.0, 81.0, 55.0]);
    assert_eq!(page.contradictions.iter().map(|row| row.id).collect::<Vec<_>>(), [ContradictionId(2)]);
}

#[test]
fn the_page_of_the_experiment_names_the_prediction_that_its_readings_confirmed() {
    assert_eq!(experiment().predictions, [(PredictionId(3), Score::Hit)]);
}

/// Medians of 17:40 and 17:41, and of 17:46 to 17:49: until 17:45:14 the action was given to settle. A point a minute leaves two before the
/// stop, which tell no noise; the verdict rests on the 21 of the action's own window.
#[tokio::test(flavor = "multi_thread")]
async fn the_page_of_the_experiment_says_how_throughput_and_latency_moved() {
    let root = tempfile::tempdir().unwrap();
    let engine = engine(&DataFolder::create(root.path()).unwrap()).await;
    demo::prepare(&engine).await.unwrap();
    let actor = Actor { id: "demo-metrics".into(), nature: ActorKind::Person, via: AuthMethod::Account { admin: false } };
    let name = Name { name: "Metrics".into(), by_link: false, agent: false };
    let session = Session { me: Some(Me { actor, name }), only: None, zone: None };
    let page = experiment();
    let mut said = Vec::new();
    for line in &page.beside[..2] {
        said.push(Backend::moved(&engine, &session, &Slug("lock-convoy".into()), line.id, page.windows.unwrap()).await.unwrap());
    }
    let expected = [
        "the median went from 11635 to 34050, +22400, 2.93 times (too few points to tell it from noise: 2 before, 4 after)",
        "the median went from 360 to 65.5, -294, -81.8 % (too few points to tell it from noise: 2 before, 4 after)",
    ];
    assert_eq!(said, expected);
}

/// The ranking, the frames in the dumps, the experiment: each was written down before anybody looked.
#[test]
fn the_three_predictions_were_hits_that_nobody_had_seen_before() {
    let predictions: Vec<_> = state().predictions.values().map(AsRef::as_ref).collect();
    assert_eq!(hit_rate(state(), predictions.iter().copied()), HitRate { hits: 3, misses: 0 });
    assert!(predictions.iter().all(|prediction| prediction.hypothesis == Some(HypothesisId(4))));
}

#[test]
fn minutes_against_seconds_are_explained_and_the_two_readings_of_17_43_stay_open() {
    let explained: Vec<bool> = state().contradictions.values().map(|one| one.explained.is_some()).collect();
    assert_eq!(explained, [true, false]);
}

/// The line longer than 256 characters: its zero had a control that failed, and the claim fell after five minutes.
#[test]
fn the_zero_of_the_keyword_field_had_a_control_that_failed() {
    let zeros = runs_with(&["message.keyword:*queued.max.requests*"]);
    let first = zeros[0].0;
    assert!(matches!(absence_of(state(), first.id), Some(Absence::ControlFailed { control }) if control == zeros[1].0.id));
    assert_eq!(zeros[1].1.control_of, Some(first.id));
}

/// No WARN or ERROR in the worst days: the same search finds them once two brokers are lost.
#[test]
fn the_silence_of_the_brokers_is_a_true_zero() {
    let quiet = runs_with(&["level:(WARN OR ERROR)"])[0].0;
    assert!(matches!(absence_of(state(), quiet.id), Some(Absence::Proven { .. })));
}

fn claim(id: AnyId) -> &'static Finding {
    let AnyId::FindingId(id) = id else { panic!("{id} is no finding") };
    &state().findings[&id]
}

#[test]
fn each_retraction_stands_for_the_claim_of_the_account() {
    let words = [
        ("regressed", 60),
        ("CPU bursts", 120),
        ("second producer fleet", 40),
        ("added a month", 20),
        ("restarted", 30),
        ("request queue", 60),
        ("never logged", 5),
    ];
    for (word, minutes) in words {
        let found: Vec<i64> = state()
            .retractions
            .values()
            .filter(|retraction| claim(retraction.claim).text.contains(word))
            .map(|retraction| retraction.stood_us / 60_000_000)
            .collect();
        assert_eq!(found, [minutes], "{word}");
    }
}

#[test]
fn no_standing_text_takes_the_queue_metric_of_a_combined_pod_for_a_value() {
    for (evidence, run, answered) in runs_with(&["requestqueuesize"]) {
        let text = run.query.ask.text();
        let is_broker_only = text.contains("broker-[d-j]") || text.contains("broker-d");
        // The queue map reads it among others, and says itself that it proves nothing there.
        let is_one_of_many = text.contains("__name__=~");
        let is_zero = answered.summary.outcome == Outcome::Zero;
        assert!(is_broker_only || is_one_of_many || is_zero, "{} reads a value on A, B or C", evidence.id);
        if is_broker_only {
            continue;
        }
        let rests: Vec<AnyId> = state()
            .findings
            .values()
            .filter(|finding| !state().fallen.contains_key(&finding.id.into()))
            .filter(|finding| finding.cites.iter().any(|cite| cite.id == AnyId::EvidenceId(evidence.id)))
            .map(|finding| finding.id.into())
            .collect();
        assert_eq!(rests, [], "a standing finding rests on {}", evidence.id);
    }
}

#[test]
fn the_leaders_are_those_of_the_account() {
    let found = runs_with(&["count_values(\"broker\""]);
    let (evidence, run, answered) = found[0];
    let Data::Series { series } = reading(evidence, run, answered).data else { panic!("no series") };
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
    assert_eq!(headline(&["kafka_consumergroup_lag)", "> 300"]), "8 series, 4742");
}

#[test]
fn the_experiment_minute_by_minute_is_that_of_the_account() {
    let requests = points(&["requests_total{request=\"Produce\"}"]);
    assert_eq!(requests, [11_870.0, 11_400.0, 12_160.0, 17_059.0, 32_600.0, 35_900.0, 36_300.0, 35_000.0, 33_100.0, 33_100.0]);
}

#[test]
fn the_latency_minute_by_minute_is_that_of_the_account() {
    let found = runs().find(|(_, run, _)| {
        run.query.ask.text() == "cluster:produce_totaltimems:p99_max"
            && run.query.window.end.short() == "10 Sep 17:49"
            && run.rerun_of.is_none()
    });
    let (evidence, run, answered) = found.unwrap();
    let Data::Series { series } = reading(evidence, run, answered).data else { panic!("no series") };
    let p99: Vec<f64> = series[0].points.iter().map(|point| point.value.value()).collect();
    assert_eq!(p99, [354.0, 366.0, 368.0, 344.0, 299.0, 120.0, 71.0, 60.0, 81.0, 55.0]);
}

#[test]
fn the_tail_is_22500_failures_at_exactly_240_seconds() {
    let found = runs_with(&["batch_failed", "duration_ms"]);
    let (evidence, run, answered) = *found.iter().find(|(_, run, _)| run.query.window.start.short() == "10 Sep 15:33").unwrap();
    let Data::Table(table) = reading(evidence, run, answered).data else { panic!("no table") };
    let numbers: Vec<f64> =
        table.rows[0].iter().filter_map(|cell| if let Cell::Number(number) = cell { Some(number.value()) } else { None }).collect();
    assert_eq!((table.rows.len(), numbers.contains(&240_000.0), numbers.contains(&22_500.0)), (1, true, true), "{table:?}");
}

#[test]
fn every_kind_of_outcome_is_there() {
    for outcome in [Outcome::Value, Outcome::Zero, Outcome::NoData, Outcome::CouldNotAsk] {
        assert!(runs().any(|(_, _, answered)| answered.summary.outcome == outcome), "{outcome:?}");
    }
}

#[test]
fn questions_end_in_every_way_and_some_stay_open() {
    let ends = |end| state().questions.values().any(|question| question.closed.as_ref().is_some_and(|(_, how, _)| *how == end));
    let open = state().questions.values().filter(|question| question.closed.is_none() && question.answers.is_empty()).count();
    assert!(ends(QuestionEnd::Answered) && ends(QuestionEnd::Unproven) && ends(QuestionEnd::CouldNotLook) && open >= 3, "{open} are open");
}

#[test]
fn both_kinds_of_refused_tries_are_kept() {
    let codes: Vec<&str> = state().tries.iter().map(|kept| kept.reason.code.as_str()).collect();
    assert_eq!(codes, ["window_too_long", "syntax"]);
}

#[test]
fn there_are_six_passes() {
    assert_eq!(state().current_pass(), 6);
}

#[test]
fn the_recording_has_at_most_5_mib() {
    assert!(demo::recording_bytes() <= 5 * 1024 * 1024);
}

#[test]
fn every_query_of_stories_and_extras_is_recorded() {
    let recording = demo::recording().unwrap();
    let missing: Vec<_> = demo::queries().unwrap().into_iter().filter(|(source, query)| recording.find(source, query).is_none()).collect();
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
            ask: Ask::PromqlInstant { text: "count(kafka_topic_partition_leader == 9)".to_owned() },
            window: Window { start: end, end },
        },
        ledger: demo::ledger(),
        evidence: EvidenceId(1).to_string(),
        stream: StreamKey::from("metrics"),
        who: "demo-metrics".into(),
    };
    let asked = sources.ask(request, &FileBlobStore::new(folder.path().to_owned()), CancellationToken::new()).await;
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
        bodies: Arc::new(FileBlobStore::new(folder.bodies())),
        sources: Sources::new(&demo::sources(), clock.clone()).unwrap(),
        clock,
        build: String::new(),
        public_url: String::new(),
        demo: true,
    })
}

#[tokio::test(flavor = "multi_thread")]
async fn the_incident_is_there_after_the_first_start_and_unchanged_after_the_second() {
    let root = tempfile::tempdir().unwrap();
    let engine = engine(&DataFolder::create(root.path()).unwrap()).await;
    demo::prepare(&engine).await.unwrap();
    demo::prepare(&engine).await.unwrap();
    let head = engine.store.head(&demo::ledger()).await.unwrap();
    assert_eq!(head.hash, TOLD.records.last().unwrap().hash);
}

#[tokio::test(flavor = "multi_thread")]
async fn every_body_that_the_incident_names_is_kept() {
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
async fn each_of_its_people_can_be_picked() {
    let root = tempfile::tempdir().unwrap();
    let engine = engine(&DataFolder::create(root.path()).unwrap()).await;
    demo::prepare(&engine).await.unwrap();
    for person in demo::people() {
        engine.auth.session_for(&person.actor, engine.clock.now()).await.unwrap();
    }
}
