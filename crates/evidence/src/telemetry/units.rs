//! The spellings of units, and the units and types that the names of metrics and fields imply.

/// What the series of a histogram, a summary or a counter add to the name of their family.
pub const FAMILY_SUFFIXES: &[&str] = &["_bucket", "_count", "_sum", "_total"];

/// A unit of time or of size.
#[derive(Clone, Copy, Debug, PartialEq)]
#[non_exhaustive]
pub struct Measure {
    pub is_time: bool,
    /// In nanoseconds or bytes.
    pub scale: f64,
    /// Includes the space that separates it from a number.
    pub symbol: &'static str,
}

impl Measure {
    #[inline]
    pub fn parse(word: &str) -> Option<Self> {
        let (is_time, scale, symbol) = match word {
            "ns" | "nanos" | "nanosecond" | "nanoseconds" => (true, 1.0, " ns"),
            "µs" | "μs" | "us" | "micros" | "microsecond" | "microseconds" => (true, 1e3, " µs"),
            "ms" | "msec" | "millis" | "millisecond" | "milliseconds" => (true, 1e6, " ms"),
            "s" | "sec" | "secs" | "second" | "seconds" => (true, 1e9, " s"),
            "m" | "min" | "mins" | "minute" | "minutes" => (true, 60e9, " min"),
            "h" | "hr" | "hrs" | "hour" | "hours" => (true, 3_600e9, " h"),
            "d" | "day" | "days" => (true, 86_400e9, " d"),
            "B" | "byte" | "bytes" => (false, 1.0, " B"),
            "kB" | "KB" | "kb" => (false, 1e3, " kB"),
            "MB" | "mb" => (false, 1e6, " MB"),
            "GB" | "gb" => (false, 1e9, " GB"),
            "TB" | "tb" => (false, 1e12, " TB"),
            "KiB" | "Ki" | "kib" => (false, 1_024.0, " KiB"),
            "MiB" | "Mi" | "mib" => (false, 1_048_576.0, " MiB"),
            "GiB" | "Gi" | "gib" => (false, 1_073_741_824.0, " GiB"),
            "TiB" | "Ti" | "tib" => (false, 1_099_511_627_776.0, " TiB"),
            _ => return None,
        };
        Some(Self { is_time, scale, symbol })
    }
}

/// Infers a unit that charts can scale from the last word of a name; empty if unknown.
pub(crate) fn unit_of_name(name: &str) -> &'static str {
    let name = name.strip_suffix("_total").or_else(|| name.strip_suffix("_sum")).unwrap_or(name);
    // The JMX exporter runs the words of Kafka's names together.
    if name.ends_with("timems") {
        return "ms";
    }
    let is_border = |pair: &[u8]| matches!(pair, [_, b'_' | b'.'] | [b'a'..=b'z', b'A'..=b'Z']);
    let border = name.as_bytes().windows(2).rposition(is_border);
    let (rest, last) = name.split_at(border.map_or(name.len(), |before| before + 1));
    let is_rate = ["_per", ".per", "Per"].iter().any(|per| rest.ends_with(per));
    let (rest, last) = (rest.to_lowercase(), last.trim_start_matches(['_', '.']).to_lowercase());
    // `orders_us` is not a time, and `time_to_first_byte` is not a size.
    let is_time = ["duration", "elapsed", "latency", "time"].iter().any(|it| rest.contains(it));
    let is_vague = matches!(last.as_str(), "s" | "us" | "second") && !is_time;
    if is_rate || is_vague || last == "byte" {
        return "";
    }
    match Measure::parse(&last).map(|measure| measure.symbol.trim_start()) {
        Some("B") => "bytes",
        Some(time @ ("ns" | "µs" | "ms" | "s")) => time,
        _ => "",
    }
}

/// Infers the unit from the name of a document's field; empty if unknown.
pub fn unit_of_field(field: &str) -> &'static str {
    // The Elastic Common Schema defines `event.duration` in nanoseconds.
    if field == "event.duration" { "ns" } else { unit_of_name(field) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_word_of_a_name_is_its_unit() {
        for (unit, names) in [
            ("ns", "event.duration duration_ns"),
            ("µs", "transaction.duration.us lock_wait_microseconds_total"),
            ("ms", "took_ms elapsedMillis latencyMS TIME_MS network_totaltimems"),
            ("s", "cpu_seconds_total response_time_s"),
            ("bytes", "http.response.body.bytes"),
            ("", "orders_us requests_per_sec bytesPerSec time_to_first_byte heap_mb items TPS"),
        ] {
            for name in names.split(' ') {
                assert_eq!(unit_of_field(name), unit, "{name}");
            }
        }
    }
}
