//! Selectors and subqueries, which decide the samples that a step sees.

use std::ops::RangeInclusive;
use std::time::{Duration, UNIX_EPOCH};

use promql_parser::parser::{AtModifier, MatrixSelector, Offset, SubqueryExpr, VectorSelector};

use super::Steps;
use super::labels::LabelsId;
use super::node::{Context, Element, Matrix, Node, RangeNode, Vector, Visitor, Window};
use super::plan::Planner;
use super::time::{EVALUATION_INTERVAL_MS, LOOKBACK_MS, MAX_TIME_MS};
use crate::prometheus::error::{Error, Result};
use crate::store::Sample;

/// How many samples a range selector keeps for its next step, in about 10 MiB. It reads the rest again.
const MAX_KEPT_SAMPLES: usize = 400_000;

/// The modifiers `@` and `offset`.
#[derive(Clone, Copy)]
struct Shift {
    pinned_ms: Option<i64>,
    offset_ms: i64,
}

impl Shift {
    fn new(
        planner: &Planner<'_, '_>,
        at: Option<&AtModifier>,
        offset: Option<&Offset>,
    ) -> Result<Self> {
        let pinned_ms = match at {
            None => None,
            Some(AtModifier::Start) => Some(planner.start_ms),
            Some(AtModifier::End) => Some(planner.end_ms),
            Some(AtModifier::At(time)) => Some(match time.duration_since(UNIX_EPOCH) {
                Ok(after) => to_ms(after)?,
                Err(before) => -to_ms(before.duration())?,
            }),
        };
        let offset_ms = match offset {
            None => 0,
            Some(Offset::Pos(back)) => to_ms(*back)?,
            Some(Offset::Neg(ahead)) => -to_ms(*ahead)?,
        };
        Ok(Self { pinned_ms, offset_ms })
    }

    /// The window of a given length that the step at `at_ms` sees.
    fn place(self, len_ms: i64, at_ms: i64) -> RangeInclusive<i64> {
        let end_ms = self.pinned_ms.unwrap_or(at_ms) - self.offset_ms;
        end_ms - len_ms..=end_ms
    }
}

fn to_ms(duration: Duration) -> Result<i64> {
    let duration_ms = i64::try_from(duration.as_millis()).ok().filter(|ms| *ms <= MAX_TIME_MS);
    duration_ms.ok_or_else(|| Error::in_syntax("timestamp out of bounds for @ modifier"))
}

struct Selected {
    position: usize,
    labels: LabelsId,
    /// What a range selector has kept of the previous step.
    samples: Vec<Sample>,
}

fn select(context: &mut Context<'_>, selector: &VectorSelector) -> Result<Vec<Selected>> {
    let found = context.storage.select(selector, context.budget)?;
    context.budget.hold(found.len() * (size_of::<Selected>() + size_of::<Element>()))?;
    found
        .into_iter()
        .map(|series| {
            let labels = context.labels.intern_stored(series)?;
            Ok(Selected { position: series.position, labels, samples: Vec::new() })
        })
        .collect()
}

/// Plans an instant selector, which yields what `pick` takes from the newest sample of each series.
pub(crate) fn plan_instant(
    planner: &mut Planner<'_, '_>,
    selector: &VectorSelector,
    pick: fn(Sample) -> f64,
) -> Result<Node<Vector>> {
    let shift = Shift::new(planner, selector.at.as_ref(), selector.offset.as_ref())?;
    let selected = select(planner.context, selector)?;
    Ok(Node::new(move |context, at_ms| {
        context.budget.spend(selected.len())?;
        let (start_ms, end_ms) = shift.place(LOOKBACK_MS, at_ms).into_inner();
        // The result changes once a sample enters the window, or one of those read here leaves it.
        let mut steady_ms = context.storage.find_next_scrape(end_ms).saturating_sub(end_ms + 1);
        let mut vector = Vec::with_capacity(selected.len());
        for series in &selected {
            if let Some(sample) = context.storage.read_latest(series.position, start_ms..=end_ms) {
                steady_ms = steady_ms.min(sample.at_ms - start_ms);
                vector.push(Element { labels: series.labels, value: pick(sample) });
            }
        }
        context.steady_ms = context.steady_ms.min(steady_ms);
        Ok(vector)
    }))
}

