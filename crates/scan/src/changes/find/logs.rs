//! Picks leads from the log explorer's comparison of two windows.
//!
//! A pattern is a lead if its rate changed significantly, or if it is a new error with a few lines. A
//! field is one if it sets the window's lines, or their slowest, apart. For example, `timeout <*>` with
//! 40 lines against none is a lead, and so is `region: north` in 60% of the lines against 5%.

mod totals;

use super::cluster::keep_admitted;
use super::key::to_key;
use super::settings;
use super::trend::clear_cut_trend;
use crate::changes::interpret::clusters::find_logging_member;
use crate::changes::interpret::directory::address::find_author;
use analysis::framework::registry::Context;
use evidence::display::format_grouped;
use evidence::query::Query;
use evidence::secrets::{is_secret_name, mask};
use evidence::telemetry::{FieldRole, normalize_service};
use file_readers::logs::http::is_method;
use ledger::id::EvidenceId;
use ledger::model::state::State;
use log_explorer::kubernetes::ClusterLines;
use log_explorer::settings::{NoticedChange, load_setting_lines, mask_message};
use log_explorer::{
    Members, describe_members, describe_missing, find_comparison, load_gap_counts, read,
};
use service_types::changes::{
    ChangedSetting, ChangesView, Event, EventKind, FieldLead, Instance, PatternLead, Scan,
    ScanKind, ScanStatus, UNHEALTHY_BASELINE, Windows,
};
use service_types::error::ApiError;
use service_types::explore::{
    Baseline, Change, Condition, Content, Exploration, FieldsView, Filter, PatternRow,
    PatternsView, Selection, Severity, Status, Task,
};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use totals::Counted;

/// The page lists them all, and the explorer has the rest.
const MAX_PATTERNS: usize = 8;
/// The earliest new line of the failing service is among the first few of the whole system.
const MAX_UNLISTED_PATTERNS: usize = 24;
/// What has ended says less about an incident than what has begun.
const MAX_DECLINING_PATTERNS: usize = 2;
/// A new error counts even if it is too rare for a statistical test.
const MIN_NEW_ERRORS: u64 = 3;
/// Both comparisons together then take as many rows as the patterns.
const MAX_FIELDS_PER_COMPARISON: usize = 4;
/// Two messages of one failure differ in number by at most one line in this many, through sampling.
const SAME_COUNT_ONE_IN: u64 = 10;
/// The patterns, and two comparisons of fields.
const STEPS: usize = 3;

/// The patterns of all scans, with the counts that their sentences give, and the logged notices.
#[derive(Default)]
pub(in crate::changes) struct Messages {
    pub listed: Vec<PatternLead>,
    /// Further new patterns. One of them is listed only if it is the earliest of the failure.
    unlisted: Vec<Counted>,
    noticed: Vec<NoticedChange>,
}

impl Messages {
    /// `None` for other kinds of change. It is empty for a setting that no notice describes.
    pub(crate) fn find_setting(&self, change: &Event) -> Option<ChangedSetting> {
        let is_its_line = |noticed: &&NoticedChange| {
            let Event { kind, evidence, row, .. } = noticed.event;
            (kind, evidence, row) == (change.kind, change.evidence, change.row)
        };
        let noticed = self.noticed.iter().find(is_its_line).map(|noticed| noticed.setting.clone());
        (change.kind == EventKind::Setting).then(|| noticed.unwrap_or_default())
    }

    pub(crate) fn list_unlisted(&self) -> Vec<PatternLead> {
        self.unlisted.iter().map(|counted| counted.add_up(&[])).collect()
    }

    /// The unlisted pattern with this key, as its row counts it.
    pub(crate) fn find_unlisted(&self, key: &str) -> Option<PatternLead> {
        self.unlisted.iter().map(|counted| &counted.lead).find(|lead| lead.key == key).cloned()
    }

