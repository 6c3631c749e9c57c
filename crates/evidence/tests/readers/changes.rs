//! The changes of series, their order, and the headline that states the values of the first.

use evidence::reading::{
    Data, Headline, Outcome, Point, Reading, Series, Shift, ShiftKind, rank_changes_with,
};
use evidence::time::{Micros, Window};
use evidence::values::number::Number;
use proptest::prelude::*;

/// One point a minute, starting `from` minutes after midnight.
fn series(pod: &str, from: i64, values: impl IntoIterator<Item = f64>) -> Series {
    let point = |(minute, value): (i64, f64)| Point {
        at: Micros::from_secs(60 * minute),
        value: Number::parse(&value.to_string()).expect("a number"),
    };
    let labels = [("job", "api"), ("pod", pod)].map(|(key, value)| (key.into(), value.into()));
    Series::new(labels.into(), (from..).zip(values).map(point).collect(), 0)
}

/// Each level for its number of minutes.
fn levels(parts: &[(f64, usize)]) -> Vec<f64> {
    parts.iter().flat_map(|&(value, minutes)| vec![value; minutes]).collect()
}

/// An hour that varies by 10% around `level`.
fn noisy(level: f64) -> Vec<f64> {
    (0..60).map(|minute| level + level / 50.0 * f64::from(minute * 7 % 11 - 5)).collect()
}

fn whole_hour() -> Option<Window> {
    Window::new(Micros(0), Micros::from_secs(59 * 60))
}

/// The largest change, with all that the field `change` of REST and MCP has.
fn detect(all: &[Series]) -> String {
    let ranked = rank_changes_with(all, whole_hour(), &[]);
    let Some((_, shift)) = ranked.first() else { return "none".to_owned() };
    let Shift { kind, began, until, before, after } = *shift;
    let start = if matches!(kind, ShiftKind::Ramp | ShiftKind::Uneven) { "starting " } else { "" };
    let until = until.map(|at| format!(" (until {})", at.clock())).unwrap_or_default();
    let [before, after] =
        [before, after].map(|point| point.map_or("nothing", |point| point.value.text()));
    format!("{} {start}at {}{until} from {before} to {after}", shift.verb(), began.clock())
}

fn read(series: Vec<Series>) -> Reading {
    let (outcome, headline) = (Outcome::of_series(&series), Headline::of_series(&series));
    let mut reading = Reading::succeeded(outcome, headline, Data::Series { series });
    reading.describe_change(whole_hour());
    reading
}

#[test]
fn the_headline_has_the_first_value_the_extreme_the_last_and_a_step() {
    let rise_and_fall = (0..60).map(|minute| f64::from((10 * minute).min(1_610 - 25 * minute)));
    for (values, expected) in [
        (
            rise_and_fall.collect(),
            "was 0 at 00:00:00, had a high of 460 at 00:46:00, and was 135 at 00:59:00",
        ),
        ((0..60).map(f64::from).collect(), "was 0 at 00:00:00 and 59 at 00:59:00"),
        (
            levels(&[(1.0, 40), (9.0, 20)]),
            "was 1 at 00:00:00 and 9 at 00:59:00, with a step up at 00:40:00",
        ),
        (
            levels(&[(10.0, 20), (0.0, 20), (10.0, 20)]),
            "was 10 at 00:00:00, had a low of 0 at 00:20:00, and was 10 at 00:59:00, with a step down at 00:20:00",
        ),
        // An odd first sample is neither a step nor an extreme of its own.
        (levels(&[(12.4, 1), (18.0, 59)]), "was 12.4 at 00:00:00 and 18 at 00:59:00"),
        (levels(&[(f64::NAN, 5), (3.0, 25)]), "stayed at 3 from 00:05:00 to 00:29:00"),
    ] {
        let headline = read(vec![series("a", 0, values)]).headline;
        assert_eq!(headline.text, format!("the value {expected}"));
    }
    assert_eq!(read(vec![series("a", 0, [0.0; 60])]).headline.text, "0");
    assert_eq!(read(vec![series("a", 0, [1.0, 5.0])]).headline.text, "1 to 5");
}

