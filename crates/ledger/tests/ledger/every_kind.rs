//! A sample investigation that contains every event kind and folds without problems.

use evidence::query::{Query, QuerySpec, SourceKind};
use evidence::reading::{Headline, Outcome, Reason, Remark, RemarkLevel, Summary};
use evidence::time::{Micros, Window};
use ledger::id::{
    ActionId, ContradictionId, EvidenceId, FindingId, FollowUpId, HypothesisId, ParagraphId,
    PredictionId, QuestionId, RetractionId, TimelineEntryId,
};
use ledger::model::event::{
    ActionEvent, AffirmedClaim, Amendment, BlobRef, CitationKind, Cite, Direction, Effect, Event,
    EvidenceEvent, FindingEvent, HypothesisEvent, IncidentEvent, IncidentState, ItemEvent,
    Material, Measurement, Milestone, NoteEvent, Observed, Occurred, Part, Pin, Precision,
    PredictedQuery, Profile, Provenance, QueryEnd, QuestionEnd, QuestionEvent, Rating, Relation,
    Replayed, ReportEvent, RetractionEvent, RewrittenEvent, Role, Score, SourceMode, TeamEvent,
    TimelineEntryKind, TimelineEvent,
};
use ledger::model::linked_runs::{Diagnosis, RunLink};
use ledger::model::trap::{RaisedTrap, SavedTrap};
use std::collections::BTreeMap;

fn support(id: impl Into<ledger::id::AnyId>) -> Cite {
    Cite { id: id.into(), line: None, how: CitationKind::RestsOn }
}

fn query(text: &str) -> Query {
    Query {
        ask: QuerySpec::PromqlRange { text: text.into(), step_secs: 60, piece_secs: None },
        window: Window {
            start: Micros::from_secs(1_789_045_200),
            end: Micros::from_secs(1_789_056_000),
        },
    }
}

fn expected_effect() -> Effect {
    Effect {
        stream: "metrics".into(),
        source: "prometheus".into(),
        ask: query("produce").ask,
        direction: Direction::Up,
        before_secs: 600,
        settle_secs: 120,
        after_secs: 600,
    }
}

fn measured(evidence: EvidenceId, [low, median, high]: [&str; 3]) -> Measurement {
    let (low, median, high) = (low.into(), median.into(), high.into());
    Measurement {
        evidence,
        points: 2,
        low,
        median,
        high,
        median_range: None,
        series: BTreeMap::new(),
    }
}

