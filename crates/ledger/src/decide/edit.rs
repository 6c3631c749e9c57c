//! Decides changes to optional fields, texts and overview pins.

use super::check::{MAX_PARAGRAPH_CHARS, MAX_SENTENCE_CHARS, MAX_TITLE_CHARS};
use super::{
    Context, Decision, assignee, conclusion, duplicates, finding_links, incident, merge, onset,
    question, reopening, report, resolution, revision, set_aside, steps, stream_request,
};
use crate::access::authorization::{Act, may};
use crate::id::AnyId;
use crate::model::actor::ActorKind;
use crate::model::command::{ActionCommand, Command};
use crate::model::event::{Attribute, EntryType, Event, Pin, StatedOutcome};
use crate::model::linked_runs::AnalysisRequest;
use crate::model::refusal::{Refusal, RefusalKind};
use crate::model::state::{is_web_url, parse_key_figure};
use crate::proof::ProofView;
use crate::rules::impact::FURTHER_ONSET;
use evidence::time::parse_timestamp;

const MAX_KEY_FIGURES: usize = 4;
const MAX_PINS: usize = 12;
/// Bounds the size of one event. More than a thousand findings fit.
const MAX_STEP_LIST_CHARS: usize = 100_000;

pub(super) fn set_attributes(
    context: &Context<'_>,
    item: Option<AnyId>,
    values: &[(Attribute, String)],
) -> Result<Decision, Refusal> {
    if let Some(id) = item.filter(|id| !context.state.has(*id)) {
        return Err(context.not_found(id));
    }
    // These build on the current report, so they must be alone in their command.
    match (item, values) {
        (None, [(Attribute::ReportEdit, edit)]) => return report::edit(context, edit),
        (None, [(Attribute::ReportSuggestion, change)]) => return report::suggest(context, change),
        _ => {}
    }
    let mut decision = Decision::default();
    for (attribute, value) in values {
        let mut keep_hint = |Decision { events, hint }| {
            decision.hint = hint;
            events
        };
        let events = match (*attribute, item) {
            // A finding for a hypothesis that was merged meanwhile joins the others of its survivor.
            (Attribute::AddedStep, Some(AnyId::HypothesisId(id))) => {
                let id = context.state.find_survivor(id);
                keep_hint(finding_links::add_step(context, id, steps::read_one(context, value)?)?)
            }
            (attribute, Some(AnyId::HypothesisId(id))) if attribute.links_finding() => {
                let id = context.state.find_survivor(id);
                keep_hint(finding_links::link(context, id, attribute, value)?)
            }
            (Attribute::Dispute, Some(AnyId::QuestionId(test))) => {
                vec![revision::dispute(context, test, value)?]
            }
            (Attribute::Dispute, Some(AnyId::HypothesisId(id))) => {
                reopening::reopen(context, id, value)?
            }
            (Attribute::ContributingFactor, Some(AnyId::HypothesisId(id))) => {
                revision::mark_contributing(context, id, value)?
            }
            (Attribute::Conclusion, Some(AnyId::HypothesisId(id))) => {
                conclusion::conclude(context, id, value)?
            }
            (Attribute::SupersededBy, Some(AnyId::HypothesisId(id))) => {
                revision::supersede(context, id, value)?
            }
            (Attribute::AbsorbedBy, Some(AnyId::HypothesisId(id))) => {
                merge::merge(context, id, value)?
            }
            (Attribute::Assignee, Some(AnyId::ActionId(id))) => {
                assignee::assign(context, id, value)?
            }
            (Attribute::Withdrawn, Some(AnyId::QuestionId(id))) => {
                question::withdraw(context, id, value)?
            }
            (Attribute::MergedInto, Some(AnyId::MomentId(id))) => {
                duplicates::merge(context, id, value)?
            }
            (Attribute::FurtherOnset, Some(AnyId::MomentId(id))) if value.trim().is_empty() => {
                onset::withdraw(context.state, id)
            }
            (Attribute::EntryType, Some(AnyId::MomentId(_))) => {
                set_entry_type(context, item, value)?
            }
            (Attribute::SetAside, Some(AnyId::MomentId(id))) => {
                set_aside::choose(context, id, value)?.into_iter().collect::<Vec<_>>()
            }
            (Attribute::StreamRequest, None) => {
                stream_request::request(context, value)?.into_iter().collect::<Vec<_>>()
            }
            (Attribute::DeclinedStreamRequest, None) => {
                vec![stream_request::decline(context, value)?]
            }
            (Attribute::Fixes, None) => resolution::name_fixes(context, value)?,
            (Attribute::ImpactPeriods, None) => resolution::choose_periods(context, value)?,
            (Attribute::DismissedStreams, None) => vec![incident::dismiss(context, value)?],
            (Attribute::Steps, Some(AnyId::HypothesisId(id))) => {
                context.active_hypothesis(id)?;
                keep_hint(finding_links::replace_steps(context, id, &steps::read(context, value)?)?)
            }
            _ => set_attribute(context, item, *attribute, value)?.into_iter().collect::<Vec<_>>(),
        };
        decision.events.extend(events);
    }
    Ok(decision)
}

