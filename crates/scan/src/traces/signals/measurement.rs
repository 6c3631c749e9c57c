//! Words one measurement of an operation, and stores it in a signal.
//!
//! A sentence has up to four parts: the statement, the baseline, the instance and a note. For example,
//! "api spends 79 ms in GET /prices outside its traced calls" is followed by ", up from 9 ms",
//! ", on api-2" and " (median in traces)".

use crate::traces::assessment::Shift;
use crate::traces::calls::{Measure, Sides, Target};
use crate::traces::compare::Row;
use crate::traces::headline::{Figures, name_operation, name_topic, read_median, state_time};
use crate::traces::parts::Share;
use evidence::display::{format_count, format_grouped, format_latency, format_share, shorten};
use service_types::changes::{MetricShift, Signal, SignalKind};
use service_types::traces::Timing;

/// These two keep a signal's key short, however long the names of spans are.
const MAX_SCOPE_CHARS: usize = 100;
const MAX_KEY_SERVICE_CHARS: usize = 50;

/// A time, a count or a share, in the baseline and in the window.
pub(super) struct Measurement {
    kind: SignalKind,
    title: String,
    values: Sides<Option<f64>>,
    /// The values as they are shown, such as `79 ms`.
    texts: Sides<String>,
    /// The start of its sentence, with the window's value.
    statement: String,
    /// The end of its sentence, such as ` (median in traces)`; may be empty.
    note: String,
}

impl Measurement {
    pub(crate) fn of_medians(row: &Row, timings: Sides<&Timing>, measure: Measure) -> Self {
        Self::of_times(row, measure, timings.map(|timing| read_median(timing, measure)))
    }

    pub(crate) fn of_times(row: &Row, measure: Measure, ms: Sides<Option<f64>>) -> Self {
        let (kind, title) = match measure {
            Measure::Own => (SignalKind::OwnTime, "Own time"),
            Measure::Waiting if row.is_queued => (SignalKind::Waiting, "Time in the queue"),
            Measure::Waiting => (SignalKind::Waiting, "Waiting"),
            _ if row.target == Target::Pool => (SignalKind::Latency, "Time to get a connection"),
            _ if row.target == Target::Topic => (SignalKind::Latency, "Time to publish"),
            _ => (SignalKind::Latency, "Call time"),
        };
        let texts = ms.map(|ms| ms.map_or_else(|| "none".to_owned(), format_latency));
        let mut statement = state_time(row, &row.service, measure, &texts.window);
        let mut note = " (median in traces)";
        if ms.window.is_none() {
            let name = name_operation(row);
            statement = format!("The window's traces have no time for {} ({name})", row.service);
            note = "";
        }
        let title = title.to_owned();
        Self { kind, title, values: ms, texts, statement, note: note.to_owned() }
    }

    pub(crate) fn of_slowdown(row: &Row, timings: Sides<&Timing>, shift: Shift) -> Self {
        let Figures { ms, are_medians } = Figures::choose(timings, shift);
        let mut measurement = Self::of_times(row, shift.measure, ms.map(|ms| Some(*ms)));
        if !are_medians {
            measurement.title += ", geometric mean";
            " (geometric mean in traces)".clone_into(&mut measurement.note);
        }
        if !shift.is_confirmed() {
            measurement.title += ", unconfirmed";
            let traces = format_count(timings.window.requests, "trace");
            measurement.note =
                format!(" (unconfirmed: {traces} against {})", timings.baseline.requests);
        }
        measurement
    }

