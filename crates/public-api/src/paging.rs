//! Cursor paging within a size limit.

use crate::problem::Problem;
use crate::shorten::{remove_nulls, size_of_json};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

const DEFAULT_LIMIT: usize = 100;
const DEFAULT_MAX_BYTES: usize = 1_000_000;
/// Room for the keys, cursor and hint around the rows.
const ENVELOPE_BYTES: usize = 400;

/// The parameters that operations with large results have in common.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PageParams {
    /// `next_cursor` from the previous page.
    #[schema(pattern = "^[0-9]{1,18}$")]
    cursor: Option<String>,
    /// The most rows to return.
    #[schema(minimum = 1, maximum = 1000)]
    limit: Option<usize>,
    /// The size limit of the result. MCP defaults to 8000.
    #[schema(minimum = 4000, maximum = 1000000)]
    max_bytes: Option<usize>,
}

#[derive(Clone, Copy)]
pub(crate) struct Pager {
    /// The key of the page's first row.
    pub cursor: Option<u64>,
    pub limit: Option<usize>,
    pub max_bytes: usize,
    /// `max_bytes`, if the caller chose it.
    pub requested_bytes: Option<usize>,
    /// Whether rows take the form that costs a model least, instead of the API's JSON.
    pub is_compact: bool,
}

impl Default for Pager {
    fn default() -> Self {
        Self {
            cursor: None,
            limit: None,
            max_bytes: DEFAULT_MAX_BYTES,
            requested_bytes: None,
            is_compact: false,
        }
    }
}

impl Pager {
    pub(crate) fn with_params(self, params: PageParams) -> Result<Self, Problem> {
        let cursor = params.cursor.map(|cursor| cursor.parse()).transpose();
        Ok(Self {
            cursor: cursor
                .map_err(|_| Problem::invalid("`cursor` is not a `next_cursor` value"))?,
            limit: params.limit,
            max_bytes: params.max_bytes.unwrap_or(self.max_bytes),
            requested_bytes: params.max_bytes,
            ..self
        })
    }

    /// `None` keeps the caller's default.
    pub(crate) fn with_compact(self, is_compact: Option<bool>) -> Self {
        Self { is_compact: is_compact.unwrap_or(self.is_compact), ..self }
    }

    /// For short rows, of which the default number would leave most of a page empty.
    pub(crate) fn without_default_limit(self) -> Self {
        Self { limit: self.limit.or(Some(usize::MAX)), ..self }
    }

    /// Leaves room for another part of the result.
    pub(crate) fn reserve(self, part: &impl Serialize) -> Self {
        Self { max_bytes: self.max_bytes.saturating_sub(measure(part)), ..self }
    }

    /// Numbers the rows and skips those of earlier pages.
    pub fn skip<T>(self, rows: impl IntoIterator<Item = T>) -> impl Iterator<Item = (u64, T)> {
        (0..).zip(rows).skip_while(move |(key, _)| Some(*key) < self.cursor)
    }

    /// Returns the keyed rows that fit, but at least one, and the cursor for the rest.
    pub(crate) fn fill<T: Serialize>(
        self,
        rows: impl Iterator<Item = (u64, T)>,
    ) -> (Vec<T>, Option<String>) {
        let mut page = Vec::new();
        let mut bytes = ENVELOPE_BYTES;
        for (key, row) in rows {
            bytes += measure(&row) + 1;
            let is_full =
                bytes > self.max_bytes || page.len() >= self.limit.unwrap_or(DEFAULT_LIMIT);
            if is_full && !page.is_empty() {
                return (page, Some(key.to_string()));
            }
            page.push(row);
        }
        (page, None)
    }

    /// Pages a list whose rows keep their positions.
    pub fn page<T: Serialize>(self, rows: impl IntoIterator<Item = T>) -> (Vec<T>, Option<String>) {
        self.fill(self.skip(rows))
    }
}

/// The size in the response, which has no nulls.
pub(crate) fn measure(part: &impl Serialize) -> usize {
    let mut json = serde_json::to_value(part).unwrap_or_default();
    remove_nulls(&mut json);
    size_of_json(&json)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn following_the_cursors_returns_every_row_once() {
        let rows: Vec<String> = (0..60).map(|index| "x".repeat(index * 100)).collect();
        let mut pager = Pager { limit: Some(7), max_bytes: 4_000, ..Pager::default() };
        let mut seen = Vec::new();
        loop {
            let (page, cursor) = pager.page(rows.clone());
            assert!(page.len() == 1 || page.len() <= 7 && page.concat().len() <= 4_000);
            seen.extend(page);
            let Some(cursor) = cursor else { break };
            pager.cursor = Some(cursor.parse().unwrap());
        }
        assert_eq!(seen, rows);
    }
}
