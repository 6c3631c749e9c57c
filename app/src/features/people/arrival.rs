//! The short brief that a newcomer lands on: where the incident stands, and what to do first.

use crate::api::arrival::{ArrivalData, StreamLead};
use crate::api::write::OwnStream;
use crate::features::query::requested::request_run;
use crate::layout::inbox::render_message;
use crate::live::live_view;
use crate::ui::chip::id_chip;
use crate::ui::dialog::dialog_button;
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use crate::ui::time::time_ago;
use leptos::prelude::*;
use views::arrival::{Arrival, Statement, build_arrival};
use views::parts::StreamLink;

pub(crate) fn render_arrival(page: PageContext, data: ArrivalData) -> AnyView {
    let ArrivalData { arrival, leads } = data;
    let me = page.me();
    let arrival =
        live_view(arrival, move |incident| build_arrival(&incident.state, &incident.names, &me));
    view! {
        <section class="card card-body arrival" aria-label="Where things stand">
            {move || render_facts(page, arrival.get())}
        </section>
        <section class="card arrival" aria-label="Your first task">
            <header class="card-header"><h2>"Your first task"</h2></header>
            {move || render_task(page, &arrival.get(), &leads)}
        </section>
    }
    .into_any()
}

fn render_facts(page: PageContext, arrival: Arrival) -> AnyView {
    let Arrival { problem, status, explanation, coordinator, streams, missed, .. } = arrival;
    let status = status.map_or_else(|| "No update yet".into_any(), render_statement);
    let is_root_cause = explanation.as_ref().is_some_and(|found| found.is_root_cause);
    let heading = if is_root_cause { "Root cause" } else { "Leading explanation" };
    let explanation = match explanation {
        Some(found) => view! { {found.title} " " {id_chip(found.id)} }.into_any(),
        None => "None yet".into_any(),
    };
    let label = if streams.len() > 1 { "Your streams" } else { "Your stream" };
    let none = streams.is_empty().then_some("None");
    let links = streams.into_iter().map(|stream| {
        view! { <a class="link" href=link_stream(page, &stream)>{stream.name.clone()}</a> }
    });
    let missed = missed.into_iter().map(|text| notice(Tone::Warning, text));
    view! {
        <dl class="properties">
            <dt>"What is wrong"</dt> <dd>{render_statement(problem)}</dd>
            <dt>"Status"</dt> <dd>{status}</dd>
            <dt>{heading}</dt> <dd>{explanation}</dd>
            <dt>"Coordinator"</dt> <dd>{coordinator}</dd>
            <dt>{label}</dt>
            <dd><div class="cluster">{none} {links.collect_view()}</div> {missed.collect_view()}</dd>
        </dl>
    }
    .into_any()
}

fn render_statement(statement: Statement) -> AnyView {
    let warning = statement.warning.map(|why| notice(Tone::Warning, format!("Out of date: {why}")));
    let age = statement.written_at.map(|at| view! { " " <span class="meta">{time_ago(at)}</span> });
    view! { {statement.text} {age} {warning} }.into_any()
}

/// What was asked of the viewer, or else the best lead in their streams, their stream, or a free one.
fn render_task(page: PageContext, arrival: &Arrival, leads: &[StreamLead]) -> AnyView {
    let overview = || render_button(page.path(""), "Open the overview".to_owned());
    if !page.can_write() {
        return render_row("Follow the investigation.".to_owned(), overview());
    }
    if let Some(task) = &arrival.task {
        return view! { <div class="card-body">{render_message(page, task)}</div> }.into_any();
    }
    let is_own = |lead: &&StreamLead| arrival.streams.iter().any(|own| own.key == lead.stream);
    if let Some(lead) = leads.iter().find(is_own) {
        let query = lead.link.query.clone();
        let run = move |_| query.iter().cloned().for_each(request_run);
        let button = view! {
            <a class="button primary" href=lead.link.url.clone() on:click=run>"Open the lead"</a>
        };
        return render_row(format!("Check this lead. {}", lead.text), button.into_any());
    }
    if let Some(stream) = arrival.streams.first() {
        let text = format!("Look for what changed in {}, and record what you find.", stream.name);
        let button = render_button(link_stream(page, stream), format!("Open {}", stream.name));
        return render_row(text, button);
    }
    if !arrival.free.is_empty() {
        let buttons = arrival.free.iter().map(|stream| render_take(page, stream)).collect_view();
        return render_row("Take a stream, and run its queries.".to_owned(), buttons.into_any());
    }
    let ask = dialog_button("Ask a question", "button", "ask", &[]);
    let text = format!("Nothing is assigned to you yet. {} coordinates.", arrival.coordinator);
    render_row(text, (overview(), ask).into_any())
}

fn link_stream(page: PageContext, stream: &StreamLink) -> String {
    page.path(&format!("s/{}", stream.key))
}

fn render_take(page: PageContext, stream: &StreamLink) -> AnyView {
    let action = Submission::to::<OwnStream>();
    let fields = (hidden("stream", &stream.key), hidden("owner", page.me()));
    let name = format!("take-{:.20}", stream.key.0);
    let label = format!("Take {}", stream.name);
    view! {
        <CommandForm action name answers_here=true>{fields} <button class="button">{label}</button></CommandForm>
    }
    .into_any()
}

fn render_button(url: String, label: String) -> AnyView {
    view! { <a class="button primary" href=url>{label}</a> }.into_any()
}

fn render_row(text: String, controls: AnyView) -> AnyView {
    view! { <div class="card-body stack"><p>{text}</p> <div class="cluster">{controls}</div></div> }
        .into_any()
}
