//! The table of all that differs from the baseline: the metrics and then the logs, each the strongest
//! first.

use super::actions::{render_link, render_menu, render_record};
use super::commits::CommitQuery;
use super::page::Leads;
use super::review::render_review;
use super::toggle::Toggle;
use crate::markup::changes::facts::draw_guess;
use crate::markup::html::{Html, tag};
use crate::ui::icon::Icon;
use crate::ui::reactive::{For, Show};
use crate::ui::status::{Tone, status};
use evidence::display::format_share;
use evidence::time::Micros;
use ledger::id::EvidenceId;
use leptos::prelude::*;
use service_types::changes::{
    ChangesView, FieldLead, MetricShift, PatternLead, ScanKind, Service, ServiceState,
    Signal as Measured, SignalKind, Target, quote_text,
};
use std::collections::BTreeSet;

/// With this many rows of metrics and of logs, the page is about two screens long.
const FIRST_ROWS: usize = 10;
/// A service's further signals repeat the first ones for single routes and instances. The scan's own
/// result lists them.
const MAX_SIGNALS: usize = 9;

#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct Cells {
    /// The key that dismisses the row.
    key: String,
    name: String,
    place: String,
    /// Such as `until 10:02:30`; may be empty.
    remark: String,
    is_guess: bool,
    before: String,
    after: String,
    began: Option<Micros>,
}

#[derive(Clone, PartialEq)]
enum Lead {
    Signal(Box<Measured>),
    Series(EvidenceId, Box<MetricShift>),
    Pattern(Box<PatternLead>),
    Field(Box<FieldLead>),
}

#[derive(Clone, PartialEq)]
struct Row {
    cells: Cells,
    lead: Lead,
}

pub(super) fn render_section(leads: Leads) -> AnyView {
    let metrics = Memo::new(move |_| list_metrics(leads));
    let logs = Memo::new(move |_| list_logs(leads));
    let is_pending = Memo::new(move |_| leads.is_pending());
    let progress =
        move || is_pending.get().then(|| status(Tone::Info, Icon::Clock, "Early results"));
    let is_empty = move || metrics.read().is_empty() && logs.read().is_empty();
    view! {
        <header class="group-header leads-head">
            <h2 id="differences">"Compared with the baseline"</h2>
            {progress}
            <div class="cluster push">{render_review(leads.services)}</div>
        </header>
        <table class="table ranked" aria-labelledby="differences" hidden=is_empty>
            <thead>
                <tr>
                    <th scope="col">"Measurement"</th>
                    <th scope="col" class="number">"Baseline"</th>
                    <th scope="col" class="number">"Incident"</th>
                    <th scope="col" class="number">"First seen"</th>
                    <th scope="col"><span class="sr-only">"Actions"</span></th>
                </tr>
            </thead>
            {render_group(leads, "Metrics", metrics, Toggle::new("all_metrics"))}
            {render_group(leads, "Logs", logs, Toggle::new("all_logs"))}
        </table>
    }
    .into_any()
}

fn render_group(
    leads: Leads,
    title: &'static str,
    rows: Memo<Vec<Row>>,
    shows_all: Toggle,
) -> AnyView {
    let shown = move || {
        let revision = leads.find_revision();
        let count = if shows_all.is_on() { usize::MAX } else { FIRST_ROWS };
        rows.read()
            .iter()
            .take(count)
            .map(|row| (row.clone(), revision.clone()))
            .collect::<Vec<_>>()
    };
    // A row is rebuilt only if it would look different, so that it keeps the focus.
    let key = |(row, revision): &(Row, String)| (row.cells.clone(), revision.clone());
    let render = move |(row, _): (Row, String)| untrack(|| render_row(leads, row));
    let label = move || match rows.read().len() {
        _ if shows_all.is_on() => "Show fewer".to_owned(),
        count => format!("Show all {count}"),
    };
    let is_empty = move || rows.read().is_empty();
    let is_long = move || rows.read().len() > FIRST_ROWS;
    view! {
        <tbody aria-label=title hidden=is_empty>
            <tr><th scope="rowgroup" colspan="5">{title}</th></tr>
            <For each=shown key children=render/>
            <Show when=is_long>
                <tr><td colspan="5">{shows_all.render_switch("link", label.into_any())}</td></tr>
            </Show>
        </tbody>
    }
    .into_any()
}

