//! Groups the firings of a source's alerts into episodes.
//!
//! A firing joins an episode if it begins within five minutes of the episode's first, before all its
//! alerts have ended, and in the same scope. Alerts that flap or always fire would join others
//! by chance, so they stay alone. However late, a pod continues the episode in which another pod of
//! its workload still fires.
//!
//! For example, bookings fail from 18:48:09 to 18:50:19 and a proxy reports errors from 18:48:19.
//! These are one episode. The proxy's next alert, at 18:56:19, begins another.

use evidence::telemetry::{LabelRole, Roles, workload_of_pod};
use evidence::time::{Micros, Window};
use scan::changes::{AlertLocation, ServiceKey};
use service_types::alerts::AlertPattern;
use sources::alert_history::{AlertHistory, AlertLabels, AlertTrack, name_rule};
use std::collections::BTreeMap;

/// The rules that one fault sets off differ by this much in their `for` and their ranges.
const TOGETHER_SECS: i64 = 300;
/// Rules of different groups are evaluated up to a minute apart.
const EVALUATION_SECS: i64 = 60;
/// A longer firing is worth a look even if its alert often flaps.
const BRIEF_SECS: i64 = 900;
/// An alert flaps if it has this many brief firings in the two weeks, however they are spread.
const MIN_FLAPS: usize = 10;
/// A rule flaps for a service if its alerts there, such as those of short-lived pods, fire at this many
/// separate times.
const MIN_RULE_FLAPS: usize = 50;
/// Less than all of the time, because a restart of Prometheus interrupts every alert.
const CONSTANT_PERCENT: i64 = 90;

/// The labels that an alert shares with those of its rule on the other pods of its workload.
pub(super) type Workload<'a> = Vec<(&'a str, &'a str)>;

/// One time for which an alert fired.
#[derive(Clone, Copy)]
pub(crate) struct Firing<'a> {
    pub labels: &'a AlertLabels,
    pub location: &'a AlertLocation<'a>,
    pub track: &'a AlertTrack,
    /// From its first to its last evaluation.
    pub evaluated: Window,
    pub is_firing: bool,
    pub pattern: AlertPattern,
}

pub(super) struct FiringGroup<'a> {
    pub first: Firing<'a>,
    /// In the order of their starts.
    pub others: Vec<Firing<'a>>,
    /// When the last of them ended.
    pub end: Micros,
}

impl<'a> Firing<'a> {
    pub fn rule(&self) -> &'a str {
        name_rule(self.labels)
    }

    /// The evaluation after its last, at which Prometheus resolved it.
    pub fn end(&self) -> Micros {
        Micros(self.evaluated.end.0.saturating_add(self.track.interval_us.unwrap_or(0)))
    }

    pub(crate) fn identify_service(&self) -> ServiceKey<'a> {
        self.location.identify_service()
    }

    pub(crate) fn identify_workload(&self) -> Workload<'a> {
        let has_pod = self.labels.keys().any(|name| LabelRole::Pod.includes(name));
        let generalize = |(name, value): (&'a String, &'a String)| {
            if LabelRole::Pod.includes(name) {
                return Some((name.as_str(), workload_of_pod(value)));
            }
            let changes_with_pod = has_pod && LabelRole::Ephemeral.includes(name);
            (!changes_with_pod).then_some((name.as_str(), value.as_str()))
        };
        self.labels.iter().filter_map(generalize).collect()
    }

    fn is_brief(&self) -> bool {
        self.evaluated.secs() < BRIEF_SECS
    }
}

impl<'a> FiringGroup<'a> {
    pub fn start(&self) -> Micros {
        self.first.evaluated.start
    }

    pub(crate) fn list_firings(&self) -> impl Iterator<Item = &Firing<'a>> {
        std::iter::once(&self.first).chain(&self.others)
    }

    pub fn is_firing(&self) -> bool {
        self.list_firings().any(|firing| firing.is_firing)
    }

    /// An episode at the very start of the history may have begun before it.
    pub(crate) fn has_known_start(&self, history: &AlertHistory) -> bool {
        self.first.pattern != AlertPattern::Constant
            && self.start() > history.covered.start.plus_secs(TOGETHER_SECS)
    }

    fn accepts(&self, firing: &Firing<'a>) -> bool {
        self.first.pattern == AlertPattern::Occasional
            && firing.evaluated.start <= self.end.plus_secs(EVALUATION_SECS)
            && self.first.location.shares_scope(firing.location)
            // The first alert may have no environment, and must not join those of two others.
            && self.others.last().is_none_or(|last| last.location.shares_environment(firing.location))
    }
}

/// The locations are in the order of the history's alerts. A source of unknown size counts as small.
pub(super) fn locate_alerts<'a>(
    history: &'a AlertHistory,
    roles: &Roles,
) -> Vec<AlertLocation<'a>> {
    AlertLocation::read_all(
        history.alerts.keys(),
        roles,
        history.targets.as_ref().unwrap_or(&BTreeMap::new()),
    )
}

