//! Arranges episodes in rows: one for each rule and workload that was the first of an episode.

use super::episodes::{Firing, FiringGroup, Workload, list_episodes, locate_alerts};
use super::filter::Filter;
use super::opening::Choice;
use super::subjects::{MAX_NAME_CHARS, Subjects};
use evidence::display::{format_count, shorten};
use evidence::telemetry::{LabelRole, Roles};
use evidence::time::{Micros, Window};
use scan::changes::ServiceKey;
use service_types::alerts::{AlertEpisode, AlertPattern, AlertRow, PastAlerts};
use sources::alert_history::AlertHistory;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

const DAY_SECS: i64 = 86_400;
/// A rule that would have more rows for one service has one, so that it does not crowd out the others.
const MAX_ROWS_PER_RULE: usize = 5;
/// Together these keep the page below half a megabyte.
const MAX_OCCASIONAL_ROWS: usize = 100;
const MAX_FOLDED_ROWS: usize = 25;
const MAX_EPISODES_PER_ROW: usize = 10;
/// About one line.
const MAX_NAMED_OTHERS: usize = 2;

/// What the episodes of one row have in common.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct RowKey<'a> {
    pattern: AlertPattern,
    rule: &'a str,
    service: ServiceKey<'a>,
    /// `None` in the row of a whole service.
    workload: Option<Workload<'a>>,
}

impl<'a> RowKey<'a> {
    fn of_service(firing: &Firing<'a>) -> Self {
        let service = firing.identify_service();
        Self { pattern: firing.pattern, rule: firing.rule(), service, workload: None }
    }

    fn of_workload(firing: &Firing<'a>) -> Self {
        Self { workload: Some(firing.identify_workload()), ..Self::of_service(firing) }
    }
}

/// Adds the rows of the episodes in which any alert passes the filter.
pub(crate) fn add_rows(
    list: &mut PastAlerts,
    source: &str,
    history: &AlertHistory,
    roles: &Roles,
    filter: &Filter,
) {
    let locations = locate_alerts(history, roles);
    let all = list_episodes(history, &locations);
    let mut wanted: Vec<_> = all.iter().collect();
    wanted.retain(|episode| episode.list_firings().any(|firing| filter.accepts(firing.labels)));
    list.filtered_out += all.len() - wanted.len();
    let subjects = Subjects::new(history, &locations);
    let times = list_times(&all);
    for (key, episodes) in group_episodes(&wanted) {
        let mut row = AlertRow::default();
        let counted = times.get(&key).unwrap_or(&episodes);
        (row.source, row.pattern, row.count) = (source.to_owned(), key.pattern, counted.len());
        row.workload = match &key.workload {
            Some(workload) => name_pods(workload, counted),
            None => count_alerts(&key, counted),
        };
        for (fired, days_ago) in row.days.iter_mut().rev().zip(0..) {
            let end = history.covered.end.plus_secs(-days_ago * DAY_SECS);
            let start = end.plus_secs(-DAY_SECS);
            *fired = counted.iter().any(|episode| episode.start() <= end && episode.end > start);
        }
        let shown = if key.pattern == AlertPattern::Constant { 1 } else { MAX_EPISODES_PER_ROW };
        let latest = episodes.iter().take(shown);
        row.episodes =
            latest.map(|one| describe_episode(source, history, &subjects, one)).collect();
        list.rows.push(row);
    }
}

/// Each row has its newest episode first.
fn group_episodes<'a>(
    episodes: &[&'a FiringGroup<'a>],
) -> BTreeMap<RowKey<'a>, Vec<&'a FiringGroup<'a>>> {
    let mut leaders = BTreeMap::<_, BTreeSet<_>>::new();
    for FiringGroup { first, .. } in episodes {
        leaders.entry(RowKey::of_service(first)).or_default().insert(first.identify_workload());
    }
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    for &episode in episodes.iter().rev() {
        let shared = RowKey::of_service(&episode.first);
        let has_few = leaders.get(&shared).is_some_and(|alerts| alerts.len() <= MAX_ROWS_PER_RULE);
        // An alert that still fires must not hide behind a later one of its rule.
        let is_current = shared.pattern == AlertPattern::Occasional && episode.is_firing();
        let key = if has_few || is_current { RowKey::of_workload(&episode.first) } else { shared };
        groups.entry(key).or_default().push(episode);
    }
    groups
}

