//! Reads an uploaded file or pasted text as a table.

use super::responses::{add_line, copy_table, start_lines};
use super::table::{InputTable, LINE, MAX_ROWS};
use super::{CalculationError, delimited};
use evidence::logs::entries::scan_entries;
use file_readers::files::readers::groups::Groups;
use file_readers::files::readers::kubectl::{self, PodTable};
use file_readers::files::readers::{entries, gc_log, request_log, topics};
use file_readers::files::report::{FileAnalysis, Report, row};
use file_readers::files::spans::read_traces;
use file_readers::files::spans::rows::{SPAN_COLUMNS, list_span_rows};
use file_readers::input::{Input, MAX_DOCUMENT_BYTES, Options, find_json};
use file_readers::logs::record::visit_entries;
use kafka::KnownBrokers;
use ledger::id::EvidenceId;
use std::cell::Cell;
use std::io::{self, Read};

/// `analysis` is that of the same file, and decides which rows it has.
///
/// # Errors
/// The outer error is that of `source`. The inner one says that the file is not text or is too large.
pub fn read_file(
    id: EvidenceId,
    analysis: &FileAnalysis,
    source: &mut dyn Read,
    options: &Options,
) -> io::Result<Result<InputTable, CalculationError>> {
    if analysis.input.is_binary() {
        return Ok(Err(CalculationError::NoTable(id)));
    }
    if analysis.reader.name == service_types::traces::NAME {
        return Ok(list_spans(id, &mut Input::open(source, options)?)?.finish());
    }
    // Some formats take a few lines for each row.
    if analysis.input.lines_read > 2 * MAX_ROWS {
        return Ok(Err(CalculationError::InputSize { id }));
    }
    let mut input = Input::open(source, options)?;
    if analysis.reader == kubectl::READER
        && let Some(table) = list_pods(id, &mut input)?
    {
        return Ok(table.finish());
    }
    let layout = delimited::Layout::find_aligned(&input, analysis)
        .or_else(|| delimited::Layout::find(&input, analysis));
    let mut table = match (&analysis.report, &layout) {
        (Report::GcLog(_), _) => list_pauses(id, &mut input)?,
        (Report::RequestLog(_), _) => list_requests(id, &mut input)?,
        (Report::Topics(_), _) => list_partitions(id, &mut input)?,
        (Report::Groups(groups), _) => list_offsets(id, groups),
        (_, Some(layout)) => delimited::read(id, layout, &mut input)?,
        (Report::Entries(_), None) => list_entries(id, &mut input)?,
        (Report::Log(_), None) => list_lines(id, &mut input)?.with_column("level"),
        (_, None) => list_lines(id, &mut input)?,
    };
    table.marks.missing.extend(input.describe_losses());
    let (_, mut warnings) = input.finish();
    // If a table layout was found, `analysis` read the file as another format, so its warnings do
    // not apply.
    if layout.is_none() {
        warnings.extend_from_slice(&analysis.warnings);
    }
    for warning in warnings {
        if !table.marks.missing.contains(&warning) && !table.marks.warnings.contains(&warning) {
            table.marks.warnings.push(warning);
        }
    }
    let table = table.finish();
    Ok(if layout.is_some() { table.map(InputTable::with_likely_measure) } else { table })
}

fn list_lines(id: EvidenceId, input: &mut Input<'_>) -> io::Result<InputTable> {
    let mut table = start_lines(id);
    let is_full = Cell::new(false);
    visit_entries(input, &|_| is_full.get(), &mut |mut entry| {
        add_line(&mut table, entry.read(id));
        is_full.set(table.is_too_large());
    })?;
    Ok(table)
}

/// `None` unless the file is one table of pods. It consumes no input.
fn list_pods(id: EvidenceId, input: &mut Input<'_>) -> io::Result<Option<InputTable>> {
    if PodTable::read(input.peek()).is_none() {
        return Ok(None);
    }
    let text = input.look_ahead(MAX_DOCUMENT_BYTES)?;
    let pods = PodTable::read(&text).filter(|_| text.len() < MAX_DOCUMENT_BYTES);
    Ok(pods.map(|pods| {
        let names = [LINE].into_iter().chain(pods.names).chain(["message"]);
        let mut table = InputTable::new(id, names).with_column("time");
        for pod in pods.rows {
            table.add_row(&[&row![pod.line][..], &pod.cells[..], &row![pod.text][..]].concat());
        }
        table.marks.missing.extend(input.describe_losses());
        table
    }))
}

