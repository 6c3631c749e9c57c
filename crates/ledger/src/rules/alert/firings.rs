//! When the incident's alerts fired and resolved, as the spans on its timeline tell.
//!
//! For example, one alert fires from 10:00 to 10:08, another from 10:02 to 10:09, and the first again
//! from 10:15. The incident then has two changes: all resolved at 10:09, and one fired again at 10:15.

use super::gaps::Gaps;
use crate::id::TimelineEntryId;
use crate::model::event::TimelineEntryKind;
use crate::model::state::{Stamp, State, TimelineEntry};
use evidence::time::Micros;
use std::collections::BTreeMap;

/// Changes that are closer together than this belong to one run of flapping.
pub const STEADY_SECS: i64 = 600;
/// How many changes in quick succession do not yet count as flapping. A failed fix causes three:
/// resolved, fired again, and resolved for good.
const MAX_STEADY_CHANGES: usize = 3;

/// What was last reported of one alert.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReportedAlert {
    /// That of its latest timeline entry, in Markdown.
    pub text: String,
    /// Empty if its sender gave none.
    pub fingerprint: String,
    pub is_firing: bool,
    /// When it last fired, or resolved.
    pub since: Micros,
    /// Whether the incident began with it.
    pub is_opening: bool,
}

/// The moment at which the last alert resolved, or one fired after that.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FiringChange {
    pub at: Micros,
    pub is_firing: bool,
    /// The event that made it known.
    pub known: Stamp,
    /// How many changes this run of flapping has had so far beyond `MAX_STEADY_CHANGES`.
    pub flaps: usize,
}

/// An interval during which an alert fired.
pub(crate) struct Span<'a> {
    pub entry: &'a TimelineEntry,
    pub end: Option<Micros>,
}

impl ReportedAlert {
    /// An entry names its rule before the alert's labels and summary.
    fn name_rule(&self) -> &str {
        self.text.split(['(', ':']).next().unwrap_or_default().trim_end()
    }
}

impl State {
    /// The firing ones come first.
    pub fn list_reported_alerts(&self) -> Vec<ReportedAlert> {
        let groups = self.group_spans();
        let opening = self.find_opening_entry();
        let mut alerts = Vec::new();
        for spans in groups.values() {
            let Some(last) = find_current(spans) else { continue };
            let is_opening = spans.iter().any(|span| opening == Some(span.entry.id));
            alerts.push(ReportedAlert {
                text: last.entry.text.clone(),
                fingerprint: last.entry.told.id.clone(),
                is_firing: last.end.is_none(),
                since: last.end.unwrap_or(last.entry.occurred.at),
                is_opening,
            });
        }
        alerts.sort_by_key(|alert| (!alert.is_firing, alert.since));
        alerts
    }

    /// What was last reported of the rule that the incident began with. It fires while any of its alerts does.
    pub fn find_opening_report(&self) -> Option<ReportedAlert> {
        let alerts = self.list_reported_alerts();
        let opening = alerts.iter().find(|alert| alert.is_opening)?;
        let is_of_rule = |alert: &&ReportedAlert| alert.name_rule() == opening.name_rule();
        let sibling = alerts.iter().filter(is_of_rule).find(|alert| alert.is_firing);
        Some(sibling.filter(|_| !opening.is_firing).unwrap_or(opening).clone())
    }

    /// The timeline entry of the alert that the incident began with.
    pub fn find_opening_entry(&self) -> Option<TimelineEntryId> {
        let alert = self.alert()?;
        if alert.level.is_some() {
            return alert.level;
        }
        // Several alerts of a group often begin in the same second.
        (self.timeline_entries())
            .filter(|entry| {
                entry.kind == TimelineEntryKind::Alert && alert.begins_with(self, entry)
            })
            .min_by_key(|entry| (!entry.text.contains(&alert.name), entry.id))
            .map(|entry| entry.id)
    }

    /// When the incident's earliest alert began to fire.
    pub fn find_first_firing(&self) -> Option<Micros> {
        let groups = self.group_spans();
        let starts = groups.values().filter_map(|spans| Some(spans.first()?.entry.occurred.at));
        starts.chain(self.find_fired_alert().map(|alert| alert.started)).min()
    }

    /// When the last alert resolved. `None` without alerts, and while one is firing or unknown.
    pub fn find_all_resolved(&self) -> Option<Micros> {
        if self.has_unknown_alerts() {
            return None;
        }
        let ends = self.group_spans().into_values().flatten().map(|span| span.end);
        ends.collect::<Option<Vec<Micros>>>()?.into_iter().max()
    }

