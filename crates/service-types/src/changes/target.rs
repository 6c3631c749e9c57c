//! The result that a lead opens: the query of its series or log lines, or the page of its traces.

use super::{
    ChangesView, Event, EventKind, PatternLead, Scan, ScanKind, Sentence, Service, Signal, Windows,
};
use crate::explore::Filter;
use evidence::time::{Micros, Window};
use ledger::id::{EvidenceId, StreamKey};
use serde::{Deserialize, Serialize};

/// A metric's query shows at most this many incident windows before the incident, since a baseline
/// of another day would leave too few points in it.
const MAX_WINDOWS_BEFORE: i64 = 3;
/// A shorter window counts as this long, so that a baseline just before it is always shown.
const MIN_WINDOW_SECS: i64 = 600;

/// How much a change's query shows before it.
const MARGIN_SECS: i64 = 300;
/// The query of a change that is older than this shows only the time around it.
const MAX_AGE_SECS: i64 = 86_400;
const AROUND_SECS: i64 = 1_800;
/// A window starts where the metrics show the onset, which is up to this much later than the logs do.
/// Lines from longer before it are no part of the impact.
pub const MAX_LEAD_IN_SECS: i64 = 60;

/// It is stored with the leads of a first look, so its JSON must stay readable.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Target {
    Query {
        stream: StreamKey,
        kind: ScanKind,
        /// PromQL for metrics, and KQL for logs.
        text: String,
        window: Window,
    },
    /// A path relative to the incident.
    Page(String),
    /// A query of a git source.
    Code { stream: StreamKey, text: String },
}

impl Target {
    /// `None` for an empty query.
    pub fn of_query(scan: &Scan, text: &str, window: Window) -> Option<Self> {
        if text.is_empty() {
            return None;
        }
        let stream = scan.stream.clone();
        Some(Self::Query { stream, kind: scan.kind, text: text.to_owned(), window })
    }

    pub fn of_series(view: &ChangesView, evidence: EvidenceId, query: &str) -> Option<Self> {
        let scan = view.find_scan(evidence, ScanKind::Metrics)?;
        let Windows { baseline, incident } = scan.windows;
        let before_secs = MAX_WINDOWS_BEFORE * incident.secs().max(MIN_WINDOW_SECS);
        let start = baseline.start.clamp(incident.start.plus_secs(-before_secs), incident.start);
        Self::of_query(scan, query, Window { start, end: incident.end })
    }

    /// The page that the signal links to, or else the signal's query.
    pub fn of_signal(view: &ChangesView, signal: &Signal) -> Option<Self> {
        if signal.link.is_empty() {
            return Self::of_series(view, signal.evidence?, &signal.shift.query);
        }
        Some(Self::Page(signal.link.clone()))
    }

    /// A pattern that is gone has lines only in the baseline. Another may have ended just before the window.
    pub fn of_pattern(view: &ChangesView, lead: &PatternLead) -> Option<Self> {
        let scan = view.find_scan(lead.evidence, ScanKind::Logs)?;
        let Windows { baseline, incident } = scan.windows;
        let window = match lead.pattern.current.last {
            _ if lead.pattern.current.count == 0 => baseline,
            Some(last) if last < incident.start => {
                Window { start: lead.find_start(incident), ..incident }
            }
            _ => incident,
        };
        Self::of_query(scan, &Filter::join_as_kql(&lead.pattern.filters), window)
    }

    /// The lines that a sentence counts: those of every pattern with its error, from the onset on.
    fn of_message(view: &ChangesView, lead: &PatternLead) -> Option<Self> {
        let mut target = Self::of_pattern(view, lead)?;
        if let Self::Query { text, window, .. } = &mut target {
            let scanned = *window;
            window.start = lead.find_start(scanned);
            for other in view.patterns.iter().filter(|other| other.shares_error_with(lead)) {
                *text = format!("({text}) or ({})", Filter::join_as_kql(&other.pattern.filters));
                window.start = window.start.min(other.find_start(scanned));
            }
        }
        Some(target)
    }

    /// The log line, commit or series in which the change was found.
    pub fn of_change(view: &ChangesView, change: &Event) -> Option<Self> {
        let evidence = change.evidence?;
        if change.is_logged() || change.kind == EventKind::Commit {
            return Some(Self::Page(format!("{evidence}#line-{}", change.row?)));
        }
        let scan = view.find_scan(evidence, ScanKind::Metrics)?;
        let incident = scan.windows.incident;
        if change.at < incident.start.plus_secs(-MAX_AGE_SECS) {
            let [start, end] = [-AROUND_SECS, AROUND_SECS].map(|secs| change.at.plus_secs(secs));
            return Self::of_query(scan, &change.query, Window { start, end });
        }
        let start = change.at.min(incident.start).plus_secs(-MARGIN_SECS);
        Self::of_query(scan, &change.query, Window { start, end: incident.end })
    }

    /// The target of the change, log pattern or signal that the sentence describes. `None` for a
    /// deploy whose commits can be listed.
    pub fn of_sentence(view: &ChangesView, service: &Service, sentence: &Sentence) -> Option<Self> {
        if sentence.key.is_empty() {
            let change = service.events.iter().find(|event| event.cite() == sentence.citation)?;
            return match change.find_revisions() {
                Some(_) => None,
                None => Self::of_change(view, change),
            };
        }
        if let Some(lead) = view.patterns.iter().find(|lead| lead.key == sentence.key) {
            return Self::of_message(view, lead);
        }
        let overall = service.overall.iter().flatten();
        let mut signals = service.signals.iter().chain(overall);
        Self::of_signal(view, signals.find(|signal| signal.shift.key == sentence.key)?)
    }
}

impl PatternLead {
    /// From when its sentence counts its lines: the onset, which its first line may date more exactly.
    pub fn find_start(&self, scanned: Window) -> Micros {
        let lead_in = scanned.start.plus_secs(-MAX_LEAD_IN_SECS)..scanned.start;
        let first = self.pattern.current.first.filter(|first| lead_in.contains(first));
        first.map_or(scanned.start, |first| Micros::from_secs(first.secs()))
    }

    /// Whether two different patterns have the same new exception, from one place in one service.
    pub fn shares_error_with(&self, other: &Self) -> bool {
        let identify = |Self { pattern, evidence, .. }: &Self| {
            let (_, message) = pattern.example.rsplit_once(&format!("{}: ", pattern.exception))?;
            let is_countable = pattern.baseline.count == 0 && !pattern.filters.is_empty();
            let words = message.replace(char::is_numeric, "");
            (is_countable && !pattern.exception.is_empty()).then_some((*evidence, words))
        };
        let (own, others) = (&self.pattern, &other.pattern);
        own.filters != others.filters
            && own.services == others.services
            && own.exception == others.exception
            && own.frame == others.frame
            && identify(self).is_some_and(|error| identify(other) == Some(error))
    }
}

impl ChangesView {
    /// The scan that produced a lead. A log scan consists of several results.
    pub fn find_scan(&self, evidence: EvidenceId, kind: ScanKind) -> Option<&Scan> {
        let of_kind = self.scans.iter().filter(|scan| scan.kind == kind);
        of_kind.min_by_key(|scan| scan.evidence.0.abs_diff(evidence.0))
    }
}
