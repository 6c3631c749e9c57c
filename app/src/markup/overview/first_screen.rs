//! Draws the alert, its present and the leads of its first look, with the parts of "What changed".

use super::history::draw_history;
use super::lanes::ShownLanes;
use super::offers::{
    list_offers, offer_confirmation, offer_known_fix, offer_new_fix, offer_origin_scan,
    offer_past_recovery, offer_status,
};
use super::order::{ShownOrder, align_charts, count_others, draw_skipped};
use super::present::draw_now;
use super::same_metric::defer_to_alert;
use crate::markup::changes::alert_chart::draw_alert_chart;
use crate::markup::changes::axis::Axis;
use crate::markup::changes::change_lines::draw_change_lines;
use crate::markup::changes::facts::{draw_cell, draw_sentence, link_row};
use crate::markup::changes::lead_link::{draw_headline_link, draw_lead_link};
use crate::markup::changes::map::draw_map;
use crate::markup::fragments::{AlertScreen, CURRENT_SECS};
use crate::markup::html::{Html, html};
use evidence::display::format_count;
use evidence::time::{Micros, Window};
use ledger::id::Slug;
use ledger::model::state::State;
use ledger::rules::{find_onset_of, list_impact_periods};
use ledger::text::one_line;
use service_types::alerts::{AlertChart, AlertView, FirstLeads, KnownFix, Outage, Present};
use service_types::changes::{
    Event, EventKind, FIRST_ROWS, Sentence, Service, ServiceState, Windows,
};

/// In pixels.
const CHART_HEIGHT: f64 = 184.0;
/// Leaves a laptop's screen room for five answers beneath the chart.
const CHART_HEIGHT_ABOVE_ORDER: f64 = 132.0;
/// The chart always shows this much before the onset, where the trigger usually is.
const LEAD_IN_SECS: i64 = 900;
/// A scan's first point can be this much later than its baseline starts, although no data is missing.
const MAX_STEP_SECS: i64 = 60;
/// About one line beneath the chart.
const MAX_ACTION_CHARS: usize = 60;

pub(crate) struct Scene<'a> {
    pub slug: &'a Slug,
    pub state: &'a State,
    pub view: AlertView,
    pub chart: Option<AlertChart>,
    pub drift: Option<AlertChart>,
    pub leads: Option<FirstLeads>,
    pub skipped: Vec<String>,
    pub fix: Option<KnownFix>,
    /// `None` if the source is not read for this incident, or the page shows an earlier time.
    pub present: Option<Present>,
}

/// Whether the alert fills the overview. From the first hypothesis on, only its leads remain.
pub(crate) fn is_first_screen(state: &State) -> bool {
    let has_pass = state.alert().is_some_and(|alert| alert.deadline.is_some());
    has_pass && state.hypotheses.is_empty()
}

