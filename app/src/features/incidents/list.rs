//! The list of incidents.

use super::create::{Choices, load_choices, new_incident};
use crate::api::read;
use crate::features::charts::refresh::{PRESENT_INTERVAL, poll, reload_when_stale};
use crate::format::{age, capitalize, count, is_long_ago, severity_class, state_class, state_word};
use crate::layout::site_page::{SitePage, in_site_frame};
use crate::ui::icon::{Icon, icon};
use crate::ui::pager::{Pager, use_page_number};
use crate::ui::prose::InlineProse;
use crate::ui::reactive::{For, Show, resource};
use crate::ui::status::{Tone, badge, empty_state, notice, status};
use crate::ui::time::{time_ago, use_clock};
use evidence::time::Micros;
use ledger::id::Slug;
use ledger::model::event::{Occurred, Precision};
use ledger::rules::length::format_gap;
use ledger::text::Prose;
use leptos::context::Provider;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;
use service_types::records::{IncidentListing, IncidentRemarks, IncidentSummary, Incidents};
use views::chip::{Chips, ItemStatus};
use views::incident_row::IncidentRow;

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

async fn load((only_open, number): (bool, usize)) -> SitePage<(IncidentListing, Option<Choices>)> {
    let listing = read::incident_listing(only_open, number).await?;
    let choices =
        if listing.page.all == 0 { Some(load_choices(String::new()).await?) } else { None };
    Ok((listing.page.list.clone(), (listing, choices)))
}

/// The list belongs to no incident, so no events reach it.
fn follow_listing(initial: IncidentListing, only_open: bool) -> RwSignal<IncidentListing> {
    let number = initial.page.paging.number;
    let (listing, is_stale) = (RwSignal::new(initial), RwSignal::new(false));
    reload_when_stale(listing, is_stale, move || read::incident_listing(only_open, number));
    poll(is_stale, Memo::new(|_| Some(PRESENT_INTERVAL)));
    listing
}

/// A first incident is only announced, because somebody may be typing in the form.
fn render_first_use(
    site: Incidents,
    choices: Choices,
    listing: RwSignal<IncidentListing>,
) -> AnyView {
    let announcement = move || {
        let row = listing.read().page.incidents.first()?.row.clone();
        let link = view! { <a href=format!("/i/{}", row.slug)>{row.title}</a> };
        Some(notice(Tone::Info, view! { "An incident has been opened: " {link} }))
    };
    let form = new_incident("Create your first incident", site, choices);
    view! { {announcement} {form} }.into_any()
}

fn render(site: Incidents, (initial, choices): (IncidentListing, Option<Choices>)) -> AnyView {
    let only_open = use_open_filter();
    let listing = follow_listing(initial, only_open.get_untracked());
    if let Some(choices) = choices {
        return render_first_use(site, choices, listing);
    }
    let current = move |filter: bool| move || (only_open.get() == filter).then_some("true");
    let create = (!site.me.name.by_link).then(|| {
        view! {
            <a class="button primary push" href="/new" data-key="i">
                {icon(Icon::Plus)} "New incident"
            </a>
        }
    });
    let empty = move || {
        listing.read().page.incidents.is_empty().then(|| {
            empty_state(Icon::Ok, "No open incidents", "Everything is resolved or closed.", None)
        })
    };
    let all = move || format!("All {}", listing.read().page.all);
    let open = move || format!("Open {}", listing.read().page.open);
    // This time stands still while the server cannot be reached.
    let as_of = move || format!("As of {} UTC", listing.read().page.list.now.clock());
    let paging = Signal::derive(move || listing.read().page.paging.clone());
    view! {
        <header class="page-header">
            <h1>"Incidents"</h1>
            <nav class="segmented" aria-label="Filter">
                <a href="/" aria-current=current(false)>{all}</a>
                <a href="/?show=open" aria-current=current(true)>{open}</a>
            </nav>
            <span class="meta">{as_of}</span>
            {move || render_overdue(listing.read().overdue_follow_ups)}
            {create}
        </header>
        {empty}
        {group("Open", listing, |incident| incident.ended.is_none())}
        {group("Resolved or closed", listing, |incident| incident.ended.is_some())}
        <Pager paging items="incidents" anchor="main"/>
    }
    .into_any()
}

