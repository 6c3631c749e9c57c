//! Suggests field names, values and indices through the browser's own `<datalist>`.

use super::search::Search;
use super::task::{Outcome, follow};
use crate::ui::list::CollectView;
use crate::ui::reactive::effect;
use api::explore::{Content, Task};
use leptos::prelude::*;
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
        Some(search.shown.get_untracked()?.0.run(&task))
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

/// Completes a field's value: from the loaded lines at once, and from all lines after a pause.
pub(super) fn suggest_values(
    search: Search,
    typed: Signal<Option<(String, String)>>,
) -> Signal<Vec<String>> {
    let task = RwSignal::new(None);
    effect(move |_| {
        task.set(None);
        let Some((field, prefix)) = typed.get() else { return };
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
        let (mut values, shown) = (loaded.get(), search.shown.read());
        let (Some((field, prefix)), Some((_, fields))) = (typed.get(), shown.as_ref()) else {
            return values;
        };
        for top in
            fields.iter().filter(|summary| summary.name == field).flat_map(|summary| &summary.top)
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
        LastWord { field: Some(field), prefix, .. } => Some((field.to_owned(), prefix.to_owned())),
        _ => None,
    });
    let values = suggest_values(search, value.into());
    Signal::derive(move || {
        let text = typed.get();
        let LastWord { before, field, prefix } = find_last_word(&text);
        if field.is_some() {
            let quote = |value: &String| value.replace('\\', "\\\\").replace('"', "\\\"");
            let is_plain = |letter: char| letter.is_alphanumeric() || "._".contains(letter);
            let needs_quotes =
                |value: &String| before.ends_with('"') || !value.chars().all(is_plain);
            let start = before.trim_end_matches('"');
            let complete = |value: &String| {
                if needs_quotes(value) {
                    format!("{start}\"{}\"", quote(value))
                } else {
                    format!("{start}{value}")
                }
            };
            return values.read().iter().map(complete).collect();
        }
        let names = search.list_fields().into_iter();
        let names = names.filter(|name| !prefix.is_empty() && name.starts_with(prefix));
        names.map(|name| format!("{before}{name}:")).collect()
    })
}

#[derive(Debug, PartialEq, Eq)]
struct LastWord<'a> {
    before: &'a str,
    /// Set if the word is a value of this field.
    field: Option<&'a str>,
    prefix: &'a str,
}

fn find_last_word(text: &str) -> LastWord<'_> {
    fn split(text: &str) -> (&str, &str) {
        let before = text
            .trim_end_matches(|letter: char| !letter.is_whitespace() && !":\"()".contains(letter));
        (before, text.strip_prefix(before).unwrap_or_default())
    }
    let (before, prefix) = split(text);
    let name_end = before.strip_suffix('"').unwrap_or(before).trim_end().strip_suffix(':');
    let field = name_end.map(|text| split(text).1).filter(|name| !name.is_empty());
    LastWord { before, field, prefix }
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
