//! The Leadership page: how many partitions each broker leads, beside its stall signals.

mod sections;
mod selection;
mod slider;

use super::controls::{query_button, select_part, write_button};
use crate::api::leadership::leadership_dashboard;
use crate::features::charts::cards::offer_leadership;
use crate::features::charts::refresh::keep_current;
use crate::layout::frame::{Tab, in_frame};
use crate::ui::asof::fetched_time;
use crate::ui::error::FormError;
use crate::ui::icon::Icon;
use crate::ui::page::{PageContext, use_slug};
use crate::ui::status::{Tone, empty_state, notice};
use api::charts::LeadershipDashboard;
use api::error::ApiError;
use api::records::{LeadershipParams, MissingMinute, Page};
use evidence::time::Micros;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;

type Data = RwSignal<LeadershipDashboard>;

const QUESTION: &str = "How many partitions does each broker lead?";

#[component]
pub fn LeadershipPageView() -> impl IntoView {
    let (slug, query) = (use_slug(), use_query_map());
    let params = Memo::new(move |_| selection::read_params(&query.read()));
    let page = Resource::new_serde_wb(
        move || (slug.get(), params.get()),
        move |(slug, params)| async move {
            let page = leadership_dashboard(slug, params.clone(), fetched_time(query)).await?;
            Ok::<_, ApiError>(Page { frame: page.frame, view: (params, page.view) })
        },
    );
    in_frame(page, || Tab::Leadership, body)
}

fn body(page: PageContext, (params, initial): (LeadershipParams, LeadershipDashboard)) -> AnyView {
    let (params, data) = (StoredValue::new(params), RwSignal::new(initial));
    let is_stale = keep_current(data, page.frame.read_value().seq, move |at| {
        let loading = leadership_dashboard(page.slug(), params.get_value(), at);
        async move { Ok(loading.await?.view) }
    });
    let show_time = Callback::new(move |at: Micros| {
        params.update_value(|params| {
            params.of = data.read_untracked().page.ask.over.clone();
            params.at = at.rfc3339();
            selection::write_url(params);
        });
        is_stale.set(true);
    });
    view! {
        <main id="main" class="page stack kafka" tabindex="-1">
            <header class="page-header">
                <h1>"Leadership"</h1>
                <div class="cluster push">
                    {write_button("Import CLI output", "kafka-import", &[("page", "leadership")])}
                    {query_button(page, "query-leadership", QUESTION)}
                </div>
            </header>
            <Show when=move || !data.read().page.readings.is_empty()>{selection::form(data)}</Show>
            <FormError error=select_part(data, |data| data.page.unread.clone())/>
            {move || data.read().page.missed.map(|missed| missing_time(page, missed))}
            {headline(page, data)}
            {sections::cards(page, data, show_time)}
        </main>
    }
    .into_any()
}

fn headline(page: PageContext, data: Data) -> AnyView {
    let texts = select_part(data, |data| {
        (data.page.said.clone(), data.page.advice.clone(), data.has_warning)
    });
    let render = move || {
        let (summary, advice, has_warning) = texts.get();
        if summary.is_empty() {
            let text = "Query Kafka's metrics, or import the output of kafka-topics --describe.";
            let offer = Some(offer_leadership(page));
            let content = empty_state(Icon::Bars, "No leadership data yet", text, offer);
            return view! { <div class="card card-body">{content}</div> }.into_any();
        }
        notice(if has_warning { Tone::Warning } else { Tone::Info }, format!("{summary} {advice}"))
    };
    render.into_any()
}

fn missing_time(page: PageContext, missed: MissingMinute) -> AnyView {
    let MissingMinute { of, asked, shown, other } = missed;
    let link = other.map(|other| {
        let url = page.path(&format!("leadership?of={other}&minute={}", asked.rfc3339()));
        view! { <a href=url>{format!("Show {} from {other}", asked.short())}</a> }
    });
    let text = format!("{of} has no sample at {}. Showing {}. ", asked.short(), shown.short());
    notice(Tone::Warning, (text, link))
}
