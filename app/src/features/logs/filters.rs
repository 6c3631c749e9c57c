//! Filters: the buttons that add one, and the chips that show them.

use super::completion::{render_options, suggest_values};
use super::context::LogContext;
use super::search::Search;
use crate::ui::field::{SelectField, options};
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use api::explore::{Condition, Filter};
use leptos::ev::SubmitEvent;
use leptos::html;
use leptos::prelude::*;
use web_sys::FormData;

/// What the form offers: a label, its condition, and whether that is negated.
const OPERATORS: [(&str, Condition, bool); 8] = [
    ("is", Condition::Equals, false),
    ("is not", Condition::Equals, true),
    ("contains", Condition::Contains, false),
    ("does not contain", Condition::Contains, true),
    ("is at least", Condition::AtLeast, false),
    ("is below", Condition::Below, false),
    ("exists", Condition::Exists, false),
    ("does not exist", Condition::Exists, true),
];

/// A new filter replaces its duplicate and its opposite.
pub(super) fn add_filters(filters: &mut Vec<Filter>, added: &[Filter]) {
    for new in added {
        filters.retain(|old| Filter { is_negated: new.is_negated, ..old.clone() } != *new);
        filters.push(new.clone());
    }
}

/// Buttons that keep or drop the lines that pass `filter`.
pub(super) fn render_filter_buttons(context: LogContext, filter: Filter) -> AnyView {
    let button = |verb: &str, symbol: Icon, is_negated: bool| {
        let label = format!("Filter {verb} {}", filter.label());
        let filters = [Filter { is_negated, ..filter.clone() }];
        render_icon_button(label, symbol, Box::new(move || context.show_lines(&filters)))
    };
    view! {
        <span class="filter-buttons" hidden=move || !context.can_query.get()>
            {button("for", Icon::Plus, filter.is_negated)} {button("out", Icon::Minus, !filter.is_negated)}
        </span>
    }
    .into_any()
}

pub(super) fn render_icon_button(
    label: String,
    symbol: Icon,
    run: Box<dyn Fn() + Send>,
) -> AnyView {
    view! {
        <button
            type="button"
            class="icon-button needs-script"
            title=label.clone()
            aria-label=label
            on:click=move |_| run()
        >
            {icon(symbol)}
        </button>
    }
    .into_any()
}

#[component]
pub(super) fn FilterRow(search: Search) -> impl IntoView {
    let chips = move || {
        let (mut filters, pattern) = (search.filters.get(), search.pattern.get());
        let is_open =
            !pattern.filters.is_empty() && pattern.filters.iter().all(|it| filters.contains(it));
        filters.retain(|filter| !(is_open && pattern.filters.contains(filter)));
        let removed = [pattern.filters, pattern.bounds].concat();
        let pattern = is_open
            .then(|| render_chip(search, format!("Pattern: {}", pattern.template), false, removed));
        let chips = filters.into_iter().map(|filter| {
            let text = Filter { is_negated: false, ..filter.clone() }.label();
            render_chip(search, text, filter.is_negated, vec![filter])
        });
        pattern.into_iter().chain(chips).collect_view()
    };
    view! { <div class="cluster" role="group" aria-label="Filters">{chips} <AddFilter search/></div> }
}

fn render_chip(search: Search, text: String, is_negated: bool, removed: Vec<Filter>) -> AnyView {
    let label = format!("Remove filter {}{text}", if is_negated { "NOT " } else { "" });
    let not = is_negated.then(|| view! { <b>"NOT "</b> });
    let remove = move || {
        search.filters.update(|filters| filters.retain(|other| !removed.contains(other)));
        search.submit();
    };
    view! {
        <span class="filter">
            {not} <span class="truncate" title=text.clone()>{text.clone()}</span>
            {render_icon_button(label, Icon::Close, Box::new(remove))}
        </span>
    }
    .into_any()
}

#[component]
fn AddFilter(search: Search) -> impl IntoView {
    let (menu, form) = (NodeRef::<html::Details>::new(), NodeRef::<html::Form>::new());
    let (field, value) = (RwSignal::new(String::new()), RwSignal::new(String::new()));
    // Values are requested only once the field has been typed in full.
    let is_editing_value = RwSignal::new(false);
    let values = suggest_values(
        search,
        Signal::derive(move || is_editing_value.get().then(|| (field.get(), value.get()))),
    );
    let submit = move |event: SubmitEvent| {
        event.prevent_default();
        let data = form.get_untracked().and_then(|form| FormData::new_with_form(&form).ok());
        let chosen = data.and_then(|data| data.get("operator").as_string()).unwrap_or_default();
        let Some((_, condition, is_negated)) =
            OPERATORS.into_iter().find(|(label, ..)| *label == chosen)
        else {
            return;
        };
        let filter = Filter::new(field.get_untracked().trim(), condition, &value.get_untracked());
        search.filters.update(|filters| add_filters(filters, &[Filter { is_negated, ..filter }]));
        search.submit();
        is_editing_value.set(false);
        field.set(String::new());
        value.set(String::new());
        if let Some(menu) = menu.get_untracked() {
            menu.set_open(false);
        }
    };
    let [fields_id, values_id] = ["fields", "values"].map(|list| search.scope_id(list));
    let operators = options(&OPERATORS.map(|(label, ..)| (label, label)));
    view! {
        <details class="menu-anchor needs-script" aria-label="Add filter" node_ref=menu>
            <summary class="link">"Add filter"</summary>
            <div class="menu">
                <form class="stack log-menu-form" node_ref=form on:submit=submit>
                    <label class="field">
                        <b>"Field"</b>
                        <input
                            class="input"
                            required
                            autocomplete="off"
                            list=fields_id.clone()
                            prop:value=field
                            on:focus=move |_| is_editing_value.set(false)
                            on:input=move |event| field.set(event_target_value(&event))
                        />
                    </label>
                    <SelectField name="operator" label="Condition" options=operators/>
                    <label class="field">
                        <b>"Value"</b>
                        <input
                            class="input"
                            autocomplete="off"
                            list=values_id.clone()
                            prop:value=value
                            on:focus=move |_| is_editing_value.set(true)
                            on:input=move |event| value.set(event_target_value(&event))
                        />
                    </label>
                    {render_options(fields_id, Signal::derive(move || search.list_fields()))}
                    {render_options(values_id, values)}
                    <button class="button">"Add"</button>
                </form>
            </div>
        </details>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_filter_replaces_its_opposite() {
        let [error, warn] =
            ["error", "warn"].map(|level| Filter::new("level", Condition::Equals, level));
        let not_error = Filter { is_negated: true, ..error.clone() };
        let mut filters = vec![error, warn.clone()];
        add_filters(&mut filters, &[not_error.clone(), not_error.clone()]);
        assert_eq!(filters, [warn, not_error]);
    }
}
