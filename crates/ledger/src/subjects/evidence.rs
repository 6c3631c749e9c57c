//! Query runs and other evidence, with the watch and the traps.

pub(crate) mod choices;
pub mod commands;
pub(crate) mod pins;
pub(crate) mod queries;
pub(crate) mod trap;
pub(crate) mod watch;

use self::watch::MAX_WATCH_READINGS;
use crate::id::{AnyId, EvidenceId, QuestionId, RetractionId, StreamKey};
use crate::model::calculations::list_inputs;
use crate::model::event::{BlobRef, Material, Pin, PredictedQuery, QueryEnd, Replayed};
use crate::model::linked_runs::{AnalysisRequest, AnalysisRun, Diagnosis, PlaybookCheck, RunLink};
use crate::model::proof_view::ProofView;
use crate::model::state::{Stamp, State, Watch, WatchReading, is_default};
use crate::model::synopsis::Synopsis;
use crate::model::trap::{RaisedTrap, SavedTrap};
use crate::model::wording::{Row, Wording, field_row, format_code, item_row, row};
use crate::replay::apply::links::link;
use crate::replay::apply::{Touched, ensure_new, get_mut, not_found};
use crate::rules::supplier::RecordedSupply;
use evidence::query::{MetricDescription, Query};
use evidence::reading::{Headline, Outcome, Reason, Summary};
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The units that a person can choose for a result, with their labels.
pub const UNITS: [(&str, &str); 8] = [
    ("none", "No unit"),
    ("ratio", "Percent (0 to 1)"),
    ("%", "Percent (0 to 100)"),
    ("s", "Seconds"),
    ("ms", "Milliseconds"),
    ("bytes", "Bytes"),
    ("bytes/s", "Bytes per second"),
    ("/s", "Per second"),
];

