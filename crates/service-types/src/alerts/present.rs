//! How an alert's metric stands now.

use evidence::display::{format_duration, format_value};
use evidence::time::Micros;
use ledger::id::ActionId;
use ledger::model::state::State;
use ledger::rules::alert::ReportedAlert;
use ledger::rules::assessment::{Assessment, AveragedRange, Level};
use ledger::rules::episodes::{AlertState, Lane, Lanes, RuleStatus, Symptom};
use serde::{Deserialize, Serialize};

/// How far apart a reading and a notification may date the same change of an alert. This is a usual
/// query step, and a rule's usual evaluation interval.
const MAX_DIFFERENCE_SECS: i64 = 60;

/// A reading of the source. It is not stored as evidence.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Present {
    pub read_at: Micros,
    /// A sentence on why there is no current value.
    pub problem: Option<String>,
    /// The state of the alert's rule, if the source records it.
    pub firing: Option<Firing>,
    /// As [`format_value`] names it; may be empty.
    pub unit: String,
    /// The level since the last outage if that has ended, and otherwise the newest value.
    pub value: Option<f64>,
    /// Whether the last outage has ended, and the newest value is healthy too.
    pub is_healthy: bool,
    /// Whether the newest value is part of an outage. For a while after an outage, both this field
    /// and `is_healthy` are false.
    #[serde(default)]
    pub is_failing: bool,
    /// The time of the newest sample.
    pub data_end: Option<Micros>,
    /// Up to when that sample would show a new failure.
    #[serde(default)]
    pub known_end: Option<Micros>,
    /// How long a time each value covers, as with `rate(…[1m])`. 0 for a plain value.
    #[serde(default)]
    pub range_secs: i64,
    /// The level before the incident.
    pub normal: Option<f64>,
    /// The worst value of the last outage.
    pub worst: Option<f64>,
    /// Since the incident's onset, oldest first.
    pub outages: Vec<Outage>,
    /// The worst series at each time.
    pub points: Vec<(Micros, f64)>,
    /// The action that is being measured, and its verdict so far.
    pub action: Option<ActionId>,
    pub assessment: Option<Assessment>,
    /// The incident's rules. If there are any, they give `outages`, `is_healthy` and `is_failing`.
    #[serde(default)]
    pub lanes: Lanes,
    /// The metric's level since it settled after the rules' last recovery, if the reading reaches back that far.
    #[serde(default)]
    pub since_recovery: Option<Level>,
    /// The few worst series, by name. Empty unless the metric has several.
    #[serde(default)]
    pub worst_series: Vec<MetricSeries>,
    /// How many series the metric has.
    #[serde(default)]
    pub series_count: usize,
    /// Whether the series go unnamed, because a name may contain redacted text.
    #[serde(default)]
    pub has_withheld_names: bool,
    /// Whether the source has warned that data may be missing. The value then proves no recovery.
    #[serde(default)]
    pub is_partial: bool,
    /// Whether `problem` is a lack of data or traffic in the metric of a rule. The rules check both
    /// themselves, so [`Self::follow_rules`] drops that problem if they show a recovery.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_gap_in_rule_data: bool,
}

/// One of several series of a metric.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct MetricSeries {
    /// The values of the labels that tell it from the others.
    pub name: String,
    pub points: Vec<(Micros, f64)>,
    /// The newest value, unless it is too old to describe the present.
    pub value: Option<f64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Firing {
    pub is_firing: bool,
    /// When it last fired, or resolved.
    pub since: Micros,
    /// Whether only the last notification says so. That can lag by minutes.
    pub is_reported: bool,
    /// Whether it was already firing at `since`, where the reading begins.
    pub began_earlier: bool,
    /// Whether `since` is a step of a reading, and not the exact time of a notification.
    #[serde(default)]
    pub is_approximate: bool,
    /// Whether the rule is a level that a person set, for which no alert fires.
    #[serde(default)]
    pub is_level: bool,
}

/// A time in which the metric was failing. Both ends are estimates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outage {
    pub began: Micros,
    pub ended: Option<Micros>,
}

impl Firing {
    pub fn new(is_firing: bool, since: Micros) -> Self {
        Self {
            is_firing,
            since,
            is_reported: false,
            began_earlier: false,
            is_approximate: false,
            is_level: false,
        }
    }

    pub fn of_reading(is_firing: bool, step: Micros) -> Self {
        Self { is_approximate: true, ..Self::new(is_firing, step) }
    }