/// The episodes in which each rule fired for each workload, including those that another alert began.
fn list_times<'a>(
    episodes: &'a [FiringGroup<'a>],
) -> BTreeMap<RowKey<'a>, Vec<&'a FiringGroup<'a>>> {
    let mut times = BTreeMap::<_, Vec<_>>::new();
    for episode in episodes {
        for key in episode.list_firings().map(RowKey::of_workload).collect::<BTreeSet<_>>() {
            times.entry(key).or_default().push(episode);
        }
    }
    times
}

/// Says that the count of a whole service's row is not that of its latest alert alone.
fn count_alerts<'a>(key: &RowKey<'a>, episodes: &[&FiringGroup<'a>]) -> Option<String> {
    let firings = episodes.iter().flat_map(|episode| episode.list_firings());
    let own = firings.filter(|firing| RowKey::of_service(firing) == *key);
    let alerts = own.map(|firing| firing.labels).collect::<BTreeSet<_>>().len();
    (alerts > 1).then(|| format_count(alerts, "different alert"))
}

/// Such as `5 pods of kafka`. `None` unless several pods of the workload fired.
fn name_pods(workload: &Workload<'_>, episodes: &[&FiringGroup<'_>]) -> Option<String> {
    let (label, name) = workload.iter().find(|(label, _)| LabelRole::Pod.includes(label))?;
    let firings = episodes.iter().flat_map(|episode| episode.list_firings());
    let own = firings.filter(|firing| firing.identify_workload() == *workload);
    let pods = own.filter_map(|firing| firing.labels.get(*label)).collect::<BTreeSet<_>>().len();
    (pods > 1)
        .then(|| format!("{} of {}", format_count(pods, "pod"), shorten(name, MAX_NAME_CHARS)))
}

fn describe_episode(
    source: &str,
    history: &AlertHistory,
    subjects: &Subjects<'_>,
    episode: &FiringGroup<'_>,
) -> AlertEpisode {
    let mut shown = AlertEpisode {
        name: shorten(episode.first.rule(), MAX_NAME_CHARS),
        subject: subjects.name(&episode.first),
        others: name_others(subjects, episode),
        is_firing: episode.is_firing(),
        ..AlertEpisode::default()
    };
    let end = if shown.is_firing { history.covered.end } else { episode.end };
    shown.window = Window { start: episode.start(), end };
    shown.is_rough = episode.list_firings().any(|firing| firing.track.is_summary);
    shown.choice =
        episode.has_known_start(history).then(|| Choice::new(source, &episode.first).to_text());
    shown
}

/// Such as `ProxyErrors on backend map, TargetDown (12 alerts) and 3 other rules`.
fn name_others(subjects: &Subjects<'_>, episode: &FiringGroup<'_>) -> String {
    let mut rules = BTreeMap::<&str, Vec<&Firing<'_>>>::new();
    for firing in &episode.others {
        rules.entry(firing.rule()).or_default().push(firing);
    }
    let mut rules: Vec<_> = rules.into_iter().collect();
    rules.sort_by_key(|(_, firings)| firings.first().map(|first| first.evaluated.start));
    let name = |(rule, firings): &(&str, Vec<&Firing<'_>>)| {
        let rule = shorten(rule, MAX_NAME_CHARS);
        match firings.as_slice() {
            [only] => match subjects.name(only).as_str() {
                "" => rule,
                subject => format!("{rule} on {subject}"),
            },
            several => format!("{rule} ({} alerts)", several.len()),
        }
    };
    let mut text = rules.iter().take(MAX_NAMED_OTHERS).map(name).collect::<Vec<_>>().join("; ");
    let unnamed = rules.len().saturating_sub(MAX_NAMED_OTHERS);
    text.extend((unnamed > 0).then(|| format!("; and {}", format_count(unnamed, "other rule"))));
    text
}

