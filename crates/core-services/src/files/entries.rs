//! Imports timestamped entries from query results and files into the timeline.

mod edits;
mod notification;

pub(crate) mod spans;

use super::Files;
use crate::files::preview::MAX_IMPORTED_ALERTS;
use crate::files::{Corrections, StoredFile};
use crate::parsing::{parse_evidence, parse_measurement};
use crate::requests::ids;
use crate::requests::refusal::refuse;
use crate::requests::zones::zone;
use analysis::framework::selection::step_of;
use edits::{Messages, is_newer};
use evidence::logs::entries::{
    Entries, EntriesError, Entry, Overview, of_lines, of_sentence, of_series, of_table,
    scan_entries, slack_channel,
};
use evidence::reading::{Data, Outcome};
use evidence::time::{LocalError, Micros, Zone, read_zone};
use ledger::access::authorization::{Act, may};
use ledger::id::{AnyId, CommandId, EvidenceId, LedgerId};
use ledger::model::command::{
    Command, CommandResult, MAX_TIMELINE_ENTRIES, NewTimelineEntry, TimelineCommand,
};
use ledger::model::event::{
    CitationKind, Event, Occurred, Precision, Provenance, TimelineEntryKind,
};
use ledger::model::state::{Evidence, EvidenceKind, Progress, State, TimelineEntry};
use ledger::text::quote_unknown_ids;
use notification::{Notification, collect_alerts};
use service_types::error::ApiError;
use service_types::records::{TimelineImportForm, TimestampedEntries, TimestampedRow};
use services::caller::Caller;
use spans::{is_manually_corrected, update_span};
use std::collections::{BTreeMap, BTreeSet};

