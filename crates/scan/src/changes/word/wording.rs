//! Writes a signal as one sentence: subject, verb, value, the baseline's value, and then where.
//!
//! Requests, calls and messages have sentences of their own, such as "Calls to db take 4 s, up from
//! 21 ms". Anything else is worded by its entry in the catalog, or else from its title, in the past
//! tense so that the verb fits any subject: "Queued tasks rose to 50, from 0, on mail-02".

use crate::changes::measure::figures::round_to_digits;
use crate::changes::measure::score::{DETAIL_WEIGHT, MOVED};
use evidence::display::{capitalize, format_count, format_value};
use evidence::time::{Micros, Window};
use service_types::changes::{Messages, MetricShift, Signal, SignalKind};

/// Below this many requests, one failure moves a share by over five points, so the sentence also
/// gives the number of requests.
const FEW_REQUESTS: f64 = 20.0;
/// A smaller share is not worth two digits.
const SMALLEST_SHARE: f64 = 0.001;
/// A day, an hour and a minute.
const LONG_UNITS_SECS: [f64; 3] = [86_400.0, 3_600.0, 60.0];
/// A figure that doubled or halved is worded as a change, even if that is no trouble.
const NOTABLE_RATIO: f64 = 2.0;
const HTTP_METHODS: [&str; 7] = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"];

/// What a sentence can say beyond the fields of its signal. Texts may be empty.
#[derive(Clone, Copy, Default)]
pub(crate) struct Wording<'a> {
    /// The route or operation, such as `GET /a`.
    pub route: &'a str,
    /// The number of requests that a share is of.
    pub requests: Option<f64>,
    /// Whether it is the traffic, share of errors or latency of requests. Default: inferred.
    pub is_of_requests: Option<bool>,
    /// The catalog's sentence, with `{value}` or `{instance}`. With neither, it is for work that stopped.
    pub template: &'a str,
    /// Follows the value, such as ` of the limit`.
    pub suffix: &'a str,
    /// What else sets the series apart, such as a pool's name.
    pub qualifier: &'a str,
    /// The instance that it was measured on. Default: the signal's, unless that is its callee's.
    pub place: &'a str,
    /// The scanned window, which decides whether a time needs its date.
    pub window: Option<Window>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Trend {
    Rose,
    Fell,
    Steady,
    /// The baseline has no value.
    New,
}

pub(crate) fn write_sentence(signal: &Signal, wording: &Wording<'_>) -> String {
    let Signal { shift, kind, .. } = signal;
    let own_instance = if signal.callee.is_none() { signal.instance.as_deref() } else { None };
    let mut place =
        if wording.place.is_empty() { own_instance.unwrap_or("") } else { wording.place };
    let is_of_requests = wording.is_of_requests.unwrap_or_else(|| infer_requests(signal, wording));
    let has_risen = find_trend(shift) != Trend::Steady && shift.after > shift.before.or(Some(0.0));
    let mut qualifier = drop_repeated_parts(wording.qualifier, &shift.title);
    let mut text = if signal.is_left_over {
        format!("{} stayed near {}{}", shift.title, shift.after_text, wording.suffix)
    } else if is_of_requests {
        let is_method = wording.route.is_empty() && HTTP_METHODS.contains(&qualifier.as_str());
        let method = if is_method { std::mem::take(&mut qualifier) } else { String::new() };
        word_requests(signal, wording, &method)
    } else if wording.template.contains("{instance}") && has_risen {
        // The count is the window's highest, but the time is that of the first one.
        let is_several = place.is_empty() && shift.after.is_some_and(|count| count > 1.0);
        let joint = if is_several { ", the first at" } else { " at" };
        let who = match std::mem::take(&mut place) {
            "" => format_count(&shift.after_text, "instance"),
            name => name.to_owned(),
        };
        let format =
            |at: Micros| wording.window.map_or_else(|| at.clock(), |window| window.format_time(at));
        let when = shift.began.map(|at| format!("{joint} {}", format(at))).unwrap_or_default();
        wording.template.replace("{instance}", &who) + &when
    } else if wording.template.contains("{value}") && shift.after.is_some() {
        wording.template.replace("{value}", &shift.after_text) + &compare(shift)
    } else if *kind == SignalKind::Stopped && !wording.template.is_empty() {
        wording.template.to_owned() + &compare(shift)
    } else if qualifier.is_empty() || shift.title.ends_with(')') {
        word_level(&shift.title, shift, wording.suffix)
    } else {
        let subject = format!("{} ({})", shift.title, std::mem::take(&mut qualifier));
        word_level(&subject, shift, wording.suffix)
    };
    if !qualifier.is_empty() {
        text = format!("{text}, for {qualifier}");
    }
    if !place.is_empty() {
        text = format!("{text}, on {place}");
    }
    if signal.is_left_over {
        text.push_str(" (left over from before the window)");
    }
    text
}

