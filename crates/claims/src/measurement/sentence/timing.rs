//! Finds the [`StatedTime`] of a number: a time that follows it in its clause, or else one that
//! opens that clause.
//!
//! For example, in `By 12:05 lag had fallen from 900 to 2, and it was 0 after 12:10`, the 2 held by
//! 12:05 and the 0 after 12:10. The sentence does not say when the lag was 900.

use super::Sentence;
use crate::measurement::{Relation, StatedTime};
use crate::tokens::{Clock, Quantity};
use crate::wording::{PLACEHOLDER, Wording, cut_last_clause, has_qualifier, is_one_clause};

/// What may stand directly before a time, in lower case.
const MARKS: [(&str, Relation); 9] = [
    ("at", Relation::At),
    ("as of", Relation::At),
    ("@", Relation::At),
    ("(", Relation::At),
    ("by", Relation::By),
    ("before", Relation::Before),
    ("until", Relation::Before),
    ("after", Relation::After),
    ("since", Relation::After),
];
/// These may follow a mark, or stand for `at`.
const HEDGES: [&str; 3] = ["about", "around", "~"];
/// One of these brings in something else that a time may belong to, as in `95 ms following the
/// deploy at 12:00`.
const OTHER_OWNERS: [&str; 4] = ["its", "than", "that", "the"];

/// The words before a time.
struct Introduction {
    relation: Relation,
    /// Those before its mark, in lower case.
    rest: String,
}

impl Introduction {
    /// `None` unless the text ends with a mark or a hedge.
    fn read(text: &str) -> Option<Self> {
        let text = text.to_lowercase();
        let unhedged = HEDGES.iter().find_map(|hedge| strip_last_word(&text, hedge));
        let marked = MARKS.iter().find_map(|&(mark, relation)| {
            let rest = strip_last_word(unhedged.unwrap_or(&text), mark)?;
            Some(Self { relation, rest: rest.to_owned() })
        });
        marked.or_else(|| Some(Self { relation: Relation::At, rest: unhedged?.to_owned() }))
    }
}

fn strip_last_word<'a>(text: &'a str, word: &str) -> Option<&'a str> {
    text.trim_end().strip_suffix(word).filter(|rest| !rest.ends_with(char::is_alphanumeric))
}

fn has_words(text: &str) -> bool {
    text.contains(|letter: char| letter.is_alphanumeric() || letter == PLACEHOLDER)
}

