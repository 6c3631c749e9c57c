//! Decides the answers that [`crate::rules::resolution`] reads. An empty value withdraws an answer.

use super::Context;
use super::check::MAX_PARAGRAPH_CHARS;
use crate::model::event::{Attribute, Event};
use crate::model::refusal::Refusal;
use crate::rules::incident_start;
use crate::rules::resolution::{NO_FIX, encode_period, parse_fixes, parse_periods};

/// Bounds the size of one event. More than a thousand periods fit.
const MAX_PERIOD_LIST_CHARS: usize = 100_000;
/// The key chart is queried from the first period on, and no episode is found a year before the onset.
const MAX_LEAD_SECS: i64 = 366 * 86_400;

pub(super) fn name_fixes(context: &Context<'_>, value: &str) -> Result<Vec<Event>, Refusal> {
    let value = context.optional_text("the list of fixes", value, MAX_PARAGRAPH_CHARS)?;
    let Some(fixes) = parse_fixes(&value) else {
        let hint = format!("Give IDs such as A-1, or the word \"{NO_FIX}\".");
        return Err(context.invalid("only an action can be a fix", hint));
    };
    for id in fixes {
        context.done(id)?;
        context.require_active(id)?;
    }
    Ok(record(context, Attribute::Fixes, value))
}

pub(super) fn choose_periods(context: &Context<'_>, value: &str) -> Result<Vec<Event>, Refusal> {
    let value = context.optional_text("the list of periods", value, MAX_PERIOD_LIST_CHARS)?;
    let Some(periods) = parse_periods(&value) else {
        let hint = "Give each as START/END in RFC 3339 format, oldest first and without overlap.";
        return Err(context.invalid("the periods of impact are not valid", hint));
    };
    if periods.iter().any(|period| context.now < period.end) {
        return Err(context.invalid("a period of impact ends in the future", "Leave it out."));
    }
    let earliest = incident_start(context.state).plus_secs(-MAX_LEAD_SECS);
    if periods.iter().any(|period| period.start < earliest) {
        let why = "a period of impact begins more than a year before the onset";
        return Err(context.invalid(why, "Leave it out."));
    }
    let value = periods.into_iter().map(encode_period).collect::<Vec<_>>().join(" ");
    Ok(record(context, Attribute::ImpactPeriods, value))
}

/// An answer that has lapsed is recorded again, even with the same value.
fn record(context: &Context<'_>, attribute: Attribute, value: String) -> Vec<Event> {
    let current = context.state.find_current_answer(attribute);
    if current.map_or("", |answer| answer.text.as_str()) == value {
        return Vec::new();
    }
    vec![Event::AttributeSet { item: None, attribute, value, cites: Vec::new() }]
}
