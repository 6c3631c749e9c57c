//! The running note: a composer, followed by the entries.

use super::composer::{Composer, can_add};
use super::entry::{Verdicts, render_row};
use super::unread::Unread;
use crate::api::write::WriteParagraph;
use crate::live::{Live, live_view};
use crate::ui::dialog::{Overlays, dialog_url};
use crate::ui::draft::DraftArea;
use crate::ui::form::{CommandForm, count_successes};
use crate::ui::icon::{Icon, icon};
use crate::ui::menu::{MenuItem, menu};
use crate::ui::page::PageContext;
use crate::ui::reactive::{For, Show, effect};
use crate::ui::status::empty_state;
use crate::ui::submission::Submission;
use ledger::id::FindingId;
use ledger::view::note_feed::{NoteFeed, NoteRow};
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;
use leptos_router::params::ParamsMap;

const INITIAL_ENTRIES: usize = 20;
const ENTRIES_PER_STEP: usize = 50;

/// How many entries the URL asks for.
pub(crate) fn note_limit(query: &ParamsMap) -> usize {
    query.get_str("notes").and_then(|limit| limit.parse().ok()).unwrap_or(INITIAL_ENTRIES)
}

pub(crate) fn is_expanded(query: &ParamsMap) -> bool {
    query.get_str("note") == Some("full")
}

/// Lets the note below say what each finding was used for, and keeps that current.
pub(crate) fn provide_verdicts(initial: Vec<(FindingId, String)>) {
    let query = use_query_map();
    provide_context(Verdicts(live_view(initial, move |incident| {
        Some((incident.views.verdicts)(&incident.state, query.with(note_limit)))
    })));
}

fn url_with(mut query: ParamsMap, name: &'static str, value: &str) -> String {
    query.remove("dialog");
    query.replace(name, value.to_owned());
    query.to_query_string()
}

#[component]
pub(crate) fn RunningNote(page: PageContext, feed: Memo<NoteFeed>) -> impl IntoView {
    let query = use_query_map();
    open_requested_editor(query);
    let placeholder = move || {
        let text = "Keep a short record of what you know so that anyone joining can catch up.";
        feed.read().rows.is_empty().then(|| empty_state(Icon::Doc, "No updates yet", text, None))
    };
    let earlier = move || {
        let older = Some(feed.read().older).filter(|older| *older > 0)?;
        let limit = query.with(note_limit).saturating_add(ENTRIES_PER_STEP);
        let href = url_with(query.get(), "notes", &limit.to_string());
        Some(view! {
            <div class="card-footer">
                <a class="link" href=href data-noscroll="">"Show earlier entries (" {older} ")"</a>
            </div>
        })
    };
    view! {
        <Show when=move || can_add(page)><NewEntry page feed/></Show>
        {placeholder}
        <Rows page feed/>
        {earlier}
    }
}

/// `?edit=N-9` opens the editor for that entry.
fn open_requested_editor(query: Memo<ParamsMap>) {
    let overlays = Overlays::current();
    effect(move |_| {
        if let Some(id) = query.read_untracked().get_str("edit") {
            overlays.open(&dialog_url("edit-note", &[("item", id)]));
        }
    });
}

#[component]
fn Rows(page: PageContext, feed: Memo<NoteFeed>) -> impl IntoView {
    let past = use_context::<Live>().unwrap_or_default().past;
    let chips = Signal::from(Memo::new(move |_| feed.read().chips.clone()));
    let can_write = Memo::new(move |_| page.can_write());
    let query = use_query_map();
    let expanded = Memo::new(move |_| query.with(is_expanded));
    let keys = Memo::new(move |previous: Option<&Vec<(String, usize)>>| {
        let anchors = feed.read().rows.iter().map(NoteRow::anchor).collect();
        assign_keys(previous.map_or(&[], Vec::as_slice), anchors, past.is_on())
    });
    let unread = Unread::follow(page, feed);
    let row = move |key: usize| {
        let row = Memo::new(move |_| {
            // Leptos can miss a change of `feed` if a memo derived from it is read first.
            feed.track();
            let index = keys.read().iter().position(|(_, other)| *other == key)?;
            feed.read().rows.get(index).cloned()
        });
        let is_unread = Memo::new(move |_| {
            row.read().as_ref().is_some_and(|row| unread.contains(&row.anchor()))
        });
        move || {
            row.get()
                .map(|row| render_row(page, row, chips, can_write.get(), expanded.get(), is_unread))
        }
    };
    let each = move || keys.read().iter().map(|(_, key)| *key).collect::<Vec<_>>();
    view! { {move || unread.render_bar()} <For each key=usize::clone children=row/> }
}