#[test]
fn each_kind_of_change_is_detected() {
    let ramp = |from: u8| (0..60_u8).map(move |minute| f64::from(minute.saturating_sub(from)));
    let blips = (0..60).map(|minute| if minute >= 30 && minute % 6 == 0 { 2.0 } else { 0.0 });
    let periodic = (0..60).map(|minute| if minute % 12 == 3 { 2.0 } else { 0.0 });
    for (values, expected) in [
        (levels(&[(1.0, 40), (9.0, 20)]), "rose at 00:40:00 from 1 to 9"),
        (levels(&[(9.0, 10), (0.0, 50)]), "fell at 00:10:00 from 9 to 0"),
        (levels(&[(1.0, 59), (0.0, 1)]), "fell at 00:59:00 from 1 to 0"),
        (
            levels(&[(1.0, 20), (9.0, 10), (1.0, 30)]),
            "rose at 00:20:00 (until 00:30:00) from 1 to 9",
        ),
        (levels(&[(1.0, 20), (9.0, 1), (1.0, 39)]), "spiked at 00:20:00 from 1 to 9"),
        (levels(&[(1.0, 20), (f64::NAN, 5), (9.0, 35)]), "rose at 00:25:00 from 1 to 9"),
        (blips.collect(), "spiked at 00:30:00 from 0 to 2"),
        (ramp(0).collect(), "rose steadily at 00:00:00 from 0 to 59"),
        (ramp(45).collect(), "rose steadily starting at 00:46:00 from 0 to 14"),
        (periodic.collect(), "none"),
        (noisy(50.0), "none"),
        (levels(&[(3.0, 60)]), "none"),
    ] {
        assert_eq!(detect(&[series("a", 0, values)]), expected);
    }
}

#[test]
fn a_change_is_dated_by_its_first_sample() {
    let build = |value: &dyn Fn(f64) -> f64| (0..60_u8).map(|at| value(at.into())).collect();
    let cases: [(Vec<f64>, &str); 5] = [
        // A long ramp, and one after a small step.
        (build(&|at| (at - 14.0).max(0.0)), "rose steadily starting at 00:15:00"),
        (
            build(&|at| if at < 10.0 { 0.0 } else { 30.0 + 15.0 * (at - 40.0).max(0.0) }),
            "rose steadily starting at 00:41:00",
        ),
        // A jump in a series that drifts.
        (
            build(&|at| if at < 35.0 { 750.0 + 3.0 * at } else { 1_100.0 + 3.0 * at }),
            "rose at 00:35:00",
        ),
        // A step as `rate` shows it.
        (levels(&[(1.0, 30), (3.0, 1), (40.0, 1), (80.0, 1), (100.0, 27)]), "rose at 00:30:00"),
        // A slight fall long before a spike.
        (levels(&[(50.0, 15), (45.0, 25), (900.0, 1), (45.0, 19)]), "spiked at 00:40:00"),
    ];
    for (values, expected) in cases {
        let change = detect(&[series("a", 0, values)]);
        assert!(change.starts_with(expected), "{change}");
    }
}

#[test]
fn a_climb_to_a_new_level_is_not_described_as_a_jump() {
    let describe = |values: Vec<f64>| detect(&[series("a", 0, values)]);
    let climb = levels(&[(20.0, 30), (35.0, 1), (50.0, 1), (65.0, 1), (80.0, 27)]);
    assert_eq!(describe(climb), "rose steadily starting at 00:30:00 from 20 to 80");
    let descent = (0..60).map(|minute| f64::from(100 - 5 * (minute - 19).clamp(0, 15)));
    assert_eq!(describe(descent.collect()), "fell steadily starting at 00:20:00 from 100 to 25");
    let stages = levels(&[(10.0, 25), (40.0, 10), (100.0, 25)]);
    assert_eq!(describe(stages), "rose starting at 00:25:00 from 10 to 100");
}