/// Leaves out each part of several words that the title has already. A single word may be a name.
pub(super) fn drop_repeated_parts(qualifier: &str, title: &str) -> String {
    let title = title.to_lowercase();
    let is_in_title = |word: &str| title.split(' ').any(|other| other == word);
    let is_repeated = |part: &str| part.contains(' ') && part.split(' ').all(is_in_title);
    qualifier.split(", ").filter(|part| !is_repeated(part)).collect::<Vec<_>>().join(", ")
}

fn infer_requests(signal: &Signal, wording: &Wording<'_>) -> bool {
    let has_subject = signal.is_total || signal.callee.is_some() || !wording.route.is_empty();
    match signal.kind {
        SignalKind::OwnTime | SignalKind::Waiting => true,
        SignalKind::Traffic | SignalKind::Latency => has_subject,
        SignalKind::Errors => has_subject && signal.shift.after_text.ends_with('%'),
        _ => false,
    }
}

fn find_trend(shift: &MetricShift) -> Trend {
    let Some(before) = shift.before else { return Trend::New };
    let after = shift.after.unwrap_or(0.0);
    // Any share is a large multiple of zero, so a rise from 0% counts only if its score is high
    // enough.
    let is_stray_failure = before == 0.0 && shift.after_text.ends_with('%');
    let has_moved = shift.score >= MOVED * DETAIL_WEIGHT
        || !is_stray_failure && after.max(before) >= NOTABLE_RATIO * after.min(before);
    if !has_moved || shift.before_text == shift.after_text {
        Trend::Steady
    } else if after > before {
        Trend::Rose
    } else {
        Trend::Fell
    }
}

/// Such as `, up from 21 ms`; empty if there is no change or no baseline.
pub(super) fn compare(shift: &MetricShift) -> String {
    match find_trend(shift) {
        Trend::Rose => format!(", up from {}", shift.before_text),
        Trend::Fell => format!(", down from {}", shift.before_text),
        Trend::Steady | Trend::New => String::new(),
    }
}

fn word_level(subject: &str, shift: &MetricShift, suffix: &str) -> String {
    let MetricShift { before_text: before, after_text: after, .. } = shift;
    match find_trend(shift) {
        Trend::New if shift.after.is_none() => format!("{subject} had no data"),
        _ if shift.after.is_none() => format!("{subject} stopped being reported, from {before}"),
        Trend::New => format!("{subject} appeared, at {after}{suffix}"),
        Trend::Rose => format!("{subject} rose to {after}{suffix}, from {before}"),
        Trend::Fell => format!("{subject} fell to {after}{suffix}, from {before}"),
        Trend::Steady => format!("{subject} stayed near {after}{suffix}"),
    }
}

/// What a sentence about requests counts.
struct Subject {
    /// Such as `calls to db`.
    plural: String,
    /// Such as `call`.
    noun: &'static str,
    /// Such as `Calls to db take`.
    taking: String,
}

