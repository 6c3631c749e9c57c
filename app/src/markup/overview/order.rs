//! Draws the list of leads that the first look recorded.
//!
//! Every answer is drawn. The analysis has already folded the changes for which there is no room.

use crate::markup::changes::answers::{
    draw_answer, draw_folded_changes, draw_passing_on, name_group,
};
use crate::markup::changes::axis::Axis;
use crate::markup::html::{Html, html};
use evidence::display::format_count;
use ledger::id::Slug;
use service_types::alerts::FirstLeads;
use service_types::changes::{
    Answer, Group, OrderOfEvents, ScanKind, ServiceState, ServicesView, Target,
};

/// For a change within this time before the scanned window, its time says enough.
const RECENT_SECS: i64 = 3_600;

/// The list of leads as the overview shows it. "What changed" says more about each answer.
pub(super) struct ShownOrder<'a> {
    order: &'a OrderOfEvents,
    headline: &'a str,
    axis: Axis,
}

impl<'a> ShownOrder<'a> {
    pub fn new(leads: &'a FirstLeads, axis: Axis) -> Self {
        Self { order: &leads.view.order, headline: &leads.headline, axis }
    }

    fn is_old(&self, answer: &Answer) -> bool {
        let recent = self.axis.windows.incident.start.plus_secs(-RECENT_SECS);
        answer.precedes_origin() && answer.at.is_some_and(|at| at < recent)
    }

    /// `notes` say as of when the answers hold, and what puts them in doubt.
    pub fn draw(&self, slug: &Slug, notes: &Html, skipped: &[String]) -> Html {
        html! {
            header class="order-header" {
                h2 { "Leads" } " " p class="meta" { "To check, not causes" } " " (notes)
            }
            div class="order" {
                @for group in Group::ALL { (self.draw_part(slug, group)) }
                @if self.order.has_only_changes() { p class="order-summary" { (self.headline) } }
                (draw_passing_on(slug, self.order))
                (draw_folded_changes(slug, self.axis, self.order))
            }
            (draw_skipped(skipped))
        }
    }

    fn draw_part(&self, slug: &Slug, group: Group) -> Html {
        let answers = self.order.list_group(group);
        if answers.is_empty() {
            return Html::default();
        }
        let more = self.order.other_changes;
        html! {
            section class="order-part" data-group=(name_group(group)) {
                h3 { (group.title()) }
                @if group == Group::Changes && more > 0 {
                    a class="link order-more" href={ "/i/" (slug) "/changes?all_changes=true#other-changes" }
                        aria-label=(format_count(more, "more change")) { (more) " more" }
                }
                ol aria-label=(group.title()) {
                    @for answer in answers.iter().map(|answer| self.abridge(answer)) {
                        li class="answer" data-key=(answer.key) {
                            (draw_answer(slug, self.axis, self.order, &answer))
                        }
                    }
                }
            }
        }
    }

    /// Leaves out what the times on the screen already show, and what an answer's own page explains.
    fn abridge(&self, answer: &Answer) -> Answer {
        let mut abridged = answer.clone();
        let has_old_change = self.order.changed.iter().any(|other| self.is_old(other));
        abridged.precedes = answer.precedes.filter(|_| has_old_change);
        if answer.is_playbook() {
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
        }
        abridged
    }
}

/// The sentences about the sources that have no complete result.
pub(super) fn draw_skipped(skipped: &[String]) -> Html {
    html! { @if !skipped.is_empty() { p class="scene meta" { (skipped.join(" ")) } } }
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
    use super::{Answer, Axis, FirstLeads, Html, ShownOrder, Slug};
    use evidence::time::{Micros, Window};
    use service_types::changes::Windows;

    /// The baseline ends and the incident begins at 600 s.
    fn axis(start: i64, end: i64) -> Axis {
        let [start, onset, end] = [start, 600, end].map(Micros::from_secs);
        let (baseline, incident) = (Window { start, end: onset }, Window { start: onset, end });
        Axis { windows: Windows { baseline, incident }, onset: None }
    }

    #[test]
    fn every_answer_is_drawn_and_folded_changes_are_counted() {
        let answer = |key: &str| {
            let mut answer = Answer::default();
            key.clone_into(&mut answer.key);
            answer
        };
        let mut leads = FirstLeads::default();
        leads.view.order.changed = ["v1", "v2", "v3", "v4", "v5"].map(answer).into();
        leads.view.order.moved = ["disk", "queue"].map(answer).into();
        leads.view.order.failing = vec![answer("errors")];
        leads.view.order.other_changes = 2;
        let shown = ShownOrder::new(&leads, axis(0, 900));
        let (slug, skipped) = (Slug("outage".to_owned()), ["No logs were read.".to_owned()]);
        let html = shown.draw(&slug, &Html::default(), &skipped).into_string();
        assert_eq!(html.matches("<li class=\"answer\"").count(), 8);
        for expected in ["2 more changes", "No logs were read."] {
            assert!(html.contains(expected), "{html}");
        }
    }
}
