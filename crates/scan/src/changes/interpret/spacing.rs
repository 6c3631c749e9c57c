//! Estimates how often series are scraped, from the number of their samples in a range.

use crate::changes::fetch::client::{Client, Range};
use crate::changes::fetch::promql::{join_first, select};
use crate::changes::fetch::series::Series;
use evidence::query::promql::parse;
use evidence::query::{Query, QuerySpec};
use evidence::reading;
use evidence::time::Window;
use promql_parser::parser::{Expr, MatrixSelector, VectorSelector};
use promql_parser::util::{ExprVisitor, walk_expr};
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::time::Duration;

const SCRAPE_INTERVALS: [u32; 11] = [1, 2, 5, 10, 15, 20, 30, 60, 120, 300, 600];
const DEFAULT_SCRAPE_SECS: u32 = 15;
/// The short range suits a series that has just begun, and the long one a series that is scraped rarely.
const RANGES_SECS: [u32; 2] = [120, 1_200];
/// A window is probed at several times, because a series may exist in only a part of it.
const PROBE_STEPS: u32 = 8;
const SELECTOR_LABEL: &str = "probed_selector";
const RANGE_LABEL: &str = "probed_range";

/// `None` if the samples are too few to tell.
fn estimate_interval(range_secs: u32, samples: f64) -> Option<u32> {
    // A range can hold one sample more than it has intervals.
    let least = 0.95 * f64::from(range_secs) / samples;
    SCRAPE_INTERVALS.into_iter().find(|interval| samples >= 2.0 && f64::from(*interval) >= least)
}

/// The typical seconds between the samples of a metric.
pub(in crate::changes) fn find_scrape_interval(
    client: &mut Client<'_>,
    name: &str,
    matchers: &str,
    range: Range,
) -> i64 {
    let measure = |secs: u32| {
        let text = format!("quantile(0.5, count_over_time({}[{secs}s]))", select(name, matchers));
        let counts = client.query_range("the scrape interval", &text, range).unwrap_or_default();
        estimate_interval(secs, counts.first().map_or(0.0, Series::max_value))
    };
    RANGES_SECS.into_iter().find_map(measure).unwrap_or(DEFAULT_SCRAPE_SECS).into()
}

/// Collects the selectors that have a range.
struct RangeSelectors(Vec<VectorSelector>);

impl ExprVisitor for RangeSelectors {
    type Error = Infallible;

    fn pre_visit(&mut self, expr: &Expr) -> Result<bool, Infallible> {
        if let Expr::MatrixSelector(MatrixSelector { vs: selector, .. }) = expr
            && !self.0.contains(selector)
        {
            self.0.push(selector.clone());
        }
        Ok(true)
    }
}

/// A query that counts the samples in the ranges of a PromQL `query`, for [`read_scrape_probe`]. If
/// it has none, or is in a dialect that cannot be parsed, the samples of `up` are counted.
pub fn plan_scrape_probe(query: &Query) -> Query {
    let mut selectors = RangeSelectors(Vec::new());
    if let Ok(expr) = parse(query.ask.text()) {
        let Ok(_) = walk_expr(&mut selectors, &expr);
    }
    if selectors.0.is_empty() {
        selectors.0.push(VectorSelector::from("up"));
    }
    let mut parts = Vec::new();
    for (index, selector) in selectors.0.iter().enumerate() {
        for secs in RANGES_SECS {
            let range =
                MatrixSelector { vs: selector.clone(), range: Duration::from_secs(secs.into()) };
            // An interval is set for each job, whose oldest series shows it best.
            let mut part = format!("max by (job) (count_over_time({range}))");
            for (label, value) in
                [(SELECTOR_LABEL, index.to_string()), (RANGE_LABEL, secs.to_string())]
            {
                part = format!(r#"label_replace({part}, "{label}", "{value}", "", "")"#);
            }
            parts.push(part);
        }
    }
    let step_secs = (u32::try_from(query.window.secs()).unwrap_or(u32::MAX) / PROBE_STEPS).max(1);
    let end = query.window.end;
    let window = Window { start: end.plus_secs(-i64::from(step_secs * PROBE_STEPS)), end };
    Query { ask: QuerySpec::promql_range(join_first(&parts).0, step_secs), window }
}

/// The scrape interval of the slowest job, because a sum would lose any series that has no rate. `None`
/// if no series has enough samples.
pub fn read_scrape_probe(counts: &[reading::Series]) -> Option<u32> {
    let mut intervals = BTreeMap::new();
    for series in counts {
        let read = |label: &str| {
            series.labels.iter().find(|(name, _)| name == label).map(|(_, value)| value.clone())
        };
        let samples = series.points.iter().map(|point| point.value.value()).fold(0.0, f64::max);
        let range_secs = read(RANGE_LABEL).and_then(|secs| secs.parse().ok());
        if let Some(secs) = range_secs.and_then(|secs| estimate_interval(secs, samples)) {
            // A range that a series does not fill makes its interval seem longer.
            let shortest = intervals.entry([SELECTOR_LABEL, "job"].map(read)).or_insert(secs);
            *shortest = secs.min(*shortest);
        }
    }
    intervals.into_values().max()
}
