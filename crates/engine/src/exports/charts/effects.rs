//! Draws the measured effect of an action as a static figure.
//!
//! Of several series, it shows the one whose median moved most in the direction of the verdict, and
//! for a mixed verdict one of each direction.

use super::{parse_evidence, parse_series_result};
use crate::analyses::StoredEvidence;
use crate::commands::effects::series_namer;
use api::error::ApiError;
use charts::distinguishing_names;
use charts::inline::{EffectFigure, EffectRow, Tone, name_unit};
use evidence::promql::{infer_share_unit, split_by_metric};
use evidence::reading::Series;
use ledger::event::Measurement;
use ledger::evidence_title::title_evidence;
use ledger::id::ActionId;
use ledger::proof::{Proof, ProofContent};
use ledger::rules::{SeriesChange, compare_series, find_key_times};
use ledger::state::{Action, State};
use ledger::view::action_list::{ActionStatus, action_status, list_doubts};

/// `Missing` unless the action was measured.
pub(crate) async fn prove_effect(
    stored: StoredEvidence<'_>,
    id: ActionId,
) -> Result<Proof, ApiError> {
    let StoredEvidence { bodies, ledger, state } = stored;
    let action = state.actions.get(&id).ok_or(ApiError::Missing)?;
    let (Some(done), Some((_, effect)), Some((_, before, after))) =
        (&action.done, &action.expects, &action.measured)
    else {
        return Err(ApiError::Missing);
    };
    let record = state.evidence.get(&after.evidence).ok_or(ApiError::Missing)?;
    let first = parse_evidence(bodies, ledger, state, before.evidence, parse_series_result).await?;
    let second = parse_evidence(bodies, ledger, state, after.evidence, parse_series_result).await?;

    let name_of = series_namer(&first.series, &second.series);
    let earlier_count = first.series.len();
    let mut all = first.series;
    all.extend(second.series);
    let names = distinguishing_names(&all);
    let query = effect.ask.text();
    let metrics = split_by_metric(query, &all);
    let set_unit = state.find_unit(after.evidence).or_else(|| infer_share_unit(query, &all));
    let known_unit = if metrics.len() > 1 { "" } else { set_unit.unwrap_or(&first.unit) };
    let build_row = |key: &str| {
        let is_own = |one: &&Series| key.is_empty() || name_of(one) == key;
        let position = all.iter().position(|one| is_own(&one))?;
        let metric = metrics.iter().find(|metric| metric.series.iter().any(is_own))?;
        let (earlier, later) = all.split_at(earlier_count);
        let name = if key.is_empty() { String::new() } else { names.get(position)?.clone() };
        let series = [earlier, later].map(|side| side.iter().filter(is_own).collect());
        let medians = [before, after].map(|side| find_median(side, key));
        Some(EffectRow::new(name, name_unit(metric, known_unit), series, medians))
    };

    let (verdict, tone) = judge(state, action);
    let caveat = list_caveats(state, action).join("; ");
    let mut figure = EffectFigure::new([first.window, second.window], done.at, verdict, tone);
    figure.is_fix = find_key_times(state).fix == Some(done.at);
    figure.step_secs = first.step_secs;
    figure.caveat = &caveat;
    figure.rows = choose_series(before, after).into_iter().filter_map(build_row).collect();
    let only_after = after.series.keys().filter(|key| !before.series.contains_key(*key));
    let detail = match (before.series.len() + only_after.count()).saturating_sub(figure.rows.len())
    {
        0 => String::new(),
        omitted => format!("{omitted} other series not shown"),
    };
    let content = ProofContent::Chart(figure.to_chart().ok_or(ApiError::Missing)?);
    Ok(Proof::new(after.evidence, title_evidence(state, record), detail, content))
}

/// The keys of [`Measurement::series`] to show. An empty one stands for the whole measurement.
fn choose_series<'a>(before: &'a Measurement, after: &'a Measurement) -> Vec<&'a str> {
    let size = |change: &SeriesChange<'_>| {
        let medians = find_median(change.before, "").zip(find_median(change.after, ""));
        medians.map_or(0.0, |(before, after)| (after - before).abs())
    };
    let mut changes = compare_series(before, after);
    changes.sort_by(|one, other| size(other).total_cmp(&size(one)));
    changes.sort_by_key(|change| change.beyond.is_none());
    let Some(largest) = changes.first() else {
        // No series has values in both windows, as when errors stop.
        let level = |key: &&String| find_median(before, key).map_or(0.0, f64::abs);
        let keys = after.series.keys().chain(before.series.keys());
        let highest = keys.max_by(|one, other| level(one).total_cmp(&level(other)));
        return vec![highest.map_or("", String::as_str)];
    };
    let opposite =
        changes.iter().find(|change| change.beyond.is_some() && change.beyond != largest.beyond);
    [largest].into_iter().chain(opposite).map(|change| change.name).collect()
}

fn find_median(measurement: &Measurement, key: &str) -> Option<f64> {
    let own = if key.is_empty() { measurement } else { measurement.series.get(key)? };
    own.median.parse().ok().filter(|median: &f64| median.is_finite())
}

fn judge(state: &State, action: &Action) -> (&'static str, Tone) {
    let (status, _) = action_status(state, action);
    match status {
        ActionStatus::Improved => (status.label(), Tone::Success),
        ActionStatus::Worse => (status.label(), Tone::Danger),
        ActionStatus::Mixed => (status.label(), Tone::Warning),
        // Its label blames a lack of data, but the windows may also be outdated.
        ActionStatus::Inconclusive => ("Inconclusive", Tone::Warning),
        _ => (status.label(), Tone::Neutral),
    }
}

fn list_caveats(state: &State, action: &Action) -> Vec<String> {
    let (_, caveat) = action_status(state, action);
    let caveat = caveat.map(|caveat| caveat.label().to_owned());
    caveat.into_iter().chain(list_doubts(state, action)).collect()
}
