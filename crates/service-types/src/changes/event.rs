//! Deploys, restarts and other discrete changes.

use super::{Change, ChangeKind, LabelChange, cite};
use evidence::query::code::{find_revision, is_hash, name_release};
use evidence::time::Micros;
use ledger::id::{ActionId, EvidenceId, TimelineEntryId};
use serde::{Deserialize, Serialize};

/// A deploy, a job start or another discrete change. [`Change`] describes the fields that both
/// have.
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
    pub entry: Option<TimelineEntryId>,
    /// The action that was recorded to measure it.
    pub action: Option<ActionId>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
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
    /// A flag or setting that got a new value, according to a log line.
    Setting,
    /// A service lost pods when a node was cordoned. Each such service is the subject of one event.
    Drain,
    /// A node was cordoned, and no pod is known to have stopped there. Its subject is `node NAME`.
    Cordon,
    /// A node stopped being ready. Its subject is each service that had pods there, or else `node NAME`.
    NodeFailure,
    /// Pods of a service were evicted or preempted, other than by a drain.
    Eviction,
    /// A workload that no metric describes logged for the first time.
    FirstLog,
    /// A limit or setting that got a new value, according to a metric.
    Limit,
    /// A log line announces a deploy or another change. The title quotes it, and `after` has the
    /// commit or version that it names.
    Announcement,
    /// A log line, which the title quotes, says that a process crashed or was killed.
    ProcessExit,
    /// A commit before the onset, which may not have been deployed. It has no subject. The title
    /// quotes it, `after` has its hash, and `detail` its files.
    Commit,
}

/// Sources round their times, and their clocks differ a little.
pub const CLOCK_SECS: i64 = 5;
/// The events of one step, such as the start of a job and its first log line, are within this time.
const SAME_STEP_SECS: i64 = 120;

const CHANGE_KINDS: [(EventKind, ChangeKind); 9] = [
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

impl Event {
    /// Such as `E-4:17`.
    pub fn cite(&self) -> Option<String> {
        cite(self.evidence, self.row)
    }

    /// Whether it cites a log line, and not a row in a scan of metrics.
    pub fn is_logged(&self) -> bool {
        let lacks_series = self.row.is_some() && self.query.is_empty();
        self.kind == EventKind::Setting || lacks_series && self.kind != EventKind::Commit
    }

    /// Whether its title quotes a log line or a commit, and so must stay out of the chat.
    pub fn is_quoted(&self) -> bool {
        matches!(self.kind, EventKind::Announcement | EventKind::ProcessExit | EventKind::Commit)
    }

    /// Whether somebody shipped code or configuration.
    pub fn is_release(&self) -> bool {
        matches!(self.kind, EventKind::Deploy | EventKind::Rollout | EventKind::Announcement)
    }

    /// Whether it is a deploy that replaced a version by the one that an earlier of `changes` replaced.
    pub fn is_rollback<'a>(&self, changes: impl IntoIterator<Item = &'a Self>) -> bool {
        let is_undone = |other: &Self| {
            other.kind == EventKind::Deploy
                && other.subject == self.subject
                && other.at < self.at
                && other.before == self.after
        };
        self.kind == EventKind::Deploy
            && !self.after.is_empty()
            && changes.into_iter().any(is_undone)
    }

    /// Whether `other` describes the same step better.
    pub fn is_part_of(&self, other: &Self) -> bool {
        use EventKind::{
            Deploy, Drain, FirstLog, JobStart, JobUnfinished, Limit, Restart, Rollout,
        };
        use EventKind::{Setting, TargetVanished};
        let max_secs = match (self.kind, other.kind) {
            (FirstLog, JobStart | JobUnfinished)
            | (Rollout, Deploy | Limit)
            | (TargetVanished, Drain) => SAME_STEP_SECS,
            // A program prints its settings as it starts, whether or not they have changed.
            (Setting, Restart) => CLOCK_SECS,
            _ => return false,
        };
        self.subject == other.subject
            && (self.at.secs() - other.at.secs()).abs() <= max_secs + self.uncertainty_secs
    }

    /// The key that dismisses it.
    pub fn to_key(&self) -> String {
        format!("{} at {}", self.write_stable_title(), self.at.rfc3339())
    }

    /// The title that stored keys and findings have. A setting is titled anew whenever its scan is read,
    /// and a stored title always says that it was logged.
    pub fn write_stable_title(&self) -> String {
        let lacks_origin = self.kind == EventKind::Setting && !self.title.contains(" (logged");
        if lacks_origin { format!("{} (logged)", self.title) } else { self.title.clone() }
    }

    /// The revisions before and after a deploy, if its labels give them. An announcement names only
    /// the new one, which is then compared with its parent.
    pub fn find_revisions(&self) -> Option<(String, String)> {
        if self.kind == EventKind::Announcement {
            let commit = is_hash(&self.after).then(|| self.after.clone());
            let after = commit.or_else(|| name_release(&self.subject, &self.after))?;
            return Some((format!("{after}^"), after));
        }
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
        let (_, kind) = CHANGE_KINDS.into_iter().find(|(kind, _)| *kind == self.kind)?;
        let Self {
            at, subject, title, detail, before, after, labels, evidence, query, entry, ..
        } = self.clone();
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
        let found = CHANGE_KINDS.into_iter().find(|(_, kind)| *kind == change.kind);
        let kind = found.map(|(kind, _)| kind).unwrap_or_default();
        let Change {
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
            ..
        } = change;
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
    use super::{ChangeKind, Event, EventKind, EvidenceId, Micros};

    #[test]
    fn a_setting_keeps_the_key_by_which_it_was_dismissed() {
        for title in ["Flag beta 5 → 50", "Flag beta 5 → 50 (logged)"] {
            let event = Event { kind: EventKind::Setting, title: title.into(), ..Event::default() };
            assert!(event.to_key().starts_with("Flag beta 5 → 50 (logged) at "), "{title}");
        }
    }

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
        for (change_kind, kind) in kinds {
            let event = Event {
                kind,
                at: Micros(7),
                subject: "api".to_owned(),
                evidence: Some(EvidenceId(4)),
                after: "2.0".to_owned(),
                ..Event::default()
            };
            let change = event.to_change().unwrap();
            assert_eq!(change.kind, change_kind);
            assert_eq!(Event::from(change), event);
        }
        assert_eq!(Event { kind: EventKind::Scaling, ..Event::default() }.to_change(), None);
    }
}
