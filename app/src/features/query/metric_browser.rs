//! Searches the metrics that have data in the editor's time range, and starts a query from one.

use crate::api::results::browse_metrics;
use crate::ui::count::grouped_len;
use crate::ui::error::ErrorPanel;
use crate::ui::list::CollectView;
use crate::ui::query_fields::Draft;
use crate::ui::reactive::{Show, effect, spawn_local};
use crate::ui::stream_context::StreamContext;
use evidence::telemetry::FAMILY_SUFFIXES;
use ledger::id::Slug;
use leptos::html;
use leptos::prelude::*;
use service_types::error::ApiError;
use service_types::metrics::{MetricEntry, MetricListing, MetricSearch};
use std::time::Duration;

const TYPING_PAUSE: Duration = Duration::from_millis(200);

type Listing = RwSignal<Option<Result<MetricListing, ApiError>>>;

#[component]
pub(super) fn MetricBrowser(draft: Draft) -> impl IntoView {
    let (text, chosen) = (RwSignal::new(String::new()), RwSignal::new(String::new()));
    let metrics = follow_search(draft, move || Some((text.get(), String::new())));
    let input = NodeRef::<html::Input>::new();
    effect(move |_| {
        let _ = input.get().map(|input| input.focus());
    });
    let status = move || match metrics.get() {
        None => "Loading…".to_owned(),
        Some(Ok(MetricListing { entries, total })) if entries.len() < total => {
            format!("First {} of {} in this time range", entries.len(), grouped_len(total))
        }
        Some(Ok(listing)) => format!("{} in this time range", listing.total),
        Some(Err(_)) => String::new(),
    };
    let rows = move || render_list(metrics, &|entry| render_metric(entry, chosen, draft));
    view! {
        <section class="card metric-browser" aria-label="Metric browser">
            <header class="card-header">
                <h2>"Metrics"</h2>
                <input
                    class="input grow"
                    type="search"
                    aria-label="Search metrics"
                    placeholder="Search names and help texts"
                    node_ref=input
                    on:input=move |event| text.set(event_target_value(&event))
                />
                <span class="meta" role="status">{status}</span>
            </header>
            {rows}
        </section>
    }
}

/// Loads the listing for the text and metric that `search` returns, once typing pauses.
fn follow_search(draft: Draft, search: impl Fn() -> Option<(String, String)> + 'static) -> Listing {
    let stream = expect_context::<StreamContext>().stream.get_value();
    let (slug, listing, latest) =
        (expect_context::<Slug>(), Listing::new(None), StoredValue::new(0_u32));
    effect(move |_| {
        let Some((text, metric)) = search() else { return };
        let search = MetricSearch { text, metric, from: draft.from.get(), to: draft.to.get() };
        let (slug, stream, number) = (slug.clone(), stream.clone(), latest.get_value() + 1);
        latest.set_value(number);
        let load = move || {
            spawn_local(async move {
                let loaded = browse_metrics(slug, stream, search).await;
                if latest.try_get_value() == Some(number) {
                    listing.try_set(Some(loaded));
                }
            });
        };
        if let Ok(timer) = set_timeout_with_handle(load, TYPING_PAUSE) {
            on_cleanup(move || timer.clear());
        }
    });
    listing
}

fn render_list(listing: Listing, render: &dyn Fn(MetricEntry) -> AnyView) -> Option<AnyView> {
    Some(match listing.get()? {
        Ok(listing) => {
            view! { <ul>{listing.entries.into_iter().map(render).collect_view()}</ul> }.into_any()
        }
        Err(error) => view! { <ErrorPanel error what="load the list"/> }.into_any(),
    })
}

fn render_metric(entry: MetricEntry, chosen: RwSignal<String>, draft: Draft) -> AnyView {
    let (name, help) = (entry.name.clone(), entry.help.clone());
    let (label, metric) = (format!("Use {name}"), StoredValue::new(entry));
    let is_open = move || *chosen.read() == metric.read_value().name;
    let toggle =
        move |_| chosen.set(if is_open() { String::new() } else { metric.get_value().name });
    let choose = move |_| draft.text.set(write_query(&metric.read_value(), None));
    view! {
        <li>
            <div class="cluster">
                <button type="button" class="link" aria-expanded=move || is_open().to_string() on:click=toggle>
                    <code>{name}</code>
                </button>
                <span class="meta grow">{help}</span>
                <button type="button" class="button" aria-label=label on:click=choose>"Use"</button>
            </div>
            <Show when=is_open>{render_labels(metric, draft)}</Show>
        </li>
    }
    .into_any()
}

