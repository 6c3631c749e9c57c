use super::*;

const STEP_SECS: i64 = 10;

fn to_window(start: i64, end: i64) -> Window {
    Window { start: Micros::from_secs(start), end: Micros::from_secs(end) }
}

/// A reading of the incident `ledger`, at the end of its window.
fn begin(kept: &Arc<KeptSteps>, ledger: &str, window: Window) -> Renewal {
    let (source, text) = ("metrics".to_owned(), "queue_length".to_owned());
    let key = Key { ledger: LedgerId(ledger.to_owned()), source, text, step_secs: STEP_SECS };
    Renewal::begin(kept, key, window, window.end)
}

/// What a source would answer. One pod replaces another at second 1,000.
fn evaluate(window: Window) -> Vec<Series> {
    let pods = [("new", 1_000..i64::MAX), ("old", 0..1_000)];
    let series = pods.into_iter().map(|(pod, life)| {
        let steps = (window.start.secs()..=window.end.secs()).filter(|secs| secs % STEP_SECS == 0);
        let points = steps.filter(|secs| life.contains(secs)).map(|secs| Point {
            at: Micros::from_secs(secs),
            value: Number::parse(&format!("{secs}.50")).unwrap(),
        });
        Series::new(vec![("pod".to_owned(), pod.to_owned())], points.collect(), 0)
    });
    series.filter(|one| !one.points.is_empty()).collect()
}

fn keep_first_reading(settled_secs: i64) -> Arc<KeptSteps> {
    let (kept, window) = (Arc::default(), to_window(0, 600));
    begin(&kept, "a", window).keep(&evaluate(window), Micros::from_secs(settled_secs));
    kept
}

fn find_reused(kept: &Arc<KeptSteps>, ledger: &str, window: Window) -> Option<Window> {
    begin(kept, ledger, window).find_reusable().map(|(_, reused)| reused)
}

#[test]
fn a_moving_window_has_the_same_series_as_a_whole_query() {
    let kept = keep_first_reading(600);
    for end in (620..2_000).step_by(20) {
        let window = to_window(end - 600, end);
        let renewal = begin(&kept, "a", window);
        let (earlier, reused) = renewal.find_reusable().unwrap();
        assert_eq!(reused, to_window(end - 600, end - 40));
        let series = earlier.join(reused, evaluate(to_window(end - 30, end)));
        assert_eq!(series, evaluate(window));
        renewal.keep(&series, window.end);
    }
}

#[test]
fn steps_whose_samples_were_late_are_fetched_again() {
    let kept = keep_first_reading(480);
    assert_eq!(find_reused(&kept, "a", to_window(0, 620)), Some(to_window(0, 460)));
}

#[test]
fn only_the_same_steps_of_the_same_incident_are_reused() {
    let kept = keep_first_reading(600);
    assert_eq!(find_reused(&kept, "b", to_window(0, 620)), None);
    assert_eq!(find_reused(&kept, "a", to_window(-10, 620)), None);
    assert_eq!(find_reused(&kept, "a", to_window(5, 625)), None);
    assert_eq!(find_reused(&kept, "a", to_window(590, 620)), None);
    assert_eq!(find_reused(&kept, "a", to_window(0, 600 + LIFETIME_SECS)), None);
}

#[test]
fn nothing_is_reused_after_the_clock_was_set_back() {
    assert_eq!(find_reused(&keep_first_reading(600), "a", to_window(0, 200)), None);
}

#[test]
fn a_partial_result_is_not_kept() {
    let (kept, window) = (Arc::default(), to_window(0, 600));
    Renewal { is_partial: true, ..begin(&kept, "a", window) }.keep(&evaluate(window), window.end);
    assert_eq!(find_reused(&kept, "a", to_window(0, 620)), None);
}

#[test]
fn no_series_outlives_a_redaction_even_if_its_query_was_running() {
    let (kept, window) = (keep_first_reading(600), to_window(0, 620));
    let running = begin(&kept, "a", window);
    kept.forget(&LedgerId("a".to_owned()));
    running.keep(&evaluate(window), window.end);
    assert!(kept.lock().by_query.is_empty());
}

#[test]
fn results_that_do_not_fit_leave_the_kept_ones_in_place() {
    let (kept, window) = (Arc::default(), to_window(0, 600));
    let labels = vec![("pod".to_owned(), "x".repeat(MAX_BYTES * 2 / 5))];
    let large = [Series::new(labels, Vec::new(), 0)];
    let ledgers = ["a", "b", "c"];
    for ledger in ledgers {
        begin(&kept, ledger, window).keep(&large, window.end);
    }
    let are_kept = ledgers.map(|ledger| find_reused(&kept, ledger, to_window(0, 620)).is_some());
    assert_eq!(are_kept, [true, true, false]);
}
