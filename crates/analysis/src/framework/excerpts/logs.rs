//! Excerpts of logs: the time, level, message and root exception of a few entries, and how many are
//! like them.
//!
//! Entries are *alike* if they have the same pattern and the same values in the fields that the claim
//! quotes. For example, `Quotes failed with status 500` cites 100 lines `request completed`. The 35
//! with `status=500` are alike, and the excerpt is the first of them.

use super::chooser::Chooser;
use super::{Excerpt, Selection, describe_count, describe_part, join_details};
use crate::framework::excerpts::terms::TermSet;
use evidence::display::{format_grouped, shorten};
use evidence::logs::headline::{self, find_detail, find_subject};
use evidence::reading::{Data, Line, Reading, Total};
use evidence::secrets::mask;
use evidence::telemetry::{self, FieldRole, Roles};
use evidence::time::Micros;
use file_readers::input::{Input, Options};
use file_readers::logs::exceptions::find_root_exception;
use file_readers::logs::patterns::{self, Miner, PatternId, Slot};
use file_readers::logs::record::{self, EntryReader, Layout};
use ledger::id::EvidenceId;
use service_types::explore::LogLine;
use std::collections::{HashMap, HashSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io::{self, Read};
use views::proof::{LogEntry, ProofContent};

const MAX_ENTRIES: usize = 3;
const MAX_MESSAGE_CHARS: usize = 300;
/// A picked entry shows all its lines, as the statement of a slow query is on the last. This fills about
/// ten printed lines.
const MAX_PICKED_CHARS: usize = 1_000;
/// A message above its exception gets one printed line, because it mostly repeats the wrappers.
const MAX_LEAD_CHARS: usize = 80;
const MAX_FIELDS: usize = 5;
/// A quote also has the fields that the claim does not mention. These fill about two printed lines.
const MAX_QUOTE_FIELDS: usize = 12;
/// A longer value is no name or number that a claim would repeat.
const MAX_FIELD_BYTES: usize = 100;
/// This many lines of a file take a few seconds, which a page can still wait for.
const MAX_SEARCHED_LINES: u32 = 200_000;
/// The JVM prints up to 1,024 frames of each exception below a picked line.
const MAX_TRACE_LINES: u32 = 5_000;
/// Bounds the memory. Entries of further kinds are not counted.
const MAX_KINDS: usize = 50_000;

/// Makes an excerpt of the hits of a search. `None` if there are none, or the picked ones do not
/// exist.
pub fn excerpt_hits(reading: Reading, roles: &Roles, selection: &Selection) -> Option<Excerpt> {
    let Data::Lines { total, lines: hits } = reading.data else { return None };
    let is_complete = total == Total::Exact(hits.len() as u64)
        && reading.truncated.is_none()
        && reading.missing.is_empty();
    let fetched = format_grouped(hits.len() as u64);
    let limit = match total {
        _ if is_complete => None,
        Total::Exact(count) if count > hits.len() as u64 => {
            Some(format!("{fetched} of {} matches were fetched", format_grouped(count)))
        }
        Total::AtLeast(count) => {
            Some(format!("{fetched} of at least {} matches were fetched", format_grouped(count)))
        }
        Total::Exact(_) | Total::Unknown => Some("the result may be incomplete".to_owned()),
    };
    let mut collector = Collector::new(selection, roles);
    for line in join_hits(hits, roles, selection) {
        collector.add(&line);
    }
    collector.finish(limit)
}

/// Joins stack traces that were shipped line by line, if the hits are in order of time. A picked
/// line of a trace also stays an entry of its own.
fn join_hits(mut hits: Vec<Line>, roles: &Roles, selection: &Selection) -> Vec<LogLine> {
    let first = hits.first().and_then(|hit| hit.at);
    let last = hits.last().and_then(|hit| hit.at);
    if first > last {
        hits.reverse();
    }
    let is_in_order = first != last && hits.is_sorted_by_key(|hit| hit.at);
    let read = |hit: Line| record::read_line(EvidenceId(0), hit, roles);
    let lines: Vec<LogLine> = hits.into_iter().map(read).collect();
    if !is_in_order {
        return lines;
    }
    let is_picked = |line: &&LogLine| selection.is_picked(line.id.index);
    let mut picked: Vec<LogLine> = lines.iter().filter(is_picked).cloned().collect();
    let mut joined = record::join_traces(lines, roles);
    let heads: HashSet<u32> = joined.iter().filter(is_picked).map(|line| line.id.index).collect();
    picked.retain(|line| !heads.contains(&line.id.index));
    joined.append(&mut picked);
    joined
}

/// `None` if the file is not a log, a picked line does not start an entry, or the start of the file is
/// to be quoted as it is.
///
/// # Errors
/// Fails only if `source` does.
pub fn excerpt_log_file(
    source: &mut dyn Read,
    options: &Options,
    selection: &Selection,
) -> io::Result<Option<Excerpt>> {
    if selection.is_quote() && selection.is_whole() {
        return Ok(None);
    }
    let mut input = Input::open(source, options)?;
    let layout = Layout::decide(&mut input)?;
    let has_records = layout.has_records();
    let last_picked = selection.picked.last().copied().unwrap_or(0);
    let last_needed = MAX_SEARCHED_LINES.max(last_picked.saturating_add(MAX_TRACE_LINES));
    let roles = Roles::default();
    let mut collector = Collector::new(selection, &roles);
    let mut is_cut = false;
    let mut visit = |mut entry: record::Entry| {
        let is_searched = entry.number <= MAX_SEARCHED_LINES;
        is_cut |= !is_searched;
        if is_searched || selection.is_picked(entry.number) {
            collector.add(&entry.read(EvidenceId(0)));
        }
    };
    let has_stopped = std::cell::Cell::new(false);
    EntryReader::new(layout, &mut visit).read_input(&mut input, &|number| {
        has_stopped.set(number > last_needed);
        has_stopped.get()
    })?;
    let is_log = has_records || collector.with_level * 2 >= collector.count;
    let has_all_picked = selection.picked.iter().all(|number| collector.found.contains(number));
    if !is_log || !has_all_picked {
        return Ok(None);
    }
    let searched = describe_count(MAX_SEARCHED_LINES as usize, "line");
    let limit = format!("only the first {searched} were searched");
    Ok(collector.finish((is_cut || has_stopped.get()).then_some(limit)))
}

/// What makes entries alike, before similar patterns are merged.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Kind {
    slot: Slot,
    /// A hash of the HTTP status and the quoted fields.
    values: u64,
}

