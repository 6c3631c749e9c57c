//! Offers the deploys that a scan found inside the incident for the timeline.

use crate::api::detected_changes::{DetectedChange, DetectedChanges, list_detected_changes};
use crate::api::timeline::SaveEntry;
use crate::live::live_view;
use crate::ui::field::hidden;
use crate::ui::form::{CommandForm, name_form};
use crate::ui::page::PageContext;
use crate::ui::reactive::{For, Show, effect, spawn_local};
use crate::ui::submission::Submission;
use evidence::time::Micros;
use ledger::model::event::EntryType;
use ledger::model::state::{Progress, State};
use leptos::prelude::*;

/// A card with a button for each change. Empty if there is none, or if the viewer cannot write.
pub(crate) fn render_detected_changes(context: PageContext) -> AnyView {
    let offer = RwSignal::new(DetectedChanges::default());
    let inputs = live_view(Inputs::default(), |incident| Some(Inputs::of(&incident.state)));
    effect(move |_| {
        inputs.track();
        if !context.can_write() {
            offer.set(DetectedChanges::default());
            return;
        }
        let request = list_detected_changes(context.slug());
        spawn_local(async move {
            // What changed reports why a scan cannot be read. This offer then stays as it was.
            if let Ok(found) = request.await {
                offer.try_set(found);
            }
        });
    });
    view! {
        <Show when=move || !offer.read().changes.is_empty()>
            <section class="card" aria-label="Detected, but not on the timeline">
                <header class="card-header"><h2>"Detected, but not on the timeline"</h2></header>
                <ul>
                    <For
                        each=move || offer.get().changes
                        key=|change| (change.key.clone(), change.evidence)
                        children=|change| render_change(&change)
                    />
                </ul>
                {move || render_omitted(context, offer.read().omitted)}
            </section>
        </Show>
    }
    .into_any()
}

/// A value that changes whenever the list of offered changes may be out of date.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct Inputs {
    finished_analysis_queries: usize,
    entries: usize,
    completed_actions: usize,
    retractions: usize,
}

impl Inputs {
    fn of(state: &State) -> Self {
        let finished = state.evidence.values().filter(|record| {
            record.run().is_some_and(|run| run.progress != Progress::Pending)
                && state.find_analysis_run(record.id).is_some()
        });
        Self {
            finished_analysis_queries: finished.count(),
            entries: state.moments.len(),
            completed_actions: state
                .actions
                .values()
                .filter(|action| action.done.is_some())
                .count(),
            retractions: state.retractions.len(),
        }
    }
}

fn render_omitted(context: PageContext, omitted: usize) -> Option<AnyView> {
    if omitted == 0 {
        return None;
    }
    let text = format!("{omitted} more in What changed");
    let link = view! { <a class="link" href=context.path("changes")>{text}</a> };
    Some(view! { <footer class="card-footer">{link}</footer> }.into_any())
}

fn render_change(change: &DetectedChange) -> AnyView {
    let label = format!("Add to timeline: {}", change.title);
    let button = view! { <button class="button" aria-label=label>"Add"</button> };
    view! {
        <li class="row multiline">
            <div class="grow">
                <p>{change.title.clone()}</p> <p class="meta">{change.occurred.short()}</p>
            </div>
            {render_entry_form(change, EntryType::Change, button.into_any())}
        </li>
    }
    .into_any()
}

/// Adds the change to the timeline when `button` is pressed.
pub(crate) fn render_entry_form(
    change: &DetectedChange,
    entry_type: EntryType,
    button: AnyView,
) -> AnyView {
    let fields = vec![
        hidden("text", &change.text),
        hidden("at", change.occurred.at.rfc3339()),
        hidden("until", change.occurred.until.map(Micros::rfc3339).unwrap_or_default()),
        hidden("precision", change.occurred.precision.as_str()),
        hidden("entry_type", entry_type.as_str()),
        hidden("stream", &change.stream),
        hidden("evidence", &change.citation),
    ];
    let action = Submission::to::<SaveEntry>();
    let name = name_form("add", &change.key);
    view! { <CommandForm action name>{fields} {button}</CommandForm> }.into_any()
}
