//! Turns the log lines that give a flag or setting a value into changes, and keeps the one-off ones.
//!
//! The lines of one service and setting are taken in the order of time. Those with the same values
//! that follow closely on different instances are one *occurrence*. A setting is left out, and counted,
//! if its occurrences are many or evenly spaced. A line that only states a value is dropped if that is the value before, or
//! if its program is starting. So is any line of an instance that is known to replay its settings.
//!
//! For example, `mail-01` and `mail-02` log `Flag beta updated: 5 -> 50` a second apart, which is one
//! change. `Pool size set to 10` at 10:00, 10:05 and 10:10 is none.

use super::line_origin::{find_origin, name_hosts};
use evidence::display::format_count;
use evidence::time::Micros;
use log_explorer::settings::{
    Assignment, LoggedNotice, NoticedChange, Origin, SettingLines, find_startup_secs,
    list_noticed_changes, read_assignments, read_notice,
};
use service_types::changes::{Event, EventKind, Instance};
use service_types::explore::Severity;
use std::collections::{BTreeMap, BTreeSet};

/// Instances poll for a change, commonly at up to five minutes.
const SPREAD_SECS: i64 = 300;
/// Lines without a host may be those of several instances, or periodic. Most polls are within this time.
const HOSTLESS_SPREAD_SECS: i64 = 60;
/// One instance may log a change twice, from two components.
const REPEAT_SECS: i64 = 2;
/// A setting that changes more often than this is tuned by a program, as an adaptive limit is.
const MAX_OCCURRENCES: usize = 5;
/// People ramp a flag up in steps, which may be as small as a tenth, and then roll it back.
const MAX_FLAG_OCCURRENCES: usize = 15;
/// Occurrences are periodic if the longest pause between them is at most this times the shortest.
const MAX_PERIOD_RATIO: f64 = 1.2;
/// A program that states this many settings within `LISTING_SECS` is listing them as it starts.
const MIN_LISTED_SETTINGS: usize = 3;
const LISTING_SECS: i64 = 10;
/// An instance is starting for this long before and after it was seen with a new version.
const STARTUP_SECS: i64 = 120;
/// A reload of a whole file must not crowd out the deploys.
const MAX_EVENTS: usize = 15;

/// One assignment in one line.
struct Logged {
    assignment: Assignment,
    title: String,
    origin: Origin,
    /// Whether its line gives several values, of which only some may be new.
    is_in_list: bool,
}

/// A line that shows that its instance is starting.
struct Startup {
    origin: Origin,
    /// Until when the instance may print its settings.
    end: Micros,
}

/// What the lines say, in the order of time.
#[derive(Default)]
struct Statements {
    assignments: Vec<Logged>,
    notices: Vec<LoggedNotice>,
    /// How many of either kind came from a starting instance.
    replayed: usize,
}

/// The lines in which the instances of a service logged one change.
struct Occurrence<'a> {
    first: &'a Logged,
    /// When each host first logged the change.
    hosts: BTreeMap<&'a str, Micros>,
}

/// The changes in the lines that a scan found, newest first. Adds to `skipped` what it left out,
/// and to `noticed` the changes that notices describe.
pub(super) fn find_events(
    found: &SettingLines,
    instances: &[Instance],
    skipped: &mut Vec<String>,
    noticed: &mut Vec<NoticedChange>,
) -> Vec<Event> {
    let Statements { assignments, notices, replayed } = read_lines(found, instances);
    if replayed > 0 {
        let count = format_count(replayed, "setting");
        skipped.push(format!("Left out {count} that a starting instance printed."));
    }
    let mut events = list_events(&assignments, instances, skipped);
    let changes = list_noticed_changes(&notices, |hosts| name_hosts(hosts.into_iter(), instances));
    events.extend(changes.iter().map(|change| change.event.clone()));
    noticed.extend(changes);
    events.sort_by_key(|event| std::cmp::Reverse(event.at));
    if events.len() > MAX_EVENTS {
        let count = format_count(events.len() - MAX_EVENTS, "earlier changed setting");
        skipped.push(format!("Left out {count}."));
        events.truncate(MAX_EVENTS);
    }
    events
}

fn read_lines(
    SettingLines { lines, roles, .. }: &SettingLines,
    instances: &[Instance],
) -> Statements {
    let mut lines: Vec<_> = lines.iter().filter(|line| line.severity != Severity::Error).collect();
    lines.sort_by_key(|line| line.at);
    let startups: Vec<_> = lines
        .iter()
        .filter_map(|line| {
            let end = line.at?.plus_secs(find_startup_secs(&line.message)?);
            Some(Startup { origin: find_origin(line, roles, instances)?, end })
        })
        .collect();
    let mut found = Statements::default();
    for line in lines {
        let Some(origin) = find_origin(line, roles, instances) else { continue };
        let is_replayed = is_replayed(&origin, &startups);
        if let Some(notice) = read_notice(&line.message) {
            found.replayed += usize::from(is_replayed);
            found.notices.push(LoggedNotice { notice, origin, is_replayed });
            continue;
        }
        let assignments = read_assignments(&line.message, &line.fields);
        if is_replayed {
            found.replayed += assignments.len();
            continue;
        }
        let is_in_list = assignments.len() > 1;
        for assignment in assignments {
            let mut title = assignment.describe(&line.message);
            // Without the name of a setting, only the service says what the line is about.
            if !assignment.has_name() && !origin.service.is_empty() {
                title += &format!(" (logged by {})", origin.service);
            }
            found.assignments.push(Logged {
                assignment,
                title,
                origin: origin.clone(),
                is_in_list,
            });
        }
    }
    found
}

