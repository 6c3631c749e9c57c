//! What an answer or a file says happened when, taken over into the timeline.

mod edits;
mod spans;

use super::Engine;
use super::backend::refused;
use super::charts::read;
use super::picks::read_measurement;
use super::results::step_of;
use crate::ids;
use crate::zones::zone;
use app::api::error::ApiError;
use app::api::records::{TakeOverForm, Timed, TimedRow};
use edits::{Messages, is_newer};
use evidence::entries::{Entries, Entry, Overview, Unread, of_lines, of_sentence, of_series, of_table, scan_entries, slack_channel};
use evidence::reading::{Data, Outcome};
use evidence::time::{LocalError, Micros, Zone, read_zone};
use ledger::actor::Actor;
use ledger::command::{Command, MOST_MOMENTS, Made, MomentCommand, NewMoment};
use ledger::event::{Occurred, Precision, Told, Weight};
use ledger::id::{AnyId, CommandId, EvidenceId, LedgerId};
use ledger::may::{Act, may};
use ledger::state::{Evidence, Moment, Progress, State, What};
use ledger::text::taken_over;
use spans::{is_by_hand, lasted};
use std::collections::{BTreeMap, BTreeSet};

impl Engine {
    /// What of an evidence has a time: those with these words in them, all without words.
    pub async fn timed(&self, ledger: &LedgerId, state: &State, evidence: EvidenceId, words: &str) -> Result<Timed, ApiError> {
        let words = words.trim().to_lowercase();
        let search = move |record: &Evidence, bytes: &[u8]| {
            let mut matches = Matches::default();
            let overview = visit_entries(record, bytes, |entry| matches.add(entry, &words))?;
            Some(overview.map(|overview| (overview, matches)))
        };
        let (overview, matches) = self.parse_entries(ledger, state, evidence, &format!("read the times in {evidence}"), search).await?;
        let there = There::of(state, false);
        let row = |entry: &Entry| TimedRow {
            index: entry.index,
            occurred: occurred(entry, self.clock.now()),
            text: entry.text.clone(),
            who: entry.who.clone(),
            there: there.lines.get(&(evidence, entry.index)).map(|moment| moment.id),
        };
        Ok(Timed {
            form: overview.form.to_owned(),
            zoned: overview.zoned,
            by_channel: matches.by_channel,
            rows: matches.first.iter().map(row).collect(),
            total: matches.total,
            left_out: overview.left_out,
        })
    }