/// Pairs each row's anchor with a key. A row keeps its key, so that it is not rendered again and an
/// open menu stays with it. With `recycle`, new rows take the keys of removed ones, because
/// patching rows is faster than replacing them while jumping through time.
fn assign_keys(
    previous: &[(String, usize)],
    anchors: Vec<String>,
    recycle: bool,
) -> Vec<(String, usize)> {
    let removed = previous.iter().filter(|(anchor, _)| recycle && !anchors.contains(anchor));
    let first_unused = previous.iter().map(|(_, key)| key + 1).max().unwrap_or(0);
    let mut free =
        removed.map(|(_, key)| *key).collect::<Vec<_>>().into_iter().chain(first_unused..);
    let assign = |anchor: String| {
        let kept = previous.iter().find(|(other, _)| *other == anchor).map(|(_, key)| *key);
        Some((anchor, kept.or_else(|| free.next())?))
    };
    anchors.into_iter().filter_map(assign).collect()
}

#[component]
fn NewEntry(page: PageContext, feed: Memo<NoteFeed>) -> impl IntoView {
    let action = Submission::to::<WriteParagraph>();
    let saved = count_successes(action);
    let coordinates = Memo::new(move |_| page.coordinates());
    let is_in_pass = Memo::new(
        move |_| matches!(feed.read().rows.first(), Some(NoteRow::Pass(pass)) if pass.ended.is_none()),
    );
    let pass_menu = move || {
        let mut items = vec![MenuItem::dialog("Start a new pass", "start-pass", &[])];
        if is_in_pass.get() {
            items.push(MenuItem::dialog("End pass and summarize", "end-pass", &[]));
        }
        coordinates.get().then(|| menu("Start or end a pass of the investigation", items))
    };
    let buttons =
        view! { {pass_menu} <button type="submit" class="button primary push">"Post"</button> }
            .into_any();
    view! {
        <CommandForm action name="paragraph" class="card-body">
            <Composer page buttons>
                <DraftArea
                    name="text"
                    key=format!("{}:paragraph", page.slug())
                    label="New note"
                    placeholder="Add an update…"
                    shortcut="n"
                    id="note-text"
                    rows=2
                    saved
                />
            </Composer>
        </CommandForm>
    }
}

/// Switches the note between the side rail and the full page width.
#[component]
pub(crate) fn ExpandButton() -> impl IntoView {
    let query = use_query_map();
    move || {
        let (symbol, label, width) = if query.with(is_expanded) {
            (Icon::Close, "Collapse note", "rail")
        } else {
            (Icon::Expand, "Expand note", "full")
        };
        let href = url_with(query.get(), "note", width);
        view! {
            <a class="icon-button note-toggle" href=href aria-label=label title=label>
                {icon(symbol)}
            </a>
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_keep_their_keys_and_only_earlier_times_recycle_them() {
        let previous = [("N-3".to_owned(), 0), ("N-2".to_owned(), 1)];
        let keys = |recycle| {
            let anchors = ["N-2", "N-1", "F-1"].map(str::to_owned).to_vec();
            let rows = assign_keys(&previous, anchors, recycle);
            rows.into_iter().map(|(_, key)| key).collect::<Vec<_>>()
        };
        assert_eq!((keys(false), keys(true)), (vec![1, 2, 3], vec![1, 0, 2]));
    }
}
