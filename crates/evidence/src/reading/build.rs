//! Constructors for [`Reading`] and its parts.

use super::{
    Cell, Column, ColumnRole, Data, Headline, Outcome, Reading, Reason, Remark, RemarkLevel, Table,
};
use crate::display::shorten;
use crate::values::number::Number;

/// Maximum length of [`Reason::detail`], in characters.
const MAX_DETAIL: usize = 2_000;

impl Reading {
    /// Creates the reading of a failed query. See [`Reason`] for the meaning of the arguments.
    pub fn failed(
        code: &str,
        summary: impl Into<String>,
        detail: impl Into<String>,
        hint: impl Into<String>,
    ) -> Self {
        let summary = summary.into();
        let detail = shorten(&detail.into(), MAX_DETAIL);
        Self {
            outcome: Outcome::CouldNotAsk,
            headline: Headline { text: summary.clone(), unit: String::new() },
            reason: Some(Reason {
                code: code.to_owned(),
                what: summary,
                detail,
                todo: hint.into(),
            }),
            missing: Vec::new(),
            unanswered: None,
            truncated: None,
            remarks: Vec::new(),
            data: Data::Nothing,
        }
    }

    /// Creates the reading of a successful query. Failures need a reason: use [`Reading::failed`].
    pub fn succeeded(outcome: Outcome, headline: Headline, data: Data) -> Self {
        debug_assert!(outcome != Outcome::CouldNotAsk, "a failed reading needs a reason");
        Self {
            outcome,
            reason: None,
            headline,
            missing: Vec::new(),
            unanswered: None,
            truncated: None,
            remarks: Vec::new(),
            data,
        }
    }

    /// Creates a descriptive table, such as targets or a mapping. Any row makes the outcome a
    /// value, even if its numbers are zero.
    pub fn of_facts(names: &[&str], rows: Vec<Vec<Cell>>, headline: Headline) -> Self {
        let columns = names.iter().map(|name| Column::new(*name, ColumnRole::Key)).collect();
        let outcome = if rows.is_empty() { Outcome::NoData } else { Outcome::Value };
        Self::succeeded(outcome, headline, Data::Table(Table { columns, rows, total: None }))
    }

    /// Whether something is missing from the response.
    pub fn partial(&self) -> bool {
        !self.missing.is_empty()
    }
}

impl Column {
    pub fn new(name: impl Into<String>, role: ColumnRole) -> Self {
        Self { name: name.into(), role }
    }
}

impl Cell {
    /// Wraps a locally computed count. `None` yields an empty cell, not a zero.
    pub fn count(count: Option<u64>) -> Self {
        count.map_or(Self::None, |count| Self::Number(Number::count(count)))
    }
}

impl Headline {
    pub fn new(text: impl Into<String>, unit: impl Into<String>) -> Self {
        Self { text: text.into(), unit: unit.into() }
    }
}

impl Remark {
    /// Whether this stored warning names an unindexed field that the search did not use. The wording
    /// is that of stored summaries, so it never changes.
    pub fn is_obsolete_for(&self, query_text: &str) -> bool {
        let Some((field, _)) = self.text.split_once(" was not indexed in ") else { return false };
        !query_text.contains(field.trim_end_matches(".keyword"))
    }

    pub fn warning(text: impl Into<String>) -> Self {
        Self { level: RemarkLevel::Warning, text: text.into() }
    }

    pub fn info(text: impl Into<String>) -> Self {
        Self { level: RemarkLevel::Info, text: text.into() }
    }
}