impl Files {
    /// Lists the timestamped entries that contain `filter`, ignoring case.
    pub async fn list_entries(
        &self,
        ledger: &LedgerId,
        state: &State,
        evidence: EvidenceId,
        filter: &str,
    ) -> Result<TimestampedEntries, ApiError> {
        let filter = filter.trim().to_lowercase();
        let search = move |source: EntrySource<'_>| {
            let mut matches = Matches::default();
            let overview = visit_entries(source, |entry| matches.add(entry, &filter))?;
            Some(overview.map(|overview| (overview, matches)))
        };
        let (overview, matches) = self
            .parse_entries(
                ledger,
                state,
                evidence,
                &format!("read the times in {evidence}"),
                search,
            )
            .await?;
        let existing = TimelineIndex::new(state, evidence, false, &|_| false);
        let row = |entry: &Entry| TimestampedRow {
            index: entry.index,
            occurred: occurred(entry, self.clock.now()),
            text: entry.text.clone(),
            who: entry.who.clone(),
            there: existing
                .lines
                .get(&(evidence, entry.index))
                .map(|timeline_entry| timeline_entry.id),
        };
        Ok(TimestampedEntries {
            form: overview.form.to_owned(),
            zoned: overview.zoned,
            by_channel: matches.by_channel,
            rows: matches.first.iter().map(row).collect(),
            total: matches.total,
            left_out: overview.left_out,
        })
    }

    /// Runs `parse` on the body of a piece of evidence. If it finds no entries, refuses `operation` with
    /// the reason.
    async fn parse_entries<T: Send + 'static>(
        &self,
        ledger: &LedgerId,
        state: &State,
        evidence: EvidenceId,
        operation: &str,
        parse: impl FnOnce(EntrySource<'_>) -> Option<Result<T, EntriesError>> + Send + 'static,
    ) -> Result<T, ApiError> {
        let record = state.evidence.get(&evidence).ok_or(ApiError::Missing)?;
        let list = StoredFile::find(state, evidence).ok().map(|file| file.prepare_listing(state));
        let parse = move |record: &Evidence, bytes: &[u8]| {
            let listed = list.and_then(|list| list(bytes));
            parse(listed.map_or(EntrySource::Body(record, bytes), EntrySource::Listed))
        };
        let parsed = parse_evidence(self.bodies.as_ref(), ledger, state, evidence, parse).await;
        let (why, hint) = match parsed {
            Ok(Ok(found)) => return Ok(found),
            Ok(Err(unread)) => (unread.to_string(), unread.hint().to_owned()),
            Err(ApiError::Missing) => explain_no_entries(record),
            Err(other) => return Err(other),
        };
        Err(refuse(operation, &why, &hint))
    }

    /// Imports the selected entries, or all of them, skipping duplicates. Importing all also skips
    /// entries that were retracted.
    pub async fn import_entries(
        &self,
        caller: &Caller,
        ledger: &LedgerId,
        command_id: &CommandId,
        form: &TimelineImportForm,
    ) -> Result<CommandResult, ApiError> {
        self.import_entries_except(caller, ledger, command_id, form, &BTreeSet::new()).await
    }

    /// Like [`Self::import_entries`], but only counts the entries at the positions in `foreign`, which
    /// belong to other incidents.
    pub(crate) async fn import_entries_except(
        &self,
        caller: &Caller,
        ledger: &LedgerId,
        command_id: &CommandId,
        form: &TimelineImportForm,
        foreign: &BTreeSet<u32>,
    ) -> Result<CommandResult, ApiError> {
        let state = self.incidents.state(ledger).await?;
        // Authorize first, because errors below reveal the evidence's content.
        may(
            &state,
            &caller.actor,
            Act::Write(&Command::Timeline(TimelineCommand::Add { moments: Vec::new() })),
        )?;
        let record = state.evidence.get(&form.evidence).ok_or(ApiError::Missing)?;
        let operation = format!("put entries of {} on the timeline", form.evidence);
        let invalid = |why: &str, hint: &str| refuse(operation.as_str(), why, hint);
        let collect =
            if form.kind == TimelineEntryKind::Alert { collect_alerts } else { collect_entries };
        let Found { entries: found, overview, notification } =
            match self.parse_entries(ledger, &state, form.evidence, &operation, collect).await {
                Err(error) if error == ApiError::unavailable() => return Err(error),
                // An empty result is normal when a feed is refreshed.
                Err(ApiError::Refused { .. }) if form.all && is_complete_result(record) => {
                    return Ok(CommandResult {
                        seq: state.seq,
                        hint: Some("Nothing new.".to_owned()),
                        ..CommandResult::default()
                    });
                }
                found => found?,
            };
        let channel = match form.channel.trim() {
            "" => String::new(),
            text => slack_channel(text).ok_or_else(|| {
                invalid(
                    "the link is not a Slack channel URL",
                    "Example: https://example.slack.com/archives/C012AB3CD.",
                )
            })?,
        };
        let file_zone = Corrections::find(&state, form.evidence).zone;
        let zone_name = match form.zone.trim() {
            _ if found.zoned() => "",
            "" => &file_zone,
            name => name,
        };
        if let (Some(name), "", false) = (overview.ambiguous_zone, zone_name, found.zoned()) {
            return Err(invalid(
                &format!("{name} is an ambiguous time zone"),
                "Enter the zone, such as +02:00 or Europe/Berlin.",
            ));
        }
        let around = found.entries.first().map_or(Micros(0), |entry| entry.at);
        let time_zone = read_zone(zone_name, |name| zone(name, around)).ok_or_else(|| {
            invalid(
                "the time zone is not recognized",
                "Write +02:00 or Europe/Berlin, or leave it empty for UTC.",
            )
        })?;
        let chosen: BTreeSet<u32> =
            form.lines.split([',', ' ']).filter_map(|number| number.trim().parse().ok()).collect();
        if chosen.is_empty() && !form.all {
            return Err(invalid("no entries are selected", "Select the entries to import."));
        }
        // Serialize imports and reload the state, to see entries that others just added.
        let _lock =
            self.coordination.lock(&format!("import/{ledger}")).await.map_err(crate::failed)?;
        let state = self.incidents.state(ledger).await?;
        let is_wanted = |entry: &&Entry| {
            (form.all || chosen.contains(&entry.index)) && !foreign.contains(&entry.index)
        };
        let times: BTreeSet<Micros> = (found.entries.iter())
            .filter_map(|entry| Some(apply_zone(entry, &time_zone).ok()?.at))
            .collect();
        // A span in a query's result may continue one that began at any time.
        let may_match = |at: Micros| record.run().is_some() || times.contains(&at);
        let existing = TimelineIndex::new(&state, form.evidence, form.all, &may_match);
        let messages = Messages::new(&state, form.all, &times);
        let whole = matches!(record.what, EvidenceKind::Run(_))
            && found.entries.iter().all(|entry| {
                is_wanted(&entry) || existing.lines.contains_key(&(form.evidence, entry.index))
            });
        let now = self.clock.now();
        // A span that includes the first sample may have started before the window.
        let second_point = record.run().and_then(|run| {
            step_of(&run.query).map(|step| run.query.window.start.plus_secs(i64::from(step)))
        });
        let is_allowed = |correction: &TimelineCommand| {
            may(&state, &caller.actor, Act::Write(&Command::Timeline(correction.clone()))).is_ok()
        };
        let (mut entries, mut ended, mut edited, mut known) =
            (Vec::new(), Vec::new(), Vec::new(), 0);
        for entry in found.entries.iter().filter(is_wanted) {
            let entry = apply_zone(entry, &time_zone).map_err(|error| {
                invalid(&error.to_string(), "Choose the others, and add this one by hand.")
            })?;
            let occurred = match &notification {
                Some(notification) => notification.place(&entry),
                None => occurred(&entry, now),
            };
            let may_continue = second_point.is_some_and(|second| entry.at < second);
            let Some(timeline_entry) = existing.find(form.evidence, &entry, may_continue) else {
                if let Some(timeline_entry) = messages.find_original(&entry, &found) {
                    known += 1;
                    if is_newer(&entry, timeline_entry) && !state.is_retracted(timeline_entry.id) {
                        let text = quote_unknown_ids(&entry.text, |id| state.has(id));
                        let revised = NewTimelineEntry {
                            text,
                            ..with_line(&state, timeline_entry, (form.evidence, entry.index))
                        };
                        let edit = TimelineCommand::Correct {
                            moment: timeline_entry.id,
                            anew: Box::new(revised),
                        };
                        if is_allowed(&edit) {
                            edited.push((timeline_entry.id, edit));
                        }
                    }
                    continue;
                }
                let link = entry.link_in(&channel);
                let zone = if entry.local && !zone_name.is_empty() {
                    time_zone.name.clone()
                } else {
                    String::new()
                };
                entries.push(NewTimelineEntry {
                    stream: Some(form.stream.clone()).filter(|stream| !stream.0.is_empty()),
                    evidence: vec![(form.evidence, Some(entry.index))],
                    kind: form.kind,
                    told: Provenance {
                        who: entry.who,
                        link,
                        edited: entry.edited,
                        zone,
                        id: entry.id,
                        whole,
                        ..Provenance::default()
                    },
                    ..NewTimelineEntry::at(
                        occurred,
                        quote_unknown_ids(&entry.text, |id| state.has(id)),
                    )
                });
                continue;
            };
            known += 1;
            let updated = match &notification {
                Some(notification) => notification.update(&state, timeline_entry, &entry),
                None => update_span(timeline_entry, occurred),
            };
            if let Some(occurred) = updated.filter(|_| !state.is_retracted(timeline_entry.id)) {
                let revised = NewTimelineEntry {
                    occurred,
                    ..with_line(&state, timeline_entry, (form.evidence, entry.index))
                };
                let end =
                    TimelineCommand::Correct { moment: timeline_entry.id, anew: Box::new(revised) };
                // An upload token may update only the entries of its own stream.
                if is_allowed(&end) {
                    ended.push((timeline_entry.id, end));
                }
            }
        }
        let limit = if form.kind == TimelineEntryKind::Alert {
            MAX_IMPORTED_ALERTS
        } else {
            MAX_TIMELINE_ENTRIES
        };
        if entries.len() > limit {
            let why = format!(
                "{} of its entries are new, but at most {limit} can be imported at once",
                entries.len()
            );
            return Err(invalid(&why, "Select the relevant entries on the evidence page."));
        }
        let mut summary = match (entries.is_empty(), found.zoned()) {
            (true, _) => "Nothing new.".to_owned(),
            (false, true) => format!("{}.", NewTimelineEntry::format_confirmation(&entries)),
            (false, false) => {
                format!(
                    "{}; times without a zone were read as {}.",
                    NewTimelineEntry::format_confirmation(&entries),
                    time_zone.name
                )
            }
        };
        for (count, label) in [
            (known, "Already there"),
            (ended.len(), "Updated"),
            (edited.len(), "Edited since"),
            (foreign.len(), "Part of another incident"),
        ] {
            if count > 0 {
                summary.push_str(&format!(" {label}: {count}."));
            }
        }
        if form.all {
            summary = [vec![summary], overview.describe_omissions()].concat().join(" ");
        }
        let mut corrections: Vec<_> = ended.into_iter().chain(edited).collect();
        corrections.sort_by_key(|(timeline_entry, _)| *timeline_entry);
        corrections.dedup_by_key(|(timeline_entry, _)| *timeline_entry);
        let corrections = corrections.into_iter().map(|(_, change)| Command::Timeline(change));
        let mut writes = plan_writes(&corrections.collect::<Vec<_>>(), &entries);
        let Some(last) = writes.pop() else {
            return Ok(CommandResult {
                seq: state.seq,
                hint: Some(summary),
                ..CommandResult::default()
            });
        };
        if !writes.is_empty() {
            let commands: Vec<_> = writes.iter().flatten().chain(&last).cloned().collect();
            self.writer.validate_all(caller, (ledger, &state), &commands).await?;
        }
        let incident = self.incidents.load_incident(ledger).await?;
        let amend = |events: &mut Vec<Event>| {
            if let Some(notification) = &notification {
                notification.keep_reported_starts(events);
                notification.keep_end_reasons(events);
            }
        };
        for (index, commands) in writes.iter().enumerate() {
            // Counted from the end, because a retry has only the remaining writes.
            let id = ids::derive_command(command_id, &format!("batch-{}", writes.len() - index));
            self.writer.execute_all(caller, &incident, &id, commands, &amend).await?;
        }
        let done = self.writer.execute_all(caller, &incident, command_id, &last, &amend).await?;
        let summary =
            if done.repeated { "These entries were already imported.".to_owned() } else { summary };
        Ok(CommandResult { hint: Some(summary), ..done.made })
    }
}