#[test]
fn a_gauge_that_drains_over_a_few_samples_did_not_fall_at_once() {
    let describe = |parts: &[(f64, usize)]| {
        let points = series("a", 0, levels(parts)).points;
        let labels = [("__name__".into(), "free_slots".into())];
        detect(&[Series::new(labels.into(), points, 0)])
    };
    let drained = describe(&[(95.0, 30), (59.0, 1), (22.0, 1), (0.0, 28)]);
    assert_eq!(drained, "fell starting at 00:30:00 from 95 to 0");
    assert_eq!(describe(&[(95.0, 30), (0.0, 30)]), "fell at 00:30:00 from 95 to 0");
}

/// The change in values from `rating-02` in samples/parcels, ten seconds apart from 03:20:00.
fn describe_recorded(values: Vec<f64>) -> String {
    let mut recorded = series("rating-02", 0, values);
    for point in &mut recorded.points {
        point.at = Micros(point.at.0 / 6).plus_secs(200 * 60);
    }
    detect(&[recorded])
}

#[test]
fn a_recorded_heap_that_fills_in_four_minutes_rose_steadily() {
    let climb = [
        20.8, 27.9, 30.0, 32.8, 35.5, 39.0, 41.8, 45.4, 48.1, 51.7, 54.4, 57.1, 59.8, 63.3, 66.1,
        68.8, 71.5, 74.2, 76.9, 79.6, 81.4, 85.0,
    ];
    let text = describe_recorded([&[27.0; 19][..], &climb, &[85.4; 13]].concat());
    assert!(text.starts_with("rose steadily starting at 03:23:"), "{text}");
    assert!(text.ends_with("from 27 to 85.4"), "{text}");
}

#[test]
fn a_recorded_pool_that_fills_up_outranks_the_blips_before_it() {
    let end = [1.0, 0.0, 0.0, 2.0, 1.0, 0.0, 0.0, 0.0, 0.0, 1.0, 4.0, 4.0, 4.0];
    // With and without the samples after the rollback.
    for recovery in [&[][..], &[0.0; 7]] {
        let text = describe_recorded([&[0.0; 25][..], &[1.0], &[0.0; 15], &end, recovery].concat());
        assert!(text.starts_with("rose at 03:28:") && text.ends_with("from 0 to 4"), "{text}");
    }
}

#[test]
fn a_lasting_change_outranks_a_warm_up_and_an_earlier_rise() {
    let warm_up = [(4.0, 1), (6.0, 1), (8.0, 1), (10.0, 1), (12.0, 1), (14.0, 1)];
    let after_warm_up = |last: f64| levels(&[&warm_up[..], &[(16.0, 39), (last, 15)]].concat());
    for (values, expected) in [
        (after_warm_up(0.0), "fell at 00:45:00 from 16 to 0"),
        (after_warm_up(5.0), "fell at 00:45:00 from 16 to 5"),
        (levels(&[(10.0, 20), (25.0, 20), (0.0, 20)]), "fell at 00:40:00 from 25 to 0"),
        // An early burst after a level, and an outage with a catch-up, are still episodes.
        (
            levels(&[(2.0, 4), (90.0, 20), (1.0, 36)]),
            "rose at 00:04:00 (until 00:24:00) from 2 to 90",
        ),
        (
            levels(&[(10.0, 20), (0.0, 20), (16.0, 20)]),
            "fell at 00:20:00 (until 00:40:00) from 10 to 0",
        ),
    ] {
        assert_eq!(detect(&[series("a", 0, values)]), expected);
    }
}

#[test]
fn a_late_climb_outranks_a_smaller_fall_at_the_start_of_the_data() {
    let values = levels(&[(30.0, 5), (1.0, 73), (40.0, 1), (70.0, 1)]);
    let text = detect(&[series("a", 0, values)]);
    assert!(text.starts_with("rose") && text.ends_with("from 1 to 70"), "{text}");
}