impl Scene<'_> {
    pub fn draw(mut self) -> AlertScreen {
        let live = self.present.as_ref().filter(|present| !present.points.is_empty());
        if let Some((leads, chart)) = self.leads.as_mut().zip(self.chart.as_ref())
            && (live.is_some() || is_first_screen(self.state))
        {
            defer_to_alert(&mut leads.view.order, self.state, chart, live);
        }
        if let Some((present, chart)) = live.zip(self.chart.as_mut()) {
            chart.points.clone_from(&present.points);
            chart.figure = present.describe();
            chart.comparison.clear();
        }
        let lanes = ShownLanes::new(self.state, self.present.as_ref());
        let history = draw_history(self.slug, self.state, &lanes, self.drift.as_ref());
        let mut screen = AlertScreen {
            is_first_screen: is_first_screen(self.state),
            is_running: self.view.is_running,
            caption: self.draw_caption(),
            has_onset: self.view.onset.is_some(),
            title: self.chart.as_ref().map(|chart| chart.title.clone()).unwrap_or_default(),
            now: draw_now(self.state, self.present.as_ref(), &lanes, self.name_figure()),
            other_alerts: lanes.draw(self.state),
            scan: self.name_scan().to_owned(),
            origin_scan: offer_origin_scan(self.state, self.leads.as_ref()).unwrap_or_default(),
            ..history.unwrap_or_default()
        };
        if let Some(present) = &self.present {
            screen.current_until = Some(present.read_at.plus_secs(CURRENT_SECS));
            screen.offers = list_offers(self.state, present, &lanes, self.leads.as_ref());
        }
        screen.offers.extend(match &self.fix {
            Some(fix) => offer_known_fix(self.state, fix),
            None => offer_new_fix(self.state),
        });
        screen.offers.extend(offer_status(self.state, self.present.as_ref(), &lanes));
        let confirmation = offer_confirmation(self.state, self.present.as_ref(), &lanes);
        screen.offers.extend(confirmation.or_else(|| offer_past_recovery(self.state)));
        if screen.is_first_screen || self.find_live().is_some() {
            screen.chart = self.chart.as_ref().and(self.state.find_alert_chart());
            screen.plot = self.draw_plot().unwrap_or_default();
        }
        if let Some((leads, axis)) = self.find_ordered().zip(self.find_scanned_axis()) {
            let doubt = self.draw_doubt(leads).unwrap_or_default();
            let notes = doubt + self.draw_date(axis.windows.incident.end);
            screen.others = count_others(&leads.view);
            screen.leads = ShownOrder::new(leads, axis).draw(self.slug, &notes, &self.skipped);
            let above = self.choose_axis().filter(|_| screen.is_first_screen);
            screen.leads_style =
                above.and_then(|above| align_charts(above, axis)).unwrap_or_default();
        } else if let Some(leads) = &self.leads {
            screen.leads = self.draw_leads(leads) + draw_skipped(&self.skipped);
            screen.others = describe_others(leads);
        } else {
            screen.leads = draw_skipped(&self.skipped);
        }
        let has_map = screen.is_first_screen && self.find_ordered().is_none();
        if let Some(leads) = self.leads.as_ref().filter(|_| has_map) {
            screen.map = draw_map(&list_involved(leads), &leads.view.edges, &self.link_changes());
        }
        screen
    }

    /// The leads, if their list replaces the headline, the ranked rows and the map.
    fn find_ordered(&self) -> Option<&FirstLeads> {
        self.leads.as_ref().filter(|leads| !leads.view.order.is_empty())
    }

    /// The axis of the leads' small charts.
    fn find_scanned_axis(&self) -> Option<Axis> {
        let leads = self.leads.as_ref()?;
        let mut windows = leads.windows?;
        // Like the alert's chart, they leave out a part of the baseline that has no data.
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

    /// The reading, if the chart shows it instead of stored evidence.
    fn find_live(&self) -> Option<&Present> {
        self.present.as_ref().filter(|present| !present.points.is_empty())
    }

    /// A number without a unit means nothing by itself, so the chart's title goes above it instead.
    fn name_figure(&self) -> Option<&str> {
        self.find_live().filter(|present| present.unit.is_empty())?.format_figure()?;
        self.chart.as_ref().map(|chart| chart.title.as_str())
    }

    fn name_scan(&self) -> &'static str {
        // After a scan of the fault's origin, even a past incident needs the way back to its own time.
        let scanned = self.leads.as_ref().and_then(|leads| leads.windows);
        let is_scanned = |onset| scanned.is_none_or(|windows| onset <= windows.incident.end);
        let is_over = self.state.past_onset().is_some_and(is_scanned);
        match self.state.alert().map(|alert| alert.deadline) {
            _ if is_over || self.view.is_running || !self.state.redactions.is_empty() => "",
            Some(None) => "Chart and scan",
            _ => "Scan again",
        }
    }

    fn link_changes(&self) -> String {
        format!("/i/{}/changes", self.slug)
    }

    fn draw_caption(&self) -> Html {
        let name = self.state.alert().unwrap_or_default().name;
        let runbook = html! {
            @if let Some(url) = &self.view.runbook {
                a href=(url) rel="external noopener noreferrer" { "Runbook" }
            }
        };
        let is_drawn = is_first_screen(self.state) || self.find_live().is_some();
        let Some(chart) = self.chart.as_ref().filter(|_| is_drawn) else {
            return html! {
                h2 { (name) }
                (runbook)
                @if let Some(onset) = &self.view.onset { span class="meta push" { (onset) } }
            };
        };
        let evidence = chart.evidence.map(|id| id.to_string()).unwrap_or_default();
        html! {
            div class="alert-name" {
                h2 { a href={ "/i/" (self.slug) "/" (evidence) } { (name) } } " " (runbook)
            }
            @if self.find_live().is_none() { (draw_worst_value(chart)) }
            (self.draw_onset_origin().unwrap_or_default())
        }
    }

    /// Gives the onset as an estimate, unless a person set it.
    fn draw_onset_origin(&self) -> Option<Html> {
        let (onset, origin) = (ledger::rules::onset(self.state)?, self.state.qualify_onset()?);
        let now = self.present.as_ref().map_or(self.state.at, |present| present.read_at);
        let time = Present::format_time(onset, now);
        Some(html! { span class="meta push" title=(origin) { "Impact began about " (time) } })
    }

    fn draw_plot(&self) -> Option<Html> {
        let axis = self.choose_axis()?;
        // The list of leads has the latest changes, and counts the others.
        let is_above_order = is_first_screen(self.state) && self.find_ordered().is_some();
        let leads = self.leads.iter().filter(|_| is_first_screen(self.state) && !is_above_order);
        let detected = leads.flat_map(|leads| &leads.view.events);
        let mut changes = self.list_actions();
        changes.extend(
            detected.filter(|change| !self.state.is_lead_dismissed(&change.to_key())).cloned(),
        );
        let mut plot = Html::default();
        if let Some(chart) = &self.chart {
            let height = if is_above_order { CHART_HEIGHT_ABOVE_ORDER } else { CHART_HEIGHT };
            let drawing = draw_alert_chart(axis, chart, &changes, height);
            if self.name_figure().is_none() {
                plot = html! { p class="meta axis-title" { (chart.title) } };
            }
            plot += html! { div class="chart alert-plot" { (drawing) } };
        }
        // A link would lose the focus with every reading.
        let page = self.find_live().is_none().then(|| self.link_changes());
        Some(plot + draw_change_lines(axis, &changes, page.as_deref()))
    }

    /// The actions that were done, as changes on a chart that runs to now. The newest comes first.
    fn list_actions(&self) -> Vec<Event> {
        let actions = self.state.actions.values().rev().filter(|_| self.find_live().is_some());
        let active = actions.filter(|action| self.state.retraction_of(action.id).is_none());
        let changes = active.filter_map(|action| {
            Some(Event {
                kind: EventKind::Timeline,
                at: action.done.as_ref()?.at,
                title: one_line(
                    self.state.title(action.id).unwrap_or(&action.text),
                    MAX_ACTION_CHARS,
                ),
                ..Event::default()
            })
        });
        changes.collect()
    }

    /// From the baseline to the end of the alert's data. Before the first scan, the baseline is empty.
    fn choose_axis(&self) -> Option<Axis> {
        let onset = ledger::rules::onset(self.state);
        let scanned = self.leads.as_ref().and_then(|leads| leads.windows);
        let Some(chart) = &self.chart else { return Some(Axis { windows: scanned?, onset }) };
        let data = Window { start: chart.points.first()?.0, end: chart.points.last()?.0 };
        let lead_in = onset.unwrap_or(chart.fired).min(chart.fired).plus_secs(-LEAD_IN_SECS);
        let start = lead_in.max(data.start);
        let baseline = match scanned {
            Some(Windows { baseline, .. }) if baseline.end > data.start => {
                Window { start: baseline.start.max(data.start), ..baseline }
            }
            _ => Window { start, end: start },
        };
        // A rollback often comes after the end of the alert's data, and must still be on the axis.
        let now = self.find_live().map(|present| present.read_at);
        let alert_end = now.unwrap_or(data.end).max(chart.fired);
        let changes = self.leads.iter().flat_map(|leads| &leads.view.events);
        let deploys = changes.filter(|change| change.kind == EventKind::Deploy);
        let end = deploys
            .map(|deploy| deploy.at)
            .filter(|at| *at <= alert_end.plus_secs(LEAD_IN_SECS))
            .fold(alert_end, Micros::max);
        let incident = Window { start: start.max(baseline.end), end };
        Some(Axis { windows: Windows { baseline, incident }, onset })
    }

    fn draw_leads(&self, leads: &FirstLeads) -> Html {
        let shown = leads.view.choose_first_rows();
        let mut lines = Vec::new();
        if !leads.second_line.is_empty() {
            lines.push(leads.second_line.as_str());
        }
        match shown.first().map(|service| service.state) {
            Some(ServiceState::WithinNoise) => {
                lines.push("These came nearest, but are within noise.");
            }
            Some(_) => lines.push("Leads to check, not causes."),
            None => {}
        }
        let headline = draw_headline_link(self.slug, leads, Html::from(&leads.headline));
        html! {
            header class="scene" {
                @if let Some(windows) = leads.windows { (self.draw_date(windows.incident.end)) }
                h2 class="headline" { (headline) }
                (self.draw_doubt(leads).unwrap_or_default())
                p { (lines.join(" ")) }
            }
            @if !shown.is_empty() {
                ol { @for (row, rank) in shown.iter().zip(1..) { (self.draw_lead(row, rank)) } }
            }
        }
    }

    pub fn draw_doubt(&self, leads: &FirstLeads) -> Option<Html> {
        let doubt = self.state.doubt_baseline(leads.windows?.baseline.end)?;
        Some(html! { p class="badge warning scan-date" { (doubt) } })
    }

    /// Draws the "As of" badge. The leads are in the present tense, so the badge warns if a
    /// recovery or a new outage came after the scan.
    pub fn draw_date(&self, scanned: Micros) -> Html {
        let last = self.present.as_ref().and_then(|present| present.outages.last().copied());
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
        let present = self.present.as_ref().filter(|present| present.outages.contains(&outage));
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

    fn draw_lead(&self, service: &Service, rank: u32) -> Html {
        let row = link_row(&self.link_changes(), &service.name);
        let draw_fact = |sentence: &Sentence| {
            let link = draw_lead_link(self.slug, service, sentence, draw_sentence(sentence));
            html! { p { (link) (draw_start(service, sentence)) } }
        };
        let mut facts = Html::default();
        for (position, sentence) in service.sentences.iter().enumerate() {
            // There is room for the logs of only the first lead.
            let is_change = sentence.key.is_empty();
            if position == 0 || is_change || rank == 1 {
                facts += draw_fact(sentence);
            }
        }
        let chart = self.find_scanned_axis().zip(service.charts.first());
        html! {
            li class="svc" {
                div class="svc-row" {
                    div class="svc-text" {
                        h3 {
                            span class="rank" { (rank) }
                            a href=(row) { (service.name) }
                            span class="meta" { (service.remark) }
                        }
                        (facts)
                    }
                    @if let Some((axis, signal)) = chart { (draw_cell(axis, signal)) }
                }
            }
        }
    }
}

