//! What every server function does first, and what forms are read with; on the server only.

use api::backend::{Backend, Session, find_cookie};
use api::error::ApiError;
use axum::http::HeaderValue;
use axum::http::header::SET_COOKIE;
use axum::http::request::Parts;
use evidence::time::{Micros, Window, Zone, parse_timestamp, parse_window, read_offset, read_zone};
use evidence::timeline::{PastedEntry, parse_entries};
use ledger::command::{Command, CommandResult, Expectation, NewMoment, NewRefuter};
use ledger::event::{Direction, Observed, Occurred, Precision, Provenance};
use ledger::id::{AnyId, CommandId, EvidenceId, Slug, StreamKey};
use ledger::refusal::{Refusal, RefusalKind};
use ledger::state::State;
use ledger::text::quote_unknown_ids;
use leptos::prelude::*;
use std::collections::BTreeMap;
use std::str::FromStr;
use std::sync::Arc;

/// The name of the session cookie.
const COOKIE: &str = "inquest";
/// The name of the cookie that holds the zone beside UTC.
const ZONE: &str = "inquest-zone";

/// The server and who is asking.
pub(super) async fn door() -> Result<(Arc<dyn Backend>, Session), ApiError> {
    let backend = use_context::<Arc<dyn Backend>>().ok_or_else(unwired)?;
    let session = use_context::<Parts>().and_then(|parts| parts.extensions.get::<Session>().cloned()).ok_or_else(unwired)?;
    Ok((backend, session))
}

fn unwired() -> ApiError {
    ApiError::Failed { reference: "no session layer before this route".to_owned() }
}

pub(super) fn now() -> Result<Micros, ApiError> {
    use_context::<Arc<dyn Backend>>().map(|backend| backend.now()).ok_or_else(unwired)
}

pub(super) async fn act(slug: Slug, command_id: CommandId, command: Command) -> Result<CommandResult, ApiError> {
    let (backend, session) = door().await?;
    backend.execute(&session, &slug, command_id, command).await
}

pub(super) fn filled(text: String) -> Option<String> {
    (!text.trim().is_empty()).then_some(text)
}

/// A clock of a person may be ahead of the server's by so much, in seconds.
const AHEAD_SECS: i64 = 600;

/// A browser corrects its clock only where that is further off, in seconds. What is ahead by less is now.
const UNCORRECTED_SECS: i64 = 5;

/// When something happened; it may be left out. `13:18` is the last time that UTC showed it, `15:18 local` the last time that the reader's own
/// zone did, `15:18 +02:00` the last time that clocks so far ahead did.
pub(super) fn moment(text: &str, now: Micros) -> Result<Option<Micros>, ApiError> {
    let at = moment_until(text, now, now.plus_secs(AHEAD_SECS))?;
    // No zone is further ahead: whoever writes 15:18 when UTC shows 13:20 rather means their own clock than yesterday.
    let is_day_before = at.is_some_and(|at| at.day() != now.day() && at.plus_secs(86_400).0 - now.0 <= 14 * 3_600_000_000);
    if is_day_before && names_no_day(text) && !text.trim().ends_with("local") && !text.contains(['+', '-']) {
        let time = text.trim().trim_end_matches("UTC").trim_end();
        let why = format!("{time} UTC today is still to come");
        let todo = format!("Add the day, or write {time} local if that is your own clock.");
        return Err(Refusal::new(RefusalKind::Invalid, "could not take the time", why, todo).into());
    }
    Ok(at.map(|at| if at <= now.plus_secs(UNCORRECTED_SECS) { at.min(now) } else { at }))
}

/// When something is due; it may be left out. `18:30` is the next time that it is.
pub(super) fn due_at(text: &str, now: Micros) -> Result<Option<Micros>, ApiError> {
    moment_until(text, now, now.plus_secs(86_400))
}

/// Whether a text is a time of day alone: `18:25`, `18:25 UTC`, `18:25 local`, `18:25 +02:00`.
fn names_no_day(text: &str) -> bool {
    let time = split_offset(text).map_or(text, |(time, _)| time);
    let time = time.trim().trim_end_matches("UTC").trim_end_matches("local").trim_end();
    time.contains(':') && time.bytes().all(|byte| byte.is_ascii_digit() || byte == b':')
}

