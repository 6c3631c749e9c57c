//! The top of the page: what the evidence shows at the selected time, and what to read next.

use super::analysis::ClusterAnalysis;
use super::cards::label_broker;
use super::ranked::{RankedBrokers, RankedRow};
use super::reading::Snapshot;
use api::records::NOTHING;
use evidence::display::format_count;
use evidence::kafka::{Broker, Condition, Distribution, Shortfall, Stall, Totals};
use evidence::time::Micros;
use ledger::id::AnyId;
use ledger::model::event::TimelineEntryKind;
use ledger::model::state::State;
use std::cmp::Reverse;

/// The headline names at most this many stalled brokers.
const MAX_STALLED: usize = 3;
const NO_STALL: &str = "No stall shows at this minute.";
const WIDEN_WINDOW: &str = "Query a longer window to find the nearest complete time.";

/// Disagreement first, then coverage, then the measurement.
pub(super) fn summarize(analysis: &ClusterAnalysis) -> Vec<String> {
    let disagreement = analysis.disagreements.iter().find(|one| one.is_direct());
    let mut sentences: Vec<String> =
        disagreement.map(|one| one.describe(&analysis.snapshot)).into_iter().collect();
    sentences.push(format!("{} UTC:", analysis.snapshot.at.day_time()));
    sentences.extend(analysis.snapshot.distribution.describe_coverage());
    sentences.extend(describe_brokers(analysis));
    sentences.extend(
        analysis.ranking.as_ref().filter(|ranked| is_healthy(ranked)).map(|_| NO_STALL.to_owned()),
    );
    sentences
}

/// The main result in one sentence, and the lines below it. Brokers are named as in the charts.
pub(super) fn write_banner(
    analysis: &ClusterAnalysis,
    notices: &[String],
) -> (String, Vec<String>) {
    let Snapshot { at, distribution, .. } = &analysis.snapshot;
    let (mut results, mut coverage) =
        (describe_brokers(analysis), distribution.describe_coverage());
    let disagreement = analysis.disagreements.iter().find(|one| one.is_direct());
    let headline = if let Some(disagreement) = disagreement {
        results.insert(0, disagreement.describe(&analysis.snapshot));
        Some("The sources disagree about who leads how many partitions.".to_owned())
    } else if results.is_empty() {
        // Without a total, the coverage ends with the reason.
        coverage.pop()
    } else {
        Some(results.remove(0))
    };
    let is_calm = analysis.ranking.as_ref().is_some_and(is_healthy);
    results.extend(is_calm.then(|| NO_STALL.to_owned()));
    coverage.insert(0, format!("As of {} UTC.", at.day_time()));
    let lines = [[notices, &results].concat().join(" "), coverage.join(" ")];
    let shorten = |text: String| shorten_names(distribution, text);
    let lines = lines.into_iter().filter(|line| !line.is_empty()).map(shorten).collect();
    (shorten(headline.unwrap_or_default()), lines)
}

/// Replaces the brokers' addresses with the names that the charts use.
pub(super) fn shorten_names(distribution: &Distribution, mut text: String) -> String {
    let brokers = &distribution.counts().brokers;
    for broker in brokers {
        let name = broker.called();
        if name.contains(['.', ':']) && text.contains(&name) {
            text = text.replace(&name, &label_broker(broker, brokers));
        }
    }
    text
}

/// The order of the brokers if there are enough of them, and otherwise who leads how much.
pub(super) fn draft_finding(analysis: &ClusterAnalysis) -> Option<String> {
    let Snapshot { at, distribution, .. } = &analysis.snapshot;
    let is_telling = |ranked: &&RankedBrokers| ranked.has_telling_order() && !is_healthy(ranked);
    let text = if let Some(ranked) = analysis.ranking.as_ref().filter(is_telling) {
        ranked.sentence.clone()
    } else {
        let mut sentences = describe_brokers(analysis);
        if distribution.totals().is_none() {
            sentences.extend(distribution.describe_coverage());
        }
        shorten_names(distribution, sentences.join(" "))
    };
    (!text.is_empty()).then(|| format!("At {} UTC: {text}", at.short()))
}

