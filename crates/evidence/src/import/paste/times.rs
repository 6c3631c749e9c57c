//! Times and durations as dashboards and search requests write them.

use super::{Context, Result};
use crate::time::{Micros, TimeError, Window, Zone, parse_timestamp, parse_window};
use crate::values::units;
use serde_json::Value;

/// Which end of a period, such as `now/d` or a date, is meant.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Rounding {
    Down,
    Up,
}

/// Resolves a dashboard's time range in the user's time zone.
pub(super) fn resolve_window(
    from: &str,
    to: &str,
    context: &Context<'_>,
    notes: &mut Vec<String>,
) -> Result<Window> {
    if from.is_empty() || to.is_empty() {
        return Err("the URL does not contain a time range".into());
    }
    let zone = context.zone.clone().unwrap_or_else(Zone::utc);
    let (start, end) = (
        resolve(from, Rounding::Down, &zone, context.now)?,
        resolve(to, Rounding::Up, &zone, context.now)?,
    );
    let window = Window::new(start, end).ok_or("the window ends before it starts")?;
    if from.contains("now") || to.contains("now") {
        note_absolute(from, to, window, notes);
    }
    if depends_on_zone(from) || depends_on_zone(to) {
        notes.push(format!("The time range was read in the time zone {}.", zone.name));
    }
    Ok(window)
}

pub(super) fn note_absolute(from: &str, to: &str, window: Window, notes: &mut Vec<String>) {
    notes.push(format!(
        "{from} to {to} was made absolute: {} to {}.",
        window.start.rfc3339(),
        window.end.rfc3339()
    ));
}

/// Resolves an absolute or relative time, using `zone` where the text depends on one.
pub(super) fn resolve(text: &str, rounding: Rounding, zone: &Zone, now: Micros) -> Result<Micros> {
    let parse = |now| match rounding {
        Rounding::Down => parse_timestamp(text, now),
        Rounding::Up => parse_window(text, text, now).map(|period| period.end),
    };
    if !depends_on_zone(text) {
        return Ok(parse(now)?);
    }
    zone.to_utc(parse(zone.to_local(now))?).map_err(|error| error.to_string().into())
}

/// Whether `text` is a rounded relative time, or a date without a UTC offset.
pub(super) fn depends_on_zone(text: &str) -> bool {
    if text.starts_with("now") {
        return text.contains('/');
    }
    let Some((date, time)) = text.split_at_checked("2026-09-10".len()) else { return false };
    date.parse::<chrono::NaiveDate>().is_ok()
        && !time.contains(['Z', 'z', '+', '-'])
        && !time.ends_with("UTC")
}

/// Returns a JSON time, which is a string or an epoch number, as text. Anything else is empty.
pub(super) fn to_text(time: Option<&Value>) -> String {
    match time {
        Some(Value::String(text)) => text.clone(),
        Some(Value::Number(number)) => number.to_string(),
        _ => String::new(),
    }
}

/// Parses a positive Prometheus duration, such as `14m23s512ms` or `7.5`, into microseconds.
pub(super) fn parse_micros(text: &str) -> Result<i64> {
    let micros = match text.parse() {
        Ok(secs) => Micros::from_secs_f64(secs).map(|micros| micros.0),
        Err(_) => units::parse_micros(text),
    };
    micros.filter(|micros| *micros > 0).ok_or_else(|| TimeError::Duration(text.to_owned()).into())
}

/// Parses a step, rounding it up to whole seconds.
pub(super) fn parse_step(text: &str, notes: &mut Vec<String>) -> Result<u32> {
    let micros = parse_micros(text)?.unsigned_abs();
    let secs = u32::try_from(micros.div_ceil(1_000_000))
        .map_err(|_| TimeError::Duration(text.to_owned()))?;
    if !micros.is_multiple_of(1_000_000) {
        notes.push(format!("The step {text} was rounded up to {secs} s."));
    }
    Ok(secs)
}