    /// The times at which all alerts had resolved or an alert fired again, oldest first. The
    /// initial firing is not listed, nor is a time at which unknown alerts may have been firing.
    pub fn list_firing_changes(&self) -> Vec<FiringChange> {
        let mut spans: Vec<Span<'_>> = self.group_current_spans().into_values().flatten().collect();
        spans.sort_by_key(|span| span.entry.occurred.at);
        let gaps = Gaps::of(self);
        let mut changes = Vec::new();
        // The latest end of the spans so far. It is listed once no further span overlaps it.
        let mut resolution: Option<FiringChange> = None;
        for Span { entry, end } in spans {
            let start = entry.occurred.at;
            if let Some(resolved) = resolution.take_if(|resolved| resolved.at < start)
                && !gaps.covers(&resolved.known, &entry.recorded)
            {
                let known = entry.recorded.clone();
                changes.push(resolved);
                changes.push(FiringChange { at: start, is_firing: true, known, flaps: 0 });
            }
            let Some(at) = end else { return count_flaps(changes) };
            let known = entry.corrected.as_ref().unwrap_or(&entry.recorded);
            let latest = resolution.get_or_insert_with(|| FiringChange {
                at,
                is_firing: false,
                known: known.clone(),
                flaps: 0,
            });
            latest.at = latest.at.max(at);
            if known.seq > latest.known.seq {
                latest.known = known.clone();
            }
        }
        if let Some(mut resolved) = resolution.filter(|_| !self.has_unknown_alerts()) {
            // Only the end of a gap shows that no other alert fires.
            if let Some(gap_end) = &self.alerts.gaps
                && gap_end.stamp.seq > resolved.known.seq
            {
                resolved.known = gap_end.stamp.clone();
            }
            changes.push(resolved);
        }
        count_flaps(changes)
    }

    /// For each alert among the selected entries, the entry that tells its present state.
    pub(crate) fn list_current_firings(
        &self,
        is_selected: impl Fn(&TimelineEntry) -> bool,
    ) -> Vec<&TimelineEntry> {
        let groups = self.group_selected_spans(is_selected);
        groups.values().filter_map(|spans| Some(find_current(spans)?.entry)).collect()
    }

    /// The spans of each alert that has not moved to another incident.
    pub(crate) fn group_spans(&self) -> BTreeMap<&str, Vec<Span<'_>>> {
        let transfers = self.transfers();
        self.group_selected_spans(|entry| transfers.find_departure(entry).is_none())
    }

    /// The spans of each alert, oldest first. Skips entries that are only an instant.
    fn group_selected_spans(
        &self,
        is_selected: impl Fn(&TimelineEntry) -> bool,
    ) -> BTreeMap<&str, Vec<Span<'_>>> {
        let mut groups: BTreeMap<&str, Vec<Span<'_>>> = BTreeMap::new();
        for entry in self.timeline_entries().filter(|entry| is_selected(entry)) {
            let is_span = entry.occurred.open || entry.occurred.until.is_some();
            if entry.kind == TimelineEntryKind::Alert && is_span && !self.is_retracted(entry.id) {
                let key = if entry.told.id.is_empty() { &entry.text } else { &entry.told.id };
                groups.entry(key).or_default().push(Span { entry, end: entry.occurred.until });
            }
        }
        for spans in groups.values_mut() {
            spans.sort_by_key(|span| span.entry.occurred.at);
            infer_ends(spans);
        }
        groups
    }
}

/// Ends each open span where the next one starts, because Alertmanager reports no end if the alert
/// fires again before its next notification. An older report does not end a newer one: its start may
/// be later only because the sender's clock was set back.
fn infer_ends(spans: &mut [Span<'_>]) {
    let mut following: Vec<&TimelineEntry> = Vec::new();
    for span in spans.iter_mut().rev() {
        while following.last().is_some_and(|next| next.recorded.at < span.entry.recorded.at) {
            following.pop();
        }
        span.end = span.end.or(following.last().map(|next| next.occurred.at));
        following.push(span.entry);
    }
}

/// The span that is still open, or else the last one.
fn find_current<'a, 'state>(spans: &'a [Span<'state>]) -> Option<&'a Span<'state>> {
    spans.iter().rfind(|span| span.end.is_none()).or(spans.last())
}

fn count_flaps(mut changes: Vec<FiringChange>) -> Vec<FiringChange> {
    for run in changes.chunk_by_mut(|one, next| next.at < one.at.plus_secs(STEADY_SECS)) {
        for (change, flaps) in run.iter_mut().skip(MAX_STEADY_CHANGES).zip(1..) {
            change.flaps = flaps;
        }
    }
    changes
}
