//! Server-side helpers for server functions: request context, form field parsing and cookies.

use axum::http::HeaderValue;
use axum::http::header::SET_COOKIE;
use axum::http::request::Parts;
use cookie::time::Duration;
use cookie::{Cookie, CookieBuilder};
use evidence::display::capitalize;
use evidence::time::{Micros, TimeContext, Window};
use ledger::id::{AnyId, CommandId, EvidenceId, Slug, StreamKey};
use ledger::model::command::{CommandResult, Expectation, NewRefuter, NewTimelineEntry};
use ledger::model::event::{Direction, Observed, Occurred, Precision};
use ledger::model::refusal::{Refusal, RefusalKind};
use ledger::text::citations;
use leptos::prelude::*;
use service_types::error::ApiError;
use services::Services;
use services::backend::find_user_agent;
use services::batch::Batch;
use services::caller::Session;
use services::cookies::{SESSION_COOKIE, ZONE_COOKIE, find_cookie, format_cookie};
use std::collections::{BTreeMap, BTreeSet};
use std::str::FromStr;
use std::sync::Arc;

/// Returns the backend and the caller's session.
pub(crate) async fn request_context() -> Result<(Arc<Services>, Session), ApiError> {
    let backend = use_backend()?;
    let session = use_context::<Parts>()
        .and_then(|parts| parts.extensions.get::<Session>().cloned())
        .ok_or_else(missing_context)?;
    Ok((backend, session))
}

fn use_backend() -> Result<Arc<Services>, ApiError> {
    use_context().ok_or_else(missing_context)
}

fn missing_context() -> ApiError {
    ApiError::Failed { reference: "no session layer before this route".to_owned() }
}

pub(crate) fn now() -> Result<Micros, ApiError> {
    Ok(use_backend()?.incidents.now())
}

/// Saves a command or a whole batch. A form does this once, so that a refusal saves nothing.
pub(crate) async fn execute(
    slug: Slug,
    command_id: CommandId,
    batch: impl Into<Batch>,
) -> Result<CommandResult, ApiError> {
    let (backend, session) = request_context().await?;
    let batch: Batch = batch.into();
    let base = batch.base().or(read_base()?);
    backend.writes.execute_batch(&session, &slug, command_id, batch.based_on(base)).await
}

/// The last event that the form showed. It is in the URL, so that every server function accepts it.
pub(super) fn read_base() -> Result<Option<u64>, ApiError> {
    let find = |parts: Parts| crate::ui::query_string::find_param(parts.uri.query()?, "base");
    let parse = |base: String| {
        let why = format!("\"{base}\" is not the sequence number of an event");
        base.parse::<u64>().map_err(|_| invalid("read the form's base", &why))
    };
    use_context::<Parts>().and_then(find).map(parse).transpose()
}

pub(crate) fn non_blank(text: String) -> Option<String> {
    (!text.trim().is_empty()).then_some(text)
}

/// Browsers do not correct a clock skew this small, so times this far ahead count as now.
const UNCORRECTED_SKEW_SECS: i64 = 5;

/// The context of typed times, with the zone that the user has chosen to see next to UTC.
pub(super) fn time_context(now: Micros) -> TimeContext {
    let find_zone = || {
        let name = use_context::<Parts>()?.extensions.get::<Session>()?.zone.clone()?;
        use_backend().ok()?.incidents.find_zone(&name, now)
    };
    TimeContext::new(now).with_zone(find_zone())
}

/// The context of the times that are typed into an incident's forms.
pub(crate) async fn incident_times(slug: &Slug) -> Result<TimeContext, ApiError> {
    Ok(super::load_snapshot(slug, None).await?.state.anchor_times(time_context(now()?)))
}

/// Parses an optional event time.
pub(crate) fn parse_event_time(
    field: &'static str,
    text: &str,
    times: &TimeContext,
) -> Result<Option<Micros>, ApiError> {
    let (at, now) = (times.parse_optional(field, text)?, times.now());
    Ok(at.map(|at| if at <= now.plus_secs(UNCORRECTED_SKEW_SECS) { at.min(now) } else { at }))
}

/// Parses an optional due time. A time of day means its next occurrence.
pub(crate) fn parse_due_time(
    field: &'static str,
    text: &str,
    now: Micros,
) -> Result<Option<Micros>, ApiError> {
    Ok(time_context(now).with_latest(now.plus_secs(86_400)).parse_optional(field, text)?)
}

