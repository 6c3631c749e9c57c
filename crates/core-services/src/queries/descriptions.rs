//! Finds the title and unit that are recorded with a query of metrics.

use super::Queries;
use evidence::query::promql::{share_unit_of, unit_of};
use evidence::query::{MetricDescription, MetricUse, QuerySpec};
use scan::changes::describe_metric;

impl Queries {
    /// The catalog comes before the source's metadata. Returns `None` if neither adds to the query.
    pub(crate) fn describe_query(
        &self,
        source: &str,
        spec: &QuerySpec,
    ) -> Option<MetricDescription> {
        let used = spec.is_promql().then(|| MetricUse::find(spec.text()))??;
        let custom = self.custom_entries.get().cloned().unwrap_or_default();
        let mut description = describe_metric(&used, &custom);
        let declared = self.sources.recall_description(source, &used).unwrap_or_default();
        if description.title.is_empty() {
            (description.title, description.family) = (declared.title, declared.family);
        }
        if description.unit.is_empty() {
            description.unit = declared.unit;
        }
        // A unit in the metric's name comes first. The rate of any counter is "per second".
        let named = unit_of(spec.text());
        if !["", "per second"].contains(&named.as_str()) || share_unit_of(spec.text()).is_some() {
            description.unit.clear();
        }
        (!description.title.is_empty() || description.find_unit().is_some()).then_some(description)
    }
}
