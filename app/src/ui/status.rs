//! Badges, notices and empty states. Colour is always paired with an icon or a label.

use super::icon::{Icon, icon};
use leptos::prelude::*;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Tone {
    Danger,
    Warning,
    Success,
    Unknown,
    Info,
    Neutral,
}

impl Tone {
    pub(crate) fn class(self) -> &'static str {
        match self {
            Self::Danger => "danger",
            Self::Warning => "warning",
            Self::Success => "success",
            Self::Unknown => "unknown",
            Self::Info => "info",
            Self::Neutral => "neutral",
        }
    }

    /// The icon of a notice.
    pub(crate) fn icon(self) -> Icon {
        match self {
            Self::Danger => Icon::Stop,
            Self::Warning => Icon::Warn,
            Self::Success => Icon::Ok,
            Self::Unknown => Icon::Ask,
            Self::Info | Self::Neutral => Icon::Flag,
        }
    }
}

/// A label on a tinted background.
pub(crate) fn badge(tone: Tone, symbol: Icon, text: &str) -> AnyView {
    label("badge", tone, symbol, text)
}

/// A label without a background.
pub(crate) fn status(tone: Tone, symbol: Icon, text: &str) -> AnyView {
    label("status", tone, symbol, text)
}

pub(super) fn label(class: &str, tone: Tone, symbol: Icon, text: &str) -> AnyView {
    let class = format!("{class} {}", tone.class());
    view! { <span class=class>{icon(symbol)} {text.to_owned()}</span> }.into_any()
}

pub(crate) fn notice(tone: Tone, content: impl IntoView) -> AnyView {
    fn render(tone: Tone, content: AnyView) -> AnyView {
        let class = format!("notice {}", tone.class());
        view! { <div class=class>{icon(tone.icon())} <p>{content}</p></div> }.into_any()
    }
    render(tone, content.into_any())
}

pub(crate) fn empty_state(
    symbol: Icon,
    title: &str,
    text: &str,
    action: Option<AnyView>,
) -> AnyView {
    view! {
        <div class="empty">
            {icon(symbol)} <b>{title.to_owned()}</b> <p>{text.to_owned()}</p> {action}
        </div>
    }
    .into_any()
}