    /// `None` unless the source has shown the rule's state.
    fn of_lane(lane: &Lane) -> Option<Self> {
        let last = lane.as_of.and(lane.episodes.last())?;
        match (lane.status, lane.alert_state) {
            (RuleStatus::Firing, _) => {
                last.cleared.is_none().then(|| Self::of_reading(true, last.began))
            }
            (_, AlertState::Cleared | AlertState::Pending) => {
                Some(Self::of_reading(false, last.find_alert_end()?))
            }
            _ => None,
        }
    }

    pub(crate) fn of_report(alert: &ReportedAlert) -> Self {
        Self { is_reported: true, ..Self::new(alert.is_firing, alert.since) }
    }

    /// The state of the alert that the incident began with. `None` if it is unknown, as it is once the
    /// incident is closed and gets no more notifications.
    pub fn find(state: &State, present: Option<&Present>) -> Option<Self> {
        state.incident.as_ref().filter(|incident| incident.closed.is_none())?;
        let reported = state.find_opening_report().as_ref().map(Self::of_report);
        let Some((read_at, mut read)) =
            present.and_then(|found| Some((found.read_at, found.firing?)))
        else {
            return reported;
        };
        read.is_level = state.alert().is_some_and(|alert| alert.level.is_some());
        read.since =
            state.find_fired_alert().map_or(read.since, |alert| read.since.max(alert.started));
        let Some(reported) = reported else { return Some(read) };
        // A reading has only whole steps, and a notification has the exact time.
        let is_same = reported.is_firing == read.is_firing
            && ((reported.since.secs() - read.since.secs()).abs() <= MAX_DIFFERENCE_SECS
                || read.began_earlier && reported.since < read.since
                // An episode begins before its alert fires.
                || read.is_firing && read.since < reported.since);
        // The newest step of a reading may be a little older than the reading.
        let is_newer =
            reported.since > read.since && reported.since.plus_secs(MAX_DIFFERENCE_SECS) > read_at;
        let has_lane = present.is_some_and(Present::has_rules);
        Some(match (is_same, is_newer) {
            // The lane's end is the one that the other screens and the verdicts give.
            (true, _) if has_lane && !read.is_firing => {
                Self { is_approximate: read.since != reported.since, ..read }
            }
            (true, _) => Self::new(read.is_firing, reported.since),
            (false, true) => reported,
            (false, false) => read,
        })
    }

    /// The words of the API, such as `Resolved at 18:56:19 (last known state)`.
    pub fn describe(self, now: Micros) -> String {
        let origin = if self.is_reported { " (last known state)" } else { "" };
        self.write("Resolved at", now) + origin
    }

    /// Such as `Cleared at 18:56:19`. On a screen, only an incident is resolved.
    pub fn state_fact(self, now: Micros) -> String {
        self.write("Cleared at", now)
    }

    fn write(self, ended: &str, now: Micros) -> String {
        let state = match (self.is_level, self.is_firing) {
            (false, true) => "Firing since",
            (false, false) => ended,
            (true, true) => "Beyond the level since",
            (true, false) => "Within the level since",
        };
        let hedge = match (self.began_earlier, self.is_approximate) {
            (true, _) => " before",
            (false, true) => " about",
            (false, false) => "",
        };
        format!("{state}{hedge} {}", Present::format_time(self.since, now))
    }
}

impl Outage {
    pub fn new(began: Micros, ended: Option<Micros>) -> Self {
        Self { began, ended }
    }
}

impl Present {
    /// `problem` is a sentence on why there is no value.
    pub fn unknown(read_at: Micros, problem: String) -> Self {
        Self { read_at, problem: Some(problem), ..Self::default() }
    }

    /// Lets the rules decide whether the incident is broken, if it has any.
    pub fn follow_rules(&mut self, lanes: Lanes) {
        self.lanes = lanes;
        let outages = self.lanes.list_outages();
        if self.lanes.rules.is_empty() {
            return;
        }
        let recovery = self.lanes.find_recovery();
        let is_failing = |lane: &Lane| {
            lane.status == RuleStatus::Firing
                && lane.episodes.last().is_some_and(|last| last.stopped.is_none())
        };
        let are_read = self.lanes.list_counted().all(|lane| lane.as_of.is_some());
        if self.has_gap_in_rule_data && recovery.is_some() && are_read {
            (self.problem, self.has_gap_in_rule_data) = (None, false);
        }
        self.is_healthy = recovery.is_some();
        self.is_failing = self.lanes.rules.iter().any(is_failing);
        self.outages = outages
            .iter()
            .map(|outage| Outage::new(outage.began, outage.find_recovery()))
            .collect();
        self.firing =
            self.lanes.rules.iter().find(|lane| lane.is_opening).and_then(Firing::of_lane);
        self.since_recovery =
            self.since_recovery.filter(|level| recovery.is_some_and(|at| at <= level.window.start));
        self.value = self.since_recovery.map(|level| level.value).or(self.value);
    }

