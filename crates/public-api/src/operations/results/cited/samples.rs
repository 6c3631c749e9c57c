//! Opens the citation of a series or of one of its samples.

use super::rows::is_at;
use super::{Opened, refuse_part};
use crate::operations::results::data::DataPage;
use crate::operations::results::reference::Part;
use crate::operations::results::series::{
    MAX_COMPARED, SeriesSelection, find_step, page_selection,
};
use crate::paging::Pager;
use crate::problem::{Problem, ProblemCode};
use evidence::query::Query;
use evidence::reading::Series;
use evidence::time::Micros;
use ledger::id::EvidenceId;

/// Enough samples on either side to show whether the cited one is typical.
const CONTEXT_STEPS: i64 = 3;

pub(super) fn open(
    id: EvidenceId,
    all: Vec<Series>,
    query: &Query,
    part: &Part,
    pager: Pager,
) -> Result<Opened, Problem> {
    let Part::Named(pin) = part else {
        let hint = format!(
            "Set `id` to {id} and `series` to an `index`, or cite a sample by its labels and time, \
             as in {id} `pod=\"web-a\"` at 12:01:00."
        );
        return Err(Problem::new(
            ProblemCode::InvalidInput,
            format!("{id} has series, not rows"),
            hint,
        ));
    };
    let mut indexes = Vec::new();
    let mut times: Vec<Micros> = Vec::new();
    for (index, series) in all.iter().enumerate() {
        let points = series.points.iter().map(|point| point.at);
        let cited: Vec<Micros> = points.filter(|at| is_at(pin, Some(*at))).collect();
        if !cited.is_empty() && pin.matches([&series.name(), ""]) {
            indexes.push(index);
            times.extend(cited);
        }
    }
    if indexes.is_empty() {
        return Err(refuse_part(id, part));
    }
    if indexes.len() > MAX_COMPARED {
        let detail = format!("the citation matches {} series of {id}", indexes.len());
        return Err(Problem::new(ProblemCode::InvalidInput, detail, "Name more of its labels."));
    }
    let mut selection = SeriesSelection::default();
    match indexes.as_slice() {
        [only] => selection.index = Some(*only),
        _ => selection.compared = indexes,
    }
    let mut cited = None;
    if pin.secs.is_some() {
        // A window of several days has the time of day more than once.
        times.sort();
        times.dedup();
        if let Some(step) = find_step(query) {
            selection.from = times.first().map(|at| at.plus_secs(-CONTEXT_STEPS * step));
            selection.to = times.last().map(|at| at.plus_secs(CONTEXT_STEPS * step));
        }
        cited = Some(times.iter().map(|at| at.rfc3339()).collect::<Vec<_>>().join(", "));
    }
    let (page, cursor) = page_selection(all, &selection, query, pager.reserve(&cited))?;
    Ok(Opened { page: (DataPage { cited, ..page }, cursor), warnings: Vec::new(), fetched: None })
}
