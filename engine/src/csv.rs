//! An answer as CSV: every value as the source wrote it, for a spreadsheet.

use super::charts::{Understood, read, understood};
use super::results::reading_of;
use super::{Engine, failed};
use api::error::ApiError;
use evidence::entries::scan_entries;
use evidence::kafka::stages_table;
use evidence::reading::{Cell, Data, Line, Series, Table};
use evidence::time::Micros;
use futures::stream::BoxStream;
use ledger::id::{EvidenceId, LedgerId};
use ledger::state::{Evidence, State, What};
use std::io::{self, Seek};
use store::chunks::{read_chunk, stream_blocking};
use tempfile::SpooledTempFile;

/// A compressed file above this size waits for its reader on disk.
const SPOOL_BYTES: usize = 1024 * 1024;

impl Engine {
    /// Streams the whole table of a piece of evidence; `Missing` if it has none.
    pub(crate) async fn stream_csv(
        &self,
        ledger: &LedgerId,
        state: &State,
        id: EvidenceId,
    ) -> Result<BoxStream<'static, io::Result<Vec<u8>>>, ApiError> {
        let spooled = read(self.bodies.as_ref(), ledger, state, id, |record, bytes| spool(record, bytes).transpose()).await?;
        let mut file = spooled.and_then(zstd::Decoder::new).map_err(failed)?;
        Ok(stream_blocking(move || read_chunk(&mut file)))
    }
}

/// Writes the table to an unnamed compressed file, so that a slow download holds neither the parsed body nor a turn at parsing.
fn spool(record: &Evidence, bytes: &[u8]) -> io::Result<Option<SpooledTempFile>> {
    let mut writer = csv::Writer::from_writer(zstd::Encoder::new(SpooledTempFile::new(SPOOL_BYTES), 1)?);
    let mut written = Ok(());
    let table = visit_rows(record, bytes, |row| {
        if written.is_ok() {
            written = writer.write_record(row);
        }
    });
    written?;
    let mut file = writer.into_inner().map_err(csv::IntoInnerError::into_error)?.finish()?;
    file.rewind()?;
    Ok(table.map(|()| file))
}

/// Rows as a file.
pub fn file_of(rows: impl IntoIterator<Item = Vec<String>>) -> Result<Vec<u8>, ApiError> {
    let mut file = csv::Writer::from_writer(Vec::new());
    for row in rows {
        file.write_record(row).map_err(failed)?;
    }
    file.into_inner().map_err(|error| failed(std::io::Error::other(error.to_string())))
}

/// Passes the header and each row to `visit`; `None` if the evidence has no table.
fn visit_rows(record: &Evidence, bytes: &[u8], mut visit: impl FnMut(Vec<String>)) -> Option<()> {
    let line_header = ["time", "fields", "message"].map(str::to_owned).to_vec();
    match record.what {
        What::Material { .. } => match understood(bytes, record.recorded.at, drop)? {
            Understood::Leadership(leadership) => of_table(&leadership.table()).into_iter().for_each(visit),
            Understood::Requests(requests) => of_table(&stages_table(&requests)).into_iter().for_each(visit),
            Understood::Entries(overview) => {
                visit(line_header);
                // A second pass, because the format of the times depends on all entries.
                let text = std::str::from_utf8(bytes).ok()?;
                scan_entries(text, record.recorded.at, |entry| visit(format_line(&entry.to_line(), overview.zoned))).ok()?;
            }
        },
        What::Run(_) => match reading_of(record, bytes)?.1.data {
            Data::Series { series } => of_series(&series).for_each(visit),
            Data::Table(table) => of_table(&table).into_iter().for_each(visit),
            Data::Lines { lines, .. } => {
                std::iter::once(line_header).chain(lines.iter().map(|line| format_line(line, true))).for_each(visit)
            }
            Data::Nothing | Data::Total(_) | Data::Names { .. } | Data::Text { .. } => return None,
        },
    }
    Some(())
}

/// Times of a clock whose zone is not known are written without one.
fn format_line(line: &Line, zoned: bool) -> Vec<String> {
    let time = if zoned { Micros::rfc3339 } else { Micros::day_time };
    let fields = line.fields.iter().map(|(name, value)| format!("{name}={value}")).collect::<Vec<_>>().join(" ");
    vec![line.at.map_or_else(String::new, time), text(&fields), text(&line.message)]
}

/// A row a sample. A gap has no row, which is no zero.
fn of_series(series: &[Series]) -> impl Iterator<Item = Vec<String>> {
    let rows = series.iter().flat_map(|one| {
        let name = text(&one.name());
        one.points.iter().map(move |point| vec![point.at.rfc3339(), name.clone(), point.value.text().to_owned()])
    });
    std::iter::once(["time", "series", "value"].map(str::to_owned).to_vec()).chain(rows)
}

/// A table with its head, a cell a field.
pub(super) fn of_table(table: &Table) -> Vec<Vec<String>> {
    let cell = |cell: &Cell| match cell {
        Cell::Number(number) => number.text().to_owned(),
        Cell::Text(words) => text(words),
        Cell::Time(at) => at.rfc3339(),
        Cell::None => String::new(),
    };
    let head = table.columns.iter().map(|column| text(&column.name)).collect();
    std::iter::once(head).chain(table.rows.iter().map(|row| row.iter().map(cell).collect())).collect()
}

/// A spreadsheet would run a text that begins like a formula (CWE-1236): an apostrophe keeps it a text.
pub fn text(words: &str) -> String {
    if words.starts_with(['=', '+', '-', '@', '\t', '\r']) { format!("'{words}") } else { words.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::number::Number;
    use evidence::reading::Point;

    fn series(pod: &str, points: &[(i64, &str)]) -> Series {
        let point = |(at, value): &(i64, &str)| Point { at: Micros::from_secs(*at), value: Number::parse(value).unwrap() };
        Series::new(vec![("pod".to_owned(), pod.to_owned())], points.iter().map(point).collect(), 0)
    }

    #[test]
    fn each_sample_has_a_row_and_keeps_its_text() {
        let rows: Vec<_> = of_series(&[series("a", &[(0, "1.50"), (60, "NaN")]), series("b", &[(60, "0")])]).collect();
        assert_eq!(rows.len(), 4);
        assert_eq!(rows.get(1).unwrap(), &["1970-01-01T00:00:00Z", "{pod=\"a\"}", "1.50"]);
        assert_eq!(rows.get(3).unwrap(), &["1970-01-01T00:01:00Z", "{pod=\"b\"}", "0"]);
    }

    #[test]
    fn a_text_that_a_spreadsheet_would_run_stays_a_text() {
        assert_eq!(["=1+1", "@x", "plain"].map(text), ["'=1+1", "'@x", "plain"]);
    }
}
