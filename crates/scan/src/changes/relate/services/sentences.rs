//! Chooses the three sentences of a row.
//!
//! Signals that measure the same thing, such as the latency of a route and of all routes, become one
//! fact. The facts that stand out come first, and among them what moved first. What is over, such as
//! the errors of a rollout, follows what goes on. A fact that began after the alert comes first only if
//! there is nothing else to say. What callers saw follows the service's own symptoms, and so does a
//! guessed gauge. One place is kept for the change that preceded the impact, one for the strongest log
//! pattern, and one for the service's restarts or saturation.
//!
//! For example, a heap fills at 10:00, requests slow down at 10:01 and fail at 10:02, and a release
//! went out at 09:56. The row has the heap, the latency and the release.

use super::row::{
    METRIC_DELAY_SECS, Pattern, Row, SAME_TIME_SECS, find_consumed_topic, find_published_topic,
    has_moved, has_recovered,
};
use crate::changes::word::log_sentence;
use evidence::time::Micros;
use service_types::changes::{
    Event, EventKind, STANDS_OUT, Sentence, ServiceState, Signal, SignalKind, quote_text,
};
use std::collections::BTreeSet;

const MAX_SENTENCES: usize = 3;
/// A part, such as a route, is described instead of its total if it moved twice as far.
const TOTAL_BONUS: f64 = 1.0;
/// A resource that was half full cannot triple its use, so reaching this share of its limit counts
/// as much as tripling.
const NEARLY_FULL: f64 = 0.9;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Importance {
    /// It stands out.
    Lead,
    /// It stood out, and has ended while another lead goes on.
    Over,
    Moved,
    /// It moved, but only describes the service.
    Detail,
    Unchanged,
}

pub(super) struct Fact<'a> {
    pub sentence: Sentence,
    /// `None` for a log pattern.
    pub signal: Option<&'a Signal>,
    importance: Importance,
    /// When the fact began, if it stands out and that time is known. Otherwise the start of the
    /// impact.
    began: Micros,
    is_after_alert: bool,
    score: f64,
}

/// What a signal measures, whatever its route, instance or source.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Subject<'a> {
    kind: SignalKind,
    callee: Option<&'a str>,
    is_consumed: bool,
    is_published: bool,
    /// Empty for the kinds of which a service has only one.
    metric: &'a str,
}

impl<'a> Subject<'a> {
    fn of(signal: &'a Signal, row: &Row<'_>) -> Self {
        use SignalKind::{Gauge, Other, Saturation, Stopped};
        let callee = signal.callee.as_deref();
        let has_several =
            callee.is_none() && matches!(signal.kind, Gauge | Other | Saturation | Stopped);
        Self {
            kind: signal.kind,
            callee: callee.filter(|callee| *callee != row.name),
            is_consumed: find_consumed_topic(signal).is_some(),
            is_published: find_published_topic(signal).is_some(),
            metric: if has_several { &signal.shift.name } else { "" },
        }
    }
}

/// The instance of this row's service that the signal measures, if it sets that instance apart.
pub(super) fn find_own_instance<'a>(signal: &'a Signal, row: &Row<'_>) -> Option<&'a str> {
    let owner = signal.callee.as_ref().unwrap_or(&signal.service);
    if *owner == row.name && !signal.have_peers_moved { signal.instance.as_deref() } else { None }
}

/// In the order in which to read them.
pub(super) fn list_facts<'a>(row: &Row<'a>) -> Vec<Fact<'a>> {
    let mut signals: Vec<&Signal> = row.own.iter().chain(&row.seen).copied().collect();
    let weigh = |signal: &Signal| {
        signal.shift.score + if signal.is_total && has_moved(signal) { TOTAL_BONUS } else { 0.0 }
    };
    signals.sort_by(|left, right| weigh(right).total_cmp(&weigh(left)));
    // The first signal of a subject describes it. One with a chart is preferred to one from traces.
    signals.sort_by_key(|signal| {
        let is_own_instance = find_own_instance(signal, row).is_some();
        (
            !signal.stands_out(),
            !has_moved(signal),
            row.times.is_after_alert(signal.shift.began, 0),
            signal.shift.points.is_empty(),
            !is_own_instance,
            signal.instance.is_some() && !is_own_instance,
            signal.service != row.name,
        )
    });
    let mut subjects = BTreeSet::new();
    let mut texts = BTreeSet::new();
    let mut facts = Vec::new();
    for signal in signals {
        if subjects.insert(Subject::of(signal, row)) && texts.insert(&signal.text) {
            facts.push(Fact::of_signal(signal, row));
        }
    }
    let is_lasting = |fact: &Fact<'_>| {
        fact.importance == Importance::Lead
            && fact.signal.is_some_and(|signal| !has_recovered(signal))
    };
    if facts.iter().any(is_lasting) {
        for fact in facts.iter_mut().filter(|fact| fact.importance == Importance::Lead) {
            if !is_lasting(fact) {
                fact.importance = Importance::Over;
            }
        }
    }
    facts.extend(row.patterns.first().map(|pattern| Fact::of_pattern(pattern, row)));
    let mut facts = sort_facts(facts, row);
    put_own_symptom_first(&mut facts, row);
    facts
}

