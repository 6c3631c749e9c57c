//! Parts of the page that unfold. Their controls are links, so that they work without JavaScript.

use crate::ui::icon::{Icon, icon};
use crate::ui::query_string::{find_param, with_param};
use crate::ui::reactive::Show;
use leptos::ev::MouseEvent;
use leptos::prelude::*;
use leptos_router::hooks::use_location;

/// A display option that a parameter of the address can set.
#[derive(Clone, Copy)]
pub(super) struct Toggle {
    param: &'static str,
    choice: RwSignal<Option<bool>>,
    /// What applies until the viewer chooses.
    default: Signal<bool>,
}

impl Toggle {
    pub fn new(param: &'static str) -> Self {
        Self::with_default(param, Signal::stored(false))
    }

    pub fn with_default(param: &'static str, default: Signal<bool>) -> Self {
        let value = find_param(&use_location().search.read_untracked(), param);
        Self { param, choice: RwSignal::new(value.map(|value| value == "true")), default }
    }

    pub fn is_on(self) -> bool {
        self.choice.get().unwrap_or_else(|| self.default.get())
    }

    /// A link that reverses the option.
    pub fn render_switch(self, class: &'static str, content: AnyView) -> AnyView {
        let search = use_location().search;
        let url = move || with_param(&search.read(), self.param, &(!self.is_on()).to_string());
        let switch = move |event: MouseEvent| {
            event.prevent_default();
            self.choice.set(Some(!untrack(|| self.is_on())));
        };
        let expanded = move || self.is_on().to_string();
        view! { <a class=class href=url aria-expanded=expanded on:click=switch>{content}</a> }
            .into_any()
    }

    /// A line of the card with `content` beneath it. There is none while `summary` is empty.
    pub fn render_fold(
        self,
        title: &'static str,
        summary: Signal<String>,
        content: ViewFn,
    ) -> AnyView {
        let content = StoredValue::new(content);
        let face = move || {
            view! { {icon(Icon::Right)} <b>{title}</b> " " <span class="grow">{summary}</span> }
                .into_any()
        };
        view! {
            <Show when=move || !summary.read().is_empty()>
                <h2>{self.render_switch("lead-fold", face())}</h2>
                <Show when=move || self.is_on()>{content.get_value().run()}</Show>
            </Show>
        }
        .into_any()
    }
}
