//! The cards of leadership for the overview, and the bars of the stall signal.

use super::analysis::ClusterAnalysis;
use super::{Loader, is_close};
use analysis::framework::registry::Context;
use charts::LeadershipLayout;
use charts::inline::{Bar, BarChart, Status, Tone};
use evidence::time::Micros;
use kafka::{Condition, Signal};
use ledger::model::event::Pin;
use service_types::charts::{ChartCard, ChartLinks};
use service_types::records::{LeadershipParams, NOTHING};
use std::cmp::Reverse;
use url::form_urlencoded;

const MAX_BARS: usize = 20;
/// The overview does not search larger files for tool output.
pub(super) const MAX_SEARCHED_BYTES: u64 = 4 << 20;
pub(super) const DIRECTORY_OFFLINE: Status =
    Status { tone: Tone::Danger, label: "Log directory offline" };

/// The card of a pin, or of the default reading. Also returns why a reading could not be shown.
pub(super) async fn build_card(
    context: &dyn Context,
    pin: Option<&Pin>,
) -> (Option<ChartCard>, String) {
    let store = context.evidence();
    let field = |name: &str| {
        let mut fields = form_urlencoded::parse(pin.map_or("", |pin| &pin.view).as_bytes());
        fields.find(|(key, _)| key == name).map(|(_, value)| value.into_owned()).unwrap_or_default()
    };
    let is_history = field("part") == "history";
    let of = pin.map(|pin| pin.evidence.to_string()).unwrap_or_default();
    let params = LeadershipParams {
        over: if is_history { of.clone() } else { NOTHING.to_owned() },
        of,
        at: field("minute"),
        topics: field("topics"),
        signal: field("signal"),
        ..LeadershipParams::default()
    };
    let loader = Loader::new(store);
    let readings = loader.list_readings_up_to(MAX_SEARCHED_BYTES).await;
    let mut loaded = loader.view(params.clone(), &readings, Micros(0)).await.unwrap_or_default();
    // Earlier releases stored pins with topics that their evidence cannot count, and showed all.
    if loaded.lack.is_some() {
        let params = LeadershipParams { topics: String::new(), ..params };
        loaded = loader.view(params, &readings, Micros(0)).await.unwrap_or_default();
    }
    let Some(view) = loaded.view else { return (None, loaded.notices.join(" ")) };
    let card =
        if is_history { view.analysis.history_card() } else { Some(view.analysis.overview_card()) };
    let Some(mut card) = card else { return (None, String::new()) };
    match context.draw_leadership(&view.analysis.to_chart(), LeadershipLayout::Card).await {
        Ok(drawing) => card.html = drawing.html.into_string(),
        Err(error) => return (None, error.to_string()),
    }
    if let Some(title) = store.state().title(card.links.pin.evidence) {
        title.clone_into(&mut card.title);
    }
    (Some(card), String::new())
}

impl ClusterAnalysis {
    /// The card of the partitions led, which has no drawing yet, and the stall signal's bars.
    pub(super) fn snapshot_cards(&self) -> Vec<ChartCard> {
        let leaders = ChartCard { title: "Partitions led".to_owned(), ..self.overview_card() };
        std::iter::once(leaders).chain(self.signal_card()).collect()
    }

    /// Whether something has failed, brokers are stalled, or sources disagree.
    pub(super) fn has_warning(&self) -> bool {
        let distribution = &self.snapshot.distribution;
        distribution.totals().is_none()
            || distribution.needs_repair()
            || distribution.counts().brokers.iter().any(|broker| broker.out.is_some())
            || self.find_warning().is_some()
            || self.ranking.as_ref().is_some_and(|ranked| ranked.worst_stall().is_some())
    }

    pub(super) fn history_links(&self) -> Option<ChartLinks> {
        let view = encode(&[("part", "history"), ("topics", &self.params.topics)]);
        let section = 1 + usize::from(self.comparison.is_some());
        Some(self.links(Pin { evidence: self.history.as_ref()?.id, view }, "history", section))
    }

    fn links(&self, pin: Pin, part: &str, section: usize) -> ChartLinks {
        let chart = self.build_query_string(&[("file", "true"), ("part", part)]);
        let table = self.build_query_string(&[("sheet", &section.to_string())]);
        ChartLinks {
            page: format!("leadership?of={}&{}", pin.evidence, pin.view),
            svg: format!("leadership/chart.svg?{chart}"),
            csv: format!("leadership/table.csv?{table}"),
            pin,
        }
    }

