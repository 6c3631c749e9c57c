//! Corrects and annotates what is already recorded.

use super::actions::find_assignee;
use super::items::{Item, describe_item};
use super::numbers::{Measurement, check_item, list_warnings};
use crate::context::{Context, Receipt};
use crate::operation::{Access, Operation, Route};
use crate::problem::{Problem, ProblemCode};
use evidence::time::Micros;
use ledger::id::{ActorId, AnyId, HypothesisId, TimelineEntryId};
use ledger::model::command::{
    ActionCommand, Command, EvidenceCommand, FindingCommand, HypothesisChange, HypothesisCommand,
    IncidentCommand, ItemCommand, NewTimelineEntry, Original, QuestionCommand, TimelineCommand,
};
use ledger::model::event::{Amendment, Milestone, Occurred, Pin};
use ledger::model::refusal::Refusal;
use ledger::model::state::TimelineEntry;
use ledger::text::citations;
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;
use services::batch::Batch;
use services::meaning::Meaning;
use utoipa::ToSchema;

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new("update_item", Route::Post("/items/{id}"), Access::Contribute, update_item)
            .destructive()
            .describe(
                "Correct, title or reclassify an item. If a claim itself is wrong, use \
                 retract_claim. To change an action, propose another.",
            ),
        Operation::new("set_onset", Route::Post("/onset"), Access::Coordinate, set_onset)
            .destructive()
            .describe("Correct when the incident began. Default windows follow it."),
    ]
}

#[derive(Deserialize, ToSchema)]
struct UpdateItem {
    /// Such as F-2.
    #[schema(value_type = String)]
    id: AnyId,
    /// For any item.
    title: Option<String>,
    /// Whole text of a finding, hypothesis, follow-up, timeline entry or (people only) action.
    text: Option<String>,
    /// For a finding, with `hypothesis` and `at`: as in record_finding. `none` unlinks it.
    meaning: Option<String>,
    hypothesis: Option<String>,
    /// Why a finding is wrong, or why to reopen a test or ruled-out hypothesis.
    dispute: Option<String>,
    /// For a hypothesis: how it contributed without being the cause.
    contributing_factor: Option<String>,
    /// For a hypothesis: the one that replaces it.
    #[schema(value_type = Option<String>)]
    superseded_by: Option<HypothesisId>,
    /// For a timeline entry: its time or start.
    at: Option<String>,
    /// For a timeline entry: its end.
    until: Option<String>,
    /// For a timeline entry: the one that it duplicates.
    #[schema(value_type = Option<String>)]
    merge_into: Option<TimelineEntryId>,
    /// For evidence: show its chart on the overview.
    pinned: Option<bool>,
    /// For an action or question. Empty for nobody.
    assignee: Option<String>,
}

#[derive(Serialize, ToSchema)]
struct UpdateReceipt {
    item: Item,
    warnings: Vec<String>,
    numbers: Option<Vec<Measurement>>,
}

