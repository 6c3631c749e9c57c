//! Opens a citation: finds the rows that it names where the post-mortem finds them.
//!
//! The rows of a result's view come first, then the documents of a search, then the response's own
//! lines or table. A file without a view is cited by its lines.
//!
//! For example, `E-4:26` of a scan is row 26 of its report, and is shown between rows 25 and 27.

mod rows;
mod samples;

use super::data::{LinesKind, Paged, number_lines};
use super::reference::{Part, write_rows};
use super::{Evidence, PENDING_HINT};
use crate::context::{Context, MAX_WAIT_SECS};
use crate::paging::Pager;
use crate::problem::{Problem, ProblemCode};
use core_services::parsing::large::hold_memory;
use core_services::result_views::{Rows, View};
use evidence::reading::{Data, Line, Total};
use evidence::responses::tool_reply::fit_query;
use ledger::id::EvidenceId;
use ledger::model::event::Material;
use ledger::model::state::EvidenceKind;
use rows::{CODE_CONTEXT_ROWS, CitableRows, RECORD_CONTEXT_ROWS, add_neighbours};
use service_types::error::ApiError;
use service_types::records::TextFilter;
use std::collections::BTreeSet;

/// A view quotes no more rows than this at once.
const QUOTED_ROWS: usize = 50;

/// The cited part of a result.
struct Opened {
    page: Paged,
    warnings: Vec<String>,
    /// The number of lines that were fetched, and that of the source's matches.
    fetched: Option<(usize, u64)>,
}

pub(in crate::operations) async fn open_citation(
    context: &mut Context,
    id: EvidenceId,
    part: Part,
) -> Result<Evidence, Problem> {
    context.wait_until(MAX_WAIT_SECS, &|state| !state.is_pending(id)).await?;
    let context = &*context;
    let mut result = Evidence::new(context, id)?;
    let view = View::find(&context.state, id);
    if let Some(run) = context.state.find_run(id) {
        result.add_run(&context.state, id, run);
        result.abbreviate_query();
    }
    if result.error.is_some() || result.hints.iter().any(|hint| hint == PENDING_HINT) {
        return Ok(result);
    }
    if super::is_content_redacted(&context.state, id) {
        return Ok(result);
    }
    let pager = context.pager.reserve(&result);
    let opened = hold_memory(open(context, id, view, part, pager)).await?;
    result.warnings.extend(opened.warnings);
    if let Some((fetched, hits)) = opened.fetched {
        result.warn_of_unfetched(fetched, hits);
    }
    result.add_page(opened.page);
    Ok(result)
}

async fn open(
    context: &Context,
    id: EvidenceId,
    view: Option<View>,
    part: Part,
    pager: Pager,
) -> Result<Opened, Problem> {
    if view.is_some_and(|view| !view.is_citable()) {
        return Err(refuse(
            id,
            format!("the rows of {id} were not stored, so they have no numbers"),
        ));
    }
    if let Some(view) = view.filter(|view| !view.is_read_whole) {
        let (lines, notes) = read_view(context, id, &part).await?;
        // The number of a stored row is no position in the response.
        let is_final = view.rows == Rows::Stored || context.state.find_run(id).is_none();
        if !lines.is_empty() || !notes.is_empty() || is_final {
            if let (true, Some(note)) = (lines.is_empty(), notes.first()) {
                return Err(refuse(id, note.clone()));
            }
            let mut opened =
                CitableRows::Lines(lines, LinesKind::Records).open(id, &part, pager)?;
            opened.warnings.extend(notes);
            return Ok(opened);
        }
    }
    match context.state.evidence.get(&id).map(|record| &record.what) {
        Some(EvidenceKind::Run(_)) => open_response(context, id, view, part, pager).await,
        Some(EvidenceKind::Material {
            material: Material::File { .. } | Material::Paste, ..
        }) => {
            let Part::Rows(cited) = &part else {
                return Err(refuse(id, format!("the lines of {id} are cited by their numbers")));
            };
            let lines = read_file(context, id, add_neighbours(cited, CODE_CONTEXT_ROWS)).await?;
            CitableRows::Lines(lines, LinesKind::Code).open(id, &part, pager)
        }
        _ => {
            let reading =
                context.engine().queries.read_code_reference(context.session(), &context.state, id);
            let Some((Data::Lines { lines, .. }, origin)) = reading.await? else {
                return Err(refuse(id, format!("{id} has no rows that you can read")));
            };
            let mut opened = CitableRows::Lines(lines, LinesKind::Code).open(id, &part, pager)?;
            opened.warnings.push(origin);
            Ok(opened)
        }
    }
}

