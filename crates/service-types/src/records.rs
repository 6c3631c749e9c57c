//! Request and response types, in addition to the views defined in `ledger`.

mod alert_tokens;
mod history;
mod leadership;
mod listing;
mod people;
mod queue_map;
mod search;
mod secrets;
mod source;
mod text;
mod timeline_import;
mod tokens;

pub use alert_tokens::{AlertTokenInfo, IssuedAlertToken};
pub use history::{AsOf, LogEnd};
pub use leadership::{
    Choice, LeadershipPage, LeadershipParams, LeadershipQueryForm, LeadershipSection,
    MissingMinute, NOTHING, SectionChart,
};
pub use listing::{IncidentListing, IncidentRemarks};
pub use people::{
    Account, AccountChange, Colleague, GuestAccess, InvitationPreview, MemberKind, Roster,
    RosterMember, SourceStatus,
};
pub use queue_map::{QueueMapPage, QueueMapParams, QueueMapQueryForm, QueueMapSubmission};
pub use search::{
    Hit, HitSection, Hits, LinkedRedaction, LinkedRedactions, RedactForm, RedactionScope,
    describe_unsearched,
};
pub use secrets::{ActiveLink, JoinLink, UploadToken};
pub use source::SourceDescription;
pub use text::{TextFilter, TextLine, TextPage};
pub use timeline_import::{TimelineImportForm, TimestampedEntries, TimestampedRow};
pub use tokens::{AgentRole, IssuedToken, NewToken, TokenInfo, TokenScope};

use evidence::query::Query;
use evidence::reading::{Line, Reason, Table, Total};
use evidence::time::{Micros, Zone};
use ledger::id::{ActorId, EvidenceId, QuestionId, Slug, StreamKey};
use ledger::model::actor::{Actor, Name};
use ledger::model::command::Expectation;
use ledger::model::event::Direction;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use views::chip::Chips;
use views::header::Header;
use views::incident_row::IncidentRow;
use views::paging::Paging;

/// The signed-in user.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Me {
    pub actor: Actor,
    pub name: Name,
}

/// The data shared by all pages of an incident.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Frame {
    pub slug: Slug,
    pub me: Me,
    pub header: Header,
    /// The key and name of each stream.
    pub streams: Vec<(StreamKey, String)>,
    /// The sequence number at render time. Live updates resume after it.
    pub seq: u64,
    /// Set when the page shows a past state.
    pub as_of: Option<AsOf>,
    pub log: LogEnd,
    /// The seed for the command IDs of forms, shared so that server and browser render the same
    /// IDs.
    pub command_seed: String,
    /// The server's time at render.
    pub now: Micros,
    /// The time zone shown next to UTC.
    pub zone: Option<Zone>,
    /// The sources used by the incident's streams.
    pub sources: Vec<SourceDescription>,
    /// The server's build ID. The browser prompts for a reload if its own differs.
    pub build: String,
    /// The users a demo visitor can switch to; empty outside the demo.
    pub demo: Vec<DemoPerson>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Page<V> {
    pub frame: Frame,
    pub view: V,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Incidents {
    pub me: Me,
    /// The sources available to a new incident.
    pub sources: Vec<SourceDescription>,
    /// As in [`Frame`].
    pub command_seed: String,
    pub now: Micros,
    /// As in [`Frame`].
    pub demo: Vec<DemoPerson>,
}

/// One page of the list of incidents.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct IncidentPage {
    /// The user, sources and clock.
    pub list: Incidents,
    pub incidents: Vec<IncidentSummary>,
    /// The position of `incidents` among the ones that pass the filter.
    pub paging: Paging,
    /// How many incidents the reader may see.
    pub all: usize,
    /// How many of those are open.
    pub open: usize,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct IncidentSummary {
    pub private: bool,
    pub row: IncidentRow,
    /// The coordinator's name.
    pub coordinator: Option<String>,
    /// When the incident was resolved or closed.
    pub ended: Option<Micros>,
    /// The items that the status summary cites.
    pub chips: Chips,
    /// Why the status summary is out of date.
    pub status_warning: Option<String>,
}

/// The demo's finished investigation.
pub const DEMO_SLUG: &str = "lock-convoy";
/// The demo incident that visitors solve themselves.
pub const UNSOLVED_DEMO_SLUG: &str = "slow-seat-maps";

/// A user that a demo visitor can switch to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DemoPerson {
    pub actor: ActorId,
    pub name: String,
    /// A description of their role in the demo incident.
    pub does: String,
}

/// The result of a source's latest health check.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Health {
    /// Not checked yet.
    Unknown,
    /// Healthy.
    Answers {
        /// The response time.
        millis: u32,
        at: Micros,
        /// How far the source's clock is ahead of the server's, if known.
        skew_millis: Option<i64>,
    },
    Fails {
        reason: Reason,
        since: Micros,
    },
}

/// A queued or running query.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueuedQuery {
    pub slug: Slug,
    pub evidence: EvidenceId,
    pub stream: StreamKey,
    pub since: Micros,
    /// The 1-based queue position, or 0 if running.
    pub place: u32,
    /// The response arrived but could not be saved yet. The server keeps retrying.
    pub unsaved: bool,
}

