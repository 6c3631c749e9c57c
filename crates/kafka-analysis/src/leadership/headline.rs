//! The top of the page: what the evidence shows at the selected time, and what to read next.

use super::analysis::ClusterAnalysis;
use super::ranked::{RankedBrokers, RankedRow};
use charts::LeadershipChart;
use evidence::time::Micros;
use kafka::{Broker, Condition, Distribution, Shortfall, Stall};
use ledger::id::AnyId;
use ledger::model::event::TimelineEntryKind;
use ledger::model::state::State;
use service_types::records::NOTHING;

const NO_STALL: &str = "No stall shows at this minute.";
const WIDEN_WINDOW: &str = "Query a longer window to find the nearest complete time.";

/// Disagreement first, then coverage, then the measurement.
pub(super) fn summarize(analysis: &ClusterAnalysis) -> Vec<String> {
    let disagreement = analysis.disagreements.iter().find(|one| one.is_direct());
    let mut sentences: Vec<String> =
        disagreement.map(|one| one.describe(&analysis.snapshot)).into_iter().collect();
    sentences.push(format!("{} UTC:", analysis.snapshot.at.day_time()));
    let chart = analysis.to_chart();
    sentences.extend(describe_coverage(&analysis.snapshot.distribution, &chart));
    sentences.extend(chart.describe_moment());
    sentences.extend(name_unnamed(&chart, &sentences));
    sentences.extend(
        analysis.ranking.as_ref().filter(|ranked| is_healthy(ranked)).map(|_| NO_STALL.to_owned()),
    );
    sentences
}

/// The lead of the chart's headline, and the lines below it.
pub(super) fn write_banner(
    analysis: &ClusterAnalysis,
    chart: &LeadershipChart,
    notices: &[String],
) -> (String, Vec<String>) {
    let headline = chart.headline();
    let (mut lead, mut results) = (headline.lead, vec![headline.rest]);
    if let Some(disagreement) = analysis.disagreements.iter().find(|one| one.is_direct()) {
        results.splice(..0, [disagreement.describe(&analysis.snapshot), lead]);
        lead = "The sources disagree about who leads how many partitions.".to_owned();
    }
    let is_calm = analysis.ranking.as_ref().is_some_and(is_healthy);
    results.extend(is_calm.then(|| NO_STALL.to_owned()));
    results.retain(|sentence| !sentence.is_empty());
    let mut coverage = describe_coverage(&analysis.snapshot.distribution, chart);
    coverage.insert(0, format!("As of {} UTC.", chart.at.day_time()));
    let lines = [[notices, &results].concat().join(" "), coverage.join(" ")];
    (lead, lines.into_iter().filter(|line| !line.is_empty()).collect())
}

/// The coverage of the counts. It lacks the reason for an unknown total if the history shows that
/// the brokers that report lead all partitions.
pub(super) fn describe_coverage(
    distribution: &Distribution,
    chart: &LeadershipChart,
) -> Vec<String> {
    let mut coverage = distribution.describe_coverage();
    if distribution.totals().is_none() && chart.even_share().is_some() {
        coverage.pop();
    }
    coverage
}

/// The order of the brokers if there are enough of them, and otherwise who leads how much. `carried`
/// says what the partitions of the first leader carry, which needs the counts before it.
pub(super) fn draft_finding(analysis: &ClusterAnalysis, carried: &str) -> Option<String> {
    let is_telling = |ranked: &&RankedBrokers| ranked.has_telling_order() && !is_healthy(ranked);
    match (analysis.ranking.as_ref().filter(is_telling), &analysis.population) {
        (Some(ranked), None) if carried.is_empty() => add_time(analysis, &ranked.sentence),
        (Some(ranked), _) => {
            Some(format!("{} {}", draft_counts(analysis, carried)?, ranked.sentence))
        }
        (None, _) => draft_counts(analysis, carried),
    }
}

/// Who leads how much, and what those partitions carry.
pub(super) fn draft_counts(analysis: &ClusterAnalysis, carried: &str) -> Option<String> {
    let mut sentences = describe_counts(analysis, &analysis.to_chart());
    sentences.extend((!carried.is_empty()).then(|| carried.to_owned()));
    add_time(analysis, &sentences.join(" "))
}

pub(super) fn describe_counts(analysis: &ClusterAnalysis, chart: &LeadershipChart) -> Vec<String> {
    let mut sentences = chart.describe_moment();
    if chart.even_share().is_none() {
        sentences.extend(analysis.snapshot.distribution.describe_coverage());
    }
    sentences.extend(name_unnamed(chart, &sentences));
    sentences
}

/// Sentences about missing data name no partitions, so this one follows them.
fn name_unnamed(chart: &LeadershipChart, sentences: &[String]) -> Option<String> {
    let is_unnamed = |words: &&String| !sentences.iter().any(|sentence| sentence.contains(*words));
    let words = chart.population.as_ref().filter(is_unnamed)?;
    Some(format!("Only the partitions of {words} were counted."))
}

pub(super) fn add_time(analysis: &ClusterAnalysis, text: &str) -> Option<String> {
    (!text.is_empty()).then(|| format!("At {} UTC: {text}", analysis.snapshot.at.short()))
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