async fn update_item(mut context: Context, input: UpdateItem) -> Result<UpdateReceipt, Problem> {
    let id = input.id;
    if !context.state.has(id) {
        return Err(Problem::missing_item(id));
    }
    let mut dispute = input.dispute;
    let objection = (dispute.take_if(|_| matches!(id, AnyId::FindingId(_)))).map(|text| {
        Command::Hypothesis(HypothesisCommand::NoteContradiction { text, sides: vec![id] })
    });
    let mut warnings = Vec::new();
    let times = (input.at.as_deref().filter(|_| input.meaning.is_none()), input.until.as_deref());
    let correction = build_correction(&context, id, input.text, times, &mut warnings)?;
    let assignee = input.assignee.map(|name| find_assignee(&context, &name)).transpose()?;
    let mut commands: Vec<Command> =
        correction.into_iter().chain(build_pin(id, input.pinned)?).collect();
    commands
        .extend(input.title.map(|title| Command::Item(ItemCommand::SetTitle { item: id, title })));
    let changes = [
        dispute.map(Change::Dispute),
        input.contributing_factor.map(Change::Contribution),
        input.superseded_by.map(Change::Successor),
        input.merge_into.map(Change::Original),
        assignee.map(Change::Assignee),
    ];
    for change in changes.into_iter().flatten() {
        commands.push(change.into_command(id).map_err(ApiError::from)?);
    }
    commands.extend(objection);
    if commands.is_empty() && input.meaning.is_none() {
        return Err(Problem::invalid("give at least one field besides `id`"));
    }
    let mut batch = Batch::from(commands);
    if let Some(kind) = &input.meaning {
        let finding = context.state.findings.values().find(|found| AnyId::from(found.id) == id);
        let finding = finding.ok_or_else(|| Problem::invalid("only a finding has a `meaning`"))?;
        let subject = (Some(finding.id), finding.text.as_str());
        let [hypothesis, at] = [input.hypothesis, input.at].map(Option::unwrap_or_default);
        let meaning = Meaning::new(kind, &hypothesis, &at).by(&context.actor()?.id).renaming();
        batch = meaning.add_to(batch, subject, &context.state, &context.times())?;
    } else if input.hypothesis.is_some() {
        return Err(Problem::invalid("`hypothesis` needs a `meaning`"));
    }
    warnings.extend(context.execute(batch).await?.hint);
    context.refresh().await?;
    let item = describe_item(&context, id).ok_or_else(|| Problem::missing_item(id))?;
    let numbers = check_item(&context, id).await;
    warnings.extend(list_warnings(numbers.as_deref()));
    Ok(UpdateReceipt { item, warnings, numbers })
}

/// A field of [`UpdateItem`] that only some kinds of item have.
enum Change {
    Dispute(String),
    Contribution(String),
    Successor(HypothesisId),
    Original(TimelineEntryId),
    Assignee(Option<ActorId>),
}

impl Change {
    fn into_command(self, item: AnyId) -> Result<Command, Refusal> {
        let refuse = |field| Err(Refusal::misplaced(field, item));
        Ok(match (self, item) {
            (Self::Dispute(why), AnyId::QuestionId(id)) => {
                Command::Question(QuestionCommand::Dispute { question: id, why })
            }
            (Self::Dispute(why), AnyId::HypothesisId(id)) => {
                Command::Hypothesis(HypothesisCommand::Change(id, HypothesisChange::Reopen { why }))
            }
            (Self::Contribution(how), AnyId::HypothesisId(id)) => Command::Hypothesis(
                HypothesisCommand::Change(id, HypothesisChange::MarkContributing { how }),
            ),
            (Self::Successor(successor), AnyId::HypothesisId(id)) => {
                Command::Hypothesis(HypothesisCommand::Change(
                    id,
                    HypothesisChange::Supersede { successor: Some(successor) },
                ))
            }
            (Self::Original(entry), AnyId::MomentId(moment)) => {
                let original = Some(Original::Entry(entry));
                Command::Timeline(TimelineCommand::Merge { moment, original })
            }
            (Self::Assignee(assignee), AnyId::ActionId(action)) => {
                Command::Action(ActionCommand::Assign { action, assignee })
            }
            (Self::Assignee(assignee), AnyId::QuestionId(question)) => {
                Command::Question(QuestionCommand::Assign { question, assignee })
            }
            (Self::Dispute(_), _) => return refuse("dispute"),
            (Self::Contribution(_), _) => return refuse("contribution"),
            (Self::Successor(_), _) => return refuse("replacement"),
            (Self::Original(_), _) => return refuse("original entry"),
            (Self::Assignee(_), _) => return refuse("assignee"),
        })
    }
}

