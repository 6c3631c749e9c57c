//! The zones that pasted lines name, and whether they agree with the zone that the user chose.

use crate::time::written::{self, Clock};
use crate::time::{Micros, Zone};

const SEASON_SECS: i64 = 91 * 86_400;
const DAYLIGHT_SAVING_MINS: i32 = 60;
const REGIONS: [&str; 7] =
    ["Africa/", "America/", "Asia/", "Australia/", "Europe/", "Pacific/", "US/"];

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Stated {
    /// In minutes.
    Offset(i32),
    /// One such as `PST`, which only the chosen zone can settle.
    Abbreviation(&'static str),
    /// The full name of the chosen zone.
    Chosen,
}

/// Parses an optional zone after a time, and returns the remaining text.
pub(super) fn parse_zone<'a>(
    time: Clock,
    text: &'a str,
    is_iso: bool,
    chosen: &Zone,
) -> Result<(Option<Stated>, &'a str), String> {
    // In `[02:14] PDT`, the zone follows the bracket.
    let outside = text.strip_prefix("] ").filter(|rest| !rest.starts_with(['+', '-']));
    let rest = outside.unwrap_or(text).trim_start();
    if let Some((name, rest)) = written::ambiguous_zone(rest) {
        check_abbreviation(name, chosen, None)?;
        return Ok((Some(Stated::Abbreviation(name)), rest));
    }
    if chosen.name.contains('/')
        && let Some(rest) = rest.trim_start_matches('(').strip_prefix(chosen.name.as_str())
    {
        return Ok((Some(Stated::Chosen), rest.trim_start_matches(')')));
    }
    reject_region(rest)?;
    // `+1000 requests` is a count, `13:18-15:49` is a range, and `09:18:05-04:00` has an offset.
    let is_count = !is_iso
        && rest
            .strip_prefix(['+', '-'])
            .is_some_and(|rest| !rest.starts_with('0') && rest.get(2..3) != Some(":"));
    let end =
        rest.strip_prefix('-').and_then(written::clock).map(|(end, _)| end).filter(|_| !is_iso);
    let is_span =
        rest.len() == text.len() && end.is_some_and(|end| end.within_secs == time.within_secs);
    let Some((mins, remaining)) = written::zone(rest).filter(|_| !is_count && !is_span) else {
        return Ok((None, text));
    };
    if let Some(end) = end.filter(|end| end.time > time.time) {
        let (end, offset) = (end.time.format("%H:%M"), Zone::fixed(mins).name);
        return Err(format!(
            "{offset} could be a UTC offset or an end time; write UTC{offset}, or to {end}"
        ));
    }
    Ok((Some(Stated::Offset(mins)), remaining))
}

/// Fails unless `name` can mean the chosen zone at the time `at`, or at any time. People write the
/// name of a standard time in summer too.
pub(super) fn check_abbreviation(
    name: &str,
    chosen: &Zone,
    at: Option<Micros>,
) -> Result<(), String> {
    if chosen.name == "UTC" {
        return Err(format!(
            "{name} is an ambiguous time zone; enter the zone, or write the offset instead, such as +02:00"
        ));
    }
    let is_named = |mins: i32| written::list_offsets(name).contains(&mins);
    let fits = match (at, chosen.offsets.as_slice()) {
        (_, [(_, mins)]) if chosen.name.starts_with(['+', '-']) => {
            is_named(*mins) || is_named(mins - DAYLIGHT_SAVING_MINS)
        }
        (None, offsets) => offsets.iter().any(|(_, mins)| is_named(*mins)),
        (Some(at), _) => {
            let seasons =
                (0..4).map(|index| chosen.offset_mins(at.plus_secs(-index * SEASON_SECS)));
            is_named(chosen.offset_mins(at)) || seasons.min().is_some_and(is_named)
        }
    };
    fits.then_some(()).ok_or_else(|| {
        format!(
            "{name} does not match the time zone {}; enter another zone, or write the offset instead, such as +02:00",
            chosen.name
        )
    })
}

/// Fails if `text` starts with a name such as `Europe/Berlin`, whose offset is not known here.
pub(super) fn reject_region(text: &str) -> Result<(), String> {
    let word = text.trim_start_matches('(').split([' ', ')', ':']).next().unwrap_or_default();
    if REGIONS.iter().any(|region| word.starts_with(region)) {
        return Err(format!("enter {word} as the time zone"));
    }
    Ok(())
}
