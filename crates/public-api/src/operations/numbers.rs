//! The checked numbers in replies.

use crate::context::{Context, Receipt, non_empty, to_strings};
use ledger::id::{AnyId, EvidenceId};
use numbers::checked_numbers::list_claims_of;
use serde::Serialize;
use service_types::numbers::{CheckedNumber, Claim, NumberStatus, Origin, Reason, TracedNumber};
use services::CalculationService;
use utoipa::ToSchema;

const AMBIGUOUS_HINT: &str = "Ambiguous counts as not traced. To trace a number, name its series \
                              and time, or cite its line or row.";

/// A measurement in a text, checked against the evidence that the text cites.
#[derive(Default, Serialize, ToSchema)]
pub(crate) struct Measurement {
    /// As written.
    text: String,
    /// `found`, `computed` or `not_found`.
    status: &'static str,
    /// For `not_found`: `absent` (wrong if it has `nearest`), `reported` (only an agent typed it),
    /// `ambiguous` or `unsearched`.
    reason: Option<&'static str>,
    /// What an ambiguous or reported number may stand for.
    candidates: Option<Vec<EvidenceValue>>,
    /// Where it was found.
    evidence: Option<String>,
    /// The series, table cell or field.
    series: Option<String>,
    line: Option<u32>,
    time: Option<String>,
    /// As stored.
    value: Option<f64>,
    unit: Option<String>,
    /// How it was computed.
    arithmetic: Option<String>,
    /// The evidence that has the operands.
    inputs: Option<Vec<String>>,
    /// What the cited evidence has instead.
    nearest: Option<EvidenceValue>,
    /// Always empty: only cited evidence is searched.
    elsewhere: Option<Vec<EvidenceValue>>,
    /// Cited evidence that could not be searched completely.
    unsearched: Option<Vec<String>>,
    /// How to confirm an ambiguous number. Only the first has it.
    hint: Option<&'static str>,
}

#[derive(Serialize, ToSchema)]
struct EvidenceValue {
    evidence: String,
    series: Option<String>,
    line: Option<u32>,
    time: Option<String>,
    /// As stored.
    value: f64,
    unit: Option<String>,
    /// In the unit of the text.
    text: String,
    /// Never set: a match may be chance.
    citation: Option<String>,
}

/// Confirms that a text is on disk.
#[derive(Serialize, ToSchema)]
pub(super) struct CheckedReceipt {
    /// The ID of the new item, if one was created.
    id: Option<String>,
    /// Advice that did not block the write.
    warnings: Vec<String>,
    numbers: Option<Vec<Measurement>>,
}

impl CheckedReceipt {
    pub fn new(Receipt { id, mut warnings }: Receipt, numbers: Option<Vec<Measurement>>) -> Self {
        warnings.extend(list_warnings(numbers.as_deref()));
        Self { id, warnings, numbers }
    }
}

/// One line each for the contradicted, the untraced and the reported numbers of a reply.
pub(super) fn list_warnings(numbers: Option<&[Measurement]>) -> Vec<String> {
    let list = |reason: Reason, describe: fn(&Measurement) -> Option<String>| {
        let all = numbers.unwrap_or_default().iter();
        let chosen = all.filter(|number| number.reason == Some(reason.name()));
        chosen.filter_map(describe).collect::<Vec<_>>().join("; ")
    };
    let contradicted = list(Reason::Absent, |number| {
        Some(format!("{} (nearest: {})", number.text, number.nearest.as_ref()?.text))
    });
    let untraced =
        list(Reason::Absent, |number| number.nearest.is_none().then(|| number.text.clone()));
    let reported = list(Reason::Reported, |number| Some(number.text.clone()));
    let mut warnings = Vec::new();
    if !contradicted.is_empty() {
        warnings.push(format!(
            "Differs from the cited evidence: {contradicted}. Correct the text, or cite evidence \
             that has the number."
        ));
    }
    if !untraced.is_empty() {
        warnings.push(format!(
            "Not traced to the cited evidence: {untraced}. It may be right. To trace it, cite \
             evidence or a calculation that has it."
        ));
    }
    if !reported.is_empty() {
        warnings.push(format!(
            "Reported, not verified: {reported}. Only text that an agent typed has the number. \
             Cite a query if one can show it."
        ));
    }
    warnings
}

