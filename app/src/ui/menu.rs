//! Drop-down menus. They are `<details>` elements, so they open without JavaScript; `dom.js` adds
//! placement and keyboard handling.

use super::dialog::dialog_url;
use super::field::hidden;
use super::form::{CommandSeed, command_id};
use super::icon::{Icon, icon};
use super::submission::submit_with_toast;
use super::toast::Toasts;
use ledger::id::{AnyId, Slug};
use leptos::prelude::*;
use std::sync::Arc;

#[derive(Clone)]
pub(crate) struct MenuItem {
    text: String,
    target: Target,
    is_dangerous: bool,
}

#[derive(Clone)]
enum Target {
    Link { href: String, rel: Option<&'static str> },
    Command { url: &'static str, fields: Vec<(String, String)> },
    Copy { value: String, is_link: bool },
    Action(Arc<dyn Fn() + Send + Sync>),
}

impl MenuItem {
    fn new(text: &str, target: Target) -> Self {
        Self { text: text.to_owned(), target, is_dangerous: false }
    }

    pub(crate) fn link(text: &str, href: impl Into<String>) -> Self {
        Self::new(text, Target::Link { href: href.into(), rel: None })
    }

    /// A link that bypasses the router, such as a download.
    pub(crate) fn external(text: &str, href: impl Into<String>) -> Self {
        Self::new(text, Target::Link { href: href.into(), rel: Some("external") })
    }

    pub(crate) fn dialog(text: &str, name: &str, params: &[(&str, &str)]) -> Self {
        Self::link(text, dialog_url(name, params))
    }

    pub(crate) fn item_dialog(text: &str, name: &str, id: impl Into<AnyId>) -> Self {
        Self::dialog(text, name, &[("item", &id.into().to_string())])
    }

    /// Posts `fields` to a server function and reports the result in a toast.
    pub(crate) fn command(text: &str, url: &'static str, fields: &[(&str, &str)]) -> Self {
        Self::new(text, Target::Command { url, fields: super::field::options(fields) })
    }

    pub(crate) fn copy(text: &str, value: impl Into<String>) -> Self {
        Self::new(text, Target::Copy { value: value.into(), is_link: false })
    }

    pub(crate) fn copy_link(href: impl Into<String>) -> Self {
        Self::new("Copy link", Target::Copy { value: href.into(), is_link: true })
    }

    pub(crate) fn action(text: &str, run: impl Fn() + Send + Sync + 'static) -> Self {
        Self::new(text, Target::Action(Arc::new(run)))
    }

    pub(crate) fn danger(self) -> Self {
        Self { is_dangerous: true, ..self }
    }

    pub(crate) fn text(&self) -> &str {
        &self.text
    }

    pub(crate) fn render(self) -> AnyView {
        let class = if self.is_dangerous { "menu-item danger" } else { "menu-item" };
        let text = self.text;
        match self.target {
            Target::Link { href, rel } => {
                view! { <a class=class href=href rel=rel>{text}</a> }.into_any()
            }
            Target::Command { url, fields } => render_command(text, class, url, &fields),
            Target::Copy { value, is_link } => view! {
                <button type="button" class=class data-copy=value data-link=is_link>{text}</button>
            }
            .into_any(),
            Target::Action(run) => view! {
                <button type="button" class=class on:click=move |_| run()>{text}</button>
            }
            .into_any(),
        }
    }
}

pub(crate) fn render_command(
    text: String,
    class: &'static str,
    url: &'static str,
    fields: &[(String, String)],
) -> AnyView {
    let toasts = Toasts::current();
    let seed = use_context::<CommandSeed>().map(|seed| seed.0).unwrap_or_default();
    // A plain form submission loads a page with a new seed, so all items can share this ID.
    let id = command_id(&seed, "menu", 0);
    view! {
        <form method="post" action=url on:submit=move |event| submit_with_toast(url, &event, toasts)>
            {use_context::<Slug>().map(|slug| hidden("slug", slug))}
            {hidden("command_id", id.0)}
            {fields.iter().map(|(name, value)| hidden(name, value)).collect_view()}
            <button type="submit" class=class>{text}</button>
        </form>
    }
    .into_any()
}

/// An overflow menu. Renders nothing without items.
pub(crate) fn menu(label: &str, items: Vec<MenuItem>) -> AnyView {
    if items.is_empty() {
        return ().into_any();
    }
    let face = view! { {icon(Icon::More)} <span class="sr-only">{label.to_owned()}</span> };
    button_menu(label, "icon-button", face.into_any(), items)
}

/// A menu whose button shows `face`.
pub(crate) fn button_menu(
    label: &str,
    class: &str,
    face: AnyView,
    items: Vec<MenuItem>,
) -> AnyView {
    view! {
        <details class="menu-anchor" aria-label=label.to_owned()>
            <summary class=class.to_owned()>{face}</summary>
            <div class="menu">{items.into_iter().map(MenuItem::render).collect_view()}</div>
        </details>
    }
    .into_any()
}