/// An import is one write, unless it is so large that it would hold up other writers.
fn plan_writes(corrections: &[Command], new: &[NewTimelineEntry]) -> Vec<Vec<Command>> {
    let mut writes: Vec<_> =
        corrections.chunks(MAX_TIMELINE_ENTRIES).map(<[Command]>::to_vec).collect();
    let mut additions = new
        .chunks(MAX_TIMELINE_ENTRIES)
        .map(|entries| Command::Timeline(TimelineCommand::Add { moments: entries.to_vec() }));
    if let Some(last) = writes.last_mut() {
        last.extend(additions.next());
    }
    writes.extend(additions.map(|addition| vec![addition]));
    writes
}

/// The entries that contain a search text.
#[derive(Default)]
struct Matches {
    /// As many as can be put on the timeline at once.
    first: Vec<Entry>,
    total: usize,
    /// Whether any entry, matching or not, needs a channel's URL for its link.
    by_channel: bool,
}

impl Matches {
    fn add(&mut self, entry: Entry, lowercase_text: &str) {
        self.by_channel |= !entry.place.is_empty();
        if [&entry.text, &entry.who]
            .iter()
            .any(|field| field.to_lowercase().contains(lowercase_text))
        {
            self.total += 1;
            if self.first.len() < MAX_TIMELINE_ENTRIES {
                self.first.push(entry);
            }
        }
    }
}

