//! What the page shows, whether it is read live or stored, and the URLs that change it.

use crate::features::analyses::followed::Followed;
use crate::features::analyses::page::{Current, Loaded, follow, read_details};
use crate::live::Live;
use crate::ui::analysis_links::write_query;
use crate::ui::as_of::with_time;
use crate::ui::page::PageContext;
use evidence::time::{Micros, Window};
use kafka::PartitionChoice;
use leptos::prelude::*;
use leptos_router::NavigateOptions;
use leptos_router::hooks::use_navigate;
use service_types::analyses::Params;
use service_types::charts::LeadershipDisplay;
use service_types::error::ApiError;
use service_types::kafka_readings::{PageReading, ReadingTime};
use service_types::placement::{Measure, PartitionTable, PlacementDisplay};
use service_types::records::NOTHING;

/// The counts of the chosen partitions.
#[derive(Clone, Default, PartialEq)]
pub(super) struct Counts {
    pub at: Micros,
    pub headline: String,
    /// The lines below the headline.
    pub lines: Vec<String>,
    /// Markup in which all user text is escaped.
    pub chart: String,
    /// The times that can be chosen, in order.
    pub times: Vec<Micros>,
    /// `None` without a history.
    pub window: Option<Window>,
    pub table: Option<PartitionTable>,
    /// Whether single partitions are read only on request.
    pub wants_fetch: bool,
    /// The path of the table's download, within the incident.
    pub file: String,
}

impl Counts {
    fn from_reading(reading: &PageReading, params: &Params) -> Self {
        let counts = Self {
            at: reading.at,
            headline: reading.headline.clone(),
            lines: reading.caveats.clone(),
            chart: reading.charts.first().map(|chart| chart.html.clone()).unwrap_or_default(),
            times: reading.times.clone(),
            window: reading.window,
            table: None,
            wants_fetch: reading.wants_fetch,
            file: format!("leadership/partitions.csv{}", write_query(params)),
        };
        counts.add_placement(reading.placement.clone())
    }

    fn from_evidence(stored: &LeadershipDisplay) -> Option<Self> {
        let times = if stored.has_lanes { stored.dashboard.times.clone() } else { Vec::new() };
        let counts = Self {
            at: stored.dashboard.snapshot.first()?.as_of?,
            headline: stored.headline.clone(),
            lines: stored.caveats.clone(),
            chart: stored.chart.clone(),
            window: times
                .first()
                .zip(times.last())
                .and_then(|(start, end)| Window::new(*start, *end)),
            times,
            table: None,
            wants_fetch: true,
            file: format!("leadership/table.csv?{}", stored.placement_file),
        };
        Some(counts.add_placement(stored.placement.clone()))
    }

    fn add_placement(mut self, placement: Option<PlacementDisplay>) -> Self {
        let Some(PlacementDisplay { sentence, sums, table }) = placement else { return self };
        if let Some(sums) = sums {
            // The caveats go on from the count of partitions, which therefore stays above them.
            self.lines.insert(0, std::mem::replace(&mut self.headline, sums.headline));
            self.chart = sums.html;
        } else if !sentence.is_empty() {
            self.lines.insert(0, sentence);
        }
        Self { table: Some(table), ..self }
    }
}

/// Pairs of a parameter and its new value. An empty value removes the parameter.
type Changes<'a> = &'a [(&'a str, &'a str)];

struct Navigation {
    url: String,
    /// Whether it replaces the entry in the browser's history.
    replaces: bool,
}

#[derive(Clone, Copy)]
pub(super) struct Screen {
    pub page: PageContext,
    pub params: Memo<Params>,
    pub stored: RwSignal<LeadershipDisplay>,
    pub followed: Followed,
    pub choice: Memo<PartitionChoice>,
    pub counts: Memo<Option<Counts>>,
    pub has_counts: Signal<bool>,
    pub has_stored_counts: Signal<bool>,
    live: Live,
    navigate: Callback<Navigation>,
}

