//! The tab "Open questions": the approved actions and questions of each person, and the contradictions.

use crate::features::actions::controls::render_action_controls;
use crate::features::findings::contradictions::ContradictionRows;
use crate::features::note::composer::can_add;
use crate::features::questions::row::render_question;
use crate::ui::cautions::render_retraction_flag;
use crate::ui::chip::id_chip;
use crate::ui::dialog::dialog_button;
use crate::ui::icon::{Icon, icon};
use crate::ui::page::PageContext;
use crate::ui::reactive::{For, Show};
use ledger::id::{ActionId, ActorId, AnyId, QuestionId};
use leptos::prelude::*;
use views::overview::Overview;
use views::work::{Task, Work};

/// A line of the list. It is drawn again only when its content changes, so open menus stay open.
#[derive(Clone, Hash)]
enum Line {
    Person { id: Option<ActorId>, name: String, is_agent: bool },
    Action { id: ActionId, text: String, is_taken: bool },
    Question(QuestionId),
}

/// The questions that somebody has to answer.
pub(super) fn count_questions(work: &[Work]) -> usize {
    let tasks = work.iter().flat_map(|person| &person.tasks);
    tasks.filter(|task| matches!(task.id, AnyId::QuestionId(_))).count()
}

pub(super) fn render_work(
    page: PageContext,
    overview: Memo<Overview>,
    work: Memo<Vec<Work>>,
) -> AnyView {
    let questions = Memo::new(move |_| overview.read().questions.clone());
    let chips = Signal::from(Memo::new(move |_| overview.read().chips.clone()));
    let contradictions = Memo::new(move |_| overview.read().contradictions.clone());
    let lines = move || list_lines(&work.read());
    // A question's menu depends on this part of the header, which as a whole changes with every event.
    let role = Memo::new(move |_| can_add(page).then(|| page.header.read().me.clone()));
    let render_line = move |line: Line| match line {
        Line::Person { name, is_agent, .. } => {
            let symbol = icon(if is_agent { Icon::Agent } else { Icon::Person });
            view! { <li class="group-header">{symbol} <b>{name}</b></li> }.into_any()
        }
        Line::Action { id, text, is_taken } => render_action(id, text, is_taken),
        Line::Question(id) => {
            let row = Memo::new(move |_| questions.read().iter().find(|row| row.id == id).cloned());
            let question = move || {
                role.with(|_| ());
                let row = row.get()?;
                Some(untrack(|| render_question(Some(page), row, chips, false)))
            };
            question.into_any()
        }
    };
    let placeholder = move || {
        let is_empty = work.read().is_empty() && contradictions.read().is_empty();
        is_empty.then(|| view! { <p class="row meta">"No question is open."</p> })
    };
    let ask = move || can_add(page).then(|| dialog_button("Ask a question", "button", "ask", &[]));
    view! {
        <section class="overview-work" aria-label="Who is doing what">
            <ul><For each=lines key=Line::clone children=render_line/></ul>
            {placeholder}
        </section>
        <Show when=move || !contradictions.read().is_empty()>
            <section aria-label="Contradictions">
                <h3 class="group-header">"Contradictions"</h3>
                <ContradictionRows rows=contradictions chips/>
            </section>
        </Show>
        <div class="card-footer question-footer">{ask}</div>
    }
    .into_any()
}

fn list_lines(work: &[Work]) -> Vec<Line> {
    let mut lines = Vec::new();
    for person in work {
        lines.push(Line::Person {
            id: person.person.clone(),
            name: person.name.clone(),
            is_agent: person.is_agent,
        });
        for Task { id, text, is_taken, .. } in &person.tasks {
            match *id {
                AnyId::ActionId(id) => {
                    lines.push(Line::Action { id, text: text.clone(), is_taken: *is_taken });
                }
                AnyId::QuestionId(question) => lines.push(Line::Question(question)),
                _ => {}
            }
        }
    }
    lines
}

fn render_action(id: ActionId, text: String, is_taken: bool) -> AnyView {
    let progress = if is_taken { "In progress" } else { "To do" };
    view! {
        <li class="row multiline">
            <div class="grow">
                <p><b>{text}</b> " " {id_chip(id)} " " {render_retraction_flag(id)}</p>
                <div class="cluster">
                    <span class="meta">{progress}</span> {render_action_controls(id)}
                </div>
            </div>
        </li>
    }
    .into_any()
}