/// Oldest first. The locations are those of [`locate_alerts`].
pub(super) fn list_episodes<'a>(
    history: &'a AlertHistory,
    locations: &'a [AlertLocation<'a>],
) -> Vec<FiringGroup<'a>> {
    let mut episodes: Vec<FiringGroup<'_>> = Vec::new();
    for firing in list_firings(history, locations) {
        let earliest = firing.evaluated.start.plus_secs(-TOGETHER_SECS);
        let mut recent = episodes.iter_mut().rev().take_while(|one| one.start() >= earliest);
        let may_join = firing.pattern == AlertPattern::Occasional;
        match may_join.then(|| recent.find(|episode| episode.accepts(&firing))).flatten() {
            Some(episode) => {
                episode.end = episode.end.max(firing.end());
                episode.others.push(firing);
            }
            None => {
                episodes.push(FiringGroup { first: firing, others: Vec::new(), end: firing.end() })
            }
        }
    }
    join_siblings(episodes, history)
}

/// Adds each episode that has only the pods of one workload to the one in which that workload still fires.
fn join_siblings<'a>(
    episodes: Vec<FiringGroup<'a>>,
    history: &AlertHistory,
) -> Vec<FiringGroup<'a>> {
    /// The last episode that a workload began, and until when the workload fired in it.
    struct Latest {
        position: usize,
        end: Micros,
    }
    let mut joined: Vec<FiringGroup<'a>> = Vec::new();
    let mut latest = BTreeMap::<(AlertPattern, Workload<'a>), Latest>::new();
    for episode in episodes {
        let (pattern, workload) = (episode.first.pattern, episode.first.identify_workload());
        let is_sibling = |firing: &Firing<'_>| firing.identify_workload() == workload;
        let is_alone = episode.others.iter().all(is_sibling);
        let siblings = episode.others.iter().filter(|firing| is_sibling(firing));
        let end = siblings.map(Firing::end).fold(episode.first.end(), Micros::max);
        let key = (pattern, workload);
        if is_alone
            && let Some(last) = latest.get_mut(&key).filter(|last| episode.start() <= last.end)
            && let Some(earlier) = joined.get_mut(last.position)
            // An episode without a known start cannot be opened, and must not take one that can.
            && earlier.has_known_start(history) == episode.has_known_start(history)
        {
            last.end = last.end.max(end);
            earlier.end = earlier.end.max(end);
            earlier.others.extend(episode.list_firings());
        } else {
            latest.insert(key, Latest { position: joined.len(), end });
            joined.push(episode);
        }
    }
    joined
}

/// Oldest first.
fn list_firings<'a>(
    history: &'a AlertHistory,
    locations: &'a [AlertLocation<'a>],
) -> Vec<Firing<'a>> {
    let mut all = Vec::new();
    for ((labels, track), location) in history.alerts.iter().zip(locations) {
        let to_firing = |evaluated: &Window| Firing {
            labels,
            location,
            track,
            evaluated: *evaluated,
            is_firing: track.is_firing && track.firings.last() == Some(evaluated),
            pattern: AlertPattern::Occasional,
        };
        let mut own: Vec<Firing<'_>> = track.firings.iter().map(to_firing).collect();
        let firing_secs: i64 = track.firings.iter().map(|firing| firing.secs()).sum();
        if track.is_firing && firing_secs * 100 >= history.covered.secs() * CONSTANT_PERCENT {
            own.iter_mut().for_each(|firing| firing.pattern = AlertPattern::Constant);
        } else if own.iter().filter(|firing| firing.is_brief()).count() >= MIN_FLAPS {
            own.iter_mut().for_each(mark_flapping);
        }
        all.extend(own);
    }
    all.sort_by_key(|firing| firing.evaluated.start);
    mark_flapping_rules(&mut all);
    all
}

fn mark_flapping(firing: &mut Firing<'_>) {
    if firing.is_brief() && firing.pattern == AlertPattern::Occasional {
        firing.pattern = AlertPattern::Flapping;
    }
}

