//! The requests for pages of a search's lines, and their sort order.

use super::{MAX_LINES, PAGE_LINES, Plan, Planner, build_aggregation_body};
use crate::annotation::Part;
use crate::levels::count_levels;
use crate::schema::FieldType;
use evidence::responses::elasticsearch::histogram;
use serde_json::{Value, json};
use service_types::explore::{LogSearch, Task};

#[derive(Clone, Copy)]
pub(super) enum Order {
    Ascending,
    Descending,
}

impl Order {
    fn name(self) -> &'static str {
        match self {
            Self::Ascending => "asc",
            Self::Descending => "desc",
        }
    }
}

impl Planner<'_> {
    /// The first lines with a histogram of all. A source that permits no documents, because it is
    /// stressed, gets the alternative with only the histogram.
    pub(super) fn plan_first_page(&self, query: &Value) -> Result<Plan, String> {
        let aggregations = json!({ histogram::AGGREGATION: self.build_histogram() });
        let with_lines = json!({
            "query": query, "size": PAGE_LINES, "sort": self.build_sort()?,
            "track_total_hits": true, "aggs": aggregations,
        });
        let without_lines = build_aggregation_body(query, aggregations);
        let alternatives = vec![
            self.annotate(&Task::Lines, Part::Main, self.window, with_lines),
            self.annotate(&Task::Lines, Part::WithoutLines, self.window, without_lines),
        ];
        Ok(Plan { alternatives, companion: None })
    }

    pub(super) fn build_page_body(&self, query: &Value, offset: u32) -> Result<Value, String> {
        if offset.saturating_add(PAGE_LINES) > MAX_LINES {
            return Err(format!("only the first {MAX_LINES} lines can be listed"));
        }
        Ok(json!({
            "query": query, "from": offset, "size": PAGE_LINES, "sort": self.build_sort()?,
            "track_total_hits": true,
        }))
    }

    /// Counts lines over time, and by level if the index has a way to tell levels.
    fn build_histogram(&self) -> Value {
        let interval = histogram::choose_interval(self.window);
        let mut bars = histogram::count_per(&self.search.time_field, interval);
        if let Some(levels) = count_levels(self.schema)
            && let Some(bars) = bars.as_object_mut()
        {
            bars.insert("aggs".to_owned(), levels);
        }
        bars
    }

    /// The search's order. Lines with the same value of a sorted field come newest first.
    pub(crate) fn build_sort(&self) -> Result<Vec<Value>, String> {
        let LogSearch { sort, time_field, .. } = self.search;
        let order = if sort.is_ascending { Order::Ascending } else { Order::Descending };
        if sort.field.is_empty() || sort.field == *time_field {
            return Ok(self.sort_by_time(order));
        }
        let mut keys = vec![self.sort_by(&self.find_exact(&sort.field)?, order, "keyword")];
        keys.extend(self.sort_by_time(Order::Descending));
        Ok(keys)
    }

    /// Lines of the same time follow the order in which they were indexed.
    pub(super) fn sort_by_time(&self, order: Order) -> Vec<Value> {
        vec![self.sort_by(&self.search.time_field, order, "date"), json!({ "_doc": order.name() })]
    }

    /// All indices must sort by the same type. `unmapped_type` sets it for those that lack the field,
    /// and `numeric_type` for those that disagree. `default_type` is for a field that the schema lacks.
    fn sort_by(&self, field: &str, order: Order, default_type: &str) -> Value {
        let order = order.name();
        if let Some(common) = self.find_common_type(field) {
            return json!({ field: { "order": order, "unmapped_type": common, "numeric_type": common } });
        }
        let unmapped = match self.schema.list_types(field).first().map(String::as_str) {
            None => default_type,
            // These types cannot be instantiated without settings of their own.
            Some("scaled_float") => "double",
            Some("constant_keyword" | "wildcard") => "keyword",
            Some(plain) => plain,
        };
        json!({ field: { "order": order, "unmapped_type": unmapped } })
    }

    /// The type to which a field's values can be converted, if its indices disagree about their type.
    fn find_common_type(&self, field: &str) -> Option<&'static str> {
        let types = self.schema.list_types(field);
        if types.len() > 1 && self.schema.find_type(field) == Some(FieldType::Number) {
            Some("double")
        } else if types == ["date", "date_nanos"] {
            Some("date_nanos")
        } else {
            None
        }
    }
}
