//! A result beside the same query's result from another window or an earlier run.

use super::figures::{load_in_browser, render_figure, render_whole_table};
use crate::api::results::{RunBaseline, read_comparison};
use crate::ui::chip::id_chip;
use crate::ui::dialog::{Dialog, DialogForm};
use crate::ui::error::ErrorPanel;
use crate::ui::field::{RadioGroup, TextField, hidden, options};
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use crate::ui::tabs::{TabPanel, Tabs};
use ledger::id::{EvidenceId, Slug};
use ledger::model::state::State;
use leptos::prelude::*;
use service_types::results::ComparisonView;

const PERIODS: [(&str, &str); 4] = [
    ("previous", "Previous period"),
    ("day", "Day before"),
    ("week", "Week before"),
    ("custom", "Custom"),
];

pub(super) fn build_dialog(state: &State, id: EvidenceId) -> Option<Dialog> {
    let is_instant = state.find_run(id)?.query.ask.is_instant();
    // An instant has no previous period.
    let options = options(PERIODS.get(usize::from(is_instant)..)?);
    let (value, action) = (options.first()?.0.clone(), Submission::to::<RunBaseline>());
    let form = view! {
        <DialogForm action name=format!("compare-{id}") submit="Compare">
            {hidden("evidence", id)}
            <RadioGroup name="period" label="Compare with" options value/>
            <div class="custom-period">
                <TextField name="from" label="From (UTC)" placeholder="e.g. 2026-09-10 13:00"/>
            </div>
        </DialogForm>
    };
    Some(Dialog::new("Compare time ranges", form))
}

#[component]
pub(super) fn Comparison(id: EvidenceId, baseline: EvidenceId, is_ready: bool) -> impl IntoView {
    let slug = expect_context::<Slug>();
    let loaded =
        is_ready.then(|| load_in_browser(move || read_comparison(slug.clone(), id, baseline)));
    let content = move || match loaded.and_then(|loaded| loaded.get()) {
        None => view! { <p class="meta">"Loading…"</p> }.into_any(),
        Some(Err(error)) => view! { <ErrorPanel error what="load the comparison"/> }.into_any(),
        Some(Ok(comparison)) => render_comparison(comparison),
    };
    view! {
        <div class="result comparison" role="group" aria-label="Comparison">
            <h3 class="headline">"Compared with " {id_chip(baseline)}</h3>
            {content}
        </div>
    }
}

fn render_comparison(comparison: ComparisonView) -> AnyView {
    let ComparisonView { summary, warnings, figures, table, footnote } = comparison;
    let warnings: Vec<_> = warnings.into_iter().map(|text| notice(Tone::Warning, text)).collect();
    let charts = move || {
        let figures: Vec<_> = figures.iter().map(render_figure).collect();
        view! { <div class="result-figures">{figures}</div> }.into_any()
    };
    let panels = vec![
        TabPanel::new("overlay", "Overlay", charts),
        TabPanel::new("differences", "Differences", move || render_whole_table(&table)),
    ];
    view! {
        <p role="status">{summary}</p>
        {warnings}
        <Tabs label="Comparison view" param="comparison" class="segmented" panels/>
        <p class="meta">{footnote}</p>
    }
    .into_any()
}
