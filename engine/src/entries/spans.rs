//! What went on when its source was asked: the source says later how long.

use ledger::event::Occurred;
use ledger::state::Moment;

/// When a moment was, as its source says now, if that is more than is on record: it has ended, or went on after the answer that brought it.
/// An end that somebody corrected stays.
pub(super) fn lasted(moment: &Moment, said: Occurred) -> Option<Occurred> {
    let (known, end) = (moment.occurred, said.until.unwrap_or(said.at));
    let known_end = known.until.unwrap_or(known.at);
    // What begins after its end was read by another clock.
    let is_longer = said.at <= known_end && (said.open || known_end < end);
    let is_news = if known.open { !said.open } else { is_longer && !is_by_hand(moment) };
    is_news.then_some(Occurred { until: Some(end).filter(|end| !said.open && *end > known.at), open: said.open, ..known })
}

/// Whether somebody corrected a moment: each time its source said more, it got one more line to rest on.
pub(super) fn is_by_hand(moment: &Moment) -> bool {
    let lines = moment.cites.iter().filter(|cite| cite.line.is_some()).count();
    moment.corrected.is_some() && lines <= moment.earlier.len()
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::time::Micros;
    use ledger::event::{Cite, MomentKind, Precision, Told, Weight};
    use ledger::id::{EvidenceId, MomentId};
    use ledger::state::Stamp;

    /// From minute 10 on; without an end it goes on.
    fn until(end: Option<i64>) -> Occurred {
        let occurred = Occurred::point(Micros::from_secs(600), Precision::Second);
        Occurred { until: end.map(|mins| Micros::from_secs(60 * mins)), open: end.is_none(), ..occurred }
    }

    fn moment(occurred: Occurred) -> Moment {
        Moment {
            id: MomentId(1),
            occurred,
            text: "Alert QueueFull firing".to_owned(),
            cites: Vec::new(),
            stream: None,
            kind: MomentKind::Alert,
            told: Told::default(),
            recorded: Stamp { seq: 1, at: Micros(0), by: "max".into() },
            earlier: Vec::new(),
            corrected: None,
        }
    }

    #[test]
    fn what_went_on_has_ended_or_lasted_longer_than_its_answer() {
        assert_eq!(lasted(&moment(until(None)), until(Some(40))), Some(until(Some(40))));
        assert_eq!(lasted(&moment(until(Some(30))), until(Some(40))), Some(until(Some(40))));
        assert_eq!(lasted(&moment(until(Some(30))), until(None)), Some(until(None)));
        for known in [None, Some(40)] {
            assert_eq!(lasted(&moment(until(known)), until(known)), None, "nothing new");
        }
        let later = Occurred::point(Micros::from_secs(7_800), Precision::Second);
        assert_eq!(lasted(&moment(until(Some(30))), later), None, "by another clock");
    }

    #[test]
    fn what_its_source_made_longer_once_can_last_longer_still() {
        let line = |evidence| Cite { id: EvidenceId(evidence).into(), line: Some(1), how: Weight::RestsOn };
        let known = moment(until(Some(30)));
        let earlier = vec![(known.recorded.clone(), until(Some(20)), known.text.clone())];
        let updated = Moment { cites: vec![line(1), line(2)], earlier, corrected: Some(known.recorded.clone()), ..known };
        assert_eq!(lasted(&updated, until(Some(40))), Some(until(Some(40))));
    }

    #[test]
    fn an_end_that_somebody_corrected_stays() {
        let known = moment(until(Some(30)));
        let line = |line| Cite { id: EvidenceId(1).into(), line, how: Weight::RestsOn };
        let earlier = vec![(known.recorded.clone(), until(None), known.text.clone())];
        // They cite the evidence that shows it.
        let cites = vec![line(Some(1)), line(None)];
        let corrected = Moment { corrected: Some(known.recorded.clone()), earlier, cites, ..known };
        assert_eq!(lasted(&corrected, until(Some(40))), None);
    }
}
