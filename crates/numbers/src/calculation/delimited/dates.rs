//! Turns columns of written dates and times, and of Unix times, into UTC in the notation of SQL.

use crate::calculation::column::{Column, is_placeholder};
use crate::calculation::times;
use evidence::logs::entries::LogTimeParser;
use evidence::reading::Remark;
use file_readers::input::Input;

const DAY_SECS: u32 = 86_400;
const DATE_BYTES: usize = "2026-09-10".len();

pub(super) fn convert(columns: &mut [Column], input: &Input<'_>) {
    let parser = input.times.parser;
    let holds_unix_times = |column: &Column, has_other_times: bool| {
        column.unit.is_empty()
            && parser.holds_unix_times(&column.name, list_values(column), has_other_times)
    };
    let mut has_times =
        columns.iter().any(|column| holds_written_times(column) || holds_unix_times(column, true));
    for column in columns {
        if holds_written_times(column) {
            convert_written(column, input);
        } else if holds_unix_times(column, has_times)
            && column.rewrite(|text| Some(parser.parse_value(text)?.at.rfc3339()))
        {
            has_times = true;
            let note = "holds Unix times, which are read as times. Use unixepoch() for seconds";
            column.remarks.push(Remark::info(note));
        }
    }
}

fn list_values(column: &Column) -> impl Iterator<Item = &str> + Clone {
    column.values().map(|(_, text)| text).filter(|text| !is_placeholder(text))
}

fn holds_written_times(column: &Column) -> bool {
    !column.holds_names() && list_values(column).next().is_some_and(times::looks_like_time)
}

/// Leaves the column as it is unless every value has exactly one reading.
fn convert_written(column: &mut Column, input: &Input<'_>) {
    let values = || list_values(column);
    // Any day after the 12th settles the order of day and month.
    let mut days: Vec<&str> = values().filter(|text| text.contains('/')).collect();
    days.dedup_by_key(|text| text.split_once(' ').map_or(*text, |(day, _)| day));
    let parser = LogTimeParser::new(&days.join("\n"), input.options.recorded_at);
    // Such as in `time (UTC+2)`.
    let zone = column.name.rsplit_once(['(', '[']).map(|(_, it)| it.trim_end_matches([')', ']']));
    let zone = zone.unwrap_or_default().to_owned();
    let parse = |text: &str| {
        let zoned = (!zone.is_empty()).then(|| parser.parse_value(&format!("{text} {zone}")));
        zoned.flatten().or_else(|| parser.parse_value(text))
    };
    let is_utc = input.options.zone.is_none() && zone.is_empty();
    if is_utc && values().all(times::is_time) || parser.describe_ambiguous_date().is_some() {
        return;
    }
    let has_only_days =
        values().all(|text| parse(text).is_some_and(|it| it.within_secs == DAY_SECS));
    let mut assumes_utc = false;
    let is_converted = column.rewrite(|text| {
        let time = parse(text).filter(|_| text.parse::<f64>().is_err())?;
        if has_only_days {
            return time.at.rfc3339().get(..DATE_BYTES).map(str::to_owned);
        }
        assumes_utc |= !time.zoned && input.options.zone.is_none();
        Some(input.times.resolve(time).rfc3339())
    });
    if is_converted && assumes_utc {
        column.remarks.push(Remark::info("states no time zone, and is read as UTC"));
    }
}
