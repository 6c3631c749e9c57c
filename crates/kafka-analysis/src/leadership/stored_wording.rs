//! Sentences about a reading that stored findings may quote, whose numbers must still trace.

use super::analysis::ClusterAnalysis;
use super::views::load_view;
use analysis::framework::registry::Context;
use kafka::{Broker, Condition};
use service_types::analyses::Draft;
use service_types::records::{LeadershipPage, LeadershipParams, NOTHING};

/// Only the check of numbers reads these drafts.
pub(super) async fn list_drafts(context: &dyn Context, page: &LeadershipPage) -> Vec<Draft> {
    if page.sheets.is_empty() {
        return Vec::new();
    }
    let params = LeadershipParams { over: NOTHING.to_owned(), ..page.ask.clone() };
    let Ok(view) = load_view(context, context.evidence().state().seq, params).await else {
        return Vec::new();
    };
    let sentences = list_sentences(&view.analysis);
    sentences.iter().map(|text| Draft::new(text, view.analysis.snapshot.id, None)).collect()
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
        totals.even_share(),
        brokers.len()
    ));
    sentences.extend(totals.heaviest_group().map(|(name, led, ratio)| {
        format!("{name} leads {led} partitions, {ratio} of an even share.")
    }));
    sentences.dedup();
    sentences
}
