//! Proofs that are charts of series.

use super::ProofContext;
use super::analyses::prove_with_view;
use super::axis_rows::load_axis_rows;
use crate::exports::charts::{load_figure, prove_effect};
use analysis::framework::proofs::add_detail;
use charts::inline::FigureOptions;
use core_services::renderer::{add_title_and_caption, to_standalone_svg};
use evidence::display::format_duration;
use evidence::query::QuerySpec;
use evidence::query::promql::{measure_lookback, parse};
use evidence::time::Micros;
use ledger::claim::{CitedEvidence, Claim, Presentation};
use ledger::id::{ActionId, EvidenceId};
use ledger::model::state::{Evidence, State};
use ledger::rules::evidence_title::find_typed_title;
use service_types::error::ApiError;
use views::proof::{Proof, ProofContent, ProofRequest, Proofs};

/// `Missing` unless the evidence has several values to draw.
pub(super) async fn prove_with_chart(
    context: ProofContext<'_>,
    claim: &Claim,
    cited: &CitedEvidence,
) -> Result<Proof, ApiError> {
    let state = context.stored.state;
    let record = state.evidence.get(&cited.id).ok_or(ApiError::Missing)?;
    let view = claim.find_view_of(cited.id);
    let title = match view.filter(|view| !view.title.is_empty()) {
        Some(view) => view.title.clone(),
        None => context.service.charts.title_proof(state, record, context.options),
    };
    let mut options = FigureOptions::for_claim(state, &claim.text);
    options.view = view.cloned();
    options.measure = name_axis(context, record, &title);
    options.at = claim.at;
    let figure = load_figure(context.stored, cited.id, present(context, cited.id, options)).await?;
    Ok(figure.into_proof(cited.id, title))
}

/// The input of an analysis is shown as that analysis shows it.
pub(super) async fn draw_key_chart(context: ProofContext<'_>, id: EvidenceId) -> Option<Proof> {
    let state = context.stored.state;
    let record = state.evidence.get(&id)?;
    let spec = record.run().map(|run| &run.query.ask);
    let mut options = FigureOptions::for_key_chart(state);
    let title = context.service.charts.title_proof(state, record, context.options);
    options.measure = name_axis(context, record, &title);
    if let Some(alert) = state.alert().filter(|_| state.list_alert_charts().contains(&id)) {
        // The chart of a level has it in its title, and no alert's threshold.
        let threshold = alert.threshold.filter(|_| alert.level.is_none());
        options.threshold = threshold.and_then(|threshold| threshold.parse().ok());
    } else {
        let cited = CitedEvidence::new(id, Vec::new());
        let claim =
            Claim { presentation: context.presentation.cloned().map(Box::new), ..Claim::default() };
        if let Some(proof) = Box::pin(prove_with_view(context, &claim, &cited)).await {
            return Some(proof);
        }
    }
    let mut options = present(context, id, options);
    options.rows = Box::pin(load_axis_rows(context)).await;
    let mut proof = load_figure(context.stored, id, options).await.ok()?.into_proof(id, title);
    if let Some(lookback) = spec.and_then(describe_lookback) {
        let separator = if proof.detail.is_empty() { "" } else { ". " };
        proof.detail = format!("{lookback}{separator}{}", proof.detail);
    }
    Some(proof)
}

/// A claim keeps only its citation if its chart would show the key chart's only series again,
/// unless a person chose that chart for it.
pub(super) fn remove_repeated_key_chart(state: &State, proofs: &mut Proofs) {
    let key_chart = proofs.iter().find(|(request, _)| matches!(request, ProofRequest::KeyChart(_)));
    let Some(id) = key_chart.map(|(_, proof)| proof.evidence) else { return };
    let summary = state.evidence.get(&id).and_then(|record| record.summary());
    if summary.is_some_and(|summary| summary.series == 1) {
        proofs.retain(|request, proof| {
            let is_chart =
                matches!(proof.content, ProofContent::Chart(_)) && proof.further.is_empty();
            !(matches!(request, ProofRequest::Claim(Claim { view: None, .. }))
                && proof.evidence == id
                && is_chart)
        });
    }
}

