//! Writes a store's samples as OpenMetrics text, which `promtool` loads into a real Prometheus.

use std::fmt::{self, Write};
use std::ops::RangeInclusive;

use crate::store::{Labels, Metadata, MetricStore, Sample, read_label};

/// Writes every sample in `window_ms`, one series after another. To keep the text small, pass a
/// [`Bounded`](crate::store::Bounded) store.
pub fn openmetrics(store: &dyn MetricStore, window_ms: RangeInclusive<i64>) -> String {
    let mut text = String::new();
    // Writing to a String never fails.
    let _ = write_store(&mut text, store, &window_ms);
    text
}

fn write_store(
    text: &mut String,
    store: &dyn MetricStore,
    window_ms: &RangeInclusive<i64>,
) -> fmt::Result {
    let mut samples = Vec::new();
    let mut described = "";
    for (position, labels) in store.series().iter().enumerate() {
        samples.clear();
        store.read(position, window_ms.clone(), &mut samples);
        if samples.is_empty() {
            continue;
        }
        let name = read_label(labels, "__name__");
        if name != described {
            described = name;
            if let Some(metadata) = store.metadata().iter().find(|metadata| metadata.name == name) {
                write_metadata(text, metadata)?;
            }
        }
        let series = format_series(name, labels);
        for sample in &samples {
            write_sample(text, &series, *sample)?;
        }
    }
    writeln!(text, "# EOF")
}

fn write_metadata(text: &mut String, Metadata { name, kind, help }: &Metadata) -> fmt::Result {
    // OpenMetrics names the family of a counter without the suffix of its samples.
    let family = name.strip_suffix("_total").filter(|_| *kind == "counter").unwrap_or(name);
    writeln!(text, "# HELP {family} {}\n# TYPE {family} {kind}", escape(help))
}

fn format_series(name: &str, labels: &Labels) -> String {
    let pairs: Vec<String> = labels
        .iter()
        .filter(|(label, _)| **label != *"__name__")
        .map(|(label, value)| format!("{label}=\"{}\"", escape(value)))
        .collect();
    if pairs.is_empty() { name.to_owned() } else { format!("{name}{{{}}}", pairs.join(",")) }
}

fn write_sample(text: &mut String, series: &str, Sample { at_ms, value }: Sample) -> fmt::Result {
    writeln!(text, "{series} {value} {}", at_ms as f64 / 1_000.0)
}

fn escape(text: &str) -> String {
    text.replace('\\', r"\\").replace('"', "\\\"").replace('\n', r"\n")
}
