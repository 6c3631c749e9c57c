//! Checks every operation against every kind of actor.

use crate::fixture::{
    Fixture, ask_query, by_link, open_incident, open_private_incident, person, query, record,
    report_outcome,
};
use evidence::reading::Reason;
use evidence::time::Micros;
use ledger::access::authorization::{Act, may};
use ledger::id::{
    ActionId, ActorId, ContradictionId, EvidenceId, FindingId, FollowUpId, HypothesisId,
    ParagraphId, PredictionId, QuestionId, RetractionId, StreamKey, TimelineEntryId,
};
use ledger::model::actor::{Actor, ActorKind, AuthMethod};
use ledger::model::authoring::{ReportEdit, SuggestedChange};
use ledger::model::command::{
    ActionCommand, AlertCommand, Command, EvidenceCommand, Expectation, FindingCommand, FixCommand,
    FollowUpCommand, HypothesisChange, HypothesisCommand, IncidentCommand, ItemCommand,
    NewPrediction, NewRefuter, NewStream, NewTimelineEntry, NoteCommand, PassEnd, QuestionCommand,
    ReportCommand, ReportField, ResolutionCommand, RetractionCommand, StreamCommand, TeamCommand,
    TimelineCommand, WatchCommand,
};
use ledger::model::event::{
    Amendment, Direction, Effect, IncidentState, Material, Measurement, Milestone, Observed,
    Occurred, Part, Pin, Precision, Profile, QuestionEnd, Relation, Role, Score, SourceMode,
    StatedOutcome,
};
use ledger::model::linked_runs::AnalysisRequest;
use ledger::model::refusal::RefusalKind;
use ledger::model::trap::TrapCommand;
use ledger::rules::episodes::SetAside;
use ledger::rules::steps::{Step, StepRole};
use std::collections::{BTreeMap, BTreeSet};

/// The table's columns. Lena ran E-1 and asked Q-1 in `metrics`, then gave the stream to Max. Carla
/// asked Q-2 in the unowned `war-room`.
fn actors() -> [Actor; 10] {
    [
        Actor { nature: ActorKind::System, ..person("server") },
        Actor { via: AuthMethod::Upload { stream: "metrics".into() }, ..person("max") },
        by_link("reader", Role::Reader),
        by_link("guest", Role::Investigator),
        by_link("second", Role::Coordinator),
        person("lena"),
        person("max"),
        Actor { via: AuthMethod::Account { admin: true }, ..person("ada") },
        person("carla"),
        Actor { nature: ActorKind::Agent, ..person("robot") },
    ]
}

const COLUMNS: &str = "system upload reader-link investigator-link coordinator-link account owner admin coordinator agent";

fn fixture() -> Fixture {
    let mut fixture = Fixture::empty();
    let stream = |name: &str, source: Option<&str>| NewStream {
        name: name.into(),
        source: source.map(Into::into),
        owner: None,
    };
    fixture.execute(
        &person("carla"),
        open_incident(vec![stream("Metrics", Some("prometheus")), stream("War room", None)], false),
    );
    fixture.execute(
        &person("lena"),
        Command::Team(TeamCommand::OwnStream {
            stream: "metrics".into(),
            owner: Some("lena".into()),
        }),
    );
    fixture.execute(&person("lena"), ask_query(None));
    fixture.execute(&person("lena"), ask("metrics"));
    fixture.execute(&person("carla"), ask("war-room"));
    fixture.execute(
        &person("max"),
        Command::Note(NoteCommand::WriteParagraph { text: "Here.".into() }),
    );
    fixture.execute(
        &person("lena"),
        Command::Team(TeamCommand::OwnStream {
            stream: "metrics".into(),
            owner: Some("max".into()),
        }),
    );
    let (ended, open) = (
        NewTimelineEntry { stream: Some("metrics".into()), ..new_timeline_entry() },
        Occurred { open: true, ..new_timeline_entry().occurred },
    );
    fixture.execute(
        &person("max"),
        Command::Timeline(TimelineCommand::Add {
            moments: vec![ended.clone(), NewTimelineEntry { occurred: open, ..ended }],
        }),
    );
    fixture
}

fn ask(stream: &str) -> Command {
    Command::Question(QuestionCommand::Ask {
        stream: stream.into(),
        text: "Is it full?".into(),
        window: None,
        component: None,
        metric: None,
    })
}