/// A time and the clock that it names by its offset: `18:25 +02:00`.
fn split_offset(text: &str) -> Option<(&str, Zone)> {
    let (time, offset) = text.trim().rsplit_once(' ').filter(|(_, offset)| offset.starts_with(['+', '-']))?;
    Some((time, Zone::fixed(read_offset(offset)?)))
}

/// A time of day is the last one that is not after `latest`.
fn moment_until(text: &str, now: Micros, latest: Micros) -> Result<Option<Micros>, ApiError> {
    let text = text.trim();
    if text.is_empty() {
        return Ok(None);
    }
    let wrong = |why: String| invalid(&format!("read the time \"{text}\""), &why);
    if let Some(local) = text.strip_suffix("local") {
        let none = || wrong("no zone is chosen beside UTC; choose one in the menu under your name, or write the time in UTC".to_owned());
        return chosen_zone(now).ok_or_else(none)?.read(local, latest).map(Some).map_err(|error| wrong(error.to_string()));
    }
    let utc = text.strip_suffix("UTC").unwrap_or(text);
    Zone::utc().read(utc, latest).or_else(|_| parse_timestamp(text, now)).map(Some).map_err(|error| wrong(error.to_string()))
}

/// The zone that the reader sees beside UTC.
fn chosen_zone(now: Micros) -> Option<Zone> {
    let backend = use_context::<Arc<dyn Backend>>()?;
    let session = use_context::<Parts>()?.extensions.get::<Session>().cloned()?;
    backend.zone(&session.zone?, now)
}

/// A moment as it was typed; without a time it is now. Until `open`: it has not ended.
pub(super) fn typed_moment(at: &str, until: &str, precision: Precision, text: String, evidence: &str) -> Result<NewMoment, ApiError> {
    let clock = now()?;
    let open = until.trim().eq_ignore_ascii_case("open");
    let at = moment(at, clock)?.unwrap_or(clock);
    // A time of day alone is the first one after it began.
    let latest = if names_no_day(until) { at.plus_secs(86_399) } else { clock };
    let until = if open { None } else { moment_until(until, clock, latest)? };
    let occurred = Occurred { at, until, open, precision };
    Ok(NewMoment { evidence: evidence_lines(evidence)?, ..NewMoment::at(occurred, text) })
}

/// Start and end of a moment that is corrected, as typed: a time without a day belongs to the day on record.
pub(super) fn on_own_days(known: Occurred, at: &str, until: &str) -> (String, String) {
    // Of what took less than a day, the end is the first such time after the start, maybe past midnight.
    let ended = known.until.filter(|until| *until >= known.at.plus_secs(86_400));
    (on_day_of(known.at, at), ended.map_or_else(|| until.to_owned(), |ended| on_day_of(ended, until)))
}

fn on_day_of(known: Micros, text: &str) -> String {
    if !names_no_day(text) {
        return text.to_owned();
    }
    let zone = if text.trim().ends_with("local") { chosen_zone(known) } else { split_offset(text).map(|(_, zone)| zone) };
    format!("{} {}", zone.map_or(known, |zone| zone.shown(known)).day(), text.trim())
}

/// A window that may be left out; half a window ends or begins now.
pub(super) fn window(from: &str, to: &str, now: Micros) -> Result<Option<Window>, ApiError> {
    if from.trim().is_empty() && to.trim().is_empty() {
        return Ok(None);
    }
    let to = if to.trim().is_empty() { "now" } else { to };
    parse_window(from, to, now).map(Some).map_err(|error| invalid(&format!("read the window \"{from}\" to \"{to}\""), &error.to_string()))
}

/// An id that may be left out.
pub(super) fn id<T: std::str::FromStr<Err = ledger::id::NotAnId>>(text: &str) -> Result<Option<T>, ApiError> {
    if text.trim().is_empty() {
        return Ok(None);
    }
    text.trim().parse().map(Some).map_err(|error: ledger::id::NotAnId| invalid("read an id", &error.to_string()))
}

