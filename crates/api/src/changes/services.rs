//! "What changed" by service: what scans measured, and the rows that are made from it.

use super::{Change, ChangeKind, ChangesView, LabelChange, MetricShift, ScanStatus, Windows};
use evidence::code::{find_revision, name_release};
use evidence::display::format_count;
use evidence::time::Micros;
use ledger::id::{ActionId, EvidenceId, MomentId, StreamKey};
use serde::{Deserialize, Serialize};

/// The score at which a signal stands out: three times the worst level of its baseline.
pub const STANDS_OUT: f64 = 1.584;
const MAX_NAMED_SERVICES: usize = 3;

/// The details of the analysis have these fields beside those of [`super::ChangesView`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct ServicesView {
    /// In the order in which to check them.
    pub services: Vec<Service>,
    pub calls: Vec<Call>,
    /// The changes that are in no service's row, the most relevant first.
    pub events: Vec<Event>,
    /// What other sources than metrics and logs have contributed.
    pub comparisons: Vec<Comparison>,
}

impl ServicesView {
    /// One sentence that is true of all leads whose key `is_shown`.
    pub fn summarize(&self, leads: &ChangesView, is_shown: &dyn Fn(&str) -> bool) -> String {
        let statuses = || {
            leads
                .scans
                .iter()
                .map(|it| &it.status)
                .chain(self.comparisons.iter().map(|it| &it.status))
        };
        if statuses().any(|it| matches!(it, ScanStatus::Running { .. })) {
            return "A scan is still running, so the leads are incomplete.".to_owned();
        }
        let flagged = self.services.iter().filter(|it| it.state == ServiceState::StandsOut);
        let (shown, dismissed): (Vec<&Service>, Vec<_>) = flagged.partition(|it| is_shown(&it.key));
        let mut names: Vec<String> = shown.iter().map(|it| it.name.clone()).collect();
        if names.len() > MAX_NAMED_SERVICES + 1 {
            names.truncate(MAX_NAMED_SERVICES);
            names.push(format_count(shown.len() - MAX_NAMED_SERVICES, "other service"));
        }
        let series = leads.metrics.iter().filter(|it| is_shown(&it.shift.key)).count();
        let mut logs =
            leads.patterns.iter().map(|it| &it.key).chain(leads.fields.iter().map(|it| &it.key));
        let is_whole = statuses().all(|it| *it == ScanStatus::Complete)
            && leads.scans.iter().all(|it| it.skipped.is_empty());
        let text = match (names.split_last(), series, logs.any(|key| is_shown(key))) {
            (Some((only, [])), ..) => return format!("{only} stands out."),
            (Some((last, others)), ..) => {
                return format!("{} and {last} stand out.", others.join(", "));
            }
            _ if !dismissed.is_empty() => "The services that stand out are dismissed.",
            (None, 0, false) if is_whole => "Nothing stands out.",
            (None, 0, false) if statuses().all(|it| *it != ScanStatus::Complete) => {
                "No scan has a complete result."
            }
            (None, 0, false) => "Nothing stands out, but not everything could be compared.",
            (None, 0, true) => "The logs differ from the baseline.",
            (None, _, false) => "Single series differ from the baseline.",
            (None, _, true) => "Single series and the logs differ from the baseline.",
        };
        text.to_owned()
    }
}

/// A scan of a source that has neither metrics nor logs.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Comparison {
    pub evidence: EvidenceId,
    pub stream: StreamKey,
    pub source: String,
    pub windows: Windows,
    pub status: ScanStatus,
    /// What was checked, in a sentence or two.
    pub coverage: String,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Service {
    /// Identifies the row across scans.
    pub key: String,
    pub name: String,
    pub state: ServiceState,
    pub score: f64,
    /// Its traffic, errors and latency. A signal of another service is what that caller saw.
    pub overall: [Option<Signal>; 3],
    /// What moved, the strongest of each kind first.
    pub signals: Vec<Signal>,
    /// In the order of time. Empty for an unchanged service.
    pub events: Vec<Event>,
    /// The keys of its new or grown errors and warnings.
    pub patterns: Vec<String>,
}

