//! Requests for charts, and the charts that the server draws for a page.

use crate::placement::PlacementDisplay;
use crate::records::{LeadershipPage, LeadershipParams};
use evidence::time::Micros;
use kafka::PartitionChoice;
use ledger::id::{ActionId, AnyId};
use ledger::model::event::{Milestone, Pin};
use ledger::model::state::{EvidenceKind, Progress, State};
use ledger::rules::Verdict;
use safe_html::Html;
use serde::{Deserialize, Serialize};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;
use views::chip::Chips;
use views::time_axis::Metric;

/// Starts the view of a pinned action's chart. The action's ID follows.
pub const ACTION_VIEW: &str = "action=";

/// Options for the chart of evidence or of a measured action. Times are Unix milliseconds.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct ChartRequest {
    /// Adds a title and a caption, for use outside the page.
    pub file: bool,
    /// Omits markers, because a historical view must not show later ones.
    pub alone: bool,
    /// Selects the chart as the post-mortem shows it.
    pub document: bool,
    /// The start of the time axis. Defaults to the query's window.
    pub from: Option<i64>,
    pub to: Option<i64>,
    /// The start of a baseline window. Selects a small chart with its value range as a band.
    pub noise_from: Option<i64>,
    pub noise_to: Option<i64>,
    /// Selects a small chart of one series of an action's metric.
    pub series: String,
}

/// Selects a chart or table of the Leadership page.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct LeadershipChartRequest {
    /// The chart `ranking`, `history` or `scrapes`, or the table `partitions`.
    pub part: String,
    /// The index of the section that contains any other table.
    pub sheet: usize,
    /// The sequence number that the page was built from. Defaults to the latest.
    pub seq: Option<u64>,
    /// Adds a title and a caption, for use outside the page.
    pub file: bool,
    /// The start of the time axis in Unix milliseconds. Defaults to the evidence's window.
    pub from: Option<i64>,
    pub to: Option<i64>,
    #[serde(flatten)]
    pub params: LeadershipParams,
}

/// A chart's pin and URLs. The URLs are relative to the incident, and empty where there is none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChartLinks {
    pub pin: Pin,
    pub page: String,
    pub svg: String,
    pub csv: String,
}

impl ChartLinks {
    /// The links of an item's own chart.
    pub fn for_item(id: AnyId, pin: Pin) -> Self {
        let csv = format!("{}/table.csv", pin.evidence);
        Self { pin, page: id.to_string(), svg: format!("{id}/chart.svg?file=true"), csv }
    }
}

/// A chart that needs no script.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ChartCard {
    pub title: String,
    /// The key figure; may be empty.
    pub figure: String,
    /// Says what the figure is.
    pub detail: String,
    /// Why the chart may mislead: retracted, partial or disputed data.
    pub warning: Option<String>,
    /// The time of a snapshot, or the end of a window.
    pub as_of: Option<Micros>,
    /// Markup in which all user text is escaped.
    pub html: String,
    /// The latest actions in the chart's window, with their titles.
    pub actions: Vec<(ActionId, String, Option<Verdict>)>,
    pub links: ChartLinks,
    /// Its lines, if it can take the first row of the time axis. They stay on the server.
    #[serde(skip)]
    pub metric: Option<Arc<Metric>>,
}

/// A metric on the time axis.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DrawnMetric {
    pub plot: Html,
    pub legend: Html,
    /// Its values.
    pub table: Html,
    /// Why the plot has only its labels.
    pub failure: Option<String>,
}

impl ChartCard {
    pub fn new(title: impl Into<String>, links: ChartLinks) -> Self {
        Self {
            title: title.into(),
            figure: String::new(),
            detail: String::new(),
            warning: None,
            as_of: None,
            html: String::new(),
            actions: Vec::new(),
            links,
            metric: None,
        }
    }
}

/// Compares cards without their download URLs, which change with every event.
pub fn look_the_same(old: &[ChartCard], new: &[ChartCard]) -> bool {
    let content = |card: &ChartCard| {
        let links = ChartLinks { svg: String::new(), csv: String::new(), ..card.links.clone() };
        ChartCard { links, ..card.clone() }
    };
    old.iter().map(content).eq(new.iter().map(content))
}

/// The overview's charts.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ChartCards {
    pub cards: Vec<ChartCard>,
    /// The chart on which the incident's level is set. Only the time axis draws it.
    #[serde(skip)]
    pub level: Option<Box<ChartCard>>,
    /// Why a leadership query produced no card; may be empty.
    pub notice: String,
    pub chips: Chips,
    /// The sequence number of the state shown.
    pub seq: u64,
}

