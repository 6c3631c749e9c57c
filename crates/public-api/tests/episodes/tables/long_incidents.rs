//! Incidents that are followed for hours or days.

use crate::harness::case::{Case, Rule};
use crate::harness::expect::Expect::{
    self, FailedAgainAt, Lasting, Omits, Outcomes, Says, UnprovenUntil, Verdict,
};
use crate::harness::expect::Text::{Now, Summary};
use crate::harness::series::{gauge, steps};
use crate::harness::time::{DAY, HOUR, MINUTE, near};
use ledger::rules::assessment::Judgement::{Recovered, UsualPause};

const QUEUE: &str = r#"queue_size{job="mail"}"#;
const EPISODE_SECS: i64 = 30 * MINUTE;
/// The ends of two earlier episodes, between which the fault paused for nine hours.
const FIRST_END: i64 = -14 * HOUR;
const SECOND_END: i64 = FIRST_END + 9 * HOUR + EPISODE_SECS;
const WITHIN_PAUSE: i64 = 6 * HOUR + 10 * MINUTE;
const BEYOND_PAUSE: i64 = 12 * HOUR;

table! {
    a_queue_that_is_emptied: Case::new("queue_size > 100")
        .with(gauge("queue_size", steps(5.0, [(-HOUR, 500.0), (0, 5.0)])))
        .act(0)
        .measure(HOUR, Expect::fixed(near(0, MINUTE)))
        .read(8 * DAY, Expect::fixed(near(0, MINUTE))),
    a_fix_stays_a_fix: queue(recur([0])).at_every_age(Expect::fixed(near(0, MINUTE))),
    a_useless_action_stays_useless: queue(steps(5.0, [(-EPISODE_SECS, 500.0)]))
        .at_every_age(Expect::still_broken(&["no_effect"])),

    a_second_recovery_needs_no_proof: queue(recur([-9 * HOUR - EPISODE_SECS, 0]))
        .measure(WITHIN_PAUSE, proven())
        .read(BEYOND_PAUSE, proven()),
    a_third_recovery_is_quiet_until_it_outlasts_the_pauses: queue(recur([FIRST_END, SECOND_END, 0]))
        .measure(WITHIN_PAUSE, quiet())
        .read(WITHIN_PAUSE, [Says(Now, r"Quiet for 6 h \d+ min; earlier pauses")])
        .read(BEYOND_PAUSE, proven()),
    a_quiet_fault_that_returns: queue(recur([FIRST_END, SECOND_END, 0, 8 * HOUR]))
        .measure(WITHIN_PAUSE, quiet())
        .read(BEYOND_PAUSE, [
            FailedAgainAt(near(8 * HOUR - EPISODE_SECS, MINUTE)),
            Verdict(UsualPause),
            Outcomes(&["inconclusive"]),
        ]),
    a_quiet_fault_stays_unproven_without_data:
        queue(|at| (at <= 7 * HOUR).then(|| recur([FIRST_END, SECOND_END, 0])(at)))
            .without_staleness_markers()
            .measure(WITHIN_PAUSE, quiet())
            .read(BEYOND_PAUSE, quiet()),
}

/// Only the episode around the action is notified, so Inquest must find the others itself.
fn queue<V: Into<Option<f64>>>(size: impl Fn(i64) -> V + 'static) -> Case {
    Case::of_rules([Rule { hold_secs: 2 * MINUTE, ..Rule::new(&format!("{QUEUE} > 100")) }])
        .with(gauge(QUEUE, size))
        .scraped_from(-30 * HOUR, MINUTE)
        .paged_between(-HOUR, HOUR)
        .act(0)
}

/// The size of a queue whose episodes end at these times.
fn recur<const N: usize>(ends: [i64; N]) -> impl Fn(i64) -> f64 {
    move |at| {
        let is_failing = ends.iter().any(|&end| end - EPISODE_SECS < at && at <= end);
        if is_failing { 500.0 } else { 5.0 }
    }
}

fn quiet() -> [Expect; 2] {
    let doubt = r"^Quiet, not yet proven \(.*earlier pauses lasted up to (8 h 5\d min|9 h)";
    // The quiet must outlast the longest pause by a tenth.
    [UnprovenUntil(near(9 * HOUR * 11 / 10, 5 * MINUTE)), Says(Summary, doubt)]
}

fn proven() -> [Expect; 4] {
    [Verdict(Recovered), Lasting, Says(Summary, r"^Recovered \("), Omits(Now, "Quiet")]
}
