//! The units and types that the names of metrics and fields imply.

use crate::values::units::{Dimension, Unit};

/// What the series of a histogram, a summary or a counter add to the name of their family.
pub const FAMILY_SUFFIXES: &[&str] = &["_bucket", "_count", "_sum", "_total"];

/// A [`Unit`] of time or of size.
#[derive(Clone, Copy, Debug, PartialEq)]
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
        let Unit { dimension, scale, suffix } = Unit::parse(word)?;
        let is_time = match dimension {
            Dimension::Time => true,
            Dimension::Size => false,
            _ => return None,
        };
        Some(Self { is_time, scale, symbol: suffix })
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
    match Unit::parse(&last).map(|unit| unit.symbol()) {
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
