//! Keeps a redaction in force for the queries that follow it.
//!
//! Inquest keeps no form of the redacted text, because even a hash would give a name away to somebody
//! who can guess it. A later response therefore cannot be searched for that text. However, a redaction
//! deletes every result that contains it, so the names in the results that it left are safe to show.

use super::Results;
use crate::parsing::parse_evidence;
use evidence::query::Query;
use evidence::reading::{Cell, Data, Series};
use evidence::time::Micros;
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::redacted::has_redaction_mark;
use ledger::model::state::{Evidence, State};
use service_types::error::ApiError;
use sources::QueryRejection;
use std::collections::{BTreeMap, BTreeSet};

/// Each result must be parsed once, while a reading waits. The first look's results come first.
const MAX_CONSULTED_RESULTS: usize = 100;

/// Refuses a query from which text was redacted. It would match nothing, which looks like a zero.
pub(crate) fn reject_redacted(state: &State, query: &Query) -> Option<QueryRejection> {
    let mut parts = query.ask.index().into_iter().chain([query.ask.text()]);
    parts.find_map(|text| reject_redacted_text(state, text))
}

/// An incident without a redaction may search for the mark, since some logs contain it.
pub fn reject_redacted_text(state: &State, text: &str) -> Option<QueryRejection> {
    (!state.redactions.is_empty() && has_redaction_mark(text)).then(|| {
        let hint = "Replace or remove the part that reads [redacted].";
        QueryRejection::new("redacted", "a part of the query was redacted", "", hint)
    })
}

/// The names that cannot contain redacted text.
pub enum SafeNames {
    /// Nothing has been redacted.
    All,
    Only(BTreeSet<String>),
}

impl SafeNames {
    /// A name is also safe if it is part of the `query`, which is on record.
    pub fn allows(&self, query: &str, name: &str) -> bool {
        match self {
            Self::All => true,
            Self::Only(names) => names.contains(name) || query.contains(name),
        }
    }

    pub fn allows_series(&self, query: &str, series: &[Series]) -> bool {
        list_label_values(series).all(|value| self.allows(query, value))
    }

    /// Numbers the names that are not safe, so that their series stay apart.
    pub fn replace_others(&self, query: &str, data: &mut Data) {
        let mut numbers = BTreeMap::new();
        for name in list_names(data).into_iter().filter(|name| !self.allows(query, name)) {
            let next = numbers.len() + 1;
            let number = *numbers.entry(std::mem::take(name)).or_insert(next);
            *name = format!("Name {number}, withheld after a redaction");
        }
    }
}

impl Results {
    pub async fn load_safe_names(
        &self,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<SafeNames, ApiError> {
        let Some(first) = state.redactions.first() else { return Ok(SafeNames::All) };
        let mut names = BTreeSet::new();
        for id in list_results_before(state, first.stamp.at) {
            let parse = parse_evidence(self.bodies.as_ref(), ledger, state, id, read_names);
            match self.memory.safe_names.get_or_parse(ledger, state, id, (), Box::pin(parse)).await
            {
                // A redaction has deleted the result.
                Err(ApiError::Missing) => {}
                found => names.extend(found?),
            }
        }
        Ok(SafeNames::Only(names))
    }
}

/// The results that had arrived by `end`, of the kinds that Inquest reads again by itself.
fn list_results_before(state: &State, end: Micros) -> Vec<EvidenceId> {
    let watched = state.watch.as_ref().map(|watch| watch.evidence);
    let earlier = state.evidence.values().filter_map(|record| {
        let run = record.run()?;
        let answer = run.answer()?;
        let arrived = Micros(answer.executed_at.0.saturating_add(answer.took_us));
        let is_read_again = run.query.ask.is_promql() || Some(record.id) == watched;
        (is_read_again && record.recorded.at < end && arrived < end).then_some(record.id)
    });
    earlier.take(MAX_CONSULTED_RESULTS).collect()
}

fn read_names(record: &Evidence, bytes: &[u8]) -> Option<BTreeSet<String>> {
    let run = record.run()?;
    let answer = run.answer()?;
    let (status, media_type) = (answer.status.unwrap_or(200), &answer.raw.as_ref()?.media_type);
    let mut reading = sources::parse_response(&run.query, status, media_type, bytes, usize::MAX);
    Some(list_names(&mut reading.data).into_iter().map(std::mem::take).collect())
}

/// The texts by which a chart of the data can name its lines or bars.
fn list_names(data: &mut Data) -> Vec<&mut String> {
    match data {
        Data::Series { series } => {
            series.iter_mut().flat_map(|one| &mut one.labels).map(|(_, value)| value).collect()
        }
        Data::Table(table) => (table.rows.iter_mut().flatten())
            .filter_map(|cell| if let Cell::Text(text) = cell { Some(text) } else { None })
            .collect(),
        _ => Vec::new(),
    }
}

pub fn list_label_values(series: &[Series]) -> impl Iterator<Item = &str> {
    series.iter().flat_map(|one| &one.labels).map(|(_, value)| value.as_str())
}
