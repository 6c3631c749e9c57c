//! Released paths of the `actions` module.

use crate::api::actions::moved;
use crate::features::actions::effect::render_effect;
use crate::features::actions::summary::ActionButtons;
use crate::ui::chip::Chip;
use crate::ui::dialog::dialog_button;
use crate::ui::reactive::Show;
use crate::ui::stream_context::StreamContext;
use evidence::time::Window;
use futures::future::join_all;
use ledger::id::{ActionId, EvidenceId, Slug, StreamKey};
use ledger::rules::effect_title;
use ledger::view::action::{ActionPage, ActionRow, EffectRow};
use ledger::view::chip::Chips;
use leptos::prelude::*;
use std::collections::BTreeMap;

pub mod panels {
    pub mod actions {
        pub use crate::compat::actions::{Actions, ActionsProps};
        pub use crate::features::actions::item::action_page;
    }
    pub mod effect {
        pub use crate::compat::actions::{MoveMap, Moves, effect_view, read_moves};
        pub use crate::features::actions::related::{
            add_metric_button as another_view, render_contradictions as contradictions_view,
            render_related as beside_view,
        };
    }
}

#[component]
pub fn Actions(
    rows: Memo<Vec<ActionRow>>,
    chips: Signal<Chips>,
    writes: Signal<bool>,
    decides: Memo<bool>,
    streams: Memo<Vec<(StreamKey, String)>>,
    watch: Memo<Option<(StreamKey, String)>>,
) -> impl IntoView {
    let _ = (decides, streams, watch);
    let render = move |row: ActionRow| {
        let title = effect_title(&row.text.0, &row.did);
        view! { <li class="row"><Chip id=row.id chips/> {title}</li> }
    };
    view! {
        <ul>{move || rows.get().into_iter().map(render).collect_view()}</ul>
        <Show when=move || writes.get()><ActionButtons/></Show>
    }
}

pub fn effect_view(
    row: EffectRow,
    (action, title): (ActionId, String),
    desk: StreamContext,
    writes: bool,
) -> impl IntoView {
    let measure = writes.then(|| {
        dialog_button(
            "Measure effect",
            "button",
            "measure-action",
            &[("item", &action.to_string())],
        )
    });
    (render_effect(&row, action, title, desk.chips), measure)
}

#[derive(Clone, Copy)]
pub struct Moves(pub StoredValue<MoveMap>);

/// The windows and the change summary of each result.
pub type MoveMap = BTreeMap<EvidenceId, ((Window, Window), String)>;

pub async fn read_moves(slug: &Slug, page: &ActionPage) -> MoveMap {
    let Some(windows) = page.windows else { return MoveMap::new() };
    let read = |id| async move {
        Some((id, (windows, moved(slug.clone(), id, windows.0, windows.1).await.ok()?)))
    };
    join_all(page.beside.iter().map(|line| read(line.id))).await.into_iter().flatten().collect()
}
