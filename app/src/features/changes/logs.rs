//! The log patterns and field values that differ from the baseline, and are in no service's row.

use super::actions::{Link, render_menu, render_record, render_text};
use super::metrics::render_single;
use super::page::Leads;
use super::toggle::Toggle;
use crate::features::logs::render_change;
use crate::markup::changes::axis::Axis;
use crate::markup::changes::facts::{Cell, draw_delta};
use crate::markup::html::{Html, tag};
use crate::ui::reactive::For;
use evidence::display::{format_count, format_share};
use evidence::time::Window;
use leptos::prelude::*;
use service_types::changes::{FieldLead, PatternLead, ScanKind, ServiceState};

#[derive(Clone, PartialEq)]
enum Lead {
    Pattern(Box<PatternLead>),
    Field(Box<FieldLead>),
}

/// The fold is open if no service stands out, because the headline then refers to it.
pub(super) fn render_section(leads: Leads) -> AnyView {
    let listed = Memo::new(move |_| list_leads(leads));
    let summary = Signal::derive(move || summarize(&listed.read()));
    let rows = move || {
        let revision = leads.find_revision();
        listed.get().into_iter().map(|lead| (lead, revision.clone())).collect::<Vec<_>>()
    };
    let key = |(lead, revision): &(Lead, String)| match lead {
        Lead::Pattern(lead) => (lead.key.clone(), lead.pattern.current.count, revision.clone()),
        Lead::Field(lead) => (lead.key.clone(), 0, revision.clone()),
    };
    let render = move |(lead, _): (Lead, String)| {
        let row = untrack(|| match &lead {
            Lead::Pattern(lead) => render_pattern(leads, leads.axis.get()?, lead),
            Lead::Field(lead) => render_field(leads, lead),
        });
        view! { <li class="svc">{row}</li> }
    };
    let list = move || view! { <ul aria-label="Logs"><For each=rows key children=render/></ul> };
    let is_quiet = Signal::derive(move || leads.is_quiet());
    Toggle::with_default("all_logs", is_quiet).render_fold("More in the logs", summary, list.into())
}

fn list_leads(leads: Leads) -> Vec<Lead> {
    let view = leads.view.read();
    let services = leads.services.read();
    let is_in_a_row = |key: &String| {
        let mut rows = services.services.iter().filter(|row| row.state != ServiceState::Unchanged);
        rows.any(|row| row.patterns.contains(key))
    };
    let mut listed = Vec::new();
    for lead in
        view.patterns.iter().filter(|lead| leads.is_listed(&lead.key) && !is_in_a_row(&lead.key))
    {
        listed.push(Lead::Pattern(Box::new(lead.clone())));
    }
    for lead in view.fields.iter().filter(|lead| leads.is_listed(&lead.key)) {
        listed.push(Lead::Field(Box::new(lead.clone())));
    }
    listed
}

/// Such as `3 patterns, 1 field value`.
fn summarize(listed: &[Lead]) -> String {
    let patterns = listed.iter().filter(|lead| matches!(lead, Lead::Pattern(_))).count();
    let counts = [(patterns, "pattern"), (listed.len() - patterns, "field value")];
    let counts = counts.into_iter().filter(|(count, _)| *count > 0);
    counts.map(|(count, noun)| format_count(count, noun)).collect::<Vec<_>>().join(", ")
}

/// How it changed, and its message as a link to its lines.
pub(super) fn render_pattern_text(leads: Leads, lead: &PatternLead) -> AnyView {
    let change = lead.pattern.change.map(|change| render_change(change, &lead.pattern));
    let message = tag("code").wrap(lead.name());
    view! { {change} " " {render_text(Link::to_pattern(leads, lead), "fact", message)} }.into_any()
}

pub(super) fn render_pattern_menu(leads: Leads, lead: &PatternLead) -> AnyView {
    let evidence = lead.evidence;
    let scan = leads.find_scan(evidence, ScanKind::Logs);
    let finding = lead.draft_finding();
    let record = move || render_record(scan.as_ref()?, &finding, evidence);
    render_menu(leads, &lead.key, &lead.name(), record.into())
}

fn render_pattern(leads: Leads, axis: Axis, lead: &PatternLead) -> Option<AnyView> {
    let scan = leads.find_scan(lead.evidence, ScanKind::Logs)?;
    let pattern = &lead.pattern;
    let text = view! {
        {render_pattern_text(leads, lead)} " " <span class="meta">{pattern.services.join(", ")}</span>
    };
    let figures = draw_delta(&pattern.baseline.format_count(), &pattern.current.format_count());
    let cell = match pattern.baseline.first.zip(pattern.baseline.last) {
        // The baseline has no trend, so one bar spans the time in which the lines were logged.
        Some((start, end)) if pattern.current.count == 0 => {
            Cell::of_counts(axis, figures, &[pattern.baseline.count], Window { start, end })
        }
        _ => Cell::of_counts(axis, figures, &pattern.trend, scan.windows.incident),
    };
    Some(render_single(leads, &lead.key, text.into_any(), cell, render_pattern_menu(leads, lead)))
}

fn render_field(leads: Leads, lead: &FieldLead) -> Option<AnyView> {
    let evidence = lead.evidence;
    let scan = leads.find_scan(evidence, ScanKind::Logs)?;
    let value = &lead.difference.value;
    let link = Link::to_query(leads, &scan, &value.filter.to_kql(), scan.windows.incident);
    let text = view! {
        <span class="badge neutral">"Field"</span> " "
        {render_text(link, "fact", tag("code").wrap(lead.name()))} " "
        <span class="meta">{format!("{} → {}", lead.others_label, lead.selection_label)}</span>
    };
    let figures =
        draw_delta(&format_share(value.others_share), &format_share(value.selection_share));
    let cell = Cell::new("Share of lines", figures, Html::default());
    let finding = lead.draft_finding();
    let record = move || render_record(&scan, &finding, evidence);
    let menu = render_menu(leads, &lead.key, &lead.name(), record.into());
    Some(render_single(leads, &lead.key, text.into_any(), cell, menu))
}