fn list_events(logged: &[Logged], instances: &[Instance], skipped: &mut Vec<String>) -> Vec<Event> {
    let mut settings: BTreeMap<(&str, &str), Vec<&Logged>> = BTreeMap::new();
    for one in logged {
        settings.entry((&one.origin.service, &one.assignment.name)).or_default().push(one);
    }
    let mut events = Vec::new();
    let mut frequent = 0;
    for lines in settings.values() {
        let occurrences = list_occurrences(lines);
        let is_flag = lines.iter().any(|line| line.assignment.is_flag());
        let limit = if is_flag { MAX_FLAG_OCCURRENCES } else { MAX_OCCURRENCES };
        if occurrences.len() > limit || is_periodic(&occurrences) {
            frequent += 1;
            continue;
        }
        for (position, occurrence) in occurrences.iter().enumerate() {
            let first = occurrence.first;
            // Compares with the previous occurrence, or with the second if this is the first. When
            // two lines merely state the same value, neither shows a change.
            let previous = occurrences.get(position.checked_sub(1).unwrap_or(1));
            let is_repeated = previous
                .is_some_and(|other| other.first.assignment.has_same_value(&first.assignment));
            let is_listed_again = first.is_in_list && is_repeated && position > 0;
            if first.assignment.is_change && !is_listed_again
                || !(is_repeated || is_at_startup(first, logged, instances))
            {
                events.push(occurrence.to_event(instances));
            }
        }
    }
    if frequent > 0 {
        let count = format_count(frequent, "setting");
        skipped.push(format!("Left out {count} whose values are logged often or on a schedule."));
    }
    events
}

fn list_occurrences<'a>(lines: &[&'a Logged]) -> Vec<Occurrence<'a>> {
    let mut occurrences: Vec<Occurrence<'a>> = Vec::new();
    for &line in lines {
        let includes = |occurrence: &&mut Occurrence<'a>| {
            let end = match occurrence.hosts.get(line.origin.host.as_str()) {
                Some(at) if line.origin.host.is_empty() => at.plus_secs(HOSTLESS_SPREAD_SECS),
                Some(at) => at.plus_secs(REPEAT_SECS),
                None => occurrence.first.origin.at.plus_secs(SPREAD_SECS),
            };
            occurrence.first.assignment == line.assignment && line.origin.at <= end
        };
        match occurrences.iter_mut().rfind(includes) {
            Some(occurrence) => {
                occurrence.hosts.entry(&line.origin.host).or_insert(line.origin.at);
            }
            None => {
                let hosts = [(line.origin.host.as_str(), line.origin.at)].into();
                occurrences.push(Occurrence { first: line, hosts });
            }
        }
    }
    occurrences
}

/// Whether at least three occurrences have the same values and even pauses. A rollout on a schedule is
/// evenly spaced too, but its values differ.
fn is_periodic(occurrences: &[Occurrence<'_>]) -> bool {
    let mut pauses = Vec::new();
    for (earlier, later) in occurrences.iter().zip(occurrences.iter().skip(1)) {
        if earlier.first.assignment != later.first.assignment {
            return false;
        }
        pauses.push(later.first.origin.at.secs() - earlier.first.origin.at.secs());
    }
    pauses.sort_unstable();
    match pauses.as_slice() {
        [shortest, .., longest] => *longest as f64 <= MAX_PERIOD_RATIO * *shortest as f64,
        _ => false,
    }
}

/// Whether the latest sign of a start on the line's instance covers it. A real change at that time
/// is still found in the lines of the other instances.
fn is_replayed(origin: &Origin, startups: &[Startup]) -> bool {
    let latest = startups.iter().rfind(|sign| {
        sign.origin.shares_instance(origin) && sign.origin.at <= origin.at.plus_secs(LISTING_SECS)
    });
    latest.is_some_and(|sign| origin.at <= sign.end)
}

fn is_at_startup(line: &Logged, logged: &[Logged], instances: &[Instance]) -> bool {
    let is_within = |at: Micros, secs: i64| (at.secs() - line.origin.at.secs()).abs() <= secs;
    let beside = logged.iter().filter(|other| {
        other.origin.shares_instance(&line.origin) && is_within(other.origin.at, LISTING_SECS)
    });
    let names: BTreeSet<&str> = beside.map(|other| other.assignment.name.as_str()).collect();
    let own = instances.iter().filter(|instance| instance.service == line.origin.service);
    names.len() >= MIN_LISTED_SETTINGS
        || own.filter_map(|instance| instance.deployed).any(|at| is_within(at, STARTUP_SECS))
}

impl Occurrence<'_> {
    fn to_event(&self, instances: &[Instance]) -> Event {
        let Logged { title, origin: Origin { line, at, service, .. }, .. } = self.first;
        Event {
            kind: EventKind::Setting,
            at: *at,
            subject: service.clone(),
            title: title.clone(),
            detail: name_hosts(self.hosts.keys().copied(), instances),
            evidence: Some(line.evidence),
            row: usize::try_from(line.index).ok(),
            ..Event::default()
        }
    }
}
