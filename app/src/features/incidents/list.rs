//! The list of incidents.

use super::create::{Choices, load_choices, new_incident};
use crate::api::read;
use crate::format::{age, capitalize, count, severity_class, state_class, state_word};
use crate::layout::site_page::{SitePage, in_site_frame};
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::pager::{Pager, use_page_number};
use crate::ui::prose::InlineProse;
use crate::ui::reactive::resource;
use crate::ui::status::{Tone, badge, empty_state, status};
use crate::ui::time::{Age, use_clock};
use api::records::{IncidentPage, IncidentSummary, Incidents};
use evidence::time::Micros;
use ledger::event::{Occurred, Precision};
use ledger::id::Slug;
use ledger::text::Prose;
use ledger::view::chip::{Chips, ItemStatus};
use ledger::view::row::IncidentRow;
use leptos::context::Provider;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;

#[component]
pub fn IncidentsPage() -> impl IntoView {
    let (only_open, number) = (use_open_filter(), use_page_number("incidents"));
    let page = resource(move || (only_open.get(), number.get()), load);
    in_site_frame("Incidents", page, render)
}

fn use_open_filter() -> Memo<bool> {
    let query = use_query_map();
    Memo::new(move |_| query.read().get_str("show") == Some("open"))
}

async fn load((only_open, number): (bool, usize)) -> SitePage<(IncidentPage, Option<Choices>)> {
    let page = read::incident_page(only_open, number).await?;
    let choices = if page.all == 0 { Some(load_choices().await?) } else { None };
    Ok((page.list.clone(), (page, choices)))
}

fn render(site: Incidents, (page, choices): (IncidentPage, Option<Choices>)) -> AnyView {
    let IncidentPage { incidents, paging, all, open, .. } = page;
    if let Some(choices) = choices {
        return new_incident("Create your first incident", site, choices);
    }
    let only_open = use_open_filter();
    let current = move |filter: bool| move || (only_open.get() == filter).then_some("true");
    let create = (!site.me.name.by_link).then(|| {
        view! {
            <a class="button primary push" href="/new" data-key="i">
                {icon(Icon::Plus)} "New incident"
            </a>
        }
    });
    let empty = incidents.is_empty().then(|| {
        empty_state(Icon::Ok, "No open incidents", "Everything is resolved or closed.", None)
    });
    let (ongoing, ended) = incidents.into_iter().partition(|incident| incident.ended.is_none());
    view! {
        <header class="page-header">
            <h1>"Incidents"</h1>
            <nav class="segmented" aria-label="Filter">
                <a href="/" aria-current=current(false)>{format!("All {all}")}</a>
                <a href="/?show=open" aria-current=current(true)>{format!("Open {open}")}</a>
            </nav>
            // The list is not kept up to date.
            <span class="meta">{format!("As of {} UTC", site.now.clock())}</span>
            {create}
        </header>
        {empty}
        {group("Open", ongoing)}
        {group("Resolved or closed", ended)}
        <Pager paging items="incidents" anchor="main"/>
    }
    .into_any()
}

fn group(title: &'static str, incidents: Vec<IncidentSummary>) -> Option<impl IntoView> {
    (!incidents.is_empty()).then(|| {
        view! {
            <section class="card" aria-label=title>
                <header class="card-header"><h2>{title}</h2></header>
                <ul>{incidents.into_iter().map(incident_row).collect_view()}</ul>
            </section>
        }
    })
}

fn incident_row(incident: IncidentSummary) -> AnyView {
    let IncidentSummary { row, coordinator, ended, chips, private } = incident;
    let (class, state) = match row.closed {
        Some(_) => ("badge neutral", "closed"),
        None => (state_class(row.state), state_word(row.state)),
    };
    let severity = if ended.is_none() { severity_class(row.severity) } else { "badge neutral" };
    let facts = describe_progress(&row, ended);
    let href = format!("/i/{}", row.slug);
    let summary = row.stand.map(|text| status_summary(row.slug, text, chips));
    let coordinator = coordinator.map(|name| {
        view! {
            <p><span class="meta">"Coordinator"</span> " " {name}</p>
        }
    });
    view! {
        <li class="row incident-row">
            <div class="stack tight grow">
                <div class="cluster">
                    <a class="incident-title" href=href>{row.title}</a>
                    <span class=severity>{format!("SEV {}", row.severity)}</span>
                    <span class=class>{capitalize(state)}</span>
                    {private.then(|| badge(Tone::Neutral, Icon::Lock, "Private"))}
                </div>
                {summary}
                <p class="meta">{facts}</p>
            </div>
            <div class="incident-activity">
                {coordinator}
                <p class="meta">"Updated " <Age at=row.last_at/> " ago"</p>
            </div>
        </li>
    }
    .into_any()
}

fn describe_progress(row: &IncidentRow, ended: Option<Micros>) -> Memo<String> {
    let (clock, began) = (use_clock(), row.onset.unwrap_or(row.opened));
    let verb = if row.onset.is_some() { "Started" } else { "Opened" };
    let questions = match row.open_questions {
        0 => String::new(),
        open => format!(" · {}", count(open as usize, "open question", "open questions")),
    };
    Memo::new(move |_| {
        let duration = match ended {
            Some(ended) => format!("declared over after {}", age(began, ended)),
            None => format!("{} ago", age(began, clock.get())),
        };
        let started = Occurred::point(began, Precision::Minute);
        let time = if started.is_in_year_of(clock.get()) { began.short() } else { started.full() };
        format!("{verb} {time} UTC · {duration}{questions}")
    })
}

fn status_summary(slug: Slug, text: Prose, chips: Chips) -> AnyView {
    let warning = chips
        .values()
        .any(|chip| matches!(chip.standing, ItemStatus::Fallen | ItemStatus::CitesFallen))
        .then(|| status(Tone::Warning, Icon::Warn, "Depends on a retracted claim"));
    view! {
        <Provider value=slug>
            <p class="incident-summary"><InlineProse text chips=Signal::stored(chips)/></p>
        </Provider>
        {warning}
    }
    .into_any()
}
