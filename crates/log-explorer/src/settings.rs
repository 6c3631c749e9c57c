//! Searches the logs for lines that give a flag or setting a new value.
//!
//! Such a line is logged once, so a sample misses it. A scan therefore asks for the newest lines with a
//! word such as `changed` or `flag`, from an hour before its window, and `line` reads each. If they fill
//! a page, the next request goes on from the oldest, without the frequent patterns that set nothing.
//! The last one also demands both a noun and a verb, so that it gets through a busy index.
//!
//! For example, 5,000 lines say `order <*> changed`, and an older one `flag beta changed`. The first
//! page has 200 orders. The second excludes their pattern, and has only the flag.
//!
//! Each page is an ordinary search in KQL that supports the scan, so its lines can be cited and opened.

pub(crate) mod kafka;
mod line;
mod origin;
mod pairs;
mod secrets;
mod sentence;
mod startup;
mod tokens;
mod words;

pub use kafka::changes::{LoggedNotice, NoticedChange, list_noticed_changes};
pub use kafka::read_notice;
pub use line::{Assignment, mask_message, read_assignments};
pub use origin::Origin;
pub use startup::find_startup_secs;

use super::annotation::{Annotation, Part};
use super::filter::build_query;
use super::patterns::find_patterns;
use super::plan::Planner;
use super::sample::Sample;
use super::schema::{FieldType, Schema};
use super::selector::{Matcher, Matching};
use super::stored::{Loaded, compute, find_annotation, load_page};
use analysis::framework::registry::EvidenceStore;
use evidence::query::{MAX_QUERY_CHARS, Query};
use evidence::telemetry::{FieldRole, MESSAGE_FIELDS, Roles};
use evidence::time::{Micros, Window};
use file_readers::logs::patterns::Grouping;
use ledger::id::EvidenceId;
use ledger::model::linked_runs::RunLink;
use serde_json::json;
use service_types::explore::{Condition, Filter, LogLine, LogSearch, Status, Task};
use std::collections::BTreeMap;
use words::{
    ASSIGNING_VERBS, CHANGE_VERBS, COMMON_CHANGE_VERBS, FLAG_NOUNS, SETTING_NOUNS, is_in,
    split_words,
};

/// How far before the window to search, and what to try if the source's policy refuses that. A setting
/// acts sooner than a release, and an hour shows which lines are periodic.
pub(super) const LOOKBACKS_SECS: [i64; 3] = [3_600, 900, 0];
/// The pages are sent beside the five rounds of the rest of the scan, so three add no time.
const MAX_PAGES: usize = 3;
/// Enough for a few changes that dozens of instances log, and small beside a sample.
const PAGE_LINES: usize = 200;
/// A rarer pattern would lengthen the next request, and free little of its page.
const MIN_EXCLUDED_LINES: u64 = 5;
/// A setting that fills a quarter of a page is periodic, or has been seen from enough instances.
const MIN_EXCLUDED_ASSIGNMENTS: usize = PAGE_LINES / 4;
/// How many fields of messages, and of old values, are searched. It keeps a request short enough to record.
const MAX_FIELDS: usize = 4;
/// Names of events, which a search engine keeps as one word.
const EVENT_NAMES: &str = "flag_changed flag_updated flag.changed flag.updated feature_flag_changed \
    feature_flag_updated config_changed config_updated config.changed config.updated \
    setting_changed setting_updated setting.changed setting.updated";

/// What the search of a scan has found so far.
#[derive(Default)]
pub struct SettingLines {
    pub lines: Vec<LogLine>,
    pub roles: Roles,
    /// If the last page was full, the lines before this time have not been seen.
    unsearched_before: Option<Micros>,
    /// Why a page has no lines, unless it is still to come.
    failure: Option<String>,
    /// How many pages have arrived.
    pages: usize,
    /// The start of the first page's window.
    start: Option<Micros>,
}