fn describe_brokers(analysis: &ClusterAnalysis) -> Vec<String> {
    let rows = analysis.ranking.as_ref().map_or(&[][..], |ranked| &ranked.rows);
    describe_counts(&analysis.snapshot.distribution, rows, analysis.snapshot.at)
}

/// What has failed, the stalled brokers, the one that leads most and those that lead nothing. The
/// counts come before the stalls unless a broker is blocked.
pub(super) fn describe_counts(
    distribution: &Distribution,
    rows: &[RankedRow],
    at: Micros,
) -> Vec<String> {
    let totals = distribution.totals();
    let mut stalled: Vec<&RankedRow> =
        rows.iter().filter(|row| row.condition.and_then(Condition::stall).is_some()).collect();
    stalled.sort_by_key(|row| Reverse(row.condition));
    let omitted = stalled.len().saturating_sub(MAX_STALLED);
    stalled.truncate(MAX_STALLED);
    let mut sentences: Vec<String> =
        stalled.iter().map(|row| describe_stall(at, distribution, row)).collect();
    sentences.extend((omitted > 0).then(|| format!("Other stalled brokers: {omitted}.")));
    let mut counts = describe_losses(distribution);
    if let Some(totals) = totals
        && let Some(&(broker, led)) = totals.by_load().first()
    {
        let is_named = stalled.iter().any(|row| row.broker.id == broker.id);
        let is_only_news = stalled.is_empty() && !distribution.needs_repair();
        if is_only_news && totals.is_even() {
            counts.push(format!("Leadership is even: {}.", describe_range(totals)));
        } else if is_only_news || totals.is_skewed_among_remaining(led) && !is_named {
            counts.push(format!("{}.", totals.describe_share(broker)));
        }
    }
    let idle = list_idle(distribution);
    if !idle.is_empty() {
        let verb = if idle.len() == 1 { "leads" } else { "lead" };
        counts.push(format!("{} {verb} no partitions.", name_brokers(&idle)));
    }
    let is_blocked = stalled.iter().any(|row| row.condition == Some(Condition::Blocked));
    let faults = distribution.describe_faults();
    if is_blocked {
        [faults, sentences, counts].concat()
    } else {
        [faults, counts, sentences].concat()
    }
}

/// The missing brokers, and the partitions that have no leader.
fn describe_losses(distribution: &Distribution) -> Vec<String> {
    let mut sentences = Vec::new();
    let missing = distribution.list_missing();
    if let Some(totals) = distribution.totals().filter(|_| !missing.is_empty()) {
        let verb = if missing.len() == 1 { "is" } else { "are" };
        let (names, led) = (name_brokers(&missing), totals.led());
        sentences
            .push(format!("{names} {verb} missing, and the other brokers lead {led} partitions."));
    }
    if let Some(count) = distribution.counts().no_leader.filter(|count| *count > 0) {
        let verb = if count == 1 { "is" } else { "are" };
        sentences.push(format!("{} {verb} offline.", format_count(count, "partition")));
    }
    sentences
}

/// Such as `each broker leads 8 to 10 of 27 partitions`.
pub(super) fn describe_range(totals: Totals<'_>) -> String {
    let brokers = totals.by_load();
    let [most, fewest] =
        [brokers.first(), brokers.last()].map(|end| end.map_or(0, |(_, led)| *led));
    let range = if fewest == most { most.to_string() } else { format!("{fewest} to {most}") };
    format!("each broker leads {range} of {} partitions", totals.led())
}

/// The brokers that are up and lead nothing, although there is a partition for each.
pub(super) fn list_idle(distribution: &Distribution) -> Vec<&Broker> {
    let has_enough = distribution.totals().is_some_and(|totals| totals.even_share() >= 1.0);
    let missing = distribution.list_missing();
    let brokers = distribution.counts().brokers.iter();
    brokers
        .filter(|broker| has_enough && broker.led == Some(0) && !missing.contains(broker))
        .collect()
}

fn name_brokers(brokers: &[&Broker]) -> String {
    match brokers {
        [only] => only.called(),
        [first, second] => format!("{} and {}", first.called(), second.called()),
        _ => format!("{} brokers", brokers.len()),
    }
}

