//! The audit log.

use crate::api::admin::load_audit_log;
use crate::layout::site_page::{in_site_frame, load_site_page};
use crate::ui::field::{SelectField, TextField, options};
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::query_string::{find_param, with_param};
use crate::ui::reactive::resource;
use crate::ui::status::empty_state;
use leptos::prelude::*;
use leptos_router::hooks::use_location;
use service_types::audit::{AuditEntry, AuditFilter, AuditPage};
use service_types::records::Incidents;

#[component]
pub(crate) fn AuditLogPage() -> impl IntoView {
    let search = use_location().search;
    let filter = move || read_filter(&search.get());
    let page = resource(filter, |filter| load_site_page(load_audit_log(filter)));
    in_site_frame("Audit log", page, render)
}

fn read_filter(search: &str) -> AuditFilter {
    let [action, user, incident, until, before] = ["action", "user", "incident", "until", "before"]
        .map(|name| find_param(search, name).unwrap_or_default());
    AuditFilter { action, user, incident, until, before }
}

fn render(_: Incidents, page: AuditPage) -> AnyView {
    let search = use_location().search.get_untracked();
    let filter = read_filter(&search);
    let link = |text: &'static str, position: &str| {
        let href = format!("/admin/audit{}", with_param(&search, "before", position));
        view! { <a class="button" href=href>{text}</a> }.into_any()
    };
    let newest = (!filter.before.is_empty()).then(|| link("Newest", ""));
    let older = page.older.as_ref().map(|position| link("Older", position));
    let form = filter_form(filter, &page);
    view! {
        <header class="page-header"><h1>"Audit log"</h1></header>
        {form}
        <section class="card">{entry_table(page.entries)}</section>
        <div class="cluster">{newest} {older}</div>
    }
    .into_any()
}

fn filter_form(filter: AuditFilter, page: &AuditPage) -> AnyView {
    let actions = [options(&[("", "All events")]), page.actions.clone()].concat();
    let users = [options(&[("", "All users")]), page.users.clone()].concat();
    let AuditFilter { action, user, incident, until, .. } = filter;
    view! {
        <form class="cluster audit-filter" method="get" action="/admin/audit" role="search">
            <SelectField name="action" label="Event" options=actions value=action/>
            <SelectField name="user" label="User" options=users value=user/>
            <TextField name="incident" label="Incident" placeholder="URL name" value=incident/>
            <TextField name="until" label="Until" kind="date" value=until/>
            <button class="button">"Filter"</button>
        </form>
    }
    .into_any()
}

fn entry_table(entries: Vec<AuditEntry>) -> AnyView {
    if entries.is_empty() {
        return empty_state(Icon::Search, "No entries", "Nothing matches these filters.", None);
    }
    let headers = ["Time (UTC)", "User", "Event", "Details", "Incident"]
        .map(|column| view! { <th scope="col">{column}</th> });
    view! {
        <div class="scroll-x" tabindex="0" role="group" aria-label="Entries">
            <table class="table audit-table">
                <thead><tr>{headers}</tr></thead>
                <tbody>{entries.into_iter().map(entry_row).collect_view()}</tbody>
            </table>
        </div>
    }
    .into_any()
}

fn entry_row(entry: AuditEntry) -> AnyView {
    let AuditEntry { at, action, actor, token, target, incident, detail, occurrences } = entry;
    let details = [
        target,
        (!detail.is_empty()).then_some(detail),
        (occurrences > 1).then(|| format!("{occurrences} times")),
    ];
    let details = details.into_iter().flatten().collect::<Vec<_>>().join(" · ");
    let token = token.map(|id| view! { <p class="meta">"with token " {id}</p> });
    let incident = incident.map(|slug| {
        let href = format!("/i/{slug}");
        view! { <a class="link" href=href>{slug.0}</a> }
    });
    view! {
        <tr>
            <td><time datetime=at.rfc3339()>{at.day_time()}</time></td>
            <td>{actor} {token}</td>
            <td><b>{action}</b></td>
            <td>{details}</td>
            <td>{incident}</td>
        </tr>
    }
    .into_any()
}
