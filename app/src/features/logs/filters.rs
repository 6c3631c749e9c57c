//! Filters: the buttons that add one, and the chips that show them.

use super::completion::{TypedValue, render_options, suggest_values};
use super::context::LogContext;
use super::search::Search;
use crate::ui::field::{SelectField, options};
use crate::ui::icon::{Icon, icon};
use leptos::ev::SubmitEvent;
use leptos::html;
use leptos::prelude::*;
use service_types::explore::{Condition, Filter};
use web_sys::FormData;

/// A condition that the form offers.
struct Operator {
    label: &'static str,
    condition: Condition,
    is_negated: bool,
}

const OPERATORS: [Operator; 8] = [
    Operator { label: "is", condition: Condition::Equals, is_negated: false },
    Operator { label: "is not", condition: Condition::Equals, is_negated: true },
    Operator { label: "contains", condition: Condition::Contains, is_negated: false },
    Operator { label: "does not contain", condition: Condition::Contains, is_negated: true },
    Operator { label: "is at least", condition: Condition::AtLeast, is_negated: false },
    Operator { label: "is below", condition: Condition::Below, is_negated: false },
    Operator { label: "exists", condition: Condition::Exists, is_negated: false },
    Operator { label: "does not exist", condition: Condition::Exists, is_negated: true },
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
        let mut filters = search.filters.get();
        let pattern = search.pattern.get();
        let mut chips = Vec::new();
        // An open pattern's filters share one chip, for as long as the search has them all.
        let has_all = pattern.filters.iter().all(|filter| filters.contains(filter));
        if has_all && !pattern.filters.is_empty() {
            filters.retain(|filter| !pattern.filters.contains(filter));
            let text = format!("Pattern: {}", pattern.template);
            chips.push(render_chip(
                search,
                text,
                false,
                [pattern.filters, pattern.bounds].concat(),
            ));
        }
        for filter in filters {
            let text = Filter { is_negated: false, ..filter.clone() }.label();
            chips.push(render_chip(search, text, filter.is_negated, vec![filter]));
        }
        chips
    };
    let scope = move || render_scope(search);
    view! { <div class="cluster" role="group" aria-label="Filters">{scope} {chips} <AddFilter search/></div> }
}

/// The incident's scope as a chip, or the button that brings it back.
fn render_scope(search: Search) -> Option<AnyView> {
    let is_scoped = search.is_scoped.get();
    let toggle = move || {
        search.is_scoped.set(!is_scoped);
        search.submit_refined();
    };
    if is_scoped {
        let label = "Remove filter Incident's scope".to_owned();
        let remove = render_icon_button(label, Icon::Close, Box::new(toggle));
        return Some(
            view! { <span class="filter"><span>"Incident's scope"</span> {remove}</span> }
                .into_any(),
        );
    }
    search.offers_scope.then(|| {
        view! { <button type="button" class="link needs-script" on:click=move |_| toggle()>"Limit to scope"</button> }
            .into_any()
    })
}

/// Its button takes the filters in `removed` out of the search, and runs that again.
fn render_chip(search: Search, text: String, is_negated: bool, removed: Vec<Filter>) -> AnyView {
    let label = format!("Remove filter {}{text}", if is_negated { "NOT " } else { "" });
    let not = is_negated.then(|| view! { <b>"NOT "</b> });
    let remove = move || {
        search.filters.update(|filters| filters.retain(|other| !removed.contains(other)));
        search.submit_refined();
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
    let menu = NodeRef::<html::Details>::new();
    let form = NodeRef::<html::Form>::new();
    let field = RwSignal::new(String::new());
    let value = RwSignal::new(String::new());
    // Values are requested only once the field has been typed in full.
    let is_editing_value = RwSignal::new(false);
    let typed = Signal::derive(move || {
        if !is_editing_value.get() {
            return None;
        }
        Some(TypedValue { field: field.get(), prefix: value.get() })
    });
    let values = suggest_values(search, typed);
    let submit = move |event: SubmitEvent| {
        event.prevent_default();
        let Some(Operator { condition, is_negated, .. }) = read_operator(form) else { return };
        let filter = Filter::new(field.get_untracked().trim(), condition, &value.get_untracked());
        search.filters.update(|filters| add_filters(filters, &[Filter { is_negated, ..filter }]));
        search.submit_refined();
        is_editing_value.set(false);
        field.set(String::new());
        value.set(String::new());
        if let Some(menu) = menu.get_untracked() {
            menu.set_open(false);
        }
    };
    let [fields_id, values_id] = ["fields", "values"].map(|list| search.scope_id(list));
    let operators = options(&OPERATORS.map(|operator| (operator.label, operator.label)));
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
                            spellcheck="false"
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
                            spellcheck="false"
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

fn read_operator(form: NodeRef<html::Form>) -> Option<Operator> {
    let data = FormData::new_with_form(&form.get_untracked()?).ok()?;
    let chosen = data.get("operator").as_string()?;
    OPERATORS.into_iter().find(|operator| operator.label == chosen)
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