fn describe_stall(at: Micros, distribution: &Distribution, row: &RankedRow) -> String {
    // A share that is high only because a broker is missing would read as a skew.
    let is_telling = |totals: &Totals<'_>| {
        distribution.list_missing().is_empty()
            || totals.is_skewed_among_remaining(row.broker.led.unwrap_or(0))
    };
    let subject = distribution.totals().filter(is_telling).map_or_else(
        || row.broker.called(),
        |totals| format!("{}, and", totals.describe_share(&row.broker)),
    );
    let state = if row.condition == Some(Condition::Blocked) {
        "blocked"
    } else {
        "slower than its baseline"
    };
    let time = if row.condition_at == at {
        String::new()
    } else {
        format!(" at {}", row.condition_at.clock_on(at))
    };
    format!("{subject} is {state}{time}.")
}

/// A broker without a sample may be the one that stalls, unless it leads nothing.
fn is_healthy(ranked: &RankedBrokers) -> bool {
    let is_normal = |row: &RankedRow| {
        row.condition
            .map_or(row.broker.led == Some(0), |condition| condition <= Condition::AtBaseline)
    };
    ranked.ranking.is_some() && ranked.rows.iter().all(is_normal)
}

/// The state of the replicas, and the next step if data is missing.
pub(super) fn advise(analysis: &ClusterAnalysis) -> String {
    let distribution = &analysis.snapshot.distribution;
    let next_step = match (distribution.coverage().shortfall, analysis.nearest_complete) {
        (Some(_), Some(at)) => format!("The nearest complete time is {} UTC.", at.day_time()),
        (Some(Shortfall::PartialListing), _) => {
            "Add the unfiltered output of kafka-topics --describe, with its topic headers."
                .to_owned()
        }
        (Some(_), None) => WIDEN_WINDOW.to_owned(),
        (None, _) if analysis.ends_incomplete => {
            "This is the last complete time in the window.".to_owned()
        }
        (None, _) if analysis.ranking.is_none() && analysis.params.signal != NOTHING => {
            "To see stalls, query FetchFollower local time.".to_owned()
        }
        (None, _) => String::new(),
    };
    let mut sentences: Vec<String> = analysis.time_reason.iter().cloned().collect();
    sentences.extend(distribution.describe_replicas());
    sentences.extend(qualify_remedy(distribution).map(str::to_owned));
    format!("{} {next_step}", sentences.join(" ")).trim().to_owned()
}

/// Moving leaders or replicas during an outage adds load to the remaining brokers.
pub(super) fn qualify_remedy(distribution: &Distribution) -> Option<&'static str> {
    let has_outage = !distribution.list_missing().is_empty();
    (has_outage && distribution.totals()?.remedy().is_some()).then_some(
        "Do not rebalance yet: restore the missing brokers first, then check the counts again.",
    )
}

/// The next step when no reading can be shown. `notices` name the readings that found nothing.
pub(super) fn advise_without_data(notices: &[String]) -> String {
    if notices.is_empty() { String::new() } else { WIDEN_WINDOW.to_owned() }
}

/// Actions and changes between a stall's last sample and the first sample without it. They need not
/// have caused its end.
pub(super) fn find_changes_at_recovery(state: &State, stalls: &[Stall]) -> Vec<AnyId> {
    let is_at_recovery = |at: Micros| {
        stalls.iter().any(|stall| {
            stall.over_at.is_some_and(|over_at| stall.window.end <= at && at <= over_at)
        })
    };
    let changes = state.moments.values().filter(|entry| entry.kind == TimelineEntryKind::Change);
    let changes =
        changes.map(|entry| (entry.id.into(), entry.occurred.until.unwrap_or(entry.occurred.at)));
    let actions = state
        .actions
        .values()
        .filter_map(|action| Some((action.id.into(), action.done.as_ref()?.at)));
    let is_active = |id: &AnyId| !state.is_retracted(*id);
    changes
        .chain(actions)
        .filter(|(id, at)| is_active(id) && is_at_recovery(*at))
        .map(|(id, _)| id)
        .collect()
}
