//! The table of members.

use super::tokens::describe_limits;
use crate::format::{capitalize, role_word};
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::page::PageContext;
use crate::ui::reactive::For;
use crate::ui::status::{Tone, badge, status};
use crate::ui::table::action_table;
use crate::ui::time::time_ago;
use ledger::access::agents::SeatRole;
use ledger::id::ActorId;
use ledger::model::event::Role;
use leptos::prelude::*;
use service_types::credentials::MemberAgent;
use service_types::records::{AgentRole, MemberKind, Roster, RosterMember, TokenInfo, TokenScope};

#[derive(Clone, PartialEq)]
struct MemberRow {
    member: RosterMember,
    /// Present if the member joined with someone's agent credential.
    own_agent: Option<MemberAgent>,
    can_manage: bool,
}

pub(super) fn roster_table(
    page: PageContext,
    roster: Memo<Roster>,
    agents: Memo<Vec<MemberAgent>>,
) -> AnyView {
    let ids = move || roster.read().members.iter().map(|one| one.id.clone()).collect::<Vec<_>>();
    let row = move |id: ActorId| {
        let member = Memo::new(move |_| {
            let roster = roster.read();
            Some(MemberRow {
                member: roster.members.iter().find(|one| one.id == id)?.clone(),
                own_agent: agents.read().iter().find(|one| one.agent == id).cloned(),
                can_manage: roster.can_manage,
            })
        });
        move || member.get().map(|row| member_row(page, &row))
    };
    let rows = view! { <For each=ids key=ActorId::clone children=row/> };
    action_table("Members", &["Name", "Type", "Role", "Stream", "Last active"], rows.into_any())
}

fn member_row(page: PageContext, row: &MemberRow) -> AnyView {
    let member = &row.member;
    let name = format!("{}{}", member.name, if member.id == page.me() { " (you)" } else { "" });
    let (detail, role) = match &row.own_agent {
        Some(agent) => (Some(format!("Works for {}", agent.owner_name)), seat_label(agent)),
        None => (token_of(member).map(describe_limits), role_label(member)),
    };
    let detail = detail.map(|text| view! { <p class="meta">{text}</p> });
    let streams = member.streams.iter().enumerate().map(|(index, (key, name))| {
        let href = page.path(&format!("s/{key}"));
        view! { {(index > 0).then_some(", ")} <a href=href>{name.clone()}</a> }
    });
    let last_active = member.last_active.map(time_ago);
    let actions = list_actions(page, row);
    view! {
        <tr>
            <td><b>{name}</b> {detail}</td>
            <td>{kind_label(&member.kind)}</td>
            <td>{role}</td>
            <td>{streams.collect_view()} {member.streams.is_empty().then_some("–")}</td>
            <td>{last_active} {member.last_active.is_none().then_some("–")}</td>
            <td class="number">{menu(&format!("Actions for {}", member.name), actions)}</td>
        </tr>
    }
    .into_any()
}

fn token_of(member: &RosterMember) -> Option<&TokenInfo> {
    if let MemberKind::Agent(token) = &member.kind { token.as_ref() } else { None }
}

fn kind_label(kind: &MemberKind) -> AnyView {
    match kind {
        MemberKind::Person => status(Tone::Neutral, Icon::Person, "Person"),
        MemberKind::Guest => status(Tone::Neutral, Icon::Person, "Guest"),
        MemberKind::AgentAccount | MemberKind::Agent(_) => {
            status(Tone::Neutral, Icon::Agent, "Agent")
        }
    }
}

fn seat_label(agent: &MemberAgent) -> AnyView {
    match agent.role {
        None => disconnected_label(),
        Some(SeatRole::Reader) => "Reader".into_any(),
        Some(SeatRole::Alone) => "Solo agent".into_any(),
        Some(SeatRole::Team { stream: Some(_) }) => "Investigator".into_any(),
        Some(SeatRole::Team { stream: None }) => "No stream".into_any(),
    }
}

fn disconnected_label() -> AnyView {
    status(Tone::Warning, Icon::Lock, "Disconnected")
}

fn role_label(member: &RosterMember) -> AnyView {
    let scope = token_of(member).map(|token| &token.scope);
    if member.kind == MemberKind::Agent(None) {
        disconnected_label()
    } else if matches!(scope, Some(TokenScope::Agent { role: AgentRole::Coordinator, .. })) {
        "Coordinating agent".into_any()
    } else if member.role == Role::Coordinator {
        badge(Tone::Info, Icon::Flag, "Coordinator")
    } else {
        capitalize(role_word(member.role)).into_any()
    }
}

fn list_actions(page: PageContext, row: &MemberRow) -> Vec<MenuItem> {
    let (member, can_manage) = (&row.member, row.can_manage);
    let item = |text, dialog| MenuItem::dialog(text, dialog, &[("member", &member.id.0)]);
    let is_editable = can_manage && member.role != Role::Coordinator;
    let can_write = member.role != Role::Reader;
    let mut items = Vec::new();
    // An agent's role and stream are fixed by its token.
    if is_editable && !matches!(member.kind, MemberKind::Agent(_)) {
        items.extend(can_write.then(|| item("Assign a stream", "assign-member")));
        items.push(item("Change role", "change-role"));
    }
    let seat = row.own_agent.as_ref().and_then(|agent| agent.role.as_ref());
    let is_movable_agent =
        matches!(member.kind, MemberKind::Agent(_)) && matches!(seat, Some(SeatRole::Team { .. }));
    if is_editable && is_movable_agent {
        items.push(item("Assign a stream", "assign-member"));
    }
    if is_editable && can_write && !member.kind.is_agent() {
        items.push(item("Make coordinator", "hand-over"));
    }
    if let Some(token) = token_of(member)
        && (can_manage || token.created_by == page.me() && page.can_write())
    {
        let params = [("member", member.id.0.as_str()), ("token", token.id.as_str())];
        items.push(MenuItem::dialog("Revoke token", "revoke-token", &params).danger());
    }
    items.extend(is_editable.then(|| item("Remove from incident", "remove-member").danger()));
    items
}
