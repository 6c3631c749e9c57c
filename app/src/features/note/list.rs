//! The running note: a composer, followed by the entries.

use super::composer::{Composer, can_add};
use super::entry::{Placement, render_entry, render_pass};
use super::unread::Unread;
use crate::api::write::WriteParagraph;
use crate::format::short_date;
use crate::live::Live;
use crate::ui::dialog::{Overlays, dialog_url};
use crate::ui::draft::scope_to_account;
use crate::ui::form::CommandForm;
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::page::PageContext;
use crate::ui::raw_text::TextArea;
use crate::ui::reactive::{For, Show, effect};
use crate::ui::status::empty_state;
use crate::ui::submission::Submission;
use crate::ui::time::use_clock;
use evidence::time::Micros;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;
use leptos_router::params::ParamsMap;
use views::note_feed::{Feed, FeedRow};

const INITIAL_ENTRIES: usize = 20;
const ENTRIES_PER_STEP: usize = 50;
/// As many entries as the style sheet shows where the note has no column of its own.
const ENTRIES_IN_BRIEF: usize = 4;
const DAY_SECS: i64 = 86_400;

/// How many entries the URL asks for.
pub(crate) fn note_limit(query: &ParamsMap) -> usize {
    query.get_str("notes").and_then(|limit| limit.parse().ok()).unwrap_or(INITIAL_ENTRIES)
}

pub(crate) fn is_expanded(query: &ParamsMap) -> bool {
    query.get_str("note") == Some("full")
}

/// A pass that has ended is shown only on request, or at full width.
fn shows_passes(query: &ParamsMap) -> bool {
    query.get_str("passes").map_or_else(|| is_expanded(query), |choice| choice == "shown")
}

fn url_with(mut query: ParamsMap, name: &'static str, value: &str) -> String {
    query.remove("dialog");
    query.replace(name, value.to_owned());
    query.to_query_string()
}

#[component]
pub(crate) fn RunningNote(page: PageContext, feed: Memo<Feed>) -> impl IntoView {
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
    let rest = move || {
        let entries = feed.read().list_entries().count();
        let href = url_with(query.get(), "note", "full");
        (entries > ENTRIES_IN_BRIEF)
            .then(|| view! { <a class="link note-rest" href=href>"Show the whole note"</a> })
    };
    view! {
        <Show when=move || can_add(page)><NewEntry page/></Show>
        {placeholder}
        <Rows page feed/>
        {earlier}
        {rest}
    }
}