/// Whether a source answered a query, and in full.
fn is_complete_result(record: &Evidence) -> bool {
    let Some(summary) = record.summary() else { return false };
    matches!(summary.outcome, Outcome::Value | Outcome::Zero | Outcome::NoData)
        && summary.missing.is_empty()
        && !record.is_tool_reply()
}

/// Where the entries of a piece of evidence come from.
enum EntrySource<'a> {
    /// The reader of a file has found them.
    Listed(Entries),
    Body(&'a Evidence, &'a [u8]),
}

/// What a piece of evidence has to import.
struct Found {
    entries: Entries,
    overview: Overview,
    /// Set if the entries are the alerts of a webhook.
    notification: Option<Notification>,
}

fn collect_entries(source: EntrySource<'_>) -> Option<Result<Found, EntriesError>> {
    let mut entries = Vec::new();
    let overview = visit_entries(source, |entry| entries.push(entry))?;
    Some(overview.map(|overview| {
        let entries = Entries { form: overview.form, entries, left_out: overview.left_out };
        Found { entries, overview, notification: None }
    }))
}

/// Like [`collect_entries`], passing each entry to `visit` instead of keeping it.
fn visit_entries(
    source: EntrySource<'_>,
    mut visit: impl FnMut(Entry),
) -> Option<Result<Overview, EntriesError>> {
    let found = match source {
        EntrySource::Listed(entries) => entries,
        EntrySource::Body(record, bytes)
            if matches!(record.what, EvidenceKind::Material { .. }) =>
        {
            let (text, recorded) = (std::str::from_utf8(bytes).ok()?, record.recorded.at);
            let scanned = scan_entries(text, recorded, &mut visit);
            let Some(sentence) = scanned.is_err().then(|| of_sentence(text, recorded)).flatten()
            else {
                return Some(scanned);
            };
            sentence
        }
        EntrySource::Body(record, bytes) => {
            let (query, reading) = parse_measurement(record, bytes)?;
            let query = &*evidence::responses::tool_reply::fit_query(query, &reading.data);
            match reading.data {
                Data::Lines { lines, .. } => of_lines(&lines),
                Data::Table(table) => of_table(&table),
                Data::Series { series } => {
                    let (step, end) = (step_of(query)?, query.window.end);
                    let reaches_now = record.executed_at()? <= end.plus_secs(i64::from(step));
                    of_series(&series, step, reaches_now.then_some(end))
                }
                _ => return None,
            }
        }
    };
    let overview = found.summarize();
    found.entries.into_iter().for_each(visit);
    (overview.count > 0).then_some(Ok(overview))
}