#[test]
fn the_last_samples_of_a_series_are_not_a_fall() {
    let describe = |count: usize, tail: &[f64]| {
        let values = noisy(50.0).into_iter().take(count).chain(tail.iter().copied());
        detect(&[series("a", 0, values)])
    };
    assert!(describe(50, &[36.0, 24.0, 12.0]).starts_with("ended at 00:52:00"));
    assert!(describe(57, &[36.0, 24.0, 12.0]).starts_with("fell at 00:57:00"));
    assert!(describe(59, &[36.0]).starts_with("none"));
    assert!(describe(50, &[12.0; 3]).starts_with("fell at 00:50:00"));
}

#[test]
fn one_series_does_not_stand_for_several() {
    let step = |pod, from, to| series(pod, 0, levels(&[(from, 30), (to, 30)]));
    let describe = |all| read(all).headline.rounded().text;
    assert_eq!(
        describe(vec![step("old", 8.0, 0.0), step("new", 0.0, 9.0)]),
        "new (one of 2 series) was 0 at 00:00:00 and 9 at 00:59:00, with a step up at 00:30:00"
    );
    let swings = series("a", 0, (0..60).map(|minute| if minute % 6 == 3 { 900.0 } else { 20.0 }));
    assert_eq!(
        describe(vec![step("b", 950.0, 950.0), swings]),
        "a (one of 2 series) was 20 at 00:00:00, had a high of 900 at 00:03:00, and was 20 at 00:59:00"
    );
    assert_eq!(
        describe(vec![step("a", 1.0, 1.0), step("b", 1.0, 1.0)]),
        "each of 2 series stayed at 1 from 00:00:00 to 00:59:00"
    );
    assert_eq!(
        describe(vec![step("a", 1_234.56, 1_234.56), step("b", 0.0, 0.0)]),
        "each of 2 series was constant from 00:00:00 to 00:59:00, 0 to 1,235"
    );
}

#[test]
fn a_small_series_that_changed_comes_before_large_ones_that_did_not() {
    let mut reading = read(vec![
        series("large", 0, noisy(5_000.0)),
        series("blip", 0, levels(&[(0.0, 5), (0.001, 1), (0.0, 54)])),
        series("medium", 0, noisy(50.0)),
        series("small", 0, levels(&[(0.012_345, 30), (0.937_12, 30)])),
    ]);
    reading.headline.unit = "s".to_owned();
    assert_eq!(
        reading.headline.rounded().phrase(),
        "small (one of 4 series) was 12.3 ms at 00:00:00 and 937 ms at 00:59:00, with a step up at 00:30:00"
    );

    reading.data.put_changes_first();
    let Data::Series { series } = &reading.data else { unreachable!() };
    let pods: Vec<_> = series.iter().filter_map(|one| one.label("pod")).collect();
    assert_eq!(pods, ["small", "blip", "large", "medium"]);
}

#[test]
fn a_series_that_appears_or_ends_has_changed() {
    let beside = |other| [series("a", 0, noisy(50.0)), other];
    let values = || levels(&[(1_234.56, 20)]);
    let appears = beside(series("3", 40, values()));
    assert_eq!(detect(&appears), "appeared at 00:40:00 from nothing to 1234.56");
    assert_eq!(
        read(appears.into()).headline.rounded().text,
        "pod=3 (one of 2 series) stayed at 1,235 from 00:40:00 to 00:59:00"
    );
    let ends = beside(series("b", 0, values()));
    assert_eq!(detect(&ends), "ended at 00:19:00 from 1234.56 to nothing");
    let errors = beside(series("b", 20, levels(&[(2.0, 10), (0.0, 30)])));
    assert_eq!(detect(&errors), "appeared at 00:20:00 (until 00:30:00) from nothing to 2");
    assert_eq!(detect(&beside(series("b", 1, levels(&[(50.0, 59)])))), "none");
}

