//! Reads the stored response of a query as a table.

use super::CalculationError;
use super::table::{InputTable, LINE};
use evidence::display::format_grouped;
use evidence::query::Query;
use evidence::reading::{Cell, ColumnRole, Data, RemarkLevel, Series, Summary, Table, Total};
use evidence::responses::elasticsearch::sample::{self, Slice};
use evidence::responses::tool_reply::MAY_BE_INCOMPLETE;
use evidence::telemetry::Roles;
use file_readers::files::report::row;
use file_readers::logs::record::{read_document, read_line};
use ledger::id::EvidenceId;
use service_types::calculations::ColumnType;
use service_types::explore::LogLine;

/// `summary` and `data` are those of the response `body`.
///
/// # Errors
/// If the response has no data, or too much.
pub fn read_response(
    id: EvidenceId,
    (query, summary): (&Query, &Summary),
    data: Data,
    body: &[u8],
) -> Result<InputTable, CalculationError> {
    let roles = query.ask.roles();
    let mut table = match data {
        Data::Nothing => return Err(CalculationError::NoTable(id)),
        Data::Series { series } => list_samples(id, &series),
        Data::Table(table) => copy_table(id, &table),
        Data::Lines { total, lines } => {
            let mut table = start_lines(id);
            lines.into_iter().for_each(|line| add_line(&mut table, read_line(id, line, &roles)));
            note_unread_lines(&mut table, total);
            table
        }
        Data::Total(total) => match find_sample(query, body) {
            Some(slices) => list_sampled_lines(id, slices, total, &roles),
            None => list_total(id, total),
        },
        Data::Names { names } => list_texts(id, "name", names),
        Data::Text { text } => list_texts(id, "text", vec![text]),
    };
    if query.ask.is_tool_call() {
        table.marks.warnings.push(MAY_BE_INCOMPLETE.to_owned());
    }
    let warnings = summary.remarks.iter().filter(|remark| remark.level == RemarkLevel::Warning);
    table.marks.warnings.extend(warnings.map(|remark| remark.text.clone()));
    table.marks.missing.extend(summary.missing.iter().cloned());
    table.marks.truncated.extend(summary.truncated.clone());
    table.finish()
}

fn list_samples(id: EvidenceId, series: &[Series]) -> InputTable {
    let mut table = InputTable::new(id, ["time", "value"]).with_measure("value");
    // Otherwise whole samples would be divided as integers.
    if let Some(value) = table.columns.last_mut() {
        value.kind = ColumnType::Real;
    }
    for one in series {
        for point in &one.points {
            table.add_row(&[Cell::Time(point.at), Cell::Number(point.value.clone())]);
            for (name, value) in &one.labels {
                table.add_field(if name == "__name__" { "metric" } else { name }, value);
            }
        }
    }
    if series.iter().any(|one| one.histograms > 0) {
        table.marks.missing.push("native histograms are not read".to_owned());
    }
    table
}

pub(super) fn copy_table(id: EvidenceId, source: &Table) -> InputTable {
    let mut table = InputTable::new(id, source.columns.iter().map(|column| column.name.as_str()));
    let find = |role| source.columns.iter().position(|column| column.role == role);
    table.measure = find(ColumnRole::Value).or(find(ColumnRole::Count));
    source.rows.iter().for_each(|row| table.add_row(row));
    table
}

pub(super) fn start_lines(id: EvidenceId) -> InputTable {
    InputTable::new(id, [LINE, "time", "message"])
}

/// The level and the service are also available under those names, whatever the log calls them.
pub(super) fn add_line(table: &mut InputTable, line: LogLine) {
    table.add_row(&[
        Cell::count(Some(line.id.index.into())),
        line.at.map_or(Cell::None, Cell::Time),
        Cell::Text(line.message),
    ]);
    for (name, value) in [("level", &line.level), ("service", &line.service)] {
        if !value.is_empty() && line.fields.iter().all(|(own, _)| own != name) {
            table.add_field(name, value);
        }
    }
    line.fields.iter().for_each(|(name, value)| table.add_field(name, value));
}

fn note_unread_lines(table: &mut InputTable, total: Total) {
    let read = table.rows as u64;
    let total = match total {
        Total::Exact(count) if count > read => format_grouped(count),
        Total::AtLeast(count) => format!("at least {}", format_grouped(count)),
        Total::Exact(_) | Total::Unknown => return,
    };
    table.marks.truncated.push(format!("{} of {total} matching lines", format_grouped(read)));
}

/// The lines behind the explorer's patterns and differences.
fn find_sample(query: &Query, body: &[u8]) -> Option<Vec<Slice>> {
    let slices = sample::read(body, query.ask.time_field()?)?.concat();
    (!slices.is_empty()).then_some(slices)
}

/// Each line stands for `sample_weight` lines.
fn list_sampled_lines(
    id: EvidenceId,
    slices: Vec<Slice>,
    total: Total,
    roles: &Roles,
) -> InputTable {
    let mut table = start_lines(id);
    for slice in slices {
        let weight = (slice.count as f64 / slice.lines.len() as f64).to_string();
        for line in slice.lines {
            add_line(&mut table, read_document(id, line, roles));
            table.add_field("sample_weight", &weight);
        }
    }
    note_unread_lines(&mut table, total);
    table
}

fn list_total(id: EvidenceId, total: Total) -> InputTable {
    let mut table = InputTable::new(id, ["hits"]).with_measure("hits");
    if let Total::Exact(count) | Total::AtLeast(count) = total {
        table.add_row(&row![count]);
    }
    if let Total::AtLeast(_) = total {
        table.marks.truncated.push("the count is a lower bound".to_owned());
    }
    table
}

fn list_texts(id: EvidenceId, name: &str, texts: Vec<String>) -> InputTable {
    let mut table = InputTable::new(id, [name]);
    texts.into_iter().for_each(|text| table.add_row(&[Cell::Text(text)]));
    table
}