/// How much of the evidence of a step is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ProofSize {
    /// One line or a sparkline.
    Line,
    Full,
}

/// The Leadership page with its charts.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct LeadershipDashboard {
    pub page: LeadershipPage,
    /// Partitions led at the selected time, then the stall signal if there is one.
    pub snapshot: Vec<ChartCard>,
    /// Whether brokers are missing, sources disagree or a query failed.
    pub has_warning: bool,
    pub history: Option<ChartLinks>,
    /// The sample times of the history.
    pub times: Vec<Micros>,
}

/// What the Leadership page shows.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct LeadershipDisplay {
    pub dashboard: LeadershipDashboard,
    /// The main result in one sentence. Empty before the first reading.
    pub headline: String,
    /// The lines below it.
    pub caveats: Vec<String>,
    /// The chart as markup in which all user text is escaped.
    #[serde(rename = "lanes")]
    pub chart: String,
    /// Whether the chart shows the dashboard's history, which may count other partitions.
    pub has_lanes: bool,
    /// The alert's partitions, those that the evidence counts, and the whole cluster.
    pub populations: Vec<Population>,
    /// The partitions that are shown, or that were asked for in vain.
    pub choice: PartitionChoice,
    /// Why the choice has no counts.
    pub lack: Option<String>,
    pub placement: Option<PlacementDisplay>,
    /// The query string for downloading the table of partitions.
    pub placement_file: String,
}

impl LeadershipDisplay {
    pub fn new(dashboard: LeadershipDashboard) -> Self {
        Self {
            headline: dashboard.page.said.clone(),
            dashboard,
            caveats: Vec::new(),
            chart: String::new(),
            has_lanes: false,
            populations: Vec::new(),
            choice: PartitionChoice::Cluster,
            lack: None,
            placement: None,
            placement_file: String::new(),
        }
    }
}

/// A set of partitions whose leaders were counted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Population {
    /// The words that follow "Partitions of".
    pub name: String,
    /// The query string of the page that shows it.
    pub query: String,
    pub is_shown: bool,
}

/// A number that changes when an event may have changed a chart. It is not stable across builds.
pub fn chart_revision(state: &State) -> u64 {
    let mut hasher = DefaultHasher::new();
    for record in state.evidence.values() {
        if !matches!(&record.what, EvidenceKind::Run(run) if matches!(run.progress, Progress::Pending))
        {
            let id = record.id;
            (id, state.title(id), state.capture_time(id).map(|at| at.0)).hash(&mut hasher);
        }
    }
    for action in state.actions.values() {
        let done = action.done.as_ref().map(|done| done.at.0);
        let measured = action.measured.as_ref().map(|(_, _, after)| after.evidence);
        (done, measured, &action.text, state.title(action.id)).hash(&mut hasher);
    }
    for episode in state.list_lanes().list_episodes() {
        (episode.began, episode.stopped, episode.cleared).hash(&mut hasher);
    }
    state.find_level().map(|level| level.choice.evidence).hash(&mut hasher);
    for pin in &state.overview_pins {
        (pin.evidence, &pin.view).hash(&mut hasher);
    }
    // The choice of charts and steps follows the hypotheses and what they are compared with.
    for hypothesis in state.hypotheses.values() {
        let results: usize = hypothesis.refuters.iter().map(|test| test.looks.len()).sum();
        let marked = hypothesis.cause.as_ref().map(|(stamp, _)| stamp.seq);
        (results, marked, hypothesis.demoted.is_some(), &hypothesis.text).hash(&mut hasher);
    }
    let fields = state.field_writes.of_all_items().map(|write| write.stamp.seq);
    let corrections =
        state.moments.values().filter_map(|entry| Some(entry.corrected.as_ref()?.seq));
    let amendments = state.findings.values().filter_map(|found| Some(found.amended.last()?.0.seq));
    let texts =
        [&state.impact, &state.stand].into_iter().filter_map(|all| Some(all.last()?.stamp.seq));
    fields.chain(corrections).chain(amendments).chain(texts).for_each(|seq| seq.hash(&mut hasher));
    (state.affirmed.len(), state.milestones.get(&Milestone::Onset)).hash(&mut hasher);
    let counts =
        [state.fallen.len(), state.redactions.len(), state.findings.len(), state.moments.len()];
    (counts, &state.pinned, state.watch.as_ref().map(|watch| watch.evidence)).hash(&mut hasher);
    hasher.finish()
}
