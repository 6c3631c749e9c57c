//! The bar above every incident page: severity, title, status and menus.

use super::commands::{add_items, incident_items, status_items};
use super::drill::render_drill_notice;
use super::frame::Tab;
use super::history::TimeMenu;
use super::inbox::{Inbox, render_button, render_strip};
use super::navigation::{Navigation, use_navigation};
use super::sidebar::sidebar_toggle;
use super::status_rights::{can_stand_in, can_take_over};
use super::watch::WatchLine;
use crate::format::{capitalize, countdown, span, state_class, state_word};
use crate::live::Live;
use crate::ui::dialog::dialog_button;
use crate::ui::focus::focus_after_navigation;
use crate::ui::icon::{Icon, icon};
use crate::ui::menu::{MenuItem, button_menu, menu};
use crate::ui::page::PageContext;
use crate::ui::raw_text::PageTitle;
use crate::ui::status::{Tone, badge, notice, status};
use crate::ui::time::use_clock;
use evidence::time::Micros;
use ledger::model::event::IncidentState;
use ledger::rules::length::format_gap;
use leptos::prelude::*;
use views::header::Header;

#[component]
pub fn IncidentHeader(page: PageContext, tab: Tab, inbox: Inbox) -> impl IntoView {
    focus_after_navigation();
    let (header, navigation, clock) = (page.header, use_navigation(), use_clock());
    let title = move || header.read().title.clone();
    let call = move || {
        let href = navigation.read().call_link.clone()?;
        Some(view! { <a class="link" href=href target="_blank" rel="noreferrer">"Join call"</a> })
    };
    let private =
        move || navigation.read().private.then(|| badge(Tone::Neutral, Icon::Lock, "Private"));
    let add = move || {
        let face = (icon(Icon::Plus), "Add").into_any();
        page.can_write().then(|| button_menu("Add", "button", face, add_items()))
    };
    let coordinator = move || {
        let is_missed = can_stand_in(page) && header.read().state != IncidentState::Resolved;
        header.read().coordinator.name.clone() + if is_missed { " (away)" } else { "" }
    };
    let staffing = move || {
        if can_take_over(page) && header.read().closed.is_none() {
            return Some(dialog_button("Take over as coordinator", "button", "coordinator", &[]));
        }
        let has_no_team = page.coordinates() && page.is_alone();
        has_no_team.then(|| dialog_button("Invite", "button", "invite", &[]))
    };
    view! {
        {document_title(page, tab.clone(), inbox)}
        <div class="masthead">
            <header class="topbar">
                {sidebar_toggle()}
                {move || severity_badge(page)}
                <p class="topbar-title truncate" title=title>{title}</p>
                <div class="topbar-facts">
                    {move || status_badge(page)}
                    {private}
                    {render_drill_notice()}
                    <span>
                        <span class="meta">{move || label_duration(&header.read(), &navigation.read())}</span>
                        {move || format_duration(&header.read(), &navigation.read(), clock.get())}
                    </span>
                    <span hidden=move || page.is_alone() && header.read().me.coordinates>
                        <span class="meta">"Coordinator "</span>
                        {coordinator}
                    </span>
                    {call}
                    {move || header.read().update_due.map(|due| update_countdown(due, clock.get()))}
                </div>
                <div class="cluster push topbar-actions">
                    <TimeMenu page/>
                    {add}
                    {staffing}
                    {render_button(inbox)}
                    {move || menu("Incident actions", incident_items(page))}
                </div>
            </header>
            {(tab != Tab::WarRoom).then(|| render_strip(inbox, tab))}
        </div>
        <div class="banners"><WatchLine page/> {move || ledger_problems(&header.read())}</div>
    }
}

