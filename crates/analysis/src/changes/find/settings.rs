//! Turns the log lines that give a flag or setting a value into changes, and keeps the one-off ones.
//!
//! The lines of one service and setting are taken in the order of time. Those with the same values
//! that follow closely on different instances are one *occasion*. A setting is left out, and counted,
//! if its occasions are many or evenly spaced. A line that only states a value is dropped if that is the value before, or
//! if its program is starting. So is any line of an instance that is known to replay its settings.
//!
//! For example, `mail-01` and `mail-02` log `Flag beta updated: 5 -> 50` a second apart, which is one
//! change. `Pool size set to 10` at 10:00, 10:05 and 10:10 is none.

use crate::changes::interpret::directory::address::{find_instance, name_instance};
use crate::log_explorer::settings::{
    Assignment, SettingLines, find_startup_secs, read_assignments,
};
use crate::logs::record;
use api::changes::{Event, EventKind, Instance};
use api::explore::{LineRef, Severity};
use evidence::display::format_count;
use evidence::telemetry::{FieldRole, normalize_service};
use evidence::time::Micros;
use std::collections::{BTreeMap, BTreeSet};

/// Instances poll for a change, commonly at up to five minutes.
const SPREAD_SECS: i64 = 300;
/// Lines without a host may be those of several instances, or periodic. Most polls are within this time.
const HOSTLESS_SPREAD_SECS: i64 = 60;
/// One instance may log a change twice, from two components.
const REPEAT_SECS: i64 = 2;
/// A setting that changes more often than this is tuned by a program, as an adaptive limit is.
const MAX_OCCASIONS: usize = 5;
/// People ramp a flag up in steps, which may be as small as a tenth, and then roll it back.
const MAX_FLAG_OCCASIONS: usize = 15;
/// Occasions are periodic if the longest pause between them is at most this times the shortest.
const MAX_PERIOD_RATIO: f64 = 1.2;
/// A program that states this many settings within `LISTING_SECS` is listing them as it starts.
const MIN_LISTED_SETTINGS: usize = 3;
const LISTING_SECS: i64 = 10;
/// An instance is starting for this long before and after it was seen with a new version.
const STARTUP_SECS: i64 = 120;
/// A reload of a whole file must not crowd out the deploys.
const MAX_EVENTS: usize = 15;
const MAX_NAMED_INSTANCES: usize = 3;

/// One assignment in one line.
struct Logged {
    assignment: Assignment,
    title: String,
    line: LineRef,
    at: Micros,
    /// Either may be empty.
    service: String,
    host: String,
    /// If the line shows that its instance is starting, until when that may print settings.
    startup_end: Option<Micros>,
}

/// The lines in which the instances of a service logged one change.
struct Occasion<'a> {
    first: &'a Logged,
    /// When each host first logged the change.
    hosts: BTreeMap<&'a str, Micros>,
}

/// The changes in the lines that a scan found, newest first. Adds to `skipped` what it left out.
pub(super) fn find_events(
    found: &SettingLines,
    instances: &[Instance],
    skipped: &mut Vec<String>,
) -> Vec<Event> {
    let mut events = list_events(&read_lines(found, instances), instances, skipped);
    if events.len() > MAX_EVENTS {
        let count = format_count(events.len() - MAX_EVENTS, "earlier changed setting");
        skipped.push(format!("Left out {count}."));
        events.truncate(MAX_EVENTS);
    }
    events
}

/// In the order of time.
fn read_lines(
    SettingLines { lines, roles, .. }: &SettingLines,
    instances: &[Instance],
) -> Vec<Logged> {
    let mut logged = Vec::new();
    for line in lines.iter().filter(|line| line.severity != Severity::Error) {
        let Some(at) = line.at else { continue };
        let host = record::find(line, roles, FieldRole::Origin).map_or("", |(_, host)| host);
        let service = match find_instance(host, instances) {
            Some(instance) if line.service.is_empty() => instance.service.clone(),
            _ => normalize_service(&line.service),
        };
        for assignment in read_assignments(&line.message, &line.fields) {
            // Without the name of a setting, only the service says what the line is about.
            let origin = if assignment.has_name() || service.is_empty() {
                String::new()
            } else {
                format!(" (logged by {service})")
            };
            logged.push(Logged {
                title: assignment.describe(&line.message) + &origin,
                assignment,
                line: line.id,
                at,
                service: service.clone(),
                host: host.to_owned(),
                startup_end: find_startup_secs(&line.message).map(|secs| at.plus_secs(secs)),
            });
        }
    }
    logged.sort_by_key(|one| one.at);
    logged
}