fn build_correction(
    context: &Context,
    id: AnyId,
    text: Option<String>,
    times: (Option<&str>, Option<&str>),
    warnings: &mut Vec<String>,
) -> Result<Option<Command>, Problem> {
    Ok(Some(match (id, text, times.0.or(times.1)) {
        (_, None, None) => return Ok(None),
        (AnyId::MomentId(timeline_entry), text, _) => {
            let entry = context.state.moments.get(&timeline_entry);
            let mut corrected = copy_entry(entry.ok_or_else(|| Problem::missing_item(id))?, text);
            warnings.extend(move_entry(context, &mut corrected.occurred, times)?);
            Command::Timeline(TimelineCommand::Correct {
                moment: timeline_entry,
                anew: Box::new(corrected),
            })
        }
        (_, _, Some(_)) => {
            return Err(Problem::invalid("`at` and `until` apply only to timeline entries"));
        }
        (AnyId::FindingId(finding), Some(text), None) => Command::Finding(FindingCommand::Amend {
            finding,
            text,
            why: Amendment::SharperReading,
        }),
        (AnyId::HypothesisId(_) | AnyId::ActionId(_) | AnyId::FollowUpId(_), Some(text), None) => {
            Command::Item(ItemCommand::EditText { item: id, text })
        }
        _ => {
            let detail = format!("the text of {id} cannot be changed here");
            let hint = "To correct an answer, answer again. To revise the note, use write_note.";
            return Err(Problem::new(ProblemCode::InvalidInput, detail, hint));
        }
    }))
}

/// A start past the recorded end moves the whole span, which the returned warning reports.
fn move_entry(
    context: &Context,
    occurred: &mut Occurred,
    (at, until): (Option<&str>, Option<&str>),
) -> Result<Option<String>, Problem> {
    let old_start = occurred.at;
    occurred.at = context.parse_time("at", at)?.unwrap_or(old_start);
    match (until, occurred.until) {
        (Some(until), _) => {
            occurred.until = Some(context.times().parse_end("until", until, occurred.at)?);
            occurred.open = false;
        }
        (None, Some(old_end)) if occurred.at >= old_end && occurred.at != old_start => {
            let end = Micros(occurred.at.0.saturating_add(old_end.0 - old_start.0));
            occurred.until = Some(end);
            let end = end.rfc3339();
            return Ok(Some(format!("Its end moved too, to {end}. Set `until` to change that.")));
        }
        (None, _) => {}
    }
    Ok(None)
}

/// Keeps the evidence that was attached to the entry, and what its text cites if that stays.
fn copy_entry(entry: &TimelineEntry, text: Option<String>) -> NewTimelineEntry {
    let in_text = citations(&entry.text);
    let attached = entry.cites.iter().filter(|cite| !in_text.contains(&(cite.id, cite.line)));
    let evidence = attached.filter_map(|cite| match cite.id {
        AnyId::EvidenceId(id) => Some((id, cite.line)),
        _ => None,
    });
    NewTimelineEntry {
        evidence: evidence.collect(),
        kind: entry.kind,
        ..NewTimelineEntry::at(entry.occurred, text.unwrap_or_else(|| entry.text.clone()))
    }
}

fn build_pin(id: AnyId, pinned: Option<bool>) -> Result<Option<Command>, Problem> {
    match (id, pinned) {
        (AnyId::EvidenceId(evidence), Some(pinned)) => {
            Ok(Some(Command::Evidence(EvidenceCommand::PinChart {
                pin: Pin { evidence, view: String::new() },
                pinned,
            })))
        }
        (_, Some(true)) => Err(Problem::invalid("`pinned` applies only to evidence")),
        _ => Ok(None),
    }
}

#[derive(Deserialize, ToSchema)]
struct SetOnset {
    /// RFC 3339, or e.g. `now-5m`.
    at: String,
}

async fn set_onset(context: Context, input: SetOnset) -> Result<Receipt, Problem> {
    let onset = context.times().parse("at", &input.at)?;
    let command = Command::Incident(IncidentCommand::Describe {
        title: None,
        onset: Some(onset),
        description: None,
    });
    let mut receipt = Receipt::from(context.execute(command).await?);
    let state = &context.state;
    let entry = state.milestones.get(&Milestone::Onset).and_then(|id| state.moments.get(id));
    if let Some(entry) = entry.filter(|entry| entry.occurred.at != onset) {
        let id = entry.id;
        receipt.warnings.push(format!("{id} marks another onset. Correct it with update_item."));
    }
    Ok(receipt)
}
