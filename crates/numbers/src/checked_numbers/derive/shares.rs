//! Contradicts a percentage that does not follow from the part and the whole just before it.
//!
//! For example, the evidence confirms 137 and 619. In `137 of 619 failed (32%)`, the share is 22.1%.

use crate::checked_numbers::{Entry, NumberMatch, describe_value};
use claims::unit::Unit;
use service_types::numbers::{NumberStatus, Origin};

/// People cut off the digits of a percentage as often as they round them.
const MARGIN_POINTS: f64 = 1.0;

pub(in crate::checked_numbers) fn contradict_shares(text: &str, entries: &mut [Entry]) {
    for start in 0..entries.len() {
        if let Some([part, whole, share, ..]) = entries.get_mut(start..)
            && let Some(other) = find_other_share(text, part, whole, share)
            && let NumberMatch::Missing { nearest, .. } = &mut share.verdict
        {
            *nearest = Some(other);
        }
    }
}

fn find_other_share(text: &str, part: &Entry, whole: &Entry, share: &Entry) -> Option<Origin> {
    let NumberMatch::Confirmed { exact: count, .. } = &part.verdict else { return None };
    let NumberMatch::Confirmed { status: NumberStatus::Found { origin }, exact: total } =
        &whole.verdict
    else {
        return None;
    };
    let (part, whole, share) = (&part.measurement, &whole.measurement, &share.measurement);
    let lead = text.get(whole.quantity.end..share.quantity.start)?;
    let words = lead.strip_suffix('(').or(lead.strip_suffix(", or "))?;
    let is_stated = text.get(part.quantity.end..whole.quantity.start)? == " of "
        && words.chars().all(|letter| letter.is_alphabetic() || letter == ' ')
        && text.get(share.quantity.end..)?.starts_with([')', '.'])
        && part.quantity.unit == whole.quantity.unit
        && share.quantity.unit == Unit::PERCENT;
    let value = 100.0 * count / total;
    let differs = value <= 100.0 && (value - share.quantity.magnitude).abs() > MARGIN_POINTS;
    let how = format!("{} ÷ {}", part.text, whole.text);
    (is_stated && differs).then(|| describe_value(share, origin.evidence, how, value))
}