fn own(stream: &str, owner: &ActorId) -> Command {
    Command::Team(TeamCommand::OwnStream { stream: stream.into(), owner: Some(owner.clone()) })
}

fn add(stream: &str, material: Material) -> Command {
    Command::Evidence(EvidenceCommand::Add {
        stream: stream.into(),
        title: "Dumps".into(),
        material,
        raw: None,
        question: None,
    })
}

/// The table's rows for commands issued by `me`, with `y` or `n` for each column.
fn commands(me: &ActorId) -> Vec<(Command, &'static str)> {
    let file = || Material::File { name: "dumps.txt".into() };
    let someone = ActorId::from("someone");
    let [h1, h2] = [HypothesisId(1), HypothesisId(2)];
    let stream = |owner: Option<&ActorId>| {
        Command::Team(TeamCommand::OpenStream(NewStream {
            name: "Code".into(),
            source: None,
            owner: owner.cloned(),
        }))
    };
    let text = || "text".to_owned();
    let (q1, q2) = (QuestionId(1), QuestionId(2));
    let reason = Reason { code: text(), what: text(), detail: text(), todo: text() };
    let mut rows = vec![
        // Only people with an account; a link is limited to its own incident.
        (open_incident(Vec::new(), false), "nnnnnyyyyn"),
        (open_private_incident(Vec::new()), "nnnnnyyyyn"),
        (
            Command::Evidence(EvidenceCommand::Trap(TrapCommand::Share {
                retraction: RetractionId(1),
                shared: true,
            })),
            "nnnnnyyyyn",
        ),
        // The coordinator or an administrator.
        (
            Command::Incident(IncidentCommand::Describe {
                title: None,
                onset: None,
                description: None,
            }),
            "nnnnynnyyn",
        ),
        (
            Command::Incident(IncidentCommand::ChangeState {
                state: IncidentState::Resolved,
                why: text(),
            }),
            "nnnnynnyyn",
        ),
        (
            Command::Incident(IncidentCommand::ChangeSeverity { severity: 2, why: text() }),
            "nnnnynnyyn",
        ),
        (Command::Incident(IncidentCommand::Close { why: text() }), "nnnnynnyyn"),
        (Command::Incident(IncidentCommand::Reopen { why: text() }), "nnnnynnyyn"),
        (Command::Note(NoteCommand::StartPass { title: text() }), "nnnnynnyyn"),
        (
            Command::Note(NoteCommand::EndPass(PassEnd {
                believed: text(),
                fell: text(),
                next: text(),
            })),
            "nnnnynnyyn",
        ),
        (Command::Report(ReportCommand::SetAlias { name: text(), alias: text() }), "nnnnynnyyn"),
        (Command::Note(NoteCommand::WriteImpact { text: text() }), "nnnnynnyyn"),
        (Command::Note(NoteCommand::WriteStatus { text: text() }), "nnnnynnyyn"),
        (Command::Incident(IncidentCommand::SetUpdateDue { at: None }), "nnnnynnyyn"),
        (
            Command::Question(QuestionCommand::Reassign {
                question: q1,
                stream: "war-room".into(),
            }),
            "nnnnynnyyn",
        ),
        (
            Command::Team(TeamCommand::HandOver { to: someone.clone(), streams_to: None }),
            "nnnnynnyyn",
        ),
        (Command::Team(TeamCommand::EndSolo { streams_to: None }), "nnnnynnyyn"),
        (Command::Team(TeamCommand::StartSolo), "nnnnynnyyn"),
        (Command::Incident(IncidentCommand::SetVisibility { private: true }), "nnnnynnyyn"),
        (
            Command::Incident(IncidentCommand::SetSourceMode {
                source: text(),
                mode: SourceMode::Paused,
                why: text(),
            }),
            "nnnnynnyyn",
        ),
        (Command::Team(TeamCommand::HandOver { to: me.clone(), streams_to: None }), "nnnnynnyyn"),
        (
            Command::Team(TeamCommand::SetMember { member: someone.clone(), role: None }),
            "nnnnynnyyn",
        ),
        (Command::Incident(IncidentCommand::Resolve { summary: text(), at: None }), "nnnnynnyyn"),
        (
            Command::Incident(IncidentCommand::Edit {
                title: text(),
                onset: None,
                description: text(),
                call_link: text(),
            }),
            "nnnnynnyyn",
        ),
        (Command::Incident(IncidentCommand::SetNextStep { text: text() }), "nnnnynnyyn"),
        (Command::Incident(IncidentCommand::ShowKafkaViews { is_shown: true }), "nnnnynnyyn"),
        // Contributors make corrections, but agents cannot change the record of an action.
        (Command::Item(ItemCommand::SetTitle { item: h1.into(), title: text() }), "nnnyyyyyyy"),
        (report_outcome(ActionId(1), Some(StatedOutcome::Worse)), "nnnyyyyyyn"),
        (
            Command::Evidence(EvidenceCommand::Trap(TrapCommand::Mute {
                trap: text(),
                muted: true,
            })),
            "nnnyyyyyyn",
        ),
        (Command::Item(ItemCommand::EditText { item: h1.into(), text: text() }), "nnnyyyyyyy"),
        (
            Command::Item(ItemCommand::EditText { item: ActionId(1).into(), text: text() }),
            "nnnyyyyyyn",
        ),
        (
            Command::Evidence(EvidenceCommand::PinChart {
                pin: Pin { evidence: EvidenceId(1), view: text() },
                pinned: true,
            }),
            "nnnyyyyyyy",
        ),
        (
            Command::Retraction(RetractionCommand::Retract {
                claim: h1.into(),
                reasons: Vec::new(),
                why: text(),
                believed: text(),
            }),
            "nnnyyyyyyy",
        ),
        (
            Command::Action(ActionCommand::ChooseMetric { action: ActionId(1), effect: effect() }),
            "nnnyyyyyyy",
        ),
        // The account or link limits the role. The coordinator cannot switch roles.
        (Command::Team(TeamCommand::Join { role: Role::Reader }), "nnynnyyyny"),
        (Command::Team(TeamCommand::Join { role: Role::Investigator }), "nnnynyyyny"),
        (Command::Team(TeamCommand::Join { role: Role::Coordinator }), "nnnnynnyyn"),
        // Only the coordinator assigns streams to others; owners may hand over their own.
        (stream(None), "nnnnyyyyyy"),
        (stream(Some(me)), "nnnnyyyyyy"),
        (stream(Some(&someone)), "nnnnynnyyn"),
        (own("war-room", me), "nnnyyyyyyy"),
        (own("war-room", &someone), "nnnnynnyyn"),
        (own("metrics", &someone), "nnnnynyyyn"),
        // The stream's owner, never the coordinator.
        (ask_query(None), "nnnnnnynnn"),
        (
            Command::Evidence(EvidenceCommand::RecordUnsent {
                stream: "metrics".into(),
                source: "prometheus".into(),
                query: query("up("),
                reason,
                question: None,
            }),
            "nnnnnnynnn",
        ),
        // The coordinator cannot start a watch but can end one.
        (
            Command::Evidence(EvidenceCommand::Watch(WatchCommand::Pin {
                evidence: EvidenceId(1),
                every_secs: 60,
            })),
            "nnnnnnynnn",
        ),
        (
            Command::Evidence(EvidenceCommand::Watch(WatchCommand::End { why: text() })),
            "nnnnynnyyn",
        ),
        // The owner or the actor who started the query.
        (Command::Evidence(EvidenceCommand::CancelQuery { evidence: EvidenceId(1) }), "nnnnnyynnn"),
        // The owner, or any contributor if the stream is unowned.
        (Command::Question(QuestionCommand::See { question: q1 }), "nnnnnnynnn"),
        (Command::Question(QuestionCommand::See { question: q2 }), "nnnyyyyyyy"),
        // Any contributor, while nobody has taken it or was asked by name.
        (Command::Question(QuestionCommand::Take { question: q1 }), "nnnyyyyyyy"),
        (Command::Question(QuestionCommand::Take { question: q2 }), "nnnyyyyyyy"),
        // The owner, the author or the coordinator.
        (Command::Question(QuestionCommand::Assign { question: q1, assignee: None }), "nnnnyyyyyn"),
        (
            Command::Question(QuestionCommand::Close {
                question: q1,
                how: QuestionEnd::Unproven,
                why: text(),
            }),
            "nnnnyyyyyn",
        ),
        (
            Command::Question(QuestionCommand::Close {
                question: q2,
                how: QuestionEnd::Unproven,
                why: text(),
            }),
            "nnnnynnyyn",
        ),
        // Everyone except readers. An upload token may add files to its own stream.
        (add("metrics", file()), "nynyyyyyyy"),
        (add("war-room", file()), "nnnyyyyyyy"),
        (add("metrics", Material::Paste), "nnnyyyyyyy"),
        (ask("metrics"), "nnnyyyyyyy"),
        (
            Command::Question(QuestionCommand::Answer {
                question: q1,
                evidence: Vec::new(),
                text: text(),
            }),
            "nnnyyyyyyy",
        ),
        (record("text", Vec::new()), "nnnyyyyyyy"),
        (
            Command::Finding(FindingCommand::Complete {
                finding: FindingId(1),
                reasoning: None,
                ruled_out: None,
                could_not_check: None,
            }),
            "nnnyyyyyyy",
        ),
        (
            Command::Finding(FindingCommand::Amend {
                finding: FindingId(1),
                text: text(),
                why: Amendment::Slip,
            }),
            "nnnyyyyyyy",
        ),
        (
            Command::Retraction(RetractionCommand::Retract {
                claim: FindingId(1).into(),
                reasons: Vec::new(),
                why: text(),
                believed: text(),
            }),
            "nnnyyyyyyy",
        ),
        (
            Command::Finding(FindingCommand::Fix(FixCommand::Mend {
                finding: FindingId(1),
                by: text(),
            })),
            "nnnyyyyyyy",
        ),
        (Command::Report(ReportCommand::Write { part: Part::Summary, text: text() }), "nnnyyyyyyy"),
        (
            Command::Report(ReportCommand::Pin { id: ParagraphId(1).into(), pinned: true }),
            "nnnyyyyyyy",
        ),
        (
            Command::Item(ItemCommand::Comment { on: ParagraphId(1).into(), text: text() }),
            "nnnyyyyyyy",
        ),
        (
            Command::Report(ReportCommand::FollowUp(FollowUpCommand::Record {
                text: text(),
                answers: None,
                owner: text(),
                due: None,
                ticket: text(),
            })),
            "nnnyyyyyyy",
        ),
        (
            Command::Report(ReportCommand::FollowUp(FollowUpCommand::Assign {
                follow_up: FollowUpId(1),
                owner: text(),
                due: None,
                ticket: text(),
            })),
            "nnnyyyyyyy",
        ),
        (
            Command::Report(ReportCommand::FollowUp(FollowUpCommand::Close {
                follow_up: FollowUpId(1),
                done: true,
                why: text(),
            })),
            "nnnyyyyyyy",
        ),
        // Only people publish, sign and verify fixes.
        (
            Command::Report(ReportCommand::Publish { profile: Profile::Internal, why: text() }),
            "nnnyyyyyyn",
        ),
        (Command::Report(ReportCommand::Sign { version: 1 }), "nnnyyyyyyn"),
        (
            Command::Finding(FindingCommand::Fix(FixCommand::Check {
                finding: FindingId(1),
                holds: true,
                why: text(),
            })),
            "nnnyyyyyyn",
        ),
        // Only people reaffirm claims.
        (
            Command::Retraction(RetractionCommand::Affirm {
                claims: vec![ParagraphId(1).into()],
                why: text(),
            }),
            "nnnyyyyyyn",
        ),
        (Command::Hypothesis(HypothesisCommand::NoteHunch { text: text() }), "nnnyyyyyyy"),
        (
            Command::Hypothesis(HypothesisCommand::Propose {
                hunch: None,
                text: text(),
                refuters: Vec::new(),
            }),
            "nnnyyyyyyy",
        ),
        (
            Command::Hypothesis(HypothesisCommand::AddRefuters {
                hypothesis: h1,
                refuters: vec![NewRefuter::Ask {
                    observation: text(),
                    stream: "metrics".into(),
                    component: None,
                    window: None,
                }],
            }),
            "nnnyyyyyyy",
        ),
        (
            Command::Hypothesis(HypothesisCommand::LookFor {
                question: q1,
                observed: Observed::Yes,
                evidence: Vec::new(),
                text: text(),
            }),
            "nnnyyyyyyy",
        ),
        (
            Command::Hypothesis(HypothesisCommand::Relate {
                hypothesis: h1,
                relation: Relation::RivalOf,
                other: h2,
            }),
            "nnnyyyyyyy",
        ),
        (
            Command::Hypothesis(HypothesisCommand::ExpectAnswer {
                question: q1,
                hypothesis: h1,
                answer: text(),
            }),
            "nnnyyyyyyy",
        ),
        // Only people decide between cause and trigger.
        (
            Command::Hypothesis(HypothesisCommand::Demote { hypothesis: h1, why: text() }),
            "nnnyyyyyyn",
        ),
        (
            Command::Hypothesis(HypothesisCommand::ProposeCause {
                hypothesis: h1,
                rival: h2,
                text: text(),
            }),
            "nnnyyyyyyn",
        ),
        // Only people score the predictions of others, waive controls and explain. Agents may
        // predict and note contradictions.
        (
            Command::Hypothesis(HypothesisCommand::ScorePrediction {
                prediction: PredictionId(1),
                score: Score::Hit,
                evidence: Vec::new(),
                why: text(),
            }),
            "nnnyyyyyyn",
        ),
        (
            Command::Evidence(EvidenceCommand::ExcuseAbsence {
                evidence: EvidenceId(1),
                why: text(),
            }),
            "nnnyyyyyyn",
        ),
        (
            Command::Hypothesis(HypothesisCommand::ExplainContradiction {
                contradiction: ContradictionId(1),
                text: text(),
            }),
            "nnnyyyyyyn",
        ),
        (
            Command::Hypothesis(HypothesisCommand::SealPrediction(NewPrediction {
                stream: "metrics".into(),
                expects: Expectation { text: text(), hypothesis: None },
                concerns: None,
                about: text(),
            })),
            "nnnyyyyyyy",
        ),
        (
            Command::Hypothesis(HypothesisCommand::NoteContradiction {
                text: text(),
                sides: Vec::new(),
            }),
            "nnnyyyyyyy",
        ),
        // Any contributor proposes and measures actions, the coordinator approves, and a person
        // records them as done.
        (
            Command::Action(ActionCommand::Propose { text: text(), how: text(), effect: None }),
            "nnnyyyyyyy",
        ),
        (
            Command::Action(ActionCommand::Decide {
                action: ActionId(1),
                approve: true,
                why: text(),
            }),
            "nnnnynnyyn",
        ),
        (
            Command::Action(ActionCommand::Done {
                action: None,
                text: text(),
                by: text(),
                at: Micros(0),
                how: text(),
            }),
            "nnnyyyyyyn",
        ),
        (
            Command::Action(ActionCommand::Correct { action: ActionId(1), at: Micros(0) }),
            "nnnyyyyyyn",
        ),
        (Command::Action(ActionCommand::Confirm { action: ActionId(1) }), "nnnyyyyyyn"),
        (
            Command::Action(ActionCommand::Measure {
                action: ActionId(1),
                before: measured(),
                after: measured(),
            }),
            "nnnyyyyyyy",
        ),
        (Command::Note(NoteCommand::WriteParagraph { text: text() }), "nnnyyyyyyy"),
        (
            Command::Note(NoteCommand::ReviseParagraph {
                paragraph: ParagraphId(1),
                bases: Vec::new(),
                text: text(),
            }),
            "nnnyyyyyyy",
        ),
        (
            Command::Timeline(TimelineCommand::Correct {
                moment: TimelineEntryId(1),
                anew: Box::new(new_timeline_entry()),
            }),
            "nnnyyyyyyy",
        ),
        // M-2 is ongoing and belongs to the upload token's stream.
        (
            Command::Timeline(TimelineCommand::Correct {
                moment: TimelineEntryId(2),
                anew: Box::new(new_timeline_entry()),
            }),
            "nynyyyyyyy",
        ),
        (
            Command::Timeline(TimelineCommand::Name { milestone: Milestone::Onset, moment: None }),
            "nnnyyyyyyy",
        ),
        // An upload token may add entries to its own stream.
        (
            Command::Timeline(TimelineCommand::Add { moments: vec![new_timeline_entry()] }),
            "nnnyyyyyyy",
        ),
        (
            Command::Timeline(TimelineCommand::Add {
                moments: vec![NewTimelineEntry {
                    stream: Some("metrics".into()),
                    ..new_timeline_entry()
                }],
            }),
            "nynyyyyyyy",
        ),
    ];
    rows.extend(list_edits(me));
    rows
}

