//! Measures the effect of an action by comparing a metric before and after it.

use super::Results;
use crate::failed;
use crate::parsing::{compute, hold_memory, parse_evidence, parse_measurement};
use crate::requests::refusal::refuse;
use evidence::reading::reduce::{Spread, is_single_series, spread};
use evidence::reading::{Data, Series};
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::event::Measurement;
use ledger::model::state::{Evidence, State};
use ledger_format::MAX_BODY_BYTES;
use service_types::error::ApiError;
use std::collections::BTreeMap;

/// The JSON of both measurements must fit in one event.
const MAX_MEASUREMENT_BYTES: usize = MAX_BODY_BYTES - 1_024;

impl Results {
    /// Computes the statistics of two results. An empty result is measured as zero points.
    pub async fn measure_windows(
        &self,
        ledger: &LedgerId,
        state: &State,
        (before, after): (EvidenceId, EvidenceId),
    ) -> Result<(Measurement, Measurement), ApiError> {
        let measured = hold_memory(async {
            let first = self.load_series(ledger, state, before).await?;
            let second = self.load_series(ledger, state, after).await?;
            compute(ledger, move || compare_windows((before, &first), (after, &second))).await
        })
        .await?;
        check_fits(&measured)?;
        Ok(measured)
    }

    /// Returns no series if the evidence has no body.
    async fn load_series(
        &self,
        ledger: &LedgerId,
        state: &State,
        evidence: EvidenceId,
    ) -> Result<Vec<Series>, ApiError> {
        match parse_evidence(self.bodies.as_ref(), ledger, state, evidence, parse_series).await {
            Err(ApiError::Missing) if state.evidence.contains_key(&evidence) => Ok(Vec::new()),
            series => series,
        }
    }
}

pub fn parse_series(record: &Evidence, bytes: &[u8]) -> Option<Vec<Series>> {
    Some(series_of(parse_measurement(record, bytes)?.1.data))
}

/// Returns no series for other kinds of data.
pub fn series_of(data: Data) -> Vec<Series> {
    if let Data::Series { series } = data { series } else { Vec::new() }
}

/// Returns a function that names a series, omitting the labels shared by all series of both
/// windows.
pub fn series_namer(before: &[Series], after: &[Series]) -> impl Fn(&Series) -> String + use<> {
    let all = || before.iter().chain(after);
    let is_common = |label: &(String, String)| all().all(|one| one.labels.contains(label));
    let common: Vec<_> = all()
        .next()
        .into_iter()
        .flat_map(|first| &first.labels)
        .filter(|label| is_common(label))
        .cloned()
        .collect();
    move |one: &Series| {
        let distinguishing = one.labels.iter().filter(|label| !common.contains(label)).cloned();
        Series::new(distinguishing.collect(), Vec::new(), 0).name()
    }
}

/// Measures a metric in two windows. Multiple series are also measured individually, so that each
/// is compared with itself.
pub fn compare_windows(
    before: (EvidenceId, &[Series]),
    after: (EvidenceId, &[Series]),
) -> (Measurement, Measurement) {
    compare_with(spread, before, after)
}

pub fn compare_with(
    measure: fn(&[Series]) -> Option<Spread>,
    before: (EvidenceId, &[Series]),
    after: (EvidenceId, &[Series]),
) -> (Measurement, Measurement) {
    let is_single_series = is_single_series(before.1, after.1);
    let name_of = series_namer(before.1, after.1);
    let record = |(evidence, series): (EvidenceId, &[Series])| {
        let each = series.iter().filter(|_| !is_single_series).map(|one| {
            (name_of(one), to_measurement(evidence, measure(std::slice::from_ref(one))))
        });
        Measurement { series: each.collect(), ..to_measurement(evidence, measure(series)) }
    };
    (record(before), record(after))
}

pub fn check_fits(measured: &(Measurement, Measurement)) -> Result<(), ApiError> {
    if serde_json::to_vec(measured).map_err(failed)?.len() <= MAX_MEASUREMENT_BYTES {
        return Ok(());
    }
    let count = measured.0.series.len().max(measured.1.series.len());
    let why = format!("it has {count} series, more than can be recorded one by one");
    let hint = "Record the effect as a finding that cites both runs. Next time aggregate the metric, for example with max by (pod) (...).";
    Err(refuse("comparing the metric", why, hint))
}

fn to_measurement(evidence: EvidenceId, spread: Option<Spread>) -> Measurement {
    let number = |pick: fn(Spread) -> f64| {
        spread.map_or_else(String::new, |spread| pick(spread).to_string())
    };
    Measurement {
        evidence,
        points: spread.map_or(0, |spread| spread.points),
        low: number(|spread| spread.low),
        median: number(|spread| spread.median),
        high: number(|spread| spread.high),
        median_range: spread
            .and_then(|spread| spread.median_range)
            .map(|(low, high)| [low, high].map(|value| value.to_string())),
        series: BTreeMap::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::reading::Point;
    use evidence::time::Micros;
    use evidence::values::number::Number;
    use ledger::rules::describe_change;

    /// Ten minutes of one metric for `count` pods, with typical Kubernetes labels.
    fn pods(count: usize) -> Vec<Series> {
        let labels = |pod: usize| {
            let default = [
                "container",
                "endpoint",
                "instance_type",
                "job",
                "namespace",
                "prometheus",
                "region",
                "service",
                "strimzi_io_cluster",
            ];
            let default = default.map(|name| {
                (name.to_owned(), "a-value-that-all-of-them-have-in-common".to_owned())
            });
            [("__name__".to_owned(), "up".to_owned()), ("pod".to_owned(), format!("web-{pod}"))]
                .into_iter()
                .chain(default)
                .collect()
        };
        let value = |at: i64| Number::parse(&format!("0.{}", 123_456_789 + at)).unwrap();
        let points = || {
            (0..20).map(|at| Point { at: Micros::from_secs(30 * at), value: value(at) }).collect()
        };
        (0..count).map(|pod| Series::new(labels(pod), points(), 0)).collect()
    }

    fn compare(before: &[Series], after: &[Series]) -> (Measurement, Measurement) {
        compare_windows((EvidenceId(1), before), (EvidenceId(2), after))
    }

    #[test]
    fn one_series_is_not_compared_with_another() {
        let all = pods(2);
        assert!(compare(&all[..1], &all[..1]).0.series.is_empty(), "it needs no name");
        let (before, after) = compare(&all[..1], &all[1..]);
        assert_eq!(
            describe_change(&before, &after),
            r#"no series has data in both windows; no data after: `{pod="web-0"}`; no data before: `{pod="web-1"}`"#
        );
    }

    #[test]
    fn series_are_named_by_their_distinguishing_labels() {
        let all = pods(2);
        let (before, after) = compare(&all, &all[1..]);
        assert_eq!(
            before.series.into_keys().collect::<Vec<_>>(),
            [r#"{pod="web-0"}"#, r#"{pod="web-1"}"#]
        );
        assert_eq!(after.series.into_keys().collect::<Vec<_>>(), [r#"{pod="web-1"}"#]);
    }

    #[test]
    fn sixty_pods_are_compared_whatever_labels_they_share() {
        let all = pods(60);
        assert_eq!(check_fits(&compare(&all, &all)), Ok(()));
    }

    #[test]
    fn too_many_series_are_refused_with_a_hint_to_aggregate() {
        let all = pods(400);
        let refused = check_fits(&compare(&all, &all)).unwrap_err();
        assert!(
            refused.to_string().contains("400 series") && refused.hint().contains("max by (pod)"),
            "{refused}"
        );
    }
}
