//! Suggests field names, values and indices through the browser's own `<datalist>`.

use super::search::Search;
use super::task::{Outcome, follow};
use crate::ui::list::CollectView;
use crate::ui::reactive::effect;
use leptos::prelude::*;
use service_types::explore::{Content, Task};
use std::time::Duration;

/// Each request is recorded, so none is sent while the user types.
const TYPING_PAUSE: Duration = Duration::from_millis(500);

pub(super) fn render_options(id: String, values: Signal<Vec<String>>) -> AnyView {
    let options = move || {
        values.get().into_iter().map(|value| view! { <option value=value/> }).collect_view()
    };
    view! { <datalist id=id>{options}</datalist> }.into_any()
}

/// The values that a task on the last result lists. A failure lists none.
pub(super) fn load_values(search: Search, task: Signal<Option<Task>>) -> Signal<Vec<String>> {
    let outcome = RwSignal::new(Outcome::NotRun);
    let request = move || {
        let task = task.get()?;
        Some(search.shown.get_untracked()?.subject.run(&task))
    };
    follow(outcome, Box::new(request));
    Signal::derive(move || match outcome.read().ready() {
        Some(result) if task.read().as_ref() == Some(&result.task) => match &result.content {
            Content::Values(view) => view.values.iter().map(|row| row.value.clone()).collect(),
            _ => Vec::new(),
        },
        _ => Vec::new(),
    })
}

/// The start of a field's value, as the user has typed it.
#[derive(Clone, PartialEq)]
pub(super) struct TypedValue {
    pub(super) field: String,
    pub(super) prefix: String,
}

/// Completes a field's value: from the loaded lines at once, and from all lines after a pause.
pub(super) fn suggest_values(
    search: Search,
    typed: Signal<Option<TypedValue>>,
) -> Signal<Vec<String>> {
    let task = RwSignal::new(None);
    effect(move |_| {
        task.set(None);
        let Some(TypedValue { field, prefix }) = typed.get() else { return };
        // A name that no loaded line has is probably mistyped, and not worth a recorded request.
        if !untrack(|| search.list_fields()).contains(&field) {
            return;
        }
        let request = move || task.set(Some(Task::Complete { field, prefix }));
        if let Ok(timer) = set_timeout_with_handle(request, TYPING_PAUSE) {
            on_cleanup(move || timer.clear());
        }
    });
    let loaded = load_values(search, task.into());
    Signal::derive(move || {
        let mut values = loaded.get();
        let shown = search.shown.read();
        let Some(TypedValue { field, prefix }) = typed.get() else { return values };
        let summaries = shown.iter().flat_map(|shown| &shown.fields);
        for top in
            summaries.filter(|summary| summary.name == field).flat_map(|summary| &summary.top)
        {
            if top.value.starts_with(&prefix) && !values.contains(&top.value) {
                values.push(top.value.clone());
            }
        }
        values
    })
}

/// The whole query, with its last word completed in each possible way.
pub(super) fn suggest_queries(search: Search, typed: Signal<String>) -> Signal<Vec<String>> {
    let value = Memo::new(move |_| match find_last_word(&typed.read()) {
        LastWord { field: Some(field), prefix, .. } => {
            Some(TypedValue { field: field.to_owned(), prefix: prefix.to_owned() })
        }
        _ => None,
    });
    let values = suggest_values(search, value.into());
    Signal::derive(move || {
        let text = typed.get();
        let LastWord { before, field, prefix } = find_last_word(&text);
        if field.is_some() {
            return values.read().iter().map(|value| append_value(before, value)).collect();
        }
        let names = search.list_fields().into_iter();
        let names = names.filter(|name| !prefix.is_empty() && name.starts_with(prefix));
        names.map(|name| format!("{before}{name}:")).collect()
    })
}

/// Quotes the value if it needs quotes, or if the user has opened them.
fn append_value(before: &str, value: &str) -> String {
    let is_plain = value.chars().all(|letter| letter.is_alphanumeric() || "._".contains(letter));
    if is_plain && !before.ends_with('"') {
        return format!("{before}{value}");
    }
    let escaped = value.replace('\\', "\\\\").replace('"', "\\\"");
    format!("{}\"{escaped}\"", before.trim_end_matches('"'))
}

#[derive(Debug, PartialEq, Eq)]
struct LastWord<'a> {
    /// The query up to the word.
    before: &'a str,
    /// Set if the word is a value of this field.
    field: Option<&'a str>,
    /// The word as far as it has been typed.
    prefix: &'a str,
}

fn find_last_word(text: &str) -> LastWord<'_> {
    let (before, prefix) = split_last_word(text);
    // A value follows `name:`, with perhaps a space and an opening quote in between.
    let up_to_name = before.strip_suffix('"').unwrap_or(before).trim_end().strip_suffix(':');
    let field = up_to_name.map(split_last_word).map(|(_, name)| name);
    LastWord { before, field: field.filter(|name| !name.is_empty()), prefix }
}

/// The text before the last word, and that word, which may be empty.
fn split_last_word(text: &str) -> (&str, &str) {
    let is_in_word = |letter: char| !letter.is_whitespace() && !":\"()".contains(letter);
    let before = text.trim_end_matches(is_in_word);
    (before, text.strip_prefix(before).unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_word_is_a_name_or_a_value() {
        let cases = [
            ("a:1 and (serv", "a:1 and (", None, "serv"),
            ("not service.name: che", "not service.name: ", Some("service.name"), "che"),
            ("route:\"/ü", "route:\"", Some("route"), "/ü"),
            ("route:\"/a\"", "route:\"/a\"", None, ""),
        ];
        for (text, before, field, prefix) in cases {
            assert_eq!(find_last_word(text), LastWord { before, field, prefix });
        }
    }
}
