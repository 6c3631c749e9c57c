//! `histogram_quantile`, over the buckets of classic histograms.

use promql_parser::label::BUCKET_LABEL;

use super::labels::{Derived, keep};
use super::node::{Element, Groups, Node, Vector, require_distinct};
use super::statistics::answer_invalid_share;
use crate::store::read_label;

#[derive(Clone, Copy)]
struct Bucket {
    upper_bound: f64,
    /// Includes the counts of all lower buckets.
    count: f64,
}

pub(crate) fn plan_quantile(mut share: Node<f64>, mut input: Node<Vector>) -> Node<Vector> {
    let mut histograms = Derived::default();
    Node::new(move |context, at_ms| {
        let (share, vector) = (share.evaluate(context, at_ms)?, input.evaluate(context, at_ms)?);
        let sets = &mut context.labels;
        let buckets = vector.into_iter().filter_map(|Element { labels, value: count }| {
            let upper_bound = read_label(sets.get(labels), BUCKET_LABEL).parse().ok()?;
            let histogram =
                histograms.find(labels, sets, |labels| keep(labels, |name| name != BUCKET_LABEL));
            Some(histogram.map(|histogram| (histogram, Bucket { upper_bound, count })))
        });
        let mut results = Groups::new(buckets)?.reduce(|buckets| {
            answer_invalid_share(share)
                .or_else(|| interpolate(share, &tidy(buckets.to_vec())))
                .unwrap_or(f64::NAN)
        });
        for Element { labels, .. } in &mut results {
            *labels = sets.drop_name(*labels)?;
        }
        require_distinct(results)
    })
}

/// Sorts the buckets, merges those with the same bound, and raises any count that is below an earlier one.
fn tidy(mut buckets: Vec<Bucket>) -> Vec<Bucket> {
    buckets.sort_by(|one, other| one.upper_bound.total_cmp(&other.upper_bound));
    buckets.dedup_by(|later, earlier| {
        let is_same = later.upper_bound == earlier.upper_bound;
        if is_same {
            earlier.count += later.count;
        }
        is_same
    });
    let mut highest = buckets.first().map_or(0.0, |lowest| lowest.count);
    for bucket in &mut buckets {
        if bucket.count > highest {
            highest = bucket.count;
        } else if bucket.count < highest {
            bucket.count = highest;
        }
    }
    buckets
}

/// Assumes that the observations are spread evenly within each bucket.
fn interpolate(share: f64, buckets: &[Bucket]) -> Option<f64> {
    let (all, finite) = buckets.split_last()?;
    if all.upper_bound != f64::INFINITY || all.count == 0.0 {
        return None;
    }
    let rank = share * all.count;
    let Some(position) = finite.iter().position(|bucket| bucket.count >= rank) else {
        return finite.last().map(|highest| highest.upper_bound);
    };
    let bucket = finite.get(position)?;
    let below = match position.checked_sub(1) {
        Some(previous) => *finite.get(previous)?,
        None if bucket.upper_bound <= 0.0 => return Some(bucket.upper_bound),
        None => Bucket { upper_bound: 0.0, count: 0.0 },
    };
    let within = (rank - below.count) / (bucket.count - below.count);
    Some(below.upper_bound + (bucket.upper_bound - below.upper_bound) * within)
}
