//! Actions and timeline entries.

use super::numbers::{CheckedReceipt, check_item};
use crate::context::{Context, Receipt};
use crate::operation::{Access, Operation, Route};
use crate::operations::results::{TimeRange, deserialize_evidence};
use crate::problem::{Problem, ProblemCode};
use crate::streams::StreamClue;
use evidence::time::{Micros, Window};
use ledger::id::{ActionId, ActorId, AnyId, EvidenceId, HypothesisId};
use ledger::model::command::{
    ActionCommand, Command, CommandResult, ItemCommand, NewTimelineEntry, TimelineCommand,
};
use ledger::model::event::{
    self, Effect, Measurement, Milestone, Occurred, Precision, Role, TimelineEntryKind,
};
use ledger::model::state::{Action, State};
use ledger::rules::action_status::{ActionStatus, judge_action};
use ledger::rules::assessment::{Assessment, Judgement};
use ledger::rules::episodes::Doubt;
use ledger::rules::{MeasurementStage, likely_duplicate, measured_windows, measurement_stage};
use serde::{Deserialize, Serialize};
use service_types::records::EffectForm;
use services::AnalysisService;
use services::actions::{MeasurementSteps, cite_hypothesis};
use services::batch::Batch;
use sources::Source;
use std::collections::BTreeSet;
use utoipa::ToSchema;

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new(
            "propose_action",
            Route::Post("/actions"),
            Access::Contribute,
            propose_action,
        )
        .describe(
            "Propose a change to production, or a manual step such as taking a thread dump. \
                 A person decides, acts and records it.",
        ),
        Operation::new(
            "measure_action",
            Route::Post("/actions/{id}/measurement"),
            Access::Contribute,
            measure_action,
        )
        .describe(
            "Query a completed action's metric before and after it. Until the window after it \
                 has ended, the result is an early reading. The action's `effect` holds it.",
        )
        .rest_only(),
        Operation::new(
            "add_timeline_entry",
            Route::Post("/timeline"),
            Access::Contribute,
            add_timeline_entry,
        )
        .describe("Put an event on the timeline, at its time in the system."),
    ]
}

#[derive(Deserialize, ToSchema)]
struct ProposeAction {
    /// What to do and why, citing findings or hypotheses by ID.
    text: String,
    /// The action in up to ten words.
    title: Option<String>,
    /// What it acts on, such as H-1.
    #[schema(value_type = Option<String>)]
    hypothesis: Option<HypothesisId>,
    /// The exact command or config change.
    #[serde(default)]
    command: String,
    expected_effect: Option<ExpectedEffect>,
    /// Who should do it once approved.
    assignee: Option<String>,
    /// People only: when it was done. Measures `expected_effect`.
    done_at: Option<String>,
}

/// A metric to compare for up to ten minutes before and after the action.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct ExpectedEffect {
    /// PromQL.
    query: String,
    direction: Direction,
    /// A Prometheus stream. Default: your stream.
    stream: Option<String>,
}

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum Direction {
    Up,
    Down,
}

async fn propose_action(context: Context, input: ProposeAction) -> Result<CheckedReceipt, Problem> {
    let saved = save_action(&context, input).await?;
    let numbers = match saved.ids.first() {
        Some(id) => check_item(&context, *id).await,
        None => None,
    };
    Ok(CheckedReceipt::new(saved.into(), numbers))
}

