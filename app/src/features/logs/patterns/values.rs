//! The most frequent values of a pattern's wildcard.

use crate::features::logs::context::LogContext;
use crate::features::logs::search::{OpenPattern, Tab};
use crate::ui::count::grouped;
use crate::ui::list::CollectView;
use leptos::prelude::*;
use service_types::explore::{Condition, Content, Filter, Language, Task, ValueCount};

pub(super) fn render_values(context: LogContext, pattern: OpenPattern, wildcard: u32) -> AnyView {
    let OpenPattern { template, filters, bounds } = pattern;
    let task = Task::PatternValues { template, wildcard, filters: [filters, bounds].concat() };
    let outcome = context.load(Signal::stored(Some(task)));
    let values = move || {
        let outcome = outcome.get();
        let Content::Values(view) = &outcome.ready()?.content else { return None };
        let rows = view.values.iter().map(|value| render_value(context, value));
        let others = (view.other > 0).then(|| {
            view! { <li class="meta"><span>{grouped(view.other)}</span> " " <span>"Other values"</span></li> }
        });
        Some(view! { <ul aria-label="Values">{rows.collect_view()} {others}</ul> })
    };
    view! {
        <div class="pattern-values">
            {values} <div role="status">{move || outcome.read().render_status()}</div>
        </div>
    }
    .into_any()
}

fn render_value(context: LogContext, ValueCount { value, count }: &ValueCount) -> AnyView {
    let text = Filter::new(Filter::ANY_FIELD, Condition::Contains, value).to_kql();
    let search = move |_| {
        context.refine(&|query| {
            query.search.language = Language::Kql;
            query.search.text.clone_from(&text);
            query.search.filters.clear();
        });
        context.search.tab.try_set(Tab::Lines);
    };
    view! {
        <li>
            <span>{grouped(*count)}</span> " "
            <button type="button" class="link" title="Search all logs for this value" on:click=search>
                {value.clone()}
            </button>
        </li>
    }
    .into_any()
}
