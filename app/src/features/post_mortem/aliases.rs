//! The card that lists the aliases.

use crate::api::document::SetAlias;
use crate::ui::dialog::dialog_button;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::page::PageContext;
use ledger::model::event::Profile;
use leptos::prelude::*;
use report::pages::PostMortemPage;
use server_fn::ServerFn;

/// Replacements for internal names in the management and customer versions.
#[component]
pub fn Aliases(page: Memo<PostMortemPage>) -> impl IntoView {
    let context = use_context::<PageContext>();
    let can_edit = Memo::new(move |_| context.is_some_and(PageContext::coordinates));
    let aliases = Memo::new(move |_| page.read().aliases.clone());
    let row = move |(name, alias): (String, String)| {
        let remove = MenuItem::command("Remove", SetAlias::url(), &[("name", &name)]);
        let actions = can_edit.get().then(|| menu(&format!("Actions for {name}"), vec![remove]));
        view! { <li class="row"><p class="grow">{name} " → " {alias}</p> {actions}</li> }
    };
    let note = match page.read_untracked().profile {
        Profile::Customer => "Aliases replace internal names in the text.",
        _ => "Aliases replace internal names. Charts and images are then left out.",
    };
    let add = move || can_edit.get().then(|| dialog_button("Add alias", "link push", "alias", &[]));
    view! {
        <section class="card" aria-label="Aliases">
            <header class="card-header"><h2>"Aliases"</h2> {add}</header>
            <ul>{move || aliases.get().into_iter().map(row).collect_view()}</ul>
            <p class="card-footer meta">{note}</p>
        </section>
    }
}