async fn save_action(context: &Context, input: ProposeAction) -> Result<CommandResult, Problem> {
    let effect = match input.expected_effect {
        Some(expected) => Some(parse_effect(context, expected).await?),
        None => None,
    };
    let text = cite_hypothesis(input.text, input.hypothesis);
    let assignee = input.assignee.map(|name| find_assignee(context, &name)).transpose()?;
    let title = input.title;
    let set_fields = move |item: AnyId| {
        let AnyId::ActionId(action) = item else { return Vec::new() };
        let name = title.clone().map(|title| Command::Item(ItemCommand::SetTitle { item, title }));
        let assign = assignee.clone().map(|assignee| ActionCommand::Assign { action, assignee });
        name.into_iter().chain(assign.map(Command::Action)).collect()
    };
    let how = input.command;
    let Some(at) = context.parse_time("done_at", input.done_at.as_deref())? else {
        let proposal = ActionCommand::Propose { text, how, effect };
        return context.execute(Batch::creating(Command::Action(proposal), set_fields)).await;
    };
    let done = ActionCommand::Done { action: None, text, by: String::new(), at, how };
    let mut saved = context.execute(Batch::creating(Command::Action(done), set_fields)).await?;
    if let Some(AnyId::ActionId(action)) = saved.ids.first().copied() {
        let steps = MeasurementSteps::new(
            &context.engine().services,
            context.session(),
            &context.slug,
            &context.command_id,
        );
        if effect.is_some() {
            steps.measure(action, effect, &mut saved).await;
        }
        steps.update_neighbours(action, at, &mut saved).await;
    }
    Ok(saved)
}

/// The ID of the member with this name or ID. An empty name stands for nobody.
pub(super) fn find_assignee(context: &Context, name: &str) -> Result<Option<ActorId>, Problem> {
    let name = name.trim();
    if name.is_empty() {
        return Ok(None);
    }
    // The caller becomes a member with their first write.
    let mut members: BTreeSet<&ActorId> = BTreeSet::from([&context.actor()?.id]);
    let writers = context.state.members.iter().filter(|(_, member)| member.role != Role::Reader);
    members.extend(writers.map(|(id, _)| id));
    members.retain(|id| !context.is_agent(id));
    let wanted = name.to_lowercase();
    let is_named = |id: &ActorId| id.0 == name || context.display_name(id).to_lowercase() == wanted;
    let matches: Vec<&ActorId> = members.iter().copied().filter(|id| is_named(id)).collect();
    let (detail, choices): (String, Vec<String>) = match matches.as_slice() {
        [person] => return Ok(Some((*person).clone())),
        [] => (
            format!("\"{name}\" is not a person who contributes to this incident"),
            members.iter().map(|id| context.display_name(id)).collect(),
        ),
        several => (
            format!("several members are named \"{name}\""),
            several.iter().map(|id| id.0.clone()).collect(),
        ),
    };
    let hint = if choices.is_empty() {
        "Leave `assignee` out.".to_owned()
    } else {
        format!("Set `assignee` to one of: {}.", choices.join(", "))
    };
    Err(Problem::new(ProblemCode::InvalidInput, detail, hint))
}

#[derive(Deserialize, ToSchema)]
struct MeasureAction {
    /// The action's ID.
    #[schema(value_type = String)]
    id: ActionId,
}

async fn measure_action(context: Context, input: MeasureAction) -> Result<Receipt, Problem> {
    let (engine, session, id) = (context.engine(), context.session(), context.command_id.clone());
    Ok(engine.analyses.measure_action(session, &context.slug, id, input.id).await?.into())
}

/// What a completed action did.
#[derive(Serialize, ToSchema)]
pub(crate) struct ActionEffect {
    /// `improved`, `no_effect`, `worse`, `mixed`, `inconclusive` or `not_measured`.
    outcome: &'static str,
    /// `measured`, `early_reading`, `outdated` or `reported`.
    basis: Option<&'static str>,
    /// The name of the verdict, with its caveats and what the alert rules did.
    pub(super) summary: String,
    change: Option<String>,
    before: Option<MeasuredWindow>,
    after: Option<MeasuredWindow>,
    verdict: Option<DetailedVerdict>,
}

