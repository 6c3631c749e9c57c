//! Proofs that are lines or rows of stored evidence, or only its outcome.

use analysis::framework::excerpts::{
    Excerpt, Selection, excerpt_git, excerpt_hits, excerpt_list, excerpt_log_file, excerpt_rows,
    excerpt_table, excerpt_text_file,
};
use core_services::files::StoredFile;
use core_services::parsing::{
    LimitedBlob, StoredEvidence, apply_roles, compute, parse_evidence, parse_hidden_hits,
    parse_response, scan_blob,
};
use core_services::result_views::{self, Rows, View};
use evidence::query::SCAN;
use evidence::reading::{Cell, Data, Outcome, Reading};
use evidence::secrets::{Masker, mask_data};
use ledger::id::EvidenceId;
use ledger::model::event::Material;
use ledger::model::result_views::CODE;
use ledger::model::state::{Evidence, EvidenceKind, State};
use ledger::rules::evidence_title::title_evidence;
use service_types::error::ApiError;
use views::describe_result;
use views::proof::{Proof, ProofContent};

pub(super) struct LinesProof {
    pub proof: Proof,
    /// Whether it is part of a count or value for each time, which a chart shows better.
    pub is_over_time: bool,
}

struct Found {
    excerpt: Excerpt,
    is_over_time: bool,
}

impl From<Excerpt> for Found {
    fn from(excerpt: Excerpt) -> Self {
        Self { excerpt, is_over_time: false }
    }
}

/// `None` if the evidence has no such lines, or was redacted. Call it within `hold_memory`.
pub(super) async fn prove_with_lines(
    stored: StoredEvidence<'_>,
    id: EvidenceId,
    selection: Selection,
) -> Option<LinesProof> {
    let state = stored.state;
    let record = state.evidence.get(&id)?;
    let is_redacted = record.blob().is_some() && state.find_blob(id).is_none();
    if is_redacted {
        return None;
    }
    let loaded = match &record.what {
        EvidenceKind::Material { material: Material::Picture { .. }, .. } => {
            state.find_blob(id)?;
            Ok(Excerpt::new(String::new(), ProofContent::Picture).into())
        }
        EvidenceKind::Material { title, material: Material::Statement { .. }, raw: None } => {
            let mut excerpt =
                Excerpt::new(String::new(), ProofContent::Reported(vec![title.clone()]));
            excerpt.title = Some("Statement".to_owned());
            Ok(excerpt.into())
        }
        EvidenceKind::Material { material, .. } if state.find_file_view(id).is_none() => {
            let is_reported = !matches!(material, Material::File { .. } | Material::Code { .. });
            read_file(stored, id, selection, is_reported).await.map(Found::from)
        }
        _ => read_result(stored, record, selection).await,
    };
    let found = match loaded {
        Ok(found) => found,
        Err(ApiError::Missing) => return None,
        Err(_) => Excerpt::new(String::new(), ProofContent::Unreadable).into(),
    };
    let proof = to_proof(state, record, found.excerpt);
    Some(LinesProof { proof, is_over_time: found.is_over_time })
}

/// The proof for series that gave no chart. `is_readable` is false if a failed read may be the
/// reason.
pub(super) fn prove_with_outcome(
    state: &State,
    id: EvidenceId,
    is_readable: bool,
) -> Option<Proof> {
    let record = state.evidence.get(&id)?;
    state.find_blob(id)?;
    let excerpt = if is_readable {
        describe_outcome(state, record)?
    } else {
        Excerpt::new(String::new(), ProofContent::Unreadable)
    };
    Some(to_proof(state, record, excerpt))
}

fn to_proof(state: &State, record: &Evidence, excerpt: Excerpt) -> Proof {
    let own_title = excerpt.title.clone().filter(|_| state.title(record.id).is_none());
    let title = own_title.unwrap_or_else(|| title_evidence(state, record));
    let detail = excerpt.describe(&title);
    let mut proof = Proof::new(record.id, title, detail, excerpt.content);
    proof.mask_secrets();
    proof
}

/// `None` while the query has no answer.
fn describe_outcome(state: &State, record: &Evidence) -> Option<Excerpt> {
    let summary = record.summary()?;
    let headline = describe_result(state, record).headline.rounded().phrase();
    let detail = match summary.outcome {
        Outcome::Zero if summary.items > 1 => "Every value is 0".to_owned(),
        Outcome::Value | Outcome::Zero | Outcome::NoData => format!("Result: {headline}"),
        Outcome::CouldNotAsk => format!("The query failed: {headline}"),
    };
    Some(Excerpt::new(detail, ProofContent::Outcome))
}

async fn read_file(
    stored: StoredEvidence<'_>,
    id: EvidenceId,
    selection: Selection,
    is_reported: bool,
) -> Result<Excerpt, ApiError> {
    let StoredEvidence { blobs, ledger, state } = stored;
    let file = StoredFile::find(state, id)?;
    let raw = LimitedBlob::find(state, id).ok_or(ApiError::Missing)?;
    let as_log = scan_blob(blobs, ledger, raw, {
        let options = file.build_options(state);
        let selection = selection.clone();
        move |blob| excerpt_log_file(blob, &options, &selection)
    });
    if let Some(excerpt) = as_log.await? {
        return Ok(excerpt);
    }
    let options = file.build_options(state);
    let as_text = scan_blob(blobs, ledger, raw, move |blob| {
        excerpt_text_file(blob, &options, &selection, is_reported)
    });
    as_text.await?.ok_or(ApiError::Missing)
}