/// The entries of `feed` as the note shows them, but without controls.
pub(crate) fn render_latest(page: PageContext, feed: Memo<Feed>) -> AnyView {
    let chips = Signal::from(Memo::new(move |_| feed.read().chips.clone()));
    let entries = Memo::new(move |_| feed.read().list_entries().cloned().collect::<Vec<_>>());
    let render = move |entry| {
        view! { <li class="note-entry">{render_entry(page, entry, chips, Placement::Wall)}</li> }
    };
    let items = move || entries.get().into_iter().map(render).collect_view();
    view! { <ul class="note-latest">{items}</ul> }.into_any()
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
fn Rows(page: PageContext, feed: Memo<Feed>) -> impl IntoView {
    let past = use_context::<Live>().unwrap_or_default().past;
    let chips = Signal::from(Memo::new(move |_| feed.read().chips.clone()));
    let can_write = Memo::new(move |_| page.can_write());
    let query = use_query_map();
    let expanded = Memo::new(move |_| query.with(is_expanded));
    let keys = Memo::new(move |previous: Option<&Vec<(String, usize)>>| {
        let anchors = feed.read().rows.iter().map(FeedRow::anchor).collect();
        assign_keys(previous.map_or(&[], Vec::as_slice), anchors, past.is_on())
    });
    let shows_passes = Memo::new(move |_| query.with(shows_passes));
    let unread = Unread::follow(page, feed);
    let row = move |key: usize| {
        let find_index = move || {
            // Leptos can miss a change of `feed` if a memo derived from it is read first.
            feed.track();
            keys.read().iter().position(|(_, other)| *other == key)
        };
        let row = Memo::new(move |_| {
            let index = find_index()?;
            let row = feed.read().rows.get(index).cloned()?;
            let is_past_pass =
                matches!(&row, FeedRow::Pass(pass) if index > 0 || pass.ended.is_some());
            (!is_past_pass || shows_passes.get()).then_some(row)
        });
        let new_day = Memo::new(move |_| {
            let index = find_index()?;
            find_new_day(&feed.read().rows, index)
        });
        let is_unread = Memo::new(move |_| {
            row.read().as_ref().is_some_and(|row| unread.contains(&row.anchor()))
        });
        let mark = move || {
            is_unread.get().then(|| view! { <span class="sr-only unread-mark">"New"</span> })
        };
        let content = move || {
            let row = row.get()?;
            let anchor = row.anchor();
            let placement =
                Placement::Note { can_write: can_write.get(), is_expanded: expanded.get() };
            Some(match row {
                FeedRow::Pass(pass) => render_pass(anchor, pass, chips),
                FeedRow::Entry(entry) => {
                    let entry = render_entry(page, *entry, chips, placement);
                    view! { <article id=anchor class="note-entry">{mark} {entry}</article> }
                        .into_any()
                }
            })
        };
        view! { {move || new_day.get().map(render_day)} {content} }
    };
    let each = move || keys.read().iter().map(|(_, key)| *key).collect::<Vec<_>>();
    view! { {move || unread.render_bar()} <For each key=usize::clone children=row/> }
}

/// The time of the row at `index`, unless the entry above it is from the same day.
fn find_new_day(rows: &[FeedRow], index: usize) -> Option<Micros> {
    let at = rows.get(index)?.as_entry()?.recorded.at;
    let above = rows.get(..index)?.iter().rev().find_map(FeedRow::as_entry);
    above.is_none_or(|above| above.recorded.at.day() != at.day()).then_some(at)
}

fn render_day(at: Micros) -> AnyView {
    let clock = use_clock();
    let text = move || {
        let now = clock.get();
        let name = match now.secs().div_euclid(DAY_SECS) - at.secs().div_euclid(DAY_SECS) {
            0 => "Today, ",
            1 => "Yesterday, ",
            _ => "",
        };
        format!("{name}{}", short_date(at, now))
    };
    view! { <h3 class="group-header note-day">{text}</h3> }.into_any()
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
fn NewEntry(page: PageContext) -> impl IntoView {
    let action = Submission::to::<WriteParagraph>();
    let old_key = scope_to_account(&format!("inquest:draft:{}:paragraph", page.slug()));
    let buttons =
        view! { <button type="submit" class="button primary push">"Post"</button> }.into_any();
    view! {
        <CommandForm action name="paragraph" class="quick-note">
            <Composer page buttons>
                <TextArea
                    text=""
                    {..}
                    class="input"
                    name="text"
                    rows="1"
                    aria-label="New note"
                    placeholder="Add an update…"
                    data-key="n"
                    id="note-text"
                    data-old-key=old_key
                    required=true
                />
            </Composer>
        </CommandForm>
    }
}

pub(crate) fn render_note_menu(page: PageContext, feed: Memo<Feed>) -> AnyView {
    let query = use_query_map();
    let leads_passes = Memo::new(move |_| page.coordinates() && can_add(page));
    // The newest pass comes first. This is `None` without passes.
    let is_in_pass = Memo::new(move |_| match feed.read().rows.first()? {
        FeedRow::Pass(pass) => Some(pass.ended.is_none()),
        FeedRow::Entry(_) => None,
    });
    let render = move || {
        let query = query.get();
        let link = |text, name, value| MenuItem::link(text, url_with(query.clone(), name, value));
        let mut items = vec![if is_expanded(&query) {
            link("Back to the overview", "note", "rail")
        } else {
            link("Open at full width", "note", "full")
        }];
        if is_in_pass.get().is_some() {
            items.push(if shows_passes(&query) {
                link("Hide pass summaries", "passes", "hidden")
            } else {
                link("Show pass summaries", "passes", "shown")
            });
        }
        // Until the incident has a pass, only the palette offers one.
        if leads_passes.get() && is_in_pass.get().is_some() {
            items.push(MenuItem::dialog("Start a new pass", "start-pass", &[]));
            if is_in_pass.get() == Some(true) {
                items.push(MenuItem::dialog("End pass and summarize", "end-pass", &[]));
            }
        }
        menu("More for the running note", items)
    };
    render.into_any()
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