/// The rows for the optional fields, and for the roles and marks of items.
fn list_edits(me: &ActorId) -> Vec<(Command, &'static str)> {
    const COORDINATOR: &str = "nnnnynnyyn";
    const PEOPLE: &str = "nnnyyyyyyn";
    const CONTRIBUTORS: &str = "nnnyyyyyyy";
    let text = || "text".to_owned();
    let (evidence, finding, moment) = (EvidenceId(1), FindingId(1), TimelineEntryId(1));
    let hypothesis =
        |command| Command::Hypothesis(HypothesisCommand::Change(HypothesisId(1), command));

    let decline = StreamCommand::DeclineRequest { stream: "metrics".into(), member: me.clone() };
    let step = Step::new(StepRole::Cause, None, Some(finding), "");
    let request = AnalysisRequest::new("changes", BTreeMap::new());
    let prioritize = FollowUpCommand::Prioritize { follow_up: FollowUpId(1), priority: text() };
    let set_aside = AlertCommand::SetAside { rule: moment, choice: SetAside::Rule };
    let mark_onset = TimelineCommand::MarkFurtherOnset { moment, is_marked: true };
    // The rule for an action that exists also depends on its proposer and its assignee.
    let assign = ActionCommand::Assign { action: ActionId(99), assignee: None };
    vec![
        (Command::Team(TeamCommand::Stream(decline)), COORDINATOR),
        (
            Command::Team(TeamCommand::Stream(StreamCommand::Dismiss { streams: Vec::new() })),
            COORDINATOR,
        ),
        (hypothesis(HypothesisChange::Conclude { text: text() }), PEOPLE),
        (hypothesis(HypothesisChange::Merge { survivor: None }), PEOPLE),
        (
            Command::Incident(IncidentCommand::Resolution(
                ResolutionCommand::NameFixes(Vec::new()),
            )),
            PEOPLE,
        ),
        (
            Command::Incident(IncidentCommand::Resolution(ResolutionCommand::SetImpact {
                began: None,
                ended: None,
            })),
            PEOPLE,
        ),
        (Command::Alert(set_aside), PEOPLE),
        (ReportEdit::Approve { base: None }.to_command(), PEOPLE),
        (ReportField::Title.to_command(text()), PEOPLE),
        (ReportField::RootCause.to_command(text()), PEOPLE),
        (ReportField::CustomerTitle.to_command(text()), PEOPLE),
        (ReportField::CustomerText.to_command(text()), PEOPLE),
        (ReportField::Owner.to_command(text()), CONTRIBUTORS),
        (ReportField::KeyFigures.to_command(text()), CONTRIBUTORS),
        (ReportField::Resolution.to_command(text()), CONTRIBUTORS),
        (SuggestedChange::default().to_command(), CONTRIBUTORS),
        (Command::Report(ReportCommand::ChooseAppendices(Vec::new())), CONTRIBUTORS),
        (hypothesis(HypothesisChange::Support(finding)), CONTRIBUTORS),
        (hypothesis(HypothesisChange::RuleOut(finding)), CONTRIBUTORS),
        (hypothesis(HypothesisChange::Unlink(finding)), CONTRIBUTORS),
        (hypothesis(HypothesisChange::AddStep(step)), CONTRIBUTORS),
        (hypothesis(HypothesisChange::WriteSteps(Vec::new())), CONTRIBUTORS),
        (hypothesis(HypothesisChange::Reopen { why: text() }), CONTRIBUTORS),
        (hypothesis(HypothesisChange::MarkContributing { how: text() }), CONTRIBUTORS),
        (hypothesis(HypothesisChange::Supersede { successor: None }), CONTRIBUTORS),
        (hypothesis(HypothesisChange::DraftConclusion { text: text() }), CONTRIBUTORS),
        (
            Command::Question(QuestionCommand::Dispute { question: QuestionId(1), why: text() }),
            CONTRIBUTORS,
        ),
        (
            Command::Question(QuestionCommand::Withdraw { question: QuestionId(1), why: text() }),
            CONTRIBUTORS,
        ),
        (
            Command::Team(TeamCommand::Stream(StreamCommand::Request { stream: "metrics".into() })),
            CONTRIBUTORS,
        ),
        (Command::Timeline(TimelineCommand::SetType { moment, entry_type: None }), CONTRIBUTORS),
        (Command::Timeline(TimelineCommand::Merge { moment, original: None }), CONTRIBUTORS),
        (Command::Timeline(mark_onset), CONTRIBUTORS),
        (Command::Action(assign), CONTRIBUTORS),
        (Command::Report(ReportCommand::FollowUp(prioritize)), CONTRIBUTORS),
        (
            Command::Alert(AlertCommand::DismissLead { key: text(), is_dismissed: true }),
            CONTRIBUTORS,
        ),
        (
            Command::Finding(FindingCommand::MarkImpact { finding, describes_impact: true }),
            CONTRIBUTORS,
        ),
        (
            Command::Evidence(EvidenceCommand::NameAnalysis { item: finding.into(), request }),
            CONTRIBUTORS,
        ),
        (
            Command::Evidence(EvidenceCommand::ChooseProof {
                owner: finding.into(),
                view: Box::default(),
            }),
            CONTRIBUTORS,
        ),
        (Command::Evidence(EvidenceCommand::SetUnit { evidence, unit: text() }), CONTRIBUTORS),
        (
            Command::Evidence(EvidenceCommand::CorrectFile {
                evidence,
                kind: text(),
                taken_at: None,
                zone: text(),
            }),
            CONTRIBUTORS,
        ),
    ]
}