/// The state does not tell an agent from a person, so an agent's Recovery entry gets a mark. The
/// mark comes first, so that no state in between shows a confirmation.
fn set_entry_type(
    context: &Context<'_>,
    item: Option<AnyId>,
    value: &str,
) -> Result<Vec<Event>, Refusal> {
    let mut events: Vec<_> =
        set_attribute(context, item, Attribute::EntryType, value)?.into_iter().collect();
    let is_recovery = matches!(
        events.first(),
        Some(Event::AttributeSet { value, .. }) if value == EntryType::Recovery.as_str()
    );
    if is_recovery && context.permit.actor().nature == ActorKind::Agent {
        let (attribute, value) = (Attribute::AgentRecovery, true.to_string());
        events.insert(0, Event::AttributeSet { item, attribute, value, cites: Vec::new() });
    }
    Ok(events)
}

/// Returns `None` if the value is unchanged.
pub(super) fn set_attribute(
    context: &Context<'_>,
    item: Option<AnyId>,
    attribute: Attribute,
    value: &str,
) -> Result<Option<Event>, Refusal> {
    let label = attribute.label();
    if !attribute.applies_to(item) || attribute.is_internal() {
        let target = item.map_or_else(|| "the incident".to_owned(), |id| id.to_string());
        return Err(context
            .invalid(format!("the {label} cannot be set on {target}"), "Choose another item."));
    }
    let value = context.optional_text(&format!("the {label}"), value, max_chars(attribute))?;
    if !value.is_empty() {
        check_format(context, attribute, &value)
            .map_err(|hint| context.invalid(format!("\"{value}\" is not a valid {label}"), hint))?;
        if let (Attribute::Outcome, Some(AnyId::ActionId(action))) = (attribute, item) {
            context.done(action)?;
        }
    }
    let cites = if attribute.is_prose() { context.resolve_citations(&value)? } else { Vec::new() };
    let current = context.state.authored_attribute(item, attribute);
    let unchanged = match attribute {
        Attribute::DismissedLead => value.is_empty() || context.state.is_lead_dismissed(&value),
        Attribute::RestoredLead => !context.state.is_lead_dismissed(&value),
        _ => current
            .map_or(value.is_empty(), |current| current.text == value && current.cites == cites),
    };
    if let (Attribute::Title, Some(item)) = (attribute, item)
        && !unchanged
    {
        check_may_reword(context, item)?;
    }
    Ok((!unchanged).then_some(Event::AttributeSet { item, attribute, value, cites }))
}

fn max_chars(attribute: Attribute) -> usize {
    match attribute {
        Attribute::Steps => MAX_STEP_LIST_CHARS,
        Attribute::RootCause
        | Attribute::Resolution
        | Attribute::CustomerText
        | Attribute::DraftConclusion
        | Attribute::SetAside
        | Attribute::ProofView
        | Attribute::AnalysisRequest => MAX_PARAGRAPH_CHARS,
        Attribute::NextStep
        | Attribute::ContributingFactor
        | Attribute::CallLink
        | Attribute::KeyFigures
        | Attribute::DismissedLead
        | Attribute::RestoredLead
        | Attribute::OutcomeNote => MAX_SENTENCE_CHARS,
        _ => MAX_TITLE_CHARS,
    }
}