/// The entries of one kind.
#[derive(Clone)]
struct Tally {
    count: usize,
    first: Option<Micros>,
    last: Option<Micros>,
    /// The host or pod, if all have the same.
    origin: Option<String>,
}

impl Tally {
    fn merge(&mut self, other: &Self) {
        self.count += other.count;
        self.first = self.first.min(other.first);
        self.last = self.last.max(other.last);
        if self.origin != other.origin {
            self.origin = None;
        }
    }
}

#[derive(Clone)]
struct Candidate {
    index: u32,
    entry: LogEntry,
    held: TermSet,
    kind: Kind,
}

struct Collector<'a> {
    selection: &'a Selection,
    roles: &'a Roles,
    miner: Miner,
    tallies: HashMap<Kind, Tally>,
    chooser: Chooser<'a, Candidate>,
    /// The picked entries, or else the first.
    listed: Vec<Candidate>,
    /// The numbers of the picked entries that were found.
    found: HashSet<u32>,
    count: usize,
    with_level: usize,
}

impl<'a> Collector<'a> {
    fn new(selection: &'a Selection, roles: &'a Roles) -> Self {
        Self {
            selection,
            roles,
            miner: Miner::default(),
            tallies: HashMap::new(),
            chooser: Chooser::new(&selection.terms),
            listed: Vec::new(),
            found: HashSet::new(),
            count: 0,
            with_level: 0,
        }
    }

    fn add(&mut self, line: &LogLine) {
        self.count += 1;
        self.with_level += usize::from(!line.level.is_empty());
        let candidate = self.read(line);
        self.tally(candidate.kind, line);
        if !self.selection.is_whole() {
            // One line of a file can have thousands of records, of which the first stands for it.
            if self.selection.is_picked(candidate.index) && self.found.insert(candidate.index) {
                self.listed.push(candidate);
            }
            return;
        }
        if self.listed.len() < MAX_ENTRIES {
            self.listed.push(candidate.clone());
        }
        let order = match (line.at, self.selection.at) {
            (Some(at), Some(wanted)) => at.0.saturating_sub(wanted.0).saturating_abs(),
            (Some(at), None) => at.0,
            (None, _) => i64::MAX,
        };
        self.chooser.add(candidate.held, order, candidate);
    }

