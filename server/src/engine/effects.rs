//! The effect of an action: its metric as it was chosen, and what both windows hold.

use super::charts::read;
use super::picks::read_measurement;
use super::runs::source_of;
use super::{Engine, failed};
use app::api::error::ApiError;
use app::api::records::EffectForm;
use evidence::query::{Ask, SourceKind};
use evidence::reading::{Data, Series};
use evidence::reduce::{self, Spread, is_one, spread, spread_without_range};
use evidence::time::Window;
use ledger::event::{Effect, Measured};
use ledger::id::{EvidenceId, LedgerId};
use ledger::record::MAX_BODY_BYTES;
use ledger::refusal::{Refusal, RefusalKind};
use ledger::rules::moved;
use ledger::state::{Evidence, State};
use std::collections::BTreeMap;

/// The seconds between the points of both windows: the metric is read as it was chosen, so it has to be fixed with it.
const STEP_SECS: u32 = 30;
/// The shortest window: with this step a shorter one has too few points to tell a move from noise, and nobody picks another afterwards.
const SHORTEST_SECS: u32 = 240;
/// Of more series than this, what was read beside an action has no ranges: a page waits for a dozen such readings, and names a few series of each.
const RANGED: usize = 20;
/// What the numbers of both windows may take as JSON: one event holds them, with little else.
const MOST_BYTES: usize = MAX_BODY_BYTES - 1_024;

impl Engine {
    /// Reads what an action is to change.
    pub(super) fn effect_of(&self, state: &State, form: &EffectForm) -> Result<Effect, ApiError> {
        let source = source_of(state, &form.stream)?;
        if self.card(&source)?.kind != SourceKind::Prometheus {
            let why = format!("{source} takes no PromQL");
            return Err(invalid("reading the metric of the action", why, "Pick the stream of a Prometheus."));
        }
        Ok(Effect {
            stream: form.stream.clone(),
            source,
            ask: Ask::PromqlRange { text: form.metric.trim().to_owned(), step_secs: STEP_SECS, piece_secs: None },
            direction: form.direction,
            before_secs: window_secs(&form.before_mins)?,
            settle_secs: secs_of(&form.settle_mins, 0)?,
            after_secs: window_secs(&form.after_mins)?,
        })
    }

    /// What two answers hold of numbers, to be compared. One without any is measured as that.
    pub(super) async fn measured(
        &self,
        ledger: &LedgerId,
        state: &State,
        (before, after): (EvidenceId, EvidenceId),
    ) -> Result<(Measured, Measured), ApiError> {
        let (first, second) = (self.numbers(ledger, state, before).await?, self.numbers(ledger, state, after).await?);
        let measured = tokio::task::spawn_blocking(move || compared((before, &first), (after, &second))).await.map_err(failed)?;
        check_fits(&measured)?;
        Ok(measured)
    }

    /// The series of an answer; none where it has no body.
    async fn numbers(&self, ledger: &LedgerId, state: &State, evidence: EvidenceId) -> Result<Vec<Series>, ApiError> {
        match read(self.bodies.as_ref(), ledger, state, evidence, held).await {
            Err(ApiError::Missing) if state.evidence.contains_key(&evidence) => Ok(Vec::new()),
            series => series,
        }
    }

    /// How an answer moved from one window to another, in words.
    pub(super) async fn moved(
        &self,
        ledger: &LedgerId,
        state: &State,
        evidence: EvidenceId,
        (before, after): (Window, Window),
    ) -> Result<String, ApiError> {
        let series = read(self.bodies.as_ref(), ledger, state, evidence, held).await?;
        let compare = move || {
            let measure = if series.len() <= RANGED { spread } else { spread_without_range };
            let (before, after) = compared_by(measure, (evidence, &within(&series, before)), (evidence, &within(&series, after)));
            moved(&before, &after)
        };
        tokio::task::spawn_blocking(compare).await.map_err(failed)
    }
}

fn held(record: &Evidence, bytes: &[u8]) -> Option<Vec<Series>> {
    Some(series_of(read_measurement(record, bytes)?.1.data))
}

/// The series that an answer holds.
pub fn series_of(data: Data) -> Vec<Series> {
    if let Data::Series { series } = data { series } else { Vec::new() }
}

/// The part of some series that lies in a window.
pub(super) fn within(series: &[Series], window: Window) -> Vec<Series> {
    let part = |one: &Series| Series { points: reduce::within(&one.points, window).to_vec(), labels: one.labels.clone(), ..*one };
    series.iter().map(part).collect()
}

/// The names by which the series of two windows are compared. They leave out the labels that all have in common, which tell nothing and take
/// most of the room.
pub(super) fn naming(before: &[Series], after: &[Series]) -> impl Fn(&Series) -> String + use<> {
    let all = || before.iter().chain(after);
    let is_common = |label: &(String, String)| all().all(|one| one.labels.contains(label));
    let common: Vec<_> = all().next().into_iter().flat_map(|first| &first.labels).filter(|label| is_common(label)).cloned().collect();
    move |one: &Series| {
        let telling = one.labels.iter().filter(|label| !common.contains(label)).cloned();
        Series::new(telling.collect(), Vec::new(), 0).name()
    }
}

/// The records of a metric in two windows. Of several series each is kept by itself too: only so is it compared with itself.
pub fn compared(before: (EvidenceId, &[Series]), after: (EvidenceId, &[Series])) -> (Measured, Measured) {
    compared_by(spread, before, after)
}