    /// Runs `parse` on the body of a piece of evidence. If it finds no entries, refuses `what` with the reason.
    async fn parse_entries<T: Send + 'static>(
        &self,
        ledger: &LedgerId,
        state: &State,
        evidence: EvidenceId,
        what: &str,
        parse: impl FnOnce(&Evidence, &[u8]) -> Option<Result<T, Unread>> + Send + 'static,
    ) -> Result<T, ApiError> {
        let record = state.evidence.get(&evidence).ok_or(ApiError::Missing)?;
        let (why, todo) = match read(self.bodies.as_ref(), ledger, state, evidence, parse).await {
            Ok(Ok(found)) => return Ok(found),
            Ok(Err(unread)) => (unread.to_string(), unread.todo().to_owned()),
            Err(ApiError::Missing) => untimed(record),
            Err(other) => return Err(other),
        };
        Err(refused(what, &why, &todo).into())
    }

    /// Puts entries of an evidence on the timeline: the chosen ones, or all. Those that are there already are not added again; if all are
    /// wanted, neither are those that were retracted.
    pub async fn take_over(&self, actor: &Actor, ledger: &LedgerId, command_id: &CommandId, form: &TakeOverForm) -> Result<Made, ApiError> {
        let room = self.room(ledger).await?;
        let state = room.lock().await.state.clone();
        // Rights first: what is in the evidence is nobody's business who may not write.
        may(&state, actor, Act::Write(&Command::AddMoments { moments: Vec::new() }))?;
        let record = state.evidence.get(&form.evidence).ok_or(ApiError::Missing)?;
        let what = format!("put entries of {} on the timeline", form.evidence);
        let invalid = |why: &str, todo: &str| ApiError::from(refused(&what, why, todo));
        let found = match self.parse_entries(ledger, &state, form.evidence, &what, entries_of).await {
            // A query that is asked again finds nothing where nothing went on.
            Err(ApiError::Refused { .. }) if form.all && is_whole_answer(record) => {
                return Ok(Made { seq: state.seq, hint: Some("Nothing new.".to_owned()), ..Made::default() });
            }
            found => found?,
        };
        let channel = match form.channel.trim() {
            "" => String::new(),
            text => slack_channel(text).ok_or_else(|| {
                invalid("that is no link to a Slack channel", "It reads like https://example.slack.com/archives/C012AB3CD.")
            })?,
        };
        let named = if found.zoned() { "" } else { form.zone.trim() };
        let around = found.entries.first().map_or(Micros(0), |entry| entry.at);
        let clock = read_zone(named, |name| zone(name, around))
            .ok_or_else(|| invalid("its clock is no zone", "Write +02:00 or Europe/Berlin, or leave it empty for UTC."))?;
        let chosen: BTreeSet<u32> = form.lines.split([',', ' ']).filter_map(|number| number.trim().parse().ok()).collect();
        if chosen.is_empty() && !form.all {
            return Err(invalid("none is chosen", "Tick what belongs on the timeline."));
        }
        // From here on one at a time, with what others have put there meanwhile.
        let _turn = room.taking_over.lock().await;
        let state = self.state(ledger).await?;
        let is_wanted = |entry: &&Entry| form.all || chosen.contains(&entry.index);
        let (there, messages) = (There::of(&state, form.all), Messages::of(&state, form.all));
        let whole = matches!(record.what, What::Run(_))
            && found.entries.iter().all(|entry| is_wanted(&entry) || there.lines.contains_key(&(form.evidence, entry.index)));
        let now = self.clock.now();
        // What a series holds at its first point may have begun before.
        let second_point = match &record.what {
            What::Run(run) => step_of(&run.query).map(|step| run.query.window.start.plus_secs(i64::from(step))),
            What::Material { .. } => None,
        };
        let (mut moments, mut ended, mut edited, mut known) = (Vec::new(), Vec::new(), Vec::new(), 0);
        for entry in found.entries.iter().filter(is_wanted) {
            let entry =
                by_clock(entry, &clock).map_err(|error| invalid(&error.to_string(), "Choose the others, and add this one by hand."))?;
            let occurred = occurred(&entry, now);
            let goes_on = second_point.is_some_and(|second| entry.at < second);
            let Some(moment) = there.find(form.evidence, &entry, goes_on) else {
                if let Some(moment) = messages.before_edit(&entry, &found) {
                    known += 1;
                    if is_newer(&entry, moment) && !state.fallen.contains_key(&moment.id.into()) {
                        let text = taken_over(&entry.text, |id| state.has(id));
                        let anew = NewMoment { text, ..with_line(&state, moment, (form.evidence, entry.index)) };
                        let edit = Command::Moment(MomentCommand::Correct { moment: moment.id, anew: Box::new(anew) });
                        if may(&state, actor, Act::Write(&edit)).is_ok() {
                            edited.push((moment.id, edit));
                        }
                    }
                    continue;
                }
                let link = entry.link_in(&channel);
                let zone = if entry.local && !named.is_empty() { clock.name.clone() } else { String::new() };
                moments.push(NewMoment {
                    stream: Some(form.stream.clone()).filter(|stream| !stream.0.is_empty()),
                    evidence: vec![(form.evidence, Some(entry.index))],
                    kind: form.kind,
                    told: Told { who: entry.who, link, edited: entry.edited, zone, id: entry.id, whole, ..Told::default() },
                    ..NewMoment::at(occurred, taken_over(&entry.text, |id| state.has(id)))
                });
                continue;
            };
            known += 1;
            if let Some(occurred) = lasted(moment, occurred).filter(|_| !state.fallen.contains_key(&moment.id.into())) {
                let anew = NewMoment { occurred, ..with_line(&state, moment, (form.evidence, entry.index)) };
                let end = Command::Moment(MomentCommand::Correct { moment: moment.id, anew: Box::new(anew) });
                // A token ends only what its own stream brought.
                if may(&state, actor, Act::Write(&end)).is_ok() {
                    ended.push((moment.id, end));
                }
            }
        }
        if moments.len() > MOST_MOMENTS {
            let why = format!("{} of its entries are not there yet, and {MOST_MOMENTS} are taken at once", moments.len());
            return Err(invalid(&why, "Choose those that matter on the page of the evidence."));
        }
        let mut told = match (moments.is_empty(), found.zoned()) {
            (true, _) => "Nothing new.".to_owned(),
            (false, true) => format!("{}.", NewMoment::added(&moments)),
            (false, false) => format!("{}; times without a zone were read as {}.", NewMoment::added(&moments), clock.name),
        };
        for (count, words) in [(known, "Already there"), (ended.len(), "Updated"), (edited.len(), "Edited since")] {
            if count > 0 {
                told.push_str(&format!(" {words}: {count}."));
            }
        }
        for (moment, anew) in ended.into_iter().chain(edited) {
            self.execute(actor, ledger, &ids::following(command_id, &moment.to_string()), &anew).await?;
        }
        if moments.is_empty() {
            return Ok(Made { seq: state.seq, hint: Some(told), ..Made::default() });
        }
        let done = self.execute(actor, ledger, command_id, &Command::AddMoments { moments }).await?;
        let told = if done.repeated { "They were put there before.".to_owned() } else { told };
        Ok(Made { hint: Some(told), ..done.made })
    }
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
        if [&entry.text, &entry.who].iter().any(|field| field.to_lowercase().contains(lowercase_text)) {
            self.total += 1;
            if self.first.len() < MOST_MOMENTS {
                self.first.push(entry);
            }
        }
    }
}