/// Evidence ids, apart by commas or blanks.
pub(super) fn evidence_ids(text: &str) -> Result<Vec<EvidenceId>, ApiError> {
    read_ids(text, "read evidence ids", "E-17")
}

/// Evidence ids, each maybe with one of its lines: `E-17, E-28:4`.
pub(super) fn evidence_lines(text: &str) -> Result<Vec<(EvidenceId, Option<u32>)>, ApiError> {
    let (ids, lines): (Vec<&str>, Vec<Option<u32>>) = parts_of(text)
        .map(|part| match part.split_once(':') {
            Some((id, line)) if line.parse::<u32>().is_ok() => (id, line.parse().ok()),
            _ => (part, None),
        })
        .unzip();
    Ok(evidence_ids(&ids.join(" "))?.into_iter().zip(lines).collect())
}

/// Ids of any kind.
pub(super) fn any_ids(text: &str) -> Result<Vec<AnyId>, ApiError> {
    read_ids(text, "read ids", "F-12")
}

fn read_ids<T: FromStr>(text: &str, what: &str, example: &str) -> Result<Vec<T>, ApiError> {
    parts_of(text).map(|part| part.parse().map_err(|_| invalid(what, &format!("\"{part}\" is none; they look like {example}")))).collect()
}

fn parts_of(text: &str) -> impl Iterator<Item = &str> {
    text.split([',', ' ', ';']).map(str::trim).filter(|part| !part.is_empty())
}

/// How bad a finding is, where it is ranked.
pub(super) fn rank(text: &str) -> Result<Option<u8>, ApiError> {
    if text.trim().is_empty() {
        return Ok(None);
    }
    text.trim().parse().map(Some).map_err(|_| invalid("read the rank", &format!("\"{}\" is no number from 1 to 5", text.trim())))
}

/// Where a metric is expected to move. Nobody chooses it afterwards, so it is never guessed.
pub(super) fn direction_word(text: &str) -> Result<Direction, ApiError> {
    match text.trim() {
        "up" => Ok(Direction::Up),
        "down" => Ok(Direction::Down),
        _ => Err(invalid("take the metric", "it is not said whether it should rise or fall")),
    }
}

/// The word of a field that may be left empty.
pub(super) fn observed_word(text: &str) -> Result<Option<Observed>, ApiError> {
    match text.trim() {
        "" => Ok(None),
        "yes" => Ok(Some(Observed::Yes)),
        "no" => Ok(Some(Observed::No)),
        "cant_tell" => Ok(Some(Observed::CantTell)),
        other => Err(invalid("read what was observed", &format!("\"{other}\" is neither yes, no nor cant_tell"))),
    }
}

/// The refuters a form names: an open question, a new observation, both or none.
pub(super) fn refuters(
    asked: &str,
    observation: String,
    stream: StreamKey,
    component: String,
    (from, to): (&str, &str),
) -> Result<Vec<NewRefuter>, ApiError> {
    let asked = id(asked)?.map(NewRefuter::Asked);
    let window = window(from, to, now()?)?;
    let new = filled(observation).map(|observation| NewRefuter::Ask { observation, stream, component: filled(component), window });
    Ok(asked.into_iter().chain(new).collect())
}

/// What is expected, and from which hypothesis that follows.
pub(super) fn expecting(text: &str, hypothesis: &str) -> Result<Expectation, ApiError> {
    Ok(Expectation { text: text.to_owned(), hypothesis: id(hypothesis)? })
}

/// `12-40` or `12`.
pub(super) fn parse_lines(text: &str) -> Result<Option<(u32, u32)>, ApiError> {
    if text.trim().is_empty() {
        return Ok(None);
    }
    let (first, last) = text.split_once('-').unwrap_or((text, text));
    match (first.trim().parse(), last.trim().parse()) {
        (Ok(first), Ok(last)) if 0 < first && first <= last => Ok(Some((first, last))),
        _ => Err(invalid("read the lines", &format!("\"{text}\" is no range; write 12-40 or 12"))),
    }
}

