//! Dialogs, addressed by URL: `?dialog=retract&item=F-9`.
//!
//! A dialog belongs to the page and not to the row that opened it, so a live update cannot discard
//! what the user is typing.

use super::form::{CommandForm, FormResponse};
use super::icon::{Icon, icon};
use super::page::PageContext;
use super::reactive::effect;
use super::submission::Submission;
use ledger::id::AnyId;
use ledger::model::actor::Names;
use ledger::model::state::State;
use leptos::html;
use leptos::prelude::*;
use leptos_router::location::Url;
use leptos_router::params::ParamsMap;
use serde::de::DeserializeOwned;
use std::str::FromStr;

/// The open dialog and the open drawer, as query strings.
#[derive(Clone, Copy, Default)]
pub(crate) struct Overlays {
    pub(crate) dialog: RwSignal<Option<String>>,
    pub(crate) drawer: RwSignal<Option<String>>,
}

impl Overlays {
    pub(crate) fn current() -> Self {
        use_context().unwrap_or_default()
    }

    /// Opens the dialog at a [`dialog_url`].
    pub(crate) fn open(self, url: &str) {
        self.dialog.set(Some(url.to_owned()));
    }

    /// `line` is a cited line or range of lines, or empty.
    pub(crate) fn open_item(self, id: AnyId, line: &str) {
        self.drawer.set(Some(dialog_url("item", &[("item", &id.to_string()), ("line", line)])));
    }

    pub(crate) fn close(self) {
        self.dialog.set(None);
        self.drawer.set(None);
    }
}

/// The requested dialog, with the incident as it is when the dialog opens.
pub(crate) struct DialogRequest<'a> {
    pub(crate) name: &'a str,
    pub(crate) params: &'a ParamsMap,
    pub(crate) page: PageContext,
    pub(crate) state: &'a State,
    pub(crate) names: &'a Names,
}

impl DialogRequest<'_> {
    pub(crate) fn param(&self, name: &str) -> Option<&str> {
        self.params.get_str(name)
    }

    pub(crate) fn parse<T: FromStr>(&self, name: &str) -> Option<T> {
        self.param(name)?.parse().ok()
    }
}

pub(crate) struct Dialog {
    pub(crate) title: String,
    pub(crate) class: &'static str,
    pub(crate) content: AnyView,
}

impl Dialog {
    pub(crate) fn new(title: impl Into<String>, content: impl IntoView) -> Self {
        Self { title: title.into(), class: "dialog", content: content.into_any() }
    }

    pub(crate) fn wide(self) -> Self {
        Self { class: "dialog wide", ..self }
    }
}

pub(crate) fn dialog_url(name: &str, params: &[(&str, &str)]) -> String {
    params.iter().fold(format!("?dialog={name}"), |url, (key, value)| {
        // The server and the browser differ in whether they escape hyphens.
        format!("{url}&{key}={}", Url::escape(value).replace("%2D", "-"))
    })
}

pub(crate) fn dialog_button(
    text: &str,
    class: &str,
    name: &str,
    params: &[(&str, &str)],
) -> AnyView {
    view! { <a class=class.to_owned() href=dialog_url(name, params)>{text.to_owned()}</a> }
        .into_any()
}

pub(crate) fn dialog_icon_button(
    symbol: Icon,
    label: &str,
    name: &str,
    params: &[(&str, &str)],
) -> AnyView {
    let href = dialog_url(name, params);
    view! {
        <a class="icon-button" href=href aria-label=label.to_owned() title=label.to_owned()>
            {icon(symbol)}
        </a>
    }
    .into_any()
}

/// A modal dialog, open for as long as it is rendered.
#[component]
pub(crate) fn Modal(
    #[prop(into)] title: String,
    #[prop(into)] on_close: Callback<()>,
    #[prop(default = "dialog")] class: &'static str,
    children: Children,
) -> impl IntoView {
    let element = NodeRef::<html::Dialog>::new();
    effect(move |_| {
        if let Some(element) = element.get() {
            super::dom::show_modal(&element);
        }
    });
    let label = title.clone();
    view! {
        <dialog
            class=class
            aria-label=label
            open=cfg!(feature = "ssr")
            node_ref=element
            on:close=move |_| on_close.try_run(()).unwrap_or_default()
        >
            <form class="card-header" method="dialog">
                <h2 class="grow">{title}</h2>
                <button class="icon-button" aria-label="Close">{icon(Icon::Close)}</button>
            </form>
            {children()}
        </dialog>
    }
}

/// The body and footer of a dialog that runs one command. Success closes the dialog.
#[component]
pub(crate) fn DialogForm<Out>(
    action: Submission<Out>,
    /// Unique among the page's forms.
    #[prop(into)]
    name: String,
    /// The text of the submit button.
    #[prop(into)]
    submit: String,
    #[prop(optional)] danger: bool,
    children: Children,
) -> impl IntoView
where
    Out: FormResponse + DeserializeOwned + Clone + Send + Sync + 'static,
{
    view! {
        <CommandForm action name class="dialog-form">
            <div class="card-body stack">{children()}</div>
            {dialog_footer(&submit, danger)}
        </CommandForm>
    }
}

pub(crate) fn dialog_footer(submit: &str, danger: bool) -> AnyView {
    let class = if danger { "button primary danger" } else { "button primary" };
    view! {
        <div class="card-footer">
            <span class="grow"></span>
            <button type="button" class="button needs-script" data-close="">"Cancel"</button>
            <button type="submit" class=class>{submit.to_owned()}</button>
        </div>
    }
    .into_any()
}