/// Parses a timeline entry form. An empty `at` means now; an `until` of `open` means ongoing.
/// A time without a date takes the day nearest to the `old` one that it corrects.
pub(crate) fn parse_timeline_entry(
    at: &str,
    until: &str,
    precision: Precision,
    old: Option<Occurred>,
    text: String,
    evidence: &str,
    times: &TimeContext,
) -> Result<NewTimelineEntry, ApiError> {
    let open = until.trim().eq_ignore_ascii_case("open");
    let times = &times.clone().near(old.map(|old| old.at));
    let at = parse_event_time("at", at, times)?.unwrap_or(times.now());
    let has_end = !open && !until.trim().is_empty();
    let old_end = old.and_then(|old| old.until);
    let until =
        has_end.then(|| times.parse_corrected_end("until", until, at, old_end)).transpose()?;
    let occurred = Occurred { at, until, open, precision };
    Ok(NewTimelineEntry {
        evidence: parse_evidence_lines(evidence)?,
        ..NewTimelineEntry::at(occurred, text)
    })
}

/// Parses an optional window. An empty `to` means now.
pub(super) fn parse_optional_window(
    from: &str,
    to: &str,
    times: &TimeContext,
) -> Result<Option<Window>, ApiError> {
    if from.trim().is_empty() && to.trim().is_empty() {
        return Ok(None);
    }
    let to = if to.trim().is_empty() { "now" } else { to };
    Ok(Some(times.parse_window(from, to)?))
}

/// Returns `None` for a blank field.
pub(crate) fn parse_id<T: std::str::FromStr<Err = ledger::id::NotAnId>>(
    text: &str,
) -> Result<Option<T>, ApiError> {
    if text.trim().is_empty() {
        return Ok(None);
    }
    text.trim()
        .parse()
        .map(Some)
        .map_err(|error: ledger::id::NotAnId| invalid("read an id", &error.to_string()))
}

/// Parses IDs separated by commas, semicolons or spaces.
pub(crate) fn parse_evidence_ids(text: &str) -> Result<Vec<EvidenceId>, ApiError> {
    parse_ids(text, "read evidence ids", "E-17")
}

/// The `picked` IDs of an answer, or else the evidence that its `text` cites.
pub(super) fn pick_or_cite(picked: String, text: &str) -> String {
    non_blank(picked).unwrap_or_else(|| {
        let cited = citations(text).into_iter().map(|(id, _)| id);
        let evidence: BTreeSet<_> = cited.filter(|id| matches!(id, AnyId::EvidenceId(_))).collect();
        evidence.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ")
    })
}

/// Parses evidence IDs with optional line numbers: `E-17, E-28:4`.
pub(super) fn parse_evidence_lines(text: &str) -> Result<Vec<(EvidenceId, Option<u32>)>, ApiError> {
    let (ids, lines): (Vec<&str>, Vec<Option<u32>>) = split_list(text)
        .map(|part| match part.split_once(':') {
            Some((id, line)) if line.parse::<u32>().is_ok() => (id, line.parse().ok()),
            _ => (part, None),
        })
        .unzip();
    Ok(parse_evidence_ids(&ids.join(" "))?.into_iter().zip(lines).collect())
}

pub(super) fn parse_any_ids(text: &str) -> Result<Vec<AnyId>, ApiError> {
    parse_ids(text, "read ids", "F-12")
}

fn parse_ids<T: FromStr>(text: &str, what: &str, example: &str) -> Result<Vec<T>, ApiError> {
    split_list(text)
        .map(|part| {
            part.parse().map_err(|_| {
                invalid(what, &format!("\"{part}\" is not a valid ID (example: {example})"))
            })
        })
        .collect()
}

fn split_list(text: &str) -> impl Iterator<Item = &str> {
    text.split([',', ' ', ';']).map(str::trim).filter(|part| !part.is_empty())
}

/// Parses the optional severity of a finding.
pub(super) fn parse_rank(text: &str) -> Result<Option<u8>, ApiError> {
    if text.trim().is_empty() {
        return Ok(None);
    }
    text.trim().parse().map(Some).map_err(|_| {
        invalid("read the rank", &format!("\"{}\" is not a number from 1 to 5", text.trim()))
    })
}

/// The expected direction cannot be changed afterwards, so it has no default.
pub(super) fn parse_direction(text: &str) -> Result<Direction, ApiError> {
    match text.trim() {
        "up" => Ok(Direction::Up),
        "down" => Ok(Direction::Down),
        _ => Err(invalid("record the expected effect", "choose whether it should rise or fall")),
    }
}

/// Returns `None` for a blank field.
pub(super) fn parse_observed(text: &str) -> Result<Option<Observed>, ApiError> {
    match text.trim() {
        "" => Ok(None),
        "yes" => Ok(Some(Observed::Yes)),
        "no" => Ok(Some(Observed::No)),
        "cant_tell" => Ok(Some(Observed::CantTell)),
        other => Err(invalid(
            "read what was observed",
            &format!("\"{other}\" is neither yes, no nor cant_tell"),
        )),
    }
}

