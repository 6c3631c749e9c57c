//! Draws the order of events that the first look recorded, as markup in which all text is escaped.

use crate::features::changes::answers::{draw_answer, draw_passing_on, name_question};
use crate::features::changes::axis::Axis;
use api::alerts::FirstLeads;
use api::changes::{Answer, OrderOfEvents, Question, ServiceState, ServicesView};
use evidence::display::format_count;
use ledger::id::Slug;
use ledger::text::escape_html;

/// In percent of the alert's chart. Narrower charts would be too small to read.
const MIN_SCANNED_WIDTH: f64 = 50.0;
/// In percent of the alert's chart: about two pixels.
const MAX_MISALIGNMENT: f64 = 0.5;

/// `notes` is markup that says as of when the answers hold, and what puts them in doubt.
pub(super) fn draw_order(slug: &Slug, axis: Axis, leads: &FirstLeads, notes: &str) -> String {
    let order = &leads.view.order;
    let mut parts = String::new();
    for question in Question::ALL {
        let mut items = String::new();
        for answer in order.answers_to(question) {
            let content = draw_answer(slug, axis, order, question, &abridge(order, answer));
            let key = escape_html(&answer.key);
            items += &format!("<li class=\"answer\" data-key=\"{key}\">{content}</li>");
        }
        if !items.is_empty() {
            let (name, title) = (name_question(question), question.title());
            let more = match (question, order.other_changes) {
                (Question::Changed, count @ 1..) => format!(
                    "<a class=\"link order-more\" href=\"/i/{slug}/changes?all_changes=true\" \
                     aria-label=\"{}\">{count} more</a>",
                    format_count(count, "more change")
                ),
                _ => String::new(),
            };
            parts += &format!(
                "<section class=\"order-part\" data-question=\"{name}\"><h3>{title}</h3>{more}\
                 <ol aria-label=\"{title}\">{items}</ol></section>"
            );
        }
    }
    if order.has_only_changes() {
        parts += &format!("<p class=\"order-summary\">{}</p>", escape_html(&leads.headline));
    }
    format!(
        "<header class=\"order-header\"><h2>Order of events</h2> \
         <p class=\"meta\">Leads, not causes</p> {notes}</header>\
         <div class=\"order\">{parts}{}</div>",
        draw_passing_on(slug, order)
    )
}

/// Leaves out what the times on the screen already show, and what an answer's own page explains.
/// "What changed" has all of it.
fn abridge(order: &OrderOfEvents, answer: &Answer) -> Answer {
    let mut abridged = answer.clone();
    abridged.precedes = answer.precedes.filter(|_| order.reaches_origin());
    if answer.change.is_some() {
        // Only a phrase that points something out, such as a new operation, has an emphasis.
        abridged.sentences.retain(|phrase| !phrase.emphasis.is_empty());
    } else if answer.page.as_ref().is_some_and(|page| page.starts_with("playbooks")) {
        abridged.sentences.clear();
    }
    abridged
}

/// The style that narrows the answers' charts to the part of the alert's chart which the scan covers,
/// so that a time has the same position in all of them. `None` if no width achieves that.
///
/// The alert's chart grows with every reading. Drawing the answers on its axis would replace them
/// each time, and take the focus from their links.
pub(super) fn align_charts(alert: Axis, scanned: Axis) -> Option<String> {
    let windows = scanned.windows;
    let width = alert.locate(windows.incident.end);
    let is_aligned = [windows.baseline.start, windows.baseline.end, windows.incident.start]
        .into_iter()
        .all(|at| (alert.locate(at) - scanned.locate(at) * width / 100.0).abs() < MAX_MISALIGNMENT);
    let fits = (MIN_SCANNED_WIDTH..100.0 + MAX_MISALIGNMENT).contains(&width);
    (is_aligned && fits).then(|| format!("--scanned:{width:.2}%"))
}

/// Counts what the scans found besides the answers, such as `2 more services and 1 more change`.
pub(super) fn count_others(view: &ServicesView) -> String {
    let order = &view.order;
    let services = view.services.iter().filter(|row| {
        row.state == ServiceState::StandsOut
            && order.list_answers().all(|answer| answer.service != row.name)
    });
    // A list of changes has its own count.
    let changes = if order.changed.is_empty() { order.other_changes } else { 0 };
    let mut counts = Vec::new();
    for (count, noun) in [(services.count(), "more service"), (changes, "more change")] {
        if count > 0 {
            counts.push(format_count(count, noun));
        }
    }
    counts.join(" and ")
}

#[cfg(test)]
mod tests {
    use super::{Axis, align_charts};
    use api::changes::Windows;
    use evidence::time::{Micros, Window};

    /// The baseline ends and the incident begins at 600 s.
    fn axis(start: i64, end: i64) -> Axis {
        let [start, onset, end] = [start, 600, end].map(Micros::from_secs);
        let (baseline, incident) = (Window { start, end: onset }, Window { start: onset, end });
        Axis { windows: Windows { baseline, incident }, onset: None }
    }

    #[test]
    fn the_charts_end_where_the_scan_ends_on_the_axis_of_the_alert() {
        let scanned = axis(0, 900);
        assert_eq!(align_charts(axis(0, 1_200), scanned).unwrap(), "--scanned:75.00%");
        assert_eq!(align_charts(axis(300, 1_200), scanned), None);
        assert_eq!(align_charts(axis(0, 3_600), scanned), None);
    }
}
