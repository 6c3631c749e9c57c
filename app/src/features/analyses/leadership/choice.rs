//! The control that chooses the partitions to count.

use super::fetch::{Fetch, render_progress};
use super::screen::Screen;
use crate::api::leadership::{FetchPartitions, list_partition_choices};
use crate::ui::error::FormError;
use crate::ui::field::use_hydrated;
use crate::ui::form::form_error;
use crate::ui::list::CollectView;
use crate::ui::query_string::find_param;
use crate::ui::reactive::{For, effect, spawn_local};
use crate::ui::submission::Submission;
use kafka::PartitionChoice;
use leptos::ev::{KeyboardEvent, SubmitEvent};
use leptos::prelude::*;
use service_types::charts::Population;
use service_types::kafka_readings::PartitionNames;

/// The values of the options that reveal a text field. Those of an [`Entry`] have a slash.
const OTHER_TOPICS: &str = "topics";
const OTHER_GROUP: &str = "group";

/// A set of partitions in the list.
#[derive(Clone, PartialEq)]
struct Entry {
    name: String,
    /// The evidence that counts the set. Empty if `topics` describes it.
    of: String,
    topics: String,
    is_shown: bool,
}

impl Entry {
    fn read(population: &Population) -> Self {
        let param = |name| find_param(&population.query, name).unwrap_or_default();
        let Population { name, is_shown, .. } = population.clone();
        Self { name, of: param("of"), topics: param("topics"), is_shown }
    }

    fn to_value(&self) -> String {
        format!("{}/{}", self.of, self.topics)
    }
}

/// The sets that the server knows, and the current choice if it is none of them.
fn list_entries(screen: Screen) -> Vec<Entry> {
    let mut entries: Vec<Entry> =
        screen.stored.read().populations.iter().map(Entry::read).collect();
    let choice = screen.choice.get();
    let topics = choice.to_string();
    if !(screen.has_stored_counts.get() && entries.iter().any(|entry| entry.is_shown)) {
        for entry in &mut entries {
            entry.is_shown = entry.of.is_empty() && entry.topics == topics;
        }
    }
    if !entries.iter().any(|entry| entry.is_shown) {
        entries.push(Entry { name: choice.describe(), of: String::new(), topics, is_shown: true });
    }
    entries
}

#[derive(Clone, Copy)]
struct Chooser {
    screen: Screen,
    fetch: Fetch,
    action: Submission<()>,
    /// The value of the option that the user has moved to.
    picked: RwSignal<Option<String>>,
    typed: RwSignal<String>,
}

