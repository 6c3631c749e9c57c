//! Decides the optional fields of an incident and its items. An empty value clears a field.

use super::check::{MAX_PARAGRAPH_CHARS, MAX_SENTENCE_CHARS, MAX_TITLE_CHARS};
use super::{Context, Decision};
use crate::id::{AnyId, EvidenceId};
use crate::model::event::{Attribute, Event};
use crate::model::refusal::Refusal;
use crate::model::state::{is_web_url, parse_key_figure};
use evidence::time::{Micros, parse_timestamp};
use serde::Serialize;
use serde_json::json;

const MAX_KEY_FIGURES: usize = 4;
/// Bounds the size of one event. More than a thousand findings fit.
const MAX_STEP_LIST_CHARS: usize = 100_000;

/// Returns no event if the value is unchanged. An `item` of `None` stands for the incident.
pub(crate) fn set(
    context: &Context<'_>,
    item: Option<AnyId>,
    attribute: Attribute,
    value: &str,
) -> Result<Decision, Refusal> {
    if let Some(id) = item {
        context.require_item(id)?;
        if !attribute.applies_to(item) {
            return Err(Refusal::misplaced(attribute.label(), id));
        }
    }
    let label = attribute.label();
    let value = context.optional_text(&format!("the {label}"), value, max_chars(attribute))?;
    if !value.is_empty() {
        check_format(context, attribute, &value)
            .map_err(|hint| context.invalid_field(label, &value, hint))?;
    }
    let cites = if attribute.is_prose() { context.resolve_citations(&value)? } else { Vec::new() };
    let current = context.state.authored_attribute(item, attribute);
    let is_unchanged = match attribute {
        Attribute::DismissedLead => value.is_empty() || context.state.is_lead_dismissed(&value),
        Attribute::RestoredLead => !context.state.is_lead_dismissed(&value),
        _ => current
            .map_or(value.is_empty(), |current| current.text == value && current.cites == cites),
    };
    if is_unchanged {
        return Ok(Decision::default());
    }
    Ok(Event::AttributeSet { item, attribute, value, cites }.into())
}

pub(crate) fn set_flag(
    context: &Context<'_>,
    item: AnyId,
    attribute: Attribute,
    is_set: bool,
) -> Result<Decision, Refusal> {
    set(context, Some(item), attribute, if is_set { "true" } else { "" })
}

pub(crate) fn set_json(
    context: &Context<'_>,
    item: AnyId,
    attribute: Attribute,
    value: &impl Serialize,
) -> Result<Decision, Refusal> {
    set(context, Some(item), attribute, &json!(value).to_string())
}

pub(crate) fn show_kafka_views(context: &Context<'_>, is_shown: bool) -> Result<Decision, Refusal> {
    set(context, None, Attribute::KafkaViews, if is_shown { "show" } else { "hide" })
}

pub(crate) fn dismiss_lead(
    context: &Context<'_>,
    key: &str,
    is_dismissed: bool,
) -> Result<Decision, Refusal> {
    let attribute = if is_dismissed { Attribute::DismissedLead } else { Attribute::RestoredLead };
    set(context, None, attribute, key)
}

pub(crate) fn correct_file(
    context: &Context<'_>,
    evidence: EvidenceId,
    kind: &str,
    taken_at: Option<Micros>,
    zone: &str,
) -> Result<Decision, Refusal> {
    let item = Some(evidence.into());
    let taken_at = taken_at.map(Micros::rfc3339).unwrap_or_default();
    let mut events = set(context, item, Attribute::FileKind, kind)?.events;
    events.extend(set(context, item, Attribute::CaptureTime, &taken_at)?.events);
    events.extend(set(context, item, Attribute::TimeZone, zone)?.events);
    Ok(events.into())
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
    let (valid, hint) = match attribute {
        Attribute::Unit => {
            let units = Attribute::UNITS.map(|(unit, _)| unit);
            (units.contains(&value), format!("Choose one of: {}.", units.join(", ")))
        }
        Attribute::CallLink => {
            (is_web_url(value), "Enter a URL that starts with https://.".to_owned())
        }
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
