//! The signed-in user's menu.

use crate::api::account::{BecomePerson, SignOut};
use crate::ui::dom::set_theme;
use crate::ui::icon::{Icon, icon};
use crate::ui::menu::{MenuItem, button_menu};
use crate::ui::page::PageContext;
use leptos::prelude::*;
use leptos_router::hooks::use_location;
use server_fn::ServerFn;
use service_types::records::{DemoPerson, Me};

#[component]
pub fn AccountMenu(
    me: Me,
    /// The users a demo visitor can switch to.
    demo: Vec<DemoPerson>,
    #[prop(optional, into)] role: Signal<Option<&'static str>>,
) -> impl IntoView {
    let path = use_location().pathname.get_untracked();
    let switch = |person: &DemoPerson| {
        let fields = [("person", person.actor.0.as_str()), ("next", &path)];
        MenuItem::command(&format!("Switch to {}", person.name), BecomePerson::url(), &fields)
    };
    let mut items: Vec<_> =
        demo.iter().filter(|person| person.actor != me.actor.id).map(switch).collect();
    if !me.name.by_link {
        items.push(MenuItem::link("Account and tokens", "/account"));
    }
    if use_context::<PageContext>().is_some() {
        items.push(MenuItem::dialog("Time zone", "time-zone", &[]));
        items.push(MenuItem::dialog("Keyboard shortcuts", "shortcuts", &[]));
    }
    items.extend(theme_items());
    items.push(MenuItem::command("Sign out", SignOut::url(), &[]));
    let guest = me.name.by_link.then_some(" (guest)");
    let face = view! {
        {icon(Icon::Person)}
        <span class="grow">{me.name.name} {guest} <small>{move || role.get()}</small></span>
        {icon(Icon::Down)}
    };
    button_menu("Account", "nav-item", face.into_any(), items)
}

pub(super) fn theme_items() -> Vec<MenuItem> {
    [("Light theme", "light"), ("Dark theme", "dark"), ("System theme", "system")]
        .map(|(text, theme)| MenuItem::action(text, move || set_theme(theme)))
        .into()
}