    /// `chosen` has the IDs of the patterns to list. Others with the same error are listed with them.
    fn add(&mut self, leads: Vec<Counted>, chosen: &[String], view: &mut ChangesView) {
        let (mut listed, others): (Vec<_>, Vec<_>) =
            leads.into_iter().partition(|counted| chosen.contains(&counted.lead.pattern.id));
        for other in others {
            if listed.iter().any(|counted| counted.lead.shares_error_with(&other.lead)) {
                listed.push(other);
            } else {
                self.unlisted.push(other);
            }
        }
        self.listed.extend(listed.iter().map(|counted| counted.add_up(&listed)));
        prefer_exceptions(&mut self.listed, |lead| &lead.pattern);
        view.patterns.extend(listed.into_iter().map(|counted| counted.lead));
    }
}

/// `None` unless the query compares the patterns of all lines with a baseline.
pub(in crate::changes) fn find_windows(query: &Query) -> Option<Windows> {
    Some(Windows { baseline: find_comparison(query)?, incident: query.window })
}

/// Adds the leads of a scan to `view`, and completes its status. Returns the settings that changed.
pub(in crate::changes) async fn add_leads(
    context: &dyn Context,
    scan: &mut Scan,
    ClusterLines { scope, announced, .. }: &ClusterLines,
    view: &mut ChangesView,
    messages: &mut Messages,
    instances: &[Instance],
) -> Result<Vec<Event>, ApiError> {
    // Read first, so that a scan that ends meanwhile is not taken for complete too early.
    let mut is_running = context.read_progress(scan.evidence).await.is_some();
    let Exploration { evidence, status, notices, supporting, content, .. } =
        read(context.evidence(), scan.evidence).await?;
    is_running |= status == Status::Pending;
    let mut done = 0;
    let mut skipped = notices;
    let within = scope.qualify_lines();
    let mut setting_lines = load_setting_lines(context.evidence(), evidence).await;
    setting_lines.add_notices(announced);
    if !is_running {
        skipped.extend(setting_lines.describe_gap(scan.windows.incident.start));
    }
    let mut events =
        settings::find_events(&setting_lines, instances, &mut skipped, &mut messages.noticed);
    skipped.extend(keep_admitted(&mut events, scope, "changed setting"));
    if let Content::Patterns(patterns) = content {
        scan.coverage = describe_coverage(&patterns, within);
        if patterns.baseline.is_some_and(|(_, size)| size.total == 0) {
            scan.status =
                ScanStatus::Stopped(format!("the baseline has no lines{within}. Choose another"));
            return Ok(events);
        }
        if patterns.sample.total == 0 {
            scan.status =
                ScanStatus::Stopped(format!("the window has no lines{within}. Choose another"));
            return Ok(events);
        }
        skipped.extend(doubt_baseline(&patterns));
        let data_end = patterns.patterns.iter().filter_map(|row| row.current.last).max();
        let mut rows = choose_patterns(&patterns.patterns);
        let chosen: Vec<_> = rows.iter().map(|row| row.id.clone()).collect();
        let mut others = patterns.patterns;
        others.retain(|row| is_new(row) && !chosen.contains(&row.id));
        // A start logs dozens of new lines once each, which must not crowd out an error or a flood.
        let is_minor = |row: &PatternRow| row.is_rare_and_new() && row.severity != Severity::Error;
        others.sort_by_key(|row| (is_minor(row), row.current.first));
        rows.extend(others.into_iter().take(MAX_UNLISTED_PATTERNS));
        for row in &mut rows {
            clear_cut_trend(row, scan.windows.incident.start, data_end);
        }
        let members = describe_members(context.evidence(), evidence, &rows).await;
        let leads = to_leads(context, evidence, rows, members, scan.windows, instances).await;
        let (inside, unplaced): (Vec<_>, Vec<_>) = (leads.into_iter())
            .partition(|counted| scope.admits(&find_service(&counted.lead).unwrap_or_default()));
        messages.add(inside, &chosen, view);
        // These are listed apart from the services and the order of events.
        let unplaced = unplaced.into_iter().map(|counted| counted.lead);
        view.patterns.extend(unplaced.filter(|lead| chosen.contains(&lead.pattern.id)));
        done += 1;
    }
    let window = Selection::Window(Baseline::Window(scan.windows.baseline));
    let mut comparisons: [Option<Vec<FieldLead>>; 2] = [None, None];
    for (task, id) in supporting {
        let slot = match (task, &mut comparisons) {
            (Task::Fields { selection }, [slot @ None, _]) if selection == window => slot,
            (Task::Fields { selection: Selection::Slowest(_) }, [_, slot @ None]) => slot,
            _ => continue,
        };
        // A running scan compares the fields itself and stores the rows. Reading them before that
        // would parse and compare the samples a second time.
        if is_running && context.evidence().state().find_stored_rows(id).is_none() {
            continue;
        }
        let Exploration { status, content, .. } = read(context.evidence(), id).await?;
        is_running |= status == Status::Pending;
        if let Content::Fields(fields) = content {
            *slot = Some(list_fields(id, fields, &mut skipped));
            done += 1;
        }
    }
    match comparisons {
        [Some(changed), slow] => add_fields(changed, slow.unwrap_or_default(), &mut view.fields),
        _ => skipped.push("Fields were not compared. Scan the logs again to add them.".to_owned()),
    }
    scan.status = match status {
        Status::Failed(why) => ScanStatus::Stopped(why),
        _ if is_running => ScanStatus::Running { done, total: STEPS },
        _ => ScanStatus::Complete,
    };
    if scan.status == ScanStatus::Complete {
        scan.skipped = skipped;
    }
    Ok(events)
}