impl SettingLines {
    /// Adds Kafka's notices among the lines of another search. One from before the searched time is
    /// left out, because nothing would show that a starting controller only repeated it.
    pub fn add_notices(&mut self, lines: &[LogLine]) {
        let Some(reached) = self.unsearched_before.or(self.start) else { return };
        let searched = lines.iter().filter(|line| line.at >= Some(reached));
        self.lines
            .extend(searched.filter(|line| kafka::read_notice(&line.message).is_some()).cloned());
    }

    /// A sentence if the search did not cover the usual time before a window that starts at `onset`.
    pub fn describe_gap(&self, onset: Micros) -> Option<String> {
        if let Some(why) = &self.failure {
            return Some(format!("The search for changed settings is incomplete: {why}."));
        }
        let Some(start) = self.start else {
            return Some("The logs were not searched for changed settings.".to_owned());
        };
        let reached = self.unsearched_before.unwrap_or(start);
        if reached <= onset.plus_secs(-LOOKBACKS_SECS[0]) {
            return None;
        }
        Some(format!("Changed settings were searched only back to {} UTC.", reached.day_time()))
    }
}

/// Loads the pages that support a scan. A stored scan may have none.
pub async fn load_setting_lines(store: &dyn EvidenceStore, scan: EvidenceId) -> SettingLines {
    let state = store.state();
    let mut found = SettingLines::default();
    for (id, _) in state.run_links.iter().filter(|(_, link)| *link == RunLink::ProbeOf(scan)) {
        let Some(Annotation { settings_page: Some(_), roles, .. }) = find_annotation(state, *id)
        else {
            continue;
        };
        if state.is_retracted(*id) {
            continue;
        }
        match load_page(store, *id).await {
            Ok(page) => {
                let oldest = page.hits.last().and_then(|hit| hit.line.at);
                found.unsearched_before = if page.hits.len() < PAGE_LINES { None } else { oldest };
                found.lines.extend(page.hits.into_iter().map(|hit| hit.line));
                found.roles = roles;
                found.pages += 1;
                found.start = found.start.or(state.find_run(*id).map(|run| run.query.window.start));
            }
            Err(Status::Failed(why)) => found.failure = Some(why),
            Err(_) => {}
        }
    }
    found
}

impl Planner<'_> {
    /// Forms of the request for a page of a scan's search for settings, counted from 0. Send the first
    /// that the source's policy permits. Empty if the search is over.
    pub async fn plan_settings(
        &self,
        store: &dyn EvidenceStore,
        scan: EvidenceId,
        page: usize,
    ) -> Vec<Query> {
        let found = load_setting_lines(store, scan).await;
        if page >= MAX_PAGES || found.pages != page {
            return Vec::new();
        }
        if page == 0 {
            let request = |secs: &i64| {
                let window = Window { start: self.window.start.plus_secs(-secs), ..self.window };
                self.request_settings(page, window, &[])
            };
            return LOOKBACKS_SECS.iter().filter_map(request).collect();
        }
        let (Some(start), Some(oldest)) = (found.start, found.unsearched_before) else {
            return Vec::new();
        };
        // A window excludes its end, and more lines may have the time of the oldest.
        let window = Window { start, end: Micros(oldest.0 + 1_000) };
        let searched = Window { start, ..self.window };
        let noise: Loaded<_> = compute(store, move || list_noise(found, searched)).await;
        let noise = noise.unwrap_or_default();
        let mut requests = (0..=noise.len())
            .rev()
            .filter_map(|count| self.request_settings(page, window, noise.get(..count)?));
        requests.find(|request| request.ask.text().len() <= MAX_QUERY_CHARS).into_iter().collect()
    }

    /// `excluded` has KQL for the lines to leave out. `None` if the index has no field to search.
    fn request_settings(&self, page: usize, window: Window, excluded: &[String]) -> Option<Query> {
        let mut text = write_search(self.schema, page + 1 == MAX_PAGES)?;
        for condition in excluded {
            text = format!("{text} and not ({condition})");
        }
        let search = LogSearch { text, ..self.search.clone() };
        let planner = Planner { search: &search, ..*self };
        let body = json!({
            "query": build_query(&search, self.schema).ok()?, "size": PAGE_LINES,
            "sort": planner.build_sort().ok()?, "track_total_hits": true,
        });
        let annotation = Annotation::new(&search, &Task::Lines, Part::Main).for_settings(page);
        Some(planner.annotate_for_index(&search.index, annotation, window, body))
    }
}