    /// Why the series have no names, if those are withheld.
    pub fn explain_withheld_names(&self) -> Option<&'static str> {
        self.has_withheld_names.then_some(
            "The series are neither named nor stored, because a name may contain redacted text.",
        )
    }

    pub fn has_rules(&self) -> bool {
        self.lanes.list_counted().next().is_some()
    }

    /// Whether a person has confirmed the last recovery, which the metric does not show.
    pub fn is_confirmed(&self) -> bool {
        self.lanes.list_outages().last().is_some_and(|last| last.is_confirmed)
    }

    /// `18:56:19`, with the day unless it is that of `now`.
    pub fn format_time(at: Micros, now: Micros) -> String {
        if at.day() == now.day() {
            return at.clock();
        }
        format!("{}:{:02}", at.short(), at.secs().rem_euclid(60))
    }

    /// When the metric became healthy, if a current reading shows that it still is.
    pub fn find_recovery(&self) -> Option<Micros> {
        self.outages.last()?.ended.filter(|_| self.is_healthy && self.problem.is_none())
    }

    /// What to say instead of a recovery that has not yet outlasted the fault's earlier pauses.
    pub fn describe_quiet(&self) -> Option<String> {
        let known_end = self.lanes.find_known_end().unwrap_or(self.read_at);
        let quiet = self.find_recovery().and(self.lanes.find_quiet(known_end))?;
        Some(quiet.describe(known_end))
    }

    /// Such as `54% now, normally 0% (as of 18:57:40)`.
    pub fn describe(&self) -> String {
        match self.format_figure() {
            Some(figure) => {
                format!("{figure} {} (as of {})", self.qualify_figure(), self.format_as_of())
            }
            None => match self.find_recovery() {
                Some(at) if self.is_confirmed() => format!(
                    "No current value. A person confirmed a recovery at about {}",
                    Self::format_time(at, self.read_at),
                ),
                Some(at) => format!(
                    "{}. The alert's series ended with the fault (as of {})",
                    self.describe_quiet().unwrap_or_else(|| format!(
                        "Recovered at about {}",
                        Self::format_time(at, self.read_at)
                    )),
                    self.format_as_of(),
                ),
                None => {
                    format!("No current value. {}", self.problem.as_deref().unwrap_or_default())
                }
            },
        }
    }

    /// The time of the newest sample, or else of the reading.
    pub fn format_as_of(&self) -> String {
        let end = self.known_end.or(self.data_end);
        let at = end.filter(|_| self.problem.is_none()).unwrap_or(self.read_at);
        Self::format_time(at, self.read_at)
    }

    /// The value, such as `54%`. `None` without a current one.
    pub fn format_figure(&self) -> Option<String> {
        self.value.filter(|_| self.problem.is_none()).map(|value| format_value(value, &self.unit))
    }

    /// The metric's range, while most values since the recovery still include the outage.
    fn find_mixed_range(&self, recovered: Micros) -> Option<AveragedRange> {
        let lane = self.lanes.list_counted().next()?;
        // An application's own percentile has no range that could be named.
        let is_mixed = lane.symptom != Symptom::Percentile
            && self.read_at < recovered.plus_secs(2 * lane.lag_secs);
        AveragedRange::new(lane.lag_secs).filter(|_| is_mixed)
    }

    /// What follows the figure, such as `since about 18:58:04, from 54% at worst`.
    pub fn qualify_figure(&self) -> String {
        let format = |value: f64| format_value(value, &self.unit);
        let time = |at: Micros| Self::format_time(at, self.read_at);
        let mut text = match self.range_secs {
            0 => "now".to_owned(),
            // A series of errors that ends has no rate, although the range may still hold failures.
            _ if self.value == Some(0.0) => "now".to_owned(),
            secs => format!("over the last {}", format_duration(Micros::from_secs(secs).0)),
        };
        if self.is_partial {
            text += " (the source warns that data may be missing)";
        }
        if let Some(quiet) = self.describe_quiet() {
            let period = if self.since_recovery.is_some() {
                "on average since the last episode"
            } else {
                &text
            };
            return format!("{period}. {quiet}");
        }
        if let Some(recovered) = self.find_recovery().filter(|_| self.is_confirmed()) {
            if self.since_recovery.is_some() {
                "on average since the last episode".clone_into(&mut text);
            }
            text.extend(self.normal.map(|normal| format!(", normally {}", format(normal))));
            return format!("{text}; a person confirmed a recovery at about {}", time(recovered));
        }
        if let Some(recovered) = self.find_recovery() {
            if self.has_rules() && self.since_recovery.is_none() {
                let range = self.find_mixed_range(recovered).filter(|_| self.range_secs == 0);
                text.extend(range.map(AveragedRange::to_suffix));
                return format!("{text}; recovered at about {}", time(recovered));
            }
            text = format!("since about {}", time(recovered));
            text.extend(self.worst.map(|worst| format!(", from {} at worst", format(worst))));
            text.extend(self.find_mixed_range(recovered).map(AveragedRange::to_suffix));
            return text;
        }
        text.extend(self.normal.map(|normal| format!(", normally {}", format(normal))));
        match self.outages.as_slice() {
            // The lanes say whether the rules may be recovering.
            _ if self.has_rules() && !self.is_failing => {}
            [earlier @ .., Outage { ended: None, .. }] if !self.is_failing => {
                text += ". It is too early to call this a recovery";
                if !earlier.is_empty() {
                    text += ", and the last one did not hold";
                }
            }
            [_, .., Outage { began, ended: None }] => {
                text += &format!(". It began to fail again at about {}", time(*began));
            }
            _ => {}
        }
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_notification_gives_the_exact_time_of_an_alert() {
        let at = Micros::from_secs(36_000);
        assert_eq!(Firing::new(true, at).describe(at), "Firing since 10:00:00");
        assert_eq!(Firing::of_reading(false, at).describe(at), "Resolved at about 10:00:00");
    }

    #[test]
    fn rules_that_clear_after_a_reading_explain_its_gap_but_not_its_failure() {
        let (began, ended) = (Micros::from_secs(600), Micros::from_secs(900));
        let mut episode = ledger::rules::episodes::Episode::new(began, Some(ended));
        episode.stopped = Some(ended);
        let lane = serde_json::json!({
            "rule": ledger::id::TimelineEntryId(1), "name": "PodWaits", "subject": "",
            "alert_count": 1, "is_opening": true, "is_set_aside": false,
            "status": RuleStatus::Clear, "as_of": ended.plus_secs(60),
            "episodes": [episode], "unrelated": [], "range_secs": 0, "lag_secs": 0,
            "symptom": Symptom::default(),
        });
        let mut lanes = Lanes::default();
        lanes.rules.push(serde_json::from_value(lane).unwrap());
        let find_recovery = |problem: &str, has_gap_in_rule_data| {
            let earlier = Present::unknown(ended.plus_secs(50), problem.to_owned());
            let mut present = Present { has_gap_in_rule_data, ..earlier };
            present.follow_rules(lanes.clone());
            present.find_recovery()
        };
        assert_eq!(find_recovery("The data ends at 00:15:00.", true), Some(ended));
        assert_eq!(find_recovery("metrics could not be read.", false), None);
    }

    #[test]
    fn a_zero_says_nothing_about_the_whole_range() {
        let qualify = |value| {
            Present { range_secs: 60, value: Some(value), ..Present::default() }.qualify_figure()
        };
        assert_eq!([qualify(0.2), qualify(0.0)], ["over the last 1 min", "now"]);
    }

    #[test]
    fn a_relapse_is_named_only_while_the_newest_value_fails() {
        let at = |secs: i64| Micros::from_secs(36_000 + secs);
        let mut present = Present {
            read_at: at(600),
            outages: vec![Outage::new(at(0), Some(at(120))), Outage::new(at(300), None)],
            is_failing: true,
            ..Present::default()
        };
        assert_eq!(present.qualify_figure(), "now. It began to fail again at about 10:05:00");
        present.is_failing = false;
        assert!(present.qualify_figure().ends_with("a recovery, and the last one did not hold"));
        present.outages.remove(0);
        assert_eq!(present.qualify_figure(), "now. It is too early to call this a recovery");
    }
}
