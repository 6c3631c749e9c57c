//! Adds to a result the hint about syntax that its query has brought along from another tool.

use evidence::query::QuerySpec;
use evidence::query::hints::find_syntax_hint;
use evidence::reading::{Outcome, Reading, Remark, RemarkLevel};

/// The hint is only a note beside a result that has data, because the text may be meant literally.
pub(super) fn add_syntax_hint(reading: &mut Reading, spec: &QuerySpec) {
    // The log explorer has its own notices.
    let Some(hint) = find_syntax_hint(spec).filter(|_| spec.exploration().is_none()) else {
        return;
    };
    if let Some(reason) = &mut reading.reason {
        reason.todo = format!("{hint} {}", reason.todo).trim_end().to_owned();
        return;
    }
    let is_empty = matches!(reading.outcome, Outcome::Zero | Outcome::NoData);
    let level = if is_empty { RemarkLevel::Warning } else { RemarkLevel::Info };
    reading.remarks.push(Remark { level, text: hint });
}