impl Subject {
    /// `method` is an HTTP method without a route, or empty.
    fn of(signal: &Signal, route: &str, method: &str) -> Self {
        let join = |start: &str, word: &str, name: &str| match name {
            "" => start.to_owned(),
            _ => format!("{start} {word} {name}"),
        };
        let new = |plural: String, noun| {
            let plural = if method.is_empty() { plural } else { format!("{method} {plural}") };
            Self { taking: format!("{} take", capitalize(&plural)), plural, noun }
        };
        match (&signal.messages, &signal.callee) {
            (Some(Messages::Consumed { topic }), _) => Self {
                taking: join("Handling a message", "from", topic) + " takes",
                ..new(join("messages", "from", topic), "message")
            },
            (Some(Messages::Published { topic }), _) => Self {
                taking: join("Publishing a message", "to", topic) + " takes",
                ..new(join("messages published", "to", topic), "message")
            },
            (_, Some(callee)) => {
                let callee = signal.instance.as_ref().unwrap_or(callee);
                let route = if route.is_empty() { String::new() } else { format!(" ({route})") };
                new(format!("calls to {callee}{route}"), "call")
            }
            _ if route.is_empty() => new("requests".to_owned(), "request"),
            // The name of a command or an operation is no place to which requests go.
            _ if !route.contains('/') => new(format!("requests ({route})"), "request"),
            _ => Self {
                taking: format!("{route} takes"),
                ..new(format!("requests to {route}"), "request")
            },
        }
    }
}

fn word_requests(signal: &Signal, wording: &Wording<'_>, method: &str) -> String {
    let shift = &signal.shift;
    let Subject { plural, noun, taking } = Subject::of(signal, wording.route, method);
    let after = &shift.after_text;
    let change = compare(shift);
    match signal.kind {
        SignalKind::Traffic | SignalKind::Stopped => {
            let subject = match &signal.messages {
                Some(Messages::Consumed { .. }) => {
                    plural.replacen("messages", "messages handled", 1)
                }
                _ => plural,
            };
            if shift.before.is_none() && shift.after.is_some_and(|rate| rate > 0.0) {
                return format!("{} are new, at {after}", capitalize(&subject));
            }
            word_level(&capitalize(&subject), shift, "")
        }
        _ if shift.after.is_none() => format!("No {plural} were measured"),
        SignalKind::Errors if shift.after == Some(0.0) => format!("No {plural} fail{change}"),
        SignalKind::Errors => {
            let count = match wording.requests.map(f64::round) {
                Some(count) if (1.0..FEW_REQUESTS).contains(&count) => {
                    format!(" (about {})", format_count(count, noun))
                }
                _ => String::new(),
            };
            format!("{after} of {plural} fail{count}{change}")
        }
        SignalKind::OwnTime => format!("{taking} {after} without onward calls{change}"),
        SignalKind::Waiting => format!("{} wait {after} outside it{change}", capitalize(&plural)),
        _ => format!("{taking} {after}{change}"),
    }
}

