//! Quotes the log lines that announce a change, and joins them with the changes from metrics.
//!
//! Every line of a source's `changes` query counts. Without that query, a rare line counts if it speaks
//! of a deploy and names a service or a revision. The end of a service's process always counts.
//!
//! For example, two hosts log `mail: settings at 4f2a91c7 rolled out`, and the metrics show that `mail`
//! restarted then. That is one change of `mail`, which quotes the line and has the commit `4f2a91c7`.

mod words;

use super::cluster::{cite_line, describe_left_out};
use super::events::sort_events;
use crate::changes::interpret::directory::address::name_instance;
use evidence::display::format_count;
use evidence::telemetry::{FieldRole, normalize_service};
use evidence::time::Micros;
use file_readers::input::text::{before, shorten_quotation};
use file_readers::logs::record;
use log_explorer::kubernetes::ClusterLines;
use log_explorer::settings::{mask_message, read_assignments};
use service_types::changes::{Event, EventKind, Instance};
use service_types::explore::{LogLine, Severity};
use std::collections::{BTreeMap, BTreeSet};
use words::Words;

/// A rollout takes up to this long from its first line to its last host.
const ROLLOUT_SECS: i64 = 300;
/// A process restarts within this time of the line that orders or reports the restart.
const RESTART_SECS: i64 = 60;
/// Nobody deploys one service more often in the hour that is searched.
const MAX_OCCASIONS: usize = 10;
/// Nobody reads a longer list.
const MAX_CHANGES: usize = 30;

/// One line that is a change.
struct Quoted {
    event: Event,
    /// The masked message, before it is shortened.
    text: String,
    /// Whether it gives a flag or setting a value.
    has_setting: bool,
    /// Whether it comes from the incident's scope, or is about it.
    is_inside: bool,
}

/// Adds the changes to `known`. Returns one sentence for each thing that it left out.
pub(super) fn join_changes(
    lines: &ClusterLines,
    instances: &[Instance],
    onset: Micros,
    known: &mut Vec<Event>,
) -> Vec<String> {
    let reader = Reader::new(lines, instances);
    let mut quoted: Vec<_> = lines.announced.iter().filter_map(|line| reader.guess(line)).collect();
    let mut skipped: Vec<_> = remove_frequent(&mut quoted).into_iter().collect();
    quoted.extend(lines.declared.iter().filter_map(|line| reader.read(line)));
    let outside = quoted.extract_if(.., |line| !line.is_inside).count();
    skipped.extend(describe_left_out(outside, "announcement"));
    known.retain(|change| !quoted.iter().any(|line| is_read_from(change, line)));
    let mut quoted = remove_repeats(quoted);
    // A deploy from the metrics knows the version before it, and so all the commits of the release.
    for deploy in known.iter().filter(|change| change.kind == EventKind::Deploy) {
        if let Some(position) = find_line_of(deploy, &quoted) {
            quoted.remove(position);
        }
    }
    let mut found: Vec<_> = quoted.into_iter().map(|line| line.event).collect();
    sort_events(&mut found, onset);
    if found.len() > MAX_CHANGES {
        let count = format_count(found.len() - MAX_CHANGES, "more distant change");
        skipped.push(format!("Left out {count} in the logs."));
        found.truncate(MAX_CHANGES);
    }
    known.retain(|change| {
        !matches!(change.kind, EventKind::Restart | EventKind::Reload | EventKind::Rollout)
            || !found.iter().any(|line| announces(line, change, RESTART_SECS))
    });
    known.append(&mut found);
    skipped
}

struct Reader<'a> {
    lines: &'a ClusterLines,
    instances: &'a [Instance],
    /// The services that have metrics, and those that have logs.
    measured: BTreeSet<String>,
    logging: BTreeSet<String>,
}

impl<'a> Reader<'a> {
    fn new(lines: &'a ClusterLines, instances: &'a [Instance]) -> Self {
        let measured = instances.iter().map(|instance| instance.service.clone()).collect();
        let logging = lines.first_lines.iter().map(|line| normalize_service(&line.service));
        Self { lines, instances, measured, logging: logging.collect() }
    }

    /// `None` unless the line itself shows that it is a change.
    fn guess(&self, line: &LogLine) -> Option<Quoted> {
        let quoted = self.read(line)?;
        let words = Words::new(&quoted.text);
        let names_service = self.find_named(&words, line).is_some();
        let is_change = if quoted.event.kind == EventKind::ProcessExit {
            names_service
        } else {
            words.announce_deploy()
                && line.severity != Severity::Error
                && (names_service && !quoted.has_setting || !quoted.event.after.is_empty())
        };
        is_change.then_some(quoted)
    }

