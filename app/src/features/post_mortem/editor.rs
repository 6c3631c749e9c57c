//! Around the post-mortem: its prose, what is to be done, the versions that went out, names outside the house.

use crate::api::document::{
    AssignFollowUp, CloseFollowUp, Publish, RecordFollowUp, SetAlias, Sign, WritePart,
};
use crate::api::read::changed_since;
use crate::features::findings::retract::marked_view;
use crate::ui::chip::Chip;
use crate::ui::error::FormError;
use crate::ui::form::CommandForm;
use crate::ui::prose::{InlineProse, Prose};
use crate::ui::raw_text::TextArea;
use crate::ui::submission::Sending;
use crate::ui::time::{Form, TimeOf};
use ledger::event::{Part, Profile};
use ledger::id::{FollowUpId, Slug};
use ledger::post_mortem::{Difference, heading};
use ledger::view::chip::Chips;
use ledger::view::follow_up::{FollowUpPage, FollowUpRow};
use ledger::view::post_mortem::{PostMortemPage, VersionRow};
use leptos::prelude::*;

/// The word of a profile, as addresses and forms have it.
pub fn profile_word(profile: Profile) -> &'static str {
    match profile {
        Profile::Internal => "internal",
        Profile::Management => "management",
        Profile::Customer => "customer",
    }
}

/// The word of a part, as forms have it.
fn part_word(part: Part) -> &'static str {
    match part {
        Part::Summary => "summary",
        Part::Impact => "impact",
        Part::WhatHappened => "what_happened",
        Part::Findings => "findings",
        Part::Hypotheses => "hypotheses",
        Part::Actions => "actions",
        Part::NotKnown => "not_known",
        Part::FollowUps => "follow_ups",
    }
}

/// The prose of each part, one fold each. An empty text leaves the part to the record.
#[component]
pub fn Parts(
    /// The page.
    page: Memo<PostMortemPage>,
) -> impl IntoView {
    let forms = Part::ALL
        .into_iter()
        .map(|part| {
            let (word, name) = (part_word(part), heading(part));
            let write = Sending::to::<WritePart>();
            let text = move || {
                page.with(|page| page.parts.iter().find(|(other, _)| *other == part).map(|(_, text)| text.0.clone())).unwrap_or_default()
            };
            let written = move || (!text().is_empty()).then_some(" (written)");
            view! {
                <details class="edit">
                    <summary>{name} {written}</summary>
                    <CommandForm action=write name=format!("part-{word}")>
                        <input type="hidden" name="part" value=word/>
                        <label>
                            "Text; cite the source of every number (E-17, F-12)" <TextArea text={text()} {..} name="text" id=format!("part-{}", part.anchor()) rows="6" prop:value=text/>
                        </label>
                        <button type="submit">"Save"</button>
                    </CommandForm>
                </details>
            }
        })
        .collect_view();
    view! { <div class="folds">{forms}</div> }
}

/// What is to be done, with a form for one more.
#[component]
pub fn FollowUps(
    /// The page.
    page: Memo<PostMortemPage>,
    /// What ids open into.
    chips: Signal<Chips>,
    /// Whether the one who looks writes here.
    writes: Memo<bool>,
) -> impl IntoView {
    let record = Sending::to::<RecordFollowUp>();
    let rows = move || {
        page.with(|page| page.follow_ups.clone())
            .into_iter()
            .map(|row| {
                let id = row.id;
                let words = state_words(&row);
                view! { <li><Chip id chips/> <span><InlineProse text=row.text chips/> <span class="k">{words}</span></span></li> }
            })
            .collect_view()
    };
    view! {
        <ul class="retr">{rows}</ul>
        {move || page.with(|page| page.follow_ups.is_empty()).then(|| view! { <p class="meta">"No follow-ups yet."</p> })}
        <Show when=move || writes.get()>
            <details class="edit">
                <summary>"Record a follow-up"</summary>
                <CommandForm action=record name="follow-up">
                    <label>"What needs to be done" <textarea name="text" rows="2" required></textarea></label>
                    <label>"The claim it addresses" <input type="text" name="answers" autocomplete="off" placeholder="F-12"/></label>
                    <OwnerFields row=None/>
                    <button type="submit">"Record it"</button>
                </CommandForm>
            </details>
        </Show>
    }
}