    /// Only what is shown, and the service, can make an entry relevant.
    fn read(&mut self, line: &LogLine) -> Candidate {
        let terms = &self.selection.terms;
        let exception = find_root_exception(line, self.roles);
        let is_quote = self.selection.is_quote();
        let max_chars =
            if exception.is_some() && !is_quote { MAX_LEAD_CHARS } else { MAX_MESSAGE_CHARS };
        let is_whole = exception.is_none() && self.selection.is_picked(line.id.index);
        let text = if is_whole { line.message.trim() } else { find_subject(&line.message) };
        let detail = find_detail(&line.message, &line.fields).filter(|_| exception.is_none());
        let joined = detail.map(|detail| headline::join(text, detail.text));
        let mut masked = mask(joined.as_deref().unwrap_or(text));
        if masked.contains('\n') {
            masked = masked.lines().map(str::trim).collect::<Vec<_>>().join(" ").into();
        }
        let mut message = shorten(&masked, if is_whole { MAX_PICKED_CHARS } else { max_chars });
        let is_quoted = |(name, value): &&(String, String)| {
            value.len() <= MAX_FIELD_BYTES
                && (is_quote || terms.quotes_field(name, value))
                && !repeats_field(&message, name, value)
                && !is_context_field(name, self.roles)
        };
        let max_fields = if is_quote { MAX_QUOTE_FIELDS } else { MAX_FIELDS };
        let quoted: Vec<_> = line.fields.iter().filter(is_quoted).take(max_fields).collect();
        let mut hasher = DefaultHasher::new();
        (&quoted, record::find(line, self.roles, FieldRole::HttpStatus)).hash(&mut hasher);
        for (name, value) in quoted {
            message.push_str(&format!(" {}={value}", shorten(name, MAX_FIELD_BYTES)));
        }
        let mut held = terms.find(&message) | terms.find(&line.service) | terms.find(&line.level);
        held |= line.at.map(|at| terms.find_time(at)).unwrap_or_default();
        if let Some(exception) = &exception {
            held |= terms.find(&exception.name) | terms.find(&exception.message);
            held |= terms.find(exception.frame.as_deref().unwrap_or_default());
        }
        let level = (!line.level.is_empty()).then(|| shorten(&line.level, MAX_FIELD_BYTES));
        let slot = self.miner.add(&patterns::Entry::of_line(line));
        Candidate {
            index: line.id.index,
            entry: LogEntry::new(
                line.at,
                level.map(|level| level.to_uppercase()),
                message,
                exception,
            ),
            held,
            kind: Kind { slot, values: hasher.finish() },
        }
    }

    fn tally(&mut self, kind: Kind, line: &LogLine) {
        let origin = record::find(line, self.roles, FieldRole::Origin);
        let origin = origin.map(|(_, name)| shorten(name, MAX_FIELD_BYTES));
        let own = Tally { count: 1, first: line.at, last: line.at, origin };
        if let Some(tally) = self.tallies.get_mut(&kind) {
            tally.merge(&own);
        } else if self.tallies.len() < MAX_KINDS {
            self.tallies.insert(kind, own);
        }
    }

    /// `limit` says which lines were not seen, if any.
    fn finish(self, limit: Option<String>) -> Option<Excerpt> {
        let Self { selection, miner, tallies, chooser, listed, count, .. } = self;
        let terms = &selection.terms;
        let picked = if selection.is_whole() { 0 } else { listed.len() };
        listed.first()?;
        let mut shown = chooser.choose(MAX_ENTRIES);
        if picked > 0 {
            shown = selection.keep_picked(listed);
        } else if shown.is_empty() && (count <= MAX_ENTRIES || terms.is_empty()) {
            shown = drop_repeats(listed);
        }
        shown.sort_by_key(|candidate| (candidate.entry.at, candidate.index));
        let is_complete = limit.is_none() && tallies.len() < MAX_KINDS;
        let part = match shown.as_slice() {
            [] => {
                let size = join_details([describe_count(count, "line"), limit.unwrap_or_default()]);
                return Some(Excerpt::without_match(size));
            }
            [only] => count_alike(only.kind, miner, &tallies)
                .map(|tally| describe_alike(&tally, only.entry.at, is_complete))
                .unwrap_or_default(),
            _ if picked > 0 => describe_part(shown.len(), picked, "cited line"),
            _ => describe_part(shown.len(), count, "line"),
        };
        // The limit qualifies a count. Without one, the lines speak for themselves.
        let is_counted = !part.is_empty() && (picked == 0 || shown.len() == 1);
        let detail = match limit {
            Some(limit) if is_counted => format!("{part} ({limit})"),
            _ => part,
        };
        let entries = shown.into_iter().map(|candidate| candidate.entry).collect();
        Some(Excerpt::new(detail, ProofContent::Log(entries)))
    }
}

