//! Reads a delimited or aligned table, as dashboards, spreadsheets and command-line programs write it.

mod dates;
mod figures;
mod layout;

pub(super) use layout::Layout;

use super::quantity::{Unit, looks_like_quantity};
use super::table::{InputTable, LINE};
use csv::StringRecord;
use evidence::display::format_count;
use evidence::formats::text_table::{FirstRow, Row, is_row_count};
use evidence::reading::Cell;
use file_readers::input::Input;
use file_readers::input::text::starts_with_any;
use layout::find_line;
use ledger::id::EvidenceId;
use std::io;

/// What spreadsheets call the row that adds up the others.
const TOTAL_LABELS: [&str; 10] = [
    "gesamt",
    "gesamtergebnis",
    "grand total",
    "subtotal",
    "sum",
    "summe",
    "total",
    "total général",
    "totale",
    "totals",
];
/// Allows for rounded values.
const TOTAL_TOLERANCE: f64 = 0.005;

pub(super) fn read(
    id: EvidenceId,
    layout: &Layout,
    input: &mut Input<'_>,
) -> io::Result<InputTable> {
    let text = input.read_document()?;
    let body = text.get(layout.start..).unwrap_or_default();
    let first_row = FirstRow::judge(body, &layout.format);
    let mut rows = layout.list_rows(body).peekable();
    let header: StringRecord = if first_row == FirstRow::Data {
        let width = rows.peek().map_or(0, |row| row.cells.len());
        (1..=width).map(|number| format!("column_{number}")).collect()
    } else {
        rows.next().map(|row| row.cells).unwrap_or_default()
    };
    let units = rows.next_if(|row| first_row != FirstRow::Data && is_units(&row.cells));
    let units = units.map(|row| row.cells).unwrap_or_default();
    let mut table = InputTable::new(id, &header);
    if first_row == FirstRow::Data {
        table.marks.notes.push("found no header, so the columns are numbered".to_owned());
    } else if first_row == FirstRow::Unclear && units.is_empty() {
        let doubt =
            "the first row is read as the names of the columns; if it is data, add a header";
        table.marks.warnings.push(doubt.to_owned());
    }
    if layout.title_lines > 0 {
        let lines = format_count(layout.title_lines, "line");
        table.marks.notes.push(format!("skipped {lines} above the header"));
    }
    let first_line = text.get(..layout.start).unwrap_or_default().matches('\n').count() as u64 + 1;
    let totals =
        add_rows(&mut table, &header, rows, first_line, layout.is_aligned().then_some(body));
    drop(text);
    if table.is_too_large() {
        return Ok(table);
    }
    let units: Vec<_> = units.iter().map(parse_unit).collect();
    figures::convert(&mut table, &units, &layout.format);
    settle_totals(&mut table, &totals);
    dates::convert(&mut table.columns, input);
    // Drops columns with no name and no values, such as those outside the bars of a Markdown table.
    let mut names = header.iter();
    table.columns.retain(|it| names.next() != Some("") || it.values().next().is_some());
    table.measure_values();
    Ok(table)
}

/// Returns the rows that are labelled as totals. The rows of `aligned_body` also get the `line` and
/// `message` that any line of text has.
fn add_rows(
    table: &mut InputTable,
    header: &StringRecord,
    rows: impl Iterator<Item = Row>,
    first_line: u64,
    aligned_body: Option<&str>,
) -> Vec<usize> {
    let (mut totals, mut uneven, mut notes, mut follows_note) =
        (Vec::new(), 0_usize, 0_usize, false);
    for row in rows {
        follows_note = row.cells == *header || header.len() > 1 && is_note(&row, follows_note);
        if follows_note {
            notes += 1;
            continue;
        }
        let label = row.first().trim_end_matches(':');
        if TOTAL_LABELS.iter().any(|total| total.eq_ignore_ascii_case(label)) {
            totals.push(table.rows);
        }
        let is_cut = header.iter().skip(row.cells.len()).any(|name| !name.is_empty());
        uneven += usize::from(is_cut || row.extent() > header.len());
        table.lines.push(u32::try_from(first_line + row.lines_above).unwrap_or_default());
        let to_cell =
            |text: &str| if text.is_empty() { Cell::None } else { Cell::Text(text.into()) };
        table.add_row(&row.cells.iter().take(header.len()).map(to_cell).collect::<Vec<_>>());
        if let Some(body) = aligned_body {
            let number = (first_line + row.lines_above).to_string();
            for (name, value) in
                [(LINE, number.as_str()), ("message", find_line(body, &row).trim())]
            {
                if !header.iter().any(|own| own.eq_ignore_ascii_case(name)) {
                    table.add_field(name, value);
                }
            }
        }
        if table.is_too_large() {
            break;
        }
    }
    if uneven > 0 {
        let rows = format_count(uneven, "row");
        table.marks.missing.push(format!("{rows} with more or fewer fields than the header"));
    }
    if notes > 0 {
        let lines = format_count(notes, "line");
        table.marks.warnings.push(format!("skipped {lines} of notes or repeated headers"));
    }
    totals
}

/// A comment, a footnote, or the row count that a database client prints.
fn is_note(row: &Row, follows_note: bool) -> bool {
    let text = row.first();
    let is_footnote = (row.follows_gap || follows_note) && !looks_like_quantity(text);
    starts_with_any(text, &["# ", "// "]) && row.cells.len() == 1
        || row.count_filled() == 1 && (is_row_count(text) || is_footnote || text.starts_with("# "))
}

fn is_units(cells: &StringRecord) -> bool {
    // In a single column of text, or beside a label, a lone `s` or `d` is more likely a value.
    let is_clear = |text: &str| parse_unit(text).is_some() && (text.len() > 1 || text == "%");
    let is_unlabelled =
        cells.get(0).is_some_and(|it| it.is_empty() || it.eq_ignore_ascii_case("unit"));
    cells.len() > 1
        && !cells.iter().any(|text| text.contains(|letter: char| letter.is_ascii_digit()))
        && cells.iter().any(|text| {
            is_clear(text) || is_unlabelled && (text == "-" || parse_unit(text).is_some())
        })
}

fn parse_unit(text: &str) -> Option<Unit> {
    Unit::parse(text.trim_matches(['(', ')', '[', ']'])).filter(|unit| unit.has_dimension())
}

/// Removes a last row that is the sum of the others, and warns about any other total.
fn settle_totals(table: &mut InputTable, totals: &[usize]) {
    let last = table.rows.saturating_sub(1);
    let is_sum = || {
        table.columns.iter().any(|column| {
            let numbers =
                column.values().filter_map(|(row, it)| Some((row, it.parse::<f64>().ok()?)));
            let (rest, total) = numbers.fold((0.0, 0.0), |(rest, total), (row, number)| {
                if row == last { (rest, number) } else { (rest + number, total) }
            });
            f64::abs(rest - total) < TOTAL_TOLERANCE * f64::abs(total)
        })
    };
    if totals == [last] && last > 1 && is_sum() {
        table.remove_last_row();
        table.marks.notes.push("skipped the last row, which is the total of the others".to_owned());
    } else if !totals.is_empty() {
        let rows = format_count(totals.len(), "row");
        table.marks.warnings.push(format!("sums and counts include {rows} labelled as a total"));
    }
}