const FILE_KIND: &str = "file kind";
const CAPTURE_TIME: &str = "capture time";
const TIME_ZONE: &str = "time zone";
const UNIT: &str = "unit";
const ANALYSIS_REQUEST: &str = "request for an analysis";
const PROOF_VIEW: &str = "view of a proof";

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum EvidenceEvent {
    /// A query was queued. Allocates the evidence ID.
    QueryAsked {
        evidence: EvidenceId,
        stream: StreamKey,
        source: String,
        query: Query,
        /// Description of the source limits in effect.
        policy: String,
        /// The question it was run for, if any.
        question: Option<QuestionId>,
        rerun_of: Option<EvidenceId>,
        /// The zero or no-data result that this control verifies by running the same query over a
        /// window with a known event.
        control_of: Option<EvidenceId>,
    },
    /// A query returned a result or failed. Recorded even if it arrives late.
    QueryAnswered {
        evidence: EvidenceId,
        summary: Box<Summary>,
        /// The raw response.
        raw: Option<BlobRef>,
        /// When the request was sent.
        executed_at: Micros,
        /// Time from sending the request to the last byte of the response.
        took_us: i64,
        /// HTTP status code.
        status: Option<u16>,
        /// Product and version of the source, if known.
        source_build: Option<String>,
        /// Set if the response came from a recording.
        replayed: Option<Replayed>,
    },
    /// A query ended without a result.
    QueryEnded {
        evidence: EvidenceId,
        how: QueryEnd,
        why: String,
    },
    /// A query was rejected for its syntax or by policy. It is kept but is not evidence.
    QueryNotSent {
        stream: StreamKey,
        source: String,
        query: Query,
        reason: Reason,
        question: Option<QuestionId>,
    },
    /// Evidence other than a query run was added.
    Added {
        evidence: EvidenceId,
        stream: StreamKey,
        title: String,
        material: Material,
        /// The stored content, if any.
        raw: Option<BlobRef>,
        question: Option<QuestionId>,
    },
    /// The control for a zero or no-data result was waived because no known event exists to test it
    /// on.
    AbsenceExcused {
        evidence: EvidenceId,
        why: String,
    },
    /// The query of a run became the watch, which repeats periodically.
    WatchPinned {
        evidence: EvidenceId,
        every_secs: u32,
    },
    /// The watch produced a reading. No evidence ID is allocated.
    WatchRead {
        evidence: EvidenceId,
        /// When the request was sent.
        executed_at: Micros,
        outcome: Outcome,
        headline: Headline,
        /// Why the query gave no result, if it did not.
        reason: Option<Reason>,
    },
    WatchEnded {
        /// May be empty.
        why: String,
    },
    /// Written just before the run's `query.asked`, so that no state has the run without its link.
    QueryLinked {
        evidence: EvidenceId,
        link: RunLink,
    },
    ResultDiagnosed(Box<Diagnosis>),
    /// A chart or image was added to the overview or removed from it.
    ChartPinned {
        pin: Pin,
        pinned: bool,
    },
    /// Written together with the query's result.
    TrapRaised(RaisedTrap),
    TrapSaved(SavedTrap),
    /// A person confirmed a saved trap for every incident, or withdrew it.
    TrapShared {
        retraction: RetractionId,
        shared: bool,
    },
    TrapMuted {
        trap: String,
        muted: bool,
    },
    /// An empty kind restores the detected reader.
    FileKindSet {
        evidence: EvidenceId,
        kind: String,
    },
    CaptureTimeSet {
        evidence: EvidenceId,
        taken_at: Option<Micros>,
    },
    /// An empty zone removes it.
    TimeZoneSet {
        evidence: EvidenceId,
        zone: String,
    },
    /// An empty unit restores the inferred one.
    UnitSet {
        evidence: EvidenceId,
        unit: String,
    },
    /// A question asks for this analysis, or its page drafted a finding.
    AnalysisNamed {
        item: AnyId,
        request: Option<AnalysisRequest>,
    },
    /// The owner is a finding, or else the first evidence of the claims that have none.
    ProofChosen {
        owner: AnyId,
        view: Option<Box<ProofView>>,
    },
    /// Written together with the query.
    QueuedByAnalysis {
        evidence: EvidenceId,
        run: Option<AnalysisRun>,
    },
    /// Written together with the query.
    QueuedByCheck {
        evidence: EvidenceId,
        /// `None` if a redaction has damaged it.
        check: Option<PlaybookCheck>,
    },
    /// Inquest made the query from that of `original`. Written together with the query.
    QueryAdapted {
        evidence: EvidenceId,
        original: Option<EvidenceId>,
    },
    /// Written together with the query.
    MetricDescribed {
        evidence: EvidenceId,
        description: Option<MetricDescription>,
    },
    /// Written together with the query.
    MarkedSimulated {
        evidence: EvidenceId,
        is_simulated: bool,
    },
    /// Written together with the file.
    FileViewAssigned {
        evidence: EvidenceId,
        view: Option<String>,
    },
    /// Written together with the material.
    SupplyRecorded {
        evidence: EvidenceId,
        /// `None` if a redaction has damaged it.
        supply: Option<RecordedSupply>,
    },
}

