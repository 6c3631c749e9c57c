//! Reads the windows and the label filter of a request to scan metrics, logs or traces.

use crate::framework::baseline::choose_windows;
use crate::framework::registry::{Source, refuse};
use evidence::query::promql::are_matchers;
use evidence::time::{Micros, Window};
use ledger::model::state::State;
use ledger::rules::scope::{Extent, Scope};
use service_types::analyses::QueryRequest;
use service_types::changes::{INCIDENT_SCOPE, SCOPE_OPTION, Windows};
use service_types::error::ApiError;
use service_types::explore::Baseline;

/// The operation named in refusals.
pub const OPERATION: &str = "scan for changes";
const MIN_SECS: i64 = 30;
const DAY_SECS: i64 = 86_400;
const MAX_SECS: i64 = 7 * DAY_SECS;
const MAX_MATCHER_CHARS: usize = 500;
/// The first minutes show the cause best, before its effects spread and people intervene.
const DEFAULT_SECS: i64 = 600;
const MIN_DEFAULT_SECS: i64 = 120;
/// Without an onset, the window starts this long before the incident was opened.
const DETECTION_SECS: i64 = 300;

/// A time that the request leaves out gets its default.
pub fn resolve_windows(source: &dyn Source, request: &QueryRequest) -> Result<Windows, ApiError> {
    let QueryRequest { from, to, options, .. } = request;
    let (times, now) = (source.times(), source.now());
    let to = to.trim();
    let mut incident = if from.trim().is_empty() {
        let default = choose_default(source.state(), now).incident;
        Window { end: times.parse_optional("to", to)?.unwrap_or(default.end), ..default }
    } else {
        times.parse_window(from, if to.is_empty() { "now" } else { to })?
    };
    incident.end = incident.end.min(now);
    let [start, end, preset] =
        ["healthy_from", "healthy_to", "baseline"].map(|name| options.get(name));
    let earlier = |secs: i64| Window {
        start: incident.start.plus_secs(-secs),
        end: incident.end.plus_secs(-secs),
    };
    let baseline = match [start.trim(), end.trim(), preset.trim()] {
        ["", "", ""] => choose_baseline(incident),
        ["", "", "yesterday"] => earlier(DAY_SECS),
        ["", "", "last_week"] => earlier(7 * DAY_SECS),
        ["", "", other] => {
            let why = format!("\"{other}\" is not a baseline");
            return Err(refuse(OPERATION, why, "Use `yesterday` or `last_week`."));
        }
        [start, end, ""] if !start.is_empty() && !end.is_empty() => {
            times.parse_window(start, end)?
        }
        [_, _, ""] => {
            let hint = "Enter both its start and its end, or neither.";
            return Err(refuse(OPERATION, "the baseline has only one end", hint));
        }
        _ => {
            let hint = "Give either its times or its name.";
            return Err(refuse(OPERATION, "there are two baselines", hint));
        }
    };
    let baseline = Window { end: baseline.end.min(now), ..baseline };
    check_windows(Windows { baseline, incident })
}

/// A baseline that runs into the incident window is cut off there.
fn check_windows(Windows { mut baseline, incident }: Windows) -> Result<Windows, ApiError> {
    if baseline.start < incident.start {
        baseline.end = baseline.end.min(incident.start);
    } else if baseline.start < incident.end {
        let why = "the baseline starts inside the incident window";
        return Err(refuse(OPERATION, why, "Choose a healthy time before or after it."));
    }
    for (name, window) in [("incident window", incident), ("baseline", baseline)] {
        if !(MIN_SECS..=MAX_SECS).contains(&window.secs()) {
            let why = format!("the {name} must be in the past, and 30 seconds to 7 days long");
            return Err(refuse(OPERATION, why, "Change its times; nothing was sent."));
        }
    }
    Ok(Windows { baseline, incident })
}

/// Returns the label filter without its braces.
pub fn check_matchers(text: &str) -> Result<String, ApiError> {
    let text = text.trim();
    let inner = text.strip_prefix('{').and_then(|rest| rest.strip_suffix('}'));
    let text = inner.unwrap_or(text).trim().trim_end_matches(',');
    let why = if text.chars().count() > MAX_MATCHER_CHARS {
        format!("the label filter is longer than {MAX_MATCHER_CHARS} characters")
    } else if !text.is_empty() && !are_matchers(text) {
        "the label filter is not a list of PromQL matchers".to_owned()
    } else if text.contains("__name__") {
        "the label filter cannot select metrics by name".to_owned()
    } else {
        return Ok(text.to_owned());
    };
    Err(refuse(OPERATION, why, "Write it like cluster=\"prod\", namespace=~\"web|api\"."))
}

/// The incident's scope, if the request asks for it.
pub fn resolve_scope(
    source: &dyn Source,
    request: &QueryRequest,
) -> Result<Option<Scope>, ApiError> {
    match request.options.0.get(SCOPE_OPTION).map_or("", String::as_str) {
        "" => Ok(None),
        INCIDENT_SCOPE => {
            let scope = source.state().scope();
            if scope.extent == Extent::Undecided {
                let why = "the source is large, and nobody has chosen where to look";
                return Err(refuse(
                    OPERATION,
                    why,
                    "Choose the incident's scope, or give a label filter instead.",
                ));
            }
            Ok(Some(scope))
        }
        other => {
            let why = format!("\"{other}\" is not a scope");
            Err(refuse(OPERATION, why, "Write \"incident\", or leave the scope out."))
        }
    }
}

pub fn choose_default(state: &State, now: Micros) -> Windows {
    let [began, ..] = ledger::rules::milestone_times(state);
    let onset = state
        .incident
        .as_ref()
        .map_or(now, |incident| began.at.unwrap_or(incident.opened.at.plus_secs(-DETECTION_SECS)));
    let start = Micros::from_secs(onset.min(now.plus_secs(-MIN_DEFAULT_SECS)).secs());
    let end = Micros::from_secs(start.plus_secs(DEFAULT_SECS).min(now).secs());
    let incident = Window { start, end };
    Windows { baseline: choose_baseline(incident), incident }
}

/// Chooses the default baseline in the same way as the log explorer.
fn choose_baseline(incident: Window) -> Window {
    choose_windows(incident, Some(incident.start), Baseline::Automatic).1.unwrap_or(incident)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn minutes(start: i64, end: i64) -> Window {
        let at = |minute: i64| Micros::from_secs(1_790_000_000 + 60 * minute);
        Window { start: at(start), end: at(end) }
    }

    #[test]
    fn a_baseline_never_overlaps_the_incident() {
        let check = |baseline| check_windows(Windows { baseline, incident: minutes(7, 12) });
        assert_eq!(check(minutes(0, 8)).unwrap().baseline, minutes(0, 7));
        assert!(check(minutes(20, 30)).is_ok());
        assert!(check(minutes(8, 30)).is_err());
    }

    #[test]
    fn a_filter_cannot_leave_its_selector() {
        assert_eq!(check_matchers(r#" {job="a",} "#).unwrap(), r#"job="a""#);
        for text in [r#"job="a"} or up{job="b""#, "job", r#"job="a" #"#, r#"__name__="up""#] {
            assert!(check_matchers(text).is_err(), "{text}");
        }
    }
}
