//! Rules that clear because their metric has lost its value, while its exporter goes on.

use super::scene::{NOW, act_on_shop, combine, fixed_at_once, phases, shop_counter, shop_gauge};
use crate::harness::case::{Case, Rule};
use crate::harness::expect::Expect::{self, Doubted, Outcomes, Says};
use crate::harness::expect::Text::Change;
use crate::harness::series::gauge;
use ledger::rules::episodes::Doubt::{self, DataMissing, OtherState};
use ledger::rules::episodes::RuleStatus::Unconfirmed;

table! {
    the_earlier_state_returns: change_state("ok").measure(NOW, fixed_at_once()),
    one_bad_state_becomes_another: change_state("unreachable").measure(NOW, doubted(OtherState)),
    a_share_becomes_zero_of_zero: act_on_shop(Rule::new("ready / (ready + broken) <= 0.5"))
        .with(shop_gauge("ready", phases(3.0, 1.0, 0.0)))
        .with(shop_gauge("broken", phases(0.0, 2.0, 0.0)))
        .measure(NOW, doubted(DataMissing)),
    two_leaders_become_none: act_on_shop(Rule::new("count by (job) (is_leader == 1) > 1"))
        .with(gauge(&select("is_leader", "member", "a"), phases(1.0, 1.0, 0.0)))
        .with(gauge(&select("is_leader", "member", "b"), phases(0.0, 1.0, 0.0)))
        .measure(NOW, doubted(DataMissing)),
    a_count_that_is_younger_than_its_range_reads_as_a_rate:
        act_on_shop(Rule::new("increase(refused_total[1h]) > 0"))
            .with(shop_counter("refused_total", phases(0.0, 0.2, 0.2)))
            .measure(NOW, [Says(Change, r"^0\.2/s after the action, from 0\.2/s")]),
}

fn doubted(doubt: Doubt) -> Vec<Expect> {
    [Expect::cleared_as(&[Unconfirmed]), vec![Doubted(doubt), Outcomes(&["inconclusive"])]].concat()
}

/// The exporter reports only the present state.
fn change_state(afterwards: &'static str) -> Case {
    let present = phases("ok", "outdated", afterwards);
    let report = |state: &'static str| {
        gauge(&select("scanner", "state", state), move |at| (present(at) == state).then_some(1.0))
    };
    act_on_shop(Rule::new(r#"scanner{state="outdated"} == 1"#))
        .with(combine(["ok", "outdated", "unreachable"].map(report)))
}

fn select(metric: &str, label: &str, value: &str) -> String {
    format!(r#"{metric}{{job="shop",instance="shop-1:80",{label}="{value}"}}"#)
}
