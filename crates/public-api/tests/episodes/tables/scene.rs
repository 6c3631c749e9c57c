//! What the rows of several tables are made of. In each, a person acts at time zero.

use crate::harness::case::{Case, Rule};
use crate::harness::expect::Expect;
use crate::harness::series::{Exporter, counter, gauge, steps};
use crate::harness::time::{HOUR, MINUTE, near};

pub const ONSET: i64 = -20 * MINUTE;
/// The window after the action is over, and a rule with a range of five minutes has cleared.
pub const NOW: i64 = 12 * MINUTE;
/// A scrape, an evaluation and one of Inquest's steps can each be 30 seconds late.
pub const TOLERANCE_SECS: i64 = 90;
pub const SHARE: &str = r#"sum by (job) (rate(requests_total{code=~"5.."}[5m])) / sum by (job) (rate(requests_total[5m])) > 0.05"#;

/// The labels of the only target of most rows.
const SHOP: &str = r#"job="shop",instance="shop-1:80""#;

/// The source has four hours of healthy samples, 30 seconds apart.
pub fn act_under(rule: Rule) -> Case {
    Case::of_rules([rule]).scraped_from(-5 * HOUR + 11, 30).act(0)
}

/// As [`act_under`], for a rule about the shop, whose target is always up.
pub fn act_on_shop(rule: Rule) -> Case {
    act_under(rule).with(shop_gauge("up", |_| 1.0))
}

pub fn shop_gauge<V: Into<Option<f64>>>(
    name: &str,
    value: impl Fn(i64) -> V + 'static,
) -> Exporter {
    gauge(&format!("{name}{{{SHOP}}}"), value)
}

pub fn shop_counter<V: Into<Option<f64>>>(
    name: &str,
    rate: impl Fn(i64) -> V + 'static,
) -> Exporter {
    counter(&format!("{name}{{{SHOP}}}"), rate)
}

/// The shop's counters at a steady 100 requests a second.
pub fn shop_requests(error_share: impl Fn(i64) -> f64 + Copy + 'static) -> Exporter {
    shop_traffic(|_| 100.0, error_share)
}

pub fn shop_traffic(
    rate: impl Fn(i64) -> f64 + Copy + 'static,
    error_share: impl Fn(i64) -> f64 + Copy + 'static,
) -> Exporter {
    let select = |code: u16| format!(r#"requests_total{{{SHOP},code="{code}"}}"#);
    combine([
        counter(&select(200), move |at| rate(at) * (1.0 - error_share(at))),
        counter(&select(500), move |at| rate(at) * error_share(at)),
    ])
}

pub fn combine(exporters: impl IntoIterator<Item = Exporter>) -> Exporter {
    let mut exporters: Vec<_> = exporters.into_iter().collect();
    Box::new(move |scrape| exporters.iter_mut().flat_map(|exporter| exporter(scrape)).collect())
}

/// A value before the onset, from then until the action, and after it.
pub fn phases<V: Copy>(healthy: V, failing: V, afterwards: V) -> impl Fn(i64) -> V + Copy {
    steps(healthy, [(ONSET, failing), (0, afterwards)])
}

/// The incident recovered at the action, which gets the credit.
pub fn fixed_at_once() -> Vec<Expect> {
    Expect::fixed(near(0, TOLERANCE_SECS))
}