/// Sorts the rows of all sources, and returns how many it removed.
pub(crate) fn keep_first_rows(rows: &mut Vec<AlertRow>, now: Micros) -> usize {
    let rank = |latest: &AlertEpisode| {
        let start = latest.window.start;
        (latest.is_firing && start > now.plus_secs(-DAY_SECS), start)
    };
    rows.sort_by_key(|row| Reverse(row.episodes.first().map(rank)));
    let (all, mut counts) = (rows.len(), BTreeMap::<AlertPattern, usize>::new());
    rows.retain(|row| {
        let count = counts.entry(row.pattern).or_default();
        *count += 1;
        let is_occasional = row.pattern == AlertPattern::Occasional;
        *count <= if is_occasional { MAX_OCCASIONAL_ROWS } else { MAX_FOLDED_ROWS }
    });
    all - rows.len()
}

#[cfg(test)]
mod tests {
    use super::super::episodes::tests::{DAY, build_history};
    use super::*;

    fn arrange(alerts: &[(&str, &[(i64, i64)])]) -> (Vec<AlertRow>, usize) {
        let history = build_history(alerts);
        let mut list = PastAlerts::default();
        add_rows(&mut list, "metrics", &history, &Roles::default(), &Filter::parse(""));
        let omitted = keep_first_rows(&mut list.rows, history.covered.end);
        (list.rows, omitted)
    }

    #[test]
    fn a_row_counts_the_episodes_of_its_alert_and_marks_their_days() {
        let (rows, _) = arrange(&[
            ("Errors proxy=map", &[(DAY + 900, DAY + 990), (13 * DAY + 900, 13 * DAY + 1_040)]),
            ("Errors proxy=trips", &[(13 * DAY + 910, 13 * DAY + 950)]),
        ]);
        let [row] = rows.as_slice() else { panic!("{rows:?}") };
        assert_eq!((0..14).filter(|day| row.days[*day]).collect::<Vec<_>>(), [1, 13]);
        let latest = &row.episodes[0];
        assert_eq!((row.count, latest.window.secs()), (2, 150));
        assert_eq!([&latest.subject, &latest.others], ["backend map", "Errors on backend trips"]);
    }

    #[test]
    fn the_pods_of_a_workload_share_a_row_that_counts_each_stall_once() {
        let (rows, _) = arrange(&[
            ("Full pod=kafka-0 instance=a", &[(DAY, DAY + 3_600), (3 * DAY + 60, 3 * DAY + 900)]),
            (
                "Full pod=kafka-1 instance=b",
                &[(DAY + 1_800, DAY + 7_190), (4 * DAY, 4 * DAY + 900)],
            ),
            ("Slow", &[(3 * DAY, 3 * DAY + 900)]),
            ("Full pod=audit-0 instance=c", &[(2 * DAY, 2 * DAY + 900)]),
        ]);
        let counts: Vec<_> = rows.iter().map(|row| (row.workload.as_deref(), row.count)).collect();
        assert_eq!(counts, [(Some("2 pods of kafka"), 3), (None, 1), (None, 1)]);
        assert_eq!(rows[0].episodes[1].window.secs(), 7_200);
    }

    #[test]
    fn an_alert_that_fires_now_comes_before_a_later_one_that_ended() {
        let end = 14 * DAY;
        let (rows, _) =
            arrange(&[("Ended", &[(end - 900, end - 600)]), ("Firing", &[(end - 7_200, end)])]);
        assert_eq!(
            rows.iter().map(|row| &row.episodes[0].name).collect::<Vec<_>>(),
            ["Firing", "Ended"]
        );
    }

    #[test]
    fn a_rule_with_many_subjects_has_one_row_and_further_rows_are_counted() {
        let names: Vec<String> = (0..130)
            .map(|at| if at < 110 { format!("Rule{at}") } else { format!("Down pod={at}") })
            .collect();
        let times: Vec<_> = (1..=130).map(|at| [(at * 3_600, at * 3_600 + 60)]).collect();
        let alerts: Vec<_> =
            names.iter().zip(&times).map(|(name, own)| (name.as_str(), &own[..])).collect();
        let (rows, omitted) = arrange(&alerts);
        assert_eq!((rows.len(), omitted), (100, 11));
        assert_eq!((rows[0].count, rows[0].episodes[0].subject.as_str()), (20, "pod 129"));
        assert_eq!(rows[0].workload.as_deref(), Some("20 different alerts"));
    }
}