/// What callers saw only repeats a service's own symptom, and a guessed gauge may mean nothing.
fn put_own_symptom_first(facts: &mut [Fact<'_>], row: &Row<'_>) {
    let is_own_symptom = |fact: &Fact<'_>| {
        let is_symptom = |kind: SignalKind| kind.is_symptom() && kind != SignalKind::Stopped;
        fact.importance == Importance::Lead && fact.find_own_kind(row).is_some_and(is_symptom)
    };
    if !facts.iter().any(is_own_symptom) {
        return;
    }
    facts.sort_by_key(|fact| {
        let is_seen = fact.signal.is_some_and(|signal| signal.service != row.name);
        (fact.importance, is_seen)
    });
    let is_guessed_gauge = |fact: &Fact<'_>| {
        fact.sentence.is_guess && fact.find_own_kind(row) == Some(SignalKind::Gauge)
    };
    if facts.first().is_some_and(is_guessed_gauge)
        && let Some(position) = facts.iter().position(is_own_symptom)
        && let Some(first_facts) = facts.get_mut(..=position)
    {
        first_facts.rotate_right(1);
    }
}

fn is_nearly_full(signal: &Signal) -> bool {
    signal.kind == SignalKind::Saturation
        && has_moved(signal)
        && signal.is_share
        && signal.shift.after.is_some_and(|share| (NEARLY_FULL..=1.0).contains(&share))
}

fn is_demand(signal: &Signal, row: &Row<'_>) -> bool {
    signal.service != row.name && matches!(signal.kind, SignalKind::Traffic | SignalKind::Stopped)
}

impl<'a> Fact<'a> {
    fn of_signal(signal: &'a Signal, row: &Row<'_>) -> Self {
        let shift = &signal.shift;
        let is_telling = is_nearly_full(signal) || signal.is_share_of_traffic();
        let is_lead = signal.stands_out() || row.stands_out() && is_telling;
        // How often others call a service says little about it.
        let importance = if is_lead && !is_demand(signal, row) {
            Importance::Lead
        } else if !has_moved(signal) {
            Importance::Unchanged
        } else if signal.kind == SignalKind::Other {
            Importance::Detail
        } else {
            Importance::Moved
        };
        let is_after_alert = row.times.is_after_alert(shift.began, 0);
        let mut sentence = describe_signal(signal, &row.name);
        let is_kill = |event: &&Event| event.kind == EventKind::OomKill && row.times.is_near(event);
        if signal.kind == SignalKind::Restarts && is_lead && row.events.iter().any(is_kill) {
            sentence.text.push_str(", with out-of-memory kills");
        }
        // Even the alert's own metric can first show its change a step after the alert.
        if row.times.is_after_alert(shift.began, METRIC_DELAY_SECS) {
            "began after the alert".clone_into(&mut sentence.detail);
        }
        let began = match shift.began {
            Some(began) if importance == Importance::Lead => began,
            // A comparison of traces gives no time.
            None if shift.points.is_empty() => row.times.start().plus_secs(METRIC_DELAY_SECS),
            _ => row.times.start(),
        };
        let score = shift.score;
        Self { sentence, signal: Some(signal), importance, began, is_after_alert, score }
    }

