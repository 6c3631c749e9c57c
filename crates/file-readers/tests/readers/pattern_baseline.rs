use crate::shop::{self, BASELINE, BASELINE_HALVES, FIRST_INCIDENT, Window};
use file_readers::files::readers::log::Level;
use file_readers::logs::patterns::{Change, Entry, Miner, Patterns, Period, SourceCount};
use std::time::Duration;

const MINUTE: Duration = Duration::from_secs(60);

fn mine_shop(current: Window, baseline: Window) -> Patterns {
    let mut miner = Miner::default();
    for (window, period) in [(current, Period::Current), (baseline, Period::Baseline)] {
        for document in shop::list_documents(window) {
            let mut entry = Entry::new(document["message"].as_str().expect("a message"));
            entry.level = document["log"]["level"].as_str().and_then(Level::parse_value);
            entry.service = document["service"]["name"].as_str();
            entry.stack_trace = document["error"]["stack_trace"].as_str();
            entry.period = period;
            miner.add(&entry);
        }
    }
    miner.finish()
}

/// Takes messages with their numbers of entries now and in the baseline.
fn mine(messages: &[(&str, usize, usize)], baseline_weight: f64) -> Patterns {
    let mut miner = Miner::default();
    for (message, now, before) in messages {
        let mut entry = Entry::new(message);
        (0..*now).for_each(|_| _ = miner.add(&entry));
        (entry.period, entry.weight) = (Period::Baseline, baseline_weight);
        (0..*before).for_each(|_| _ = miner.add(&entry));
    }
    miner.finish()
}

#[test]
fn the_first_incidents_cause_comes_before_its_symptom() {
    let mined = mine_shop(FIRST_INCIDENT, BASELINE);
    let ranked = mined.compare(Duration::from_secs(353), Duration::from_secs(410), &[]);
    let [orders, history, gateway] = [0, 1, 2].map(|index| ranked[index].pattern);
    assert!(ranked[..3].iter().all(|it| it.change == Change::New && !it.needs_count));
    assert_eq!(orders.template, "request failed: timeout exceeded when trying to connect");
    assert_eq!(orders.frame.as_deref(), Some("saveOrder"));
    assert_eq!(orders.current.count + history.current.count, 702);
    assert_eq!((gateway.current.count, gateway.services.concat().as_str()), (705, "gateway"));
}

#[test]
fn healthy_windows_have_no_significant_change() {
    let [first, second] = BASELINE_HALVES;
    for mined in [mine_shop(first, second), mine_shop(second, first)] {
        let ranked = mined.compare(MINUTE, MINUTE, &[]);
        assert!(!ranked[0].change.is_significant(), "{:?}", ranked[0]);
    }
}

#[test]
fn rates_are_compared_and_ranked() {
    let messages = [
        ("INFO steady", 100, 200),
        ("INFO vanished", 0, 100),
        ("ERROR once", 1, 0),
        ("INFO appeared", 500, 0),
        ("WARN grew", 100, 20),
        ("INFO shrank", 10, 200),
        ("ERROR broke", 20, 0),
    ];
    let mined = mine(&messages, 1.0);
    let ranked = mined.compare(MINUTE, 2 * MINUTE, &[]);
    let ranked: Vec<_> =
        ranked.iter().map(|it| format!("{} {:?}", it.pattern.template, it.change)).collect();
    assert_eq!(
        ranked.join(", "),
        "broke New, grew Grown, once Rare, appeared New, vanished Gone, shrank Shrunk, steady Unchanged"
    );
}

#[test]
fn absence_from_a_sample_is_settled_by_a_count() {
    let mined = mine(&[("ERROR broke", 200, 0), ("ERROR usual", 100, 10)], 10.0);
    let judge = |counts: &[SourceCount]| {
        let ranked = mined.compare(MINUTE, MINUTE, counts);
        ranked
            .iter()
            .find(|it| it.pattern.template == "broke")
            .map(|it| (it.change, it.needs_count))
    };
    let counted =
        |count| [SourceCount { id: mined.patterns[0].id, period: Period::Baseline, count }];
    assert_eq!(judge(&[]), Some((Change::New, true)));
    assert_eq!(judge(&counted(0)), Some((Change::New, false)));
    assert_eq!(judge(&counted(190)), Some((Change::Unchanged, false)));
}
