//! The evidence matrix. Other people's ratings of a cell stay hidden until the user rates it.

use super::matrix_scores::{format_score, render_scoring};
use super::rating;
use super::statement::{find_standing, render_standing};
use super::summary::no_hypotheses;
use crate::api::hypotheses::RateEvidence;
use crate::api::read;
use crate::live::{Live, live_view_of};
use crate::ui::cautions::render_retraction_flag;
use crate::ui::chip::id_chip;
use crate::ui::dialog::{dialog_button, dialog_url};
use crate::ui::error::FormError;
use crate::ui::form::{CommandSeed, command_id, form_error};
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::reactive::{Show, effect, spawn_local};
use crate::ui::refocus::{focus_by_id, refocus_after_render};
use crate::ui::status::{Tone, status};
use crate::ui::submission::Submission;
use ledger::id::{EvidenceId, HypothesisId};
use ledger::model::command::CommandResult;
use ledger::replay::apply::Touched;
use ledger::replay::ratings::Ratings;
use ledger::text::one_line;
use leptos::ev::KeyboardEvent;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::Element;
use std::sync::atomic::{AtomicU64, Ordering};
use views::hypothesis_board::HypothesisCard;
use views::hypothesis_review::HypothesisReviews;
use views::matrix::{self, Cell, Column, Matrix, Row};

/// Outlives the tab, so that reopening it cannot reuse a command ID.
static RATINGS_SENT: AtomicU64 = AtomicU64::new(0);

#[component]
pub(crate) fn EvidenceMatrix(
    context: PageContext,
    cards: Memo<Vec<HypothesisCard>>,
    #[prop(optional)] reviews: Signal<HypothesisReviews>,
    initial: Matrix,
) -> impl IntoView {
    let matrix = follow_matrix(context, initial);
    let keyboard = Keyboard::new(context, matrix);
    let table =
        move || render_table(&matrix.get(), &cards.get(), &reviews.get(), context.can_write());
    view! {
        <Show when=move || !matrix.read().rows.is_empty() fallback=no_hypotheses>
            <div class="scroll-x" tabindex="0" role="group" aria-label="Ratings">
                <table class="table matrix" on:keydown=move |event| keyboard.handle(&event)>
                    {table}
                </table>
            </div>
            <FormError error=form_error(keyboard.rate)/>
            <div class="card-footer">
                <span class="meta grow">"Other people’s ratings appear after you add yours."</span>
                <Show when=move || context.can_write()>
                    {dialog_button("Rate other evidence", "button", "rate", &[])}
                </Show>
            </div>
            <details class="card-body meta">
                <summary>"Scoring and shortcuts"</summary>
                {move || matrix.with(render_scoring)}
            </details>
        </Show>
    }
}

/// Live events omit the ratings, so they are fetched again after each relevant change.
fn follow_matrix(context: PageContext, initial: Matrix) -> Memo<Matrix> {
    let live = use_context::<Live>().unwrap_or_default();
    let ratings = RwSignal::new(None::<Ratings>);
    let version =
        live_view_of(Touched::HYPOTHESES | Touched::RETRACTIONS, 0, |live| Some(live.state.seq));
    // One response serves every earlier time.
    let request = Memo::new(move |_| (!live.past.is_on()).then(|| version.get()));
    effect(move |_| {
        let (requested, slug) = (request.get(), context.slug());
        spawn_local(async move {
            // After a failure, the matrix stays as it is until the next change.
            if let Ok(fetched) = read::ratings(slug).await
                && request.try_get_untracked() == Some(requested)
            {
                ratings.set(Some(fetched));
            }
        });
    });
    let (slug, me) = (context.slug(), context.me());
    Memo::new(move |previous: Option<&Matrix>| {
        version.track();
        let current = untrack(|| {
            live.with_displayed(|loaded| loaded.filter(|loaded| loaded.slug == slug).cloned())
        });
        match (current, ratings.read().as_ref()) {
            (Some(current), Some(ratings)) => {
                matrix::matrix(&current.state, &ratings.given_by(&current.state), &me)
            }
            _ => previous.unwrap_or(&initial).clone(),
        }
    })
}

#[derive(Clone, Copy)]
struct Keyboard {
    context: PageContext,
    matrix: Memo<Matrix>,
    rate: Submission<CommandResult>,
    seed: StoredValue<String>,
}

impl Keyboard {
    fn new(context: PageContext, matrix: Memo<Matrix>) -> Self {
        let seed = use_context::<CommandSeed>().map(|seed| seed.0).unwrap_or_default();
        Self {
            context,
            matrix,
            rate: Submission::to::<RateEvidence>(),
            seed: StoredValue::new(seed),
        }
    }

    fn handle(self, event: &KeyboardEvent) {
        let has_modifier = event.ctrl_key() || event.alt_key() || event.meta_key();
        let Some((row, column)) = position_of(event).filter(|_| !has_modifier) else { return };
        let key = event.key();
        let rating = key.parse::<usize>().ok().and_then(|digit| rating::SCALE.get(digit));
        let (row, column) = match key.as_str() {
            "ArrowUp" => (row.saturating_sub(1), column),
            "ArrowDown" => (row + 1, column),
            "ArrowLeft" => (row, column.saturating_sub(1)),
            "ArrowRight" => (row, column + 1),
            _ if rating.is_some() && self.context.can_write() => (row, column),
            _ => return,
        };
        event.prevent_default();
        let cell = self.matrix.with_untracked(|matrix| {
            Some((matrix.rows.get(row)?.hypothesis, matrix.columns.get(column)?.evidence))
        });
        let Some(cell) = cell else { return };

        match rating {
            Some((_, value)) => self.send(cell, value),
            None => focus_by_id(&format!("{}-{}", cell.0, cell.1)),
        }
    }

