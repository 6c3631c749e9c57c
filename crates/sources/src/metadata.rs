//! Describes a metric with the help text and unit that its source declares.

use crate::Sources;
use crate::completion::MAX_ITEMS;
use evidence::query::{MetricDescription, MetricUse, Statistic};
use evidence::reading::{Cell, Table};
use std::collections::HashMap;

/// A longer help text is an explanation, and does not fit the heading of a chart.
const MAX_TITLE_CHARS: usize = 60;

/// The metadata of a source, by the name of the metric.
#[derive(Default)]
pub(crate) struct Declarations(HashMap<String, Declaration>);

#[derive(PartialEq)]
struct Declaration {
    metric_type: String,
    /// Empty if the help text is no title.
    title: String,
    unit: &'static str,
}

impl Declarations {
    /// The columns are the metric, its type, its unit and its help text.
    pub fn read(table: &Table) -> Self {
        fn read_cell(row: &[Cell], column: usize) -> &str {
            if let Some(Cell::Text(text)) = row.get(column) { text } else { "" }
        }
        let rows = table.rows.iter().take(MAX_ITEMS);
        let mut uses = HashMap::<&str, usize>::new();
        for row in rows.clone() {
            *uses.entry(read_cell(row, 3)).or_default() += 1;
        }
        let mut declarations = HashMap::<String, Declaration>::new();
        for row in rows {
            let help = read_cell(row, 3);
            let title = help.trim().trim_end_matches('.');
            // Exporters give the same placeholder to every metric that has no help text.
            let is_title = uses.get(help) == Some(&1)
                && title.chars().count() <= MAX_TITLE_CHARS
                && title.contains(' ')
                && !title.contains(['.', '_', '=']);
            let declaration = Declaration {
                metric_type: read_cell(row, 1).to_owned(),
                title: if is_title { title.to_owned() } else { String::new() },
                unit: read_unit(read_cell(row, 2)),
            };
            let metric = read_cell(row, 0).to_owned();
            match declarations.get_mut(&metric) {
                // If the targets disagree about a metric, its type matches no query.
                Some(earlier) if *earlier != declaration => earlier.metric_type.clear(),
                Some(_) => {}
                None => drop(declarations.insert(metric, declaration)),
            }
        }
        Self(declarations)
    }

    fn describe(&self, used: &MetricUse) -> Option<MetricDescription> {
        // OpenMetrics declares a counter without its `_total`.
        let family = used.metric.strip_suffix("_total");
        let declared = self.0.get(&used.metric).or_else(|| self.0.get(family?))?;
        let types: &[&str] = match used.statistic {
            Statistic::Value => &["gauge"],
            Statistic::Rate => &["counter"],
            _ => &["histogram", "summary"],
        };
        let mut description = MetricDescription::default();
        description.title.clone_from(&declared.title);
        used.convert_unit(declared.unit).clone_into(&mut description.unit);
        types.contains(&declared.metric_type.as_str()).then_some(description)
    }
}

/// OpenMetrics spells a unit out, and OpenTelemetry uses its symbol.
fn read_unit(unit: &str) -> &'static str {
    match unit {
        "seconds" | "s" => "s",
        "milliseconds" | "ms" => "ms",
        "microseconds" | "us" => "µs",
        "nanoseconds" | "ns" => "ns",
        "bytes" | "By" => "bytes",
        _ => "",
    }
}

impl Sources {
    /// What the metadata that was last listed says about the values of a query. Sends no request.
    pub fn recall_description(&self, source: &str, used: &MetricUse) -> Option<MetricDescription> {
        let lists = self.find(source)?.completions.list_values();
        lists.iter().find_map(|list| list.declarations.describe(used))
    }
}