/// A query that was rejected before it was sent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnsentQuery {
    pub stamp: Stamp,
    pub stream: StreamKey,
    /// Name of a configured source.
    pub source: String,
    pub query: Query,
    pub reason: Reason,
    pub question: Option<QuestionId>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Evidence {
    pub id: EvidenceId,
    pub stream: StreamKey,
    pub question: Option<QuestionId>,
    /// When the query was submitted or the material added.
    pub recorded: Stamp,
    /// Set, with the reason, if the control for this result was waived.
    pub no_known_event: Option<(Stamp, String)>,
    pub what: EvidenceKind,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EvidenceKind {
    Run(Box<Run>),
    /// Evidence other than a query run.
    Material {
        title: String,
        material: Material,
        raw: Option<BlobRef>,
    },
}

/// One execution of a query.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Run {
    /// Name of a configured source.
    pub source: String,
    pub query: Query,
    /// Description of the source limits in effect.
    pub policy: String,
    pub rerun_of: Option<EvidenceId>,
    /// The zero or no-data result that this control verifies.
    pub control_of: Option<EvidenceId>,
    pub progress: Progress,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Progress {
    /// Queued or running.
    Pending,
    /// Ended without a result.
    Ended { at: Micros, how: QueryEnd, why: String },
    /// Returned a result or failed.
    Answered(Box<Answered>),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Answered {
    pub summary: Summary,
    /// The raw response.
    pub raw: Option<BlobRef>,
    /// When the request was sent.
    pub executed_at: Micros,
    /// Time from sending the request to the last byte of the response.
    pub took_us: i64,
    /// HTTP status code.
    pub status: Option<u16>,
    /// Product and version of the source.
    pub source_build: Option<String>,
    /// Set if the response came from a recording.
    pub replayed: Option<Replayed>,
    /// Arrived after the incident was closed or the run ended.
    pub late: bool,
}

impl Run {
    /// `None` while the run is pending, or if it ended without a result.
    pub fn answer(&self) -> Option<&Answered> {
        match &self.progress {
            Progress::Answered(answered) => Some(answered),
            Progress::Pending | Progress::Ended { .. } => None,
        }
    }

    /// Groups runs of the same query on the same source, regardless of window.
    pub fn shape_key(&self) -> String {
        shape_key(&self.source, &self.query)
    }
}

impl PredictedQuery {
    /// Groups runs of the same query on the same source, regardless of window.
    pub fn shape_key(&self) -> String {
        shape_key(&self.source, &self.query)
    }
}

fn shape_key(source: &str, query: &Query) -> String {
    format!("{source}\n{}", query.shape())
}

impl Evidence {
    /// `None` for material.
    pub fn run(&self) -> Option<&Run> {
        match &self.what {
            EvidenceKind::Run(run) => Some(run),
            EvidenceKind::Material { .. } => None,
        }
    }

    /// The reference to its stored content, even if that was redacted.
    pub fn blob(&self) -> Option<&BlobRef> {
        match &self.what {
            EvidenceKind::Run(run) => run.answer()?.raw.as_ref(),
            EvidenceKind::Material { raw, .. } => raw.as_ref(),
        }
    }

    /// The summary of a run that has a result.
    pub fn summary(&self) -> Option<&Summary> {
        Some(&self.run()?.answer()?.summary)
    }

    /// When the query ran or the material was recorded; never a user-supplied time. `None` for a
    /// run without a result.
    pub fn executed_at(&self) -> Option<Micros> {
        match &self.what {
            EvidenceKind::Run(run) => run.answer().map(|answered| answered.executed_at),
            EvidenceKind::Material { .. } => Some(self.recorded.at),
        }
    }
}

/// What Inquest and people have noted about evidence, and about the items that show it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct EvidenceFacts {
    #[serde(skip_serializing_if = "is_default")]
    pub details: BTreeMap<EvidenceId, Arc<EvidenceDetails>>,
    /// For questions and findings.
    #[serde(skip_serializing_if = "is_default")]
    pub analysis_requests: BTreeMap<AnyId, Arc<AnalysisRequest>>,
    /// For findings and evidence.
    #[serde(skip_serializing_if = "is_default")]
    pub proof_views: BTreeMap<AnyId, Arc<ProofView>>,
}

/// What was noted about one piece of evidence.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct EvidenceDetails {
    /// One of [`UNITS`], or empty. It replaces the inferred unit in charts.
    #[serde(skip_serializing_if = "is_default")]
    pub unit: String,
    #[serde(skip_serializing_if = "is_default")]
    pub description: Option<MetricDescription>,
    #[serde(skip_serializing_if = "is_default")]
    pub analysis_run: Option<AnalysisRun>,
    #[serde(skip_serializing_if = "is_default")]
    pub check: Option<PlaybookCheck>,
    /// Whether a playbook sent the query, even if a redaction has damaged its `check`.
    #[serde(skip_serializing_if = "is_default")]
    pub is_check: bool,
    /// The result whose query Inquest adapted and ran again to make this one.
    #[serde(skip_serializing_if = "is_default")]
    pub original: Option<EvidenceId>,
    #[serde(skip_serializing_if = "is_default")]
    pub is_simulated: bool,
    #[serde(skip_serializing_if = "is_default")]
    pub corrections: FileCorrections,
    /// The view whose rows a citation of the file refers to, instead of its lines.
    #[serde(skip_serializing_if = "is_default")]
    pub file_view: Option<String>,
    #[serde(skip_serializing_if = "is_default")]
    pub supply: Option<RecordedSupply>,
    /// Whether the `supply` was recorded, even if a redaction has damaged it.
    #[serde(skip_serializing_if = "is_default")]
    pub has_supply: bool,
}