/// Parses up to two refuters: an existing question and a new observation.
pub(super) fn parse_refuters(
    asked: &str,
    observation: String,
    stream: StreamKey,
    component: String,
    (from, to): (&str, &str),
    times: &TimeContext,
) -> Result<Vec<NewRefuter>, ApiError> {
    let asked = parse_id(asked)?.map(NewRefuter::Asked);
    let window = parse_optional_window(from, to, times)?;
    let new = non_blank(observation).map(|observation| NewRefuter::Ask {
        observation,
        stream,
        component: non_blank(component),
        window,
    });
    Ok(asked.into_iter().chain(new).collect())
}

pub(super) fn parse_expectation(text: &str, hypothesis: &str) -> Result<Expectation, ApiError> {
    Ok(Expectation { text: text.to_owned(), hypothesis: parse_id(hypothesis)? })
}

/// Parses an optional line range: `12-40` or `12`.
pub(super) fn parse_lines(text: &str) -> Result<Option<(u32, u32)>, ApiError> {
    if text.trim().is_empty() {
        return Ok(None);
    }
    let (first, last) = text.split_once('-').unwrap_or((text, text));
    match (first.trim().parse(), last.trim().parse()) {
        (Ok(first), Ok(last)) if 0 < first && first <= last => Ok(Some((first, last))),
        _ => Err(invalid(
            "read the lines",
            &format!("\"{text}\" is not a line range; write 12-40 or 12"),
        )),
    }
}

/// Parses one `name=value` pair per line.
pub(super) fn parse_labels(text: &str) -> BTreeMap<String, String> {
    text.lines()
        .filter_map(|line| line.split_once('='))
        .map(|(name, value)| (name.trim().to_owned(), value.trim().to_owned()))
        .collect()
}

/// Turns `prometheus-main` into "Prometheus main".
pub(super) fn stream_name(source: &str) -> String {
    capitalize(&source.replace(['-', '_'], " "))
}

pub(crate) fn invalid(what: &str, why: &str) -> ApiError {
    let hint = "Correct it and send again; nothing was written.".to_owned();
    ApiError::Refused {
        refusal: Refusal {
            kind: RefusalKind::Invalid,
            what: format!("could not {what}"),
            why: why.to_owned(),
            todo: hint,
        },
    }
}

pub(super) fn session_cookie() -> Option<String> {
    use_context::<Parts>()
        .and_then(|parts| find_cookie(&parts.headers, SESSION_COOKIE).map(str::to_owned))
}

/// The cookie lasts until the browser closes; the server expires the session after twelve idle
/// hours.
pub(super) async fn start_session(value: &str) -> Result<(), ApiError> {
    let (backend, _) = request_context().await?;
    if let Some(parts) = use_context::<Parts>() {
        backend.accounts.label_session(value, find_user_agent(&parts.headers)).await;
    }
    write_cookie(Cookie::build((SESSION_COOKIE, value)))
}

/// Stores the zone for a year; an empty name deletes the cookie.
pub(super) fn set_zone(name: &str) -> Result<(), ApiError> {
    let age = if name.is_empty() { Duration::ZERO } else { Duration::days(365) };
    write_cookie(Cookie::build((ZONE_COOKIE, name)).max_age(age))
}

/// Deletes the session and time zone cookies.
pub(super) fn clear_cookies() -> Result<(), ApiError> {
    set_zone("")?;
    write_cookie(Cookie::build(SESSION_COOKIE).removal())
}

fn write_cookie(cookie: CookieBuilder<'_>) -> Result<(), ApiError> {
    let response = use_context::<leptos_axum::ResponseOptions>().ok_or_else(missing_context)?;
    let text = format_cookie(cookie.path("/"), use_backend()?.accounts.uses_https());
    response
        .append_header(SET_COOKIE, HeaderValue::from_str(&text).map_err(|_| missing_context())?);
    Ok(())
}

/// Redirects to `next` if it is a path on this server, otherwise to the start page.
pub(super) fn redirect_locally(next: &str) {
    leptos_axum::redirect(service_types::sign_in::to_local_path(next));
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::time::parse_timestamp;

    #[test]
    fn a_small_clock_skew_is_clamped_to_now() {
        let now = parse_timestamp("2026-09-10T13:20:00Z", Micros(0)).unwrap();
        let times = TimeContext::new(now);
        assert_eq!(parse_event_time("at", "2026-09-10T13:20:04Z", &times), Ok(Some(now)));
    }

    #[test]
    fn the_direction_is_required() {
        assert_eq!(parse_direction("down"), Ok(Direction::Down));
        assert!(parse_direction("").is_err());
    }
}