fn new_timeline_entry() -> NewTimelineEntry {
    NewTimelineEntry::at(Occurred::point(Micros(0), Precision::Minute), "It began.")
}

fn effect() -> Effect {
    let spec = query("up").ask;
    let direction = Direction::Up;
    Effect {
        stream: "metrics".into(),
        source: "prometheus".into(),
        ask: spec,
        direction,
        before_secs: 600,
        settle_secs: 0,
        after_secs: 600,
    }
}

fn measured() -> Measurement {
    let [low, median, high] = [const { String::new() }; 3];
    Measurement {
        evidence: EvidenceId(1),
        points: 0,
        low,
        median,
        high,
        median_range: None,
        series: BTreeMap::new(),
    }
}

/// The table's rows for operations other than commands.
fn other_acts(metrics: &StreamKey) -> Vec<(Act<'_>, &'static str)> {
    vec![
        (Act::ListIncidents, "nnnnnyyyyy"),
        (Act::ReadIncident, "ynyyyyyyyy"),
        (Act::OpenIncident, "nnnnnyyyyn"),
        (Act::GetHelp(metrics), "nnnnnnynnn"),
        (Act::MakeLink, "nnnnynnyyn"),
        (Act::MakeUploadToken(metrics), "nnnyyyyyyy"),
        (Act::Redact, "nnnnynnyyn"),
        (Act::SetLevel, "nnnyyyyyyn"),
        (Act::RunHouse, "nnnnnnnynn"),
    ]
}