pub(crate) fn plan_range(
    planner: &mut Planner<'_, '_>,
    MatrixSelector { vs: selector, range }: &MatrixSelector,
) -> Result<Box<dyn RangeNode>> {
    let range_ms = to_ms(*range)?;
    let shift = Shift::new(planner, selector.at.as_ref(), selector.offset.as_ref())?;
    let overlaps = |step_ms| step_ms < range_ms || shift.pinned_ms.is_some();
    Ok(Box::new(RangeSelector {
        selected: select(planner.context, selector)?,
        shift,
        range_ms,
        max_kept: if planner.step_ms.is_some_and(overlaps) { MAX_KEPT_SAMPLES } else { 0 },
    }))
}

struct RangeSelector {
    selected: Vec<Selected>,
    shift: Shift,
    range_ms: i64,
    max_kept: usize,
}

impl RangeNode for RangeSelector {
    fn visit(
        &mut self,
        context: &mut Context<'_>,
        at_ms: i64,
        visitor: &mut Visitor<'_>,
    ) -> Result<()> {
        let (start_ms, end_ms) = self.shift.place(self.range_ms, at_ms).into_inner();
        let mut kept = 0;
        for Selected { position, labels, samples } in &mut self.selected {
            forget_before(samples, start_ms);
            let unread_ms = samples.last().map_or(start_ms, |newest| newest.at_ms + 1);
            context.storage.read(*position, unread_ms..=end_ms, samples, context.budget)?;
            if !samples.is_empty() {
                context.budget.check_deadline()?;
                visitor(*labels, Window { samples, start_ms, end_ms })?;
            }
            kept += samples.capacity();
            if kept > self.max_kept {
                context.budget.free(std::mem::take(samples));
            }
        }
        Ok(())
    }
}

pub(crate) fn plan_subquery(
    planner: &mut Planner<'_, '_>,
    subquery: &SubqueryExpr,
) -> Result<Box<dyn RangeNode>> {
    let step_ms = subquery.step.map_or(Ok(EVALUATION_INTERVAL_MS), to_ms)?;
    let mut inner_planner =
        Planner { context: &mut *planner.context, step_ms: Some(step_ms), ..*planner };
    Ok(Box::new(Subquery {
        inner: inner_planner.plan_vector(&subquery.expr)?,
        shift: Shift::new(planner, subquery.at.as_ref(), subquery.offset.as_ref())?,
        range_ms: to_ms(subquery.range)?,
        step_ms,
        results: Matrix::default(),
        unevaluated_ms: i64::MIN,
    }))
}

struct Subquery {
    inner: Node<Vector>,
    shift: Shift,
    range_ms: i64,
    step_ms: i64,
    results: Matrix,
    /// `results` has the steps before this time.
    unevaluated_ms: i64,
}

impl RangeNode for Subquery {
    fn visit(
        &mut self,
        context: &mut Context<'_>,
        at_ms: i64,
        visitor: &mut Visitor<'_>,
    ) -> Result<()> {
        let (start_ms, end_ms) = self.shift.place(self.range_ms, at_ms).into_inner();
        for row in &mut self.results.rows {
            forget_before(&mut row.samples, start_ms);
        }
        // The steps of a subquery are multiples of its step, wherever its range starts.
        let from_ms = start_ms.max(self.unevaluated_ms);
        let first_ms = from_ms + (-from_ms).rem_euclid(self.step_ms);
        for inner_ms in (Steps { start_ms: first_ms, end_ms, step_ms: self.step_ms }).list_times() {
            context.budget.spend(1)?;
            let vector = self.inner.evaluate(context, inner_ms)?;
            self.results.append(&vector, inner_ms, context.budget)?;
        }
        self.unevaluated_ms = end_ms + 1;
        for row in self.results.rows.iter().filter(|row| !row.samples.is_empty()) {
            context.budget.check_deadline()?;
            visitor(row.labels, Window { samples: &row.samples, start_ms, end_ms })?;
        }
        Ok(())
    }
}

fn forget_before(samples: &mut Vec<Sample>, start_ms: i64) {
    samples.drain(..samples.partition_point(|sample| sample.at_ms < start_ms));
}
