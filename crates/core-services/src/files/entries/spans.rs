//! Updates the end of an imported span when its source reports more.

use crate::requests::ids;
use ledger::model::event::Occurred;
use ledger::model::state::{Stamp, TimelineEntry};

/// Returns the new span if an ongoing entry has ended or a closed one lasted longer. A manually
/// corrected end is kept, and so is one that was read from the rule, unless its alert still fires.
pub(super) fn update_span(entry: &TimelineEntry, reported: Occurred) -> Option<Occurred> {
    let (known, end) = (entry.occurred, reported.until.unwrap_or(reported.at));
    let known_end = known.until.unwrap_or(known.at);
    // A report that starts after the known end was read in a different time zone.
    let is_longer = reported.at <= known_end
        && (reported.open
            || known_end < end && !entry.corrected.as_ref().is_some_and(is_by_inquest));
    let has_changed =
        if known.open { !reported.open } else { is_longer && !is_manually_corrected(entry) };
    has_changed.then_some(Occurred {
        until: Some(end).filter(|end| !reported.open && *end > known.at),
        open: reported.open,
        ..known
    })
}

/// Every reported update cites one more line, so a person's version without one is a correction.
pub(crate) fn is_manually_corrected(entry: &TimelineEntry) -> bool {
    let lines = entry.cites.iter().filter(|cite| cite.line.is_some()).count();
    let stamps = entry.earlier.iter().skip(1).map(|(stamp, ..)| stamp).chain(&entry.corrected);
    let updates = stamps.filter(|stamp| !is_by_inquest(stamp)).count();
    updates > 0 && lines <= updates
}

fn is_by_inquest(stamp: &Stamp) -> bool {
    stamp.by.0 == ids::SYSTEM
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::time::Micros;
    use ledger::id::{EvidenceId, TimelineEntryId};
    use ledger::model::event::{CitationKind, Cite, Precision, TimelineEntryKind};

    /// A span from minute 10 to minute `end`; ongoing if `end` is `None`.
    fn until(end: Option<i64>) -> Occurred {
        let occurred = Occurred::point(Micros::from_secs(600), Precision::Second);
        Occurred {
            until: end.map(|mins| Micros::from_secs(60 * mins)),
            open: end.is_none(),
            ..occurred
        }
    }

    fn build_entry(occurred: Occurred) -> TimelineEntry {
        let text = "Alert QueueFull firing".to_owned();
        let recorded = Stamp { seq: 1, at: Micros(0), by: "max".into() };
        TimelineEntry {
            kind: TimelineEntryKind::Alert,
            ..TimelineEntry::new(TimelineEntryId(1), occurred, text, recorded)
        }
    }

    #[test]
    fn a_span_is_closed_or_extended() {
        assert_eq!(update_span(&build_entry(until(None)), until(Some(40))), Some(until(Some(40))));
        assert_eq!(
            update_span(&build_entry(until(Some(30))), until(Some(40))),
            Some(until(Some(40)))
        );
        assert_eq!(update_span(&build_entry(until(Some(30))), until(None)), Some(until(None)));
        for known in [None, Some(40)] {
            assert_eq!(update_span(&build_entry(until(known)), until(known)), None, "nothing new");
        }
        let later = Occurred::point(Micros::from_secs(7_800), Precision::Second);
        assert_eq!(
            update_span(&build_entry(until(Some(30))), later),
            None,
            "read in another time zone"
        );
    }

    #[test]
    fn a_span_can_be_extended_repeatedly() {
        let line = |evidence| Cite {
            id: EvidenceId(evidence).into(),
            line: Some(1),
            how: CitationKind::RestsOn,
        };
        let known = build_entry(until(Some(30)));
        let earlier = vec![(known.recorded.clone(), until(Some(20)), known.text.clone())];
        let updated = TimelineEntry {
            cites: vec![line(1), line(2)],
            earlier,
            corrected: Some(known.recorded.clone()),
            ..known
        };
        assert_eq!(update_span(&updated, until(Some(40))), Some(until(Some(40))));
    }

    #[test]
    fn a_manually_corrected_end_is_kept() {
        let known = build_entry(until(Some(30)));
        let line = |line| Cite { id: EvidenceId(1).into(), line, how: CitationKind::RestsOn };
        let earlier = vec![(known.recorded.clone(), until(None), known.text.clone())];
        // The correction cites evidence, but no line.
        let cites = vec![line(Some(1)), line(None)];
        let corrected =
            TimelineEntry { corrected: Some(known.recorded.clone()), earlier, cites, ..known };
        assert_eq!(update_span(&corrected, until(Some(40))), None);
    }
}
