//! Draws the leads of the first look, with the parts of "What changed".

use super::order::{ShownOrder, count_others, draw_skipped};
use super::same_metric::defer_to_alert;
use crate::markup::changes::answers::draw_fact;
use crate::markup::changes::axis::Axis;
use crate::markup::fragments::Room;
use crate::markup::html::{Html, html};
use evidence::time::Micros;
use ledger::id::Slug;
use ledger::model::state::State;
use ledger::rules::{find_onset_of, list_impact_periods};
use service_types::alerts::{AlertChart, FirstLeads, Outage, Present};
use service_types::changes::ServiceState;

/// A scan's first point can be this much later than its baseline starts, although no data is missing.
const MAX_STEP_SECS: i64 = 60;

/// What the leads are drawn against.
pub(super) struct Leads<'a> {
    pub slug: &'a Slug,
    pub state: &'a State,
    pub present: Option<&'a Present>,
    pub skipped: &'a [String],
}

impl Leads<'_> {
    /// `chart` is the alert's, which the axis shows above the leads.
    pub fn draw_into(
        &self,
        room: &mut Room,
        leads: Option<FirstLeads>,
        chart: Option<&AlertChart>,
    ) {
        let Some(mut leads) = leads else {
            room.leads = draw_skipped(self.skipped);
            return;
        };
        if let Some(chart) = chart {
            let live = self.present.filter(|present| !present.points.is_empty());
            defer_to_alert(&mut leads.view.order, self.state, chart, live);
        }
        if let Some(axis) = self.find_scanned_axis(&leads).filter(|_| !leads.view.order.is_empty())
        {
            let doubt = self.draw_doubt(&leads).unwrap_or_default();
            let notes = doubt + self.draw_date(axis.windows.incident.end);
            room.leads = ShownOrder::new(&leads, axis).draw(self.slug, &notes, self.skipped);
            room.others = count_others(&leads.view);
        } else {
            room.leads = self.draw_summary(&leads) + draw_skipped(self.skipped);
        }
    }

    /// The axis of the leads' small charts. It leaves out a part of the baseline that has no data.
    fn find_scanned_axis(&self, leads: &FirstLeads) -> Option<Axis> {
        let mut windows = leads.windows?;
        let charts = leads.view.order.list_answers().filter_map(|answer| answer.chart.as_ref());
        let starts = charts.filter_map(|chart| chart.shift.points.first()).map(|(at, _)| *at);
        if let Some(start) = starts.min()
            && (windows.baseline.start.plus_secs(MAX_STEP_SECS)..windows.baseline.end)
                .contains(&start)
        {
            windows.baseline.start = start;
        }
        Some(Axis { windows, onset: find_onset_of(self.state, windows.incident) })
    }

    /// Stands in for an empty list of leads. Some stored leads have only their services' sentences.
    fn draw_summary(&self, leads: &FirstLeads) -> Html {
        let services = leads.view.services.iter();
        let listed = services.filter(|service| service.state != ServiceState::WithinNoise);
        html! {
            div class="scene" {
                @if let Some(windows) = leads.windows { (self.draw_date(windows.incident.end)) }
                h2 class="headline" { (leads.headline) }
                (self.draw_doubt(leads).unwrap_or_default())
                @for service in listed {
                    p {
                        b { (service.name) } ": "
                        @for sentence in &service.sentences { (draw_fact(self.slug, sentence)) ". " }
                    }
                }
            }
        }
    }

    fn draw_doubt(&self, leads: &FirstLeads) -> Option<Html> {
        let doubt = self.state.doubt_baseline(leads.windows?.baseline.end)?;
        Some(html! { p class="badge warning scan-date" { (doubt) } })
    }

    /// Draws the "As of" badge. The leads are in the present tense, so the badge warns if a
    /// recovery or a new outage came after the scan.
    fn draw_date(&self, scanned: Micros) -> Html {
        let last = self.present.and_then(|present| present.outages.last().copied());
        let recorded = || {
            list_impact_periods(self.state).last().map(|last| Outage::new(last.began, last.ended))
        };
        let since = match last.or_else(recorded) {
            Some(outage) if outage.began > scanned && !self.continues_onset(outage, scanned) => {
                ", before the last outage began"
            }
            Some(outage) if outage.ended > Some(scanned) => ", before the recovery",
            _ => "",
        };
        let (tone, time) = (
            if since.is_empty() { "neutral" } else { "warning" },
            Present::format_time(scanned, self.state.at),
        );
        html! { p class={ "badge " (tone) " scan-date" } { "As of " (time) (since) } }
    }

    /// A slow rule begins to hold long after the onset. Without a recovery in between, that is still
    /// the outage whose onset was scanned.
    fn continues_onset(&self, outage: Outage, scanned: Micros) -> bool {
        let onset = ledger::rules::onset(self.state).filter(|onset| *onset <= scanned);
        let present = self.present.filter(|present| present.outages.contains(&outage));
        onset.zip(present).is_some_and(|(onset, present)| {
            let pairs = present.outages.iter().zip(present.outages.iter().skip(1));
            let mut recoveries = pairs.filter_map(|(earlier, next)| {
                earlier.ended.filter(|_| !self.is_dip(*earlier, *next))
            });
            !present.lanes.rules.is_empty()
                && !recoveries.any(|at| (onset..=outage.began).contains(&at))
        })
    }

    /// Whether the fault only paused between two outages, briefly and without anybody's action.
    fn is_dip(&self, earlier: Outage, next: Outage) -> bool {
        /// A metric near its threshold can stay on the good side for one usual range of a rate.
        const MAX_DIP_SECS: i64 = 300;
        let mut done = self.state.actions.values().filter_map(|action| action.done.as_ref());
        earlier.ended.is_some_and(|ended| next.began <= ended.plus_secs(MAX_DIP_SECS))
            && !done.any(|done| (earlier.began..=next.began).contains(&done.at))
    }
}