/// The cited rows of a view with their neighbours, and its notes on cited rows that it lacks.
async fn read_view(
    context: &Context,
    id: EvidenceId,
    part: &Part,
) -> Result<(Vec<Line>, Vec<String>), Problem> {
    let payload =
        match context.engine().results.load_view(&context.ledger, &context.state, id).await {
            Err(ApiError::Missing) => None,
            loaded => loaded?,
        };
    let Some(payload) = payload else { return Ok(Default::default()) };
    let Part::Rows(cited) = part else { return Ok((payload.list_rows(), Vec::new())) };
    let quote = |numbers: Vec<u32>| -> Vec<Line> {
        numbers.chunks(QUOTED_ROWS).flat_map(|chunk| payload.quote(chunk)).collect()
    };
    // A row without a number is a note.
    let (notes, mut lines): (Vec<Line>, Vec<Line>) =
        quote(cited.iter().copied().collect()).into_iter().partition(|line| line.index == 0);
    let notes = notes.into_iter().take(1).map(|note| note.message).collect();
    let neighbours = add_neighbours(cited, RECORD_CONTEXT_ROWS);
    let around = quote(neighbours.difference(cited).copied().collect());
    lines.extend(around.into_iter().filter(|line| line.index > 0));
    lines.sort_by_key(|line| line.index);
    Ok((lines, notes))
}

async fn read_file(
    context: &Context,
    id: EvidenceId,
    mut wanted: BTreeSet<u32>,
) -> Result<Vec<Line>, Problem> {
    let mut lines = Vec::new();
    while let Some(first) = wanted.pop_first() {
        let filter = TextFilter { line: first, ..TextFilter::default() };
        let Context { ledger, state, .. } = context;
        let page = context.engine().files.read_file_text(ledger, state, id, &filter).await?;
        for line in page.lines {
            if line.number == first || wanted.remove(&line.number) {
                lines.push(super::data::to_line(line.number, line.text));
            }
        }
        let Some(next) = page.next else { break };
        wanted.retain(|number| *number >= next);
    }
    Ok(lines)
}

async fn open_response(
    context: &Context,
    id: EvidenceId,
    view: Option<View>,
    part: Part,
    pager: Pager,
) -> Result<Opened, Problem> {
    let run = context.state.find_run(id).ok_or_else(|| Problem::missing_item(id))?;
    let query = run.query.clone();
    let kind = LinesKind::of(view);
    let open = move |data: Data| {
        let query = fit_query(&query, &data).into_owned();
        match data {
            Data::Series { series } => samples::open(id, series, &query, &part, pager),
            Data::Table(table) => CitableRows::Table(table).open(id, &part, pager),
            Data::Lines { total, lines } => {
                let fetched = match total {
                    Total::Exact(hits) | Total::AtLeast(hits) => Some((lines.len(), hits)),
                    Total::Unknown => None,
                };
                Ok(Opened { fetched, ..CitableRows::Lines(lines, kind).open(id, &part, pager)? })
            }
            Data::Names { names } => {
                CitableRows::Lines(number_lines(names), kind).open(id, &part, pager)
            }
            Data::Text { text } => {
                let lines = number_lines(text.lines().map(str::to_owned));
                CitableRows::Lines(lines, kind).open(id, &part, pager)
            }
            Data::Nothing | Data::Total(_) => Err(refuse(id, format!("{id} has no rows"))),
        }
    };
    let opened =
        context.engine().results.reduce_cited_rows(&context.ledger, &context.state, id, open);
    opened.await?.ok_or_else(|| refuse(id, format!("{id} has no stored response")))?
}

fn refuse(id: EvidenceId, detail: String) -> Problem {
    let hint = format!("Call get_evidence with `id` set to {id}, and take a citation from there.");
    Problem::new(ProblemCode::NotFound, detail, hint)
}

fn refuse_part(id: EvidenceId, part: &Part) -> Problem {
    match part {
        Part::Rows(rows) => refuse(id, format!("{id} has no row {}", write_rows(rows))),
        Part::Named(_) => refuse(id, format!("nothing in {id} has that name and time")),
    }
}
