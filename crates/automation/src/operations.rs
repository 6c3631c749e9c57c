//! The operations that REST and MCP share, grouped by topic.
//!
//! Doc comments on inputs and outputs are published in the schemas, so they address API users.

mod actions;
mod analyses;
mod attachments;
mod briefing;
mod comparison;
mod diagnosis;
mod findings;
mod hypotheses;
pub(crate) mod incidents;
mod instructions;
mod items;
mod note;
mod queries;
mod questions;
mod results;
mod source;
mod source_mode;
mod traps;

use crate::operation::Operation;
use serde::Deserialize;
use std::sync::LazyLock;
use utoipa::ToSchema;

/// Each group with its OpenAPI tag.
pub(crate) static GROUPS: LazyLock<Vec<(&str, Vec<Operation>)>> = LazyLock::new(|| {
    vec![
        ("Incidents", instructions::operations()),
        ("Incidents", briefing::operations()),
        ("Incidents", incidents::operations()),
        ("Questions", questions::operations()),
        ("Queries", source::operations()),
        ("Queries", source_mode::operations()),
        ("Queries", queries::operations()),
        ("Queries", diagnosis::operations()),
        ("Queries", comparison::operations()),
        ("Evidence", results::operations()),
        ("Evidence", attachments::operations()),
        ("Analyses", analyses::operations()),
        ("Findings", findings::operations()),
        ("Traps", traps::operations()),
        ("Hypotheses", hypotheses::operations()),
        ("Actions and timeline", actions::operations()),
        ("Note", note::operations()),
        ("Lists and search", items::operations()),
    ]
});

pub(crate) fn all() -> impl Iterator<Item = &'static Operation> {
    GROUPS.iter().flat_map(|(_, operations)| operations)
}

#[derive(Deserialize, ToSchema)]
struct NoInput {}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    /// OpenAPI has one namespace for the types of all modules.
    #[test]
    fn different_types_have_different_schema_names() {
        let mut seen = BTreeMap::new();
        for (name, schema) in super::all().flat_map(|operation| &operation.output.definitions) {
            assert_eq!(*seen.entry(name).or_insert(schema), schema, "{name}");
        }
    }
}
