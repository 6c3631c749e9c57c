//! The requests that return no lines: top values, completions, index names, counts and percentiles.

use super::{MAX_VALUES, Plan, Planner};
use crate::annotation::{Annotation, Part};
use crate::filter::all_of;
use crate::schema::FieldType;
use crate::values::VALUES;
use evidence::responses::elasticsearch::fields;
use evidence::responses::elasticsearch::series::{self, Grouping};
use serde_json::{Value, json};
use service_types::explore::Task;

/// Daily and rolled-over indices are grouped only after they arrive, so a short list needs many.
const MAX_INDICES: u32 = 500;

impl Planner<'_> {
    pub(super) fn build_top_values_body(
        &self,
        query: &Value,
        field: &str,
    ) -> Result<Value, String> {
        let mut aggregations = count_values(&self.find_exact(field)?, MAX_VALUES);
        self.add_omitted_count(&mut aggregations, &[field.to_owned()]);
        Ok(build_aggregation_body(query, aggregations))
    }

    /// Asks for a field's values in all lines of the window, whatever the search. Only a keyword can be
    /// searched by prefix, so the values of other types are filtered when they are read.
    pub(super) fn build_completion_body(&self, field: &str, prefix: &str) -> Result<Value, String> {
        let exact = self.find_exact(field)?;
        let mut clauses = Vec::new();
        if !prefix.is_empty() && self.schema.find_type(&exact) == Some(FieldType::Keyword) {
            clauses.push(json!({ "prefix": { exact.as_str(): prefix } }));
        }
        Ok(build_aggregation_body(&all_of(clauses), count_values(&exact, MAX_VALUES)))
    }

    /// Tries the patterns for all indices, and last the search's own.
    pub(super) fn plan_indices(&self) -> Plan {
        let body = build_aggregation_body(&all_of(Vec::new()), count_values("_index", MAX_INDICES));
        let request = |index: &String| {
            let annotation = Annotation::new(self.search, &Task::Indices, Part::Main);
            self.annotate_for_index(index, annotation, self.window, body.clone())
        };
        let indices = self.all_indices.iter().chain([&self.search.index]);
        Plan { alternatives: indices.map(request).collect(), companion: None }
    }

    /// Asks for the number of lines, or the percentiles of a field, for each value of the fields `by`.
    pub(super) fn build_grouped_body(
        &self,
        query: &Value,
        by: &[String],
        over_time: bool,
        percentiles_of: Option<&str>,
    ) -> Result<Value, String> {
        // The three percentiles multiply the series as a further field would.
        let dimensions = by.len() + usize::from(percentiles_of.is_some());
        let size = choose_values_per_field(dimensions, over_time)
            .ok_or("counts can be grouped by two fields, and percentiles by one")?;
        if matches!(by, [first, second] if first == second) {
            return Err("the two fields are the same".to_owned());
        }
        let exact: Vec<_> =
            by.iter().map(|field| self.find_exact(field)).collect::<Result<_, _>>()?;
        let groupings: Vec<_> =
            by.iter().zip(&exact).map(|(label, field)| Grouping { label, field, size }).collect();
        let time =
            if over_time { Some((self.search.time_field.as_str(), self.window)) } else { None };
        let mut aggregations = series::build_aggregations(&groupings, time, percentiles_of);
        self.add_omitted_count(&mut aggregations, by);
        Ok(build_aggregation_body(query, aggregations))
    }

    /// A field that is text in only some indices is grouped by a keyword form that the others lack.
    /// This counts the lines that are left out that way, so that the result is marked as partial.
    fn add_omitted_count(&self, aggregations: &mut Value, grouped: &[String]) {
        let mut keyword_forms = Vec::new();
        for field in grouped {
            if self.schema.find_type(field) == Some(FieldType::Mixed)
                && let Ok(exact) = self.find_exact(field)
            {
                keyword_forms.push((field.as_str(), exact));
            }
        }
        if !keyword_forms.is_empty()
            && let Some(aggregations) = aggregations.as_object_mut()
        {
            aggregations.insert(fields::OMITTED.to_owned(), fields::count_omitted(&keyword_forms));
        }
    }
}

/// Keeps a table to 100 rows, and a chart over time to a few dozen series, where it is still
/// readable. `None` for more than two dimensions.
fn choose_values_per_field(dimensions: usize, over_time: bool) -> Option<u32> {
    match (dimensions, over_time) {
        (0 | 1, false) => Some(50),
        (0 | 1, true) | (2, false) => Some(10),
        (2, true) => Some(5),
        _ => None,
    }
}

/// A body that returns aggregations and the exact total, but no lines.
pub(crate) fn build_aggregation_body(query: &Value, aggregations: Value) -> Value {
    json!({ "query": query, "size": 0, "track_total_hits": true, "aggs": aggregations })
}

/// The aggregation for the `size` most frequent values of a field.
fn count_values(field: &str, size: u32) -> Value {
    json!({ VALUES: { "terms": { "field": field, "size": size } } })
}
