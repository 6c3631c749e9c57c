//! Kafka's tab Leadership: how many partitions each broker leads, beside its stall signals.

mod chart;
mod sections;
mod selection;

use super::controls::{select_part, styled_query_button, write_button};
use super::followed::Followed;
use super::kafka_header::render_kafka_header;
use super::page::{Current, Loaded, follow, read_details};
use super::panels::{banner, styled_finding_button};
use crate::features::charts::cards::offer_leadership;
use crate::ui::error::FormError;
use crate::ui::icon::Icon;
use crate::ui::page::PageContext;
use crate::ui::reactive::Show;
use crate::ui::status::{Tone, empty_state, notice};
use evidence::time::Micros;
use leptos::prelude::*;
use service_types::charts::LeadershipDisplay;
use service_types::error::ApiError;
use service_types::records::MissingMinute;

type Data = RwSignal<LeadershipDisplay>;

const QUESTION: &str = "How many partitions does each broker lead?";

pub(super) fn view(page: PageContext, loaded: Loaded) -> Result<AnyView, ApiError> {
    let followed = Followed::start(page, "leadership", &loaded);
    let Current { data, params, is_stale } =
        follow(page, loaded, read_details::<LeadershipDisplay>)?;
    let show_time = Callback::new(move |at: Micros| {
        let (of, minute) = (data.read_untracked().dashboard.page.ask.over.clone(), at.rfc3339());
        selection::write_url(&of, &minute);
        params.update_value(|params| {
            params.0.extend([("of".to_owned(), of), ("minute".to_owned(), minute)]);
        });
        is_stale.set(true);
    });
    let stored = move || {
        view! {
            <Show when=move || !data.read().dashboard.page.readings.is_empty()>{selection::form(data)}</Show>
            <FormError error=select_part(data, |data| data.dashboard.page.unread.clone())/>
            {move || data.read().dashboard.page.missed.map(|missed| missing_time(page, missed))}
            {explain_absence(page, data)}
            {sections::cards(page, data, show_time)}
        }
        .into_any()
    };
    let draft = select_part(data, |data| {
        let page = &data.dashboard.page;
        let section = page.sheets.first()?;
        let resolved = [("of", page.ask.of.clone()), ("minute", page.ask.at.clone())];
        Some((page.stream.clone()?, section.claim.clone()?, section.cites.clone(), resolved))
    });
    let finding = move || {
        let (stream, text, cites, resolved) =
            draft.get().filter(|_| followed.shows_stored.get())?;
        Some(styled_finding_button("button primary", &stream, &text, &cites, &resolved))
    };
    // Once there is something to see, recording it is the page's main command.
    let has_chart = Memo::new(move |_| !followed.shows_stored.get() || draft.read().is_some());
    let query = move || {
        let class = if has_chart.get() { "button" } else { "button primary" };
        styled_query_button(page, class, "query-leadership", QUESTION)
    };
    let buttons = view! {
        {write_button("Import CLI output", "kafka-import", &[("page", "leadership")])}
        {query}
        {finding}
    };
    let main = view! {
        <main id="main" class="page stack kafka" tabindex="-1">
            {render_kafka_header(page, "Leadership", buttons.into_any())}
            {followed.render()}
            {move || followed.shows_stored.get().then(|| untrack(stored))}
        </main>
    };
    Ok(main.into_any())
}

/// Says why there is no chart.
fn explain_absence(page: PageContext, data: Data) -> AnyView {
    let texts = select_part(data, |data| {
        data.dashboard.snapshot.is_empty().then(|| (data.headline.clone(), data.caveats.clone()))
    });
    let render = move || {
        let (summary, caveats) = texts.get()?;
        if summary.is_empty() {
            let text = "Query Kafka's metrics, or import the output of kafka-topics --describe.";
            let offer = Some(offer_leadership(page));
            let content = empty_state(Icon::Bars, "No leadership data yet", text, offer);
            return Some(view! { <div class="card card-body">{content}</div> }.into_any());
        }
        Some(banner(Tone::Warning, summary, caveats))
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
