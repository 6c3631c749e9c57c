//! The leadership page: what it is asked to show, and what it shows.

use crate::error::ApiError;
use evidence::reading::Table;
use evidence::time::Micros;
use ledger::id::{AnyId, EvidenceId, StreamKey};
use ledger::view::chip::Chips;
use serde::{Deserialize, Serialize};

/// What the page is asked to show, as it stands in its address. Empty fields are chosen by the server; [`NOTHING`] chooses none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct LeadershipAsk {
    /// The evidence that counts who leads: `E-55`.
    pub of: String,
    /// The minute: absolute UTC.
    pub at: String,
    /// Topics, apart by commas; a regular expression between slashes; or `group:` and a consumer group. Empty: all that the evidence has.
    pub topics: String,
    /// The evidence by which brokers are ranked.
    pub signal: String,
    /// A second signal, for the state of a broker.
    pub beside: String,
    /// The evidence that says which id has which address.
    pub names: String,
    /// The evidence that is drawn over time.
    pub over: String,
    /// The evidence to compare with.
    pub with: String,
    /// The minute to compare with.
    pub then: String,
    /// Which brokers stand in which rack or node, where no label says it: `rack 1: a, b; rack 2: c`.
    pub groups: String,
}

/// The choice of no evidence for a field that may do without.
pub const NOTHING: &str = "nothing";

/// What the page shows.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct LeadershipPage {
    /// What was chosen.
    pub ask: LeadershipAsk,
    /// Why what was asked for can't be read; the page is then as if nothing had been chosen, and `ask` as it was typed.
    pub unread: Option<ApiError>,
    /// The minute that was asked for, if the chosen evidence has none near it.
    pub missed: Option<Missed>,
    /// The headline: missing data, disagreement and coverage, then the measurement. Empty before the first reading.
    pub said: String,
    /// The state of the replicas and the next step; may be empty.
    pub advice: String,
    /// The thread dumps that were recorded around that time.
    pub dumps: Vec<EvidenceId>,
    /// The findings that rest on them.
    pub shown_by: Vec<AnyId>,
    /// What was done or changed as a stall ended.
    pub ended_with: Vec<AnyId>,
    /// Evidence that can be chosen: what it counts.
    pub readings: Vec<Choice>,
    /// Evidence that can rank brokers.
    pub signals: Vec<Choice>,
    /// Evidence that names brokers.
    pub names: Vec<Choice>,
    /// The sheets, in order; none while no evidence counts who leads.
    pub sheets: Vec<Sheet>,
    /// The stream of the evidence that was chosen.
    pub stream: Option<StreamKey>,
    /// What the ids open into.
    pub chips: Chips,
}

/// A minute that the chosen evidence does not tell of: another is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Missed {
    /// The evidence that was chosen.
    pub of: EvidenceId,
    /// The minute that was asked for.
    pub asked: Micros,
    /// The minute that is shown.
    pub shown: Micros,
    /// Other evidence whose window holds the minute that was asked for.
    pub other: Option<EvidenceId>,
}

/// A piece of evidence that can be chosen.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Choice {
    /// Which.
    pub id: EvidenceId,
    /// What it is.
    pub words: String,
}

/// One part of the page: a question or a finding as title, charts with their table, and what they rest on.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Sheet {
    /// The question or the finding.
    pub title: String,
    /// Set, minute, zone.
    pub about: String,
    /// One large chart, or several small ones on one scale.
    pub charts: Vec<SheetChart>,
    /// What the charts say, in words.
    pub said: String,
    /// What is not there, what was assumed.
    pub remarks: Vec<String>,
    /// How it was counted and judged, for whoever asks.
    pub notes: Vec<String>,
    /// What was done or happened meanwhile, as the charts mark it: what, when, and words where the thing itself says less.
    pub marked: Vec<(AnyId, Micros, String)>,
    /// The table: its first rows.
    pub table: Option<Table>,
    /// Rows of the whole table.
    pub rows: usize,
    /// The query of the address of the whole table.
    pub file: String,
    /// The evidence whose chart a post-mortem can hold.
    pub pin: Option<EvidenceId>,
    /// Whether it does.
    pub pinned: bool,
    /// What it holds instead of this sheet's charts: a pin keeps no choices. Empty: the same.
    pub pin_shows: String,
    /// The evidence.
    pub cites: Vec<EvidenceId>,
    /// A claim that can be recorded with one key: the sentence.
    pub claim: Option<String>,
    /// What does not go together, if this sheet is about that.
    pub clash: Option<String>,
}

impl Sheet {
    /// Whether two sheets show the same. The addresses of their charts may differ: they name the state that the sheet was made of. Whether
    /// it is pinned is followed apart.
    pub fn show_the_same(&self, other: &Self) -> bool {
        let shown = |sheet: &Self| {
            let charts = sheet.charts.iter().map(|chart| SheetChart { query: String::new(), ..chart.clone() }).collect();
            Self { charts, file: String::new(), pinned: false, ..sheet.clone() }
        };
        shown(self) == shown(other)
    }
}

/// A chart of a sheet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SheetChart {
    /// Its title; empty for the one large chart.
    pub title: String,
    /// The query of its address.
    pub query: String,
    /// What it shows, in words.
    pub said: String,
}

/// A reading to be taken, as typed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TakeForm {
    /// The stream that asks.
    pub stream: StreamKey,
    /// `leaders`, `counts`, `partitions`, `names`, `follower`, `idle`, `queue`, `noleader`, `followers`, `scrapes` or `moves`.
    pub what: String,
    /// Topics as a regular expression; empty: all.
    pub topics: String,
    /// The consumer group whose subscription is the set; empty: none.
    pub group: String,
    /// Matchers that every series has to fit, such as `strimzi_io_cluster="prod"`; empty: none.
    pub only: String,
    /// From; empty: one minute only.
    pub from: String,
    /// To, or the minute; empty: now.
    pub to: String,
}