/// The raw fields of a query form. The server resolves relative times.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunForm {
    pub stream: StreamKey,
    /// `promql`, `dsl`, `lucene` or `esql`.
    pub language: String,
    pub text: String,
    /// Absolute UTC or relative (`-3h`).
    pub from: String,
    /// Absolute UTC or relative (`now`).
    pub to: String,
    /// Seconds, a duration such as `1m`, `instant`, or empty for automatic.
    pub step: String,
    /// The date field to filter on. Empty uses the source's default and `-` disables the filter.
    pub time_field: String,
    /// Empty uses the source's default.
    pub index: String,
    /// The number of documents to fetch for a query string.
    pub size: String,
    pub question: Option<QuestionId>,
    pub rerun_of: Option<EvidenceId>,
    /// The zero or no-data result that this query is a control for.
    pub control_of: Option<EvidenceId>,
    pub expects: Option<Expectation>,
}

impl RunForm {
    /// Leaves every optional field empty.
    pub fn new(stream: StreamKey, language: String, text: String) -> Self {
        Self {
            stream,
            language,
            text,
            from: String::new(),
            to: String::new(),
            step: String::new(),
            time_field: String::new(),
            index: String::new(),
            size: String::new(),
            question: None,
            rerun_of: None,
            control_of: None,
            expects: None,
        }
    }
}

/// The raw form fields describing an action's expected effect.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EffectForm {
    pub stream: StreamKey,
    /// A PromQL expression.
    pub metric: String,
    pub direction: Direction,
    /// The length of the window before the action. Defaults to 10.
    pub before_mins: String,
    /// The delay between the action and the second window. Defaults to 0.
    pub settle_mins: String,
    /// The length of the second window. Defaults to 10.
    pub after_mins: String,
}

/// The outcome of submitting a query.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "is", rename_all = "snake_case")]
pub enum RunStarted {
    /// Queued. The result arrives as a live update.
    InLine {
        evidence: EvidenceId,
        /// The query with its window resolved.
        query: Query,
    },
    /// Rejected before sending, and recorded as an attempt.
    NotSent {
        reason: Reason,
        /// Acceptable alternatives, best first.
        offers: Vec<Offer>,
    },
}

impl RunStarted {
    /// The status message for the form.
    pub fn message(&self) -> String {
        match self {
            Self::InLine { evidence, .. } => format!("Queued as {evidence}."),
            Self::NotSent { reason, .. } => format!("Not sent: {}. {}", reason.what, reason.todo),
        }
    }
}

/// An alternative to a rejected query that is within the source's limits.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Offer {
    /// Describes how it differs from the rejected query.
    pub words: String,
    pub query: Query,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ParsedPaste {
    Query {
        /// The configured source that matches the pasted URL.
        source: Option<String>,
        /// A stream that uses that source.
        stream: Option<StreamKey>,
        query: Box<Query>,
        /// Explains which parts were resolved or dropped.
        notes: Vec<String>,
    },
    Alert {
        title: String,
        onset: Option<Micros>,
        labels: BTreeMap<String, String>,
        source: Option<String>,
        /// A stream that uses the query's source.
        stream: Option<StreamKey>,
        /// The query that triggered the alert.
        query: Option<Box<Query>>,
    },
    /// A URL that cannot be run as a query.
    Link {
        url: String,
        why: String,
    },
    Text,
}

/// A query result or attachment, truncated for display.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ResultView {
    pub evidence: EvidenceId,
    pub holds: ResultContent,
    /// A summary of recognized pasted text. Empty if the evidence has its own summary.
    pub sentence: String,
    /// The beginning of the raw response.
    pub raw_head: String,
    pub raw_bytes: u64,
    /// The request as a curl command, without secrets.
    pub curl: Option<String>,
    /// A link to the query in the source's own UI.
    pub link_out: Option<String>,
    /// The hex SHA-256 of the raw response, unless it was redacted.
    pub sha256: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ResultContent {
    Nothing,
    /// Redacted.
    TakenOut,
    /// The table shown under a time series chart. The chart is loaded separately.
    Series {
        rows: Vec<SeriesRow>,
        /// The number of series before truncation.
        total: u64,
        /// Whether a chart is available.
        chart: bool,
        /// Values side by side at sampled timestamps, if there are only a few series.
        by_time: Option<Table>,
        /// The number of timestamps before sampling.
        times: u64,
    },
    Table {
        table: Table,
        /// The number of rows before truncation.
        total: u64,
        /// Whether a chart is available.
        chart: bool,
    },
    /// Log lines or search hits.
    Lines {
        lines: Vec<Line>,
        total: Total,
        /// Whether timestamps include a time zone. If not, UTC is assumed.
        zoned: bool,
    },
    Text,
    /// An image and its URL.
    Picture {
        address: String,
    },
}

/// Statistics of one series. Numbers keep the source's formatting.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SeriesRow {
    /// The labels in PromQL notation.
    pub name: String,
    pub points: u64,
    pub lowest: String,
    pub highest: String,
    /// May be NaN or infinite.
    pub last: String,
    /// The number of NaN or infinite samples, which `lowest` and `highest` ignore.
    pub odd: u64,
    /// The number of intervals without samples.
    pub gaps: u64,
}
