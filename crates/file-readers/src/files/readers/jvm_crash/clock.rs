//! The time of a crash, which HotSpot writes in the machine's zone.

use crate::input::Input;
use crate::input::text::{after, before, copy_field};
use evidence::time::Micros;

/// Names that are ambiguous only when people write them, because they keep them in summer, and
/// Windows' name for UTC.
const EXACT_ZONES: &[(&str, &str)] = &[
    ("WET", "+00:00"),
    ("WEST", "+01:00"),
    ("CET", "+01:00"),
    ("EET", "+02:00"),
    ("ACST", "+09:30"),
    ("AEST", "+10:00"),
    ("NZST", "+12:00"),
    ("AKST", "-09:00"),
    ("Coordinated Universal Time", "+00:00"),
];

#[derive(Default)]
pub(super) struct Clock {
    /// Such as `7 Apr 2026 16:12:44`.
    local: Option<String>,
    /// An abbreviation, an offset or a Windows name. Early releases of JDK 8 state none.
    zone: String,
    pub uptime_secs: Option<f64>,
}

impl Clock {
    /// Reads `Time: Tue Apr  7 16:12:44 2026 CST elapsed time: 5.2 seconds`, or one of the three
    /// lines into which JDK 8 splits it. Returns `false` for other lines.
    pub fn read_line(&mut self, text: &str) -> bool {
        let Some((key, value)) = text.split_once(": ") else { return false };
        match key {
            "Time" | "time" if self.local.is_none() => {
                let words: Vec<_> =
                    before(value, "elapsed time").split_whitespace().take(16).collect();
                let [_, month, day, time, year, zone @ ..] = words.as_slice() else { return false };
                self.local = Some(copy_field(&format!("{day} {month} {year} {time}")));
                self.zone = copy_field(&zone.join(" "));
            }
            "timezone" if self.zone.is_empty() => self.zone = copy_field(value.trim()),
            "elapsed time" => {}
            _ => return false,
        }
        let uptime = after(text, "elapsed time: ").and_then(|rest| before(rest, " ").parse().ok());
        self.uptime_secs = self.uptime_secs.or(uptime);
        true
    }

    /// Returns the time, and what to call its zone if it could not be converted to UTC.
    pub fn resolve(&self, input: &Input<'_>) -> Option<(Micros, Option<String>)> {
        let (times, local, zone) = (&input.times, self.local.as_ref()?, self.zone.as_str());
        let exact = EXACT_ZONES.iter().find(|(name, _)| *name == zone);
        let stated = format!("{local} {}", exact.map_or(zone, |(_, offset)| offset));
        let (timestamp, rest) = times.parser.parse(&stated)?;
        let is_chosen = input.options.zone.is_some();
        if timestamp.zoned && rest.is_empty() {
            // The output of `inquest read` has `assumed_utc` set for a crash in UTC.
            let is_default = zone == "UTC" && !is_chosen;
            return Some((
                if is_default { times.to_utc(timestamp.at) } else { timestamp.at },
                None,
            ));
        }
        let name = Some(zone).filter(|zone| !zone.is_empty());
        times.note_ambiguous_zone(name);
        let (at, _) = times.parse(local)?;
        Some((at, (!is_chosen).then(|| name.unwrap_or("local time").to_owned())))
    }
}