impl Sentence<'_> {
    /// `clocks` are those around the quantity, in reading order.
    pub(super) fn find_stated_time(
        &self,
        clocks: &[Clock],
        quantity: &Quantity,
        wording: &Wording,
    ) -> Option<StatedTime> {
        let is_single = |clock: &&Clock| {
            let mut periods = self.list_periods(clocks);
            !periods.any(|(from, to)| [from.start, to.start].contains(&clock.start))
        };
        let next = clocks.iter().find(|clock| clock.start >= quantity.end).filter(is_single);
        let previous = clocks.iter().rfind(|clock| clock.end <= quantity.start).filter(is_single);
        let following = next.and_then(|clock| self.read_following(*clock, quantity, wording));
        let stated = following.or_else(|| self.read_opening(*previous?, quantity, wording))?;
        // What had peaked by some time may have done so long before.
        let is_earlier = stated.relation == Relation::By && wording.role.is_some();
        Some(if is_earlier { StatedTime { relation: Relation::Before, ..stated } } else { stated })
    }

    /// As in `2 messages by 12:05`.
    fn read_following(
        &self,
        clock: Clock,
        quantity: &Quantity,
        wording: &Wording,
    ) -> Option<StatedTime> {
        let Introduction { relation, rest } =
            Introduction::read(self.words.get(quantity.end..clock.start)?)?;
        let has_other_owner = relation != Relation::By
            && rest.split_whitespace().any(|word| OTHER_OWNERS.contains(&word));
        // In `fell from 900 after 12:00`, the time is that of the fall.
        let is_left_behind = wording.word_before == "from" && relation != Relation::At;
        let is_own = !rest.contains(PLACEHOLDER)
            && is_one_clause(&rest)
            && !has_qualifier(&rest)
            && !has_other_owner
            && !is_left_behind;
        is_own.then_some(StatedTime { clock, relation })
    }

    /// As in `By 12:05 the lag was 2`, and in the log style `12:05 lag 2`.
    fn read_opening(
        &self,
        clock: Clock,
        quantity: &Quantity,
        wording: &Wording,
    ) -> Option<StatedTime> {
        let before = self.text.get(..clock.start)?;
        let relation = if has_words(before) {
            Introduction::read(cut_last_clause(before))
                .filter(|introduction| !has_words(&introduction.rest))?
                .relation
        } else {
            Relation::At
        };
        let gap = self.words.get(clock.end..quantity.start)?.to_lowercase();
        let gap = gap.trim_start_matches(" utc").trim_start_matches(',');
        let is_result_of_change = wording.word_before == "to";
        let is_in_reach = match gap.rsplit_once(PLACEHOLDER) {
            None => is_one_clause(gap),
            Some((_, " to ")) => is_one_clause(gap),
            // A further reading, as in `At 12:05 web-a had 41 and web-b had 57`.
            Some((_, since_number)) => {
                matches!(relation, Relation::At | Relation::By)
                    && since_number.contains(" and ")
                    && is_one_clause(&gap.replace(", and ", " ").replace(" and ", " "))
                    && !is_result_of_change
                    && !wording.is_qualified
                    && wording.role.is_none()
            }
        };
        // In `At 12:00 it rose to 95`, the time may be the start of the rise.
        let relation = if relation == Relation::At && is_result_of_change {
            Relation::After
        } else {
            relation
        };
        let is_own = is_in_reach && !has_qualifier(gap) && wording.word_before != "from";
        is_own.then_some(StatedTime { clock, relation })
    }
}

#[cfg(test)]
mod tests {
    use crate::measurement::{Measurement, extract};

    #[test]
    fn each_number_gets_the_time_that_is_stated_for_it() {
        for (text, expected) in [
            ("Lag fell from 900 to 2 by 12:05.", "none, By 12:05"),
            ("After the rollback at 12:00, lag fell to 2 on the broker by 12:05.", "By 12:05"),
            (
                "By 12:05 lag had fallen from 900 to 2, and it was 0 after 12:10.",
                "none, By 12:05, After 12:10",
            ),
            ("At 12:00 it was 12 and at 12:05 it was 95.", "At 12:00, At 12:05"),
            ("At 12:05 UTC, web-a had 41 and web-b had 57.", "At 12:05, At 12:05"),
            ("It went from 12 ms (12:00) to 95 ms at about 12:05.", "At 12:00, At 12:05"),
            ("12:05 - lag 41", "At 12:05"),
            ("It was 12 ms until around 12:05.", "Before 12:05"),
            ("It had peaked at 95 ms by 12:05.", "Before 12:05"),
            ("At 12:00 it rose from 12 to 95.", "none, After 12:00"),
            ("At 12:05 it was 95, against 12 on Monday.", "At 12:05, none"),
            ("At 12:05 it was 95 instead of 12.", "At 12:05, none"),
            ("It rose from 12 to 95 after the deploy at 12:00.", "none, none"),
            ("It rose from 12 to 95 following the deploy at 12:00.", "none, none"),
            ("It fell from 900 after 12:00.", "none"),
            ("It was 12 ms, and then 95 ms (12:00 to 12:05).", "none, none"),
        ] {
            let describe = |number: &Measurement| match number.stated_time {
                Some(time) => {
                    format!("{:?} {}", time.relation, &text[time.clock.start..time.clock.end])
                }
                None => "none".to_owned(),
            };
            let times: Vec<_> = extract(text, &[]).measurements.iter().map(describe).collect();
            assert_eq!(times.join(", "), expected, "{text}");
        }
    }
}
