//! Links between the pages of a long list. The page number is a query parameter.

use super::query_string::with_param;
use leptos::prelude::*;
use leptos_router::hooks::{use_location, use_query_map};
use views::paging::Paging;

/// Reads a page number from the URL; 1 if there is none.
pub(crate) fn use_page_number(parameter: &'static str) -> Memo<usize> {
    let query = use_query_map();
    Memo::new(move |_| {
        query
            .with(|query| query.get_str(parameter).and_then(|number| number.parse().ok()))
            .unwrap_or(1)
    })
}

/// Renders nothing while the list fits on one page.
#[component]
pub(crate) fn Pager(
    #[prop(into)] paging: Signal<Paging>,
    /// What is listed, in the plural. Also the name of the query parameter.
    items: &'static str,
    /// The ID of the element at which the list begins.
    anchor: &'static str,
) -> impl IntoView {
    let location = use_location();
    let (path, search) = (location.pathname, location.search);
    let url = move |number: usize| {
        format!("{}{}#{anchor}", path.get(), with_param(&search.get(), items, &number.to_string()))
    };
    move || {
        let Paging { number, total, range, .. } = paging.get();
        let previous = (range.start > 0)
            .then(|| view! { <a class="button" rel="prev" href=url(number - 1)>"Previous"</a> });
        let next = (range.end < total)
            .then(|| view! { <a class="button" rel="next" href=url(number + 1)>"Next"</a> });
        let position = format!("{}\u{2013}{} of {total}", range.start + 1, range.end);
        (range.len() < total).then(|| {
            view! {
                <nav class="cluster pager" aria-label=format!("Pages of {items}")>
                    {previous}
                    <span class="meta">{position}</span>
                    {next}
                </nav>
            }
        })
    }
}