/// `name=value`, one a line.
pub(super) fn parse_labels(text: &str) -> BTreeMap<String, String> {
    text.lines().filter_map(|line| line.split_once('=')).map(|(name, value)| (name.trim().to_owned(), value.trim().to_owned())).collect()
}

/// `prometheus-main` reads "Prometheus main".
pub(super) fn stream_name(source: &str) -> String {
    let words = source.replace(['-', '_'], " ");
    let mut letters = words.chars();
    letters.next().map_or_else(String::new, |first| first.to_uppercase().chain(letters).collect())
}

/// Lines of `HH:MM text` as moments, and the name of the zone they were read in; `day` is that of the first, unless that names its own. What
/// looks like an id and is none in this incident stays a word. Every line that can't be read is named, and none is taken then.
pub(super) fn pasted_moments(text: &str, day: &str, zone: &str, state: &State) -> Result<(Vec<NewMoment>, String), ApiError> {
    let first = filled(day.to_owned())
        .map(|day| day.trim().parse())
        .transpose()
        .map_err(|_| invalid("read the day of the first line", &format!("\"{}\" is none; write 2026-09-10", day.trim())))?;
    let why = format!("\"{}\" is none; write +02:00 or Europe/Berlin, or leave it empty for UTC", zone.trim());
    let backend = use_context::<Arc<dyn Backend>>().ok_or_else(unwired)?;
    let around = parse_timestamp(&format!("{} 12:00Z", day.trim()), Micros(0)).unwrap_or_else(|_| backend.now());
    let clock = read_zone(zone, |name| backend.zone(name, around)).ok_or_else(|| invalid("read the zone of the lines", &why))?;
    let zone = if clock.name == "UTC" { String::new() } else { clock.name.clone() };
    let read = parse_entries(text, first, &clock, backend.now()).map_err(|bad| {
        let lines: Vec<String> = bad.iter().take(5).map(|bad| format!("line {}: {}", bad.line, bad.why)).collect();
        let more = if bad.len() > 5 { format!("; and {} more", bad.len() - 5) } else { String::new() };
        invalid("read the lines", &format!("{}{more}", lines.join("; ")))
    })?;
    let moment = |read: PastedEntry| {
        let precision = match (read.about, read.seconds) {
            (true, _) => Precision::About,
            (false, true) => Precision::Second,
            (false, false) => Precision::Minute,
        };
        let occurred = Occurred { at: read.at, until: read.until, open: false, precision };
        let zone = if read.zoned { String::new() } else { zone.clone() };
        NewMoment {
            told: Provenance { zone, ..Provenance::default() },
            ..NewMoment::at(occurred, quote_unknown_ids(&read.text, |id| state.has(id)))
        }
    };
    Ok((read.into_iter().map(moment).collect(), clock.name))
}

pub(super) fn invalid(what: &str, why: &str) -> ApiError {
    let todo = "Correct it and send again; nothing was written.".to_owned();
    ApiError::Refused { refusal: Refusal { kind: RefusalKind::Invalid, what: format!("could not {what}"), why: why.to_owned(), todo } }
}

pub(super) fn cookie() -> Option<String> {
    use_context::<Parts>().and_then(|parts| find_cookie(&parts.headers, COOKIE).map(str::to_owned))
}

/// The cookie ends with the browser; the server ends the session after twelve hours without use.
pub(super) fn set_cookie(value: &str) -> Result<(), ApiError> {
    write_cookie(&format!("{COOKIE}={value}"))
}

/// Keeps the zone beside UTC for a year; an empty name forgets it.
pub(super) fn set_zone(name: &str) -> Result<(), ApiError> {
    let age = if name.is_empty() { 0 } else { 31_536_000 };
    write_cookie(&format!("{ZONE}={name}; Max-Age={age}"))
}

/// Forgets who was here, and the zone they chose.
pub(super) fn clear_cookie() -> Result<(), ApiError> {
    set_zone("")?;
    write_cookie(&format!("{COOKIE}=; Max-Age=0"))
}