/// Explains why a line goes on after the fix.
fn describe_lookback(spec: &QuerySpec) -> Option<String> {
    let QuerySpec::PromqlRange { text, .. } = spec else { return None };
    let mut words = text.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
    // These modifiers move the range away from its point.
    if text.contains('@') || words.any(|word| word.eq_ignore_ascii_case("offset")) {
        return None;
    }
    let length = match i64::try_from(measure_lookback(&parse(text).ok()?).as_secs()).ok()? {
        0 => return None,
        60 => "minute".to_owned(),
        secs if secs % 60 == 0 => format_duration(Micros::from_secs(secs).0),
        secs => format!("{secs} s"),
    };
    Some(format!("Each point covers the {length} before it"))
}

pub(super) async fn draw_effect(context: ProofContext<'_>, id: ActionId) -> Option<Proof> {
    let state = context.stored.state;
    let (.., after) = state.actions.get(&id)?.measured.as_ref()?;
    // An effect has the mark of its own action, and the key times only if an author chose them.
    let options = match context.presentation.and_then(Presentation::find_chosen_marks) {
        Some(_) => FigureOptions::for_claim(state, ""),
        None => FigureOptions::default(),
    };
    let options = present(context, after.evidence, options);
    let mut proof = prove_effect(context.stored, id, &options).await.ok()?;
    let record = state.evidence.get(&proof.evidence)?;
    proof.title = context.service.charts.title_proof(state, record, context.options);
    let measure = name_axis(context, record, &proof.title);
    if !measure.is_empty() {
        add_detail(&mut proof, &measure);
    }
    if context.options.is_for_report
        && let Some(lookback) = record.run().and_then(|run| describe_lookback(&run.query.ask))
    {
        add_detail(&mut proof, &lookback);
    }
    Some(proof)
}

fn present(context: ProofContext<'_>, id: EvidenceId, mut options: FigureOptions) -> FigureOptions {
    if let Some(presentation) = context.presentation {
        options.present(context.stored.state, id, presentation);
    }
    options
}

/// Whoever names a chart does so to spare the reader its query, so only the catalog adds to that name.
fn name_axis(context: ProofContext<'_>, record: &Evidence, title: &str) -> String {
    let ProofContext { service, stored, options, presentation } = context;
    let figure = presentation.and_then(|presentation| presentation.figure.as_ref());
    let caption =
        figure.map(|figure| figure.caption.as_str()).filter(|caption| !caption.is_empty());
    let is_named = caption.or_else(|| find_typed_title(stored.state, record.id)).is_some()
        || title != service.charts.title_proof(stored.state, record, options);
    if presentation.is_some() && is_named {
        return service.charts.name_axis_in_words(record, caption.unwrap_or(title));
    }
    service.charts.name_axis(stored.state, record, title, options)
}

/// Makes a chart's file stand alone, or drops it if none is needed.
pub(super) fn finish_chart(context: ProofContext<'_>, mut proof: Proof) -> Proof {
    let description = proof.describe();
    if let ProofContent::Chart(chart) = &mut proof.content {
        chart.svg = if context.options.needs_svg {
            let file =
                add_title_and_caption(&chart.svg, &proof.title, &description, "Times are UTC.");
            to_standalone_svg(&file)
        } else {
            String::new()
        };
    }
    proof
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shifted_range_is_not_said_to_end_at_its_point() {
        let describe = |text: &str| describe_lookback(&QuerySpec::promql_range(text, 15));
        let plain = describe("rate(current_offset[1m])");
        assert_eq!(plain.as_deref(), Some("Each point covers the minute before it"));
        assert_eq!(describe("rate(errors[1m] offset 1d)"), None);
    }
}
