//! Reads the text of an MCP tool's reply as if it had been uploaded.
//!
//! A table of pods is split in two ways. Its words give the same pods and summary as in an upload,
//! which may lack a header. Only its alignment gives the cells of every column, known or not.

use super::{Objects, PodTable, READER, detect, read_objects};
use crate::files::readers::{self, Options};
use crate::input::Input;
use evidence::reading::{Cell, Remark, Table};
use evidence::responses::tool_reply::KubernetesOutput;
use evidence::time::Micros;
use std::collections::HashMap;

const AGES_NOTE: &str = "Times are approximate: rounded ages are counted back from the call.";
const FIELDS_NOTE: &str = "Any other fields are in the raw response.";

/// `None` unless an upload of this text would be read as Kubernetes objects.
pub fn read_kubernetes_reply(text: &str, called_at: Micros) -> Option<KubernetesOutput> {
    let options = Options { recorded_at: called_at, ..Options::default() };
    let mut bytes = text.as_bytes();
    let mut input = Input::open(&mut bytes, &options).ok()?;
    // The first test spares most replies those of all other readers.
    if !detect(&input.sample()) || readers::detect(&input.sample()) != READER {
        return None;
    }
    let found = read_objects(&mut input).ok().filter(|found| found.count() > 0)?;
    let (_, warnings) = input.finish();
    let mut output = KubernetesOutput {
        summary: found.list_summaries(),
        has_more: found.has_more,
        ..KubernetesOutput::default()
    };
    if !warnings.is_empty() {
        let explain =
            |warning| Remark::warning(format!("The summary may be incomplete. {warning}"));
        output.remarks.extend(warnings.into_iter().map(explain));
    } else if let Some(table) = PodTable::read(text) {
        output.table = Some(sort_rows(table, &found));
    } else if let Some(table) = tabulate_list(&found) {
        output.table = Some(drop_unused_columns(table));
        output.remarks.extend(found.has_ages().then(|| Remark::info(AGES_NOTE)));
        output.remarks.push(Remark::info(FIELDS_NOTE));
    }
    Some(output)
}

/// Gives the rows the order of their pods. The outdated rows of a watch come last.
fn sort_rows(mut table: PodTable<'_>, found: &Objects) -> Table {
    let ranks: HashMap<_, usize> = found.pods.iter().filter_map(|pod| pod.line).zip(0..).collect();
    table.rows.sort_by_key(|row| ranks.get(&row.line).copied().unwrap_or(usize::MAX));
    table.into_table()
}

/// `None` unless the output is a list of only events or only pods.
fn tabulate_list(found: &Objects) -> Option<Table> {
    match found.count() {
        _ if !found.is_list => None,
        count if count == found.events.len() => Some(found.tabulate_events()),
        count if count == found.pods.len() => Some(found.tabulate_pods()),
        _ => None,
    }
}

/// Drops the empty columns, and the line numbers, since the table takes the place of the lines.
fn drop_unused_columns(mut table: Table) -> Table {
    for index in (0..table.columns.len()).rev() {
        let is_line = table.columns.get(index).is_some_and(|column| column.name == "Line");
        if is_line || table.rows.iter().all(|row| row.get(index) == Some(&Cell::None)) {
            table.columns.remove(index);
            for row in &mut table.rows {
                row.remove(index);
            }
        }
    }
    table
}
