//! `inquest source describe` for a log source: prints which fields of a sample it takes for what.

use super::describe::{escape_controls, explain, name_in_queue};
use crate::cli::error::CliError;
use evidence::display::format_count;
use evidence::query::{Query, QuerySpec};
use evidence::reading::Line;
use evidence::responses::elasticsearch::read_documents;
use evidence::responses::elasticsearch::sample::shuffle;
use evidence::time::{Micros, Window};
use log_explorer::{RoleUse, describe_fields};
use serde_json::json;
use sources::config::SourceConfig;
use sources::{ScanStep, Sources, parse_response};
use std::collections::BTreeSet;

/// Enough to meet a program that writes one line in a hundred, and still a small response.
const SAMPLE_LINES: u32 = 300;
/// A quiet source may have written nothing in a quarter of an hour, so a day is tried next.
const WINDOWS_SECS: [i64; 2] = [900, 86_400];
/// Keeps a list to a few lines of a terminal.
const MAX_LISTED_NAMES: usize = 60;

/// Random lines of a window.
struct Sample {
    window: Window,
    lines: Vec<Line>,
    /// The parts of the source that did not answer.
    missing: Vec<String>,
}

pub(super) async fn describe_logs(
    sources: &Sources,
    source: &SourceConfig,
    end: Micros,
    context: &str,
) -> Result<String, CliError> {
    let max_secs = source.policy.max_window_hours.map_or(i64::MAX, |hours| i64::from(hours) * 3600);
    let mut window = Window { start: end, end };
    for secs in WINDOWS_SECS {
        window.start = end.plus_secs(-secs.min(max_secs));
        let sample = fetch_sample(sources, source, window, context).await?;
        if !sample.lines.is_empty() {
            return Ok(write_report(sources, source, sample));
        }
    }
    let cause = format!("no line has its {} {}", source.time_field, describe_window(window));
    let hint = "Choose another time with --at, or correct the source's index or time_field.";
    Err(CliError::with_cause(context, cause, hint))
}

async fn fetch_sample(
    sources: &Sources,
    source: &SourceConfig,
    window: Window,
    context: &str,
) -> Result<Sample, CliError> {
    let SourceConfig { name, index, time_field, policy, .. } = source;
    let fail = |reason| explain(context, reason);
    sources.check_scan(name, [window; 2]).map_err(|refused| fail(refused.reason))?;
    let body = json!({ "size": SAMPLE_LINES, "query": shuffle(&json!({ "match_all": {} })) });
    let query = Query { ask: QuerySpec::dsl(index, body.to_string(), time_field), window };
    let request = name_in_queue(name, window);
    let response = sources.send_scan_step(&request, ScanStep::Query(&query)).await.map_err(fail)?;
    let status = response.as_parts().status;
    let reading = match &response.failure {
        Some(failure) => evidence::responses::transport::reading(name, failure),
        None => {
            parse_response(&query, status, &response.media_type, &response.body, policy.max_series)
        }
    };
    if let Some(reason) = reading.reason {
        return Err(fail(reason));
    }
    let lines = read_documents(&response.body, time_field);
    Ok(Sample { window, lines, missing: reading.missing })
}

fn describe_window(Window { start, end }: Window) -> String {
    format!("between {} and {} UTC", start.short(), end.short())
}

fn write_report(sources: &Sources, source: &SourceConfig, sample: Sample) -> String {
    let Sample { window, lines, missing } = sample;
    let total = lines.len();
    let timed = lines.iter().filter(|line| line.at.is_some()).count();
    let mut fields = describe_fields(lines, &sources.roles(&source.name));
    fields.other_fields.remove(&source.time_field);
    let count = format_count(total, "line");
    let mut text = vec![format!("{}: Read {count} {}.", source.name, describe_window(window))];
    text.extend(missing.iter().map(|part| format!("Missing from the response: {part}")));
    text.push(String::new());
    text.push(format!("Time: {} ({timed} of {total})", source.time_field));
    text.extend(fields.roles.iter().map(|role| write_role(role, total)));
    text.push(String::new());
    text.push(format!("Services: {}", write_names(&fields.services)));
    text.push(format!("Other fields: {}", write_names(&fields.other_fields)));
    text.push(String::new());
    text.push(
        "To choose other fields, give the source time_field or roles, such as \
         roles = { service = \"component\", level = \"sev\" }."
            .to_owned(),
    );
    text.iter().map(|line| escape_controls(line) + "\n").collect()
}

fn write_role(role: &RoleUse, total: usize) -> String {
    let mut fields: Vec<_> = role.fields.iter().collect();
    fields.sort_by_key(|(_, lines)| std::cmp::Reverse(**lines));
    let counts: Vec<String> =
        fields.iter().map(|(name, lines)| format!("{name} ({lines} of {total})")).collect();
    let found = if counts.is_empty() { "no field".to_owned() } else { counts.join(", ") };
    format!("{}: {found}", role.name)
}

fn write_names(names: &BTreeSet<String>) -> String {
    let listed: Vec<&str> = names.iter().take(MAX_LISTED_NAMES).map(String::as_str).collect();
    match names.len() - listed.len() {
        _ if listed.is_empty() => "none".to_owned(),
        0 => listed.join(", "),
        rest => format!("{} and {rest} more", listed.join(", ")),
    }
}