fn check(fixture: &Fixture, actor: &Actor, act: Act<'_>, expected: char, column: &str) {
    let answer = may(&fixture.state, actor, act);
    match (expected, &answer) {
        ('y', Ok(_)) => {}
        ('n', Err(refusal)) => {
            assert_eq!(refusal.kind, RefusalKind::Forbidden, "{act:?} by {column}");
            assert!(
                !refusal.what.is_empty() && !refusal.why.is_empty() && !refusal.todo.is_empty(),
                "{act:?} by {column}"
            );
        }
        _ => panic!("{act:?} by {column}: expected {expected}, got {answer:?}"),
    }
}

#[test]
fn every_command_by_every_actor() {
    let fixture = fixture();
    for (column, (actor, name)) in actors().iter().zip(COLUMNS.split(' ')).enumerate() {
        for (command, row) in commands(&actor.id) {
            let expected = row.chars().nth(column).expect("ten columns");
            check(&fixture, actor, Act::Write(&command), expected, name);
        }
    }
}

#[test]
fn a_private_incident_refuses_every_act_of_an_outsider_as_missing() {
    let mut fixture = fixture();
    fixture.execute(
        &person("carla"),
        Command::Incident(IncidentCommand::SetVisibility { private: true }),
    );
    let metrics = StreamKey::from("metrics");
    for via in [
        AuthMethod::Account { admin: false },
        AuthMethod::Account { admin: true },
        AuthMethod::Upload { stream: metrics.clone() },
    ] {
        let outsider = Actor { via, ..person("otto") };
        let commands = commands(&outsider.id);
        let writes = commands.iter().map(|(command, _)| Act::Write(command));
        for act in writes.chain(other_acts(&metrics).into_iter().map(|(act, _)| act)) {
            let refusal = may(&fixture.state, &outsider, act).expect_err("an outsider");
            assert_eq!(refusal.to_string(), "the incident: it does not exist", "{act:?}");
        }
    }
}