/// Owner, due date and ticket.
#[component]
fn OwnerFields(row: Option<FollowUpRow>) -> impl IntoView {
    let (owner, due, ticket) = row.map_or_else(Default::default, |row| {
        (row.owner, row.due.map(|due| due.day_time()), row.ticket)
    });
    view! {
        <label>"Owner: a team or a role" <input type="text" name="owner" autocomplete="off" value=owner/></label>
        <label>"Due, UTC" <input type="text" name="due" placeholder="2026-10-01 12:00" value=due/></label>
        <label>"Ticket" <input type="url" name="ticket" placeholder="https://" value=ticket/></label>
    }
}

fn state_words(row: &FollowUpRow) -> String {
    let owner = if row.owner.is_empty() { "no owner" } else { &row.owner };
    let due = row.due.map_or_else(|| "no due date".to_owned(), |due| format!("due {}", due.day()));
    match &row.closed {
        None => format!("{owner}, {due}"),
        Some((by, true, _)) => format!("done {}", by.at.day()),
        Some((by, false, _)) => format!("dropped {}", by.at.day()),
    }
}

/// The permanent page of a follow-up.
pub fn follow_up_page(page: FollowUpPage, chips: Signal<Chips>, writes: bool) -> AnyView {
    let row = page.row;
    let id = row.id;
    let open = row.closed.is_none() && writes;
    let words = state_words(&row);
    let ticket = (!row.ticket.is_empty()).then(|| {
        view! { <p><a href=row.ticket.clone() rel="noopener noreferrer" target="_blank">"Ticket"</a></p> }
    });
    let closed = row.closed.clone().map(|(_, _, why)| view! { <Prose text=why chips/> });
    let answers = row.answers.map(|claim| view! { <p>"Addresses " <Chip id=claim chips/> "."</p> });
    view! {
        <h2 class="named">{format!("Follow-up {id}")}</h2>
        <Prose text=row.text.clone() chips/>
        <p class="meta">{words} ". Recorded by " {row.recorded.by.name.clone()} " " <TimeOf at=row.recorded.at form=Form::Full/></p>
        {answers}
        {ticket}
        {closed}
        {row.marked.clone().map(|marked| marked_view(id, marked, chips))}
        {open.then(|| view! { <FollowUpForms id row/> })}
    }
    .into_any()
}

#[component]
fn FollowUpForms(id: FollowUpId, row: FollowUpRow) -> impl IntoView {
    let (assign, close) = (Sending::to::<AssignFollowUp>(), Sending::to::<CloseFollowUp>());
    view! {
        <div class="folds">
            <details class="edit">
                <summary>"Owner and due date"</summary>
                <CommandForm action=assign name=format!("assign-{id}")>
                    <input type="hidden" name="follow_up" value=id.to_string()/>
                    <OwnerFields row=Some(row)/>
                    <button type="submit">"Save"</button>
                </CommandForm>
            </details>
            <details class="edit">
                <summary>"Close follow-up"</summary>
                <CommandForm action=close name=format!("close-{id}")>
                    <input type="hidden" name="follow_up" value=id.to_string()/>
                    <label>
                        "Outcome" <select name="done">
                            <option value="true">"done"</option>
                            <option value="false">"will not be done"</option>
                        </select>
                    </label>
                    <label>"Reason (required if it will not be done)" <input type="text" name="why" autocomplete="off"/></label>
                    <button type="submit">"Close"</button>
                </CommandForm>
            </details>
        </div>
    }
}

/// The versions that went out, signing, and publishing the next.
#[component]
pub fn Versions(
    /// The page.
    page: Memo<PostMortemPage>,
    /// Whether the one who looks writes here.
    writes: Memo<bool>,
) -> impl IntoView {
    let publish = Sending::to::<Publish>();
    let profile = page.with_untracked(|page| profile_word(page.profile));
    let versions = Memo::new(move |_| page.with(|page| page.versions.clone()));
    view! {
        <For each=move || versions.get() key=|row| (row.version, row.signed.len()) let(row)>
            <Version row writes/>
        </For>
        {move || versions.with(Vec::is_empty).then(|| view! { <p class="meta">"No version has been published yet."</p> })}
        <Show when=move || writes.get()>
            <details class="edit">
                <summary>"Publish a version"</summary>
                <CommandForm action=publish name="publish">
                    <input type="hidden" name="profile" value=profile/>
                    <p class="meta">{format!("Audience: {profile}. The coordinator and others can sign it afterwards.")}</p>
                    <label>"What is new (required from the second version on)" <input type="text" name="why" autocomplete="off"/></label>
                    <button type="submit">"Publish"</button>
                </CommandForm>
            </details>
        </Show>
    }
}

