//! Counts and percentiles by field. A source's answer is new evidence, which can be pinned and
//! watched. That of a file is shown in place.

use super::context::LogContext;
use super::search::to_query;
use crate::ui::field::{Checkbox, SelectField};
use crate::ui::reactive::Show;
use crate::ui::result_table::render_table;
use leptos::ev::SubmitEvent;
use leptos::html;
use leptos::prelude::*;
use service_types::explore::{Content, Task};
use web_sys::{FormData, HtmlFormElement};

#[component]
pub(super) fn CountBy(context: LogContext) -> impl IntoView {
    let lines = context.lines.get_untracked();
    let service = lines.as_ref().map(|lines| lines.service_field.clone()).unwrap_or_default();
    let fields = lines.map(|lines| lines.fields).unwrap_or_default();
    let mut measures = vec![(String::new(), "Number of lines".to_owned())];
    let mut groups = vec![(String::new(), "None".to_owned())];
    for field in fields {
        if field.is_numeric {
            measures.push((field.name.clone(), format!("Percentiles of {}", field.name)));
        }
        groups.push((field.name.clone(), field.name));
    }
    let second_groups = groups.clone();
    let form = NodeRef::<html::Form>::new();
    let read = move || read_task(&form.get_untracked()?);
    let is_percentiles = RwSignal::new(false);
    let file_task = RwSignal::new(None::<Task>);
    let submit = move |event: SubmitEvent| {
        event.prevent_default();
        if context.search.is_file() {
            file_task.set(read());
        } else if let Some(task) = read()
            && let Some(result) = context.result.get_untracked().ready()
        {
            context.search.send(&to_query(result.search.clone(), result.window), &task);
        }
    };
    let follow_measure =
        move |_| is_percentiles.set(matches!(read(), Some(Task::Percentiles { .. })));
    view! {
        <div class="stack log-count">
            <form class="cluster" node_ref=form on:submit=submit on:change=follow_measure>
                <SelectField name="measure" label="Show" options=measures/>
                <SelectField name="by" label="By" options=groups value=service/>
                <div hidden=move || is_percentiles.get()><SelectField name="then_by" label="Then by" options=second_groups/></div>
                <Checkbox name="over_time" label="Over time" checked={!context.search.is_file()}/>
                <button class="button">"Calculate"</button>
            </form>
            <Show when=move || file_task.read().is_some()><FileCounts context task=file_task/></Show>
        </div>
    }
}

fn read_task(form: &HtmlFormElement) -> Option<Task> {
    let data = FormData::new_with_form(form).ok()?;
    let [measured, first, second] =
        ["measure", "by", "then_by"].map(|name| data.get(name).as_string().unwrap_or_default());
    let is_count = measured.is_empty();
    // Percentiles have no second field, although the form still holds its value.
    let mut by = if is_count && first != second { vec![first, second] } else { vec![first] };
    by.retain(|name| !name.is_empty());
    let over_time = data.has("over_time");
    if is_count {
        Some(Task::Count { by, over_time })
    } else {
        Some(Task::Percentiles { field: measured, by, over_time })
    }
}

#[component]
fn FileCounts(context: LogContext, task: RwSignal<Option<Task>>) -> impl IntoView {
    let outcome = context.load(task);
    let table = move || match &outcome.read().ready()?.content {
        Content::Table(table) => Some(render_table(table, 0)),
        _ => None,
    };
    view! { <div class="stack tight" role="status">{move || outcome.read().render_status()}</div> {table} }
}
