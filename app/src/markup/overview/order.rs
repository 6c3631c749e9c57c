//! Draws the order of events that the first look recorded, as markup in which all text is escaped.
//!
//! If the alert's card and its leads have too many words, the overview leaves out counts of log lines,
//! then older changes, and then further answers to a question. Three changes, any that may have begun
//! an old fault, and the first answer to each question always stay.

use super::present::draw_fold;
use crate::markup::changes::answers::{draw_answer, draw_passing_on, name_question};
use crate::markup::changes::axis::Axis;
use api::alerts::FirstLeads;
use api::changes::{Answer, OrderOfEvents, Question, ScanKind, ServiceState, ServicesView, Target};
use evidence::display::format_count;
use ledger::id::Slug;
use ledger::text::escape_html;

/// In percent of the alert's chart. Narrower charts would be too small to read.
const MIN_SCANNED_WIDTH: f64 = 50.0;
/// In percent of the alert's chart: about two pixels.
const MAX_MISALIGNMENT: f64 = 0.5;
/// The trigger is often not the latest change, so this many stay however full the screen is.
const MIN_CHANGES: usize = 3;
/// For a change within this time before the scanned window, its time says enough.
const RECENT_SECS: i64 = 3_600;

/// The part of the order of events that the overview shows. "What changed" has all of it.
pub(super) struct ShownOrder<'a> {
    leads: &'a FirstLeads,
    axis: Axis,
    order: OrderOfEvents,
    /// Whether counts of log lines are left out, and the skipped checks are folded.
    is_brief: bool,
}

impl<'a> ShownOrder<'a> {
    pub fn new(leads: &'a FirstLeads, axis: Axis) -> Self {
        Self { leads, axis, order: leads.view.order.clone(), is_brief: false }
    }

    /// Leaves out the least telling part. Returns `false` once only what must stay is left: a few
    /// changes, and the first answer to each other question.
    pub fn shorten(&mut self) -> bool {
        if !self.is_brief {
            self.is_brief = true;
        } else if let Some(position) = self.find_spare_change() {
            self.order.changed.remove(position);
        } else if self.order.failing.len() > 1 {
            self.order.failing.pop();
        } else if self.order.moved.len() > 1 {
            self.order.moved.pop();
        } else {
            return false;
        }
        true
    }

    /// A change that did not clearly precede the fault's origin, or else the oldest that nothing
    /// followed. The latest change stays, as do those that may have begun an old fault.
    fn find_spare_change(&self) -> Option<usize> {
        let changed = &self.order.changed;
        let (_, earlier) = changed.split_last().filter(|_| changed.len() > MIN_CHANGES)?;
        let follows_origin = |answer: &Answer| {
            let origin = answer.precedes.filter(|start| start.kind.is_origin());
            let pair = origin.zip(answer.change.as_ref());
            pair.is_some_and(|(origin, change)| origin.format_lead(change).is_none())
        };
        let spare = earlier.iter().enumerate().filter(|(_, answer)| !self.is_old(answer));
        let least =
            spare.min_by_key(|(_, answer)| (!follows_origin(answer), answer.sentences.len()));
        least.map(|(position, _)| position)
    }

    fn is_old(&self, answer: &Answer) -> bool {
        let recent = self.axis.windows.incident.start.plus_secs(-RECENT_SECS);
        answer.precedes_origin() && answer.at.is_some_and(|at| at < recent)
    }

    /// `notes` is markup that says as of when the answers hold, and what puts them in doubt.
    pub fn draw(&self, slug: &Slug, notes: &str, skipped: &[String]) -> String {
        let mut parts = Question::ALL.map(|question| self.draw_part(slug, question)).concat();
        if self.order.has_only_changes() {
            let headline = escape_html(&self.leads.headline);
            parts += &format!("<p class=\"order-summary\">{headline}</p>");
        }
        format!(
            "<header class=\"order-header\"><h2>Order of events</h2> \
             <p class=\"meta\">Leads, not causes</p> {notes}</header>\
             <div class=\"order\">{parts}{}</div>{}",
            draw_passing_on(slug, &self.order),
            if self.is_brief {
                draw_fold("scene meta", "The scan is incomplete", skipped)
            } else {
                draw_skipped(skipped)
            },
        )
    }

