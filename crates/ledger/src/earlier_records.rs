//! Reads what earlier versions recorded without fields.

use crate::model::linked_runs::{AnalysisRequest, PlaybookCheck};
use crate::model::state::{Evidence, State};
use crate::rules::alert::FirstLookStatus;
use evidence::time::Micros;

/// How 0.2.0 started a question that asks for a scan. Never reword it.
const OLD_REQUEST: &str =
    "What changed? Compare the incident with a baseline on the What changed page";
/// The queries of one analysis were recorded within this time of each other, in microseconds.
const OLD_RUN_MICROS: u64 = 2_000_000;

impl AnalysisRequest {
    /// The settings followed the fixed start, each as `name: value` in backquotes.
    pub(crate) fn read_old(question: &str) -> Option<Self> {
        let quoted = question.strip_prefix(OLD_REQUEST)?.split('`').skip(1).step_by(2);
        let settings = quoted.filter_map(|setting| setting.split_once(": "));
        let settings = settings.map(|(name, value)| (name.to_owned(), value.to_owned()));
        Some(Self::new(evidence::query::SCAN, settings.collect()))
    }
}

impl PlaybookCheck {
    /// Up to version 0.3.0, a check's query ended with this, then `playbook/check matchers`.
    const OLD_MARKER: &str = "\n# Playbook check ";

    pub(crate) fn is_old(query: &str) -> bool {
        query.contains(Self::OLD_MARKER)
    }

    /// The check, and the query without its comment.
    pub(crate) fn read_old(query: &str) -> Option<(Self, &str)> {
        let (expression, comment) = query.rsplit_once(Self::OLD_MARKER)?;
        let (playbook, rest) = comment.split_once('/')?;
        let (check, matchers) = rest.split_once(' ').unwrap_or((rest, ""));
        Some((Self::new(playbook, check, matchers), expression))
    }
}

impl State {
    /// Like [`Self::first_look_status`], also for a pass of version 0.3.0. That recorded no status,
    /// and left an interrupted pass without an end.
    pub fn find_first_look_status(&self, now: Micros) -> Option<FirstLookStatus> {
        self.first_look_status().or_else(|| {
            let alert = self.alert().filter(|alert| alert.deadline.is_some())?;
            Some(if alert.is_finished {
                FirstLookStatus::Finished
            } else if alert.is_running(now) {
                FirstLookStatus::Running
            } else {
                FirstLookStatus::ServerStopped
            })
        })
    }

    /// Whether one run of an analysis collected both. Evidence without that link, such as all of
    /// 0.2.0, counts if one person recorded it in one stream at about the same time.
    pub fn are_from_one_run(&self, one: &Evidence, other: &Evidence) -> bool {
        let find_run = |record: &Evidence| self.find_analysis_run(record.id).map(|run| run.first);
        one.stream == other.stream
            && match (find_run(one), find_run(other)) {
                (None, None) => {
                    one.recorded.by == other.recorded.by
                        && one.recorded.at.0.abs_diff(other.recorded.at.0) <= OLD_RUN_MICROS
                }
                (first, other_first) => first == other_first,
            }
    }
}