/// The rows are keyed, so that the focus stays on its incident when another one arrives.
fn group(
    title: &'static str,
    listing: RwSignal<IncidentListing>,
    belongs: fn(&IncidentSummary) -> bool,
) -> AnyView {
    let slugs = move || {
        listing.with(|listing| {
            let members = listing.page.incidents.iter().filter(|incident| belongs(incident));
            members.map(|incident| incident.row.slug.clone()).collect::<Vec<_>>()
        })
    };
    let row = move |slug: Slug| {
        let shown = Memo::new(move |_| {
            let listing = listing.read();
            let incident = listing.page.incidents.iter().find(|other| other.row.slug == slug)?;
            Some((incident.clone(), listing.remarks.get(&slug).cloned().unwrap_or_default()))
        });
        move || shown.get().map(|(incident, remarks)| incident_row(incident, remarks))
    };
    view! {
        <Show when=move || !slugs().is_empty()>
            <section class="card" aria-label=title>
                <header class="card-header"><h2>{title}</h2></header>
                <ul><For each=slugs key=Slug::clone children=row/></ul>
            </section>
        </Show>
    }
    .into_any()
}

fn render_overdue(number: usize) -> Option<AnyView> {
    let text = count(number, "overdue follow-up", "overdue follow-ups");
    (number > 0).then(|| badge(Tone::Warning, Icon::Clock, &text))
}

fn incident_row(incident: IncidentSummary, remarks: IncidentRemarks) -> AnyView {
    let IncidentSummary { row, coordinator, ended, chips, private, status_warning } = incident;
    let (class, state) = match row.closed {
        Some(_) => ("badge neutral", "closed"),
        None => (state_class(row.state), state_word(row.state)),
    };
    let severity = if ended.is_none() { severity_class(row.severity) } else { "badge neutral" };
    let facts = describe_progress(&row, ended, remarks.impact_length);
    let href = format!("/i/{}", row.slug);
    let summary = row.stand.map(|text| status_summary(row.slug, text, chips, status_warning));
    let status_age = remarks.status_at.map(|at| view! { "Status written " {time_ago(at)} " · " });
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
                    {render_overdue(remarks.overdue_follow_ups)}
                </div>
                {summary}
                <p class="meta">{status_age} {facts}</p>
            </div>
            <div class="incident-activity">
                {coordinator}
                <p class="meta">"Updated " {time_ago(row.last_at)}</p>
            </div>
        </li>
    }
    .into_any()
}

fn describe_progress(
    row: &IncidentRow,
    ended: Option<Micros>,
    impact_length: Option<String>,
) -> Memo<String> {
    let (clock, began) = (use_clock(), row.onset.unwrap_or(row.opened));
    let verb = match row.onset {
        Some(_) if row.is_onset_bound => "Started by",
        Some(_) if row.is_onset_estimated => "Started about",
        Some(_) => "Started",
        None => "Opened",
    };
    let questions = match row.open_questions {
        0 => String::new(),
        open => format!(" · {}", count(open as usize, "open question", "open questions")),
    };
    Memo::new(move |_| {
        let duration = match (&impact_length, ended) {
            (Some(length), _) => format!(" · impact lasted {length}"),
            (None, Some(ended)) => {
                format!(
                    " · declared over after {}",
                    format_gap((ended.secs() - began.secs()).max(0))
                )
            }
            _ if is_long_ago(began, clock.get()) => String::new(),
            _ => format!(" · {} ago", age(began, clock.get())),
        };
        let started = Occurred::point(began, Precision::Minute);
        let time = if started.is_in_year_of(clock.get()) { began.short() } else { started.full() };
        format!("{verb} {time} UTC{duration}{questions}")
    })
}

fn status_summary(slug: Slug, text: Prose, chips: Chips, stale: Option<String>) -> AnyView {
    let warning = chips
        .values()
        .any(|chip| matches!(chip.standing, ItemStatus::Fallen | ItemStatus::CitesFallen))
        .then(|| status(Tone::Warning, Icon::Warn, "Depends on a retracted claim"))
        .or_else(|| Some(notice(Tone::Warning, format!("Out of date: {}", stale?))));
    view! {
        <Provider value=slug>
            <p class="incident-summary"><InlineProse text chips=Signal::stored(chips)/></p>
        </Provider>
        {warning}
    }
    .into_any()
}
