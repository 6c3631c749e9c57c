//! Says in the header of a drill that its cluster is simulated.

use super::navigation::use_navigation;
use crate::ui::icon::{Icon, icon};
use ledger::model::state::State;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum DrillStatus {
    Current,
    Replaced,
}

impl DrillStatus {
    /// `None` unless the incident is a drill.
    pub(super) fn find(state: &State) -> Option<Self> {
        let is_current = state.find_current_drill().is_some();
        state.is_drill().then_some(if is_current { Self::Current } else { Self::Replaced })
    }
}

pub(super) fn render_drill_notice() -> AnyView {
    let navigation = use_navigation();
    let status = Memo::new(move |_| navigation.read().drill);
    let render = move || {
        let text = match status.get()? {
            DrillStatus::Current => {
                "The cluster is simulated, and reacts when you mark a proposed action as done. \
                 Inquest never acts on a real cluster."
            }
            DrillStatus::Replaced => {
                "Its simulated cluster now plays a later drill, so this one takes no more queries."
            }
        };
        Some(view! {
            <details class="menu-anchor drill-notice">
                <summary class="badge info">"Drill" {icon(Icon::Down)}</summary>
                <p class="menu"><b>"This is a drill. "</b> {text}</p>
            </details>
        })
    };
    render.into_any()
}
