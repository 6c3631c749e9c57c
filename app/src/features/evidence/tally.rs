//! **Compare with episodes**: its button, and the comparison, which the server draws.

use super::figures::load_in_browser;
use super::views::ViewProps;
use crate::api::tally::{CompareWithEpisodes, draw_tally};
use crate::live::live_view;
use crate::ui::error::ErrorPanel;
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::icon::{Icon, icon};
use crate::ui::item::context::scope_form_name;
use crate::ui::menu::MenuItem;
use crate::ui::reactive::{Show, effect};
use crate::ui::result_table::render_table;
use crate::ui::submission::Submission;
use ledger::id::{EvidenceId, Slug};
use leptos::prelude::*;
use server_fn::ServerFn;
use service_types::records::ResultContent;

const LABEL: &str = "Compare with episodes";

pub(super) fn build_menu_item(id: EvidenceId) -> MenuItem {
    MenuItem::command(LABEL, CompareWithEpisodes::url(), &[("evidence", &id.to_string())])
}

/// Brings the menu's item to the front once the fault has recurred.
pub(super) fn render_button(id: EvidenceId, is_offered: Signal<bool>) -> AnyView {
    let recurs = live_view(false, |live| Some(live.state.list_lanes().list_episodes().len() > 1));
    // Set by an effect, so that the browser starts with what the server rendered.
    let is_shown = RwSignal::new(false);
    effect(move |_| is_shown.set(recurs.get() && is_offered.get()));
    let action = Submission::to::<CompareWithEpisodes>();
    view! {
        <Show when=move || is_shown.get()>
            <CommandForm action name=scope_form_name("episodes", id.into()) answers_here=true>
                {hidden("evidence", id)}
                <button class="button">{icon(Icon::Checks)} {LABEL}</button>
            </CommandForm>
        </Show>
    }
    .into_any()
}

/// Without scripts, and until the drawing has loaded, it is the stored table.
pub(super) fn render_tally(ViewProps { record, result, cite }: ViewProps<'_>) -> Option<AnyView> {
    let ResultContent::Table { table, total, .. } = result?.holds.clone() else { return None };
    let (slug, id, is_editable) = (expect_context::<Slug>(), record.id, cite.is_some());
    let drawn = load_in_browser(move || draw_tally(slug.clone(), id, is_editable));
    let action = Submission::to::<CompareWithEpisodes>();
    let name = scope_form_name("levels", id.into());
    let content = move || match drawn.get() {
        None => render_table(&table, total),
        Some(Err(error)) => view! { <ErrorPanel error what="load the comparison"/> }.into_any(),
        Some(Ok(markup)) => view! {
            <CommandForm action name=name.clone() answers_here=true>
                {hidden("evidence", id)}
                <div class="tally" inner_html=markup></div>
            </CommandForm>
        }
        .into_any(),
    };
    Some(content.into_any())
}
