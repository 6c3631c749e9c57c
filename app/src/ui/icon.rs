//! Decorative icons, drawn by `style/icons.css`.

use leptos::prelude::*;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Icon {
    Agent,
    Ask,
    Bars,
    Bell,
    Bolt,
    Change,
    Check,
    Checks,
    Clip,
    Clock,
    Close,
    #[cfg(feature = "ssr")]
    Code,
    Columns,
    Copy,
    Diff,
    Doc,
    Dot,
    Down,
    Download,
    Edit,
    Equal,
    Expand,
    Flag,
    Flask,
    Groups,
    Hash,
    Left,
    #[cfg(feature = "ssr")]
    Lines,
    Lock,
    Menu,
    #[cfg(feature = "ssr")]
    Metric,
    Minus,
    More,
    No,
    None,
    Ok,
    Overview,
    Path,
    People,
    Person,
    Pin,
    Play,
    Plus,
    Right,
    Ring,
    Search,
    Shield,
    Stop,
    Target,
    Threads,
    Toggle,
    Undo,
    Up,
    Upload,
    Wall,
    Warn,
}

impl Icon {
    pub(crate) fn class(self) -> String {
        format!("icon i-{self:?}").to_ascii_lowercase()
    }
}

pub(crate) fn icon(icon: Icon) -> AnyView {
    view! { <span class=icon.class()></span> }.into_any()
}
