//! Exports results as CSV, with every value exactly as the source wrote it.

use super::charts::Charts;
use core_services::failed;
use core_services::files::StoredFile;
use core_services::files::preview::{exports_entries, find_table};
use core_services::parsing::{parse_evidence, parse_response};
use evidence::logs::entries::scan_entries;
use evidence::reading::{Cell, Data, Line, Series, Table};
use evidence::time::Micros;
use file_readers::files::readers::log::visit_entries;
use file_readers::{Options, Report};
use futures::stream::BoxStream;
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::state::{Evidence, EvidenceKind, State};
use service_types::error::ApiError;
use std::io::{self, Seek};
use store::chunks::{read_chunk, stream_blocking};
use tempfile::SpooledTempFile;

/// A compressed file above this size waits for its reader on disk.
const SPOOL_BYTES: usize = 1024 * 1024;

/// How to read a log, whose rows are the entries that the explorer lists.
struct LogFile {
    options: Options,
    is_zoned: bool,
}

impl Charts {
    /// Streams the whole table of a piece of evidence; `Missing` if it has none.
    pub(crate) async fn stream_csv(
        &self,
        ledger: &LedgerId,
        state: &State,
        id: EvidenceId,
    ) -> Result<BoxStream<'static, io::Result<Vec<u8>>>, ApiError> {
        let mut log = None;
        if let Ok(analysis) = self.files.analyze_file(ledger, state, id).await {
            if !exports_entries(&analysis) {
                let file =
                    write_rows(format_table(&find_table(&analysis).ok_or(ApiError::Missing)?))?;
                return Ok(Box::pin(futures::stream::iter([Ok(file)])));
            }
            if matches!(analysis.report, Report::Log(_)) {
                let options = StoredFile::find(state, id)?.build_options(state);
                log = Some(LogFile { options, is_zoned: !analysis.input.assumed_utc });
            }
        }
        let spooled =
            parse_evidence(self.bodies.as_ref(), ledger, state, id, move |record, bytes| {
                spool(record, log.as_ref(), bytes).transpose()
            })
            .await?;
        let mut file = spooled.and_then(zstd::Decoder::new).map_err(failed)?;
        Ok(stream_blocking(move || read_chunk(&mut file)))
    }
}

/// Writes the table to an unnamed compressed file, so that a slow download holds neither the parsed
/// body nor a permit to parse.
fn spool(
    record: &Evidence,
    log: Option<&LogFile>,
    bytes: &[u8],
) -> io::Result<Option<SpooledTempFile>> {
    let mut writer =
        csv::Writer::from_writer(zstd::Encoder::new(SpooledTempFile::new(SPOOL_BYTES), 1)?);
    let mut written = Ok(());
    let mut write = |row: Vec<String>| {
        if written.is_ok() {
            written = writer.write_record(row);
        }
    };
    let table = match log {
        Some(LogFile { options, is_zoned }) => {
            write(line_header());
            visit_entries(&mut &*bytes, options, &mut |line| write(format_line(&line, *is_zoned)))?;
            Some(())
        }
        None => visit_rows(record, bytes, write),
    };
    written?;
    let mut file = writer.into_inner().map_err(csv::IntoInnerError::into_error)?.finish()?;
    file.rewind()?;
    Ok(table.map(|()| file))
}

pub fn write_rows(rows: impl IntoIterator<Item = Vec<String>>) -> Result<Vec<u8>, ApiError> {
    let mut file = csv::Writer::from_writer(Vec::new());
    for row in rows {
        file.write_record(row).map_err(failed)?;
    }
    file.into_inner().map_err(|error| failed(std::io::Error::other(error.to_string())))
}