/// Interprets an entry's times in the given zone, unless they specify their own.
fn apply_zone(entry: &Entry, time_zone: &Zone) -> Result<Entry, LocalError> {
    if !entry.local {
        return Ok(entry.clone());
    }
    let until = entry.until.map(|until| time_zone.to_utc(until)).transpose()?;
    Ok(Entry { at: time_zone.to_utc(entry.at)?, until, ..entry.clone() })
}

/// An entry whose end lies in the future counts as ongoing.
fn occurred(entry: &Entry, now: Micros) -> Occurred {
    let precision = match entry.within_secs {
        Entry::APPROXIMATE => Precision::About,
        ..60 => Precision::Second,
        60..86_400 => Precision::Minute,
        _ => Precision::Day,
    };
    let open = entry.open || entry.until.is_some_and(|until| until > now);
    Occurred { at: entry.at, until: entry.until.filter(|_| !open), open, precision }
}

/// The timeline entries that an import can match, indexed by cited line and by time and identity.
#[derive(Default)]
struct TimelineIndex<'a> {
    lines: BTreeMap<(EvidenceId, u32), &'a TimelineEntry>,
    versions: BTreeMap<(Micros, String), &'a TimelineEntry>,
}

impl<'a> TimelineIndex<'a> {
    /// Indexes only the lines of `evidence`, and the times that `may_match`.
    fn new(
        state: &'a State,
        evidence: EvidenceId,
        include_retracted: bool,
        may_match: &dyn Fn(Micros) -> bool,
    ) -> Self {
        let mut existing = Self::default();
        let transfers = state.transfers();
        // An alert that was moved out needs a new entry if it comes back.
        let is_here = |entry: &&TimelineEntry| {
            transfers.find_departure(entry).is_none_or(|departure| departure.alert.is_none())
        };
        let (retracted, active): (Vec<&TimelineEntry>, Vec<&TimelineEntry>) = state
            .moments
            .values()
            .map(AsRef::as_ref)
            .filter(is_here)
            .partition(|entry| state.is_retracted(entry.id));
        // Active entries are inserted last, so they win over retracted duplicates.
        for entry in retracted.into_iter().filter(|_| include_retracted).chain(active) {
            for cite in &entry.cites {
                if let (AnyId::EvidenceId(id), Some(line)) = (cite.id, cite.line)
                    && id == evidence
                {
                    existing.lines.insert((id, line), entry);
                }
            }
            // Index earlier versions too, because the source still reports the uncorrected entry.
            let earlier = entry.earlier.iter().map(|(_, occurred, text)| (occurred.at, text));
            let reported_start = state.find_reported_start(entry.id);
            for (at, text) in earlier.chain([(entry.occurred.at, &entry.text)]) {
                let at = reported_start.unwrap_or(at);
                if may_match(at) {
                    existing.versions.insert((at, identify(&entry.told.id, text)), entry);
                }
            }
        }
        existing
    }