/// Newest first.
fn list_events(logged: &[Logged], instances: &[Instance], skipped: &mut Vec<String>) -> Vec<Event> {
    let mut settings: BTreeMap<(&str, &str), Vec<&Logged>> = BTreeMap::new();
    let (replayed, others): (Vec<&Logged>, Vec<&Logged>) =
        logged.iter().partition(|line| is_replayed(line, logged));
    if !replayed.is_empty() {
        let count = format_count(replayed.len(), "setting");
        skipped.push(format!("Left out {count} that a starting instance printed."));
    }
    for one in others {
        settings.entry((&one.service, &one.assignment.name)).or_default().push(one);
    }
    let mut events = Vec::new();
    let mut frequent = 0;
    for lines in settings.values() {
        let occasions = list_occasions(lines);
        let is_flag = lines.iter().any(|line| line.assignment.is_flag());
        let limit = if is_flag { MAX_FLAG_OCCASIONS } else { MAX_OCCASIONS };
        if occasions.len() > limit || is_periodic(&occasions) {
            frequent += 1;
            continue;
        }
        for (position, occasion) in occasions.iter().enumerate() {
            let first = occasion.first;
            // Compares with the previous occasion, or with the second if this is the first. When
            // two lines merely state the same value, neither shows a change.
            let previous = occasions.get(position.checked_sub(1).unwrap_or(1));
            let is_repeated = previous
                .is_some_and(|other| other.first.assignment.has_same_value(&first.assignment));
            if first.assignment.is_change
                || !(is_repeated || is_at_startup(first, logged, instances))
            {
                events.push(occasion.to_event(instances));
            }
        }
    }
    if frequent > 0 {
        let count = format_count(frequent, "setting");
        skipped.push(format!("Left out {count} whose values are logged often or on a schedule."));
    }
    events.sort_by_key(|event| std::cmp::Reverse(event.at));
    events
}

fn list_occasions<'a>(lines: &[&'a Logged]) -> Vec<Occasion<'a>> {
    let mut occasions: Vec<Occasion<'a>> = Vec::new();
    for &line in lines {
        let includes = |occasion: &&mut Occasion<'a>| {
            let end = match occasion.hosts.get(line.host.as_str()) {
                Some(at) if line.host.is_empty() => at.plus_secs(HOSTLESS_SPREAD_SECS),
                Some(at) => at.plus_secs(REPEAT_SECS),
                None => occasion.first.at.plus_secs(SPREAD_SECS),
            };
            occasion.first.assignment == line.assignment && line.at <= end
        };
        match occasions.iter_mut().rfind(includes) {
            Some(occasion) => {
                occasion.hosts.entry(&line.host).or_insert(line.at);
            }
            None => {
                let hosts = [(line.host.as_str(), line.at)].into();
                occasions.push(Occasion { first: line, hosts });
            }
        }
    }
    occasions
}

/// Whether at least three occasions have the same values and even pauses. A rollout on a schedule is
/// evenly spaced too, but its values differ.
fn is_periodic(occasions: &[Occasion<'_>]) -> bool {
    let mut pauses = Vec::new();
    for (earlier, later) in occasions.iter().zip(occasions.iter().skip(1)) {
        if earlier.first.assignment != later.first.assignment {
            return false;
        }
        pauses.push(later.first.at.secs() - earlier.first.at.secs());
    }
    pauses.sort_unstable();
    match pauses.as_slice() {
        [shortest, .., longest] => *longest as f64 <= MAX_PERIOD_RATIO * *shortest as f64,
        _ => false,
    }
}

/// Whether the latest sign of a start on the line's instance covers it. A real change at that time
/// is still found in the lines of the other instances.
fn is_replayed(line: &Logged, logged: &[Logged]) -> bool {
    let mut signs = logged.iter().filter(|other| other.startup_end.is_some());
    let latest = signs.rfind(|sign| {
        sign.service == line.service
            && sign.host == line.host
            && sign.at <= line.at.plus_secs(LISTING_SECS)
    });
    latest.is_some_and(|sign| Some(line.at) <= sign.startup_end)
}

fn is_at_startup(line: &Logged, logged: &[Logged], instances: &[Instance]) -> bool {
    let is_within = |at: Micros, secs: i64| (at.secs() - line.at.secs()).abs() <= secs;
    let beside = logged.iter().filter(|other| {
        other.service == line.service
            && other.host == line.host
            && is_within(other.at, LISTING_SECS)
    });
    let names: BTreeSet<&str> = beside.map(|other| other.assignment.name.as_str()).collect();
    let own = instances.iter().filter(|instance| instance.service == line.service);
    names.len() >= MIN_LISTED_SETTINGS
        || own.filter_map(|instance| instance.deployed).any(|at| is_within(at, STARTUP_SECS))
}

impl Occasion<'_> {
    fn to_event(&self, instances: &[Instance]) -> Event {
        let Logged { title, line, at, service, .. } = self.first;
        let hosts = self.hosts.keys().filter(|host| !host.is_empty());
        let names: Vec<String> = hosts.map(|host| name_instance(host, instances)).collect();
        Event {
            kind: EventKind::Setting,
            at: *at,
            subject: service.clone(),
            title: title.clone(),
            detail: if names.len() > MAX_NAMED_INSTANCES {
                format!("{} instances", names.len())
            } else {
                names.join(", ")
            },
            evidence: Some(line.evidence),
            row: usize::try_from(line.index).ok(),
            ..Event::default()
        }
    }
}
