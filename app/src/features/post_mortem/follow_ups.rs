//! The list of follow-ups, and the page of one.

use crate::api::document::CloseFollowUp;
use crate::api::post_mortem::read_ticket_template;
use crate::features::hypotheses::details::render_earlier_texts;
use crate::ui::chip::{id_chip, named_item};
use crate::ui::dialog::dialog_button;
use crate::ui::external_link::external_link;
use crate::ui::item::retraction::render_retraction_warning;
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::prose::{InlineProse, Prose};
use crate::ui::reactive::{effect, spawn_local};
use crate::ui::time::use_clock;
use ledger::id::Slug;
use leptos::prelude::*;
use report::pages::PostMortemPage;
use server_fn::ServerFn;
use views::chip::Chips;
use views::follow_up::{FollowUpPage, FollowUpRow, is_overdue};

#[component]
pub fn FollowUps(
    page: Memo<PostMortemPage>,
    chips: Signal<Chips>,
    writes: Memo<bool>,
) -> impl IntoView {
    let rows = render_rows(page, chips, writes);
    let add =
        move || writes.get().then(|| dialog_button("Add follow-up", "link push", "follow-up", &[]));
    view! {
        <section class="card" aria-label="Follow-ups">
            <header class="card-header"><h2>"Follow-ups"</h2> {add}</header>
            <ul>{rows}</ul>
        </section>
    }
}

/// Stands beneath the report's table of follow-ups.
pub(super) fn render_follow_up_tools(page: Memo<PostMortemPage>) -> AnyView {
    let chips = Signal::from(Memo::new(move |_| page.read().chips.clone()));
    view! {
        <div class="table-tools screen-only">
            {dialog_button("Add follow-up", "link", "follow-up", &[])}
            <details hidden=move || page.read().follow_ups.is_empty()>
                <summary class="link">"Manage follow-ups"</summary>
                <ul>{render_rows(page, chips, Memo::new(|_| true))}</ul>
            </details>
        </div>
    }
    .into_any()
}

fn render_rows(page: Memo<PostMortemPage>, chips: Signal<Chips>, writes: Memo<bool>) -> AnyView {
    let tasks = Memo::new(move |_| page.read().follow_ups.clone());
    let template = load_ticket_template();
    let rows = move || {
        tasks
            .get()
            .into_iter()
            .map(|row| render_row(row, chips, template, writes.get()))
            .collect_view()
    };
    rows.into_any()
}

fn load_ticket_template() -> RwSignal<Option<String>> {
    let (template, slug) = (RwSignal::new(None), use_context::<Slug>());
    effect(move |_| {
        if let Some(request) = slug.clone().map(read_ticket_template) {
            spawn_local(async move {
                template.try_set(request.await.ok().flatten());
            });
        }
    });
    template
}

/// Opens the issue tracker's form with the follow-up filled in.
fn offer_ticket(
    row: &FollowUpRow,
    template: RwSignal<Option<String>>,
    class: &'static str,
) -> AnyView {
    let row = Some(row.clone()).filter(|row| row.ticket.is_empty() && row.closed.is_none());
    let slug = use_context::<Slug>();
    let link = move || {
        let (row, template) = (row.as_ref()?, template.get()?);
        let back = format!("{}/i/{}/{}", location().origin().ok()?, slug.as_ref()?, row.id);
        let href = row.fill_ticket_url(&template, &back);
        Some(
            view! { <a class=class href=href target="_blank" rel="external noreferrer">"Create ticket"</a> },
        )
    };
    link.into_any()
}

fn render_row(
    row: FollowUpRow,
    chips: Signal<Chips>,
    template: RwSignal<Option<String>>,
    can_write: bool,
) -> AnyView {
    let ticket = can_write.then(|| offer_ticket(&row, template, "link"));
    let (id, status) = (row.id, describe_status(&row));
    let actions = (can_write && row.closed.is_none()).then(|| {
        let items = vec![
            MenuItem::item_dialog("Edit", "follow-up", id),
            MenuItem::command(
                "Mark as done",
                CloseFollowUp::url(),
                &[("follow_up", &id.to_string()), ("done", "true")],
            ),
            MenuItem::item_dialog("Close with a reason", "close-follow-up", id),
        ];
        menu(&format!("Actions for {id}"), items)
    });
    view! {
        <li class="row multiline">
            <div class="grow">
                <InlineProse text=row.text chips/> " " {id_chip(id)} <p class="meta">{status}</p> {ticket}
            </div>
            {actions}
        </li>
    }
    .into_any()
}

fn describe_status(row: &FollowUpRow) -> String {
    let owner = if row.owner.is_empty() { "No owner" } else { &row.owner };
    match (&row.closed, row.due) {
        (Some((closed, true, _)), _) => format!("{owner} · Done {}", closed.at.day()),
        (Some((closed, false, _)), _) => format!("{owner} · Dropped {}", closed.at.day()),
        (None, Some(due)) if is_overdue(due, use_clock().get_untracked()) => {
            format!("{owner} · Due {} · Overdue", due.day())
        }
        (None, Some(due)) => format!("{owner} · Due {}", due.day()),
        (None, None) => format!("{owner} · No due date"),
    }
}

/// The body of a follow-up's page and drawer.
pub fn follow_up_page(page: FollowUpPage, chips: Signal<Chips>, writes: bool) -> AnyView {
    let status = describe_status(&page.row);
    let earlier = render_earlier_texts(&page.earlier, chips);
    let create = offer_ticket(&page.row, load_ticket_template(), "button");
    let FollowUpRow { id, text, answers, ticket, recorded, closed, marked, .. } = page.row;
    let buttons = (writes && closed.is_none()).then(|| {
        let button =
            |text, dialog| dialog_button(text, "button", dialog, &[("item", &id.to_string())]);
        let buttons =
            vec![button("Edit", "follow-up"), button("Close follow-up", "close-follow-up"), create];
        view! { <div class="cluster">{buttons}</div> }
    });
    let ticket = (!ticket.is_empty()).then(|| {
        let link = external_link(ticket.clone(), ticket);
        view! { <dt>"Ticket"</dt> <dd>{link}</dd> }
    });
    let reason = closed.map(|(_, _, reason)| reason).filter(|reason| !reason.0.is_empty());
    view! {
        <Prose text chips/>
        {marked.map(|marked| render_retraction_warning(id, marked, chips))}
        <dl class="properties">
            <dt>"Status"</dt> <dd>{status}</dd>
            {reason.map(|text| view! { <dt>"Reason"</dt> <dd><InlineProse text chips/></dd> })}
            {answers.map(|id| view! { <dt>"Addresses"</dt> <dd>{named_item(id, chips)}</dd> })}
            {ticket}
            <dt>"Added"</dt> <dd>{format!("{} by {}", recorded.at.day(), recorded.by.name)}</dd>
            {earlier}
        </dl>
        {buttons}
    }
    .into_any()
}