/// What a person has set in place of what was detected about a file. Each part may be empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileCorrections {
    /// The name of a reader.
    pub kind: String,
    pub taken_at: Option<Micros>,
    /// Applies to the timestamps that have no offset.
    pub zone: String,
}

impl State {
    pub(crate) fn find_details(&self, id: EvidenceId) -> Option<&EvidenceDetails> {
        self.evidence_facts.details.get(&id).map(Arc::as_ref)
    }

    /// The unit that someone set for this very result.
    pub fn find_chosen_unit(&self, id: EvidenceId) -> Option<&str> {
        Some(self.find_details(id)?.unit.as_str()).filter(|unit| !unit.is_empty())
    }

    /// The unit that someone set for a result or for the latest run of the same query, or else the
    /// [described](Self::find_description) one. Empty if they chose to have none. `None` leaves the
    /// unit to the names in the query.
    pub fn find_unit(&self, id: EvidenceId) -> Option<&str> {
        let text_of = |id: EvidenceId| Some(self.find_run(id)?.query.ask.text());
        let text = text_of(id)?;
        let unit_of = |id| self.find_chosen_unit(id).filter(|_| text_of(id) == Some(text));
        let others = self.evidence_facts.details.keys().rev().copied();
        match std::iter::once(id).chain(others).find_map(unit_of) {
            Some("none") => Some(""),
            Some(unit) => Some(unit),
            None => self.find_description(id)?.find_unit(),
        }
    }

    /// What the catalog or the source said about the metric of a query when it was asked.
    pub fn find_description(&self, id: EvidenceId) -> Option<&MetricDescription> {
        self.find_details(id)?.description.as_ref()
    }

    /// Gives a headline of a result the unit of its chart. Only the headline of series quotes the
    /// charted values.
    pub fn apply_unit(&self, id: EvidenceId, mut headline: Headline) -> Headline {
        let summary = self.evidence.get(&id).and_then(|record| record.summary());
        if summary.is_some_and(|summary| summary.series > 0)
            && let Some(unit) = self.find_unit(id)
        {
            headline.set_chart_unit(unit);
        }
        headline
    }

    pub fn file_corrections(&self, id: EvidenceId) -> FileCorrections {
        self.find_details(id).map(|details| details.corrections.clone()).unwrap_or_default()
    }

    pub fn capture_time(&self, id: EvidenceId) -> Option<Micros> {
        self.find_details(id)?.corrections.taken_at
    }
}