/// KQL for the lines that may set something. If `is_strict`, they must have a noun and a verb.
fn write_search(schema: &Schema, is_strict: bool) -> Option<String> {
    let mut fields = schema.list(FieldRole::Message);
    if schema.list_names().next().is_none() {
        fields.extend(MESSAGE_FIELDS);
    }
    let (whole, mut split): (Vec<&str>, Vec<&str>) =
        fields.into_iter().partition(|field| schema.find_type(field) == Some(FieldType::Keyword));
    split.retain(|field| {
        !matches!(schema.find_type(field), Some(FieldType::Number | FieldType::Other))
    });
    let nouns = format!("{FLAG_NOUNS} {SETTING_NOUNS}");
    let mut alternatives = Vec::new();
    for field in split.iter().take(MAX_FIELDS) {
        alternatives.push(if is_strict {
            let verbs = format!("{CHANGE_VERBS} {COMMON_CHANGE_VERBS} {ASSIGNING_VERBS}");
            format!("({field}:({nouns}) and {field}:({verbs}))")
        } else {
            format!("{field}:({nouns} {CHANGE_VERBS} set {EVENT_NAMES})")
        });
    }
    // A wildcard is slow, so it serves only where no message is split into words. It is case-sensitive,
    // so it leaves out the first letters of `changed`, `updated`, `flag`, `setting` and `config`.
    if let ([], Some(field)) = (split.as_slice(), whole.first()) {
        alternatives
            .push(format!("{field}:(*hanged* or *pdated* or *lag* or *etting* or *onfig*)"));
    }
    let old_values = schema.list_names().filter(|field| holds_old_value(field));
    let exists = |field| Filter::new(field, Condition::Exists, "").to_kql();
    alternatives.extend(old_values.take(MAX_FIELDS).map(exists));
    if alternatives.is_empty() {
        return None;
    }
    Some(format!("({})", alternatives.join(" or ")))
}

/// Whether a field's name says that it holds a previous value. `from` does not count, because it
/// usually holds a sender.
fn holds_old_value(field: &str) -> bool {
    let key = split_words(field.rsplit('.').next().unwrap_or(field)).concat();
    key != "from" && is_in(pairs::OLD_KEYS, &key)
}

/// KQL for each kind of line that the next page can do without, the most frequent first.
fn list_noise(SettingLines { lines, roles, .. }: SettingLines, window: Window) -> Vec<String> {
    let assignments: Vec<Vec<Assignment>> =
        lines.iter().map(|line| read_assignments(&line.message, &line.fields)).collect();
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for assignment in assignments.iter().flatten() {
        *counts.entry(&assignment.name).or_default() += 1;
    }
    counts.retain(|_, count| *count >= MIN_EXCLUDED_ASSIGNMENTS);
    let exclude = |name| Filter::new(Filter::ANY_FIELD, Condition::Contains, name).to_kql();
    let mut noise: Vec<String> = counts.into_keys().map(exclude).collect();

    let total = lines.len() as u64;
    let sample =
        Sample { window, total, lines: lines.into_iter().map(|line| (line, 1.0)).collect() };
    let mut matcher =
        Matcher::new(sample.lines.iter().map(|(line, _)| line).collect(), Matching::Words);
    for pattern in find_patterns(&sample, None, &[], &roles, Grouping::ByHeadline).patterns {
        if pattern.current.count < MIN_EXCLUDED_LINES || pattern.filters.is_empty() {
            continue;
        }
        let members = matcher.keep_all(&pattern.filters, (0..sample.lines.len()).collect());
        if members.iter().filter_map(|index| assignments.get(*index)).all(Vec::is_empty)
            && kafka::read_notice(&pattern.example).is_none()
            && find_startup_secs(&pattern.example).is_none()
        {
            noise.push(Filter::join_as_kql(&pattern.filters));
        }
    }
    noise
}

#[cfg(test)]
mod tests;