/// Adds what each scan of logs could not read, such as shards that failed, to the gap of its source.
pub(in crate::changes) fn add_gaps(
    state: &State,
    scans: &[Scan],
    gaps: &mut BTreeMap<String, String>,
) {
    for scan in scans.iter().filter(|scan| scan.kind == ScanKind::Logs) {
        if let Some(missing) = describe_missing(state, scan.evidence) {
            let sentences: Vec<_> =
                gaps.remove(&scan.source).into_iter().chain([missing]).collect();
            gaps.insert(scan.source.clone(), sentences.join(" "));
        }
    }
}

/// The name of the row that a pattern counts for: that of its most frequent service.
pub fn find_service(lead: &PatternLead) -> Option<String> {
    lead.pattern.services.first().map(|name| normalize_service(name))
}

/// A library and its caller often both log one failure. Of two equally frequent errors of a service,
/// this puts the one with a root exception first.
pub(in crate::changes) fn prefer_exceptions<T>(
    items: &mut [T],
    to_row: impl Fn(&T) -> &PatternRow,
) {
    let mut rest = items;
    while let Some((first, later)) = rest.split_first_mut() {
        if let Some(better) = later.iter_mut().find(|other| says_more(to_row(other), to_row(first)))
        {
            std::mem::swap(first, better);
        }
        rest = later;
    }
}

fn says_more(one: &PatternRow, other: &PatternRow) -> bool {
    [one, other].iter().all(|row| row.severity == Severity::Error)
        && one.services == other.services
        && one.change == other.change
        && !one.exception.is_empty()
        && other.exception.is_empty()
        && one.current.count.abs_diff(other.current.count)
            <= other.current.count / SAME_COUNT_ONE_IN
}

/// Whether the whole baseline lacks the message. A line of an access log only repeats a metric.
pub(in crate::changes) fn is_new(pattern: &PatternRow) -> bool {
    let is_request = !matches!(pattern.severity, Severity::Error | Severity::Warn)
        && pattern.template.split([' ', '"', '=']).any(|word| is_method(word.as_bytes()));
    (pattern.change == Some(Change::New) || pattern.is_rare_and_new()) && !is_request
}

fn is_declining(pattern: &PatternRow) -> bool {
    matches!(pattern.change, Some(Change::Gone | Change::PossiblyGone | Change::Shrunk))
}

