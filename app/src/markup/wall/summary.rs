//! The status above the charts, and the last action beneath them.

use super::Screen;
use super::parts::{
    Priority, draw_age, draw_counter, draw_row, draw_time, draw_warning, quote, shorten,
};
use crate::format::capitalize;
use crate::markup::changes::facts::draw_icon;
use crate::markup::html::{Html, html};
use crate::markup::overview::lanes::ShownLanes;
use crate::markup::overview::present::{ShownVerdict, draw_label, find_last_action, find_verdict};
use crate::ui::appearance;
use crate::ui::icon::Icon;
use evidence::time::Micros;
use ledger::model::state::{Action, State};
use ledger::rules::action_status::judge_action;
use ledger::text::drop_citations;
use views::cautions::Cautions;
use views::wall::{Statement, Wall};

/// Two lines in the largest type. A longer status is set like the note.
const MAX_HEADLINE_CHARS: usize = 90;
/// Six lines. Only a status that quotes the record can be this long.
const MAX_STATUS_CHARS: usize = 400;
/// Three lines.
const MAX_ACTION_CHARS: usize = 240;

/// The status, followed by the impact and the next step. Without a status, the next of them leads.
pub(super) fn draw_status(wall: &Wall, now: Micros) -> Html {
    let mut statements = [&wall.status, &wall.impact, &wall.next_step].into_iter().flatten();
    let Some(first) = statements.next() else { return Html::default() };
    let others = statements.map(|statement| {
        let time = statement.at.map(|at| draw_time(at, now)).unwrap_or_default();
        let content = html! {
            p { b { (statement.heading) } " " (time) }
            div { (draw_statement(statement)) }
        };
        draw_row(Priority::Detail, "", &content)
    });
    let class = if first.text.chars().count() > MAX_HEADLINE_CHARS { "" } else { "wall-headline" };
    html! {
        section class="card wall-status" aria-label="Status" {
            header {
                h2 { (first.heading) } " "
                @if let Some(at) = first.at { (draw_age(at, now)) }
                " " (draw_counter(0))
            }
            div class=(class) { (draw_statement(first)) }
            ul { @for row in others { (row) } }
        }
    }
}

fn draw_statement(statement: &Statement) -> Html {
    html! {
        @if let Some(why) = &statement.stale { (draw_warning(&format!("Out of date: {why}"))) }
        p { (shorten(&drop_citations(&statement.text), MAX_STATUS_CHARS)) }
    }
}

pub(super) fn draw_last_action(
    screen: &Screen<'_>,
    lanes: &ShownLanes,
    cautions: &Cautions,
) -> Option<Html> {
    let state = screen.state;
    let action = find_last_action(state)?;
    let live =
        screen.find_present().and_then(|present| find_verdict(state, action, present, lanes));
    let ShownVerdict { label, sentence, notes } =
        live.unwrap_or_else(|| recall_verdict(state, action));
    let mut rows = draw_row(Priority::Essential, "wall-verdict", &label);
    if !sentence.is_empty() {
        rows += draw_row(Priority::Normal, "", &Html::from(sentence));
    }
    for note in notes {
        rows += draw_row(Priority::Normal, "", &Html::from(capitalize(&note)));
    }
    let title = quote(state.title(action.id).unwrap_or(&action.text), MAX_ACTION_CHARS);
    let done = action.done.as_ref()?.at;
    Some(html! {
        section class="wall-action" aria-label="Last action" {
            header {
                h2 { "Last action" } " " b { (draw_icon(Icon::Bolt)) (title) } " "
                (draw_age(done, screen.now)) " " (draw_counter(0))
            }
            @if let Some(warning) = cautions.find_retraction_warning(action.id.into()) {
                (draw_warning(warning))
            }
            ul { (rows) }
        }
    })
}

/// The verdict as the list of actions gives it.
fn recall_verdict(state: &State, action: &Action) -> ShownVerdict {
    let verdict = judge_action(state, action);
    let (tone, symbol) = appearance::of_action(verdict.choose_shown_status());
    let sentence = match verdict.explain() {
        Some(sentence) => sentence.to_text(),
        None => verdict
            .describe_change()
            .map(|change| format!("{}.", capitalize(&change.replace('`', ""))))
            .unwrap_or_default(),
    };
    let label = draw_label("status", tone, symbol, &verdict.name());
    ShownVerdict { label, sentence, notes: verdict.list_caveats() }
}