#[component]
fn Version(row: VersionRow, writes: Memo<bool>) -> impl IntoView {
    let sign = Sending::to::<Sign>();
    let version = row.version;
    let slug = use_context::<Slug>();
    let changes = RwSignal::new(None::<Result<Vec<Difference>, api::error::ApiError>>);
    let compare = move |_| {
        let Some(slug) = slug.clone() else { return };
        leptos::task::spawn_local(
            async move { changes.set(Some(changed_since(slug, version).await)) },
        );
    };
    let signers = row.signed.iter().map(|by| by.by.name.clone()).collect::<Vec<_>>().join(", ");
    let signed = if signers.is_empty() {
        "not signed yet".to_owned()
    } else {
        format!("signed by {signers}")
    };
    let may_sign = !row.signed_by_me;
    let why = (!row.why.is_empty()).then(|| view! { <p>{row.why.clone()}</p> });
    view! {
        <div class="hold flat">
            <p class="meta">
                {format!("Version {version}, {}, ", profile_word(row.profile))} <TimeOf at=row.published.at form=Form::Full/> {format!(", {signed}")}
            </p>
            {why}
            <p class="tools">
                <button type="button" class="bare" on:click=compare>
                    {format!("Changes since version {version}")}
                </button>
            </p>
            <Show when=move || may_sign && writes.get()>
                <CommandForm action=sign name=format!("sign-{version}")>
                    <input type="hidden" name="version" value=version/>
                    <button type="submit">{format!("Sign version {version}")}</button>
                </CommandForm>
            </Show>
            <div role="status">{move || changes.get().map(differences_view)}</div>
        </div>
    }
}

fn differences_view(found: Result<Vec<Difference>, api::error::ApiError>) -> AnyView {
    let no_chips = Signal::stored(Chips::default());
    match found {
        Err(error) => view! { <FormError error/> }.into_any(),
        Ok(found) if found.is_empty() => {
            view! { <p class="meta">"Nothing has changed."</p> }.into_any()
        }
        Ok(found) => {
            let rows = found
                .into_iter()
                .map(|one| {
                    let was =
                        one.was.map(|text| view! { <del><InlineProse text chips=no_chips/></del> });
                    let now =
                        one.now.map(|text| view! { <ins><InlineProse text chips=no_chips/></ins> });
                    view! { <li><span class="k">{one.section}</span> {was} " " {now}</li> }
                })
                .collect_view();
            view! { <ul class="refuters">{rows}</ul> }.into_any()
        }
    }
}

/// The aliases of names for readers outside the organisation.
#[component]
pub fn Aliases(
    /// The page.
    page: Memo<PostMortemPage>,
) -> impl IntoView {
    let set = Sending::to::<SetAlias>();
    let rows = move || {
        page.with(|page| page.aliases.clone())
            .into_iter()
            .map(|(name, alias)| view! { <tr><th scope="row">{name}</th> <td>{alias}</td></tr> })
            .collect_view()
    };
    let any = move || page.with(|page| !page.aliases.is_empty());
    view! {
        <Show when=any>
            <table>
                <caption class="vh">"Aliases for outside readers"</caption>
                <thead><tr><th scope="col">"Name"</th> <th scope="col">"Alias"</th></tr></thead>
                <tbody>{rows}</tbody>
            </table>
        </Show>
        <p class="meta">"The versions for management and customers show the alias in place of the name. The ledger keeps the name."</p>
        <Show when=move || page.with(|page| page.coordinates)>
            <details class="edit">
                <summary>"Set an alias"</summary>
                <CommandForm action=set name="alias">
                    <label>"Name, as written in the texts" <input type="text" name="name" required autocomplete="off"/></label>
                    <label>"Alias (empty to show the name again)" <input type="text" name="alias" autocomplete="off"/></label>
                    <button type="submit">"Set"</button>
                </CommandForm>
            </details>
        </Show>
    }
}
