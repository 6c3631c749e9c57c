//! Kafka's tab Leadership: which partitions each broker leads, and what they carry.

mod chart;
mod choice;
mod fetch;
mod screen;
mod sections;
mod table;

use self::fetch::Fetch;
use self::screen::Screen;
use self::sections::Sections;
use super::controls::{select_part, styled_query_button, write_button};
use super::kafka_header::render_kafka_header;
use super::page::Loaded;
use super::panels::{chart_headline, styled_finding_button};
use crate::ui::error::FormError;
use crate::ui::page::PageContext;
use crate::ui::reactive::Show;
use crate::ui::refocus::refocus_after_render;
use crate::ui::status::{Tone, notice};
use leptos::prelude::*;
use service_types::error::ApiError;
use service_types::placement::Measure;
use service_types::records::MissingMinute;

const QUESTION: &str = "How many partitions does each broker lead?";

pub(super) fn view(page: PageContext, loaded: Loaded) -> Result<AnyView, ApiError> {
    // Choosing other partitions builds the page again.
    refocus_after_render();
    let screen = Screen::new(page, loaded)?;
    let Screen { stored, followed, has_counts, has_stored_counts, .. } = screen;
    let (fetch, sections) = (Fetch::new(screen), Sections::new(page, stored));
    let error = select_part(stored, move |stored| {
        stored.dashboard.page.unread.clone().filter(|_| followed.shows_stored.get())
    });
    let missed = select_part(stored, move |stored| {
        stored.dashboard.page.missed.filter(|_| has_stored_counts.get())
    });
    // Otherwise the error or the card already says why there is no reading.
    let warns = Signal::derive(move || has_counts.get() && error.read().is_none());
    let main = view! {
        <main id="main" class="page stack kafka" tabindex="-1">
            {render_kafka_header(page, "Leadership", render_buttons(screen))}
            {followed.render_status(warns)}
            <FormError error/>
            {move || missed.get().map(|missed| explain_missing_time(screen, missed))}
            <section class="card" aria-label="Partitions led">
                <div class="card-body stack">
                    <div class="cluster">{choice::render(screen, fetch)} {render_measures(screen)}</div>
                    <Show when=move || has_counts.get() fallback=move || explain_absence(screen, fetch)>
                        {render_answer(screen)}
                    </Show>
                </div>
                <Show when=move || has_stored_counts.get()>{sections.render_source()}</Show>
            </section>
            {table::render(screen, fetch)}
            <Show when=move || has_stored_counts.get()>{sections.render_cards()}</Show>
        </main>
    };
    Ok(main.into_any())
}

fn render_buttons(screen: Screen) -> AnyView {
    let draft = select_part(screen.stored, |stored| {
        let page = &stored.dashboard.page;
        let section = page.sheets.first()?;
        let resolved = [("of", page.ask.of.clone()), ("minute", page.ask.at.clone())];
        Some((page.stream.clone()?, section.claim.clone()?, section.cites.clone(), resolved))
    });
    let finding = move || {
        let (stream, text, cites, resolved) =
            draft.get().filter(|_| screen.has_stored_counts.get())?;
        Some(styled_finding_button("button primary", &stream, &text, &cites, &resolved))
    };
    let query = move || {
        // Once there is something to see, recording it is the page's main command.
        let class = if screen.has_counts.get() { "button" } else { "button primary" };
        let topics = screen.choice.read().to_string();
        styled_query_button(
            screen.page,
            class,
            "query-leadership",
            QUESTION,
            &[("topics", &topics)],
        )
    };
    let import = write_button("Import CLI output", "kafka-import", &[("page", "leadership")]);
    (import, query, finding).into_any()
}

fn render_measures(screen: Screen) -> AnyView {
    let link = |measure: Measure| {
        let key = if measure == Measure::default() { "" } else { measure.key() };
        let is_current = move || (screen.read_measure() == measure).then_some("true");
        let url = move || screen.link(&[("sum", key)]);
        view! { <a href=url aria-current=is_current data-noscroll="">{measure.label()}</a> }
    };
    let links = Measure::ALL.into_iter().map(link).collect_view();
    view! { <nav class="segmented push" aria-label="Sum for each leader">{links}</nav> }.into_any()
}

fn render_answer(screen: Screen) -> AnyView {
    let texts = screen.select(|counts| (counts.headline.clone(), counts.lines.clone()));
    let headline = move || {
        let (headline, lines) = texts.get();
        chart_headline(headline, lines)
    };
    (headline, chart::render_chart(screen, screen.select(|counts| counts.chart.clone()))).into_any()
}

/// Says why there are no counts, and how to get them.
fn explain_absence(screen: Screen, fetch: Fetch) -> AnyView {
    let reasons = select_part(screen.stored, move |stored| {
        let problem = screen.followed.data.read().as_ref().and_then(|live| live.problem.clone());
        let mut reasons: Vec<String> =
            problem.or_else(|| stored.lack.clone()).into_iter().collect();
        if reasons.is_empty() && stored.dashboard.snapshot.is_empty() {
            reasons.extend(Some(stored.headline.clone()).filter(|text| !text.is_empty()));
            reasons.extend(stored.caveats.iter().cloned());
        }
        if reasons.is_empty() {
            let advice = "Query Kafka's metrics, or import the output of kafka-topics --describe.";
            reasons.push(advice.to_owned());
        }
        reasons
    });
    let headline = move || {
        let title = format!("No counts for the partitions of {}", screen.choice.read().describe());
        chart_headline(title, reasons.get())
    };
    (headline, fetch.offer()).into_any()
}

fn explain_missing_time(screen: Screen, missed: MissingMinute) -> AnyView {
    let MissingMinute { of, asked, shown, other } = missed;
    let link = other.map(|other| {
        let url = screen.link(&[("of", &other.to_string()), ("minute", &asked.rfc3339())]);
        view! { <a href=url>{format!("Show {} from {other}", asked.short())}</a> }
    });
    let text = format!("{of} has no sample at {}. Showing {}. ", asked.short(), shown.short());
    notice(Tone::Warning, (text, link))
}