/// A value with two digits and its unit, which is as `format_value` takes it.
pub fn format_figure(value: f64, unit: &str) -> String {
    let rounded = round_to_digits(value, 2);
    match (unit, unit.strip_suffix("/s")) {
        ("%", _) => format_figure(value / 100.0, "ratio"),
        ("ratio", _) if value > 0.0 && value < SMALLEST_SHARE => "<0.1%".to_owned(),
        ("ratio", _) if round_to_digits(value, 5) < 1.0 && rounded >= 1.0 => ">99%".to_owned(),
        ("ratio", _) => format_value(rounded, unit),
        ("cores" | "messages", _) if rounded == 1.0 => format!("1 {}", unit.trim_end_matches('s')),
        ("messages", _) => format_value(rounded, unit),
        _ if value == 0.0 => "0".to_owned(),
        ("ms", _) if value >= 1e3 => format_figure(value / 1e3, "s"),
        ("s", _) => {
            // Rounds to two digits in the largest unit that fits, such as minutes, rather than in
            // seconds.
            let size = LONG_UNITS_SECS.into_iter().find(|size| value >= *size).unwrap_or(1.0);
            format_value(size * round_to_digits(value / size, 2), unit)
        }
        (_, Some(time @ ("s" | "ms" | "µs" | "ns"))) => {
            format!("{} per second", format_value(rounded, time))
        }
        _ => format_value(rounded, unit),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn measure(kind: SignalKind, before: Option<f64>, after: f64, unit: &str) -> Signal {
        let shift = MetricShift {
            title: "Queued tasks".to_owned(),
            before,
            after: Some(after),
            before_text: before.map(|value| format_figure(value, unit)).unwrap_or_default(),
            after_text: format_figure(after, unit),
            ..MetricShift::default()
        };
        Signal::new("web", kind, shift)
    }

    #[test]
    fn a_figure_has_two_digits_and_a_readable_unit() {
        for (value, unit, text) in [
            (0.02149, "s", "21 ms"),
            (936e6, "ns/s", "940 ms per second"),
            (71.0, "s", "1.2 min"),
            (0.996, "ratio", ">99%"),
            (0.0004, "ratio", "<0.1%"),
            (0.0, "/s", "0"),
            (4_321.0, "", "4,300"),
        ] {
            assert_eq!(format_figure(value, unit), text);
        }
    }

    #[test]
    fn a_sentence_has_the_value_then_the_baseline_and_then_the_place() {
        let mut slow = measure(SignalKind::Latency, Some(0.021), 4.0, "s");
        slow.callee = Some("db".to_owned());
        assert_eq!(
            write_sentence(&slow, &Wording::default()),
            "Calls to db take 4 s, up from 21 ms"
        );
        let mut queue = measure(SignalKind::Gauge, Some(0.0), 50.0, "");
        queue.instance = Some("web-02".to_owned());
        assert_eq!(
            write_sentence(&queue, &Wording::default()),
            "Queued tasks rose to 50, from 0, on web-02"
        );
    }

    #[test]
    fn a_share_of_few_new_requests_has_their_number_and_no_baseline() {
        let failing = measure(SignalKind::Errors, None, 1.0, "ratio");
        let wording = Wording { route: "GET /a", requests: Some(3.0), ..Wording::default() };
        let text = write_sentence(&failing, &wording);
        assert_eq!(text, "100% of requests to GET /a fail (about 3 requests)");
    }

    #[test]
    fn the_time_of_several_instances_is_that_of_the_first() {
        let write = |count| {
            let mut down = measure(SignalKind::Down, Some(0.0), count, "");
            down.shift.began = Some(evidence::time::Micros::from_secs(60));
            write_sentence(&down, &Wording { template: "{instance} left", ..Wording::default() })
        };
        assert_eq!(write(1.0), "1 instance left at 00:01:00");
        assert_eq!(write(4.0), "4 instances left, the first at 00:01:00");
    }

    #[test]
    fn what_sets_a_series_apart_is_in_the_subject() {
        let write = |signal: &Signal, route, qualifier| {
            write_sentence(signal, &Wording { route, qualifier, ..Wording::default() })
        };
        let queue = measure(SignalKind::Gauge, Some(0.0), 50.0, "");
        assert_eq!(
            write(&queue, "", "mail, tasks queued"),
            "Queued tasks (mail) rose to 50, from 0"
        );
        let mut rate = measure(SignalKind::Traffic, Some(8.0), 2.0, "/s");
        assert_eq!(write(&rate, "del", ""), "Requests (del) fell to 2/s, from 8/s");
        rate.callee = Some("db".to_owned());
        assert_eq!(write(&rate, "", "POST"), "POST calls to db fell to 2/s, from 8/s");
        rate.shift.before = None;
        assert_eq!(write(&rate, "", ""), "Calls to db are new, at 2/s");
    }
}
