//! A searchable list for choosing evidence and other items.

use super::chip::{id_class, status_label};
use super::field::{TextField, use_hydrated};
use super::icon::{Icon, icon};
use super::list::CollectView;
use super::reactive::For;
use crate::live::Live;
use evidence::query::Query;
use ledger::id::AnyId;
use ledger::model::state::State;
use leptos::prelude::*;
use views::chip::{Chip, find_items, take_standing};
use views::item_title::item_title;

const MAX_OPTIONS: usize = 30;

/// Submits the chosen IDs as one field: `E-1, E-28:4`. Without JavaScript it is a text field.
#[component]
pub(crate) fn ItemPicker(
    name: &'static str,
    #[prop(into)] label: String,
    /// The ID letters to offer; all if empty.
    #[prop(optional)]
    kinds: &'static str,
    #[prop(optional, into)] value: String,
    /// An item that must not be offered.
    #[prop(optional)]
    except: Option<AnyId>,
    #[prop(optional)] single: bool,
    #[prop(optional)] required: bool,
) -> impl IntoView {
    let hydrated = use_hydrated();
    let ids = split_ids(&value);
    let initial = ids.join(", ");
    let selection = Selection { ids: RwSignal::new(ids), single };
    let query = RwSignal::new(String::new());
    move || {
        if !hydrated.get() {
            return view! { <TextField name label=label.clone() value=value.clone() required/> }
                .into_any();
        }
        view! {
            <fieldset class="field picker">
                <legend><b>{label.clone()}</b></legend>
                <input
                    type="hidden"
                    name=name
                    value=move || selection.ids.read().join(", ")
                    data-initial=initial.clone()
                    on:input=move |event| selection.ids.set(split_ids(&event_target_value(&event)))
                />
                <div class="cluster">
                    {move || selection.render()}
                    <input
                        class="input grow"
                        role="searchbox"
                        aria-label=label.clone()
                        placeholder="Search by text or ID"
                        autocomplete="off"
                        required=move || required && selection.ids.read().is_empty()
                        on:input=move |event| query.set(event_target_value(&event))
                    />
                </div>
                <Matches kinds except query selection/>
            </fieldset>
        }
        .into_any()
    }
}

fn split_ids(text: &str) -> Vec<String> {
    text.split([',', ' ']).filter(|id| !id.is_empty()).map(str::to_owned).collect()
}

#[derive(Clone, Copy)]
struct Selection {
    ids: RwSignal<Vec<String>>,
    single: bool,
}

impl Selection {
    fn toggle(self, id: &String) {
        let mut ids = self.ids.write();
        let was_selected = ids.contains(id);
        ids.retain(|other| other != id && !self.single);
        if !was_selected {
            ids.push(id.clone());
        }
    }

    fn render(self) -> AnyView {
        let button = move |id: String| {
            let (label, text) = (format!("Remove {id}"), id.clone());
            let remove = move |_| self.toggle(&id);
            view! {
                <button type="button" class="button" aria-label=label on:click=remove>
                    {text} {icon(Icon::Close)}
                </button>
            }
        };
        self.ids.get().into_iter().map(button).collect_view().into_any()
    }
}

#[component]
fn Matches(
    kinds: &'static str,
    except: Option<AnyId>,
    query: RwSignal<String>,
    selection: Selection,
) -> impl IntoView {
    let live = use_context::<Live>().unwrap_or_default();
    let listing = Memo::new(move |earlier: Option<&Listing>| {
        let query = query.get();
        let Some(incident) = live.room.get() else { return Listing::default() };
        let earlier = earlier.filter(|earlier| earlier.query == query);
        let listed = earlier.map(|earlier| earlier.rows.as_slice()).unwrap_or_default();
        let (words, line) = split_line_number(query.trim());
        let mut items = find_items(&incident.state, kinds, words, usize::MAX);
        items.retain(|item| Some(item.id) != except);
        let matches = items.len();
        let rows: Vec<Row> = keep_places(items, listed)
            .into_iter()
            .map(|item| Row::new(describe(&incident.state, item), line))
            .collect();
        let note = match matches {
            0 => Some("No matches"),
            _ if matches > rows.len() => Some("Search to find older items"),
            _ => None,
        };
        Listing { query, rows, note }
    });
    // Without keys, an update would give a row's checkbox to whichever item took its position.
    let rows = move || listing.read().rows.clone();
    let children = move |row: Row| row.render(selection);
    let note = move || listing.read().note.map(|note| view! { <p class="meta">{note}</p> });
    view! { <div class="picker-options"><For each=rows key=Row::clone children/> {note}</div> }
}

/// What one search offers.
#[derive(Default, PartialEq)]
struct Listing {
    query: String,
    rows: Vec<Row>,
    note: Option<&'static str>,
}

/// Keeps the listed items in their order and puts new ones last, so that no row moves under the
/// pointer while others write.
fn keep_places(mut matches: Vec<Chip>, listed: &[Row]) -> Vec<Chip> {
    let mut placed = Vec::new();
    let newest: Vec<AnyId> = matches.iter().take(MAX_OPTIONS).map(|item| item.id).collect();
    for id in listed.iter().map(|row| row.item).chain(newest) {
        if let Some(index) = matches.iter().position(|item| item.id == id) {
            placed.push(matches.remove(index));
        }
    }
    placed
}

/// Names a query by its title and result, and dates it by its window. Runs of one query differ in
/// little else. A hypothesis has its state in place of a time.
fn describe(state: &State, mut item: Chip) -> (Chip, String) {
    if let Some(standing) = take_standing(state, &mut item) {
        return (item, standing);
    }
    let run = if let AnyId::EvidenceId(id) = item.id { state.find_run(id) } else { None };
    let Some(Query { ask: spec, window }) = run.map(|run| &run.query) else {
        let time = item.at.short();
        return (item, time);
    };
    let title = item_title(state, item.id).unwrap_or_default();
    let result = item.shown.as_ref().map(|shown| shown.headline.rounded().phrase());
    let result = result.filter(|result| !result.is_empty()).map(|result| format!(" ({result})"));
    let time = if spec.is_timeless() {
        item.at.short()
    } else {
        format!("{}–{:.5}", window.start.short(), window.end.clock())
    };
    (Chip { text: title + &result.unwrap_or_default(), ..item }, time)
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct Row {
    item: AnyId,
    /// The ID, with the cited line if there is one.
    value: String,
    class: String,
    text: String,
    status: Option<&'static str>,
    time: String,
}

impl Row {
    fn new((item, time): (Chip, String), line: &str) -> Self {
        Self {
            item: item.id,
            value: format!("{}{line}", item.id),
            class: id_class(item.id, item.standing),
            status: status_label(item.standing),
            text: item.text,
            time,
        }
    }

    fn render(self, selection: Selection) -> AnyView {
        let Self { value, class, text, status, time, .. } = self;
        let id = StoredValue::new(value);
        view! {
            <label class="choice">
                <input
                    type="checkbox"
                    value=id.get_value()
                    prop:checked=move || selection.ids.read().contains(&id.get_value())
                    on:change=move |_| selection.toggle(&id.get_value())
                />
                <span class=class>{id.get_value()}</span>
                <span class="grow truncate">{text}</span>
                <span class="meta">{status} " " {time}</span>
            </label>
        }
        .into_any()
    }
}

/// Splits `E-28:4` into `E-28` and `:4`.
fn split_line_number(query: &str) -> (&str, &str) {
    match query.split_once(':') {
        Some((id, line)) if id.starts_with("E-") && line.parse::<u32>().is_ok() => {
            query.split_at(id.len())
        }
        _ => (query, ""),
    }
}
