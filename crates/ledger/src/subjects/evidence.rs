//! Query runs and other evidence, with the watch and the traps.

use self::watch::MAX_WATCH_READINGS;
use crate::id::{AnyId, EvidenceId, QuestionId, RetractionId, StreamKey};
use crate::model::calculations::list_inputs;
use crate::model::event::{Attribute, BlobRef, Material, Pin, PredictedQuery, QueryEnd, Replayed};
use crate::model::linked_runs::{Diagnosis, RunLink};
use crate::model::state::{Stamp, State, Watch, WatchReading};
use crate::model::synopsis::Synopsis;
use crate::model::trap::{RaisedTrap, SavedTrap};
use crate::model::wording::{Row, Wording, format_code, item_row, row};
use crate::replay::apply::links::link;
use crate::replay::apply::{Touched, ensure_new, get_mut, not_found};
use evidence::query::{MetricDescription, Query};
use evidence::reading::{Headline, Outcome, Reason, Summary};
use evidence::time::{Micros, parse_timestamp};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

pub mod commands;
pub(crate) mod pins;
pub(crate) mod queries;
pub(crate) mod trap;
pub(crate) mod watch;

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

/// What is known about the evidence as a whole.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct EvidenceFacts {}

impl State {
    /// The unit that someone set for a result or for the latest run of the same query, or else the
    /// [described](Self::find_description) one. Empty if they chose to have none. `None` leaves the
    /// unit to the names in the query.
    pub fn find_unit(&self, id: EvidenceId) -> Option<&str> {
        let text_of = |id: EvidenceId| Some(self.find_run(id)?.query.ask.text());
        let text = text_of(id)?;
        let unit_of = |item: AnyId| {
            let AnyId::EvidenceId(id) = item else { return None };
            self.attribute(Some(item), Attribute::Unit).filter(|_| text_of(id) == Some(text))
        };
        let others = self.item_attributes.keys().rev().copied();
        match std::iter::once(id.into()).chain(others).find_map(unit_of) {
            Some("none") => Some(""),
            Some(unit) => Some(unit),
            None => self.find_description(id)?.find_unit(),
        }
    }

    /// What the catalog or the source said about the metric of a query.
    pub fn find_description(&self, id: EvidenceId) -> Option<MetricDescription> {
        self.read_attribute(id, Attribute::MetricDescription)
    }

    /// Gives a headline of a result the unit of its chart. Only the headline of series quotes the
    /// charted values.
    pub(crate) fn apply_unit(&self, id: EvidenceId, mut headline: Headline) -> Headline {
        let summary = self.evidence.get(&id).and_then(|record| record.summary());
        if summary.is_some_and(|summary| summary.series > 0)
            && let Some(unit) = self.find_unit(id)
        {
            headline.set_chart_unit(unit);
        }
        headline
    }

    pub fn capture_time(&self, id: EvidenceId) -> Option<Micros> {
        let value = self.authored_attribute(Some(id.into()), Attribute::CaptureTime)?;
        parse_timestamp(&value.text, value.stamp.at).ok()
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
        }
    }

    pub(crate) fn describe(&self, _wording: &Wording<'_>) -> Option<Row> {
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
            // The list words these itself, from the result as pages show it.
            Self::QueryAsked { .. } | Self::QueryAnswered { .. } => None,
            Self::WatchRead { .. } | Self::QueryLinked { .. } => None,
        }
    }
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
    }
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