    fn overview_card(&self) -> ChartCard {
        let LeadershipParams { at, topics, signal, .. } = &self.params;
        let is_default = self.default_signal.is_some_and(|id| id.to_string() == *signal);
        let signal = if is_default { "" } else { signal };
        let view = encode(&[("minute", at), ("topics", topics), ("signal", signal)]);
        let links = self.links(Pin { evidence: self.snapshot.id, view }, "ranking", 0);
        ChartCard {
            detail: self.to_chart().headline().lead,
            warning: self.find_warning(),
            as_of: Some(self.snapshot.at),
            ..ChartCard::new(self.add_topics("Leadership per broker"), links)
        }
    }

    fn history_card(&self) -> Option<ChartCard> {
        let history = self.history.as_ref()?;
        Some(ChartCard {
            detail: self.to_chart().headline().lead,
            as_of: Some(history.window.end),
            ..ChartCard::new(self.add_topics("Partitions led over time"), self.history_links()?)
        })
    }

    pub(super) fn add_topics(&self, title: &str) -> String {
        match &self.population {
            Some(words) => format!("{title}, for {words}"),
            None => title.to_owned(),
        }
    }

    pub(super) fn find_warning(&self) -> Option<String> {
        if self.disagreements.iter().any(|one| one.is_direct()) {
            return Some("Sources disagree".to_owned());
        }
        let distribution = &self.snapshot.distribution;
        if let Some(count) = distribution.counts().no_leader.filter(|count| *count > 0) {
            return Some(format!("{count} without a leader"));
        }
        let coverage = distribution.coverage();
        let reporting = coverage.reporting.filter(|count| *count < coverage.expected)?;
        Some(format!("{reporting} of {} reporting", coverage.expected))
    }

    fn signal_card(&self) -> Option<ChartCard> {
        let ranked = self.ranking.as_ref()?;
        let (title, unit, factor) = match &ranked.signal {
            Signal::FollowerLocalTime => ("FetchFollower local time", "ms", 1.0),
            Signal::ProcessorIdle => ("Network threads idle", "%", 100.0),
            Signal::ProcessorIdlePercent => ("Network threads idle", "%", 1.0),
            Signal::RequestQueue => ("Request queue size", "", 1.0),
            Signal::Other(names) => (names.as_str(), "", 1.0),
        };
        let all = &self.snapshot.distribution.counts().brokers;
        let mut rows: Vec<_> = ranked.rows.iter().collect();
        rows.sort_by_key(|row| Reverse(row.broker.led));
        let bars = rows.into_iter().map(|row| Bar {
            name: row.broker.label(all),
            value: row.value.map(|value| value * factor),
            status: row.condition.map(describe_condition),
        });
        let (title, unit) = (title.to_owned(), unit.to_owned());
        let chart = BarChart { title, bars: bars.collect(), unit };
        let detail = match ranked.ranking.as_ref().map(|rank| (rank.same_order, rank.spearman)) {
            Some((true, Some(_))) => "Same rank order as partitions led".to_owned(),
            Some((false, Some(rho))) => format!("Rank correlation {rho:.2}"),
            _ => "Not ranked".to_owned(),
        };
        let is_current = is_close(ranked.at, self.snapshot.at);
        let pin = Pin { evidence: ranked.id, view: String::new() };
        Some(ChartCard {
            detail,
            warning: (!is_current).then(|| format!("From {}", ranked.at.short())),
            html: chart.to_rows(MAX_BARS),
            ..ChartCard::new(&chart.title, ChartLinks::for_item(ranked.id.into(), pin))
        })
    }
}

/// Only a stall has colour.
fn describe_condition(condition: Condition) -> Status {
    let status = to_status(condition);
    if condition.stall().is_some() { status } else { Status { tone: Tone::Neutral, ..status } }
}

pub(super) fn to_status(condition: Condition) -> Status {
    let (tone, label) = match condition {
        Condition::Blocked => (Tone::Danger, "Blocked"),
        Condition::Elevated => (Tone::Warning, "Slow fetches"),
        Condition::Clean | Condition::AtBaseline => (Tone::Success, "No stall seen"),
        Condition::Starting => (Tone::Info, "Starting"),
        Condition::Falling => (Tone::Info, "Recovering"),
        _ => (Tone::Warning, "Over limit"),
    };
    Status { tone, label }
}

pub(super) fn encode(fields: &[(&str, &str)]) -> String {
    let fields = fields.iter().filter(|(_, value)| !value.is_empty());
    form_urlencoded::Serializer::new(String::new()).extend_pairs(fields).finish()
}
