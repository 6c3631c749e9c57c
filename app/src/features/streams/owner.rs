//! Who owns a stream, and taking or giving it back.

use crate::api::write::OwnStream;
use crate::layout::frame::PageContext;
use crate::ui::form::CommandForm;
use crate::ui::stream_context::Desk;
use crate::ui::submission::Sending;
use ledger::event::Role;
use ledger::view::stream::StreamCard;
use leptos::prelude::*;

/// The owner in words, with the one thing the reader may do about it.
#[component]
pub fn Owner(
    /// The stream.
    #[prop(into)]
    card: Signal<StreamCard>,
    /// The page.
    page: PageContext,
) -> impl IntoView {
    let desk = expect_context::<Desk>();
    let own = Sending::to::<OwnStream>();
    let words = move || {
        card.with(|card| match &card.owner {
            Some(owner) if owner.is_me => "You own this stream.".to_owned(),
            Some(owner) => format!("{} owns this stream.", owner.name),
            None => "Nobody owns this stream. It can be asked, and nobody will look.".to_owned(),
        })
    };
    let free = Memo::new(move |_| card.with(|card| card.owner.is_none()));
    // Whoever coordinates gives streams away: an owner who went home would leave nobody to ask the source.
    let others = Memo::new(move |_| {
        page.header.with(|header| {
            let given = header.me.coordinates && !header.read_only && header.closed.is_none();
            let writes = header.members.iter().filter(|(person, role)| {
                let owns = card
                    .with(|card| card.owner.as_ref().is_some_and(|owner| owner.id == person.id));
                given
                    && !owns
                    && !matches!(role, Role::Reader | Role::Responder)
                    && person.id != header.coordinator.id
            });
            writes.map(|(person, _)| (person.id.0.clone(), person.name.clone())).collect::<Vec<_>>()
        })
    });
    let give = Sending::to::<OwnStream>();
    let offer = move || match (desk.reads_only.get(), free.get(), desk.owns()) {
        (false, true, _) => {
            Some(("Take this stream", desk.actor.with_value(|actor| actor.0.clone())))
        }
        (false, false, true) => Some(("Give it back", String::new())),
        _ => None,
    };
    view! {
        <p class="meta">{words}</p>
        {move || {
            offer()
                .map(|(words, owner)| {
                    view! {
                        <CommandForm action=own name="own">
                            <input type="hidden" name="stream" value=desk.stream.with_value(|stream| stream.0.clone())/>
                            <input type="hidden" name="owner" value=owner/>
                            <button type="submit">{words}</button>
                        </CommandForm>
                    }
                })
        }}
        <Show when=move || others.with(|others| !others.is_empty())>
            <details class="edit">
                <summary>"Give it to somebody"</summary>
                <CommandForm action=give name="give">
                    <input type="hidden" name="stream" value=desk.stream.with_value(|stream| stream.0.clone())/>
                    <label>
                        "Who asks its source from now on"
                        <select name="owner">
                            {move || others.get().into_iter().map(|(id, name)| view! { <option value=id>{name}</option> }).collect_view()}
                        </select>
                    </label>
                    <button type="submit">"Give it to them"</button>
                </CommandForm>
            </details>
        </Show>
    }
}