impl Chooser {
    /// Which kind of name the user types, if any.
    fn find_typed_kind(self) -> Option<&'static str> {
        let picked = self.picked.get()?;
        [OTHER_TOPICS, OTHER_GROUP].into_iter().find(|kind| *kind == picked)
    }

    fn apply(self) {
        let (Some(picked), typed) = (self.picked.get(), self.typed.get()) else { return };
        let (of, topics) = match picked.split_once('/') {
            Some((of, topics)) => (of, topics.to_owned()),
            None => {
                let prefix = if picked == OTHER_GROUP { "group:" } else { "" };
                let Some(choice) = PartitionChoice::parse(&format!("{prefix}{typed}")) else {
                    return;
                };
                ("", choice.to_string())
            }
        };
        let params = self.screen.choose_partitions(&topics, of);
        if self.screen.is_live() || !of.is_empty() || self.fetch.stream.read().is_none() {
            self.screen.open(&params);
        } else if !self.action.pending.get() {
            self.fetch.choose(self.action, &params);
        }
    }

    fn render_list(self, entries: Memo<Vec<Entry>>, shown: Memo<String>) -> AnyView {
        let options = move || {
            let others =
                [(OTHER_TOPICS, "other topics…"), (OTHER_GROUP, "another consumer group…")];
            let others = others.map(|(value, name)| (value.to_owned(), name.to_owned()));
            let known = entries.get().into_iter().map(|entry| (entry.to_value(), entry.name));
            known.chain(others).collect::<Vec<_>>()
        };
        let option = move |(value, name): (String, String)| {
            let own = value.clone();
            let is_selected =
                Memo::new(move |_| self.picked.get().unwrap_or_else(|| shown.get()) == own);
            view! { <option value=value selected=is_selected prop:selected=is_selected>{name}</option> }
        };
        // A closed list changes with every arrow key, so a choice by keyboard waits to be confirmed.
        let uses_keys = StoredValue::new(false);
        let press = move |event: KeyboardEvent| {
            uses_keys.set_value(true);
            if event.key() == "Enter" && self.picked.read().is_some() {
                event.prevent_default();
                self.apply();
            }
        };
        let pick = move |event| {
            self.picked
                .set(Some(event_target_value(&event)).filter(|value| *value != *shown.read()));
            self.typed.set(String::new());
            if !uses_keys.get_value() {
                self.apply();
            }
        };
        let is_hydrated = use_hydrated();
        view! {
            <select
                id="partitions"
                class="input"
                disabled=move || !is_hydrated.get()
                on:pointerdown=move |_| uses_keys.set_value(false)
                on:keydown=press
                on:change=pick
            >
                <For each=options key=Clone::clone children=option/>
            </select>
        }
        .into_any()
    }

    /// Listing the names is a request to the source, so it waits until this field is first shown.
    fn render_field(self) -> AnyView {
        let kind = Memo::new(move |_| self.find_typed_kind());
        let names = RwSignal::new(None::<PartitionNames>);
        effect(move |_| {
            if kind.read().is_some() && names.read_untracked().is_none() {
                let loading = list_partition_choices(self.screen.page.slug());
                spawn_local(async move {
                    names.try_set(loading.await.ok());
                });
            }
        });
        let field = move || {
            let is_group = kind.get()? == OTHER_GROUP;
            let suggestions = move || {
                let PartitionNames { topics, groups } = names.get().unwrap_or_default();
                let names = if is_group { groups } else { topics };
                names.into_iter().map(|name| view! { <option value=name/> }).collect_view()
            };
            Some(view! {
                <input
                    class="input"
                    list="partition-names"
                    autocomplete="off"
                    required
                    aria-label=if is_group { "Consumer group" } else { "Topics" }
                    placeholder=if is_group { "Name of the group" } else { "a, b or /regex/" }
                    prop:value=self.typed
                    on:input=move |event| self.typed.set(event_target_value(&event))
                />
                <datalist id="partition-names">{suggestions}</datalist>
            })
        };
        field.into_any()
    }
}

pub(super) fn render(screen: Screen, fetch: Fetch) -> AnyView {
    let action = Submission::to::<FetchPartitions>();
    let (picked, typed) = (RwSignal::new(None), RwSignal::new(String::new()));
    let chooser = Chooser { screen, fetch, action, picked, typed };
    let entries = Memo::new(move |_| list_entries(screen));
    let shown = Memo::new(move |_| {
        entries.read().iter().find(|entry| entry.is_shown).map(Entry::to_value).unwrap_or_default()
    });
    let error = form_error(action);
    // After a refusal, the list must again name the partitions whose counts are on the screen.
    effect(move |_| {
        if error.read().is_some() && untrack(|| chooser.find_typed_kind()).is_none() {
            picked.set(None);
        }
    });
    let submit = move |event: SubmitEvent| {
        event.prevent_default();
        chooser.apply();
    };
    let links = move || {
        let link = |Entry { name, of, topics, is_shown }| {
            let url = screen.link_to(&screen.choose_partitions(&topics, &of));
            view! { <a href=url aria-current=is_shown.then_some("true")>{name}</a> }
        };
        entries.get().into_iter().map(link).collect_view()
    };
    view! {
        <form class="cluster partition-choice" on:submit=submit>
            <label for="partitions">"Partitions of"</label>
            {chooser.render_list(entries, shown)}
            <span class="cluster without-script">{links}</span>
            {chooser.render_field()}
            <button type="submit" class="button" hidden=move || picked.read().is_none()>"Show"</button>
            {render_progress(action)}
            <FormError error/>
        </form>
    }
    .into_any()
}