    pub(crate) fn of_failures(row: &Row, timings: Sides<&Timing>) -> Self {
        let kind = SignalKind::Errors;
        let service = &row.service;
        let name = name_operation(row);
        // Its calls that succeeded are in other rows, so a share would mislead.
        if row.target == Target::Unanswered {
            let texts = timings.map(|timing| format_grouped(timing.failed as u64));
            let calls = format_count(&texts.window, "traced call");
            return Self {
                kind,
                title: "Failed calls without a server span".to_owned(),
                values: timings.map(|timing| Some(timing.failed as f64)),
                statement: format!("{calls} to {service} ({name}) failed without a server span"),
                texts,
                note: String::new(),
            };
        }
        let (title, attempts) = match row.target {
            Target::Pool => (
                "Failures to get a connection",
                format!("attempts of {service} to get a connection"),
            ),
            Target::Topic => {
                let topic = name_topic(row, " to ");
                ("Failures to publish", format!("attempts of {service} to publish{topic}"))
            }
            Target::Unnamed => ("Failed calls", format!("calls from {service} ({name})")),
            _ if row.messages.is_some() => {
                ("Failed messages", format!("messages{} in {service}", name_topic(row, " from ")))
            }
            _ => ("Failed calls", format!("calls to {service} ({name})")),
        };
        let shares = timings.map(|timing| Share { count: timing.failed, total: timing.calls });
        let texts = shares.map(|share| describe_share(*share));
        Self {
            kind,
            title: title.to_owned(),
            values: shares.map(|share| share.value()),
            statement: format!("{} of traced {attempts} fail", texts.window),
            texts,
            note: String::new(),
        }
    }

    /// `shares` says how many of the caller's traces have the call.
    pub(crate) fn of_stopped_call(row: &Row, caller: &str, shares: Sides<Share>) -> Self {
        let texts = shares.map(|share| describe_counts(*share));
        let name = name_operation(row);
        let (title, action) = match row.target {
            Target::Topic => ("Traces that publish", format!("publish{}", name_topic(row, " to "))),
            _ if caller == row.service => ("Traces with the call", format!("have the call {name}")),
            _ => ("Traces with the call", format!("call {} ({name})", row.service)),
        };
        Self {
            kind: SignalKind::Stopped,
            title: title.to_owned(),
            values: shares.map(|share| share.value()),
            statement: format!("{} traces of {caller} {action}", texts.window),
            texts,
            note: String::new(),
        }
    }

    pub(crate) fn of_new_call(row: &Row, caller: &str, share: Share) -> Self {
        let text = describe_counts(share);
        let name = name_operation(row);
        let callee =
            if caller == row.service { String::new() } else { format!(" to {}", row.service) };
        Self {
            kind: SignalKind::Traffic,
            title: "Traces with the new call".to_owned(),
            values: Sides { baseline: None, window: share.value() },
            statement: format!("{text} traces of {caller} have a new call{callee} ({name})"),
            texts: Sides { baseline: "none".to_owned(), window: text },
            note: String::new(),
        }
    }

    /// Such as `, up from 21 ms`. Empty if the figures look the same, or one is missing.
    fn compare_with_baseline(&self) -> String {
        let (Some(before), Some(after)) = (self.values.baseline, self.values.window) else {
            return String::new();
        };
        if self.texts.baseline == self.texts.window {
            return String::new();
        }
        let direction = if after < before { "down" } else { "up" };
        format!(", {direction} from {}", self.texts.baseline)
    }

    /// `service` is the one under which "What changed" lists the signal.
    pub(crate) fn into_signal(
        self,
        row: &Row,
        service: &str,
        instance: Option<&str>,
        score: f64,
    ) -> Signal {
        let comparison = self.compare_with_baseline();
        let Self { kind, title, values, texts, statement, note } = self;
        let place = instance.map(|instance| format!(", on {instance}")).unwrap_or_default();
        let operation = &row.operation;
        let scope = shorten(&format!("{} {}", operation.service, operation.name), MAX_SCOPE_CHARS);
        let owner = shorten(instance.unwrap_or(service), MAX_KEY_SERVICE_CHARS);
        let shift = MetricShift {
            key: format!("spans {title} {owner} {scope}"),
            name: "spans".to_owned(),
            title,
            scope,
            before: values.baseline,
            after: values.window,
            before_text: texts.baseline,
            after_text: texts.window,
            score,
            ..MetricShift::default()
        };
        let mut signal = Signal::new(service, kind, shift);
        signal.text = format!("{statement}{comparison}{place}{note}");
        signal.instance = instance.map(str::to_owned);
        if service == row.service {
            signal.messages.clone_from(&row.messages);
        }
        signal
    }
}

/// Such as `40% (8 of 20)`.
fn describe_share(share: Share) -> String {
    let Some(value) = share.value() else { return "no calls".to_owned() };
    format!("{} ({})", format_share(value), describe_counts(share))
}

fn describe_counts(share: Share) -> String {
    let [count, total] = [share.count, share.total].map(|count| format_grouped(count as u64));
    format!("{count} of {total}")
}
