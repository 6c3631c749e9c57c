//! What expanding a service's row shows: its raw metrics and log lines, its changes, and its actions.

use super::actions::{Link, link_finding, render_dismiss, render_text};
use super::commits::{CommitQuery, render_commits};
use super::logs::{render_pattern_menu, render_pattern_text};
use super::page::Leads;
use super::review::review_url;
use super::services::is_to_check;
use crate::markup::changes::axis::Axis;
use crate::markup::changes::change_lines::draw_change;
use crate::markup::changes::facts::emphasize;
use crate::markup::html::{Html, tag};
use crate::ui::dialog::dialog_button;
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::reactive::Show;
use leptos::prelude::*;
use service_types::changes::{Event, PatternLead, Service, Signal as Measured};

/// Further signals repeat the first ones for single routes and instances. The scan's table lists
/// them.
const MAX_SIGNALS: usize = 9;

pub(super) fn render_details(
    leads: Leads,
    axis: Axis,
    service: &Service,
    is_open: Signal<bool>,
) -> AnyView {
    let signals = list_signals(service);
    let mut patterns = leads.view.read().patterns.clone();
    patterns.retain(|lead| service.patterns.contains(&lead.key) && leads.is_listed(&lead.key));
    let mut items = signals.iter().map(|signal| render_signal(leads, signal)).collect_view();
    items.extend(patterns.iter().map(|lead| render_pattern(leads, service, lead)));

    let commits =
        choose_commits(leads, axis, service).map(|query| render_commits(leads, query, is_open));
    let configuration =
        CommitQuery::of_configuration(leads, &service.name, axis.windows.incident.end)
            .map(|query| render_commits(leads, query, is_open));
    let changes = (!service.events.is_empty()).then(|| {
        let draw = |event: &Event| tag("li").class("change-face").wrap(draw_change(axis, event));
        let html = Html::from_iter(service.events.iter().map(draw)).into_string();
        view! { <div><h4>"Changes"</h4> <ul inner_html=html></ul></div> }
    });
    let of_metrics = signals.iter().find(|signal| signal.link.is_empty());
    let of_traces = signals.iter().find(|signal| !signal.link.is_empty());
    let sources = [
        ("Metrics", of_metrics.and_then(|signal| Link::to_signal(leads, signal))),
        ("Logs", patterns.iter().find_map(|lead| Link::to_pattern(leads, lead))),
        ("Traces", of_traces.and_then(|signal| Link::to_signal(leads, signal))),
    ];
    let sources =
        sources.map(|(text, link)| link.map(|link| link.render("button quiet", text.into())));
    view! {
        <div class="svc-detail" hidden=move || !is_open.get()>
            <ul class="raw">{items}</ul>
            <div class="stack">{commits} {configuration} {changes}</div>
            <footer class="cluster">
                {render_record(leads, service)} {sources.collect_view()} {render_verdicts(leads, service)}
            </footer>
        </div>
    }
    .into_any()
}

/// The query for the commits of the service's last deploy or setting before the impact, or else of its
/// first one. A deploy is preferred, because its commits are known exactly.
pub(super) fn choose_commits(leads: Leads, axis: Axis, service: &Service) -> Option<CommitQuery> {
    let has_commits = |event: &&Event| CommitQuery::find(leads, event).is_some();
    let mut changes = service.events.iter().filter(has_commits);
    let is_before =
        |event: &&Event| event.at.plus_secs(-event.uncertainty_secs) <= axis.find_impact();
    let earlier = changes.clone().filter(is_before);
    let last = earlier.max_by_key(|event| event.find_revisions().is_some());
    CommitQuery::find(leads, last.or_else(|| changes.next())?)
}

/// Lists the signals that the service's sentences mention, then the other signals that moved, then
/// its remaining charts.
fn list_signals(service: &Service) -> Vec<&Measured> {
    let all = || service.signals.iter().chain(&service.charts);
    let keys = service.sentences.iter().map(|sentence| &sentence.key);
    let stated = keys.filter_map(|key| all().find(|signal| signal.shift.key == *key));
    let mut signals: Vec<&Measured> = Vec::new();
    for signal in stated.chain(all()) {
        if signals.len() < MAX_SIGNALS && signals.iter().all(|other| other.text != signal.text) {
            signals.push(signal);
        }
    }
    signals
}

fn render_signal(leads: Leads, signal: &Measured) -> AnyView {
    let text = emphasize(&signal.describe(), &signal.shift.after_text);
    let origin = if signal.is_guess {
        render_guess(leads, signal)
    } else {
        view! { <span class="meta">{signal.family.clone()}</span> }.into_any()
    };
    let query = signal.link.is_empty().then(|| view! { <code>{signal.shift.query.clone()}</code> });
    view! { <li>{render_text(Link::to_signal(leads, signal), "fact", text)} {origin} {query}</li> }
        .into_any()
}

/// Opens Review, if the scan has recorded how it read its source.
fn render_guess(leads: Leads, signal: &Measured) -> AnyView {
    let services = leads.services.read();
    let mut scans = services.interpretations.iter().map(|summary| summary.evidence);
    let url = scans.find(|scan| Some(*scan) == signal.evidence).map(review_url);
    view! { <a class="guess" href=url>"Guessed from its name"</a> }.into_any()
}

fn render_pattern(leads: Leads, service: &Service, lead: &PatternLead) -> AnyView {
    let key = lead.key.clone();
    let [before, after] =
        [lead.pattern.baseline, lead.pattern.current].map(|tally| tally.format_count());
    // A sentence counts from the onset, so the count within the window would seem to contradict it.
    let is_counted = service.sentences.iter().any(|sentence| sentence.key == key);
    let counts = (!is_counted).then(|| format!("{before} → {after} lines in the window"));
    view! {
        <li class:dismissed=move || leads.is_dismissed(&key)>
            <div>
                {render_pattern_text(leads, lead)} " "
                <span class="meta">{counts}</span>
            </div>
            {render_pattern_menu(leads, lead)}
        </li>
    }
    .into_any()
}

/// `None` while a scan runs, since it cannot be cited yet.
fn render_record(leads: Leads, service: &Service) -> Option<AnyView> {
    if leads.is_running() {
        return None;
    }
    let evidence = service.evidence?;
    let url = link_finding(&leads.find_stream(evidence)?, &service.finding, evidence);
    let button = view! {
        <Show when=move || leads.page.can_write()>
            <a class="button" href=url.clone()>{icon(Icon::Flag)} "Record finding"</a>
        </Show>
    };
    Some(button.into_any())
}

/// The controls to follow up or dismiss a lead.
fn render_verdicts(leads: Leads, service: &Service) -> Option<AnyView> {
    if !is_to_check(service.state) {
        return None;
    }
    let key = service.key.clone();
    let buttons = view! {
        <Show when=move || leads.page.can_write()>
            {dialog_button("Add hypothesis", "button quiet push", "new-hypothesis", &[])}
            {render_dismiss(leads, &key, "button quiet")}
        </Show>
    };
    Some(buttons.into_any())
}
