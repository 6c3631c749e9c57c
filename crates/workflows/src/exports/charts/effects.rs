//! Draws the measured effect of an action as a static figure.
//!
//! Of several series, it shows the one whose median moved most in the direction of the verdict, and
//! for a mixed verdict one of each direction.

use super::{SeriesResult, parse_series_result};
use analysis::framework::selection::within;
use charts::inline::{EffectFigure, EffectRow, FigureOptions, Tone, name_unit};
use charts::{distinguishing_names, list_display_names};
use core_services::parsing::{StoredEvidence, parse_evidence};
use core_services::results::effects::series_namer;
use evidence::query::promql::{infer_share_unit, split_by_metric};
use evidence::query::zero_fill::strip_zero_fill;
use evidence::reading::Series;
use evidence::secrets::mask_labels;
use ledger::id::{ActionId, EvidenceId, LedgerId};
use ledger::model::event::Measurement;
use ledger::model::state::{Action, State};
use ledger::rules::action_status::{ActionStatus, judge_action};
use ledger::rules::assessment::Assessment;
use ledger::rules::evidence_title::title_evidence;
use ledger::rules::{SeriesChange, are_fixes_drafted, compare_series, list_fixes};
use report::model::{TagTone, tones};
use service_types::error::ApiError;
use std::collections::BTreeMap;
use store::blobs::BlobStore;
use views::proof::{Proof, ProofContent};

/// `Missing` unless the action was measured.
pub(crate) async fn prove_effect(
    stored: StoredEvidence<'_>,
    id: ActionId,
    options: &FigureOptions,
) -> Result<Proof, ApiError> {
    let StoredEvidence { blobs, ledger, state } = stored;
    let action = state.actions.get(&id).ok_or(ApiError::Missing)?;
    let (Some(done), Some((_, effect)), Some((_, before, after))) =
        (&action.done, &action.expects, &action.measured)
    else {
        return Err(ApiError::Missing);
    };
    let record = state.evidence.get(&after.evidence).ok_or(ApiError::Missing)?;
    let [first, second] = load_sides(blobs, ledger, state, action).await?;
    let assessment = state.find_assessment(action);

    let name_of = series_namer(&first.series, &second.series);
    let earlier_count = first.series.len();
    let mut all = first.series;
    all.extend(second.series);
    let masked = copy_masked_labels(&all);
    let names = distinguishing_names(&masked);
    let query = strip_zero_fill(effect.ask.text());
    let metrics = split_by_metric(query, &all);
    let set_unit = find_unit(state, after.evidence, assessment.as_ref())
        .or_else(|| infer_share_unit(query, &all));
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
    let mut figure = EffectFigure::new([first.window, second.window], done.at, &verdict, tone);
    figure.is_fix = !are_fixes_drafted(state) && list_fixes(state).iter().any(|fix| fix.id == id);
    figure.step_secs = first.step_secs;
    figure.caveat = &caveat;
    figure.rows = match &assessment {
        Some(assessment) => {
            let levels = [assessment.before, assessment.after];
            figure.means = Some(levels.map(|level| level.map(|level| level.window)));
            let row = build_row("").map(|mut row| {
                row.medians = levels.map(|level| level.map(|level| level.value));
                row
            });
            row.into_iter().collect::<Vec<_>>()
        }
        None => choose_series(before, after).into_iter().filter_map(build_row).collect(),
    };
    let series = figure.rows.iter().map(|row| row.name.clone()).collect();
    figure.rows.retain(|row| !options.hides(&row.name));
    let display_names: BTreeMap<&String, String> =
        names.iter().zip(list_display_names(&masked)).collect();
    for row in &mut figure.rows {
        if let Some(name) = display_names.get(&row.name) {
            row.name.clone_from(name);
        }
    }
    let only_after = after.series.keys().filter(|key| !before.series.contains_key(*key));
    let detail = match (before.series.len() + only_after.count()).saturating_sub(figure.rows.len())
    {
        _ if assessment.is_some() => String::new(),
        0 => String::new(),
        omitted => format!("{omitted} other series not shown"),
    };
    let content = ProofContent::Chart(figure.to_chart(options).ok_or(ApiError::Missing)?);
    let mut proof = Proof::new(after.evidence, title_evidence(state, record), detail, content);
    proof.series = series;
    Ok(proof)
}

/// The unit that somebody set for the result, or else the one in which the verdict gives its figures.
pub(super) fn find_unit<'a>(
    state: &'a State,
    result: EvidenceId,
    assessment: Option<&'a Assessment>,
) -> Option<&'a str> {
    let judged = assessment.map(|found| found.unit.as_str()).filter(|unit| !unit.is_empty());
    state.find_unit(result).or(judged)
}

/// Masks copies, because a measurement identifies its series by their real labels.
fn copy_masked_labels(series: &[Series]) -> Vec<Series> {
    let copy_labels = |one: &Series| Series::new(one.labels.clone(), Vec::new(), 0);
    let mut copies: Vec<Series> = series.iter().map(copy_labels).collect();
    copies.iter_mut().for_each(mask_labels);
    copies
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

fn judge(state: &State, action: &Action) -> (String, Tone) {
    let verdict = judge_action(state, action);
    let tone = match tones::of_action(verdict.choose_shown_status()) {
        TagTone::Good => Tone::Success,
        TagTone::Bad => Tone::Danger,
        TagTone::Doubtful => Tone::Warning,
        _ => Tone::Neutral,
    };
    // The detailed name of this status blames a lack of data, but the windows may be outdated instead.
    let is_vague = verdict.status == ActionStatus::Inconclusive && verdict.assessment.is_none();
    if is_vague && state.predates_editor() {
        return ("Inconclusive".to_owned(), tone);
    }
    (verdict.name_with_reason(), tone)
}

/// The metric of a measured action in the window before it, and in the window after it.
pub(super) async fn load_sides(
    blobs: &dyn BlobStore,
    ledger: &LedgerId,
    state: &State,
    action: &Action,
) -> Result<[SeriesResult; 2], ApiError> {
    let (_, before, after) = action.measured.as_ref().ok_or(ApiError::Missing)?;
    let load = |id| parse_evidence(blobs, ledger, state, id, parse_series_result);
    let mut sides = [load(before.evidence).await?, load(after.evidence).await?];
    // An assessment has one result for both windows.
    if let Some(found) = state.find_assessment(action) {
        for (side, window) in sides.iter_mut().zip([found.window_before, found.window_after]) {
            (side.series, side.window) = (within(&side.series, window), window);
        }
    }
    Ok(sides)
}

fn list_caveats(state: &State, action: &Action) -> Vec<String> {
    let verdict = judge_action(state, action);
    let caveat = verdict.caveat.map(|caveat| caveat.label().to_owned());
    let remarks = state.find_assessment(action).map(|found| found.list_limits());
    caveat
        .into_iter()
        .chain(remarks.into_iter().flatten())
        .chain(verdict.list_objections())
        .collect()
}