impl Screen {
    pub fn new(page: PageContext, loaded: Loaded) -> Result<Self, ApiError> {
        let followed = Followed::start(page, "leadership", &loaded);
        let asked = PartitionChoice::parse(&loaded.0.get("topics"));
        let Current { data: stored, params } =
            follow(page, loaded, read_details::<LeadershipDisplay>)?;
        let choice = Memo::new(move |_| {
            let read =
                followed.data.with(|live| Some(live.as_ref()?.reading.as_ref()?.choice.clone()));
            read.or_else(|| asked.clone()).unwrap_or_else(|| stored.read().choice.clone())
        });
        let counts = Memo::new(move |_| {
            if let Some(reading) =
                followed.data.read().as_ref().and_then(|live| live.reading.as_ref())
            {
                return Some(Counts::from_reading(reading, &params.read()));
            }
            // Stored evidence stands in for a reading only if it counts the same partitions.
            stored.with(|stored| {
                Counts::from_evidence(stored).filter(|_| stored.choice == *choice.read())
            })
        });
        let has_counts = Memo::new(move |_| counts.read().is_some());
        let has_stored_counts = Memo::new(move |_| has_counts.get() && followed.shows_stored.get());
        let navigate = use_navigate();
        Ok(Self {
            page,
            params,
            stored,
            followed,
            choice,
            counts,
            has_counts: has_counts.into(),
            has_stored_counts: has_stored_counts.into(),
            live: use_context::<Live>().unwrap_or_default(),
            navigate: Callback::new(move |Navigation { url, replaces }| {
                navigate(
                    &url,
                    NavigateOptions { replace: replaces, scroll: false, ..Default::default() },
                );
            }),
        })
    }

    /// A part of the counts, or its default while there are none.
    pub fn select<Part>(self, select: fn(&Counts) -> Part) -> Signal<Part>
    where
        Part: Default + PartialEq + Send + Sync + 'static,
    {
        Memo::new(move |_| self.counts.read().as_ref().map(select).unwrap_or_default()).into()
    }

    pub fn read_param(self, name: &str) -> String {
        self.params.read().get(name)
    }

    pub fn read_measure(self) -> Measure {
        Measure::find(&self.read_param("sum")).unwrap_or_default()
    }

    /// Whether the server reads a choice of partitions as soon as a URL names it.
    pub fn is_live(self) -> bool {
        self.followed.moment != ReadingTime::Stored && self.followed.data.read().is_some()
    }

    /// The time as of which the whole incident is shown, if that is not now.
    pub fn read_past_time(self) -> Option<Micros> {
        self.live.past.at.get()
    }

    /// The URL of this page with some parameters changed.
    pub fn link(self, changes: Changes<'_>) -> String {
        self.link_to(&change(self.params.get(), changes))
    }

    pub fn link_to(self, params: &Params) -> String {
        let url = self.page.path(&format!("leadership{}", write_query(params)));
        with_time(&url, &self.page.slug(), self.read_past_time()).unwrap_or(url)
    }

    /// The parameters that show other partitions with the same measure and times.
    pub fn choose_partitions(self, topics: &str, of: &str) -> Params {
        let mut params = self.params.get();
        params.0.retain(|name, _| matches!(name.as_str(), "sum" | "minute" | "then" | "moment"));
        if self.followed.data.read().is_some() && !self.is_live() {
            params = change(params, &[("moment", "stored")]);
        }
        change(params, &[("topics", topics), ("of", of)])
    }

    pub fn open(self, params: &Params) {
        self.navigate.run(Navigation { url: self.link_to(params), replaces: false });
    }

    pub fn show_time(self, at: Micros) {
        let mut params = change(self.params.get(), &[("minute", &at.rfc3339())]);
        if self.followed.shows_stored.get() {
            // The lanes may come from other evidence than the counts, and only that has their times.
            let ask = &self.stored.read().dashboard.page.ask;
            if ask.over != ask.of && ask.over != NOTHING {
                params = change(params, &[("of", &ask.over)]);
            }
        } else {
            params = change(params, &[("moment", "")]);
            let latest = self.counts.with(|counts| counts.as_ref()?.times.last().copied());
            if self.followed.moment == ReadingTime::Now && latest == Some(at) {
                params = change(params, &[("minute", "")]);
            }
        }
        self.navigate.run(Navigation { url: self.link_to(&params), replaces: true });
    }
}

pub(super) fn change(mut params: Params, changes: Changes<'_>) -> Params {
    for (name, value) in changes {
        params.0.insert((*name).to_owned(), (*value).to_owned());
    }
    params.0.retain(|_, value| !value.is_empty());
    params
}