fn write_cookie(text: &str) -> Result<(), ApiError> {
    let response = use_context::<leptos_axum::ResponseOptions>().ok_or_else(unwired)?;
    let backend = use_context::<Arc<dyn Backend>>().ok_or_else(unwired)?;
    let secure = if backend.uses_https() { "; Secure" } else { "" };
    let value = HeaderValue::from_str(&format!("{text}; Path=/; HttpOnly; SameSite=Lax{secure}")).map_err(|_| unwired())?;
    response.append_header(SET_COOKIE, value);
    Ok(())
}

/// Redirects to `next` if it is a path on this server, otherwise to the start page.
/// Browsers read a backslash as a slash and drop tabs and line breaks, so either could hide a leading `//`.
pub(super) fn go_on(next: &str) {
    let safe = next.starts_with('/') && !next.starts_with("//") && !next.contains('\\') && !next.contains(char::is_control);
    leptos_axum::redirect(if safe { next } else { "/" });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_of_day_that_is_still_to_come_is_not_taken_for_yesterday() {
        let at = |text| parse_timestamp(text, Micros(0)).unwrap();
        let now = at("2026-09-10T13:20:00Z");
        assert_eq!(moment("13:18", now), Ok(Some(at("2026-09-10T13:18:00Z"))));
        let refused = moment("15:18", now).unwrap_err();
        assert!(refused.to_string().contains("15:18 UTC today is still to come"), "{refused}");
        assert_eq!(moment("2026-09-09 15:18", now), Ok(Some(at("2026-09-09T15:18:00Z"))));
        // By a clock that is named there is no doubt.
        assert_eq!(moment("15:18 +02:00", now), Ok(Some(at("2026-09-10T13:18:00Z"))));
        // Half an hour ago, over midnight.
        assert_eq!(moment("23:50", at("2026-09-11T00:20:00Z")), Ok(Some(at("2026-09-10T23:50:00Z"))));
    }

    #[test]
    fn a_corrected_time_without_a_day_stays_on_the_day_on_record() {
        let at = |text| parse_timestamp(text, Micros(0)).unwrap();
        let now = at("2026-12-17T12:00:00Z");
        let known = Occurred { until: Some(at("2026-09-12T15:49:00Z")), ..Occurred::point(at("2026-09-10T18:20:00Z"), Precision::Minute) };
        let (from, to) = on_own_days(known, "18:25", "15:55");
        assert_eq!(moment(&from, now), Ok(Some(at("2026-09-10T18:25:00Z"))));
        assert_eq!(moment(&to, now), Ok(Some(at("2026-09-12T15:55:00Z"))));
        // At 18:20 UTC it is the next day there.
        let (from, _) = on_own_days(known, "03:25 +09:00", "");
        assert_eq!(moment(&from, now), Ok(Some(at("2026-09-10T18:25:00Z"))));
    }

    #[test]
    fn a_time_is_read_as_the_pages_write_it() {
        let at = |text| parse_timestamp(text, Micros(0)).unwrap();
        let read = |text| moment(text, at("2026-12-17T12:00:00Z"));
        for text in [
            "10 Sep 18:20",
            "10 Sep 18:20 UTC",
            "10 Sep 2026 18:20:00",
            "10 Sep 2026 18:20:00 UTC",
            "10 Sep 20:20 +02:00",
            "10 Sep 2026 20:20:00 +02:00",
        ] {
            assert_eq!(read(text), Ok(Some(at("2026-09-10T18:20:00Z"))), "{text}");
        }
    }

    #[test]
    fn what_a_browser_calls_now_is_not_still_to_come() {
        let now = parse_timestamp("2026-09-10T13:20:00Z", Micros(0)).unwrap();
        assert_eq!(moment("2026-09-10T13:20:04Z", now), Ok(Some(now)));
    }

    #[test]
    fn where_a_metric_is_to_move_is_never_guessed() {
        assert_eq!(direction_word("down"), Ok(Direction::Down));
        assert!(direction_word("").is_err());
    }
}