/// Checks an item as it is now. `None` if items of its kind are not checked.
pub(super) async fn check_item(context: &Context, id: AnyId) -> Option<Vec<Measurement>> {
    let state = context.engine().incidents.state(&context.ledger).await.ok()?;
    let claims = list_claims_of(&state, id);
    if claims.is_empty() { None } else { check(context, &claims).await }
}

/// Checks a text that cites `evidence`, besides the IDs in it.
pub(super) async fn check_text(
    context: &Context,
    text: String,
    evidence: &[EvidenceId],
) -> Option<Vec<Measurement>> {
    let cites = evidence.iter().copied().map(AnyId::from).collect();
    check(context, &[Claim::new(text, cites)]).await
}

/// `None` if the check fails: an error would invite a retry of a write that has succeeded.
pub(super) async fn check(context: &Context, claims: &[Claim]) -> Option<Vec<Measurement>> {
    let checking =
        context.engine().calculations.trace_numbers(context.session(), &context.slug, claims);
    let mut all: Vec<TracedNumber> = Vec::new();
    // A title usually repeats numbers of the text.
    for mut numbers in context.limit_to_deadline(checking).await?.ok()? {
        numbers
            .retain(|number| all.iter().all(|earlier| earlier.number.text != number.number.text));
        all.append(&mut numbers);
    }
    let mut measurements: Vec<_> = all.into_iter().map(Measurement::from).collect();
    let ambiguous = Some(Reason::Ambiguous.name());
    if let Some(first) = measurements.iter_mut().find(|number| number.reason == ambiguous) {
        first.hint = Some(AMBIGUOUS_HINT);
    }
    if context.holds_credential() {
        for number in &mut measurements {
            // With candidates, the nearest value repeats the first.
            if number.candidates.is_some() {
                number.nearest = None;
            }
            number.elsewhere = None;
        }
    }
    Some(measurements)
}

impl From<TracedNumber> for Measurement {
    fn from(TracedNumber { number, reason, candidates, .. }: TracedNumber) -> Self {
        let CheckedNumber { text, status, .. } = number;
        let ids = |ids: Vec<EvidenceId>| (!ids.is_empty()).then(|| to_strings(ids));
        let base = Self { text, ..Self::default() };
        match status {
            NumberStatus::Found { origin } => {
                let EvidenceValue { evidence, series, line, time, value, unit, .. } = origin.into();
                let (evidence, value) = (Some(evidence), Some(value));
                Self { status: "found", evidence, series, line, time, value, unit, ..base }
            }
            NumberStatus::Computed { arithmetic, evidence } => Self {
                status: "computed",
                arithmetic: Some(arithmetic),
                inputs: ids(evidence),
                ..base
            },
            NumberStatus::NotFound { nearest, unsearched } => Self {
                status: "not_found",
                reason: reason.map(Reason::name),
                nearest: nearest.map(EvidenceValue::from),
                candidates: (!candidates.is_empty())
                    .then(|| candidates.into_iter().map(EvidenceValue::from).collect()),
                elsewhere: Some(Vec::new()),
                unsearched: ids(unsearched),
                ..base
            },
        }
    }
}

impl From<Origin> for EvidenceValue {
    fn from(origin: Origin) -> Self {
        Self {
            evidence: origin.evidence.to_string(),
            series: non_empty(&origin.series),
            line: origin.line,
            time: origin.at.map(|at| at.rfc3339()),
            value: origin.value,
            unit: non_empty(&origin.unit),
            text: origin.as_written,
            citation: None,
        }
    }
}