/// `firings` are in the order of their starts.
fn mark_flapping_rules<'a>(firings: &mut [Firing<'a>]) {
    let identify = |firing: &Firing<'a>| (firing.rule(), firing.identify_service());
    let mut starts = BTreeMap::<_, Vec<Micros>>::new();
    for firing in firings
        .iter()
        .filter(|firing| firing.is_brief() && firing.pattern == AlertPattern::Occasional)
    {
        let (separate, start) =
            (starts.entry(identify(firing)).or_default(), firing.evaluated.start);
        if separate.last().is_none_or(|last| last.plus_secs(TOGETHER_SECS) < start) {
            separate.push(start);
        }
    }
    starts.retain(|_, separate| separate.len() >= MIN_RULE_FLAPS);
    firings
        .iter_mut()
        .filter(|firing| starts.contains_key(&identify(firing)))
        .for_each(mark_flapping);
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    pub const DAY: i64 = 86_400;

    /// Each alert is written as `Rule name=value`, with the seconds of its firings. The history ends
    /// after 14 days, and an alert that reaches its end is firing.
    pub(crate) fn build_history(alerts: &[(&str, &[(i64, i64)])]) -> AlertHistory {
        let to_window = |&(start, end): &(i64, i64)| Window {
            start: Micros::from_secs(start),
            end: Micros::from_secs(end),
        };
        let mut history = AlertHistory::default();
        history.covered = to_window(&(0, 14 * DAY));
        for (alert, firings) in alerts {
            let pairs =
                alert.split(' ').map(|pair| pair.split_once('=').unwrap_or(("alertname", pair)));
            let track = AlertTrack {
                firings: firings.iter().map(to_window).collect(),
                interval_us: Some(10_000_000),
                is_firing: firings.last().is_some_and(|(_, end)| *end == 14 * DAY),
                ..AlertTrack::default()
            };
            let labels = pairs.map(|(name, value)| (name.to_owned(), value.to_owned()));
            history.alerts.insert(labels.collect(), track);
        }
        history
    }

    fn group(alerts: &[(&str, &[(i64, i64)])]) -> Vec<String> {
        let name = |episode: &FiringGroup<'_>| {
            episode.list_firings().map(Firing::rule).collect::<Vec<_>>().join("+")
        };
        let history = build_history(alerts);
        let locations = locate_alerts(&history, &Roles::default());
        list_episodes(&history, &locations).iter().map(name).collect()
    }

    #[test]
    fn alerts_that_begin_within_minutes_and_overlap_are_one_episode() {
        let alerts: [(&str, &[(i64, i64)]); 3] = [
            ("Proxy namespace=ingress", &[(1_010, 1_140), (1_490, 1_630)]),
            ("Bookings namespace=rides", &[(1_000, 1_120)]),
            ("Latency", &[(1_880, 2_040)]),
        ];
        assert_eq!(group(&alerts), ["Bookings+Proxy", "Proxy", "Latency"]);
    }

    #[test]
    fn a_long_alert_does_not_collect_later_ones_nor_a_short_one_those_after_its_end() {
        assert_eq!(group(&[("A", &[(1_000, 9_000)]), ("B", &[(1_301, 1_400)])]), ["A", "B"]);
        assert_eq!(group(&[("A", &[(1_000, 1_020)]), ("B", &[(1_200, 1_400)])]), ["A", "B"]);
    }

    #[test]
    fn alerts_of_different_environments_stay_apart() {
        let alerts: [(&str, &[(i64, i64)]); 4] = [
            ("A", &[(1_000, 1_200)]),
            ("B env=prod", &[(1_010, 1_200)]),
            ("C env=staging", &[(1_020, 1_200)]),
            ("D env=prod", &[(1_030, 1_200)]),
        ];
        assert_eq!(group(&alerts), ["A+B+D", "C"]);
    }

    #[test]
    fn a_flapping_alert_joins_others_only_with_a_long_firing() {
        let mut flaps: Vec<_> = (1..=10).map(|day| (day * DAY, day * DAY + 60)).collect();
        flaps.push((11 * DAY, 11 * DAY + 3_600));
        let outages = [(DAY + 10, DAY + 200), (11 * DAY + 10, 11 * DAY + 200)];
        let episodes = group(&[("Flaps", &flaps), ("Outage", &outages)]);
        assert_eq!(episodes[..2], ["Flaps", "Outage"]);
        assert_eq!(episodes.last().unwrap(), "Flaps+Outage");
    }

    #[test]
    fn a_rule_flaps_if_many_alerts_fire_at_separate_times_but_not_at_once() {
        for (spacing, expected) in [(3_600, AlertPattern::Flapping), (0, AlertPattern::Occasional)]
        {
            let names: Vec<_> = (0..60).map(|pod| format!("Restarts pod={pod}")).collect();
            let times: Vec<_> =
                (0..60).map(|pod| [(DAY + pod * spacing, DAY + pod * spacing + 60)]).collect();
            let alerts: Vec<_> =
                names.iter().zip(&times).map(|(name, own)| (name.as_str(), &own[..])).collect();
            let history = build_history(&alerts);
            let locations = locate_alerts(&history, &Roles::default());
            assert!(
                list_episodes(&history, &locations).iter().all(|one| one.first.pattern == expected)
            );
        }
    }

    #[test]
    fn a_start_is_unknown_at_the_edge_of_the_history_and_after_a_restart() {
        let history = build_history(&[
            ("Watchdog", &[(0, DAY), (DAY + 600, 14 * DAY)]),
            ("Old", &[(10, 5_000)]),
            ("New", &[(DAY + 610, DAY + 700)]),
        ]);
        let locations = locate_alerts(&history, &Roles::default());
        let episodes = list_episodes(&history, &locations);
        let known = episodes.iter().filter(|episode| episode.has_known_start(&history));
        assert_eq!(known.map(|episode| episode.first.rule()).collect::<Vec<_>>(), ["New"]);
    }
}