/// Prefers the rows of the result's own view.
async fn read_result(
    stored: StoredEvidence<'_>,
    record: &Evidence,
    selection: Selection,
) -> Result<Found, ApiError> {
    let StoredEvidence { blobs, ledger, state } = stored;
    let view = View::find(state, record.id);
    let is_code = view.is_some_and(|view| view.name == CODE);
    if !is_code && let Some(excerpt) = read_view(stored, view, &selection).await? {
        return Ok(excerpt.into());
    }
    let outcome = describe_outcome(state, record).ok_or(ApiError::Missing)?;
    let is_empty = record
        .summary()
        .is_some_and(|summary| matches!(summary.outcome, Outcome::NoData | Outcome::CouldNotAsk));
    if is_empty {
        return Ok(outcome.into());
    }
    let is_lost = !selection.is_whole() && view.is_some_and(|view| view.rows == Rows::Unstored);
    let parsed = parse_evidence(blobs, ledger, state, record.id, move |record, bytes| {
        let (_, mut reading) = parse_response(record, bytes)?;
        if is_code {
            mask_data(&mut reading.data);
        }
        if is_code && let Data::Lines { lines, .. } = &reading.data {
            return excerpt_git(&reading, lines, &selection).map(Found::from);
        }
        match read_response(record, bytes, reading, &selection) {
            None if is_lost => {
                let detail = "The cited row was not stored, and cannot be recovered".to_owned();
                Some(Excerpt::new(detail, ProofContent::Outcome).into())
            }
            None if selection.is_whole() => Some(outcome.into()),
            found => found,
        }
    });
    parsed.await
}

/// `None` if the view has no rows, so that those of the response may be shown.
async fn read_view(
    stored: StoredEvidence<'_>,
    view: Option<View>,
    selection: &Selection,
) -> Result<Option<Excerpt>, ApiError> {
    let is_scan = view.is_some_and(|view| view.name == SCAN);
    // Most of a scan's leads are unrelated to any one claim.
    if is_scan && selection.is_whole() {
        return Err(ApiError::Missing);
    }
    let payload = result_views::load(&stored, view.filter(View::is_citable)).await?;
    let mut rows = payload.map(|payload| payload.quote(selection.picked())).unwrap_or_default();
    if rows.is_empty() {
        // The numbers of stored rows do not match positions in the response, so picked rows cannot
        // be read from there.
        let is_stored = view.is_some_and(|view| view.rows == Rows::Stored);
        return if is_stored && !selection.is_whole() { Err(ApiError::Missing) } else { Ok(None) };
    }
    if is_scan {
        rows.iter_mut().for_each(|row| row.fields.clear());
    }
    let mut masker = Masker::default();
    rows.iter_mut().for_each(|row| masker.mask_line(row));
    let selection = selection.clone();
    compute(stored.ledger, move || excerpt_rows(&rows, &selection)).await
}

/// A search with aggregations is read as a table, but also has hits. Picked lines are those hits, and
/// otherwise the part that holds more of the claim is shown.
fn read_response(
    record: &Evidence,
    bytes: &[u8],
    reading: Reading,
    selection: &Selection,
) -> Option<Found> {
    let hits = parse_hidden_hits(record, bytes, &reading.data);
    let hits = hits.and_then(|hits| read_data(record, bytes, hits, selection));
    let own = read_data(record, bytes, reading, selection);
    let score = |found: &Found| match &found.excerpt.content {
        ProofContent::NoMatchingLines => None,
        content => {
            let proof = Proof::new(record.id, String::new(), String::new(), content.clone());
            Some(selection.terms().score(&proof.to_text()))
        }
    };
    match (own, hits) {
        (Some(table), Some(hits)) if selection.is_whole() && score(&table) >= score(&hits) => {
            Some(table)
        }
        (table, hits) => hits.or(table),
    }
}

/// Whether the lines form a document rather than a log. A proof does not group a document's similar
/// lines.
fn is_indented_document(data: &Data) -> bool {
    let Data::Lines { lines, .. } = data else { return false };
    lines.iter().all(|line| line.at.is_none() && line.fields.is_empty())
        && lines.iter().any(|line| line.message.starts_with("  "))
}

fn read_data(
    record: &Evidence,
    bytes: &[u8],
    mut reading: Reading,
    selection: &Selection,
) -> Option<Found> {
    let spec = &record.run()?.query.ask;
    let is_document = record.is_tool_reply() && is_indented_document(&reading.data);
    // The excerpt of hits says itself how many were fetched.
    let is_truncated =
        reading.truncated.is_some() && (is_document || !matches!(reading.data, Data::Lines { .. }));
    let mut is_over_time = false;
    let roles = spec.roles();
    if let Data::Lines { lines, .. } = &mut reading.data {
        apply_roles(lines, record, bytes, &roles);
    }
    mask_data(&mut reading.data);
    let mut excerpt = match &mut reading.data {
        Data::Lines { lines, .. } if is_document => {
            excerpt_list(lines.iter().map(|line| line.message.as_str()), selection)
        }
        Data::Lines { .. } => excerpt_hits(reading, &roles, selection),
        Data::Table(table) => {
            let starts_with_time = |row: &Vec<Cell>| matches!(row.first(), Some(Cell::Time(_)));
            // A calculation stays a table, because that is what its author saw.
            is_over_time = !spec.is_calculation() && table.rows.iter().all(starts_with_time);
            excerpt_table(table, selection)
        }
        Data::Names { names } => excerpt_list(names.iter().map(String::as_str), selection),
        Data::Text { text } => excerpt_list(text.lines(), selection),
        Data::Nothing | Data::Series { .. } | Data::Total(_) => None,
    }?;
    if is_truncated {
        excerpt.mark_truncated();
    }
    Some(Found { excerpt, is_over_time })
}