/// In the order of the page.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum ServiceState {
    StandsOut,
    /// It moved too little to stand out, and is listed because something else does.
    Moved,
    /// It had a deploy or another change near the onset.
    Changed,
    #[default]
    Unchanged,
}

/// One measurement of a service, over all of its instances.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Signal {
    pub service: String,
    /// Set if it measures the calls to this other service.
    pub callee: Option<String>,
    pub kind: SignalKind,
    /// Whether it covers all operations of the service, or all of its calls to the callee.
    pub is_total: bool,
    /// Its score is in doublings beyond the baseline's worst level.
    pub shift: MetricShift,
    /// The scan that measured it, and the row of its table, counted from 1.
    pub evidence: Option<EvidenceId>,
    pub row: Option<usize>,
    /// The page that shows it, relative to the incident. Empty if `shift` has a query.
    pub link: String,
}

impl Signal {
    pub fn new(service: &str, kind: SignalKind, shift: MetricShift) -> Self {
        let (service, link) = (service.to_owned(), String::new());
        Self {
            service,
            callee: None,
            kind,
            is_total: false,
            shift,
            evidence: None,
            row: None,
            link,
        }
    }

    /// Such as `E-4:17`.
    pub fn cite(&self) -> Option<String> {
        cite(self.evidence, self.row)
    }

    /// What it adds to the score of its service.
    pub fn weigh(&self) -> f64 {
        if self.kind == SignalKind::Other { 0.0 } else { self.shift.score }
    }

