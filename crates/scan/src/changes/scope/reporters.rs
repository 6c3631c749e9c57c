//! Lists the processes that report a measurement, for an analysis that knows what this says about them.

use super::target_list::write_grouping;
use super::{ScopeFinder, choose_edges};
use crate::changes::fetch::labels::Labels;
use crate::changes::fetch::promql::{join_matchers, select, tag};
use crate::changes::fetch::series::Series;
use evidence::telemetry::spellings::list_spellings;
use ledger::rules::scope::{Member, match_values};
use std::collections::BTreeSet;

/// A measurement with few series that only one kind of process has.
pub(crate) struct Marker<Kind> {
    pub kind: Kind,
    /// A name that [`list_spellings`] knows.
    pub measurement: &'static str,
    pub must_be_positive: bool,
}

pub(crate) struct Reporter<Kind> {
    pub kind: Kind,
    /// Its job and instance, and those of its labels that the scope or the alert uses.
    pub labels: Labels,
    pub part: Member,
}

impl<Kind> Marker<Kind> {
    fn write_query(&self, kept_labels: &str, matchers: &str) -> String {
        let selectors = (list_spellings(self.measurement).into_iter())
            .map(|spelling| select(&spelling.metric, &join_matchers(&spelling.matcher, matchers)));
        let any = selectors.into_iter().collect::<Vec<_>>().join(" or ");
        let condition = if self.must_be_positive { " > 0" } else { "" };
        tag(&format!("count by ({kept_labels}) (({any}){condition})"), self.measurement)
    }
}

impl<Kind> Reporter<Kind> {
    /// The value is empty if the process lacks the label.
    pub fn read(&self, label: &str) -> &str {
        self.labels.get(label).map_or("", String::as_str)
    }
}

impl ScopeFinder<'_> {
    /// Reads the whole environment at a time before the fault, which may have ended some processes.
    pub(crate) fn list_reporters<Kind: Copy>(
        &mut self,
        markers: &[Marker<Kind>],
        label_filter: &str,
    ) -> Vec<Reporter<Kind>> {
        let scope = &self.scope;
        let mut kept =
            BTreeSet::from([scope.namespace_label(), scope.service_label(), "job", "instance"]);
        kept.extend(self.search.labels.keys().map(String::as_str));
        kept.extend(scope.places.iter().map(|place| place.label.as_str()));
        let kept = write_grouping(kept);
        let places = (scope.places.iter().filter(|place| !place.is_external))
            .map(|place| match_values(&place.label, place.list_values().chain([""])));
        let matchers =
            join_matchers(&places.into_iter().collect::<Vec<_>>().join(","), label_filter);
        let queries = markers.iter().map(|marker| marker.write_query(&kept, &matchers));
        let text = queries.collect::<Vec<_>>().join(" or ");
        let all = self.client.query_instant("", &text, choose_edges(self.search.windows).start);
        let to_reporter = |Series { name, labels, .. }| {
            let kind = markers.iter().find(|marker| marker.measurement == name)?.kind;
            Some(Reporter { kind, part: self.target_list.locate(&labels), labels })
        };
        all.into_iter().flatten().filter_map(to_reporter).collect()
    }
}