/// The leads that are shown, and the other services that stand out.
fn list_involved(leads: &FirstLeads) -> Vec<Service> {
    let mut involved = Vec::new();
    for (position, service) in leads.view.services.iter().enumerate() {
        let is_lead = position < FIRST_ROWS && service.state != ServiceState::WithinNoise;
        if is_lead || service.state == ServiceState::StandsOut {
            involved.push(service.clone());
        }
    }
    involved
}

/// When the measurement of a sentence began to move, if that is known and it does not say so itself.
fn draw_start(service: &Service, sentence: &Sentence) -> Html {
    match service.find_start(sentence).filter(|at| !sentence.text.contains(&at.clock())) {
        Some(began) => {
            let time = service
                .signals
                .first()
                .map_or_else(|| began.clock(), |signal| signal.format_time(began));
            html! { " " span class="meta" { "began\u{a0}" (time) } }
        }
        None => Html::default(),
    }
}

fn describe_others(leads: &FirstLeads) -> String {
    let more = leads.view.services.len() - leads.view.choose_first_rows().len();
    match (more, leads.unchanged) {
        (0, 0) => String::new(),
        (0, 1) => "1 other service shows no clear change".to_owned(),
        (0, unchanged) => format!("{unchanged} other services show no clear change"),
        (more, _) => format!("{} to check", format_count(more, "more service")),
    }
}

fn draw_worst_value(chart: &AlertChart) -> Html {
    html! {
        p class="now-value" {
            "Reached " span class="figure" { (chart.figure) } " "
            span class="dim" { @if !chart.comparison.is_empty() { "(" (chart.comparison) ")" } } " "
            span class="meta" {
                @if let Some((at, _)) = chart.points.last() { "As of " (at.clock_on(chart.fired)) }
            }
        }
    }
}