    fn draw_part(&self, slug: &Slug, question: Question) -> String {
        let answers = self.order.answers_to(question);
        let mut items = String::new();
        for answer in answers {
            let content =
                draw_answer(slug, self.axis, &self.order, question, &self.abridge(answer));
            let key = escape_html(&answer.key);
            items += &format!("<li class=\"answer\" data-key=\"{key}\">{content}</li>");
        }
        if items.is_empty() {
            return items;
        }
        let (others, noun, query) = match question {
            Question::Changed => (self.order.other_changes, "more change", "?all_changes=true"),
            _ => (0, "more lead", ""),
        };
        let more = match others + self.leads.view.order.answers_to(question).len() - answers.len() {
            0 => String::new(),
            count => format!(
                "<a class=\"link order-more\" href=\"/i/{slug}/changes{query}\" \
                 aria-label=\"{}\">{count} more</a>",
                format_count(count, noun)
            ),
        };
        let (name, title) = (name_question(question), question.title());
        format!(
            "<section class=\"order-part\" data-question=\"{name}\"><h3>{title}</h3>{more}\
             <ol aria-label=\"{title}\">{items}</ol></section>"
        )
    }

    /// Leaves out what the times on the screen already show, and what an answer's own page explains.
    fn abridge(&self, answer: &Answer) -> Answer {
        let mut abridged = answer.clone();
        let has_old_change = self.order.changed.iter().any(|other| self.is_old(other));
        abridged.precedes = answer.precedes.filter(|_| has_old_change);
        let is_playbook = answer.page.as_ref().is_some_and(|page| page.starts_with("playbooks"));
        if answer.change.is_some() || is_playbook {
            abridged.sentences.clear();
        }
        for sentence in &mut abridged.sentences {
            if !matches!(sentence.target, Some(Target::Query { kind: ScanKind::Logs, .. })) {
                continue;
            }
            // The stack frame after a quotation reads like a part of it.
            let quotation = &sentence.emphasis;
            if let Some(start) = sentence.text.rfind(quotation.as_str()) {
                sentence.text.truncate(start + quotation.len());
            }
            if self.is_brief {
                sentence.detail.clear();
            }
        }
        abridged
    }
}

/// The sentences about the sources that have no complete result.
pub(super) fn draw_skipped(skipped: &[String]) -> String {
    if skipped.is_empty() {
        return String::new();
    }
    format!("<p class=\"scene meta\">{}</p>", escape_html(&skipped.join(" ")))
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

/// Counts what the scans found besides the answers, such as `2 more leads and 1 more change`.
pub(super) fn count_others(view: &ServicesView) -> String {
    let order = &view.order;
    let services = view.services.iter().filter(|row| {
        row.state == ServiceState::StandsOut
            && order.list_answers().all(|answer| answer.service != row.name)
    });
    // A list of changes has its own count.
    let changes = if order.changed.is_empty() { order.other_changes } else { 0 };
    let mut counts = Vec::new();
    for (count, noun) in [(services.count(), "more lead"), (changes, "more change")] {
        if count > 0 {
            counts.push(format_count(count, noun));
        }
    }
    counts.join(" and ")
}

#[cfg(test)]
mod tests {
    use super::{Answer, Axis, FirstLeads, ShownOrder, Slug, align_charts};
    use api::changes::Windows;
    use evidence::time::{Micros, Window};

    /// The baseline ends and the incident begins at 600 s.
    fn axis(start: i64, end: i64) -> Axis {
        let [start, onset, end] = [start, 600, end].map(Micros::from_secs);
        let (baseline, incident) = (Window { start, end: onset }, Window { start: onset, end });
        Axis { windows: Windows { baseline, incident }, onset: None }
    }

    #[test]
    fn the_shortest_order_answers_each_question_and_counts_the_rest() {
        let answer = |key: &str| {
            let mut answer = Answer::default();
            key.clone_into(&mut answer.key);
            answer
        };
        let mut leads = FirstLeads::default();
        leads.view.order.changed = ["v1", "v2", "v3", "v4", "v5"].map(answer).into();
        leads.view.order.moved = ["disk", "queue"].map(answer).into();
        leads.view.order.failing = vec![answer("errors")];
        let mut shown = ShownOrder::new(&leads, axis(0, 900));
        while shown.shorten() {}
        let keys = Vec::from_iter(shown.order.list_answers().map(|answer| answer.key.as_str()));
        assert_eq!(keys, ["v3", "v4", "v5", "disk", "errors"]);
        let html = shown.draw(&Slug("outage".to_owned()), "", &["No logs were read.".to_owned()]);
        for expected in ["2 more changes", "1 more lead", "No logs were read."] {
            assert!(html.contains(expected), "{html}");
        }
    }

    #[test]
    fn the_charts_end_where_the_scan_ends_on_the_axis_of_the_alert() {
        let scanned = axis(0, 900);
        assert_eq!(align_charts(axis(0, 1_200), scanned).unwrap(), "--scanned:75.00%");
        assert_eq!(align_charts(axis(300, 1_200), scanned), None);
        assert_eq!(align_charts(axis(0, 3_600), scanned), None);
    }
}
