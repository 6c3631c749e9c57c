//! Imports lines of a result or file as timeline entries that cite them.

use super::dialogs::kind_choice;
use crate::api::timeline::{TakeOver, timed};
use crate::ui::chip::worded_chip;
use crate::ui::dialog::DialogForm;
use crate::ui::error::ErrorPanel;
use crate::ui::field::{TextField, hidden};
use crate::ui::list::CollectView;
use crate::ui::reactive::{Show, effect};
use crate::ui::submission::Submission;
use ledger::id::{EvidenceId, Slug, StreamKey};
use ledger::model::event::TimelineEntryKind;
use leptos::prelude::*;
use service_types::records::{TimestampedEntries, TimestampedRow};
use std::collections::BTreeSet;

/// Line numbers. The selection survives a change of the filter.
type Selection = RwSignal<BTreeSet<u32>>;

#[component]
pub(super) fn ImportForm(evidence: EvidenceId, stream: StreamKey) -> impl IntoView {
    let slug = expect_context::<Slug>();
    let selection = Selection::default();
    let search = Action::new(move |filter: &String| timed(slug.clone(), evidence, filter.clone()));
    effect(move |_| {
        search.dispatch(String::new());
    });
    let found = search.value();
    let table = move || match found.get() {
        None => view! { <p class="meta">"Loading…"</p> }.into_any(),
        Some(Ok(entries)) => render_table(entries, selection),
        Some(Err(error)) => {
            view! { <ErrorPanel error what=format!("read the times in {evidence}")/> }.into_any()
        }
    };
    let needs = move |test: fn(&TimestampedEntries) -> bool| matches!(&*found.read(), Some(Ok(entries)) if test(entries));
    let lines = move || selection.read().iter().map(u32::to_string).collect::<Vec<_>>().join(",");
    let action = Submission::to::<TakeOver>();
    view! {
        <label class="field import-filter">
            <b>"Filter"</b>
            <input
                class="input"
                type="search"
                on:change:target=move |event| { search.dispatch(event.target().value()); }
            />
        </label>
        <DialogForm action name=format!("import-{evidence}") submit="Add selected">
            {hidden("evidence", evidence)} {hidden("stream", stream.0)}
            <input type="hidden" name="lines" value=lines/>
            {table}
            <div class="columns">
                {kind_choice(TimelineEntryKind::default())}
                <Show when=move || needs(|entries| !entries.zoned)>
                    <TextField name="zone" label="Time zone, if not UTC" placeholder="Europe/Berlin"/>
                </Show>
                <Show when=move || needs(|entries| entries.by_channel)>
                    <TextField name="channel" label="Slack channel link (optional)" kind="url"/>
                </Show>
            </div>
        </DialogForm>
    }
}

fn render_table(entries: TimestampedEntries, selection: Selection) -> AnyView {
    let available: BTreeSet<_> =
        entries.rows.iter().filter(|row| row.there.is_none()).map(|row| row.index).collect();
    let is_empty = move || selection.read().is_empty();
    let toggle_all =
        move |_| selection.set(if is_empty() { available.clone() } else { BTreeSet::new() });
    let shown = format!(" selected · {} of {} shown", entries.rows.len(), entries.total);
    let skipped = (entries.left_out > 0)
        .then(|| format!(" · {} skipped for having no time or text", entries.left_out));
    let rows = entries.rows.into_iter().map(|row| render_row(row, selection));
    view! {
        <p class="cluster">
            <span class="meta grow">{move || selection.read().len()} {shown} {skipped}</span>
            <button type="button" class="link" on:click=toggle_all>
                {move || if is_empty() { "Select all" } else { "Clear selection" }}
            </button>
        </p>
        <div class="scroll-x import-table" tabindex="0" role="group" aria-label="Entries">
            <table class="table">
                <thead>
                    <tr>
                        <th scope="col">"Add"</th>
                        <th scope="col">{if entries.zoned { "Time (UTC)" } else { "Time" }}</th>
                        <th scope="col">"Text"</th>
                    </tr>
                </thead>
                <tbody>{rows.collect_view()}</tbody>
            </table>
        </div>
    }
    .into_any()
}

fn render_row(row: TimestampedRow, selection: Selection) -> AnyView {
    let line = row.index;
    let toggle = move |_| {
        let mut selection = selection.write();
        if !selection.remove(&line) {
            selection.insert(line);
        }
    };
    let control = row
        .there
        .map(|id| worded_chip(id.into(), "On the timeline".to_owned()))
        .unwrap_or_else(|| {
            view! {
                <input
                    type="checkbox"
                    aria-label=format!("Line {line}")
                    prop:checked=move || selection.read().contains(&line)
                    on:change=toggle
                />
            }
            .into_any()
        });
    view! {
        <tr>
            <td>{control}</td>
            <td><time datetime=row.occurred.at.rfc3339()>{row.occurred.short()}</time></td>
            <td>{(!row.who.is_empty()).then(|| format!("{}: ", row.who))} {row.text}</td>
        </tr>
    }
    .into_any()
}