    /// Finds an entry even if it was imported from other evidence. With `may_continue`, also
    /// matches an earlier span that reaches it.
    fn find(
        &self,
        evidence: EvidenceId,
        entry: &Entry,
        may_continue: bool,
    ) -> Option<&'a TimelineEntry> {
        let key = (entry.at, identify(&entry.id, &entry.text));
        let is_same_span =
            |((at, name), timeline_entry): &(&(Micros, String), &&'a TimelineEntry)| {
                // Also consider the span as it was before a manual correction.
                let uncorrected = timeline_entry
                    .earlier
                    .last()
                    .filter(|_| is_manually_corrected(timeline_entry))
                    .map(|(_, occurred, _)| occurred);
                let mut known = uncorrected.into_iter().chain([&timeline_entry.occurred]);
                let lasts = |occurred: &Occurred| {
                    occurred.open || occurred.until.is_some_and(|until| until >= entry.at)
                };
                *at < entry.at && *name == key.1 && known.any(lasts)
            };
        let earlier = || {
            may_continue
                .then(|| self.versions.iter().rev().find(is_same_span))
                .flatten()
                .map(|(_, timeline_entry)| timeline_entry)
        };
        // An ID is surer than a line, which an earlier entry of a returned alert may cite.
        (self.versions.get(&key).filter(|_| !entry.id.is_empty()))
            .or_else(|| self.lines.get(&(evidence, entry.index)))
            .or_else(|| self.versions.get(&key))
            .or_else(earlier)
            .copied()
    }
}

/// Distinguishes simultaneous entries: by their external ID, or else by their text without the
/// backticks that importing adds.
fn identify(id: &str, text: &str) -> String {
    if id.is_empty() { text.replace('`', "").trim().to_owned() } else { id.to_owned() }
}

/// Copies a timeline entry, adding a citation of one line.
fn with_line(
    state: &State,
    entry: &TimelineEntry,
    (evidence, line): (EvidenceId, u32),
) -> NewTimelineEntry {
    let supporting = entry
        .cites
        .iter()
        .filter(|cite| cite.how == CitationKind::RestsOn && !state.is_retracted(cite.id));
    let cited = supporting.filter_map(|cite| {
        if let AnyId::EvidenceId(id) = cite.id { Some((id, cite.line)) } else { None }
    });
    let evidence = cited.chain([(evidence, Some(line))]).collect();
    NewTimelineEntry {
        evidence,
        kind: entry.kind,
        ..NewTimelineEntry::at(entry.occurred, entry.text.clone())
    }
}

/// Returns the reason and a hint for the user.
fn explain_no_entries(record: &Evidence) -> (String, String) {
    let (why, hint) = match &record.what {
        EvidenceKind::Run(run) => match &run.progress {
            Progress::Pending => ("the query is still running", "Wait for its result."),
            Progress::Ended { why, .. } => (why.as_str(), "Run the query again."),
            Progress::Answered(answered) => match &answered.summary.reason {
                Some(reason) => {
                    return (format!("the query failed: {}", reason.what), reason.todo.clone());
                }
                None => (
                    "the result has no timestamps",
                    "Query timestamped documents, or a series over a window.",
                ),
            },
        },
        EvidenceKind::Material { .. } => {
            ("it has no recognizable timestamps", "Add the timeline entries manually.")
        }
    };
    (why.to_owned(), hint.to_owned())
}
