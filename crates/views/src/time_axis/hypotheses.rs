//! A row for each hypothesis, from when it was raised until it was settled.

use super::layout::{MarkRow, Space};
use super::marks::{MAX_LABEL_CHARS, Mark, RETRACTED_BASIS, Target};
use crate::hypothesis_standing::{Standing, remark_on_standing};
use evidence::display::format_duration;
use evidence::time::{Micros, Window};
use ledger::model::state::{Hypothesis, State};
use ledger::rules::find_dismissal;
use ledger::rules::retraction_impact::RetractionImpact;
use ledger::text::{drop_citations, one_line};

/// An open hypothesis lasts until `now`.
pub(super) fn list_hypothesis_rows(
    state: &State,
    window: Window,
    now: Micros,
    space: Space,
) -> Vec<MarkRow> {
    let retractions = RetractionImpact::of(state);
    // The column after the axis has the hypothesis's state.
    let space = Space { overhang: 0.0, max_lines: 1, ..space };
    let lay_out = |hypothesis: &Hypothesis| {
        let (id, raised) = (hypothesis.id, hypothesis.noted.at);
        let standing = Standing::of(state, id);
        let settled = find_settling(state, hypothesis, standing);
        let period = Window { start: raised, end: settled.unwrap_or(now).max(raised) };
        let is_struck = standing == Standing::RuledOut;
        let warning = retractions.for_item(id.into()).filter(|_| !is_struck);
        let text = state.title(id).unwrap_or(&hypothesis.text);
        let mark = Mark {
            period,
            is_between: false,
            label: drop_citations(&one_line(text, MAX_LABEL_CHARS)),
            remark: warning.map(|_| RETRACTED_BASIS.to_owned()).unwrap_or_default(),
            origin: format!("{}, hypothesis {id}", raised.short()),
            colour: if is_struck { "var(--neutral-fill)" } else { "var(--series-1)" },
            is_struck,
            target: Target::Item(id.into()),
        };
        let mut standing = standing.label().to_owned();
        standing += &match (settled, remark_on_standing(state, id)) {
            (Some(_), _) => format!(" after {}", format_duration(period.end.0 - raised.0)),
            (None, remark) if remark.is_empty() => remark,
            (None, remark) => format!(": {remark}"),
        };
        let row =
            MarkRow::lay_out(&id.to_string(), &[period], |_| Some(mark.clone()), window, space);
        MarkRow { state: standing, ..row }
    };
    state.list_hypotheses().map(lay_out).collect()
}

fn find_settling(state: &State, hypothesis: &Hypothesis, standing: Standing) -> Option<Micros> {
    match standing {
        Standing::Open => None,
        Standing::RootCause => hypothesis.cause.as_ref().map(|(stamp, _)| stamp.at),
        Standing::RuledOut => {
            let demoted = hypothesis.demoted.as_ref().map(|(stamp, _)| stamp);
            let stamp = find_dismissal(state, hypothesis).map(|found| found.stamp).or(demoted);
            stamp.map(|stamp| stamp.at)
        }
    }
}
