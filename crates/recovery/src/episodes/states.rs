//! Tells a fault that has ended from one that has turned into another.
//!
//! Many exporters report only the present state, as a label. The series `scanner_state{state="outdated"}`
//! then ends both when the scanner is `ok` again, and when it becomes `unreachable`. Only the states that
//! it had before the fault are known to be healthy.

use super::comparison::remove_guards;
use super::query::{Part, tag};
use super::scope::write_names;
use evidence::query::promql::{parse, selectors};
use evidence::reading::Series;
use evidence::telemetry::{LabelRole, is_place_label};
use ledger::rules::episodes::RuleQuery;
use promql_parser::label::{MatchOp, Matcher};
use promql_parser::parser::VectorSelector;

/// A label with more values than this tells objects apart, and not the states of one.
const MAX_STATES: usize = 20;

/// The one gauge that a rule reads, if it selects that by labels which may name a state.
pub struct StateSurvey {
    failing: VectorSelector,
    /// The same without those labels.
    any_state: VectorSelector,
    state_labels: Vec<String>,
}

impl StateSurvey {
    pub fn new(query: &RuleQuery) -> Option<Self> {
        let comparison = remove_guards(&parse(&query.condition).ok()?);
        let [failing] = <[VectorSelector; 1]>::try_from(selectors(&comparison)).ok()?;
        // A counter of errors is absent until the first one, whatever other counters do.
        let text = comparison.to_string();
        let is_gauge = ["rate(", "increase(", "absent"].iter().all(|call| !text.contains(call));
        let mut any_state = failing.clone();
        let removed = any_state.matchers.matchers.extract_if(.., |found| !names_owner(&found.name));
        let state_labels: Vec<_> = removed.map(|matcher| matcher.name).collect();
        (is_gauge && failing.name.is_some() && !state_labels.is_empty()).then_some(Self {
            failing,
            any_state,
            state_labels,
        })
    }

    /// An instant query, for a time before the fault. Its result is empty if the series existed then.
    pub fn write_query(&self) -> String {
        let Self { failing, any_state, .. } = self;
        let names = write_names(self.state_labels.iter().map(String::as_str));
        let states = format!("count by ({names}) ({any_state}) unless on () {failing}");
        let absence = format!("absent({failing})");
        [tag(0, Part::OtherState, &states), tag(0, Part::Held, &absence)].join("\nor ")
    }

    /// PromQL that has a result while the failing state has given way to any but the `earlier` ones.
    pub fn conclude(&self, earlier: &[Series]) -> Option<String> {
        earlier.iter().find(|series| Part::Held.is_of(0, series))?;
        let states = earlier.iter().filter(|series| Part::OtherState.is_of(0, series));
        let usual: Vec<_> = states.map(|state| self.select(state)).collect();
        let Self { failing, any_state, .. } = self;
        let other = match usual.len() {
            0 => format!("count({any_state})"),
            1..=MAX_STATES => {
                let usual = usual.join(" or ");
                format!("count({any_state} unless ({usual})) or absent(count({usual}))")
            }
            _ => return None,
        };
        Some(format!("({other}) unless on () {failing}"))
    }

    fn select(&self, state: &Series) -> String {
        let mut selector = self.any_state.clone();
        let to_matcher = |name: &String| {
            Matcher::new(MatchOp::Equal, name, state.label(name).unwrap_or_default())
        };
        selector.matchers.matchers.extend(self.state_labels.iter().map(to_matcher));
        selector.to_string()
    }
}

/// Whether the label says whose state it is.
fn names_owner(label: &str) -> bool {
    use LabelRole::{Ephemeral, Instance, Namespace, Pod, Target, Workload};
    let roles = [Ephemeral, Instance, Namespace, Pod, Target, Workload];
    roles.iter().any(|role| role.includes(label)) || is_place_label(label)
}