/// Passes the header and each row to `visit`; `None` if the evidence has no table.
fn visit_rows(record: &Evidence, bytes: &[u8], mut visit: impl FnMut(Vec<String>)) -> Option<()> {
    match record.what {
        EvidenceKind::Material { .. } => {
            let (text, recorded) = (std::str::from_utf8(bytes).ok()?, record.recorded.at);
            // Two passes, because the time format depends on all entries.
            let overview = scan_entries(text, recorded, drop).ok()?;
            // A table may have no rows, but other text without entries could not be read.
            let zoned = (overview.count > 0 || overview.unit == "row").then_some(overview.zoned)?;
            visit(line_header());
            scan_entries(text, recorded, |entry| visit(format_line(&entry.to_line(), zoned)))
                .ok()?;
        }
        EvidenceKind::Run(_) => match parse_response(record, bytes)?.1.data {
            Data::Series { series } => format_series(&series).for_each(visit),
            Data::Table(table) => format_table(&table).into_iter().for_each(visit),
            Data::Lines { lines, .. } => std::iter::once(line_header())
                .chain(lines.iter().map(|line| format_line(line, true)))
                .for_each(visit),
            Data::Nothing | Data::Total(_) | Data::Names { .. } | Data::Text { .. } => return None,
        },
    }
    Some(())
}

fn line_header() -> Vec<String> {
    ["time", "fields", "message"].map(str::to_owned).to_vec()
}

/// Omits the UTC suffix if the time zone is unknown.
fn format_line(line: &Line, zoned: bool) -> Vec<String> {
    let time = if zoned { Micros::rfc3339 } else { Micros::day_time };
    let fields = line
        .fields
        .iter()
        .map(|(name, value)| format!("{name}={value}"))
        .collect::<Vec<_>>()
        .join(" ");
    vec![
        line.at.map_or_else(String::new, time),
        escape_formula(&fields),
        escape_formula(&line.message),
    ]
}

/// One row per sample. Gaps produce no rows.
fn format_series(series: &[Series]) -> impl Iterator<Item = Vec<String>> {
    let rows = series.iter().flat_map(|one| {
        let name = escape_formula(&one.name());
        one.points
            .iter()
            .map(move |point| vec![point.at.rfc3339(), name.clone(), point.value.text().to_owned()])
    });
    std::iter::once(["time", "series", "value"].map(str::to_owned).to_vec()).chain(rows)
}

/// The header, followed by the rows.
pub fn format_table(table: &Table) -> Vec<Vec<String>> {
    let cell = |cell: &Cell| match cell {
        Cell::Number(number) => number.text().to_owned(),
        Cell::Text(value) => escape_formula(value),
        Cell::Time(at) => at.rfc3339(),
        Cell::None => String::new(),
    };
    let header = table.columns.iter().map(|column| escape_formula(&column.name)).collect();
    std::iter::once(header)
        .chain(table.rows.iter().map(|row| row.iter().map(cell).collect()))
        .collect()
}

/// Prefixes an apostrophe to text that a spreadsheet would evaluate as a formula (CWE-1236).
pub fn escape_formula(value: &str) -> String {
    // A spreadsheet may trim the cell before it looks for a formula.
    let trimmed = value.trim_start_matches(|it: char| it.is_whitespace() || it.is_control());
    if value.starts_with(['\t', '\r', '\n']) || trimmed.starts_with(['=', '+', '-', '@']) {
        format!("'{value}")
    } else {
        value.to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::reading::Point;
    use evidence::values::number::Number;

    fn series(pod: &str, points: &[(i64, &str)]) -> Series {
        let point = |(at, value): &(i64, &str)| Point {
            at: Micros::from_secs(*at),
            value: Number::parse(value).unwrap(),
        };
        Series::new(vec![("pod".to_owned(), pod.to_owned())], points.iter().map(point).collect(), 0)
    }

    #[test]
    fn each_sample_has_a_row_and_keeps_its_text() {
        let rows: Vec<_> =
            format_series(&[series("a", &[(0, "1.50"), (60, "NaN")]), series("b", &[(60, "0")])])
                .collect();
        assert_eq!(rows.len(), 4);
        assert_eq!(rows.get(1).unwrap(), &["1970-01-01T00:00:00Z", "{pod=\"a\"}", "1.50"]);
        assert_eq!(rows.get(3).unwrap(), &["1970-01-01T00:01:00Z", "{pod=\"b\"}", "0"]);
    }

    #[test]
    fn spreadsheet_formulas_are_escaped() {
        assert_eq!(["=1+1", "@x", "plain"].map(escape_formula), ["'=1+1", "'@x", "plain"]);
        for formula in [" =1+1", "\n=1+1", "\u{a0} +1", "\0@x"] {
            assert_eq!(escape_formula(formula), format!("'{formula}"));
        }
        assert_eq!(escape_formula("  a = 1"), "  a = 1");
    }
}
