//! Shows the present on a Kafka page, with links to its worst moment and its stored evidence.

use super::controls::select_part;
use super::page::Loaded;
use super::panels::{banner, card, chart_headline, table_card};
use crate::api::kafka_readings::{StoreReading, load_followed_page};
use crate::features::charts::inline::create_hover_target;
use crate::features::charts::refresh::{PRESENT_INTERVAL, keep_current, poll, reload_with_status};
use crate::markup::fragments::CURRENT_SECS;
use crate::ui::analysis_links::name_page;
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::icon::Icon;
use crate::ui::page::PageContext;
use crate::ui::reactive::{For, Show};
use crate::ui::status::{Tone, notice, status};
use crate::ui::submission::Submission;
use crate::ui::time::use_clock;
use leptos::prelude::*;
use service_types::kafka_readings::{FollowedPage, PageReading, ReadingTime};

#[derive(Clone, Copy)]
pub(super) struct Followed {
    page: PageContext,
    analysis: &'static str,
    moment: ReadingTime,
    data: RwSignal<Option<FollowedPage>>,
    /// Whether there is no reading to show instead of the stored evidence.
    pub shows_stored: Signal<bool>,
}

impl Followed {
    pub fn start(page: PageContext, analysis: &'static str, (params, initial): &Loaded) -> Self {
        let (moment, data) =
            (ReadingTime::choose(params), RwSignal::new(initial.result.followed.clone()));
        let is_stale = keep_current(data, page.frame.read_value().seq, move |at| {
            let loading = load_followed_page(page.slug(), analysis.to_owned(), moment);
            async move { if at.is_none() { loading.await } else { Ok(None) } }
        });
        reload_with_status(page, is_stale);
        let interval = Memo::new(move |_| {
            let has_problem = data.read().as_ref()?.problem.is_some();
            (moment == ReadingTime::Now || has_problem).then_some(PRESENT_INTERVAL)
        });
        poll(is_stale, interval);
        let shows_stored =
            select_part(data, |data| data.as_ref().is_none_or(|data| data.reading.is_none()));
        Self { page, analysis, moment, data, shows_stored }
    }

    /// Each part is drawn again only when it changes, so that the controls keep the focus.
    pub fn render(self) -> AnyView {
        let is_followed = select_part(self.data, Option::is_some);
        let problem = self.follow_problem();
        let warning =
            move || Some(notice(Tone::Warning, format!("No current reading. {}", problem.get()?)));
        let tables = self.select(|reading| reading.tables.clone());
        view! {
            <Show when=move || is_followed.get()>{self.render_toolbar(problem)}</Show>
            {warning}
            {if self.has_one_chart() { self.render_only_chart() } else { self.render_charts() }}
            {move || Some(tables.get()?.into_iter().map(table_card).collect_view())}
        }
        .into_any()
    }

    fn has_one_chart(self) -> bool {
        self.analysis == "leadership"
    }

    /// The headline and the chart share a card, as they do for stored evidence.
    fn render_only_chart(self) -> AnyView {
        let texts = self.select(|reading| (reading.headline.clone(), reading.caveats.clone()));
        let headline = move || texts.get().map(|(lead, caveats)| chart_headline(lead, caveats));
        let html = self.select(|reading| reading.charts.first().map(|chart| chart.html.clone()));
        let html = move || html.get().flatten().unwrap_or_default();
        view! {
            <Show when=move || !self.shows_stored.get()>
                <section class="card card-body stack" aria-label="Partitions led">
                    {headline} <div node_ref=create_hover_target() inner_html=html></div>
                </section>
            </Show>
        }
        .into_any()
    }

    fn render_charts(self) -> AnyView {
        let texts = self.select(|reading| {
            (reading.has_warning, reading.headline.clone(), reading.caveats.clone())
        });
        let headline = move || {
            let (has_warning, headline, caveats) = texts.get()?;
            Some(banner(if has_warning { Tone::Warning } else { Tone::Info }, headline, caveats))
        };
        let titles = self.select(|reading| {
            reading.charts.iter().map(|chart| chart.title.clone()).collect::<Vec<_>>()
        });
        view! {
            {headline}
            <For
                each=move || titles.get().unwrap_or_default()
                key=Clone::clone
                children=move |title| self.render_chart(title)
            />
        }
        .into_any()
    }

    fn select<Part: PartialEq + Send + Sync + 'static>(
        self,
        select: impl Fn(&PageReading) -> Part + Send + Sync + 'static,
    ) -> Signal<Option<Part>> {
        select_part(self.data, move |data| data.as_ref()?.reading.as_ref().map(&select))
    }

    fn follow_problem(self) -> Signal<Option<String>> {
        let clock = use_clock();
        select_part(self.data, move |data| {
            let data = data.as_ref()?;
            if self.moment == ReadingTime::Now
                && data.checked_at.plus_secs(CURRENT_SECS) < clock.get()
            {
                return Some("This page has not been updated for a minute.".to_owned());
            }
            data.problem.clone()
        })
    }

    fn render_toolbar(self, problem: Signal<Option<String>>) -> AnyView {
        let link = |moment: ReadingTime, query: &str, text: &'static str| {
            let url = self.page.path(&format!("{}{query}", name_page(self.analysis)));
            view! { <a href=url aria-current=(moment == self.moment).then_some("true")>{text}</a> }
        };
        let at = self.select(|reading| reading.at);
        let age = move || {
            let at = at.get()?;
            Some(if self.moment == ReadingTime::Now && problem.read().is_none() {
                status(Tone::Success, Icon::Dot, &format!("Live, read at {} UTC", at.clock()))
            } else {
                status(Tone::Warning, Icon::Clock, &format!("As of {} UTC", at.day_time()))
            })
        };
        view! {
            <div class="cluster">
                <nav class="segmented" aria-label="Time shown">
                    {link(ReadingTime::Now, "", "Now")}
                    {link(ReadingTime::Worst, "?moment=worst", "Worst moment")}
                    {link(ReadingTime::Stored, "?moment=stored", "Stored evidence")}
                </nav>
                {age}
                {self.offer_finding()}
            </div>
        }
        .into_any()
    }

    /// Storing a reading runs queries, so it is offered only to those who may query its stream.
    fn offer_finding(self) -> AnyView {
        let Self { page, analysis, .. } = self;
        let stream = select_part(self.data, move |data| {
            let stream = data.as_ref().filter(|data| data.reading.is_some())?.stream.clone()?;
            (page.can_write() && page.header.read().me.asks.contains(&stream)).then_some(stream)
        });
        let (action, at) = (Submission::to::<StoreReading>(), self.select(|reading| reading.at));
        let class = if self.has_one_chart() { "button primary" } else { "button" };
        let form = move || {
            let stream = stream.get()?;
            Some(view! {
                <CommandForm action name="store-reading" class="push" answers_here=true>
                    {hidden("analysis", analysis)} {hidden("stream", stream.0)}
                    {move || at.get().map(|at| hidden("at", at.0.to_string()))}
                    <button type="submit" class=class>"Record as a finding"</button>
                </CommandForm>
            })
        };
        form.into_any()
    }

    fn render_chart(self, title: String) -> AnyView {
        let (heading, element) = (title.clone(), create_hover_target());
        let html = self.select(move |reading| {
            let chart = reading.charts.iter().find(|chart| chart.title == title);
            chart.map(|chart| chart.html.clone()).unwrap_or_default()
        });
        let html = move || html.get().unwrap_or_default();
        let body = view! { <div class="card-body" node_ref=element inner_html=html></div> };
        card(&heading, "", ().into_any(), body.into_any())
    }
}
