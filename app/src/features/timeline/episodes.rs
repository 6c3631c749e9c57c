//! The card that counts each rule's episodes, and offers to set some aside.

use crate::format::count;
use crate::live::live_view;
use crate::ui::dialog::dialog_button;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::reactive::Show;
use ledger::rules::episodes::Lane;
use leptos::prelude::*;

#[derive(Clone, PartialEq)]
struct RuleRow {
    name: String,
    counts: String,
}

impl RuleRow {
    fn new(lane: &Lane) -> Self {
        let mut counts = vec![count(lane.episodes.len(), "episode", "episodes")];
        for (others, word) in [(&lane.earlier, "earlier"), (&lane.unrelated, "unrelated")] {
            counts.extend((!others.is_empty()).then(|| format!("{} {word}", others.len())));
        }
        let counts = if lane.is_set_aside { "Unrelated".to_owned() } else { counts.join(", ") };
        Self { name: lane.name.clone(), counts }
    }

    fn render(self) -> AnyView {
        view! {
            <li class="row">
                <div class="grow"><p>{self.name}</p> <p class="meta">{self.counts}</p></div>
            </li>
        }
        .into_any()
    }
}

/// Empty unless the incident has an alert or a level.
pub(super) fn render_episodes(page: PageContext) -> AnyView {
    let rules = live_view(Vec::new(), |incident| {
        Some(incident.state.list_lanes().rules.iter().map(RuleRow::new).collect::<Vec<_>>())
    });
    view! {
        <Show when=move || !rules.read().is_empty()>
            <section class="card timeline-episodes" aria-label="Episodes">
                <header class="card-header">
                    <h2 class="grow">"Episodes"</h2>
                    <Show when=move || page.can_write()>
                        {dialog_button("Edit episodes", "link", "set-aside", &[])}
                    </Show>
                </header>
                <ul>{move || rules.get().into_iter().map(RuleRow::render).collect_view()}</ul>
            </section>
        </Show>
    }
    .into_any()
}