    /// `None` for a line without a time.
    fn read(&self, line: &LogLine) -> Option<Quoted> {
        let message = mask_message(&line.message, &line.fields);
        let text = before(message.trim(), "\n").to_owned();
        let words = Words::new(&text);
        let subject =
            self.find_named(&words, line).unwrap_or_else(|| normalize_service(&line.service));
        let is_inside =
            self.lines.scope.is_from_member(line) || self.is_about_scope(line, &words, &subject);
        let mut event = cite_line(EventKind::Announcement, &subject, line.id, line.at?);
        event.title = format!("“{}”", shorten_quotation(&text));
        if words.report_exit() {
            event.kind = EventKind::ProcessExit;
            if let Some((_, host)) = record::find(line, &self.lines.roles, FieldRole::Origin) {
                event.title += &format!(" on {}", name_instance(host, self.instances));
            }
        } else {
            words.find_revision().unwrap_or_default().clone_into(&mut event.after);
        }
        let has_setting = !read_assignments(&line.message, &line.fields).is_empty();
        Some(Quoted { event, text, has_setting, is_inside })
    }

    /// Whether a line from outside announces a service of the scope. One that speaks of its own service
    /// comes from a namesake, unless the source's `changes` query vouches for it.
    fn is_about_scope(&self, line: &LogLine, words: &Words<'_>, subject: &str) -> bool {
        let ClusterLines { scope, declared, .. } = self.lines;
        let is_namesake = normalize_service(&line.service) == subject
            && declared.iter().all(|other| other.id != line.id);
        scope.has_service(subject)
            && !is_namesake
            && !scope.is_of_other_stage(line, &words.list_names().collect::<Vec<_>>())
    }

    /// The first service that the message names, other than the tool that logged it.
    fn find_named(&self, words: &Words<'_>, line: &LogLine) -> Option<String> {
        let logger = normalize_service(&line.service);
        words.list_names().find(|name| {
            let is_known = self.logging.contains(name) || self.lines.scope.has_service(name);
            self.measured.contains(name) || is_known && *name != logger
        })
    }
}

/// Whether another search has made a change of the same line. Each search has its own citations.
fn is_read_from(change: &Event, line: &Quoted) -> bool {
    let is_setting = change.kind == EventKind::Setting && line.has_setting;
    change.at == line.event.at && (is_setting || change.kind == EventKind::FirstLog)
}

/// Removes the lines whose wording is routine, and returns a sentence that counts them. The lines of
/// one minute and revision are one occasion, since each host may log its own.
fn remove_frequent(quoted: &mut Vec<Quoted>) -> Option<String> {
    let to_wording = |line: &Quoted| Words::new(&line.text).to_wording() + &line.event.subject;
    let mut occasions: BTreeMap<String, BTreeSet<_>> = BTreeMap::new();
    for line in quoted.iter() {
        let Event { at, after, .. } = &line.event;
        occasions.entry(to_wording(line)).or_default().insert((at.secs() / 60, after.clone()));
    }
    occasions.retain(|_, occasions| occasions.len() > MAX_OCCASIONS);
    let removed = quoted.extract_if(.., |line| occasions.contains_key(&to_wording(line))).count();
    (removed > 0).then(|| format!("Left out {removed} frequent lines about deploys or crashes."))
}

/// Keeps the first line of each change. A return to an earlier revision is a new change.
fn remove_repeats(mut quoted: Vec<Quoted>) -> Vec<Quoted> {
    quoted.sort_by_cached_key(|Quoted { event, .. }| (event.subject.clone(), event.kind, event.at));
    quoted.dedup_by(|Quoted { event: next, .. }, Quoted { event: kept, .. }| {
        next.subject == kept.subject
            && next.at <= kept.at.plus_secs(ROLLOUT_SECS)
            && next.after == kept.after
            && (!next.after.is_empty() || next.title == kept.title)
    });
    quoted
}

/// The position of the line that has the deploy's version, or else of the nearest at its time.
fn find_line_of(deploy: &Event, quoted: &[Quoted]) -> Option<usize> {
    let version = deploy.after.trim_start_matches('v');
    let has_version = |line: &Quoted| !version.is_empty() && line.text.contains(version);
    let near = quoted.iter().enumerate().filter(|(_, line)| {
        announces(&line.event, deploy, if has_version(line) { ROLLOUT_SECS } else { RESTART_SECS })
    });
    let best =
        near.min_by_key(|(_, line)| (!has_version(line), line.event.at.0.abs_diff(deploy.at.0)));
    best.map(|(position, _)| position)
}

fn announces(line: &Event, change: &Event, within_secs: i64) -> bool {
    let earliest = change.at.plus_secs(-change.uncertainty_secs - within_secs);
    line.kind == EventKind::Announcement
        && line.subject == change.subject
        && (earliest..=change.at.plus_secs(within_secs)).contains(&line.at)
}
