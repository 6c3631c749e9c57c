//! Elapsed times and latencies.

/// Formats microseconds in their two largest units: `45 s`, `2 h 5 min`, `4 d 2 h`. A negative
/// duration counts as zero.
pub fn format_duration(micros: i64) -> String {
    format_duration_with(micros, ' ')
}

/// Like [`format_duration`], with `space` between each number and its unit.
pub fn format_duration_with(micros: i64, space: char) -> String {
    let secs = micros.max(0) / 1_000_000;
    let (days, hours, mins) = (secs / 86_400, secs / 3_600 % 24, secs / 60 % 60);
    match (days, hours, mins) {
        (0, 0, 0) => format!("{secs}{space}s"),
        (0, 0, _) => format!("{mins}{space}min"),
        (0, _, 0) => format!("{hours}{space}h"),
        (0, _, _) => format!("{hours}{space}h {mins}{space}min"),
        (_, 0, _) => format!("{days}{space}d"),
        _ => format!("{days}{space}d {hours}{space}h"),
    }
}

/// Formats milliseconds that were measured: `0.4 ms`, `640 ms`, `5.2 s`.
pub fn format_latency(ms: f64) -> String {
    match ms {
        _ if ms >= 10_000.0 => format!("{:.0} s", ms / 1000.0),
        _ if ms >= 1000.0 => format!("{:.1} s", ms / 1000.0),
        _ if ms >= 10.0 => format!("{ms:.0} ms"),
        _ => format!("{} ms", (ms * 10.0).round() / 10.0),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_duration_shows_its_two_largest_units() {
        let secs = [-5, 59, 60, 3_600, 7_500, 86_460, 354_000];
        assert_eq!(
            secs.map(|secs| format_duration(secs * 1_000_000)),
            ["0 s", "59 s", "1 min", "1 h", "2 h 5 min", "1 d", "4 d 2 h"]
        );
    }
}