/// The error says what to enter instead.
fn check_format(context: &Context<'_>, attribute: Attribute, value: &str) -> Result<(), String> {
    let one_of =
        |names: &[&str]| (names.contains(&value), format!("Choose one of: {}.", names.join(", ")));
    let (valid, hint) = match attribute {
        Attribute::KafkaViews => one_of(&["show", "hide"]),
        Attribute::FurtherOnset => one_of(&[FURTHER_ONSET]),
        Attribute::DescribesImpact => one_of(&["true"]),
        Attribute::Unit => one_of(&Attribute::UNITS.map(|(unit, _)| unit)),
        Attribute::EntryType => one_of(&EntryType::ALL.map(EntryType::as_str)),
        Attribute::Outcome => one_of(&StatedOutcome::ALL.map(StatedOutcome::as_str)),
        Attribute::CallLink => {
            (is_web_url(value), "Enter a URL that starts with https://.".to_owned())
        }
        Attribute::AnalysisRequest => (
            serde_json::from_str::<AnalysisRequest>(value).is_ok(),
            "Give a JSON object with `analysis` and `settings`.".to_owned(),
        ),
        Attribute::ProofView => (
            serde_json::from_str::<ProofView>(value).is_ok(),
            "Give a JSON object with the fields of a view.".to_owned(),
        ),
        Attribute::Appendices => (
            serde_json::from_str::<Vec<crate::model::publication::Appendix>>(value).is_ok(),
            "Give a JSON array of the appendices' names.".to_owned(),
        ),
        Attribute::CaptureTime => (
            parse_timestamp(value, context.now).is_ok_and(|at| at <= context.now),
            "Enter a date and time in the past.".to_owned(),
        ),
        Attribute::KeyFigures => {
            let figures: Option<Vec<_>> = value
                .lines()
                .filter(|line| !line.trim().is_empty())
                .map(parse_key_figure)
                .collect();
            (
                figures.is_some_and(|figures| figures.len() <= MAX_KEY_FIGURES),
                format!("Enter up to {MAX_KEY_FIGURES} lines such as \"12% | Failed requests\"."),
            )
        }
        _ => return Ok(()),
    };
    if valid { Ok(()) } else { Err(hint) }
}

pub(super) fn edit_text(
    context: &Context<'_>,
    item: AnyId,
    text: &str,
) -> Result<Decision, Refusal> {
    let state = context.state;
    let current = match item {
        AnyId::HypothesisId(id) => {
            state.hypotheses.get(&id).map(|found| (&found.text, &found.cites))
        }
        AnyId::ActionId(id) => state.actions.get(&id).map(|found| (&found.text, &found.cites)),
        _ => {
            let why = format!("{item} is not a hypothesis or an action");
            return Err(context.invalid(why, "Correct it on its own page."));
        }
    };
    let current = current.ok_or_else(|| context.not_found(item))?;
    context.require_active(item)?;
    let text = context.text("the text", text, MAX_SENTENCE_CHARS)?;
    let mut cites = context.resolve_citations(&text)?;
    cites.retain(|cite| cite.id != item);
    if current == (&text, &cites) {
        return Ok(Decision::default());
    }
    check_may_reword(context, item)?;
    if let AnyId::HypothesisId(id) = item {
        revision::check_may_revise(context, id)?;
    }
    Ok(Event::TextEdited { item, text, cites }.into())
}

/// An approval or refusal applies to an action's exact wording. Until a decided action is done,
/// only someone who may decide actions can reword it.
fn check_may_reword(context: &Context<'_>, item: AnyId) -> Result<(), Refusal> {
    let AnyId::ActionId(id) = item else { return Ok(()) };
    let action = context.state.actions.get(&id);
    let is_locked = action.is_some_and(|action| action.decided.is_some() && action.done.is_none());
    let approve =
        Command::Action(ActionCommand::Decide { action: id, approve: true, why: String::new() });
    if is_locked && may(context.state, context.permit.actor(), Act::Write(&approve)).is_err() {
        return Err(context.refuse(
            RefusalKind::Forbidden,
            "only the coordinator can edit an approved or declined action",
            "Ask the coordinator, or propose a new action.",
        ));
    }
    Ok(())
}

pub(super) fn pin_chart(
    context: &Context<'_>,
    pin: &Pin,
    pinned: bool,
) -> Result<Decision, Refusal> {
    let view = context.optional_text("the chart name", &pin.view, MAX_SENTENCE_CHARS)?;
    let pin = Pin { evidence: context.evidence(pin.evidence)?.id, view };
    let pins = &context.state.overview_pins;
    if pins.contains(&pin) == pinned {
        return Ok(Decision::default());
    }
    if pinned {
        context.usable_evidence(pin.evidence)?;
        if pins.len() >= MAX_PINS {
            let why = format!("the overview already has {MAX_PINS} charts");
            return Err(context.conflict(why, "Unpin one first."));
        }
    }
    Ok(Event::ChartPinned { pin, pinned }.into())
}
