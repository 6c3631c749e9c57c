//! The hypotheses, each with its state and how it fared in its tests.

use super::title::render_title;
use crate::ui::appearance;
use crate::ui::cautions::render_retraction_flag;
use crate::ui::dialog::dialog_button;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::reactive::Show;
use crate::ui::status::status;
use ledger::id::HypothesisId;
use leptos::prelude::*;
use views::hypothesis_board::{HypothesisStatus, HypothesisSummary};
use views::hypothesis_standing::Standing;
use views::overview::{HypothesisDetails, Overview};

/// More rows would not fit a laptop's screen beneath the timeline.
const MAX_CANDIDATES: usize = 4;

#[derive(Clone, PartialEq)]
struct Row {
    summary: HypothesisSummary,
    details: HypothesisDetails,
}

pub(super) fn render_hypotheses(
    page: PageContext,
    overview: Memo<Overview>,
    details: Memo<Vec<(HypothesisId, HypothesisDetails)>>,
) -> AnyView {
    let rows = Memo::new(move |_| {
        let details = details.read();
        let join = |summary: &HypothesisSummary| {
            let found = details.iter().find(|(id, _)| *id == summary.id);
            let details = found.map(|(_, details)| details.clone()).unwrap_or_default();
            Row { summary: summary.clone(), details }
        };
        overview.read().hypotheses.iter().map(join).collect::<Vec<_>>()
    });
    // The header changes with every event, which must not close a fold.
    let can_mark = Memo::new(move |_| page.can_write());
    view! {
        <Show when=move || !rows.read().is_empty()>
            <section class="card overview-hypotheses" aria-label="Hypotheses">
                <header class="card-header">{render_title(page, "Hypotheses", "hypotheses")}</header>
                {move || render_groups(page, rows.get(), can_mark.get())}
            </section>
        </Show>
    }
    .into_any()
}

/// The first candidates are shown, and the other hypotheses are counted in folds.
fn render_groups(page: PageContext, rows: Vec<Row>, can_mark: bool) -> AnyView {
    let (mut shown, mut further, mut eliminated) = (Vec::new(), Vec::new(), Vec::new());
    for row in rows {
        let status = row.summary.status;
        let group = if row.details.standing == Standing::RuledOut {
            &mut eliminated
        } else if status.is_best() || shown.len() < MAX_CANDIDATES {
            &mut shown
        } else {
            &mut further
        };
        group.push(render_row(page, row, can_mark));
    }
    let is_open = shown.is_empty();
    let fold = |rows: Vec<AnyView>, one: &str, several: &str| {
        let label = match rows.len() {
            0 => return None,
            1 => one.to_owned(),
            count => format!("{count} {several}"),
        };
        let rows = rows.into_iter().collect_view();
        Some(view! { <details open=is_open><summary>{label}</summary> <ul>{rows}</ul></details> })
    };
    view! {
        <ul>{shown.into_iter().collect_view()}</ul>
        {fold(further, "1 more is open.", "more are open.")}
        {fold(eliminated, "1 was ruled out.", "were ruled out.")}
    }
    .into_any()
}

fn render_row(page: PageContext, Row { summary, details }: Row, can_mark: bool) -> AnyView {
    let (id, state) = (summary.id.to_string(), summary.status);
    let (tone, symbol) = appearance::of_standing(details.standing);
    let label = status(tone, symbol, details.standing.label());
    let mark = (can_mark && state == HypothesisStatus::Leading)
        .then(|| dialog_button("Mark as root cause", "link", "root-cause", &[("item", &id)]));
    let flag = (!state.is_eliminated()).then(|| render_retraction_flag(summary.id));
    let (mut title, mut statement) = (summary.title, details.statement);
    // A title that is only the start of the statement gives way to it.
    if !statement.is_empty() && statement.starts_with(title.trim_end_matches(['…', '.'])) {
        title = std::mem::take(&mut statement);
    }
    let statement = Some(statement).filter(|text| !text.is_empty());
    let (url, item) = (page.path(&id), id.clone());
    view! {
        <li class="row" class:is-best=state.is_best()>
            {label}
            <p>
                <a class="title-link" href=url data-item=item>
                    {title} " " <span class="chip">{id}</span>
                </a>
                " " {flag}
            </p>
            <p class="meta">{details.tests} " " {mark}</p>
            {statement.map(|text| view! { <p class="statement">{text}</p> })}
        </li>
    }
    .into_any()
}