#[test]
fn every_other_act_by_every_actor() {
    let fixture = fixture();
    let metrics = StreamKey::from("metrics");
    for (column, (actor, name)) in actors().iter().zip(COLUMNS.split(' ')).enumerate() {
        for (act, row) in other_acts(&metrics) {
            check(&fixture, actor, act, row.chars().nth(column).expect("ten columns"), name);
        }
    }
}

/// The names of a command's variant and of the commands nested in it.
fn name_variants(command: &Command) -> String {
    let nested: &dyn std::fmt::Debug = match command {
        Command::Report(ReportCommand::FollowUp(nested)) => nested,
        Command::Hypothesis(HypothesisCommand::Change(_, nested)) => nested,
        Command::Finding(FindingCommand::Fix(nested)) => nested,
        Command::Incident(IncidentCommand::Resolution(nested)) => nested,
        Command::Team(TeamCommand::Stream(nested)) => nested,
        Command::Evidence(EvidenceCommand::Watch(nested)) => nested,
        _ => &(),
    };
    let names =
        |text: String, count| text.split(['(', ' ', ')']).take(count).collect::<Vec<_>>().join(" ");
    format!("{} {}", names(format!("{command:?}"), 2), names(format!("{nested:?}"), 1))
}

#[test]
fn the_table_has_every_command() {
    let names = commands(&"max".into()).into_iter().map(|(command, _)| name_variants(&command));
    // The number of `Command` variants, with nested command enums expanded.
    assert_eq!(names.collect::<BTreeSet<_>>().len(), 117);
}