/// The services' main signals and then their others, each by score. Then come the single series that these lack, and last the
/// services' totals that did not move.
fn list_metrics(leads: Leads) -> Vec<Row> {
    let services = leads.services.read();
    let (mut moved, mut totals) = (Vec::new(), Vec::new());
    for service in services.services.iter().filter(|row| row.state != ServiceState::Unchanged) {
        let signals = service.signals.iter().take(MAX_SIGNALS);
        moved.extend(signals.map(|signal| (service, signal)));
        totals.extend(service.overall.iter().flatten().map(|signal| (service, signal)));
    }
    moved.extend(totals.extract_if(.., |(_, total)| total.stands_out()));
    moved.sort_by(|(_, left), (_, right)| right.weigh().total_cmp(&left.weigh()));
    // A service's sentences state each thing once, whereas its signals repeat it for every route.
    moved.sort_by_key(|(service, signal)| {
        service.sentences.iter().all(|sentence| sentence.key != signal.shift.key)
    });
    totals.retain(|(_, total)| total.shift.before.or(total.shift.after).is_some());
    let to_row = |(service, signal): (&Service, &Measured)| describe_signal(leads, service, signal);
    let mut rows: Vec<Row> = moved.into_iter().map(to_row).collect();
    for lead in &leads.view.read().metrics {
        let shifts = std::iter::once(&lead.shift).chain(&lead.similar);
        rows.extend(shifts.map(|shift| Row {
            cells: describe_shift(shift),
            lead: Lead::Series(lead.evidence, Box::new(shift.clone())),
        }));
    }
    rows.extend(totals.into_iter().map(to_row));
    keep_listed(leads, rows)
}

fn list_logs(leads: Leads) -> Vec<Row> {
    let view = leads.view.read();
    let patterns = view.patterns.iter().map(|lead| describe_pattern(&view, lead));
    let rows = patterns.chain(view.fields.iter().map(describe_field));
    keep_listed(leads, rows.collect())
}

/// A call is a signal of both its ends, and a signal may also be found as a single series.
fn keep_listed(leads: Leads, mut rows: Vec<Row>) -> Vec<Row> {
    let mut seen = BTreeSet::new();
    rows.retain(|Row { cells, .. }| {
        let Cells { key, name, place, after, .. } = cells;
        seen.insert([name.clone(), place.clone(), after.clone()]) && leads.is_listed(key)
    });
    rows
}

fn describe_shift(shift: &MetricShift) -> Cells {
    let write = |value: Option<f64>, text: &str| value.map_or("no data", |_| text).to_owned();
    Cells {
        key: shift.key.clone(),
        name: shift.title.clone(),
        place: shift.scope.clone(),
        before: write(shift.before, &shift.before_text),
        after: write(shift.after, &shift.after_text),
        began: shift.began,
        ..Cells::default()
    }
}

fn describe_signal(leads: Leads, service: &Service, signal: &Measured) -> Row {
    let mut cells = Cells { is_guess: signal.is_guess, ..describe_shift(&signal.shift) };
    if signal.kind == SignalKind::Down && signal.shift.points.is_empty() {
        // The figures of such an outage count restarted counters, so its sentence says more.
        cells = Cells {
            name: signal.text.clone(),
            before: String::new(),
            after: String::new(),
            ..cells
        };
    } else if signal.shift.after.is_some() {
        cells.after += &signal.suffix;
    }
    if !cells.place.contains(&signal.service) {
        cells.place = format!("{} {}", signal.service, cells.place);
    }
    if service.state == ServiceState::WithinNoise {
        "within noise".clone_into(&mut cells.remark);
    } else if let Some(at) = signal.ended {
        cells.remark = format!("until {}", signal.format_time(at));
    }
    // A stored dismissal may be that of a whole service.
    if leads.is_dismissed(&service.key) {
        cells.key.clone_from(&service.key);
    }
    Row { cells, lead: Lead::Signal(Box::new(signal.clone())) }
}