/// Keeps the earliest of entries that have the same message, or are alike and have an exception.
fn drop_repeats(mut candidates: Vec<Candidate>) -> Vec<Candidate> {
    candidates.sort_by_key(|candidate| (candidate.entry.at, candidate.index));
    let mut kinds = HashSet::new();
    let mut messages = HashSet::new();
    candidates.retain(|Candidate { kind, entry, .. }| {
        let is_new_kind = kinds.insert(*kind);
        (is_new_kind || entry.exception.is_none())
            && messages.insert((*kind, entry.message.clone()))
    });
    candidates
}

/// Whether a field repeats what is shown anyway, or describes how the log was collected.
pub(crate) fn is_context_field(name: &str, roles: &Roles) -> bool {
    let context = [FieldRole::Level, FieldRole::Service, FieldRole::StackTrace];
    context.iter().any(|role| roles.rank(*role, name).is_some())
        || telemetry::is_runtime_metadata(name)
        || telemetry::is_shipper_metadata(name)
        || telemetry::is_message_or_time(name)
        || telemetry::is_process_id(name)
}

/// `None` if the entry has no pattern.
fn count_alike(kind: Kind, miner: Miner, tallies: &HashMap<Kind, Tally>) -> Option<Tally> {
    let patterns = miner.finish();
    let pattern = patterns.find_id(kind.slot);
    if pattern == PatternId::OVERFLOW {
        return None;
    }
    let is_alike =
        |other: &Kind| other.values == kind.values && patterns.find_id(other.slot) == pattern;
    let mut alike = tallies.iter().filter(|(other, _)| is_alike(other)).map(|(_, tally)| tally);
    let mut sum = alike.next()?.clone();
    alike.for_each(|tally| sum.merge(tally));
    Some(sum)
}

/// Such as `First of 35 like it, all on rating-02, the latest at 03:29:31`. Of an incomplete result,
/// only the least count is known.
fn describe_alike(tally: &Tally, at: Option<Micros>, is_complete: bool) -> String {
    let count = format_grouped(tally.count as u64);
    if tally.count == 1 {
        return String::new();
    }
    if !is_complete {
        return format!("One of at least {count} like it");
    }
    let is_first = at.is_some() && at == tally.first;
    let period = match tally.first.zip(tally.last) {
        Some((first, last)) if first.secs() < last.secs() => {
            let format = if first.day() == last.day() { Micros::clock } else { Micros::day_time };
            if is_first {
                format!("the latest at {}", format(last))
            } else {
                format!("from {} to {}", format(first), format(last))
            }
        }
        _ => String::new(),
    };
    join_details([
        format!("{} of {count} like it", if is_first { "First" } else { "One" }),
        tally.origin.as_ref().map(|origin| format!("all on {origin}")).unwrap_or_default(),
        period,
    ])
}

/// Whether the message already shows the field's value as a word of its own. `GET /orders/5001` does
/// not show the status 500. A short value, such as a number, must also come with the field's name.
pub fn repeats_field(message: &str, name: &str, value: &str) -> bool {
    /// A value of this length does not occur in a message by chance.
    const MIN_DISTINCT_BYTES: usize = 8;
    let is_whole_word = |(start, _): (usize, &str)| {
        let (before, rest) = message.split_at(start);
        let after = rest.get(value.len()..).unwrap_or_default();
        let is_named = before.trim_end_matches([' ', '=', ':', '"']).ends_with(name);
        !before.ends_with(char::is_alphanumeric)
            && !after.starts_with(char::is_alphanumeric)
            && (is_named || value.len() >= MIN_DISTINCT_BYTES)
    };
    value.is_empty() || message == value || message.match_indices(value).any(is_whole_word)
}