    pub fn stands_out(&self) -> bool {
        self.weigh() >= STANDS_OUT
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum SignalKind {
    Errors,
    Latency,
    /// The duration of a request without its calls.
    OwnTime,
    /// The duration that callers saw, minus the one that the service measured.
    Waiting,
    /// Instances that are not ready, or cannot be scraped.
    Down,
    Restarts,
    Cpu,
    Memory,
    Traffic,
    /// Any other level that rose, such as the length of a queue.
    Gauge,
    /// Describes a service but never makes it stand out, such as a counter of work done.
    Other,
}

impl SignalKind {
    /// The columns of a service's row.
    pub const OVERALL: [Self; 3] = [Self::Traffic, Self::Errors, Self::Latency];

    /// Whether a rise is trouble in itself.
    pub fn is_symptom(self) -> bool {
        !matches!(self, Self::Traffic | Self::Gauge | Self::Other)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Call {
    pub caller: String,
    pub callee: String,
    /// Which of its traffic, errors and latency stand out.
    pub changed: Vec<SignalKind>,
}

/// A deploy, a job start or another discrete change. It extends the released [`Change`], which
/// describes the fields that both have.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Event {
    pub kind: EventKind,
    /// When it was first seen.
    pub at: Micros,
    /// How much earlier it may have happened.
    pub uncertainty_secs: i64,
    pub subject: String,
    pub title: String,
    pub detail: String,
    pub before: String,
    pub after: String,
    pub labels: Vec<LabelChange>,
    /// Whether it is the last deploy of its service.
    pub is_live: bool,
    pub evidence: Option<EvidenceId>,
    /// Its row in the table of the scan, counted from 1.
    pub row: Option<usize>,
    pub query: String,
    pub entry: Option<MomentId>,
    /// The action that was recorded to measure it.
    pub action: Option<ActionId>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum EventKind {
    Deploy,
    Rollout,
    Restart,
    OomKill,
    JobStart,
    /// A job that still ran at the end of the window.
    JobUnfinished,
    Scaling,
    Reload,
    TargetAppeared,
    TargetVanished,
    TargetDown,
    Alert,
    #[default]
    Timeline,
}

const RELEASED_KINDS: [(EventKind, ChangeKind); 9] = [
    (EventKind::Deploy, ChangeKind::Deploy),
    (EventKind::Rollout, ChangeKind::Rollout),
    (EventKind::Restart, ChangeKind::Restart),
    (EventKind::OomKill, ChangeKind::OomKill),
    (EventKind::TargetAppeared, ChangeKind::TargetAppeared),
    (EventKind::TargetVanished, ChangeKind::TargetVanished),
    (EventKind::TargetDown, ChangeKind::TargetDown),
    (EventKind::Alert, ChangeKind::Alert),
    (EventKind::Timeline, ChangeKind::Timeline),
];

fn cite(evidence: Option<EvidenceId>, row: Option<usize>) -> Option<String> {
    Some(format!("{}{}", evidence?, row.map(|row| format!(":{row}")).unwrap_or_default()))
}

impl Event {
    /// Such as `E-4:17`.
    pub fn cite(&self) -> Option<String> {
        cite(self.evidence, self.row)
    }

    /// The revisions before and after a deploy, if its labels give them.
    pub fn find_revisions(&self) -> Option<(String, String)> {
        let find = |version: &str, read: fn(&LabelChange) -> &str| {
            let labels: Vec<(&str, &str)> =
                self.labels.iter().map(|label| (label.name.as_str(), read(label))).collect();
            find_revision(&self.subject, &labels).or_else(|| name_release(&self.subject, version))
        };
        let before = find(&self.before, |label| &label.before)?;
        let after = find(&self.after, |label| &label.after)?;
        (self.kind == EventKind::Deploy && before != after).then_some((before, after))
    }

    /// `None` for a kind that [`Change`] cannot express.
    pub fn to_change(&self) -> Option<Change> {
        let (_, kind) = RELEASED_KINDS.into_iter().find(|(kind, _)| *kind == self.kind)?;
        let Self { at, subject, title, detail, before, after, labels, query, .. } = self.clone();
        let (evidence, entry) = (self.evidence, self.entry);
        Some(Change {
            kind,
            at,
            subject,
            title,
            detail,
            before,
            after,
            labels,
            evidence,
            query,
            entry,
        })
    }
}

impl From<Change> for Event {
    fn from(change: Change) -> Self {
        let found = RELEASED_KINDS.into_iter().find(|(_, kind)| *kind == change.kind);
        let (kind, evidence, entry) =
            (found.map(|it| it.0).unwrap_or_default(), change.evidence, change.entry);
        let Change { at, subject, title, detail, before, after, labels, query, .. } = change;
        Self {
            kind,
            at,
            subject,
            title,
            detail,
            before,
            after,
            labels,
            evidence,
            query,
            entry,
            ..Self::default()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{Change, ChangeKind, Event, EventKind, EvidenceId, Micros};

    #[test]
    fn a_change_survives_conversion_to_an_event() {
        let kinds = [
            (ChangeKind::Deploy, EventKind::Deploy),
            (ChangeKind::Rollout, EventKind::Rollout),
            (ChangeKind::Restart, EventKind::Restart),
            (ChangeKind::OomKill, EventKind::OomKill),
            (ChangeKind::TargetAppeared, EventKind::TargetAppeared),
            (ChangeKind::TargetVanished, EventKind::TargetVanished),
            (ChangeKind::TargetDown, EventKind::TargetDown),
            (ChangeKind::Alert, EventKind::Alert),
            (ChangeKind::Timeline, EventKind::Timeline),
        ];
        for (released, kind) in kinds {
            let plain = Change::new(released, Micros(7), "api");
            let change = Change { evidence: Some(EvidenceId(4)), after: "2.0".to_owned(), ..plain };
            let event = Event::from(change.clone());
            assert_eq!(event.kind, kind);
            assert_eq!(event.to_change(), Some(change));
        }
        assert_eq!(Event { kind: EventKind::Scaling, ..Event::default() }.to_change(), None);
    }
}
