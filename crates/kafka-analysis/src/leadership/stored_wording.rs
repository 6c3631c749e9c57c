//! Sentences about a reading that stored findings may quote, whose numbers must still trace.

use super::analysis::ClusterAnalysis;
use super::headline::{add_time, describe_counts};
use kafka::{Broker, Condition};
use service_types::analyses::Draft;

/// Only the check of numbers reads these drafts.
pub(super) fn list_drafts(analysis: &ClusterAnalysis) -> Vec<Draft> {
    let mut sentences = list_sentences(analysis);
    if analysis.population.is_some() {
        sentences.extend(list_unnamed(analysis));
    }
    sentences.iter().map(|text| Draft::new(text, analysis.snapshot.id, None)).collect()
}

/// The drafts as they were before they named their partitions.
fn list_unnamed(analysis: &ClusterAnalysis) -> Vec<String> {
    let mut chart = analysis.to_chart();
    chart.population = None;
    let counts = describe_counts(analysis, &chart).join(" ");
    let order = analysis.ranking.as_ref().map(|ranked| &ranked.sentence);
    order.into_iter().chain([&counts]).filter_map(|text| add_time(analysis, text)).collect()
}

/// The shares are among all expected brokers.
fn list_sentences(analysis: &ClusterAnalysis) -> Vec<String> {
    let distribution = &analysis.snapshot.distribution;
    let Some(totals) = distribution.totals() else { return Vec::new() };
    let (missing, brokers, led) = (distribution.list_missing(), totals.by_load(), totals.led());
    let is_stalled = |broker: &Broker| {
        let mut rows = analysis.ranking.iter().flat_map(|ranked| &ranked.rows);
        rows.any(|row| {
            row.broker.id == broker.id && row.condition.and_then(Condition::stall).is_some()
        })
    };
    let mut sentences = Vec::new();
    for (place, (broker, _)) in brokers.iter().enumerate() {
        // A missing broker changes every ratio of the table, and not only those of the headline.
        if place == 0 || is_stalled(broker) || !missing.is_empty() {
            let sentence = format!("{}.", totals.describe_share(broker));
            sentences.push(sentence.replacen(&broker.called(), &distribution.label(broker), 1));
            sentences.push(sentence);
        }
    }
    if !missing.is_empty() {
        let names: Vec<String> = missing.iter().map(|broker| distribution.label(broker)).collect();
        let subject = match names.as_slice() {
            [only] => format!("{only} is"),
            [first, second] => format!("{first} and {second} are"),
            _ => format!("{} brokers are", names.len()),
        };
        sentences.push(format!("{subject} missing, and the other brokers lead {led} partitions."));
    }
    let at = analysis.snapshot.at.short();
    let dated: Vec<String> = sentences.iter().map(|text| format!("At {at} UTC: {text}")).collect();
    sentences.extend(dated);
    sentences.push(format!(
        "{led} partitions have a leader; balanced would be {:.0} on each of {} brokers.",
        totals.restored_share(),
        brokers.len()
    ));
    sentences.extend(totals.heaviest_group().map(|(name, led, ratio)| {
        format!("{name} leads {led} partitions, {ratio} of an even share.")
    }));
    sentences.dedup();
    sentences
}