    fn of_pattern(Pattern { lead, score, began, .. }: &Pattern<'_>, row: &Row<'_>) -> Self {
        let start = row.times.start();
        Self {
            sentence: log_sentence::describe(lead, row.times.windows.incident),
            signal: None,
            importance: if *score >= STANDS_OUT { Importance::Lead } else { Importance::Moved },
            // An error that also occurred long before the impact did not begin then.
            began: began.map_or(start, |began| began.max(start)).plus_secs(METRIC_DELAY_SECS),
            is_after_alert: row.times.is_after_alert(*began, 0),
            score: *score,
        }
    }

    /// `None` for a log pattern, and for what a caller saw.
    fn find_own_kind(&self, row: &Row<'_>) -> Option<SignalKind> {
        self.signal.filter(|signal| signal.service == row.name).map(|signal| signal.kind)
    }

    /// Whether it says where the trouble is. A service's own errors and latency do not, and work stops
    /// wherever it is.
    fn is_specific(&self, row: &Row<'_>) -> bool {
        self.signal.is_some_and(|signal| {
            let is_call = signal.callee.is_some() && signal.service == row.name;
            match signal.kind {
                SignalKind::Errors | SignalKind::Latency => is_call,
                SignalKind::Stopped => false,
                kind => kind.is_symptom(),
            }
        })
    }
}

pub(in crate::changes::relate) fn describe_signal(signal: &Signal, service: &str) -> Sentence {
    let mut sentence = Sentence::default();
    sentence.text.clone_from(&signal.text);
    if signal.service != service && !signal.text.starts_with(&signal.service) {
        sentence.text = format!("{}, seen by {}", signal.text, signal.service);
    }
    sentence.text = signal.add_end(&sentence.text);
    if has_moved(signal) && signal.text.contains(&signal.shift.after_text) {
        sentence.emphasis.clone_from(&signal.shift.after_text);
    }
    sentence.is_guess = signal.is_guess;
    sentence.key.clone_from(&signal.shift.key);
    sentence.citation = signal.cite();
    sentence
}

fn describe_event(event: &Event, row: &Row<'_>) -> Sentence {
    let mut sentence = Sentence::default();
    // The row has the name of the service already.
    let release = format!("{} {} deployed", row.name, event.after);
    let title = match event.title.strip_prefix(&release) {
        Some(place) => format!("{} was deployed{place}", event.after),
        None => event.title.clone(),
    };
    let ends_with_number = title.ends_with(|letter: char| letter.is_ascii_digit());
    let has_clauses =
        title.contains(", ") || event.kind == EventKind::Setting && title.contains(": ");
    let separator = if has_clauses || ends_with_number { ", " } else { " " };
    sentence.emphasis = row.times.describe(event);
    sentence.text = format!("{title}{separator}{}", sentence.emphasis);
    sentence.citation = event.cite();
    sentence.quotes_change = event.is_quoted();
    sentence
}

/// Sorts facts by importance and then by time. Among leads that began together, specific facts
/// precede general ones, stopped work follows the service's errors or latency, and known metrics
/// precede guesses. The score breaks any remaining tie.
fn sort_facts<'a>(mut facts: Vec<Fact<'a>>, row: &Row<'_>) -> Vec<Fact<'a>> {
    facts.sort_by_key(|fact| (fact.importance, fact.is_after_alert, fact.began));
    let mut sorted = Vec::new();
    while let Some(first) = facts.first() {
        let is_simultaneous = |fact: &&Fact<'_>| {
            fact.importance == first.importance
                && fact.is_after_alert == first.is_after_alert
                && fact.began < first.began.plus_secs(SAME_TIME_SECS)
        };
        let count = facts.iter().take_while(is_simultaneous).count();
        let mut group: Vec<Fact<'a>> = facts.drain(..count).collect();
        group.sort_by(|left, right| right.score.total_cmp(&left.score));
        if group.iter().any(|fact| fact.importance <= Importance::Over) {
            let has_trouble = group.iter().any(|fact| {
                matches!(fact.find_own_kind(row), Some(SignalKind::Errors | SignalKind::Latency))
            });
            group.sort_by_key(|fact| {
                let is_effect = has_trouble && fact.find_own_kind(row) == Some(SignalKind::Stopped);
                (!fact.is_specific(row), is_effect, fact.sentence.is_guess)
            });
        }
        sorted.append(&mut group);
    }
    sorted
}