/// The outcome in more detail. An outcome that was reported or is outdated has none.
#[derive(Serialize, ToSchema)]
struct DetailedVerdict {
    /// `recovered`, `recovered_briefly`, `improved`, `still_failing`, `no_effect`, `worse`, `mixed`,
    /// `already_recovering`, `usual_pause`, `too_early`, `cut_short`, `past_normal`, `no_data`,
    /// `lost_traffic` or `inconclusive`.
    #[schema(value_type = String)]
    kind: Judgement,
    /// The mean just before the action.
    before: Option<f64>,
    /// The mean since the recovery, or else at the end of the data.
    after: Option<f64>,
    /// The level before the incident.
    normal: Option<f64>,
    threshold: Option<f64>,
    recovered_at: Option<String>,
    failed_again_at: Option<String>,
    /// Until this time, the recovery may be just another pause of a recurring fault.
    unproven_until: Option<String>,
    data_ended_at: Option<String>,
    /// The name of the alert rule whose metric was measured.
    rule: Option<String>,
    /// What the rules did, such as `DiskFull still fires`.
    details: Vec<String>,
    /// Set if the alert cleared without its metric. It has the values of a rule's `doubt`, or
    /// `kafka_failed_longer` once such a fault has ended.
    #[schema(value_type = Option<String>)]
    doubt: Option<Doubt>,
    /// Whether more data is unlikely to change it, except by a relapse.
    settled: bool,
}

impl DetailedVerdict {
    fn new(state: &State, found: &Assessment) -> Self {
        let findings = found.rules.as_ref();
        let rule = findings.and_then(|findings| {
            let lanes = state.list_lanes();
            lanes.find(findings.rule).map(|lane| lane.name.clone())
        });
        Self {
            kind: found.judgement,
            before: found.before.map(|level| level.value),
            after: found.after.map(|level| level.value),
            normal: found.normal,
            threshold: found.threshold,
            recovered_at: found.recovered_at.map(Micros::rfc3339),
            failed_again_at: found.failed_again_at.map(Micros::rfc3339),
            unproven_until: found.find_quiet().map(|quiet| quiet.find_end().rfc3339()),
            data_ended_at: found.data_ended_at.map(Micros::rfc3339),
            rule,
            details: findings.map(|findings| findings.details.clone()).unwrap_or_default(),
            doubt: found.find_doubt(),
            settled: found.is_settled(),
        }
    }
}

#[derive(Serialize, ToSchema)]
struct MeasuredWindow {
    evidence: String,
    window: TimeRange,
    samples: u32,
    /// Across all series.
    median: Option<f64>,
}

impl ActionEffect {
    /// `None` until the action is done.
    pub(crate) fn of(state: &State, action: &Action) -> Option<Self> {
        let verdict = judge_action(state, action);
        let outcome = match verdict.status {
            ActionStatus::Proposed | ActionStatus::Approved | ActionStatus::Declined => {
                return None;
            }
            ActionStatus::NotMeasured => "not_measured",
            ActionStatus::Improved => "improved",
            ActionStatus::NoEffect => "no_effect",
            ActionStatus::Worse => "worse",
            ActionStatus::Mixed => "mixed",
            ActionStatus::Inconclusive => "inconclusive",
        };
        let basis = match measurement_stage(state, action) {
            None => state.stated_outcome(action.id).map(|_| "reported"),
            Some(MeasurementStage::Final) => Some("measured"),
            Some(MeasurementStage::Early) => Some("early_reading"),
            Some(_) => Some("outdated"),
        };
        let side = |measured: &Measurement, window: Window| MeasuredWindow {
            evidence: measured.evidence.to_string(),
            window: window.into(),
            samples: measured.points,
            median: measured.median.parse().ok(),
        };
        let measured = action.measured.as_ref();
        let (before, after) = measured
            .zip(measured_windows(state, action))
            .map(|((_, before, after), windows)| (side(before, windows.0), side(after, windows.1)))
            .unzip();
        Some(Self {
            outcome,
            basis,
            summary: verdict.summarize(),
            change: verdict.describe_change(),
            before,
            after,
            verdict: verdict.assessment.as_ref().map(|found| DetailedVerdict::new(state, found)),
        })
    }
}

