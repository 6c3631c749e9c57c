//! The requests for random samples, in which patterns, differing fields and the values of a wildcard
//! are found. The selected lines, usually warnings and errors, are sampled apart from the others, so
//! that rare ones are not missed.

use super::{Plan, Planner};
use crate::annotation::Part;
use crate::differences::NO_DURATION;
use crate::filter::{all_of, any_of, exists, match_filters};
use crate::levels::match_severe;
use crate::schema::FieldType;
use crate::values::WildcardValues;
use analysis::framework::baseline::{choose_windows, start_at_onset};
use evidence::query::{Query, QuerySpec};
use evidence::responses::elasticsearch::sample;
use evidence::telemetry::{FieldRole, ORIGINAL_FIELD};
use evidence::time::Window;
use serde_json::{Value, json};
use service_types::explore::{Baseline, Filter, Selection, Task};

/// How many lines are read for the values of a wildcard. It gives each share to within about five
/// percentage points.
const WILDCARD_LINES: u32 = 500;
/// A mapping that predefines ECS has many duration fields, few of which are in use. This keeps the
/// request that names them short enough to record.
const MAX_DURATION_FIELDS: usize = 150;
/// The lines of each slice of time when a response was too large to read: a tenth of the usual maximum.
const SMALL_SLICE_LINES: u32 = 10;

impl Planner<'_> {
    pub(super) fn plan_patterns(&self, query: &Value, baseline: Baseline) -> Plan {
        self.sample_both_windows(query, baseline, &|baseline| Task::Patterns { baseline })
    }

    pub(super) fn plan_fields(&self, query: Value, selection: &Selection) -> Result<Plan, String> {
        // Slow lines and errors from before the onset would hide those of the incident.
        let since_onset = start_at_onset(self.window, self.onset);
        match selection {
            Selection::Window(Baseline::Omitted) => Err("no baseline is given".to_owned()),
            Selection::Window(baseline) => {
                let to_task = |baseline| Task::Fields { selection: Selection::Window(baseline) };
                Ok(self.sample_both_windows(&query, *baseline, &to_task))
            }
            Selection::Matching(filters) if filters.is_empty() => {
                Err("no filter selects the lines".to_owned())
            }
            Selection::Matching(filters) => {
                let selected = match_filters(filters, self.schema);
                Ok(self.sample_selection(selection.clone(), &query, Some(&selected), self.window))
            }
            Selection::Severe => {
                let selected = match_severe(self.schema)
                    .ok_or("the index has no known level or message field")?;
                Ok(self.sample_selection(Selection::Severe, &query, Some(&selected), since_onset))
            }
            Selection::Slowest(named) => {
                let fields = self.list_duration_fields(named)?;
                let field = match fields.as_slice() {
                    [] => return Err(NO_DURATION.to_owned()),
                    [only] => (*only).to_owned(),
                    // The name stays empty, and the sample shows which field is in use.
                    _ => String::new(),
                };
                let timed = all_of(vec![query, any_of(fields.into_iter().map(exists).collect())]);
                Ok(self.sample_selection(Selection::Slowest(field), &timed, None, since_onset))
            }
        }
    }

    pub(super) fn build_wildcard_body(
        &self,
        query: Value,
        template: &str,
        wildcard: u32,
        filters: &[Filter],
    ) -> Result<Value, String> {
        // Refuses a wildcard that the template lacks, before anything is sent.
        WildcardValues::new(template, wildcard)?;
        let shuffled = sample::shuffle(&all_of(vec![query, match_filters(filters, self.schema)]));
        Ok(json!({ "query": shuffled, "size": WILDCARD_LINES, "track_total_hits": true }))
    }

    /// Samples the lines of `query`, and separately those of them that match `selected`.
    pub(crate) fn build_sample_body(
        &self,
        query: &Value,
        selected: Option<&Value>,
        window: Window,
    ) -> Value {
        let mut body = sample::build_request(query, selected, &self.search.time_field, window);
        if let Some(fields) = self.choose_sampled_fields() {
            sample::edit_hits(&mut body, "_source", &fields);
        }
        body
    }

    /// The `_source` of sampled lines. The original text repeats the whole record, so it is left out
    /// unless it is the only message.
    pub(crate) fn choose_sampled_fields(&self) -> Option<Value> {
        let is_repeated = self.schema.find_type(ORIGINAL_FIELD).is_some()
            && !self.schema.list(FieldRole::Message).is_empty();
        is_repeated.then(|| json!({ "excludes": [ORIGINAL_FIELD] }))
    }

    /// `to_task` gives the task to record, with an automatic baseline replaced by its window.
    fn sample_both_windows(
        &self,
        query: &Value,
        baseline: Baseline,
        to_task: &dyn Fn(Baseline) -> Task,
    ) -> Plan {
        let (window, baseline) = choose_windows(self.window, self.onset, baseline);
        let task = to_task(baseline.map_or(Baseline::Omitted, Baseline::Window));
        let severe = match_severe(self.schema);
        let request = |part, window| {
            let body = self.build_sample_body(query, severe.as_ref(), window);
            self.annotate(&task, part, window, body)
        };
        Plan {
            alternatives: vec![request(Part::Main, window)],
            companion: baseline.map(|baseline| request(Part::Companion, baseline)),
        }
    }

    /// One request for both sides of a comparison of fields within one window.
    fn sample_selection(
        &self,
        selection: Selection,
        query: &Value,
        selected: Option<&Value>,
        window: Window,
    ) -> Plan {
        let body = self.build_sample_body(query, selected, window);
        self.annotate(&Task::Fields { selection }, Part::Main, window, body).into()
    }

    /// The field that the user or else the source's configuration names. Without either, all numeric
    /// fields that look like durations.
    fn list_duration_fields<'s>(&'s self, named: &'s str) -> Result<Vec<&'s str>, String> {
        let chosen =
            if named.is_empty() { self.schema.roles.get(FieldRole::Duration) } else { Some(named) };
        if let Some(field) = chosen {
            self.check_numeric(field)?;
            return Ok(vec![field]);
        }
        let mut fields = self.schema.list(FieldRole::Duration);
        fields.retain(|field| self.schema.find_type(field) == Some(FieldType::Number));
        fields.truncate(MAX_DURATION_FIELDS);
        Ok(fields)
    }
}

/// The same request for fewer lines, if it takes a sample that can be smaller.
pub fn shrink_sample(query: &Query) -> Option<Query> {
    let QuerySpec::QueryDsl { index, text, time_field } = &query.ask else { return None };
    let mut body: Value = serde_json::from_str(text).ok()?;
    sample::edit_hits(&mut body, "size", &json!(SMALL_SLICE_LINES));
    let spec = QuerySpec::dsl(index, body.to_string(), time_field);
    if spec == query.ask {
        return None;
    }
    Some(Query { ask: spec, window: query.window })
}
