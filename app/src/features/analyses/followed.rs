//! Shows the present on a Kafka page, with links to its worst moment and its stored evidence.

use super::controls::select_part;
use super::page::{Loaded, follow_params, reload_with_params};
use super::panels::{banner, card, table_card};
use crate::api::kafka_readings::{StoreReading, load_followed_page};
use crate::features::charts::inline::create_hover_target;
use crate::features::charts::refresh::{PRESENT_INTERVAL, keep_current, poll, reload_with_status};
use crate::markup::fragments::CURRENT_SECS;
use crate::ui::analysis_links::{name_page, write_query};
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::icon::Icon;
use crate::ui::page::PageContext;
use crate::ui::reactive::{For, Show};
use crate::ui::status::{Tone, notice, status};
use crate::ui::submission::Submission;
use crate::ui::time::use_clock;
use leptos::prelude::*;
use service_types::analyses::Params;
use service_types::kafka_readings::{FollowedPage, PageReading, ReadingTime};

#[derive(Clone, Copy)]
pub(super) struct Followed {
    page: PageContext,
    analysis: &'static str,
    params: Memo<Params>,
    pub moment: ReadingTime,
    pub data: RwSignal<Option<FollowedPage>>,
    /// Whether there is no reading to show instead of the stored evidence.
    pub shows_stored: Signal<bool>,
}

impl Followed {
    pub fn start(page: PageContext, analysis: &'static str, (loaded, initial): &Loaded) -> Self {
        let (moment, data) =
            (ReadingTime::choose(loaded), RwSignal::new(initial.result.followed.clone()));
        let params = follow_params(loaded.clone());
        let is_stale = keep_current(data, page.frame.read_value().seq, move |at| {
            let loading =
                load_followed_page(page.slug(), analysis.to_owned(), params.get_untracked());
            async move { if at.is_none() { loading.await } else { Ok(None) } }
        });
        reload_with_params(params, loaded.clone(), is_stale);
        reload_with_status(page, is_stale);
        let interval = Memo::new(move |_| {
            let has_problem = data.read().as_ref()?.problem.is_some();
            (moment == ReadingTime::Now || has_problem).then_some(PRESENT_INTERVAL)
        });
        poll(is_stale, interval);
        let shows_stored =
            select_part(data, |data| data.as_ref().is_none_or(|data| data.reading.is_none()));
        Self { page, analysis, params, moment, data, shows_stored }
    }

    /// Each part is drawn again only when it changes, so that the controls keep the focus.
    pub fn render(self) -> AnyView {
        let tables = self.select(|reading| reading.tables.clone());
        view! {
            {self.render_status(Signal::stored(true))}
            {self.render_charts()}
            {move || Some(tables.get()?.into_iter().map(table_card).collect_view())}
        }
        .into_any()
    }

    /// Which time is shown and, while `warns` is set, why there is no current reading.
    pub fn render_status(self, warns: Signal<bool>) -> AnyView {
        let is_followed = select_part(self.data, Option::is_some);
        let problem = self.follow_problem();
        let warning = move || {
            let problem = problem.get().filter(|_| warns.get())?;
            Some(notice(Tone::Warning, format!("No current reading. {problem}")))
        };
        view! { <Show when=move || is_followed.get()>{self.render_toolbar(problem)}</Show> {warning} }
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

    pub fn select<Part: PartialEq + Send + Sync + 'static>(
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
        let has_minute = move || !self.params.read().get("minute").is_empty();
        let link = |moment: ReadingTime, key: &'static str, text: &'static str| {
            let url = move || {
                let mut params = self.params.get();
                params.0.retain(|name, _| matches!(name.as_str(), "topics" | "sum"));
                params.0.insert("moment".to_owned(), key.to_owned());
                self.page.path(&(name_page(self.analysis) + &write_query(&params)))
            };
            let is_current = move || {
                let is_earlier = moment == ReadingTime::Now && has_minute();
                (moment == self.moment && !is_earlier).then_some("true")
            };
            view! { <a href=url aria-current=is_current>{text}</a> }
        };
        let at = self.select(|reading| reading.at);
        let latest = self.select(|reading| reading.times.last().copied());
        let age = move || {
            let at = at.get()?;
            let is_latest = !has_minute() && latest.get().flatten() <= Some(at);
            Some(if self.moment == ReadingTime::Now && is_latest && problem.read().is_none() {
                status(Tone::Success, Icon::Dot, &format!("Live, read at {} UTC", at.clock()))
            } else {
                status(Tone::Warning, Icon::Clock, &format!("As of {} UTC", at.day_time()))
            })
        };
        view! {
            <div class="cluster">
                <nav class="segmented" aria-label="Time shown">
                    {link(ReadingTime::Now, "", "Now")}
                    {link(ReadingTime::Worst, "worst", "Worst moment")}
                    {link(ReadingTime::Stored, "stored", "Stored evidence")}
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
        let topics = self.select(|reading| reading.choice.to_string());
        let class = if analysis == "leadership" { "button primary" } else { "button" };
        let form = move || {
            let stream = stream.get()?;
            Some(view! {
                <CommandForm action name="store-reading" class="push" answers_here=true>
                    {hidden("analysis", analysis)} {hidden("stream", stream.0)}
                    {move || at.get().map(|at| hidden("at", at.0.to_string()))}
                    {move || topics.get().map(|topics| hidden("topics", topics))}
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
