//! Writes the list of leads for the chat. No redaction can recall a message from there, so the
//! lines quote no log line or commit.

use evidence::time::Micros;
use service_types::changes::{Answer, EventKind, Group, OrderOfEvents};

/// Stands in for a sentence that quotes a log line.
const LOGS_DIFFER: &str = "Its logs differ from the baseline";

/// A heading for each group, and a line for each lead. `quotes` has the keys of the
/// sentences that quote log lines. A time has its date unless it is on the day that was `scanned`.
pub(super) fn write_order(
    order: &OrderOfEvents,
    quotes: &[String],
    scanned: Option<Micros>,
) -> Vec<String> {
    let mut lines = Vec::new();
    for group in Group::ALL {
        let answers = order.list_group(group);
        if !answers.is_empty() {
            lines.push(format!("{}:", group.title()));
            lines.extend(answers.iter().map(|answer| write_answer(order, answer, quotes, scanned)));
            if group == Group::Changes && order.other_changes > 0 {
                lines.push(format!("And {} more.", order.other_changes));
            }
        }
    }
    if !lines.is_empty() {
        lines.extend(order.name_passing_on().map(|line| format!("{line}.")));
    }
    lines
}

/// Such as `• 18:54:25 redis: Memory in use 60% → 100% of the limit.`
fn write_answer(
    order: &OrderOfEvents,
    answer: &Answer,
    quotes: &[String],
    scanned: Option<Micros>,
) -> String {
    let mut title = match answer.change.as_ref().filter(|change| change.is_quoted()) {
        Some(change) if change.kind == EventKind::Commit => format!("Commit {}", change.after),
        Some(change) if change.subject.is_empty() => "The logs report a change".to_owned(),
        Some(change) => format!("The logs report a change in {}", change.subject),
        None => answer.title.clone(),
    };
    title.extend(order.describe_timing(answer).map(|timing| format!(", {timing}")));
    let mut facts = vec![title.as_str()];
    for sentence in answer.list_additions().filter(|sentence| !sentence.quotes_change) {
        facts.push(if quotes.contains(&sentence.key) { LOGS_DIFFER } else { &sentence.text });
    }
    facts.dedup();
    let write_time = |at: Micros| {
        // Beside the date of an origin, a time alone would be read as one of that day.
        let needs_date = answer.change.is_some() && order.reaches_origin()
            || scanned.is_some_and(|scanned| scanned.day() != at.day());
        if needs_date { at.short() } else { at.clock() }
    };
    let time = match answer.at {
        Some(at) if answer.may_be_earlier() => format!("by {} ", write_time(at)),
        Some(at) => format!("{} ", write_time(at)),
        None => String::new(),
    };
    format!("• {time}{}.", facts.join(". "))
}
