//! Ratios and differences between two values that people compare: the usual level of a series and
//! its peak, two series, two cells of a row or a column, or the totals of two searches.
//!
//! The values are put into groups, and each pair of a group is tried in each relation that the
//! sentence words. For example, the rows 12 and 360 give `30x`, `rose by 348`, `rose by 2,900%` and
//! `fell by 97%`.

use super::{
    MAX_COMBINED, find_middle, is_near, list_factors, list_meant, list_meant_rows, name_cell,
    name_column,
};
use crate::checked_numbers::describe_value;
use crate::checked_numbers::index::{Column, Kind, Value};
use crate::checked_numbers::search::context::SearchContext;
use claims::measurement::Measurement;
use claims::unit::{Dimension, Unit};
use evidence::display::format_rounded;
use evidence::values::statistics::median;
use service_types::numbers::Origin;
use std::collections::BTreeMap;

/// An author reads the levels of a series off a chart, so a result may be off by this share.
const LEVEL_MARGIN: f64 = 0.1;
/// Several series give more pairs than one does, so their levels must match more closely.
const SERIES_MARGIN: f64 = LEVEL_MARGIN / 2.0;

/// One side of a comparison.
#[derive(Clone)]
struct Term<'s, 'a> {
    context: &'s SearchContext<'a>,
    column: &'a Column,
    name: String,
    value: f64,
}

/// Values of which any two may be compared.
struct Group<'s, 'a> {
    terms: Vec<Term<'s, 'a>>,
    /// The share by which a result may differ from the number, besides its rounding.
    margin: f64,
}

/// What a number may say about two values.
#[derive(Clone, Copy)]
enum Relation {
    Multiple,
    /// The smaller count as a percentage of the larger.
    Share,
    /// The difference as a percentage of either value.
    Change,
    Difference,
}

