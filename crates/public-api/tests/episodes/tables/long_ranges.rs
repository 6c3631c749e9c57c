//! Rules whose averages still contain the outage long after the fix.

use super::scene::{NOW, TOLERANCE_SECS, act_on_shop, phases, shop_counter, shop_requests};
use crate::harness::case::{Case, Rule};
use crate::harness::expect::Expect::{self, LevelAfter, Omits, Says, Verdict};
use crate::harness::expect::Text::{Change, Now};
use crate::harness::series::steps;
use crate::harness::time::{MINUTE, near};
use ledger::rules::assessment::Judgement::Recovered;

/// The time between two of the rare events.
const EVENT_SECS: i64 = 115;

table! {
    // The shortest window is a recorded average of five minutes.
    a_guarded_burn_rate_is_dated_by_its_shortest_window:
        burn().measure(NOW, Expect::fixed(-TOLERANCE_SECS..=5 * MINUTE + 30)),
    a_guarded_burn_rate_has_the_figures_of_its_shortest_window:
        burn().measure(NOW, [Says(Now, "from 20% at worst"), LevelAfter(0.0..=0.01)]),
    the_range_of_a_subquery_does_not_delay_the_recovery:
        change_rarely().measure(NOW, Expect::fixed(near(0, EVENT_SECS + TOLERANCE_SECS))),
    events_before_the_fix_are_not_counted_as_since_it:
        change_rarely().measure(NOW, [Verdict(Recovered), Omits(Now, r"^[\d.]*[1-9][\d.]* since")]),
    // A figure that is not the level since the fix must name its range.
    traffic_that_returns_under_a_recorded_rate: act_on_shop(build_traffic_rule())
        .with(shop_counter("stamps_total", steps(50.0, [(-50 * MINUTE, 0.0), (0, 50.0)])))
        .measure(NOW, [Verdict(Recovered), Says(Now, r"^(50|49\.\d)\b|\b30 min")]),
    rare_events_of_a_new_counter: act_on_shop(Rule::new("increase(labels_refused_total[5m]) > 0"))
        .with(shop_counter("labels_refused_total", phases(None, Some(0.0182), Some(0.0))))
        .measure(NOW, [Verdict(Recovered), Says(Change, r"^0 |\b5 min")]),
}

/// Two windows and a minimum of traffic. The errors rise from 0.1% to 20%.
fn burn() -> Case {
    let record_rate = |range: &str| format!("sum by (job) (rate(requests_total[{range}]))");
    let record_share = |range: &str| {
        let errors = format!(r#"sum by (job) (rate(requests_total{{code="500"}}[{range}]))"#);
        (format!("job:errors:ratio_{range}"), format!("{errors} / {}", record_rate(range)))
    };
    let traffic = ("job:requests:rate_1h".to_owned(), record_rate("1h"));
    let expr = "job:errors:ratio_1h > 0.01 and job:errors:ratio_5m > 0.01 \
        and on (job) job:requests:rate_1h >= 1";
    let records = [record_share("1h"), record_share("5m"), traffic].into();
    act_on_shop(Rule { records, ..Rule::new(expr) }).with(shop_requests(phases(0.001, 0.2, 0.001)))
}

fn change_rarely() -> Case {
    let rate = steps(0.0, [(-30 * MINUTE, 1.0 / EVENT_SECS as f64), (0, 0.0)]);
    act_on_shop(Rule::new("increase(max(leader_changes_total)[15m:1m]) >= 4"))
        .with(shop_counter("leader_changes_total", rate))
}

fn build_traffic_rule() -> Rule {
    let rate = "sum by (job) (rate(stamps_total[30m]))";
    let records = [("job:stamps:rate_30m".to_owned(), rate.to_owned())].into();
    Rule { records, hold_secs: 5 * MINUTE, ..Rule::new("job:stamps:rate_30m == 0") }
}
