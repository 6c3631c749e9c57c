//! The title of a result's card, with its unit.

use evidence::reading::Headline;
use leptos::prelude::*;

/// A closing parenthesis, which has the filters of a query, is quieter than the name before it.
pub(super) fn render_title(title: &str, unit: Option<&'static str>) -> AnyView {
    let start = title.find(" (").filter(|_| title.ends_with([')', '…']));
    let (name, filters) = title.split_at(start.unwrap_or(title.len()));
    let unit = unit.filter(|unit| !name.contains(unit));
    view! {
        <h2>{name.to_owned()} <span class="result-filters">{filters.to_owned()}</span></h2>
        {unit.map(|unit| view! { " " <span class="meta">{unit}</span> })}
    }
    .into_any()
}

/// The unit of the source's values, which tables show without scaling them. A share is left out,
/// because its chart shows percentages.
pub(super) fn name_unit(headline: &Headline) -> Option<&'static str> {
    Some(match headline.unit.as_str() {
        "s" => "in seconds",
        "ms" => "in milliseconds",
        "µs" => "in microseconds",
        "ns" => "in nanoseconds",
        "bytes" => "in bytes",
        "bytes per second" => "in bytes per second",
        "per second" => "per second",
        _ => return None,
    })
}