#[test]
fn refusal_explains_why_the_coordinator_cannot_query() {
    let mut fixture = fixture();
    fixture.execute(&person("max"), own("metrics", &"carla".into()));
    let refusal = may(&fixture.state, &person("carla"), Act::Write(&ask_query(None)))
        .expect_err("coordinates");
    assert_eq!(refusal.why, "the coordinator evaluates evidence and cannot run queries");
}

#[test]
fn solo_coordinator_may_query() {
    let mut fixture = Fixture::empty();
    let metrics =
        NewStream { name: "Metrics".into(), source: Some("prometheus".into()), owner: None };
    fixture.execute(&person("carla"), open_incident(vec![metrics], true));
    assert!(may(&fixture.state, &person("carla"), Act::Write(&ask_query(None))).is_ok());
}

#[test]
fn coordinating_admin_may_not_query() {
    let mut fixture = fixture();
    let admin = Actor { via: AuthMethod::Account { admin: true }, ..person("carla") };
    fixture.execute(&person("max"), own("metrics", &"carla".into()));
    assert!(may(&fixture.state, &admin, Act::Write(&ask_query(None))).is_err());
}

#[test]
fn account_that_joined_as_reader_cannot_write() {
    let mut fixture = fixture();
    fixture.execute(&person("lena"), Command::Team(TeamCommand::Join { role: Role::Reader }));
    let write = Command::Note(NoteCommand::WriteParagraph { text: "text".into() });
    assert!(may(&fixture.state, &person("lena"), Act::Write(&write)).is_err());
    assert!(
        may(
            &fixture.state,
            &person("lena"),
            Act::Write(&Command::Team(TeamCommand::Join { role: Role::Investigator }))
        )
        .is_ok()
    );
}

#[test]
fn unknown_stream_is_missing_rather_than_forbidden() {
    let command = Command::Team(TeamCommand::OwnStream { stream: "nowhere".into(), owner: None });
    let refusal =
        may(&fixture().state, &person("max"), Act::Write(&command)).expect_err("no such stream");
    assert_eq!(refusal.kind, RefusalKind::Missing);
}