fn compared_by(
    measure: fn(&[Series]) -> Option<Spread>,
    before: (EvidenceId, &[Series]),
    after: (EvidenceId, &[Series]),
) -> (Measured, Measured) {
    let is_one = is_one(before.1, after.1);
    let name_of = naming(before.1, after.1);
    let record = |(evidence, series): (EvidenceId, &[Series])| {
        let each = series.iter().filter(|_| !is_one).map(|one| (name_of(one), of_spread(evidence, measure(std::slice::from_ref(one)))));
        Measured { series: each.collect(), ..of_spread(evidence, measure(series)) }
    };
    (record(before), record(after))
}

fn check_fits(measured: &(Measured, Measured)) -> Result<(), ApiError> {
    if serde_json::to_vec(measured).map_err(failed)?.len() <= MOST_BYTES {
        return Ok(());
    }
    let most = measured.0.series.len().max(measured.1.series.len());
    let why = format!("it has {most} series, more than can be recorded one by one");
    let todo = "Record what it did as a finding that cites both runs. Next time aggregate the metric, for example with max by (pod) (...).";
    Err(invalid("comparing the metric", why, todo))
}

/// The record of a spread; of none an empty one.
fn of_spread(evidence: EvidenceId, spread: Option<Spread>) -> Measured {
    let number = |pick: fn(Spread) -> f64| spread.map_or_else(String::new, |spread| pick(spread).to_string());
    Measured {
        evidence,
        points: spread.map_or(0, |spread| spread.points),
        low: number(|spread| spread.low),
        median: number(|spread| spread.median),
        high: number(|spread| spread.high),
        median_range: spread.and_then(|spread| spread.median_range).map(|(low, high)| [low, high].map(|value| value.to_string())),
        series: BTreeMap::new(),
    }
}

fn secs_of(minutes: &str, usual: u32) -> Result<u32, ApiError> {
    if minutes.trim().is_empty() {
        return Ok(usual * 60);
    }
    let read = minutes.trim().parse::<u32>().ok().and_then(|minutes| minutes.checked_mul(60));
    read.ok_or_else(|| {
        invalid("reading the windows of the action", format!("\"{minutes}\" is no number of minutes"), "Give whole minutes, such as 10.")
    })
}

/// The length of a window that is compared.
fn window_secs(minutes: &str) -> Result<u32, ApiError> {
    let secs = secs_of(minutes, 10)?;
    if secs >= SHORTEST_SECS {
        return Ok(secs);
    }
    let why = format!("{} minutes hold too few points to tell a move from noise", secs / 60);
    Err(invalid("reading the windows of the action", why, "Give at least 4 minutes before and after it."))
}

fn invalid(what: &str, why: String, todo: &str) -> ApiError {
    ApiError::Refused { refusal: Refusal::new(RefusalKind::Invalid, what, why, todo) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::number::Number;
    use evidence::reading::Point;
    use evidence::reduce::LEAST_POINTS;
    use evidence::time::Micros;

    /// So many pods of one metric over ten minutes, labelled as a cluster in Kubernetes labels them.
    fn pods(count: usize) -> Vec<Series> {
        let labels = |pod: usize| {
            let usual =
                ["container", "endpoint", "instance_type", "job", "namespace", "prometheus", "region", "service", "strimzi_io_cluster"];
            let usual = usual.map(|name| (name.to_owned(), "a-value-that-all-of-them-have-in-common".to_owned()));
            [("__name__".to_owned(), "up".to_owned()), ("pod".to_owned(), format!("kafka-{pod}"))].into_iter().chain(usual).collect()
        };
        let value = |at: i64| Number::parse(&format!("0.{}", 123_456_789 + at)).unwrap();
        let points = || (0..20).map(|at| Point { at: Micros::from_secs(30 * at), value: value(at) }).collect();
        (0..count).map(|pod| Series::new(labels(pod), points(), 0)).collect()
    }

    fn of(before: &[Series], after: &[Series]) -> (Measured, Measured) {
        compared((EvidenceId(1), before), (EvidenceId(2), after))
    }

    #[test]
    fn one_series_is_not_compared_with_another() {
        let all = pods(2);
        assert!(of(&all[..1], &all[..1]).0.series.is_empty(), "it needs no name");
        let (before, after) = of(&all[..1], &all[1..]);
        assert_eq!(
            moved(&before, &after),
            r#"no series has a number in both windows; no number after: `{pod="kafka-0"}`; no number before: `{pod="kafka-1"}`"#
        );
    }

    #[test]
    fn series_are_named_by_what_tells_them_apart_in_either_window() {
        let all = pods(2);
        let (before, after) = of(&all, &all[1..]);
        assert_eq!(before.series.into_keys().collect::<Vec<_>>(), [r#"{pod="kafka-0"}"#, r#"{pod="kafka-1"}"#]);
        assert_eq!(after.series.into_keys().collect::<Vec<_>>(), [r#"{pod="kafka-1"}"#]);
    }

    #[test]
    fn a_window_too_short_to_tell_noise_is_refused_before_the_action() {
        assert!(usize::try_from(SHORTEST_SECS / STEP_SECS + 1).unwrap() >= LEAST_POINTS);
        assert_eq!(window_secs("4"), Ok(240));
        assert!(window_secs("3").unwrap_err().to_string().contains("too few points"));
    }

    #[test]
    fn sixty_pods_are_compared_whatever_labels_they_share() {
        let all = pods(60);
        assert_eq!(check_fits(&of(&all, &all)), Ok(()));
    }

    #[test]
    fn more_series_than_one_event_holds_are_refused_with_how_to_have_fewer() {
        let all = pods(400);
        let refused = check_fits(&of(&all, &all)).unwrap_err();
        assert!(refused.to_string().contains("400 series") && refused.todo().contains("max by (pod)"), "{refused}");
    }
}
