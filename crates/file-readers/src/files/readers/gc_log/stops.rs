//! The share of time that the application was paused, and its longest stop for any reason.

use super::{Pause, round_ms};
use evidence::display::format_percent;
use evidence::time::Micros;
use serde::Serialize;
use std::collections::BTreeMap;
use std::fmt::Display;

const MINUTE_SECS: i64 = 60;
/// About a year.
const MAX_MINUTES: usize = 500_000;
const LISTED_MINUTES: usize = 5;

#[derive(Clone, Debug, Default, Serialize)]
pub(super) struct Stops {
    /// Its `name` is the JVM's operation, or empty if the log omits that.
    longest_safepoint: Option<Pause>,
    /// From the first pause to the last, if they are at least a minute apart.
    paused_percent: Option<f64>,
    /// The minute with the most time paused comes first.
    worst_minutes: Vec<Minute>,
}

#[derive(Clone, Debug, Serialize)]
struct Minute {
    #[serde(serialize_with = "crate::input::time::serialize")]
    at: Option<Micros>,
    uptime_secs: Option<i64>,
    paused_ms: f64,
    paused_percent: f64,
}

#[derive(Default)]
pub(super) struct Tracker {
    pub longest_safepoint: Option<Pause>,
    /// Milliseconds paused, by the start of the minute in seconds.
    minutes: BTreeMap<i64, f64>,
    /// The first and the last pause, in seconds.
    span: Option<(i64, i64)>,
}

impl Tracker {
    pub(crate) fn add_pause(&mut self, time: Micros, duration_ms: f64) {
        let secs = time.secs();
        let (first, last) = self.span.unwrap_or((secs, secs));
        self.span = Some((first.min(secs), last.max(secs)));
        if self.minutes.len() < MAX_MINUTES {
            *self.minutes.entry(secs - secs.rem_euclid(MINUTE_SECS)).or_default() += duration_ms;
        }
    }

    pub fn finish(self, is_uptime: bool) -> Stops {
        let secs = self.span.map(|(first, last)| last - first).filter(|it| *it >= MINUTE_SECS);
        let paused_percent = secs.map(|secs| to_percent(self.minutes.values().sum(), secs));
        let mut minutes: Vec<_> = self.minutes.into_iter().collect();
        minutes.sort_by(|(_, left), (_, right)| right.total_cmp(left));
        let worst = minutes.into_iter().take(LISTED_MINUTES).map(|(start, ms)| Minute {
            at: (!is_uptime).then(|| Micros::from_secs(start)),
            uptime_secs: is_uptime.then_some(start),
            paused_ms: round_ms(ms),
            paused_percent: to_percent(ms, MINUTE_SECS),
        });
        Stops {
            longest_safepoint: self.longest_safepoint,
            paused_percent,
            worst_minutes: worst.collect(),
        }
    }
}

/// Rounded to two decimals, unless that would turn a part of the time into none or all of it.
fn to_percent(paused_ms: f64, secs: i64) -> f64 {
    let hundredths = (paused_ms * 10.0 / secs as f64).min(10_000.0);
    let is_near_an_end = !(0.5..9_999.5).contains(&hundredths);
    if is_near_an_end { hundredths / 100.0 } else { hundredths.round() / 100.0 }
}

fn describe_time(at: Option<Micros>, uptime_secs: Option<impl Display>) -> Option<String> {
    let clock = at.map(|at| format!("{} UTC", at.clock()));
    clock.or(uptime_secs.map(|secs| format!("{secs} s of uptime")))
}

impl Stops {
    /// The sentences that continue the summary, each with a space before it.
    pub fn describe(&self) -> String {
        let mut text = String::new();
        if let Some(percent) = self.paused_percent {
            let worst = self.worst_minutes.first().filter(|it| it.paused_percent > percent);
            let peak = worst.and_then(|it| {
                let start = describe_time(it.at, it.uptime_secs)?;
                Some(format!(
                    ", and {} of the minute from {start}",
                    format_percent(it.paused_percent)
                ))
            });
            let percent = format_percent(percent);
            text += &format!(" Paused {percent} of the time{}.", peak.unwrap_or_default());
        }
        if let Some(Pause { duration_ms, at, uptime_secs, name, .. }) = &self.longest_safepoint {
            let time = describe_time(*at, *uptime_secs).map(|time| format!(" at {time}"));
            let cause = if name.is_empty() { String::new() } else { format!(", for {name}") };
            text += &format!(
                " Longest safepoint: {duration_ms} ms{}{cause}.",
                time.unwrap_or_default()
            );
        }
        text
    }
}