/// `shift` offsets the IDs and varies the text; 0 gives the base investigation.
pub fn events(shift: u32) -> Vec<Event> {
    let [q1, q2] = [QuestionId(1 + shift), QuestionId(2 + shift)];
    let [e1, e2, e3] = [EvidenceId(1 + shift), EvidenceId(2 + shift), EvidenceId(3 + shift)];
    let f1 = FindingId(1 + shift);
    let n1 = ParagraphId(1 + shift);
    let [h1, h2] = [HypothesisId(1 + shift), HypothesisId(2 + shift)];
    let at = Micros::from_secs(1_789_046_280 + i64::from(shift));
    let effect = Event::Action(ActionEvent::EffectMeasured {
        action: ActionId(1 + shift),
        before: Box::new(measured(e1, ["11400", "11635", "11870"])),
        after: Box::new(measured(e3, ["33100", "33100", "36300"])),
    });
    let mut events = vec![
        Event::Incident(IncidentEvent::Opened {
            title: format!("Publisher batches fail at their time budget {shift}"),
            severity: 2,
            onset: Some(Micros::from_secs(1_788_371_160)),
            description: String::new(),
            labels: BTreeMap::from([("alertname".into(), "PublisherBatchFailures".into())]),
            solo: false,
        }),
        Event::Team(TeamEvent::MemberJoined {
            member: "carla".into(),
            role: Role::Coordinator,
            by_link: false,
        }),
        Event::Incident(IncidentEvent::Described {
            title: None,
            onset: None,
            description: Some("One data centre.".into()),
        }),
        Event::Incident(IncidentEvent::StateChanged {
            state: IncidentState::Mitigated,
            why: "failures drop 15x".into(),
        }),
        Event::Incident(IncidentEvent::SeverityChanged {
            severity: 1,
            why: "consumers 2 to 40 h behind".into(),
        }),
        Event::Team(TeamEvent::StreamOpened {
            stream: "metrics".into(),
            name: "Metrics".into(),
            source: Some("prometheus".into()),
            owner: None,
        }),
        Event::Team(TeamEvent::StreamOpened {
            stream: "broker-logs".into(),
            name: "Broker logs".into(),
            source: None,
            owner: None,
        }),
        Event::Team(TeamEvent::StreamOwned { stream: "metrics".into(), owner: Some("max".into()) }),
        Event::Team(TeamEvent::CommandHandedOver { from: "carla".into(), to: "lena".into() }),
        Event::Team(TeamEvent::SoloEnded {}),
        Event::Note(NoteEvent::PassStarted {
            pass: 1 + shift,
            title: "Where does the time go?".into(),
        }),
    ];
    for question in [q1, q2] {
        events.push(Event::Question(QuestionEvent::Asked {
            question,
            stream: "broker-logs".into(),
            text: "Was the request queue of broker A full between 13:18 and 15:49?".into(),
            window: Window::new(at, at.plus_secs(9_060)),
            component: Some("broker A".into()),
            metric: None,
            pass: 1 + shift,
        }));
    }
    events.extend([
        Event::Question(QuestionEvent::Assigned { question: q1, to: Some("max".into()) }),
        Event::Question(QuestionEvent::Reassigned { question: q1, stream: "metrics".into() }),
        Event::Question(QuestionEvent::Seen { question: q1 }),
        Event::Question(QuestionEvent::Taken { question: q1 }),
        Event::Evidence(EvidenceEvent::QueryNotSent {
            stream: "metrics".into(),
            source: "prometheus".into(),
            query: query("max by (pod ("),
            reason: Reason {
                code: "syntax".into(),
                what: "the query does not parse".into(),
                detail: String::new(),
                todo: "Close it.".into(),
            },
            question: Some(q1),
        }),
    ]);
    for (evidence, rerun_of) in [(e1, None), (e2, Some(e1))] {
        events.push(Event::Evidence(EvidenceEvent::QueryAsked {
            evidence,
            stream: "metrics".into(),
            source: "prometheus".into(),
            query: query("max by (pod) (kafka_network_requestchannel_requestqueuesize)"),
            policy: "timeout 20 s".into(),
            question: Some(q1),
            rerun_of,
            control_of: rerun_of,
        }));
    }
    events.extend([
        Event::Evidence(EvidenceEvent::QueryAnswered {
            evidence: e1,
            summary: Box::new(Summary {
                outcome: Outcome::Zero,
                reason: None,
                headline: Headline { text: "0".into(), unit: "requests".into() },
                missing: vec!["1 of 2 replicas did not answer".into()],
                truncated: Some("500 series".into()),
                remarks: vec![Remark {
                    level: RemarkLevel::Warning,
                    text: "PromQL warning: a mixed answer".into(),
                }],
                sentence: "One series of 181 points, all 0.".into(),
                series: 1,
                items: 181,
                reader: 1,
            }),
            raw: Some(BlobRef {
                body: "b1".into(),
                digest: "00ff".into(),
                size_bytes: 18_412,
                media_type: String::new(),
                cut: false,
            }),
            executed_at: at,
            took_us: 212_000,
            status: Some(200),
            source_build: Some("Prometheus 2.42.0".into()),
            replayed: Some(Replayed { recorded_at: at, source_build: "Prometheus 2.42.0".into() }),
        }),
        Event::Evidence(EvidenceEvent::QueryEnded {
            evidence: e2,
            how: QueryEnd::Cancelled,
            why: String::new(),
        }),
        Event::Evidence(EvidenceEvent::Added {
            evidence: e3,
            stream: "broker-logs".into(),
            title: "Three dumps of broker A".into(),
            material: Material::File { name: "dumps.txt".into() },
            raw: None,
            question: None,
        }),
        Event::Finding(FindingEvent::Recorded {
            finding: f1,
            stream: "metrics".into(),
            text: "The request queue of the stalled broker is fine: it reads 0 throughout.".into(),
            cites: vec![support(e1)],
            severity: Some(3),
            pass: 1 + shift,
        }),
        Event::Question(QuestionEvent::Answered {
            question: q1,
            finding: Some(f1),
            evidence: vec![e1],
            text: String::new(),
        }),
        Event::Question(QuestionEvent::Closed {
            question: q2,
            how: QuestionEnd::CouldNotLook,
            why: "outside retention".into(),
        }),
        Event::Finding(FindingEvent::Completed {
            finding: f1,
            reasoning: Some("181 of 181 samples".into()),
            ruled_out: None,
            could_not_check: Some("whether the metric sees a full queue".into()),
            cites: Vec::new(),
        }),
        Event::Finding(FindingEvent::Amended {
            finding: f1,
            old: "The request queue of the stalled broker is fine: it reads 0 throughout.".into(),
            new: "The request queue of broker A is fine: it reads 0 throughout.".into(),
            cites: vec![support(e1)],
            why: Amendment::SharperReading,
        }),
        Event::Note(NoteEvent::ParagraphWritten {
            paragraph: n1,
            pass: 1 + shift,
            text: format!("Starved from outside {f1}"),
            cites: vec![support(f1)],
        }),
        Event::Note(NoteEvent::ParagraphRevised {
            paragraph: n1,
            bases: Vec::new(),
            text: format!("Starved, says {f1}"),
            cites: vec![support(f1)],
        }),
        Event::Retraction(RetractionEvent::Retracted {
            retraction: RetractionId(1 + shift),
            claim: f1.into(),
            killed_by: vec![e3],
            why: "On combined pods this metric always reads zero.".into(),
            believed: "It is the metric of that name.".into(),
        }),
        Event::Retraction(RetractionEvent::Affirmed {
            claims: vec![AffirmedClaim {
                claim: n1.into(),
                despite: vec![RetractionId(1 + shift)],
            }],
            why: "The dumps show the same.".into(),
        }),
        Event::Hypothesis(HypothesisEvent::HunchNoted {
            hypothesis: h1,
            text: "A co-located workload's CPU bursts.".into(),
            cites: Vec::new(),
        }),
        Event::Hypothesis(HypothesisEvent::Proposed {
            hypothesis: h1,
            text: "A co-located workload's CPU bursts are the cause.".into(),
            cites: vec![support(e3)],
        }),
        Event::Hypothesis(HypothesisEvent::RefuterAdded { hypothesis: h1, question: q1 }),
        Event::Hypothesis(HypothesisEvent::RefuterLookedFor {
            question: q1,
            observed: Observed::Yes,
            evidence: vec![e3],
        }),
        Event::Hypothesis(HypothesisEvent::Proposed {
            hypothesis: h2,
            text: "The reassignment alone blocks the broker.".into(),
            cites: Vec::new(),
        }),
        Event::Hypothesis(HypothesisEvent::Related {
            hypothesis: h1,
            relation: Relation::RivalOf,
            other: h2,
        }),
        Event::Hypothesis(HypothesisEvent::EvidenceRated {
            hypothesis: h1,
            evidence: e3,
            rating: Some(Rating::VeryInconsistent),
        }),
        Event::Hypothesis(HypothesisEvent::AnswerExpected {
            question: q2,
            hypothesis: h2,
            answer: "yes".into(),
        }),
        Event::Evidence(EvidenceEvent::AbsenceExcused {
            evidence: e1,
            why: "This queue was never seen to fill.".into(),
        }),
        Event::Hypothesis(HypothesisEvent::PredictionSealed {
            prediction: PredictionId(1 + shift),
            stream: "metrics".into(),
            text: "The ranking of led partitions equals the ranking of stalls.".into(),
            hypothesis: Some(h2),
            concerns: Some(Box::new(PredictedQuery {
                source: "prometheus".into(),
                query: query("leaders"),
            })),
            about: "the next dump of broker A".into(),
            run: None,
            seal: "00ff".into(),
        }),
        Event::Hypothesis(HypothesisEvent::PredictionScored {
            prediction: PredictionId(1 + shift),
            score: Score::Hit,
            evidence: vec![e3],
            why: "A to H".into(),
        }),
        Event::Hypothesis(HypothesisEvent::ContradictionNoted {
            contradiction: ContradictionId(1 + shift),
            text: "Clients wait minutes, the broker says 54 s.".into(),
            sides: vec![e1.into(), e3.into()],
        }),
        Event::Hypothesis(HypothesisEvent::ContradictionExplained {
            contradiction: ContradictionId(1 + shift),
            text: format!("The client counts its retries, says {e3}."),
            cites: vec![support(e3)],
        }),
        Event::Action(ActionEvent::Proposed {
            action: ActionId(1 + shift),
            text: "Stop the eight replication consumers.".into(),
            command: "kubectl scale deployment replicator --replicas 0".into(),
            cites: vec![support(e3)],
        }),
        Event::Action(ActionEvent::EffectExpected {
            action: ActionId(1 + shift),
            effect: Box::new(expected_effect()),
        }),
        Event::Action(ActionEvent::Decided {
            action: ActionId(1 + shift),
            approved: true,
            why: String::new(),
        }),
        Event::Action(ActionEvent::Done {
            action: ActionId(1 + shift),
            at,
            by: "operations".into(),
            command: String::new(),
        }),
        Event::Action(ActionEvent::Confirmed { action: ActionId(1 + shift) }),
        effect.clone(),
        Event::Hypothesis(HypothesisEvent::Demoted {
            hypothesis: h1,
            why: "It sets a convoy off.".into(),
            cites: Vec::new(),
        }),
        Event::Hypothesis(HypothesisEvent::CauseProposed {
            hypothesis: h2,
            rival: h1,
            paragraph: n1,
        }),
        Event::Note(NoteEvent::ImpactWritten {
            text: "1.6 to 1.85 million failed batch executions a day.".into(),
            cites: Vec::new(),
        }),
        Event::Note(NoteEvent::StatusWritten {
            text: "The stall follows leadership.".into(),
            cites: Vec::new(),
        }),
        Event::Incident(IncidentEvent::UpdateDue { at: Some(at.plus_secs(1_800)) }),
        Event::Timeline(TimelineEvent::Added {
            moment: TimelineEntryId(1 + shift),
            occurred: Occurred {
                at,
                until: Some(at.plus_secs(9_060)),
                open: false,
                precision: Precision::Minute,
            },
            text: "Broker A blocks completely".into(),
            cites: vec![support(e3)],
            stream: Some("metrics".into()),
            kind: TimelineEntryKind::Moment,
            told: Provenance::default(),
        }),
        Event::Timeline(TimelineEvent::Corrected {
            moment: TimelineEntryId(1 + shift),
            occurred: Occurred::point(at, Precision::About),
            text: format!("Broker A blocks ({f1})."),
            cites: vec![support(f1)],
            kind: None,
            stream: None,
        }),
        Event::Timeline(TimelineEvent::MilestoneNamed {
            milestone: Milestone::Onset,
            moment: Some(TimelineEntryId(1 + shift)),
            also: false,
        }),
        Event::Note(NoteEvent::PassEnded {
            pass: 1 + shift,
            believed: format!("It follows leadership ({f1})."),
            fell: String::new(),
            next: format!("{q2} is open."),
            cites: vec![support(f1)],
        }),
        Event::Finding(FindingEvent::Fixed {
            finding: f1,
            by: "commit 4f2c".into(),
            cites: Vec::new(),
        }),
        Event::Finding(FindingEvent::FixChecked {
            finding: f1,
            holds: false,
            why: "The second caller still blocks.".into(),
            cites: Vec::new(),
        }),
        Event::Evidence(EvidenceEvent::WatchPinned { evidence: e3, every_secs: 60 }),
        Event::Evidence(EvidenceEvent::WatchRead {
            evidence: e3,
            executed_at: at,
            outcome: Outcome::Value,
            headline: Headline { text: "33100".into(), unit: "requests/s".into() },
            reason: None,
        }),
        Event::Evidence(EvidenceEvent::WatchEnded { why: "It is over.".into() }),
        Event::Report(ReportEvent::ItemPinned {
            id: TimelineEntryId(1 + shift).into(),
            pinned: true,
        }),
        Event::Report(ReportEvent::PartWritten {
            part: Part::Summary,
            text: format!("A lock convoy ({f1})."),
            cites: vec![support(f1)],
        }),
        Event::Item(ItemEvent::CommentMade { on: n1.into(), text: "Say which broker.".into() }),
        Event::Report(ReportEvent::FollowUpRecorded {
            follow_up: FollowUpId(1 + shift),
            text: format!("Bound the fetch sessions ({f1})."),
            cites: vec![support(f1)],
            answers: Some(f1.into()),
        }),
        Event::Report(ReportEvent::FollowUpAssigned {
            follow_up: FollowUpId(1 + shift),
            owner: "platform team".into(),
            due: Some(at.plus_secs(864_000)),
            ticket: "https://tickets.example.org/1".into(),
        }),
        Event::Report(ReportEvent::FollowUpClosed {
            follow_up: FollowUpId(1 + shift),
            done: true,
            why: String::new(),
        }),
        Event::Report(ReportEvent::AliasSet { name: "broker-1".into(), alias: "broker A".into() }),
        Event::Report(ReportEvent::Published {
            version: 1 + shift,
            profile: Profile::Customer,
            upto: 40,
            why: "First version.".into(),
        }),
        Event::Report(ReportEvent::Signed { version: 1 + shift }),
        Event::Report(ReportEvent::Reviewed {
            reviewer: "max".into(),
            is_approved: false,
            comment: "Say which lock.".into(),
        }),
        Event::Incident(IncidentEvent::TextRedacted {
            rewritten: vec![RewrittenEvent { seq: 2, digest: "00".repeat(32) }],
            bodies: vec!["0193".into()],
            why: "A password stood in it.".into(),
        }),
        Event::Incident(IncidentEvent::Closed { why: "rewritten producer deployed".into() }),
        Event::Incident(IncidentEvent::Reopened { why: "one more episode".into() }),
        Event::Item(ItemEvent::Titled { item: e1.into(), title: "Request queue".into() }),
        Event::Evidence(EvidenceEvent::QueryLinked { evidence: e2, link: RunLink::BaselineOf(e1) }),
        Event::Evidence(EvidenceEvent::ResultDiagnosed(Box::new(Diagnosis {
            evidence: e1,
            cause: "unknown_metric".into(),
            title: "Unknown metric".into(),
            explanation: "No series is named queue_sise.".into(),
            correction: None,
            probes: vec![e2],
        }))),
        Event::Item(ItemEvent::TextEdited {
            item: h2.into(),
            text: "Wide fetches hold a lock.".into(),
            cites: vec![support(e1)],
        }),
        Event::Evidence(EvidenceEvent::TrapSaved(SavedTrap {
            retraction: RetractionId(1 + shift),
            kind: SourceKind::Prometheus,
            pattern: "queue_size".into(),
            replacement: "queue_time".into(),
            only_if_empty: true,
            warning: "Reads 0 on combined pods.".into(),
            explanation: "Two queues share one name.".into(),
        })),
        Event::Evidence(EvidenceEvent::TrapShared {
            retraction: RetractionId(1 + shift),
            shared: true,
        }),
        Event::Evidence(EvidenceEvent::TrapRaised(RaisedTrap {
            evidence: e1,
            trap: "R-1".into(),
            warning: "Reads 0 on combined pods.".into(),
        })),
        Event::Evidence(EvidenceEvent::TrapMuted { trap: "R-1".into(), muted: true }),
        Event::Evidence(EvidenceEvent::ChartPinned {
            pin: Pin { evidence: e1, view: String::new() },
            pinned: true,
        }),
        Event::Team(TeamEvent::RoleAssigned { member: "rita".into(), role: Some(Role::Reader) }),
        Event::Team(TeamEvent::SoloStarted {}),
        Event::Incident(IncidentEvent::VisibilitySet { private: true }),
        Event::Incident(IncidentEvent::VisibilitySet { private: false }),
        Event::Incident(IncidentEvent::SourceModeSet {
            source: "prometheus".into(),
            mode: SourceMode::Stressed,
            why: "Queries time out.".into(),
        }),
        Event::Incident(IncidentEvent::StatusBackdated { at }),
        Event::Action(ActionEvent::MetricChosen {
            action: ActionId(1 + shift),
            effect: Box::new(expected_effect()),
        }),
        // Correcting the time moves both windows, so the effect is measured again.
        Event::Action(ActionEvent::Corrected {
            action: ActionId(1 + shift),
            at: at.plus_secs(-600),
        }),
        effect,
    ]);
    events
}
