//! The stored size of each incident, and the dialog that deletes one.

use crate::api::admin::{DeleteIncident, list_stored_incidents};
use crate::format::{capitalize, count, state_word};
use crate::layout::site_page::{in_site_frame, load_site_page};
use crate::ui::dialog::{DialogForm, Modal};
use crate::ui::field::{TextField, hidden};
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::pager::{Pager, use_page_number};
use crate::ui::query_string::with_param;
use crate::ui::reactive::resource;
use crate::ui::reload::reloading;
use crate::ui::status::{Tone, badge};
use crate::ui::submission::Submission;
use crate::ui::table::action_table;
use evidence::display::format_size;
use leptos::ev::MouseEvent;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;
use service_types::records::Incidents;
use service_types::storage::StoredIncident;
use std::cmp::Reverse;
use views::paging::PageRequest;

const PAGE_SIZE: usize = 50;
/// Opens the dialog without JavaScript.
const DELETE_PARAMETER: &str = "delete";

#[component]
pub(crate) fn StoragePage() -> impl IntoView {
    let page = resource(|| (), |()| load_site_page(list_stored_incidents()));
    in_site_frame("Storage", page, render)
}

fn render(_: Incidents, initial: Vec<StoredIncident>) -> AnyView {
    let requested = use_query_map().with_untracked(|query| query.get(DELETE_PARAMETER));
    let is_requested = |one: &&StoredIncident| requested.as_ref() == Some(&one.row.slug.0);
    let selected = RwSignal::new(initial.iter().find(is_requested).cloned());
    let incidents = reloading(initial, move || {
        selected.track();
        list_stored_incidents()
    });
    let number = use_page_number("incidents");
    let paging = Signal::derive(move || {
        PageRequest::new(number.get(), PAGE_SIZE).locate(incidents.read().len())
    });
    let rows = move || {
        let mut sorted = incidents.get();
        sorted.sort_by_key(|incident| Reverse(incident.bytes));
        paging.get().select(sorted).map(|one| incident_row(one, selected)).collect_view()
    };
    let total = move || {
        let incidents = incidents.read();
        let size = format_size(incidents.iter().map(|incident| incident.bytes).sum());
        format!("{size} in {}", count(incidents.len(), "incident", "incidents"))
    };
    let modal = move || {
        let form = delete_form(selected.get()?);
        Some(
            view! { <Modal title="Delete incident" on_close=move || selected.set(None)>{form}</Modal> },
        )
    };
    view! {
        <header class="page-header">
            <h1>"Storage"</h1>
            <span class="meta">{total}</span>
        </header>
        <section class="card" id="stored">
            {action_table("Incidents by size", &["Incident", "State", "Opened", "Size"], rows.into_any())}
        </section>
        <Pager paging items="incidents" anchor="stored"/>
        <p class="meta">"Private incidents are listed only if you are a member."</p>
        {modal}
    }
    .into_any()
}

fn incident_row(incident: StoredIncident, selected: RwSignal<Option<StoredIncident>>) -> AnyView {
    let StoredIncident { row, private, bytes, .. } = incident.clone();
    let (url, label) = (format!("/i/{}", row.slug), format!("Delete {}", row.title));
    let delete_url = with_param("", DELETE_PARAMETER, &row.slug.0);
    let open = move |click: MouseEvent| {
        click.prevent_default();
        selected.set(Some(incident.clone()));
    };
    let private = private.then(|| badge(Tone::Neutral, Icon::Lock, "Private"));
    view! {
        <tr>
            <td><a class="link" href=url>{row.title}</a> " " {private}</td>
            <td>{capitalize(state_word(row.state))}</td>
            <td>{row.opened.day()}</td>
            <td>{format_size(bytes)}</td>
            <td class="number">
                <a class="button" href=delete_url rel="external" aria-label=label on:click=open>"Delete"</a>
            </td>
        </tr>
    }
    .into_any()
}

fn delete_form(StoredIncident { row, .. }: StoredIncident) -> AnyView {
    let (slug, title) = (row.slug.0, row.title);
    let label = format!("Type {slug} to confirm");
    let action = Submission::to::<DeleteIncident>();
    view! {
        <DialogForm action name="delete-incident" submit="Delete incident" danger=true>
            {hidden("slug", slug)}
            <p>
                <b>{title}</b>
                " will be deleted with its evidence, tokens and invite links. This cannot be undone."
            </p>
            <TextField name="confirmation" label required=true/>
        </DialogForm>
    }
    .into_any()
}