/// The instance that was lost, or else the one that is named by at least half of the symptoms, if they
/// name no other. No instance differs if all were down.
pub(super) fn find_differing_instance<'a>(facts: &[Fact<'a>], row: &Row<'a>) -> Option<&'a str> {
    if !row.stands_out() {
        return None;
    }
    if let Some(lost) = row.find_lost_instance() {
        return Some(lost);
    }
    let leads = facts.iter().filter(|fact| fact.importance == Importance::Lead);
    let mut signals: Vec<&'a Signal> = leads.filter_map(|fact| fact.signal).collect();
    signals.retain(|signal| signal.kind.is_symptom());
    if signals.iter().any(|signal| signal.kind == SignalKind::Down && signal.is_total) {
        return None;
    }
    // The instance of a call is the callee's, so a call neither names one of this service nor all.
    signals.retain(|signal| signal.callee.as_ref().is_none_or(|callee| *callee == row.name));
    let named: Vec<&'a str> =
        signals.iter().copied().filter_map(|signal| find_own_instance(signal, row)).collect();
    let first = named.first().copied()?;
    let is_only = named.iter().all(|name| *name == first) && 2 * named.len() >= signals.len();
    if is_only { Some(first) } else { None }
}

pub(super) fn choose_sentences(
    facts: &[Fact<'_>],
    row: &Row<'_>,
    state: ServiceState,
) -> Vec<Sentence> {
    let change = row.find_preceding_change();
    if state == ServiceState::Changed {
        let near = row.events.iter().copied().find(|event| row.times.is_near(event));
        return change
            .or(near)
            .map(|event| describe_event(event, row))
            .into_iter()
            .collect::<Vec<_>>();
    }
    // Weaker facts beside a lead would mostly be noise.
    let least =
        facts.first().map_or(Importance::Over, |fact| fact.importance.max(Importance::Over));
    let mut chosen: Vec<&Fact<'_>> =
        facts.iter().filter(|fact| fact.importance <= least || fact.signal.is_none()).collect();
    if least > Importance::Moved {
        chosen.truncate(usize::from(change.is_none()));
    }
    let timely =
        facts.iter().find(|fact| !fact.is_after_alert && fact.importance <= Importance::Moved);
    if let Some(timely) = timely {
        chosen.retain(|fact| !std::ptr::eq(*fact, timely));
        chosen.insert(0, timely);
    }
    // The caller's row says how often it is called.
    let is_of_demand = |fact: &&Fact<'_>| fact.signal.is_some_and(|signal| is_demand(signal, row));
    if !chosen.iter().all(is_of_demand) {
        chosen.retain(|fact| !is_of_demand(fact));
    }
    while chosen.len() > MAX_SENTENCES - usize::from(change.is_some()) {
        chosen.remove(find_least_needed(&chosen, row));
    }
    let mut sentences: Vec<Sentence> = chosen.iter().map(|fact| fact.sentence.clone()).collect();
    if let Some(change) = change {
        let leads = state != ServiceState::StandsOut || timely.is_none();
        let position = if leads { 0 } else { sentences.len() };
        sentences.insert(position, describe_event(change, row));
    }
    sentences
}

/// The position of the fact to drop from a list of three or more. The first fact always stays.
/// Ordinary signals are dropped first, from the end, then saturation, then the log pattern, and
/// restarts last.
fn find_least_needed(facts: &[&Fact<'_>], row: &Row<'_>) -> usize {
    let find_lead = |kind: SignalKind| {
        facts.iter().position(|fact| {
            fact.importance == Importance::Lead && fact.find_own_kind(row) == Some(kind)
        })
    };
    let restarts = find_lead(SignalKind::Restarts);
    let saturation = find_lead(SignalKind::Saturation);
    let pattern = facts.iter().position(|fact| fact.signal.is_none());
    let kept = [saturation, pattern, restarts];
    let rank_need = |position: &usize| kept.iter().position(|other| *other == Some(*position));
    (1..facts.len()).rev().min_by_key(rank_need).unwrap_or(0)
}

/// The sentence as Markdown, without a full stop.
pub(in crate::changes) fn draft_clause(sentence: &Sentence) -> String {
    if sentence.detail.is_empty() {
        quote_text(&sentence.text)
    } else {
        quote_text(&format!("{}; {}", sentence.text, sentence.detail))
    }
}