#[test]
fn a_dense_series_appears_even_in_the_first_minute_of_a_short_window() {
    let beside = |from: i64, every: usize| {
        let mut all = [series("a", 0, noisy(50.0)), series("b", from, vec![900.0; 50])];
        all[1].points = all[1].points.iter().step_by(every).cloned().collect();
        // Five seconds between points instead of a minute.
        all.iter_mut().flat_map(|one| &mut one.points).for_each(|point| point.at.0 /= 12);
        detect(&all)
    };
    assert_eq!(beside(10, 1), "appeared at 00:00:50 from nothing to 900");
    assert!(!beside(10, 7).contains("appeared"));
    assert!(!beside(3, 1).contains("appeared"));
}

#[test]
fn a_counter_is_reset_and_named_by_as_few_labels_as_possible() {
    let counter = |pod: &str, period: u8| {
        let mut one = series(pod, 0, (0..60).map(|minute| f64::from(minute % period)));
        one.labels.insert(0, ("__name__".into(), "sent_total".into()));
        one.labels.push(("service".into(), pod.into()));
        one
    };
    let all = vec![counter("a", 60), counter("b", 50)];
    assert_eq!(detect(&all), "was reset at 00:50:00 from 49 to 0");
    assert_eq!(
        read(all).headline.text,
        "b (one of 2 series) was 0 at 00:00:00, had a high of 49 at 00:49:00, and was 9 at 00:59:00, with a step down at 00:50:00"
    );
}

fn name_metric(name: &str, mut one: Series) -> Series {
    one.labels.insert(0, ("__name__".into(), name.into()));
    one
}

#[test]
fn a_restart_resets_histograms_and_slow_counters_too() {
    // No scrape succeeds from 00:08 to 00:10.
    let restart = |name: &str, before: [u16; 8], after: [u16; 6]| {
        let mut one = series("a", 0, before.map(f64::from));
        one.points.extend(series("a", 11, after.map(f64::from)).points);
        name_metric(name, one)
    };
    let (before, after) = ([321, 337, 355, 368, 383, 401, 419, 427], [69, 94, 107, 119, 133, 150]);
    let all = [
        restart("sent_total", before, after),
        restart("listener_seconds_count", before, after),
        restart("rejected_total", [7, 7, 8, 9, 9, 9, 9, 9], [5, 6, 7, 7, 9, 10]),
    ];
    let ranked = rank_changes_with(&all, whole_hour(), &[]);
    let kinds: Vec<_> = ranked.iter().map(|(_, shift)| shift.kind).collect();
    assert_eq!(kinds, [ShiftKind::Reset; 3]);
}

#[test]
fn the_query_shows_that_a_series_without_a_name_is_a_counter() {
    let all = [series("a", 0, (0..60).map(|minute| f64::from(10 + minute % 30 * 30)))];
    for (query, is_reset) in [
        ("sum by (job, pod) (sent_total)", true),
        (r#"label_replace(sum by (pod) (sent_total), "job", "api", "", "") or up"#, true),
        ("sum by (job, pod) (rate(sent_total[1m]))", false),
        ("sum by (job, pod) (queue_depth)", false),
    ] {
        let counters = evidence::query::promql::mark_counters(query, &all);
        let ranked = rank_changes_with(&all, None, &counters);
        let reset = ranked.first().filter(|(_, shift)| shift.kind == ShiftKind::Reset);
        let began = reset.map(|(_, shift)| shift.began.clock());
        assert_eq!(began.as_deref(), is_reset.then_some("00:30:00"), "{query}");
    }
}

#[test]
fn a_gauge_that_is_named_like_a_counter_falls() {
    for (name, after) in [("thread_count", 0.0), ("connections_total", 7.0)] {
        let gauge = name_metric(name, series("a", 0, levels(&[(9.0, 30), (after, 30)])));
        let change = detect(&[gauge]);
        assert!(change.starts_with("fell at 00:30:00"), "{change}");
    }
}

proptest! {
    #[test]
    fn any_values_keep_every_series(
        all in prop::collection::vec(prop::collection::vec(any::<f64>(), 0..12), 0..5),
    ) {
        let count = all.len() as u64;
        let mut reading = read(all.into_iter().map(|values| series("a", 0, values)).collect());
        reading.data.put_changes_first();
        prop_assert_eq!(reading.data.counts().0, count);
    }
}