impl EvidenceEvent {
    pub(crate) fn synopsis(&self) -> Synopsis<'_> {
        match self {
            Self::QueryAsked { evidence, source, query, .. } => Synopsis::creating(*evidence)
                .searching(query.ask.text())
                .searching(source)
                .searching(query.ask.index().unwrap_or_default())
                .automatic(),
            Self::QueryAnswered { evidence, summary, .. } => Synopsis::of(*evidence)
                .searching_all([&summary.headline.text, &summary.headline.unit, &summary.sentence])
                .automatic(),
            Self::QueryEnded { evidence, .. } | Self::QueryLinked { evidence, .. } => {
                Synopsis::of(*evidence).automatic()
            }
            Self::QueryNotSent { .. } => Synopsis::default().automatic(),
            Self::Added { evidence, title, material, .. } => {
                Synopsis::creating(*evidence).searching(title).searching(material.location())
            }
            Self::ResultDiagnosed(diagnosis) => Synopsis::of(diagnosis.evidence)
                .searching_all([&diagnosis.title, &diagnosis.explanation])
                .automatic(),
            Self::TrapRaised(raised) => {
                Synopsis::of(raised.evidence).searching(&raised.warning).automatic()
            }
            Self::TrapSaved(trap) => Synopsis::of(trap.retraction).searching_all([
                &trap.warning,
                &trap.explanation,
                &trap.pattern,
            ]),
            Self::AbsenceExcused { .. }
            | Self::WatchPinned { .. }
            | Self::WatchRead { .. }
            | Self::WatchEnded { .. }
            | Self::ChartPinned { .. }
            | Self::TrapShared { .. }
            | Self::TrapMuted { .. } => Synopsis::default(),
            Self::FileKindSet { evidence, kind } => {
                Synopsis::of(*evidence).editing(FILE_KIND, kind)
            }
            Self::CaptureTimeSet { evidence, taken_at } => {
                Synopsis::of(*evidence).editing(CAPTURE_TIME, format_capture_time(*taken_at))
            }
            Self::TimeZoneSet { evidence, zone } => {
                Synopsis::of(*evidence).editing(TIME_ZONE, zone)
            }
            Self::UnitSet { evidence, unit } => Synopsis::of(*evidence).editing(UNIT, unit),
            Self::AnalysisNamed { item, request } => {
                Synopsis::of(*item).editing_unquoted(ANALYSIS_REQUEST, request.is_some())
            }
            Self::ProofChosen { owner, view } => {
                Synopsis::of(*owner).editing_unquoted(PROOF_VIEW, view.is_some())
            }
            Self::QueuedByAnalysis { evidence, run } => {
                Synopsis::of(*evidence).setting("run of an analysis", run.is_some()).automatic()
            }
            Self::QueuedByCheck { evidence, .. } => {
                Synopsis::of(*evidence).setting("check", true).automatic()
            }
            Self::QueryAdapted { evidence, original } => {
                Synopsis::of(*evidence).setting("original result", original.is_some()).automatic()
            }
            Self::MetricDescribed { evidence, description } => Synopsis::of(*evidence)
                .setting("description of a metric", description.is_some())
                .automatic(),
            Self::MarkedSimulated { evidence, is_simulated } => {
                Synopsis::of(*evidence).setting("mark of simulated data", *is_simulated).automatic()
            }
            Self::FileViewAssigned { evidence, view } => Synopsis::of(*evidence)
                .setting("view of a file", view.is_some())
                .automatic_for_notification(),
            Self::SupplyRecorded { evidence, .. } => {
                Synopsis::of(*evidence).setting("supplier", true).automatic_for_notification()
            }
        }
    }

    pub fn describe(&self, _wording: &Wording<'_>) -> Option<Row> {
        match self {
            Self::QueryEnded { evidence, why, .. } => {
                item_row(*evidence, "ended without an answer", why)
            }
            Self::QueryNotSent { query, .. } => {
                row(None, "not sent", &format_code(&query.ask.entered_text()))
            }
            Self::Added { evidence, title, .. } => item_row(*evidence, "added", title),
            Self::AbsenceExcused { evidence, why } => {
                item_row(*evidence, "has no known event", why)
            }
            Self::WatchPinned { evidence, .. } => item_row(*evidence, "watch started", ""),
            Self::WatchEnded { why } => row(None, "watch stopped", why),
            Self::ResultDiagnosed(diagnosis) => {
                item_row(diagnosis.evidence, "diagnosed", &diagnosis.title)
            }
            Self::TrapRaised(raised) => item_row(raised.evidence, "known trap", &raised.warning),
            Self::TrapSaved(trap) => item_row(trap.retraction, "trap saved", &trap.warning),
            Self::TrapShared { retraction, shared } => item_row(
                *retraction,
                if *shared { "trap confirmed" } else { "trap limited to this incident" },
                "",
            ),
            Self::TrapMuted { trap, muted } => {
                row(None, if *muted { "trap muted" } else { "trap unmuted" }, trap)
            }
            Self::ChartPinned { pin, pinned } => item_row(
                pin.evidence,
                if *pinned { "pinned to the overview" } else { "unpinned from the overview" },
                "",
            ),
            Self::FileKindSet { evidence, kind } => {
                field_row(Some((*evidence).into()), FILE_KIND, kind)
            }
            Self::CaptureTimeSet { evidence, taken_at } => {
                field_row(Some((*evidence).into()), CAPTURE_TIME, &format_capture_time(*taken_at))
            }
            Self::TimeZoneSet { evidence, zone } => {
                field_row(Some((*evidence).into()), TIME_ZONE, zone)
            }
            Self::UnitSet { evidence, unit } => field_row(Some((*evidence).into()), UNIT, unit),
            // The list words these itself, from the result as pages show it.
            Self::QueryAsked { .. } | Self::QueryAnswered { .. } => None,
            Self::WatchRead { .. }
            | Self::QueryLinked { .. }
            | Self::AnalysisNamed { .. }
            | Self::ProofChosen { .. }
            | Self::QueuedByAnalysis { .. }
            | Self::QueuedByCheck { .. }
            | Self::QueryAdapted { .. }
            | Self::MetricDescribed { .. }
            | Self::MarkedSimulated { .. }
            | Self::FileViewAssigned { .. }
            | Self::SupplyRecorded { .. } => None,
        }
    }
}

