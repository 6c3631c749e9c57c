//! The checklist that guides the coordinator of a new incident.

use crate::glue::storage;
use crate::ui::dialog::dialog_url;
use crate::ui::icon::{Icon, icon};
use crate::ui::page::PageContext;
use crate::ui::reactive::effect;
use leptos::prelude::*;
use views::overview::SetupProgress;

struct Step {
    title: &'static str,
    hint: &'static str,
    /// The text and URL of the button; `None` once the step is done.
    button: Option<(&'static str, String)>,
}

#[component]
pub(super) fn FirstSteps(page: PageContext, setup: Memo<Option<SetupProgress>>) -> impl IntoView {
    let key = move || format!("inquest:first-steps:{}", page.slug());
    let is_dismissed = RwSignal::new(false);
    effect(move |_| is_dismissed.set(storage::read(&key()).is_some()));
    let dismiss = move |_| {
        storage::write(&key(), "dismissed");
        is_dismissed.set(true);
    };
    move || {
        let setup = setup.get().filter(|_| page.coordinates() && !is_dismissed.get())?;
        let steps = list_steps(page, &setup);
        let next = steps.iter().position(|step| step.button.is_some())?;
        let done = steps.iter().filter(|step| step.button.is_none()).count();
        let progress = format!("{done} of {} done", steps.len());
        let rows = steps
            .into_iter()
            .enumerate()
            .map(|(index, step)| render_step(step, index + 1, index == next))
            .collect_view();
        Some(view! {
            <section class="card first-steps" aria-label="First steps">
                <header class="card-header">
                    <h2>"First steps"</h2>
                    <span class="meta">{progress}</span>
                    <button class="link push needs-script" on:click=dismiss>"Dismiss"</button>
                </header>
                <ol>{rows}</ol>
            </section>
        })
    }
}

fn list_steps(page: PageContext, setup: &SetupProgress) -> Vec<Step> {
    let mut steps = vec![
        Step {
            title: "Describe the impact",
            hint: "Who is affected, how badly, and since when?",
            button: (!setup.has_impact).then(|| ("Add impact", dialog_url("edit-impact", &[]))),
        },
        investigation_step(page, setup),
    ];
    if !page.header.read().solo {
        let team = Step {
            title: "Assign an owner to each stream",
            hint: "A stream is one data source, investigated by one person or agent.",
            button: (!setup.has_team).then(|| ("Invite people", dialog_url("invite", &[]))),
        };
        steps.insert(1, team);
    }
    if setup.query_stream.is_some() {
        let compare = Step {
            title: "See what changed",
            hint: "Compare deploys, metrics and logs with the time before the incident.",
            button: Some(("What changed", page.path("changes"))),
        };
        steps.insert(0, compare);
    }
    steps
}

/// A coordinator who works alone runs a query; one with a team asks a question.
fn investigation_step(page: PageContext, setup: &SetupProgress) -> Step {
    if let Some(stream) = page.header.read().me.asks.first() {
        return Step {
            title: "Run the first query",
            hint: "Every result is saved as evidence.",
            button: Some(("Run a query", page.path(&format!("s/{stream}")))),
        };
    }
    Step {
        title: "Ask the first question",
        hint: "For example: “When did the errors start, and on which hosts?”",
        button: (!setup.has_question).then(|| ("Ask a question", dialog_url("ask", &[]))),
    }
}

fn render_step(step: Step, number: usize, is_next: bool) -> AnyView {
    let (marker, control) = match step.button {
        Some((text, href)) => (
            view! { <span class="avatar" class:info=is_next>{number}</span> }.into_any(),
            view! { <a class="button" class:primary=is_next href=href>{text}</a> }.into_any(),
        ),
        None => (
            view! { <span class="avatar success">{icon(Icon::Check)}</span> }.into_any(),
            view! { <span class="meta">"Done"</span> }.into_any(),
        ),
    };
    view! {
        <li class="row step">
            {marker}
            <div class="grow"><b>{step.title}</b> <p class="meta">{step.hint}</p></div>
            {control}
        </li>
    }
    .into_any()
}
