//! The People page.

use super::dialogs::role_field;
use super::invitations::invitation_list;
use super::roster::roster_table;
use super::visibility::visibility_notice;
use crate::api::account::RevokeJoinLink;
use crate::api::credentials::list_member_agents;
use crate::api::people::{SetRole, read_people};
use crate::api::team::UndoSolo;
use crate::format::count;
use crate::layout::frame::{Tab, in_frame};
use crate::live::{Live, live_view};
use crate::ui::as_of::fetched_time;
use crate::ui::dialog::{DialogForm, Modal, Overlays, dialog_button};
use crate::ui::field::SelectField;
use crate::ui::icon::{Icon, icon};
use crate::ui::menu::{MenuItem, button_menu, render_command};
use crate::ui::page::{PageContext, use_slug};
use crate::ui::reactive::{Show, effect, resource};
use crate::ui::reload::reloading;
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use evidence::time::Micros;
use ledger::access::solo::find_solo_start;
use ledger::id::Slug;
use ledger::model::actor::AuthMethod;
use ledger::model::event::Role;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;
use serde::{Deserialize, Serialize};
use server_fn::ServerFn;
use service_types::credentials::MemberAgent;
use service_types::error::ApiError;
use service_types::records::{Colleague, Page, Roster};

#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct People {
    roster: Roster,
    /// The members that are someone's own agent. The roster has no token for them.
    agents: Vec<MemberAgent>,
}

#[component]
pub(crate) fn PeoplePage() -> impl IntoView {
    let (slug, query) = (use_slug(), use_query_map());
    let page = resource(move || slug.get(), move |slug| load_people(slug, fetched_time(query)));
    in_frame(page, || Tab::Other("People".to_owned()), render)
}

async fn load_people(slug: Slug, at: Option<Micros>) -> Result<Page<People>, ApiError> {
    let Page { frame, view: roster } = read_people(slug.clone(), at).await?;
    let has_agents = roster.members.iter().any(|member| member.kind.is_agent());
    let agents = if has_agents { list_member_agents(slug).await? } else { Vec::new() };
    Ok(Page { frame, view: People { roster, agents } })
}

fn render(page: PageContext, initial: People) -> AnyView {
    let revoke = Submission::to::<RevokeJoinLink>();
    let people = follow_people(page, initial, revoke);
    let roster = Memo::new(move |_| people.read().roster.clone());
    let agents = Memo::new(move |_| people.read().agents.clone());
    let can_manage = Memo::new(move |_| roster.read().can_manage);
    let is_private = Memo::new(move |_| roster.read().private);
    let links = Memo::new(move |_| roster.read().links.clone());
    let is_adding = RwSignal::new(false);
    let query = use_query_map();
    // The palette links to this dialog, which needs the page's list of colleagues.
    effect(move |_| {
        if query.read().get_str("add").is_some() && can_manage.get_untracked() {
            is_adding.set(true);
        }
    });
    view! {
        <main id="main" class="page stack" tabindex="-1">
            <header class="page-header">
                <h1>"People"</h1>
                <span class="meta">{move || count_members(&roster.read())}</span>
                <div class="cluster push">
                    {move || roster.get().can_manage.then(|| page_actions(page, roster, is_adding))}
                </div>
            </header>
            {move || visibility_notice(is_private.get(), can_manage.get())}
            <Show when=move || page.header.read().solo>{solo_notice(can_manage)}</Show>
            <section class="card">{roster_table(page, roster, agents)}</section>
            <Show when=move || can_manage.get()>{invitation_list(page, links, revoke)}</Show>
            <Show when=move || is_adding.get()>
                <Modal title="Add a person" on_close=move || is_adding.set(false)>
                    {add_member_form(roster.get_untracked().candidates)}
                </Modal>
            </Show>
        </main>
    }
    .into_any()
}

/// Reloads after each event, and after the dialogs and revocations that write none.
fn follow_people(page: PageContext, initial: People, revoke: Submission<()>) -> Memo<People> {
    let (overlays, past) = (Overlays::current(), use_context::<Live>().unwrap_or_default().past);
    let position = Memo::new(move |_| (page.header.read().seq, past.at.get()));
    reloading(initial, move || {
        overlays.dialog.track();
        revoke.version.track();
        let response = load_people(page.slug(), position.get().1);
        async move { Ok(response.await?.view) }
    })
}

fn count_members(roster: &Roster) -> String {
    let agents = roster.members.iter().filter(|member| member.kind.is_agent()).count();
    let people = count(roster.members.len() - agents, "person", "people");
    format!("{people} · {}", count(agents, "agent", "agents"))
}

fn page_actions(page: PageContext, roster: Memo<Roster>, is_adding: RwSignal<bool>) -> AnyView {
    let mut items = vec![MenuItem::dialog("Create invite links", "invite", &[])];
    if !roster.read().candidates.is_empty() {
        items.push(MenuItem::action("Add a person", move || is_adding.set(true)));
    }
    items.push(MenuItem::dialog("Connect an agent", "connect-agent", &[]));
    if matches!(page.frame.read_value().me.actor.via, AuthMethod::Account { admin: true }) {
        items.push(MenuItem::external("Create an account", "/admin/users"));
    }
    let coordinates = page.header.read().me.coordinates;
    let handover = if coordinates { "Hand over coordination" } else { "Change coordinator" };
    let face = view! { "Invite" {icon(Icon::Down)} }.into_any();
    view! {
        {dialog_button(handover, "button", "hand-over", &[])}
        {button_menu("Invite", "button primary", face, items)}
    }
    .into_any()
}

fn solo_notice(can_manage: Memo<bool>) -> AnyView {
    let end = move || {
        can_manage.get().then(|| dialog_button("Switch to a team", "link", "end-solo", &[]))
    };
    let can_undo = live_view(false, |live| Some(find_solo_start(&live.state).is_some()));
    let undo = move || {
        (can_manage.get() && can_undo.get())
            .then(|| render_command("Undo".to_owned(), "button", UndoSolo::url(), &[]))
    };
    let text = view! { "Solo mode: the coordinator also runs queries. " {end} };
    view! { <div class="cluster"><div class="grow">{notice(Tone::Info, text)}</div> {undo}</div> }
        .into_any()
}

fn add_member_form(candidates: Vec<Colleague>) -> AnyView {
    if candidates.is_empty() {
        return view! { <p class="card-body">"Everyone with an account is already a member."</p> }
            .into_any();
    }
    let options: Vec<_> = candidates.into_iter().map(|one| (one.id.0, one.name)).collect();
    view! {
        <DialogForm action={Submission::to::<SetRole>()} name="add-member" submit="Add person">
            <SelectField name="member" label="Person" options/>
            {role_field(Role::Investigator)}
        </DialogForm>
    }
    .into_any()
}