fn document_title(page: PageContext, tab: Tab, inbox: Inbox) -> impl IntoView {
    let name = match tab {
        Tab::WarRoom => "Overview".to_owned(),
        Tab::Stream(key) => {
            let mut streams = page.streams.get_untracked().into_iter();
            streams.find(|stream| stream.0 == key).map_or(key.0, |(_, name)| name)
        }
        Tab::Hypotheses => "Hypotheses".to_owned(),
        Tab::Timeline => "Timeline".to_owned(),
        Tab::PostMortem => "Post-mortem".to_owned(),
        Tab::Other(title) => title,
    };
    let past = use_context::<Live>().unwrap_or_default().past;
    let text = move || {
        let incident = page.header.read().title.clone();
        let prefix = match past.at.get() {
            Some(at) => format!("As of {}: ", at.short()),
            None => inbox.describe_waiting(),
        };
        format!("{prefix}{name} · {incident} · Inquest")
    };
    view! { <PageTitle text/> }
}

pub(crate) fn severity_badge(page: PageContext) -> AnyView {
    let current = page.header.read().severity;
    let class = crate::format::severity_class(current);
    let items = (1..=5).filter(|level| *level != current && page.coordinates()).map(|level| {
        MenuItem::dialog(
            &format!("SEV {level}"),
            "change-severity",
            &[("severity", &level.to_string())],
        )
    });
    badge_menu("Severity", class, format!("SEV {current}"), items.collect())
}

pub(crate) fn status_badge(page: PageContext) -> AnyView {
    let (class, text) = page.header.with(|header| match header.closed {
        Some(_) => ("badge neutral", "closed"),
        None => (state_class(header.state), state_word(header.state)),
    });
    let items = if page.header.read().read_only { Vec::new() } else { status_items(page) };
    badge_menu("Status", class, capitalize(text), items)
}

fn badge_menu(label: &str, class: &'static str, text: String, items: Vec<MenuItem>) -> AnyView {
    if items.is_empty() {
        return view! { <span class=class>{text}</span> }.into_any();
    }
    button_menu(label, class, (text, icon(Icon::Down)).into_any(), items)
}

pub(crate) fn label_duration(header: &Header, navigation: &Navigation) -> String {
    let label = match (&navigation.impact_length, header.state) {
        (Some(_), _) => "Impact lasted",
        (None, IncidentState::Mitigated) => "Until mitigated",
        (None, IncidentState::Resolved) => "Until resolved",
        (None, IncidentState::Investigating) if header.closed.is_some() => "Until closed",
        // The outage may be long over while its incident is open.
        (None, IncidentState::Investigating) => "Since start",
    };
    format!("{label} ")
}

/// Until the length of the impact is known, it runs from the onset until the incident's status changed.
pub(crate) fn format_duration(header: &Header, navigation: &Navigation, now: Micros) -> String {
    if let Some(length) = &navigation.impact_length {
        return length.clone();
    }
    let stopped = (header.state != IncidentState::Investigating).then_some(header.state_since);
    let began = header.onset.unwrap_or(header.opened.at);
    match stopped.or(header.closed.as_ref().map(|(closed, _)| closed.at)) {
        Some(end) => format_gap((end.secs() - began.secs()).max(0)),
        None => crate::format::age(began, now),
    }
}

fn update_countdown(due: Micros, now: Micros) -> AnyView {
    match due.0.saturating_sub(now.0) {
        left @ ..0 => status(Tone::Warning, Icon::Warn, &format!("Update {} overdue", span(-left))),
        left => status(Tone::Neutral, Icon::Clock, &format!("Update in {}", countdown(left))),
    }
}

fn ledger_problems(header: &Header) -> Vec<AnyView> {
    let read_only = header.read_only.then(|| {
        "Read-only: this server cannot read all of the incident's events. Upgrade it.".to_owned()
    });
    let problems = header.problems.iter().map(|problem| {
        format!("Event {} ({}) could not be read: {}", problem.seq, problem.kind, problem.what)
    });
    read_only.into_iter().chain(problems).map(|text| notice(Tone::Danger, text)).collect()
}