/// A warning if an error with over 1% of the baseline's lines has ended. A release that rewords a rarer one
/// is no sign of an outage.
fn doubt_baseline(view: &PatternsView) -> Option<String> {
    let frequent = view.baseline.map_or(0, |(_, size)| size.total / 100);
    let ended = view.patterns.iter().filter(|row| is_declining(row) && row.current.count == 0);
    let mut errors = ended
        .filter(|row| row.severity == Severity::Error && row.baseline.count > frequent)
        .peekable();
    errors.peek()?;
    let services: BTreeSet<&str> =
        errors.flat_map(|row| &row.services).map(String::as_str).collect();
    let names = services.into_iter().collect::<Vec<_>>().join(" and ");
    let origin = if names.is_empty() { names } else { format!(" They come from {names}.") };
    Some(format!("{UNHEALTHY_BASELINE}{origin} Choose a baseline without them."))
}

/// Chooses the patterns to list. New and growing patterns come first, but a few places are reserved
/// for declining patterns.
fn choose_patterns(patterns: &[PatternRow]) -> Vec<PatternRow> {
    let (mut declining, mut growing): (Vec<_>, Vec<_>) =
        patterns.iter().filter(|row| is_lead(row)).cloned().partition(is_declining);
    declining.truncate(MAX_DECLINING_PATTERNS);
    growing.truncate(MAX_PATTERNS - declining.len());
    growing.append(&mut declining);
    growing
}

/// Completes each row from its sampled lines: a host stands for its service, and the example gains
/// the root exception, if that is in another field or line than the message. An error that has
/// begun or grown becomes one lead for each service that logs it.
async fn to_leads(
    context: &dyn Context,
    evidence: EvidenceId,
    rows: Vec<PatternRow>,
    members: Vec<Members>,
    windows: Windows,
    instances: &[Instance],
) -> Vec<Counted> {
    let (store, window) = (context.evidence(), windows.incident);
    let gap_counts = load_gap_counts(store, evidence, windows).await.unwrap_or_default();
    let mut leads = Vec::new();
    for (mut pattern, members) in rows.into_iter().zip(members) {
        if pattern.services.is_empty() {
            let identify = |host: &String| find_author(host, members.fields.get(host)?, instances);
            for author in members.hosts.iter().filter_map(identify) {
                if !pattern.services.contains(&author.service) {
                    pattern.services.push(author.service.clone());
                }
            }
        }
        mask_pattern(&mut pattern);
        // The key must not depend on what a sample happens to hold.
        let key = choose_key(store.state(), &pattern);
        if let Some(cause) = &members.cause {
            if !cause.message.is_empty() {
                let first_line = pattern.example.lines().next().unwrap_or_default();
                pattern.example = format!("{first_line}\n{}: {}", cause.exception, cause.message);
            }
            pattern.exception.clone_from(&cause.exception);
        }
        let whole = pattern.current.count;
        // The row of a pattern that ended before the window already counts those lines.
        let is_in_window = pattern.current.last >= Some(window.start);
        let earlier =
            gap_counts.get(&pattern.id).filter(|_| is_in_window).map_or(0, |tally| tally.count);
        let parts =
            if is_declining(&pattern) { vec![pattern] } else { members.split(pattern, window) };
        for (position, mut pattern) in parts.into_iter().enumerate() {
            mask_pattern(&mut pattern);
            let service = pattern.services.first().filter(|_| position > 0);
            let key = to_key(&format!("{} {key}", service.map_or("", String::as_str)));
            for service in &mut pattern.services {
                if let Some(member) = find_logging_member(service, &members.hosts, instances) {
                    service.clone_from(&member.service);
                }
            }
            leads.push(Counted::new(
                PatternLead { key, evidence, pattern },
                window,
                whole,
                earlier,
            ));
        }
    }
    leads
}