fn render_labels(metric: StoredValue<MetricEntry>, draft: Draft) -> AnyView {
    let labels = follow_search(draft, move || Some((String::new(), metric.try_get_value()?.name)));
    let render = move |MetricEntry { name, values, total_values, .. }: MetricEntry| {
        let more = total_values.saturating_sub(values.len());
        let buttons = values.into_iter().map(|value| {
            let query = write_query(&metric.read_value(), Some((name.as_str(), value.as_str())));
            let choose = move |_| draft.text.set(query.clone());
            view! { <button type="button" class="filter" on:click=choose><span class="truncate">{value}</span></button> }
        });
        let buttons = buttons.collect_view();
        let more = (more > 0).then(
            || view! { <span class="meta">{format!("and {} more", grouped_len(more))}</span> },
        );
        view! { <li class="cluster"><b>{name}</b> {buttons} {more}</li> }.into_any()
    };
    let note = move || match labels.get() {
        None => Some("Loading…".to_owned()),
        Some(Ok(MetricListing { total: 0, .. })) => Some("No labels".to_owned()),
        Some(Ok(MetricListing { entries, total })) if entries.len() < total => {
            Some(format!("First {} of {total} labels", entries.len()))
        }
        Some(_) => None,
    };
    view! { <div class="labels">{move || render_list(labels, &render)} <p class="meta">{note}</p></div> }
        .into_any()
}

/// A counter is read as a rate, a histogram's buckets as their 95th percentile, and the sum of a
/// histogram or summary as the mean.
fn write_query(metric: &MetricEntry, label: Option<(&str, &str)>) -> String {
    let name = metric.name.as_str();
    let selector = write_selector(name, label);
    let is_gauge = metric.help.starts_with("gauge");
    let is_counter = metric.help.starts_with("counter");
    if name.ends_with("_bucket") && label.is_none_or(|(label, _)| label != "le") {
        return format!("histogram_quantile(0.95, sum by (le) (rate({selector}[5m])))");
    }
    if let Some(family) = name.strip_suffix("_sum")
        && !is_gauge
        && !is_counter
    {
        let count = write_selector(&format!("{family}_count"), label);
        return format!("rate({selector}[5m]) / rate({count}[5m])");
    }
    let has_suffix = FAMILY_SUFFIXES.iter().any(|suffix| name.ends_with(suffix));
    if is_counter || (has_suffix && !is_gauge) { format!("rate({selector}[5m])") } else { selector }
}

fn write_selector(name: &str, label: Option<(&str, &str)>) -> String {
    let quote = |text: &str| serde_json::Value::from(text).to_string();
    let is_plain = |name: &str| {
        name.chars().all(|letter| letter.is_ascii_alphanumeric() || "_:".contains(letter))
    };
    let matcher = label.map(|(label, value)| {
        let label = if is_plain(label) { label.to_owned() } else { quote(label) };
        format!("{label}={}", quote(value))
    });
    match (is_plain(name), matcher) {
        (true, None) => name.to_owned(),
        (true, Some(matcher)) => format!("{name}{{{matcher}}}"),
        (false, None) => format!("{{{}}}", quote(name)),
        (false, Some(matcher)) => format!("{{{},{matcher}}}", quote(name)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_query_suits_the_type_of_the_metric() {
        for (name, help, label, expected) in [
            ("up", "", Some(("job", "a\"b")), r#"up{job="a\"b"}"#),
            ("sent_total", "", None, "rate(sent_total[5m])"),
            ("locks_count", "gauge: Locks held", None, "locks_count"),
            ("http.sent", "counter", None, r#"rate({"http.sent"}[5m])"#),
            ("t_sum", "summary: Time", None, "rate(t_sum[5m]) / rate(t_count[5m])"),
            ("t_sum", "", Some(("a", "b")), r#"rate(t_sum{a="b"}[5m]) / rate(t_count{a="b"}[5m])"#),
            ("lag_sum", "gauge: Lag of a topic", None, "lag_sum"),
            ("t_bucket", "", None, "histogram_quantile(0.95, sum by (le) (rate(t_bucket[5m])))"),
        ] {
            let metric = MetricEntry { name: name.into(), help: help.into(), ..Default::default() };
            assert_eq!(write_query(&metric, label), expected);
        }
    }
}
