//! Status labels, and the compact list on the overview.

use crate::ui::appearance;
use crate::ui::cautions::render_retraction_flag;
use crate::ui::chip::id_chip;
use crate::ui::icon::Icon;
use crate::ui::page::PageContext;
use crate::ui::status::{Tone, badge, empty_state, status};
use ledger::id::HypothesisId;
use ledger::view::hypothesis_board::{HypothesisStatus, HypothesisSummary};
use leptos::prelude::*;

const MAX_ROWS: usize = 5;
const MAX_OTHER_TITLE_CHARS: usize = 50;
/// Newcomers need to see what is ruled out, however many candidates remain.
const RESERVED_FOR_ELIMINATED: usize = 2;

pub(crate) fn render_summaries(
    rows: Vec<HypothesisSummary>,
    remarks: &[(HypothesisId, String)],
) -> AnyView {
    let page = use_context::<PageContext>();
    let rows = select_rows(rows).into_iter().map(|row| {
        let remark = remarks.iter().find(|(id, _)| *id == row.id).map(|(_, text)| text.clone());
        render_row(page, row, remark)
    });
    view! { <ul>{rows.collect_view()}</ul> }.into_any()
}

pub(super) fn no_hypotheses() -> AnyView {
    empty_state(Icon::Flask, "No hypotheses yet", "Name a possible cause and how to test it.", None)
}

fn select_rows(rows: Vec<HypothesisSummary>) -> Vec<HypothesisSummary> {
    let (eliminated, mut selected): (Vec<_>, Vec<_>) =
        rows.into_iter().partition(|row| row.status >= HypothesisStatus::TriggerOnly);
    let reserved = eliminated.iter().filter(|row| row.status.is_eliminated()).count();
    selected.truncate(MAX_ROWS - reserved.min(RESERVED_FOR_ELIMINATED));
    selected.into_iter().chain(eliminated).take(MAX_ROWS).collect()
}

fn render_row(
    page: Option<PageContext>,
    row: HypothesisSummary,
    remark: Option<String>,
) -> AnyView {
    if !row.status.is_best() {
        let title = if row.status.is_eliminated() { cut_title(&row.title) } else { row.title };
        let label = match remark.filter(|_| row.status != HypothesisStatus::Contradicted) {
            Some(role) => status(Tone::Neutral, Icon::Ring, &role),
            None => status_label(row.status),
        };
        let flag = (!row.status.is_eliminated()).then(|| render_retraction_flag(row.id));
        return view! {
            <li class="row compact">
                {id_chip(row.id)} <div class="grow">{title} " " {flag}</div> {label}
            </li>
        }
        .into_any();
    }
    let steps = page.map(|page| page.path(&format!("steps/{}", row.id)));
    view! {
        <li class="row multiline">
            {id_chip(row.id)}
            <div class="grow stack tight">
                <b class="prose">{row.title}</b>
                <div class="cluster">
                    {status_badge(row.status)} {render_retraction_flag(row.id)}
                    <span class="meta">{remark}</span>
                    <a class="link" href=steps>"How it happened"</a>
                </div>
            </div>
        </li>
    }
    .into_any()
}

/// Ends at a word. [`ledger::text::one_line`] would add the Markdown parser to the overview.
fn cut_title(title: &str) -> String {
    let Some((end, _)) = title.char_indices().nth(MAX_OTHER_TITLE_CHARS) else {
        return title.to_owned();
    };
    let (start, _) = title.split_at(end);
    format!("{}…", start.rsplit_once(' ').map_or(start, |(words, _)| words))
}

pub(crate) fn status_label(value: HypothesisStatus) -> AnyView {
    let (tone, symbol) = appearance::of_hypothesis(value);
    status(tone, symbol, value.label())
}

pub(crate) fn status_badge(value: HypothesisStatus) -> AnyView {
    let (tone, symbol) = appearance::of_hypothesis(value);
    badge(tone, symbol, value.label())
}

#[cfg(test)]
mod tests {
    use super::*;
    use HypothesisStatus::{Active, Hunch, RuledOut};

    #[test]
    fn many_candidates_do_not_hide_a_ruled_out_hypothesis() {
        let rows = [Active, Active, Active, Active, Active, RuledOut, Hunch].map(|status| {
            HypothesisSummary {
                id: HypothesisId(1),
                title: String::new(),
                status,
                passed: 0,
                tests: 1,
            }
        });
        let shown: Vec<_> = select_rows(rows.to_vec()).iter().map(|row| row.status).collect();
        assert_eq!(shown, [Active, Active, Active, Active, RuledOut]);
    }
}