fn list_spans(id: EvidenceId, input: &mut Input<'_>) -> io::Result<InputTable> {
    let mut table = InputTable::new(id, SPAN_COLUMNS).with_measure("duration_ms");
    let traces = read_traces(input)?;
    for row in list_span_rows(&traces) {
        table.add_row(&row);
        if table.is_too_large() {
            break;
        }
    }
    table.marks.missing.extend(traces.missing.into_iter().chain(input.describe_losses()));
    Ok(table)
}

fn list_pauses(id: EvidenceId, input: &mut Input<'_>) -> io::Result<InputTable> {
    let names = [LINE, "time", "uptime_secs", "phase", "heap", "duration_ms"];
    let mut table = InputTable::new(id, names).with_measure("duration_ms");
    gc_log::visit_pauses(input, &mut |pause| {
        table.add_row(&row![
            pause.line,
            pause.at,
            pause.uptime_secs,
            pause.name,
            pause.heap,
            pause.duration_ms
        ]);
    })?;
    Ok(table)
}

fn list_requests(id: EvidenceId, input: &mut Input<'_>) -> io::Result<InputTable> {
    let names = "line time api client_id total_ms request_queue_ms local_ms remote_ms throttle_ms \
        response_queue_ms send_ms";
    let mut table = InputTable::new(id, names.split(' ')).with_measure("total_ms");
    request_log::visit_requests(input, &mut |request| {
        let stages = request.stages().map(|(_, ms)| row![ms]).concat();
        let cells =
            row![request.line, request.at, request.api, request.client_id, request.total_ms];
        table.add_row(&[&cells[..], &stages[..]].concat());
    })?;
    Ok(table)
}

/// A listing without partitions gives a row for each broker.
fn list_partitions(id: EvidenceId, input: &mut Input<'_>) -> io::Result<InputTable> {
    let mut table = InputTable::new(id, ["topic", "partition", "leader", "replicas", "isr"]);
    let Some(listing) = topics::read_listing(input)? else { return Ok(table) };
    let distribution = listing.distribution(&KnownBrokers::default());
    let Some(partitions) = listing.partitions() else {
        return Ok(copy_table(id, &distribution.table()));
    };
    for partition in partitions {
        let (replicas, in_sync) = (partition.replicas.join(","), partition.in_sync.join(","));
        table.add_row(&row![
            partition.topic,
            partition.partition,
            partition.leader,
            replicas,
            in_sync
        ]);
    }
    if distribution.totals().is_none() {
        table.marks.missing.push("the listing is incomplete".to_owned());
    }
    Ok(table)
}

/// A group without partitions has a row for each topic, or else one row with its total lag.
fn list_offsets(id: EvidenceId, groups: &Groups) -> InputTable {
    let names = ["consumer_group", "topic", "partition", "committed", "log_end", "lag", "member"];
    let mut table = InputTable::new(id, names).with_measure("lag");
    for group in &groups.groups {
        if group.partitions.is_empty() {
            let mut add_total = |topic: Option<&str>, lag: i64| {
                let unknown = None::<i64>;
                table.add_row(&row![group.name, topic, unknown, unknown, unknown, lag, unknown]);
            };
            if !group.lag_by_topic.is_empty() {
                group.lag_by_topic.iter().for_each(|(topic, lag)| add_total(Some(topic), *lag));
            } else if let Some(lag) = group.total_lag() {
                add_total(None, lag);
            }
        }
        for partition in &group.partitions {
            table.add_row(&row![
                group.name,
                partition.topic,
                partition.partition,
                partition.committed,
                partition.end,
                partition.lag,
                partition.member
            ]);
        }
    }
    table.marks.missing.extend(groups.errors.iter().cloned());
    table
}

/// Chat messages and alerts.
fn list_entries(id: EvidenceId, input: &mut Input<'_>) -> io::Result<InputTable> {
    let mut table = InputTable::new(id, [LINE, "time", "until", "author", "message"]);
    let text = input.read_document()?;
    let scanned =
        scan_entries(find_json(&text).unwrap_or(&text), input.options.recorded_at, |entry| {
            let entry = entries::convert_to_utc(entry, input);
            table.add_row(&row![entry.index, entry.at, entry.until, entry.who, entry.text]);
        });
    table.marks.warnings.extend(scanned.iter().flat_map(|overview| overview.describe_omissions()));
    Ok(table)
}