    fn send(self, (hypothesis, evidence): (HypothesisId, EvidenceId), rating: &str) {
        let number = RATINGS_SENT.fetch_add(1, Ordering::Relaxed);
        self.rate.send(&[
            ("slug", &self.context.slug().0),
            ("command_id", &command_id(&self.seed.get_value(), "rate-key", number).0),
            ("hypothesis", &hypothesis.to_string()),
            ("evidence", &evidence.to_string()),
            ("rating", rating),
        ]);
    }
}

fn position_of(event: &KeyboardEvent) -> Option<(usize, usize)> {
    let position = event.target()?.dyn_ref::<Element>()?.get_attribute("data-cell")?;
    let (row, column) = position.split_once(' ')?;
    Some((row.parse().ok()?, column.parse().ok()?))
}

fn render_table(
    matrix: &Matrix,
    cards: &[HypothesisCard],
    reviews: &HypothesisReviews,
    can_write: bool,
) -> AnyView {
    refocus_after_render();
    let headers = matrix.columns.iter().map(|column| {
        view! { <th scope="col"><p>{one_line(&column.title, 50)} " " {id_chip(column.evidence)}</p></th> }
    });
    let rows = matrix.rows.iter().enumerate().map(|(index, row)| {
        let cells =
            row.cells.iter().zip(&matrix.columns).enumerate().map(|(offset, (cell, column))| {
                render_cell(row.hypothesis, column, cell, (index, offset), can_write)
            });
        view! { <tr>{render_row_header(row, cards, reviews)} {cells.collect_view()}</tr> }
    });
    view! {
        <thead>
            <tr>
                <th scope="col">"Hypothesis"</th>
                <th scope="col" class="number">"Against"</th>
                {headers.collect_view()}
            </tr>
        </thead>
        <tbody>{rows.collect_view()}</tbody>
    }
    .into_any()
}

fn render_row_header(row: &Row, cards: &[HypothesisCard], reviews: &HypothesisReviews) -> AnyView {
    let summary = cards.iter().find(|card| card.row.id == row.hypothesis).map(|card| {
        let title = card.title.clone().unwrap_or_else(|| one_line(&card.row.text.0, 80));
        let standing = find_standing(card, reviews.get(&card.row.id));
        view! {
            {title} " " {id_chip(card.row.id)}
            <p>{render_standing(standing)}</p> {render_retraction_flag(card.row.id)}
        }
    });
    let is_rated = row.cells.iter().any(|cell| cell.mean.is_some());
    let score = if is_rated { format_score(row.against) } else { "–".to_owned() };
    let progress = format!("{} of {} rated", row.rated, row.cells_in_all);
    view! {
        <th scope="row">{summary}</th>
        <td class="number"><b>{score}</b> <p class="meta">{progress}</p></td>
    }
    .into_any()
}

fn render_cell(
    hypothesis: HypothesisId,
    column: &Column,
    cell: &Cell,
    position: (usize, usize),
    can_write: bool,
) -> AnyView {
    let evidence = column.evidence;
    let url = (can_write && !column.fallen).then(|| {
        dialog_url(
            "rate",
            &[("item", &hypothesis.to_string()), ("evidence", &evidence.to_string())],
        )
    });
    let content = match cell.mine {
        _ if column.fallen => status(Tone::Neutral, Icon::Undo, "Retracted"),
        Some(mine) => rating::render(mine),
        None if can_write => "Rate".into_any(),
        None => "–".into_any(),
    };
    view! {
        <td>
            <a
                class="link"
                id=format!("{hypothesis}-{evidence}")
                href=url
                tabindex=if position == (0, 0) { "0" } else { "-1" }
                data-cell=format!("{} {}", position.0, position.1)
            >
                {content} <span class="sr-only">{format!(" {evidence} for {hypothesis}")}</span>
            </a>
            <p class="meta">{describe_raters(cell).filter(|_| !column.fallen)}</p>
        </td>
    }
    .into_any()
}

fn describe_raters(cell: &Cell) -> Option<String> {
    if cell.is_disputed() {
        let votes = cell
            .given
            .iter()
            .map(|(given, count)| format!("{count} {}", rating::label(*given).to_lowercase()));
        return Some(format!("Disputed: {}", votes.collect::<Vec<_>>().join(", ")));
    }
    match (cell.raters, cell.mean, cell.suggested) {
        (_, _, Some(suggested)) => {
            Some(format!("Test suggests {}", rating::label(suggested).to_lowercase()))
        }
        (raters @ 2.., Some(mean), _) => {
            Some(format!("{raters} ratings, mean {}", format_score(mean)))
        }
        (raters @ 2.., None, _) => Some(format!("{raters} ratings")),
        (1, ..) if cell.mine.is_none() => Some("1 rating".to_owned()),
        _ => None,
    }
}
