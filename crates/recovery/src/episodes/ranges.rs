//! Finds the quickest form of a rule, whose ranges may also be hidden in the names of recorded series.

use super::comparison::find_present_operand;
use crate::assessment::shorten_ranges;
use evidence::query::promql::{
    Threshold, edit_selectors, find_threshold, infer_firing_side, measure_lookback, selectors,
};
use evidence::time::parse_duration;
use promql_parser::parser::Expr;
use promql_parser::parser::token::{T_LAND, T_LOR};

/// A name such as `job:errors:ratio_rate5m`, split before its range.
struct RecordedName {
    stem: String,
    range_secs: i64,
    whole: String,
}

impl RecordedName {
    fn parse(name: &str) -> Option<Self> {
        let number_end =
            name.strip_suffix(['s', 'm', 'h', 'd']).filter(|_| is_recorded_name(name))?;
        let stem = number_end.trim_end_matches(|letter: char| letter.is_ascii_digit());
        let range_secs = parse_duration(name.get(stem.len()..)?).ok()?.into();
        Some(Self { stem: stem.to_owned(), range_secs, whole: name.to_owned() })
    }

    fn list(expr: &Expr) -> Vec<Self> {
        selectors(expr).iter().filter_map(|found| Self::parse(found.name.as_ref()?)).collect()
    }
}

/// Prometheus reserves the colon for the names of recording rules.
pub(super) fn is_recorded_name(name: &str) -> bool {
    name.contains(':')
}

/// Whether the text of a selector begins with such a name.
pub(super) fn is_recorded_input(selector: &str) -> bool {
    selector.split('{').next().is_some_and(is_recorded_name)
}

/// The name of a recorded series without its range. Any other name is returned as it is.
pub(super) fn remove_recorded_range(name: String) -> String {
    RecordedName::parse(&name).map_or(name, |recorded| recorded.stem)
}

/// The longest range in the names of the expression's recorded series.
pub(super) fn measure_recorded_range(expr: &Expr) -> i64 {
    RecordedName::list(expr).iter().map(|name| name.range_secs).max().unwrap_or(0)
}

/// How long a condition can go on holding after its fault. Either side of an `and` ends it.
pub(super) fn measure_range(condition: &Expr) -> i64 {
    match condition {
        Expr::Paren(paren) => measure_range(&paren.expr),
        Expr::Binary(binary) if binary.op.is_set_operator() => {
            let (left, right) = (measure_range(&binary.lhs), measure_range(&binary.rhs));
            let is_pair = binary.op.id() == T_LAND && find_shortest_window(condition).is_some();
            if is_pair { left.min(right) } else { left.max(right) }
        }
        _ => {
            let written = i64::try_from(measure_lookback(condition).as_secs()).unwrap_or_default();
            written + measure_recorded_range(condition)
        }
    }
}

/// For a rule that tests one quantity over several windows, as a burn rate does, the test with the
/// shortest window.
pub(super) fn find_shortest_window(condition: &Expr) -> Option<&Expr> {
    let tests = list_tests(condition);
    let shortest = tests.iter().copied().min_by_key(|test| measure_range(test))?;
    let list_inputs = |test: &Expr| {
        let mut inputs = selectors(test);
        for input in &mut inputs {
            input.name = input.name.take().map(remove_recorded_range);
        }
        inputs.iter().map(ToString::to_string).collect::<Vec<_>>()
    };
    // In `rate(x[5m]) == 0 and rate(x[1h]) > 0`, the longer window is a guard that lapses in the fault.
    let fires_above = |test: &Expr| {
        find_threshold(test).map(|limit| !limit.fires_below).or_else(|| infer_firing_side(test))
    };
    let are_alike = tests.iter().all(|test| {
        list_inputs(test) == list_inputs(shortest) && fires_above(test) == fires_above(shortest)
    });
    let has_longer = tests.iter().any(|test| measure_range(test) > measure_range(shortest));
    (are_alike && has_longer && measure_range(shortest) > 0).then_some(shortest)
}

/// The threshold of the rule's metric. A burn rate has one for each pair of windows, and fires beyond
/// the mildest of them if it stays there.
pub(super) fn find_mildest_threshold(condition: &Expr) -> Option<Threshold> {
    let Some(shortest) = find_shortest_window(condition) else { return find_threshold(condition) };
    let fires_below = find_threshold(shortest)?.fires_below;
    let thresholds = list_tests(condition).into_iter().filter_map(find_threshold);
    let alike = thresholds.filter(|threshold| threshold.fires_below == fires_below);
    alike.reduce(|one, other| if (other.value > one.value) == fires_below { other } else { one })
}

fn list_tests(condition: &Expr) -> Vec<&Expr> {
    match condition {
        Expr::Paren(paren) => list_tests(&paren.expr),
        Expr::Binary(binary) if [T_LAND, T_LOR].contains(&binary.op.id()) => {
            [list_tests(&binary.lhs), list_tests(&binary.rhs)].concat()
        }
        test => vec![test],
    }
}

/// The condition over the newest samples only. `None` if it has no quicker form than its own.
pub(super) fn write_quick_condition(condition: &Expr) -> Option<String> {
    // A baseline over the newest samples would be the metric itself.
    if find_present_operand(condition).is_some() {
        return None;
    }
    let recorded = find_shortest_window(condition).map(RecordedName::list).unwrap_or_default();
    let mut quick = condition.clone();
    edit_selectors(&mut quick, &|selector| {
        let own = selector.name.as_deref().and_then(RecordedName::parse);
        let shortest = own.and_then(|own| recorded.iter().find(|name| name.stem == own.stem));
        if let Some(shortest) = shortest {
            selector.name = Some(shortest.whole.clone());
        }
    });
    shorten_ranges(&quick, true).or_else(|| (quick != *condition).then(|| quick.to_string()))
}