pub(super) async fn parse_effect(
    context: &Context,
    expected: ExpectedEffect,
) -> Result<Effect, Problem> {
    let has_metrics = |source: &Source| source.connector().descriptor().has_metrics();
    let stream = context.choose_stream(expected.stream, StreamClue::Source(&has_metrics))?;
    let form = EffectForm {
        stream: stream.key.clone(),
        metric: expected.query,
        direction: match expected.direction {
            Direction::Up => event::Direction::Up,
            Direction::Down => event::Direction::Down,
        },
        before_mins: String::new(),
        settle_mins: String::new(),
        after_mins: String::new(),
    };
    Ok(context.engine().analyses.parse_effect(context.session(), &context.slug, form).await?)
}

#[derive(Deserialize, ToSchema)]
struct AddTimelineEntry {
    text: String,
    /// The event in up to six words.
    title: Option<String>,
    /// RFC 3339, or e.g. `now-5m`.
    at: String,
    /// The end, if the event lasted.
    until: Option<String>,
    /// The time is an estimate.
    #[serde(default)]
    approximate: bool,
    kind: Option<EntryKind>,
    milestone: Option<EntryMilestone>,
    /// Evidence IDs.
    #[serde(default, deserialize_with = "deserialize_evidence")]
    #[schema(value_type = Vec<String>)]
    evidence: Vec<EvidenceId>,
}

/// `change` is a deploy, restart or other change to the system. Default: `event`.
#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum EntryKind {
    Event,
    Change,
    Alert,
    Recovery,
}

/// Set if this is when the impact began, was detected or ended.
#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum EntryMilestone {
    Onset,
    Detected,
    Mitigated,
}

#[derive(Serialize, ToSchema)]
struct EntryReceipt {
    id: Option<String>,
    /// An earlier entry that seems to describe the same event.
    likely_duplicate_of: Option<String>,
    /// Advice that did not block the write.
    warnings: Vec<String>,
}

async fn add_timeline_entry(
    mut context: Context,
    input: AddTimelineEntry,
) -> Result<EntryReceipt, Problem> {
    let times = context.times();
    let at = times.parse("at", &input.at)?;
    let occurred = Occurred {
        at,
        until: input.until.map(|until| times.parse_end("until", &until, at)).transpose()?,
        open: false,
        precision: if input.approximate { Precision::About } else { Precision::Second },
    };
    let entry = NewTimelineEntry {
        stream: context.own_stream().cloned(),
        evidence: input.evidence.into_iter().map(|id| (id, None)).collect(),
        kind: match input.kind {
            None | Some(EntryKind::Event | EntryKind::Recovery) => TimelineEntryKind::Moment,
            Some(EntryKind::Change) => TimelineEntryKind::Change,
            Some(EntryKind::Alert) => TimelineEntryKind::Alert,
        },
        milestone: input.milestone.map(|milestone| match milestone {
            EntryMilestone::Onset => Milestone::Onset,
            EntryMilestone::Detected => Milestone::Detected,
            EntryMilestone::Mitigated => Milestone::Mitigated,
        }),
        ..NewTimelineEntry::at(occurred, input.text)
    };
    let command = Command::Timeline(TimelineCommand::Add { moments: vec![entry] });
    let (title, is_recovery) = (input.title, matches!(input.kind, Some(EntryKind::Recovery)));
    let set_fields = move |item: AnyId| {
        let AnyId::MomentId(moment) = item else { return Vec::new() };
        let name = title.clone().map(|title| Command::Item(ItemCommand::SetTitle { item, title }));
        let entry_type = Some(event::EntryType::Recovery);
        let mark = Command::Timeline(TimelineCommand::SetType { moment, entry_type });
        name.into_iter().chain(is_recovery.then_some(mark)).collect()
    };
    let saved = context.execute(Batch::creating(command, set_fields)).await?;
    let created = saved.ids.first().copied();
    let Receipt { id, mut warnings } = saved.into();
    context.refresh().await?;
    let original = match created {
        Some(AnyId::MomentId(id)) => likely_duplicate(&context.state, id).map(|entry| entry.id),
        _ => None,
    };
    warnings.extend(original.map(|id| format!("To merge: update_item with `merge_into`: {id}.")));
    Ok(EntryReceipt { id, likely_duplicate_of: original.map(String::from), warnings })
}
