//! A question in a list.

use super::forms::list_actions;
use crate::ui::chip::{Chip, chip_list, id_chip};
use crate::ui::icon::Icon;
use crate::ui::menu::menu;
use crate::ui::page::PageContext;
use crate::ui::prose::InlineProse;
use crate::ui::status::{Tone, status};
use crate::ui::time::use_clock;
use ledger::event::QuestionEnd;
use ledger::view::chip::Chips;
use ledger::view::question::{QuestionRow, QuestionState};
use leptos::prelude::*;

const UNREAD_WARNING_SECS: i64 = 5 * 60;

/// Without a `page`, the row has no menu.
pub(crate) fn render_question(
    page: Option<PageContext>,
    row: QuestionRow,
    chips: Signal<Chips>,
    is_selected: bool,
) -> AnyView {
    let actions =
        page.map(|page| menu(&format!("Actions for {}", row.id), list_actions(page, &row)));
    let progress = render_progress(&row, chips);
    let prefix = reads_as_fact(&row).then_some("Check whether: ");
    let (clock, asked) = (use_clock(), row.asked.at);
    let age = move || format_age(clock.get().secs() - asked.secs());
    let tests = row.refutes.map(|id| view! { <span>"Tests " <Chip id chips/></span> });
    view! {
        <li class="row multiline question" aria-current=is_selected.then_some("true")>
            {id_chip(row.id)}
            <div class="grow">
                <p class="question-text">{prefix} <InlineProse text=row.text chips/></p>
                <p class="cluster meta">
                    <span>{row.stream.name} " · " {age}</span>
                    {tests}
                    {progress}
                </p>
            </div>
            {actions}
        </li>
    }
    .into_any()
}

/// A test may be worded as a statement, which must not be mistaken for an observation.
fn reads_as_fact(row: &QuestionRow) -> bool {
    row.refutes.is_some() && !row.text.0.ends_with('?')
}

/// Keeps only the largest unit: `4m`, `3h`, `2d`.
fn format_age(secs: i64) -> String {
    let unit = [(86_400, 'd'), (3_600, 'h'), (60, 'm')].into_iter().find(|(size, _)| secs >= *size);
    unit.map_or_else(|| "now".to_owned(), |(size, name)| format!("{}{name}", secs / size))
}

fn render_progress(row: &QuestionRow, chips: Signal<Chips>) -> AnyView {
    match &row.state {
        QuestionState::Unseen => {
            let (clock, deadline) = (use_clock(), row.asked.at.plus_secs(UNREAD_WARNING_SECS));
            let is_overdue = Memo::new(move |_| clock.get() > deadline);
            (move || is_overdue.get().then(|| status(Tone::Warning, Icon::Warn, "Unread")))
                .into_any()
        }
        QuestionState::Seen => reads_as_fact(row).then_some("Not answered yet").into_any(),
        QuestionState::Taken => row
            .taken
            .as_ref()
            .map(|taken| status(Tone::Info, Icon::Person, &taken.by.name))
            .into_any(),
        QuestionState::Answered { finding } => {
            (status(Tone::Success, Icon::Ok, "Answered"), chip_list(*finding, chips)).into_any()
        }
        QuestionState::Closed { how, why, .. } => {
            (status(Tone::Neutral, Icon::Check, resolution_label(*how)), why.clone()).into_any()
        }
    }
}

pub fn resolution_label(resolution: QuestionEnd) -> &'static str {
    match resolution {
        QuestionEnd::Answered => "Answered",
        QuestionEnd::Unproven => "Inconclusive",
        QuestionEnd::CouldNotLook => "Cannot tell from this source",
    }
}
