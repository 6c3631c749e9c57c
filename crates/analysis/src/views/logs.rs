//! The log explorer. Its lines are the hits of the response; patterns and fields are stored.

use super::{Numbers, ResultView};
use crate::explore;
use crate::registry::EvidenceStore;
use api::error::ApiError;
use api::explore::{Content, Exploration, FieldValue, PatternRow, Status, Tally};
use async_trait::async_trait;
use evidence::reading::Line;
use ledger::id::EvidenceId;
use ledger::state::Evidence;
use serde_json::json;

/// The text and the fields of a row.
type Row = (String, Vec<(String, String)>);

#[async_trait]
impl ResultView for Exploration {
    async fn read(store: &dyn EvidenceStore, id: EvidenceId) -> Result<Self, ApiError> {
        let result = explore::read(store, id).await?;
        if result.status == Status::Complete { Ok(result) } else { Err(ApiError::Missing) }
    }

    fn is_stored(record: &Evidence) -> bool {
        let label = record.run().and_then(|run| run.query.ask.exploration());
        label.is_some_and(|label| matches!(label.kind.as_str(), "patterns" | "fields"))
    }

    fn list_rows(&self) -> Vec<Line> {
        let rows: Vec<Row> = match &self.content {
            Content::Patterns(view) => {
                view.patterns.iter().map(|it| list_pattern(it, view.baseline.is_some())).collect()
            }
            Content::Fields(view) => (view.differences.iter())
                .flat_map(|it| [&it.value].into_iter().chain(&it.equivalent).chain(&it.shared))
                .map(list_value)
                .collect(),
            _ => Vec::new(),
        };
        let to_line = |(index, (message, fields)): (u32, Row)| Line {
            index,
            at: None,
            message,
            fields,
            origin: Default::default(),
        };
        (1..).zip(rows).map(to_line).collect()
    }

    fn list_numbers(&self) -> Numbers {
        list_numbers(&self.content)
    }
}

fn list_pattern(row: &PatternRow, has_baseline: bool) -> Row {
    let count = |it: Tally| format!("{}{}", if it.is_estimate { "~" } else { "" }, it.count);
    let baseline = has_baseline.then(|| format!(" (baseline {})", count(row.baseline)));
    let text = format!("{}{} × {}", count(row.current), baseline.unwrap_or_default(), row.template);
    // Patterns with one message can differ in their frame.
    let frame = (!row.frame.is_empty()).then(|| ("frame".to_owned(), row.frame.clone()));
    (text, Vec::from_iter(frame))
}

fn list_value(value: &FieldValue) -> Row {
    let shares = [("share", value.selection_share), ("other_share", value.others_share)];
    let fields = shares.map(|(name, share)| (name.to_owned(), format!("{share:.4}")));
    (value.filter.label(), fields.to_vec())
}

pub(crate) fn list_numbers(content: &Content) -> Numbers {
    match content {
        Content::Nothing => Numbers::Rows(Vec::new()),
        Content::Table(table) => Numbers::Table(table.clone()),
        Content::Lines(view) => Numbers::Json(json!([view.histogram, view.fields])),
        content => Numbers::Json(json!(content)),
    }
}