pub(super) fn list(wanted: &Measurement, contexts: &[SearchContext<'_>]) -> Vec<Origin> {
    let relations = Relation::list_worded(wanted);
    if relations.is_empty() {
        return Vec::new();
    }
    let mut groups = group_across_columns(contexts);
    for context in contexts {
        groups.extend(
            list_meant(context).into_iter().filter_map(|column| group_column(context, column)),
        );
        groups.extend(group_rows(context));
    }
    let find = |group: &Group<'_, '_>| {
        let pairs =
            group.terms.iter().flat_map(|high| group.terms.iter().map(move |low| (high, low)));
        let mut pairs = pairs
            .filter(|(high, low)| high.column.unit == low.column.unit && high.value > low.value);
        pairs.find_map(|(high, low)| {
            relations.iter().find_map(|relation| relation.apply(wanted, high, low, group.margin))
        })
    };
    groups.iter().filter_map(find).collect()
}

impl Relation {
    /// The relations that the sentence's words and the number's unit allow for.
    fn list_worded(wanted: &Measurement) -> Vec<Self> {
        let Measurement { quantity, wording, .. } = wanted;
        let is_change = wording.is_change() || wording.is_comparison();
        let is_multiple = quantity.unit == Unit::FACTOR || wording.says(&["factor"]);
        let mut relations = Vec::new();
        // If the sentence has the operands of a quotient, the number must follow from those.
        if wanted.lacks_operands() {
            if is_multiple {
                relations.push(Self::Multiple);
            }
            if quantity.unit == Unit::PERCENT {
                relations.push(if is_change { Self::Change } else { Self::Share });
            }
        }
        if is_change && !is_multiple {
            relations.push(Self::Difference);
        }
        relations
    }

    /// Describes the comparison of two values, if it gives the number.
    fn apply(
        self,
        wanted: &Measurement,
        high: &Term<'_, '_>,
        low: &Term<'_, '_>,
        margin: f64,
    ) -> Option<Origin> {
        let gap = high.value - low.value;
        let are_counts = matches!(high.column.unit.dimension, Dimension::Plain | Dimension::Count)
            && high.column.kind != Kind::Samples;
        let results = match self {
            Self::Multiple => vec![high.value / low.value],
            Self::Share if are_counts => vec![100.0 * low.value / high.value],
            Self::Share => Vec::new(),
            Self::Change => vec![100.0 * gap / low.value, 100.0 * gap / high.value],
            Self::Difference => {
                list_factors(high.context, high.column).iter().map(|factor| gap * factor).collect()
            }
        };
        let result = results
            .into_iter()
            .find(|result| result.is_finite() && is_near(wanted, *result, margin))?;
        let describe =
            |term: &Term<'_, '_>| format!("{} ({})", term.name, format_rounded(term.value));
        let how = format!("{} against {}", describe(high), describe(low));
        Some(describe_value(wanted, high.context.index.evidence, how, result))
    }
}

/// The cells of a short column, or else the levels of a long one or a series.
fn group_column<'s, 'a>(
    context: &'s SearchContext<'a>,
    column: &'a Column,
) -> Option<Group<'s, 'a>> {
    let Measurement { quantity, wording, .. } = context.wanted;
    // One row or level is not a part of another, so a share is not looked for here.
    let is_share =
        quantity.unit == Unit::PERCENT && !wording.is_comparison() && !wording.is_change();
    match column.kind {
        _ if is_share => None,
        Kind::Cells if column.values.len() <= MAX_COMBINED => {
            let to_term = |cell: &Value| Term {
                context,
                column,
                name: name_cell(context, column, cell),
                value: cell.value,
            };
            Some(Group { terms: column.values.iter().map(to_term).collect(), margin: 0.0 })
        }
        Kind::Samples | Kind::Cells => {
            Some(Group { terms: list_levels(context, column), margin: LEVEL_MARGIN })
        }
        _ => None,
    }
}

/// The values that stand for a whole column, and those at the times that the sentence names.
fn list_levels<'s, 'a>(context: &'s SearchContext<'a>, column: &'a Column) -> Vec<Term<'s, 'a>> {
    let middle = find_middle(column);
    let (mut low, mut high): (Vec<f64>, Vec<f64>) =
        column.values.iter().map(|value| value.value).partition(|value| *value < middle);
    let mut levels = vec![
        ("highest", Some(column.highest)),
        ("raised level", median(&mut high)),
        ("usual level", median(&mut low)),
        ("last", column.values.last().map(|value| value.value)),
        ("first", column.values.first().map(|value| value.value)),
        ("lowest", Some(column.lowest)),
    ];
    for clock in &context.wanted.clocks {
        let sample =
            column.values.iter().find(|value| value.at.is_some_and(|at| clock.contains(at)));
        levels.push(("stated time", sample.map(|sample| sample.value)));
    }
    let name = name_column(context, column);
    let to_term = |(level, value): (&str, Option<f64>)| {
        Some(Term { context, column, name: format!("{name}, {level}"), value: value? })
    };
    levels.into_iter().filter_map(to_term).collect()
}

/// The cells of each row of a small table that the sentence may mean.
fn group_rows<'s, 'a>(context: &'s SearchContext<'a>) -> Vec<Group<'s, 'a>> {
    let is_short =
        |column: &&Column| column.kind == Kind::Cells && column.values.len() <= MAX_COMBINED;
    let mut rows = BTreeMap::<_, Vec<Term<'s, 'a>>>::new();
    for column in context.index.columns.iter().filter(is_short).take(MAX_COMBINED) {
        for cell in list_meant_rows(context, column) {
            let term = Term {
                context,
                column,
                name: name_cell(context, column, &cell),
                value: cell.value,
            };
            rows.entry((cell.row, cell.line)).or_default().push(term);
        }
    }
    rows.into_values().map(|terms| Group { terms, margin: 0.0 }).collect()
}

/// The single values of several results, and each level of a few series.
fn group_across_columns<'s, 'a>(contexts: &'s [SearchContext<'a>]) -> Vec<Group<'s, 'a>> {
    let mut groups: Vec<_> = group_single_values(contexts).into_iter().collect();
    groups.extend(group_series_by_level(contexts));
    groups
}

fn group_single_values<'s, 'a>(contexts: &'s [SearchContext<'a>]) -> Option<Group<'s, 'a>> {
    let mut terms = Vec::new();
    for context in contexts {
        for column in &context.index.columns {
            if matches!(column.kind, Kind::Total | Kind::Cells) && column.values.len() == 1 {
                terms.push(Term {
                    context,
                    column,
                    name: name_column(context, column),
                    value: column.highest,
                });
            }
        }
    }
    if terms.len() <= MAX_COMBINED { Some(Group { terms, margin: 0.0 }) } else { None }
}

/// A group with the peak of each series, one with their raised levels, and so on.
fn group_series_by_level<'s, 'a>(contexts: &'s [SearchContext<'a>]) -> Vec<Group<'s, 'a>> {
    let mut series = Vec::new();
    for context in contexts {
        let columns = match context.list_series().count() {
            ..=MAX_COMBINED => context.list_series().collect(),
            _ => list_meant(context),
        };
        series.extend(columns.into_iter().map(|column| (context, column)));
    }
    if !(2..=MAX_COMBINED).contains(&series.len()) {
        return Vec::new();
    }
    let levels: Vec<_> =
        series.into_iter().map(|(context, column)| list_levels(context, column)).collect();
    let to_group = |position: usize| {
        let terms = levels.iter().filter_map(|levels| levels.get(position).cloned()).collect();
        Group { terms, margin: SERIES_MARGIN }
    };
    (0..levels.iter().map(Vec::len).max().unwrap_or(0)).map(to_group).collect()
}
