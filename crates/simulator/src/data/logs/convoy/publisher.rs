//! Publisher logs: batches that time out, successful batches and a daily reconciliation.

use super::DAYS;
use crate::data::convoy::{ONSET, REWRITTEN_AT, publisher_instances};
use crate::data::logs::wording::{Batches, log_publisher_event, log_reconciliation};
use crate::data::noise::mix;
use crate::data::time::{DAY, sep};
use crate::store::Document;

/// The batch timeout before and after it was raised on 8 September.
const BUDGETS_MS: (i64, i64) = (120_000, 240_000);
const BUDGET_RAISED_AT: i64 = sep(8, 9, 0);
/// Messages of a batch before and after the producer was rewritten.
const BATCH_SIZES: (i64, i64) = (60, 240);

/// A span in which batches fail.
struct FailurePeriod {
    from: i64,
    to: i64,
    /// Failed executions in the span.
    executions: i64,
    /// Number of executions that one line represents.
    scale: i64,
}

const fn failing(from: i64, to: i64, executions: i64, scale: i64) -> FailurePeriod {
    FailurePeriod { from, to, executions, scale }
}

/// All failures. On 7 September the rate falls from 1,650 to 110 a minute: 15 times.
const FAILURE_PERIODS: [FailurePeriod; 13] = [
    failing(ONSET, sep(3, 0, 0), 445_000, 1_000),
    failing(sep(3, 0, 0), sep(4, 0, 0), 1_600_000, 1_000),
    failing(sep(4, 0, 0), sep(5, 0, 0), 1_690_000, 1_000),
    failing(sep(5, 0, 0), sep(6, 0, 0), 1_850_000, 1_000),
    failing(sep(6, 0, 0), sep(7, 0, 0), 1_740_000, 1_000),
    failing(sep(7, 0, 0), sep(7, 15, 50), 1_650 * 950, 1_000),
    failing(sep(7, 15, 50), sep(8, 0, 0), 110 * 490, 100),
    failing(sep(8, 18, 30), sep(8, 20, 10), 60_000, 100),
    failing(sep(9, 19, 0), sep(9, 21, 20), 84_000, 100),
    failing(sep(10, 8, 20), sep(10, 8, 30), 6_000, 100),
    failing(sep(10, 10, 5), sep(10, 10, 15), 6_000, 100),
    failing(sep(10, 11, 55), sep(10, 12, 5), 6_000, 100),
    failing(sep(10, 12, 45), sep(10, 15, 33), 134_400, 100),
];
/// The last 75 minutes, sustained only by retries. The final failure is exactly at the end.
const TAIL: FailurePeriod = failing(sep(10, 15, 33), sep(10, 16, 48), 22_500, 100);

pub fn lines() -> Vec<Document> {
    let mut lines: Vec<Document> =
        FAILURE_PERIODS.iter().chain([&TAIL]).flat_map(failures).collect();
    lines.extend(published());
    lines.extend(DAYS.take(9).map(|day| reconciliation(day * DAY)));
    lines.extend(events());
    lines
}

fn failures(span: &FailurePeriod) -> impl Iterator<Item = Document> {
    let count = span.executions.unsigned_abs().div_ceil(span.scale.unsigned_abs()).cast_signed();
    let (from_ms, step_ms) = (span.from * 1_000, (span.to - span.from) * 1_000 / count);
    let (to_ms, executions, scale) = (span.to * 1_000, span.executions, span.scale);
    (1..=count).map(move |number| {
        // Jitter every line except the last backwards by up to one step.
        let earlier = if number == count {
            0
        } else {
            mix((from_ms + number).cast_unsigned()).cast_signed().rem_euclid(step_ms)
        };
        let at_ms = if number == count && from_ms == TAIL.from * 1_000 {
            to_ms
        } else {
            from_ms + number * step_ms - earlier - 1
        };
        let represented = scale.min(executions - (number - 1) * scale);
        let budget_ms = if at_ms < BUDGET_RAISED_AT * 1_000 { BUDGETS_MS.0 } else { BUDGETS_MS.1 };
        let publisher = number % publisher_instances(at_ms / 1_000);
        Batches { publisher, size: BATCH_SIZES.0, budget_ms, count: represented }.log_timeout(at_ms)
    })
}

/// Summarizes successful batches every 15 minutes, which gives control queries something to find.
fn published() -> impl Iterator<Item = Document> {
    (sep(2, 0, 0)..sep(11, 12, 0)).step_by(900).zip(0..).map(|(at, number)| {
        let rewritten = at >= REWRITTEN_AT;
        let (batch_size, duration_ms) =
            if rewritten { (BATCH_SIZES.1, 1_200) } else { (BATCH_SIZES.0, 2_400) };
        let failing =
            FAILURE_PERIODS.iter().chain([&TAIL]).any(|span| (span.from..span.to).contains(&at));
        let count = match () {
            () if rewritten => 21_000,
            () if failing => 9_000,
            () => 86_000,
        };
        let budget_ms = if at < BUDGET_RAISED_AT { BUDGETS_MS.0 } else { BUDGETS_MS.1 };
        let publisher = number % publisher_instances(at);
        Batches { publisher, size: batch_size, budget_ms, count }
            .log_success(at * 1_000, duration_ms)
    })
}

fn reconciliation(day_start: i64) -> Document {
    let unique = 400_000_000_i64;
    let per_cent = match day_start {
        _ if day_start == sep(5, 0, 0) => 174,
        _ if (sep(3, 0, 0)..sep(8, 0, 0)).contains(&day_start) => 148,
        _ if day_start == sep(2, 0, 0) || day_start == sep(10, 0, 0) => 112,
        _ => 103,
    };
    log_reconciliation((day_start + DAY - 30) * 1_000, unique, unique / 100 * per_cent)
}

fn events() -> [Document; 3] {
    [
        (
            sep(5, 8, 0),
            "WARN",
            "queue_cleared",
            "upstream queue cleared by an operator, its messages are dropped",
        ),
        (
            BUDGET_RAISED_AT,
            "INFO",
            "configuration",
            "budget of a batch raised from 120000 ms to 240000 ms",
        ),
        (
            REWRITTEN_AT,
            "INFO",
            "deployed",
            "publisher started with the rewritten producer, batches of 240 messages",
        ),
    ]
    .map(|(at, level, event, message)| {
        log_publisher_event(at * 1_000, level, event, message.into())
    })
}