fn mask_pattern(pattern: &mut PatternRow) {
    let original = format!("{} {}", pattern.template, pattern.example);
    for text in [&mut pattern.template, &mut pattern.example] {
        *text = mask_message(text, &[]);
    }
    // The filters that find the pattern's lines repeat its words.
    let masked = format!("{} {}", pattern.template, pattern.example);
    if masked != original {
        pattern.filters.retain(|Filter { value, .. }| {
            let was_masked = original.contains(value.as_str()) && !masked.contains(value.as_str());
            !was_masked && matches!(mask(value), Cow::Borrowed(_))
        });
    }
}

/// A stored key may lack the exception. Such a key stays in use while it is dismissed.
fn choose_key(state: &State, PatternRow { exception, frame, template, .. }: &PatternRow) -> String {
    let earlier = to_key(&format!("pattern {frame} {template}"));
    if state.is_lead_dismissed(&earlier) {
        return earlier;
    }
    to_key(&format!("pattern {exception} {frame} {template}"))
}

fn is_lead(pattern: &PatternRow) -> bool {
    let is_new_error = pattern.is_rare_and_new() && pattern.severity == Severity::Error;
    pattern.change.is_some_and(Change::is_significant)
        || is_new_error && pattern.current.count >= MIN_NEW_ERRORS
}

fn list_fields(
    evidence: EvidenceId,
    fields: FieldsView,
    skipped: &mut Vec<String>,
) -> Vec<FieldLead> {
    let FieldsView { differences, selection_label, others_label, .. } = fields;
    // Lines that share a trace ID are one long request, which is not a change.
    let is_trace = |field: &str| FieldRole::TraceId.rank(field).is_some();
    let mut leads = Vec::new();
    for mut difference in differences {
        difference.equivalent.retain(|other| !holds_secret(&other.filter));
        difference.shared.retain(|other| !holds_secret(&other.filter));
        if holds_secret(&difference.value.filter) {
            let field = &difference.value.filter.field;
            skipped.push(format!("The field {field} changed, but its value may be a secret."));
        } else if !is_trace(&difference.value.filter.field) {
            leads.push(FieldLead {
                key: to_key(&format!("field {}", difference.value.filter.label())),
                evidence,
                difference,
                selection_label: selection_label.clone(),
                others_label: others_label.clone(),
            });
        }
    }
    leads
}

/// Whether the filter's field or value looks secret. Masking the value is not an option, because
/// the lead's link would then find no lines.
fn holds_secret(filter: &Filter) -> bool {
    is_secret_name(&filter.field) || matches!(mask(&filter.value), Cow::Owned(_))
}

/// Some lines are always the slowest, so what they share is a lead only if the lines have changed.
/// It comes first if a number, such as a duration, has grown.
fn add_fields(changed: Vec<FieldLead>, slow: Vec<FieldLead>, leads: &mut Vec<FieldLead>) {
    if changed.is_empty() {
        return;
    }
    let has_grown =
        changed.iter().any(|lead| lead.difference.value.filter.condition == Condition::AtLeast);
    let lists = if has_grown { [slow, changed] } else { [changed, slow] };
    let numbered = lists
        .into_iter()
        .flat_map(|list| list.into_iter().take(MAX_FIELDS_PER_COMPARISON).enumerate());
    let mut numbered: Vec<(usize, FieldLead)> = numbered.collect();
    numbered.sort_by_key(|(position, _)| *position);
    for (_, lead) in numbered {
        if leads.iter().all(|other| other.key != lead.key) {
            leads.push(lead);
        }
    }
}

fn describe_coverage(PatternsView { sample, baseline, .. }: &PatternsView, within: &str) -> String {
    let [sampled, total] = [sample.sampled, sample.total].map(format_grouped);
    let baseline = baseline.map_or(String::new(), |(_, size)| {
        format!(
            ", against {} of {} in the baseline",
            format_grouped(size.sampled),
            format_grouped(size.total)
        )
    });
    format!("Patterns from {sampled} of {total} lines{within}{baseline}.")
}