fn format_capture_time(taken_at: Option<Micros>) -> String {
    taken_at.map(Micros::rfc3339).unwrap_or_default()
}

pub(crate) fn apply(
    state: &mut State,
    stamp: &Stamp,
    event: &EvidenceEvent,
) -> Result<Touched, String> {
    match event {
        EvidenceEvent::ChartPinned { pin, pinned } => {
            if !state.has(pin.evidence.into()) {
                return Err(not_found(&pin.evidence));
            }
            state.overview_pins.retain(|existing| existing != pin);
            state.overview_pins.extend(pinned.then(|| pin.clone()));
            Ok(Touched::ALL)
        }
        EvidenceEvent::QueryAsked {
            evidence,
            stream,
            source,
            query,
            policy,
            question,
            rerun_of,
            control_of,
        } => {
            ensure_new(&state.evidence, evidence)?;
            let run = Run {
                source: source.clone(),
                query: query.clone(),
                policy: policy.clone(),
                rerun_of: *rerun_of,
                control_of: *control_of,
                progress: Progress::Pending,
            };
            for input in list_inputs(&query.ask) {
                link(state, input.into(), (*evidence).into());
            }
            state.shapes.entry(run.shape_key()).or_default().push(*evidence);
            insert(state, stamp, (*evidence, stream, *question), EvidenceKind::Run(Box::new(run)));
            Ok(Touched::EVIDENCE)
        }
        EvidenceEvent::QueryAnswered {
            evidence,
            summary,
            raw,
            executed_at,
            took_us,
            status,
            source_build,
            replayed,
        } => {
            let closed = state.incident.as_ref().is_some_and(|incident| incident.closed.is_some());
            let EvidenceKind::Run(run) = &mut get_mut(&mut state.evidence, evidence)?.what else {
                return Err(format!("{evidence} is no query run"));
            };
            let late = match run.progress {
                Progress::Pending => closed,
                Progress::Ended { .. } => true,
                Progress::Answered(_) => {
                    return Err(format!("{evidence} was answered before; the first answer stands"));
                }
            };
            run.progress = Progress::Answered(Box::new(Answered {
                summary: (**summary).clone(),
                raw: raw.clone(),
                executed_at: *executed_at,
                took_us: *took_us,
                status: *status,
                source_build: source_build.clone(),
                replayed: replayed.clone(),
                late,
            }));
            Ok(Touched::EVIDENCE)
        }
        EvidenceEvent::QueryEnded { evidence, how, why } => {
            let EvidenceKind::Run(run) = &mut get_mut(&mut state.evidence, evidence)?.what else {
                return Err(format!("{evidence} is no query run"));
            };
            if run.progress != Progress::Pending {
                return Err(format!("{evidence} had ended before"));
            }
            run.progress = Progress::Ended { at: stamp.at, how: *how, why: why.clone() };
            Ok(Touched::EVIDENCE)
        }
        EvidenceEvent::QueryNotSent { stream, source, query, reason, question } => {
            state.tries.push(Arc::new(UnsentQuery {
                stamp: stamp.clone(),
                stream: stream.clone(),
                source: source.clone(),
                query: query.clone(),
                reason: reason.clone(),
                question: *question,
            }));
            Ok(Touched::EVIDENCE)
        }
        EvidenceEvent::Added { evidence, stream, title, material, raw, question } => {
            ensure_new(&state.evidence, evidence)?;
            let what = EvidenceKind::Material {
                title: title.clone(),
                material: material.clone(),
                raw: raw.clone(),
            };
            insert(state, stamp, (*evidence, stream, *question), what);
            Ok(Touched::EVIDENCE)
        }
        EvidenceEvent::AbsenceExcused { evidence, why } => {
            get_mut(&mut state.evidence, evidence)?.no_known_event =
                Some((stamp.clone(), why.clone()));
            Ok(Touched::EVIDENCE)
        }
        EvidenceEvent::QueryLinked { evidence, link } => {
            let position = state.run_links.partition_point(|(run, _)| run <= evidence);
            state.run_links.insert(position, (*evidence, *link));
            Ok(Touched::ALL)
        }
        EvidenceEvent::ResultDiagnosed(diagnosis) => {
            state.find_run(diagnosis.evidence).ok_or_else(|| not_found(&diagnosis.evidence))?;
            state.diagnoses.push(Arc::from(diagnosis.clone()));
            Ok(Touched::ALL)
        }
        EvidenceEvent::WatchPinned { evidence, every_secs } => {
            let watch = Watch {
                evidence: *evidence,
                every_secs: *every_secs,
                pinned: stamp.clone(),
                readings: Vec::new(),
            };
            state.watch = Some(Arc::new(watch));
            Ok(Touched::HEADER)
        }
        EvidenceEvent::WatchRead { evidence, executed_at, outcome, headline, reason } => {
            let watch = state
                .watch
                .as_mut()
                .filter(|watch| watch.evidence == *evidence)
                .ok_or_else(|| format!("{evidence} is not watched"))?;
            let reading = WatchReading {
                executed_at: *executed_at,
                outcome: *outcome,
                headline: headline.clone(),
                reason: reason.clone(),
            };
            let readings = &mut Arc::make_mut(watch).readings;
            readings.push(reading);
            let old = readings.len().saturating_sub(MAX_WATCH_READINGS);
            readings.drain(..old);
            Ok(Touched::HEADER)
        }
        EvidenceEvent::WatchEnded { .. } => {
            state.watch = None;
            Ok(Touched::HEADER)
        }
        EvidenceEvent::TrapRaised(raised) => {
            let traps = Arc::make_mut(&mut state.traps);
            state.evidence.get(&raised.evidence).ok_or_else(|| not_found(&raised.evidence))?;
            traps.raised.push(raised.clone());
            Ok(Touched::EVIDENCE | Touched::RETRACTIONS)
        }
        EvidenceEvent::TrapSaved(trap) => {
            let traps = Arc::make_mut(&mut state.traps);
            state.retractions.get(&trap.retraction).ok_or_else(|| not_found(&trap.retraction))?;
            traps.saved.retain(|other| other.retraction != trap.retraction);
            traps.saved.push(trap.clone());
            // A confirmation covers only the text that was confirmed.
            traps.shared.retain(|other| *other != trap.retraction);
            Ok(Touched::EVIDENCE | Touched::RETRACTIONS)
        }
        EvidenceEvent::TrapShared { retraction, shared } => {
            let traps = Arc::make_mut(&mut state.traps);
            traps.find_saved(*retraction).ok_or_else(|| not_found(retraction))?;
            traps.shared.retain(|other| other != retraction);
            traps.shared.extend(shared.then_some(*retraction));
            Ok(Touched::EVIDENCE | Touched::RETRACTIONS)
        }
        EvidenceEvent::TrapMuted { trap, muted } => {
            let traps = Arc::make_mut(&mut state.traps);
            traps.muted.retain(|other| other != trap);
            traps.muted.extend(muted.then(|| trap.clone()));
            Ok(Touched::EVIDENCE | Touched::RETRACTIONS)
        }
        EvidenceEvent::FileKindSet { evidence, kind } => {
            details_mut(state, *evidence)?.corrections.kind.clone_from(kind);
            Ok(Touched::ALL)
        }
        EvidenceEvent::CaptureTimeSet { evidence, taken_at } => {
            details_mut(state, *evidence)?.corrections.taken_at = *taken_at;
            Ok(Touched::ALL)
        }
        EvidenceEvent::TimeZoneSet { evidence, zone } => {
            details_mut(state, *evidence)?.corrections.zone.clone_from(zone);
            Ok(Touched::ALL)
        }
        EvidenceEvent::UnitSet { evidence, unit } => {
            details_mut(state, *evidence)?.unit.clone_from(unit);
            Ok(Touched::ALL)
        }
        EvidenceEvent::AnalysisNamed { item, request } => {
            replace_value(&mut facts_mut(state, *item)?.analysis_requests, *item, request.as_ref());
            Ok(Touched::ALL)
        }
        EvidenceEvent::ProofChosen { owner, view } => {
            replace_value(&mut facts_mut(state, *owner)?.proof_views, *owner, view.as_deref());
            Ok(Touched::ALL)
        }
        EvidenceEvent::QueuedByAnalysis { evidence, run } => {
            details_mut(state, *evidence)?.analysis_run.clone_from(run);
            Ok(Touched::EVIDENCE)
        }
        EvidenceEvent::QueuedByCheck { evidence, check } => {
            let details = details_mut(state, *evidence)?;
            details.check.clone_from(check);
            details.is_check = true;
            Ok(Touched::EVIDENCE)
        }
        EvidenceEvent::QueryAdapted { evidence, original } => {
            details_mut(state, *evidence)?.original = *original;
            Ok(Touched::EVIDENCE)
        }
        EvidenceEvent::MetricDescribed { evidence, description } => {
            details_mut(state, *evidence)?.description.clone_from(description);
            Ok(Touched::EVIDENCE)
        }
        EvidenceEvent::MarkedSimulated { evidence, is_simulated } => {
            details_mut(state, *evidence)?.is_simulated = *is_simulated;
            Ok(Touched::EVIDENCE)
        }
        EvidenceEvent::FileViewAssigned { evidence, view } => {
            details_mut(state, *evidence)?.file_view.clone_from(view);
            Ok(Touched::EVIDENCE)
        }
        EvidenceEvent::SupplyRecorded { evidence, supply } => {
            let details = details_mut(state, *evidence)?;
            details.supply = *supply;
            details.has_supply = true;
            Ok(Touched::EVIDENCE)
        }
    }
}

/// Fails unless `item` exists.
fn facts_mut(state: &mut State, item: AnyId) -> Result<&mut EvidenceFacts, String> {
    if state.has(item) {
        Ok(Arc::make_mut(&mut state.evidence_facts))
    } else {
        Err(not_found(&item))
    }
}

fn details_mut(state: &mut State, id: EvidenceId) -> Result<&mut EvidenceDetails, String> {
    Ok(Arc::make_mut(facts_mut(state, id.into())?.details.entry(id).or_default()))
}

fn replace_value<T: Clone>(values: &mut BTreeMap<AnyId, Arc<T>>, item: AnyId, value: Option<&T>) {
    match value {
        Some(value) => values.insert(item, Arc::new(value.clone())),
        None => values.remove(&item),
    };
}

fn insert(
    state: &mut State,
    stamp: &Stamp,
    (id, stream, question): (EvidenceId, &StreamKey, Option<QuestionId>),
    what: EvidenceKind,
) {
    let added = Evidence {
        id,
        stream: stream.clone(),
        question,
        recorded: stamp.clone(),
        no_known_event: None,
        what,
    };
    state.evidence.insert(id, Arc::new(added));
}