/// Whether a source answered a query, and in full.
fn is_whole_answer(record: &Evidence) -> bool {
    let What::Run(run) = &record.what else { return false };
    let Progress::Answered(answered) = &run.progress else { return false };
    matches!(answered.summary.outcome, Outcome::Value | Outcome::Zero | Outcome::NoData) && answered.summary.missing.is_empty()
}

/// What of an answer or a file has a time.
fn entries_of(record: &Evidence, bytes: &[u8]) -> Option<Result<Entries, Unread>> {
    let mut entries = Vec::new();
    let overview = visit_entries(record, bytes, |entry| entries.push(entry))?;
    Some(overview.map(|overview| Entries { form: overview.form, entries, left_out: overview.left_out }))
}

/// Like [`entries_of`], passing each entry to `visit` instead of keeping it.
fn visit_entries(record: &Evidence, bytes: &[u8], mut visit: impl FnMut(Entry)) -> Option<Result<Overview, Unread>> {
    let found = match &record.what {
        What::Material { .. } => {
            let (text, recorded) = (std::str::from_utf8(bytes).ok()?, record.recorded.at);
            let scanned = scan_entries(text, recorded, &mut visit);
            let Some(sentence) = scanned.is_err().then(|| of_sentence(text, recorded)).flatten() else { return Some(scanned) };
            sentence
        }
        What::Run(_) => {
            let (query, reading) = read_measurement(record, bytes)?;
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

/// An entry by the clock that its time was read from, unless it names its zone itself.
fn by_clock(entry: &Entry, clock: &Zone) -> Result<Entry, LocalError> {
    if !entry.local {
        return Ok(entry.clone());
    }
    let until = entry.until.map(|until| clock.moment(until)).transpose()?;
    Ok(Entry { at: clock.moment(entry.at)?, until, ..entry.clone() })
}

/// When an entry happened. What is to end later has not ended.
fn occurred(entry: &Entry, now: Micros) -> Occurred {
    let precision = match entry.within_secs {
        ..60 => Precision::Second,
        60..86_400 => Precision::Minute,
        _ => Precision::Day,
    };
    let open = entry.open || entry.until.is_some_and(|until| until > now);
    Occurred { at: entry.at, until: entry.until.filter(|_| !open), open, precision }
}

/// What stands on the timeline already: by the line it was taken from, and by what it said when.
#[derive(Default)]
struct There<'a> {
    lines: BTreeMap<(EvidenceId, u32), &'a Moment>,
    said: BTreeMap<(Micros, String), &'a Moment>,
}

impl<'a> There<'a> {
    /// Of a state; with what was retracted, or without it.
    fn of(state: &'a State, with_fallen: bool) -> Self {
        let mut there = Self::default();
        let (fallen, standing): (Vec<&Moment>, Vec<&Moment>) =
            state.moments.values().map(AsRef::as_ref).partition(|moment| state.fallen.contains_key(&moment.id.into()));
        // Of two that say the same, the one that stands is found.
        for moment in fallen.into_iter().filter(|_| with_fallen).chain(standing) {
            for cite in &moment.cites {
                if let (AnyId::EvidenceId(id), Some(line)) = (cite.id, cite.line) {
                    there.lines.insert((id, line), moment);
                }
            }
            // Its source goes on saying what it said before somebody corrected it.
            let earlier = moment.earlier.iter().map(|(_, occurred, text)| (occurred.at, text));
            for (at, text) in earlier.chain([(moment.occurred.at, &moment.text)]) {
                there.said.insert((at, name_of(&moment.told.id, text)), moment);
            }
        }
        there
    }

    /// The moment that an entry is, also where another answer brought it. One that `goes_on` may be there with an earlier time.
    fn find(&self, evidence: EvidenceId, entry: &Entry, goes_on: bool) -> Option<&'a Moment> {
        let key = (entry.at, name_of(&entry.id, &entry.text));
        let is_it = |((at, name), moment): &(&(Micros, String), &&'a Moment)| {
            // Also where somebody corrected its end since.
            let said = moment.earlier.last().filter(|_| is_by_hand(moment)).map(|(_, occurred, _)| occurred);
            let mut known = said.into_iter().chain([&moment.occurred]);
            let lasts = |occurred: &Occurred| occurred.open || occurred.until.is_some_and(|until| until >= entry.at);
            *at < entry.at && *name == key.1 && known.any(lasts)
        };
        let earlier = || goes_on.then(|| self.said.iter().rev().find(is_it)).flatten().map(|(_, moment)| moment);
        self.lines.get(&(evidence, entry.index)).or_else(|| self.said.get(&key)).or_else(earlier).copied()
    }
}

/// What tells an entry from others of its time: its tool's own id, or its words without the marks that taking it over adds.
fn name_of(id: &str, text: &str) -> String {
    if id.is_empty() { text.replace('`', "").trim().to_owned() } else { id.to_owned() }
}

/// A moment as it is, and one more line that it rests on.
fn with_line(state: &State, moment: &Moment, (evidence, line): (EvidenceId, u32)) -> NewMoment {
    let stands = moment.cites.iter().filter(|cite| cite.how == Weight::RestsOn && !state.fallen.contains_key(&cite.id));
    let cited = stands.filter_map(|cite| if let AnyId::EvidenceId(id) = cite.id { Some((id, cite.line)) } else { None });
    let evidence = cited.chain([(evidence, Some(line))]).collect();
    NewMoment { evidence, kind: moment.kind, ..NewMoment::at(moment.occurred, moment.text.clone()) }
}

/// Why nothing of an evidence can be put on the timeline, and what to do about it.
fn untimed(record: &Evidence) -> (String, String) {
    let (why, todo) = match &record.what {
        What::Run(run) => match &run.progress {
            Progress::Pending => ("it has not answered yet", "Wait for its answer."),
            Progress::Ended { why, .. } => (why.as_str(), "Ask again."),
            Progress::Answered(answered) => match &answered.summary.reason {
                Some(reason) => return (format!("could not ask: {}", reason.what), reason.todo.clone()),
                None => ("nothing in its answer has a time", "Ask for documents with a time, or for a series over a window."),
            },
        },
        What::Material { .. } => ("nothing in it has a time that can be read", "Add what happened as moments, by hand or as lines."),
    };
    (why.to_owned(), todo.to_owned())
}
