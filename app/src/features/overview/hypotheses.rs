//! The hypotheses, each with its state and how it fared in its tests.

use super::title::render_title;
use crate::ui::appearance;
use crate::ui::cautions::render_retraction_flag;
use crate::ui::dialog::dialog_button;
use crate::ui::icon::icon;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::reactive::Show;
use ledger::id::HypothesisId;
use leptos::prelude::*;
use views::hypothesis_board::{HypothesisStatus, HypothesisSummary};
use views::hypothesis_standing::Standing;
use views::overview::{HypothesisDetails, Overview};

#[derive(Clone, PartialEq)]
struct Row {
    summary: HypothesisSummary,
    details: HypothesisDetails,
}

/// The open hypotheses come first. Those beyond `max_rows` are counted in a fold.
pub(crate) fn render_hypotheses(
    page: PageContext,
    overview: Memo<Overview>,
    details: Memo<Vec<(HypothesisId, HypothesisDetails)>>,
    max_rows: usize,
) -> AnyView {
    let rows = Memo::new(move |_| {
        let details = details.read();
        let join = |summary: &HypothesisSummary| {
            let found = details.iter().find(|(id, _)| *id == summary.id);
            let details = found.map(|(_, details)| details.clone()).unwrap_or_default();
            Row { summary: summary.clone(), details }
        };
        let (ruled_out, open): (Vec<_>, Vec<_>) =
            overview.read().hypotheses.iter().map(join).partition(Row::is_ruled_out);
        [open, ruled_out].concat()
    });
    // The header changes with every event, which must not close a fold.
    let can_write = Memo::new(move |_| page.can_write());
    let add = move || {
        can_write
            .get()
            .then(|| dialog_button("Add hypothesis", "button quiet push", "new-hypothesis", &[]))
    };
    view! {
        <Show when=move || !rows.read().is_empty()>
            <section class="card overview-hypotheses" aria-label="Hypotheses">
                <header class="card-header">{render_title(page, "Hypotheses", "hypotheses")} {add}</header>
                {move || render_rows(page, rows.get(), max_rows, can_write.get())}
            </section>
        </Show>
    }
    .into_any()
}

impl Row {
    fn is_ruled_out(&self) -> bool {
        self.details.standing == Standing::RuledOut
    }
}

fn render_rows(page: PageContext, mut shown: Vec<Row>, max_rows: usize, can_mark: bool) -> AnyView {
    let folded = shown.split_off(shown.len().min(max_rows));
    let ruled_out = folded.iter().filter(|row| row.is_ruled_out()).count();
    let counts = [(folded.len() - ruled_out, "open"), (ruled_out, "ruled out")];
    let counted = counts.iter().filter(|(count, _)| *count > 0);
    let label = counted.map(|(count, word)| format!("{count} more {word}")).collect::<Vec<_>>();
    let list =
        |rows: Vec<Row>| rows.into_iter().map(|row| render_row(page, row, can_mark)).collect_view();
    let fold = (!folded.is_empty())
        .then(|| view! { <details><summary>{label.join(", ")}</summary> <ul>{list(folded)}</ul></details> });
    view! { <ul>{list(shown)}</ul> {fold} }.into_any()
}

fn render_row(page: PageContext, row: Row, can_mark: bool) -> AnyView {
    let is_ruled_out = row.is_ruled_out();
    let Row { summary, details } = row;
    let (id, state) = (summary.id.to_string(), summary.status);
    let (tone, symbol) = appearance::of_standing(details.standing);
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
        <li class=format!("row {}", tone.class()) class:is-best=state.is_best() class:is-struck=is_ruled_out>
            {icon(symbol)}
            <div class="grow">
                <p>
                    <a class="title-link" href=url data-item=item>
                        <span>{title}</span> " " <span class="chip">{id}</span>
                    </a>
                    " " {flag}
                </p>
                {statement.map(|text| view! { <p class="statement">{text}</p> })}
                <p class="meta"><b>{details.standing.label()}</b> " " {details.tests} " " {mark}</p>
            </div>
        </li>
    }
    .into_any()
}
