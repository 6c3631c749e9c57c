//! The operations that REST and MCP share, grouped by topic.
//!
//! Doc comments on inputs and outputs are published in the schemas, so they address API users.

mod actions;
mod analyses;
mod attachments;
mod briefing;
mod calculations;
mod comparison;
mod conclusion;
mod diagnosis;
mod findings;
mod hypotheses;
mod inbox;
pub(crate) mod incidents;
mod instructions;
mod items;
pub(crate) mod lessons;
mod logs;
mod moves;
mod note;
mod numbers;
mod predictions;
mod queries;
mod questions;
mod related;
mod report;
mod results;
pub(crate) mod seats;
mod source;
mod source_mode;
mod steps;
mod tally;
mod traps;
mod updates;

use crate::operation::Operation;
use serde::Deserialize;
use service_types::analyses::Descriptor;
use std::sync::Arc;
use utoipa::ToSchema;

/// A server's operations, each with its OpenAPI tag. Cheap to clone.
#[derive(Clone)]
pub(crate) struct Operations(Arc<[(&'static str, Arc<Operation>)]>);

impl Operations {
    pub fn new(analyses: &[Descriptor]) -> Self {
        let tagged = list_groups(analyses).into_iter().flat_map(|(tag, operations)| {
            operations.into_iter().map(move |operation| (tag, Arc::new(operation)))
        });
        Self(tagged.collect())
    }

    pub fn tagged(&self) -> &[(&'static str, Arc<Operation>)] {
        &self.0
    }

    pub fn all(&self) -> impl Iterator<Item = &Arc<Operation>> {
        self.0.iter().map(|(_, operation)| operation)
    }
}

fn list_groups(analyses: &[Descriptor]) -> Vec<(&'static str, Vec<Operation>)> {
    vec![
        ("Incidents", instructions::operations()),
        ("Incidents", seats::operations()),
        ("Incidents", briefing::operations()),
        ("Incidents", incidents::operations()),
        ("Incidents", related::operations()),
        ("Questions", inbox::operations()),
        ("Questions", questions::operations()),
        ("Queries", source::operations()),
        ("Queries", source_mode::operations()),
        ("Queries", queries::operations()),
        ("Queries", logs::operations()),
        ("Queries", diagnosis::operations()),
        ("Queries", comparison::operations()),
        ("Evidence", results::operations()),
        ("Evidence", calculations::operations()),
        ("Evidence", tally::operations()),
        ("Evidence", attachments::operations()),
        ("Analyses", analyses::operations(analyses)),
        ("Findings", findings::operations()),
        ("Findings", updates::operations()),
        ("Traps", traps::operations()),
        ("Hypotheses", hypotheses::operations()),
        ("Hypotheses", predictions::operations()),
        ("Hypotheses", steps::operations()),
        ("Hypotheses", conclusion::operations()),
        ("Actions and timeline", actions::operations()),
        ("Note", note::operations()),
        ("Post-mortem", report::operations()),
        ("Lists and search", items::operations()),
    ]
}

#[derive(Deserialize, ToSchema)]
struct NoInput {}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    /// OpenAPI has one namespace for the types of all modules.
    #[test]
    fn different_types_have_different_schema_names() {
        let operations =
            super::Operations::new(&[service_types::analyses::Descriptor::new("any", "", "")]);
        let mut seen = BTreeMap::new();
        let outputs: Vec<_> =
            operations.all().map(|operation| (operation.describe_output)()).collect();
        for (name, schema) in outputs.iter().flat_map(|output| &output.definitions) {
            assert_eq!(*seen.entry(name).or_insert(schema), schema, "{name}");
        }
    }
}