fn describe_pattern(view: &ChangesView, lead: &PatternLead) -> Row {
    let pattern = &lead.pattern;
    let cells = Cells {
        key: lead.key.clone(),
        name: view.quotations.get(&lead.key).cloned().unwrap_or_default(),
        place: pattern.services.join(", "),
        remark: pattern.describe_history().unwrap_or_default(),
        before: pattern.baseline.format_count(),
        after: pattern.current.format_count(),
        began: pattern.current.first.filter(|_| pattern.is_absent_from_baseline()),
        ..Cells::default()
    };
    Row { cells, lead: Lead::Pattern(Box::new(lead.clone())) }
}

fn describe_field(lead: &FieldLead) -> Row {
    let value = &lead.difference.value;
    let cells = Cells {
        key: lead.key.clone(),
        name: lead.name(),
        place: format!("Share of lines: {} → {}", lead.others_label, lead.selection_label),
        before: format_share(value.others_share),
        after: format_share(value.selection_share),
        ..Cells::default()
    };
    Row { cells, lead: Lead::Field(Box::new(lead.clone())) }
}

fn render_row(leads: Leads, Row { cells, lead }: Row) -> AnyView {
    let Cells { key, name, place, remark, is_guess, before, after, began } = cells;
    let is_of_logs = matches!(lead, Lead::Pattern(_) | Lead::Field(_));
    let title = tag(if is_of_logs { "code" } else { "b" }).wrap(&name);
    let title = render_link(leads, lead.find_target(leads), "fact", title.clone())
        .unwrap_or_else(|| view! { <span inner_html=title.into_string()></span> }.into_any());
    let notes = [place.as_str(), remark.as_str()].into_iter().filter(|text| !text.is_empty());
    let mut notes = Html::from(notes.collect::<Vec<_>>().join(", "));
    notes.extend(is_guess.then(draw_guess));
    let began = began.zip(leads.axis.get()).map(|(at, axis)| axis.format_time(at));
    let items = ViewFn::from(move || untrack(|| lead.render_items(leads)));
    let menu = render_menu(leads, &key, &format!("{name} {place}"), items);
    view! {
        <tr class:dismissed=move || leads.is_dismissed(&key)>
            <td>{title} " " <span class="meta" inner_html=notes.into_string()></span></td>
            <td class="number">{before}</td>
            <td class="number"><b>{after}</b></td>
            <td class="number">{began}</td>
            <td>{menu}</td>
        </tr>
    }
    .into_any()
}

impl Lead {
    fn find_target(&self, leads: Leads) -> Option<Target> {
        let view = leads.view.read();
        match self {
            Self::Signal(signal) => Target::of_signal(&view, signal),
            Self::Series(evidence, shift) => Target::of_series(&view, *evidence, &shift.query),
            Self::Pattern(lead) => Target::of_pattern(&view, lead),
            Self::Field(lead) => {
                let scan = view.find_scan(lead.evidence, ScanKind::Logs)?;
                let query = lead.difference.value.filter.to_kql();
                Target::of_query(scan, &query, scan.windows.incident)
            }
        }
    }

    /// The items of its menu, except its dismissal.
    fn render_items(&self, leads: Leads) -> Option<AnyView> {
        let (kind, evidence, finding) = match self {
            Self::Signal(signal) => {
                let commits = CommitQuery::of_configuration(leads, &signal.service);
                let commits = commits.map(|query| query.render(leads, "menu-item"));
                let record = offer_signal(leads, &signal.service, signal);
                return Some(view! { {record} {commits} }.into_any());
            }
            Self::Series(evidence, shift) => {
                (ScanKind::Metrics, *evidence, format!("{}.", shift.draft_clause()))
            }
            Self::Pattern(lead) => (ScanKind::Logs, lead.evidence, lead.draft_finding()),
            Self::Field(lead) => (ScanKind::Logs, lead.evidence, lead.draft_finding()),
        };
        render_record(&leads.find_scan(evidence, kind)?, &finding, evidence)
    }
}

/// Drafts a finding about `service`. `None` for a signal from traces, whose own page drafts one.
pub(super) fn offer_signal(leads: Leads, service: &str, signal: &Measured) -> Option<AnyView> {
    let evidence = signal.evidence.filter(|_| signal.link.is_empty())?;
    let scan = leads.find_scan(evidence, ScanKind::Metrics)?;
    let citation = signal.row.map(|row| format!(" ({evidence}:{row})")).unwrap_or_default();
    let text = format!("{}: {}{citation}.", quote_text(service), signal.draft_clause());
    render_record(&scan, &text, evidence)
}
