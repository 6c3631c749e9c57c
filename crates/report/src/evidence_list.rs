//! Lists evidence with what is needed to reproduce it.

use super::Block;
use super::format::format_time;
use super::references::build_reference;
use super::sections::table;
use crate::model::{Reference, Report};
use evidence::secrets::mask;
use evidence::time::Window;
use ledger::id::EvidenceId;
use ledger::model::actor::Names;
use ledger::model::event::{Material, format_time_range};
use ledger::model::state::{Evidence, EvidenceKind, State};
use ledger::rules::evidence_title::title_evidence;
use ledger::text::{code_span, escape_markdown};
use std::collections::BTreeSet;
use views::context::describe_result;
use views::parts::ResultKind;

/// The evidence that has no number in `report`. If that lists none, this is the evidence that
/// nothing in the incident cites.
pub(super) fn list_uncited(state: &State, report: &Report) -> Vec<Block> {
    let numbered: BTreeSet<EvidenceId> =
        report.references.iter().map(|reference| reference.evidence).collect();
    let is_cited = |id: EvidenceId| {
        if numbered.is_empty() {
            state.cited_by.contains_key(&id.into())
        } else {
            numbered.contains(&id)
        }
    };
    let records =
        state.evidence.values().filter(|record| !is_cited(record.id) && state.is_listed(record.id));
    let rows = records.map(|record| {
        let reference = build_reference(state, &Names::default(), record);
        [record.id.to_string(), describe_reference(&reference), describe_outcome(state, record)]
    });
    table(["ID", "Title, source and query", "Result"], rows.collect())
}

/// The evidence appendix of a [`Document`](super::Document), whose texts cite by ID.
pub(super) fn tabulate_references(references: &[Reference]) -> Vec<Block> {
    let rows = references.iter().map(|reference| {
        [reference.evidence.to_string(), describe_reference(reference), code_span(&reference.hash)]
    });
    table(["ID", "Title, source and query", "SHA-256"], rows.collect())
}

fn describe_reference(reference: &Reference) -> String {
    let tags = reference.tags.iter().map(|tag| tag.text.as_str());
    let origin: Vec<&str> = std::iter::once(reference.origin.as_str()).chain(tags).collect();
    let lines = [
        format!("**{}**", escape_markdown(&reference.title)),
        escape_markdown(&origin.join(" · ")),
        code_span(&reference.query),
    ];
    lines.join("\n").trim_end().to_owned()
}

/// Returns Markdown.
pub(super) fn title_of(state: &State, record: &Evidence) -> String {
    escape_markdown(&title_evidence(state, record))
}

pub(super) fn format_window(window: Window) -> String {
    format_time_range(&format_time(window.start), &format_time(window.end))
}

/// The source, window, execution time and digest, as Markdown.
pub(super) fn describe_origin(state: &State, record: &Evidence) -> String {
    let (source, verb, raw) = match &record.what {
        EvidenceKind::Run(run) => {
            let raw = run.answer().and_then(|answered| answered.raw.as_ref());
            let index = run.query.ask.index().map(|index| format!(", index {index}"));
            let source = state.label_source(record.id, run) + &index.unwrap_or_default();
            let window = (!run.query.ask.is_timeless()).then(|| run.query.window.text());
            (source + &window.map(|text| format!(" · {text}")).unwrap_or_default(), "run", raw)
        }
        EvidenceKind::Material { material, raw, .. } => {
            (describe_material(material), "added", raw.as_ref())
        }
    };
    let mut parts = vec![escape_markdown(&source)];
    parts.extend(record.executed_at().map(|at| format!("{verb} {}", format_time(at))));
    parts.extend(raw.and_then(|raw| raw.digest.get(..12)).map(code_span));
    parts.join(" · ")
}

fn describe_material(material: &Material) -> String {
    match material {
        Material::File { name } => name.clone(),
        Material::Paste => "Pasted text".to_owned(),
        Material::Link { url, .. } => mask(url).into_owned(),
        Material::Code { repository, commit, path, .. } => {
            format!("{repository}, {path} at {commit}")
        }
        Material::Statement { .. } => "Statement".to_owned(),
        Material::Picture { .. } => "Image".to_owned(),
    }
}

/// The result of a query as Markdown; empty for other evidence.
pub(super) fn describe_outcome(state: &State, record: &Evidence) -> String {
    // A code span keeps the source's text from being read as links or citations.
    name_measurement(state, record).unwrap_or_else(|| code_span(&phrase_result(state, record)))
}

/// [`describe_outcome`] as plain text.
pub(super) fn describe_plain_outcome(state: &State, record: &Evidence) -> String {
    name_measurement(state, record).unwrap_or_else(|| phrase_result(state, record))
}

/// Stands for the result, because the action's verdict compares medians, which a headline about one
/// point could contradict.
fn name_measurement(state: &State, record: &Evidence) -> Option<String> {
    state.actions.values().find_map(|action| {
        let (_, before, after) = action.measured.as_ref()?;
        let mut sides = [("Before", before), ("After", after)].into_iter();
        let (side, _) = sides.find(|(_, side)| side.evidence == record.id)?;
        Some(format!("{side} {}", action.id))
    })
}

fn phrase_result(state: &State, record: &Evidence) -> String {
    let result = describe_result(state, record);
    let mut text = match &result.sign {
        ResultKind::Value => result.headline.rounded().phrase(),
        ResultKind::TrueZero => format!("0 {}", result.headline.rounded().unit),
        ResultKind::UnprovenZero => "0 (unverified)".to_owned(),
        ResultKind::NoData => "no data".to_owned(),
        ResultKind::CouldNotAsk => {
            format!("query failed: {}", result.reason.map(|reason| reason.what).unwrap_or_default())
        }
        ResultKind::Pending => "pending".to_owned(),
        ResultKind::Ended { why, .. } => format!("no result: {why}"),
        ResultKind::Material => return String::new(),
    };
    if !result.missing.is_empty() {
        text = format!("{}, partial: {}", text.trim(), result.missing.join("; "));
    }
    // The error of a source can quote the query.
    mask(text.trim()).into_owned()
}
