//! Lets the time before the fault say which test of a rule is its symptom.
//!
//! Everything else takes the first test of an `and` as the symptom, and the others as its guards. In
//! `installed > 0 and free < 1`, the first test always held and the second did not, so they change places.

use super::comparison::is_test;
use super::query::{Part, tag};
use super::ranges::find_shortest_window;
use super::scope::WorkloadSelector;
use evidence::query::promql::{find_wrapped, selectors};
use evidence::reading::Series;
use promql_parser::parser::Expr;
use promql_parser::parser::token::{T_LAND, T_LUNLESS};

/// Each test is evaluated twelve times. Two hours are longer than most rollouts and maintenance.
const EARLIER_RANGE: &str = "[2h:10m]";
/// A test that held at least this often is a guard, and one that held at most this often a symptom.
const MIN_GUARD_HOLDS: f64 = 9.0;
const MAX_SYMPTOM_HOLDS: f64 = 3.0;

/// Asks how often each test held, by the labels `names`. `None` unless there are several.
pub(super) fn write_query(condition: &Expr, names: &str) -> Option<String> {
    let tests = list_tests(condition);
    tests.get(1)?;
    let write = |(position, test): (usize, &Expr)| {
        let holds = format!("max by ({names}) (count_over_time(({test}){EARLIER_RANGE}))");
        tag(0, Part::Input(position), &holds)
    };
    Some(tests.iter().enumerate().map(write).collect::<Vec<_>>().join("\nor "))
}

/// `result` answers [`write_query`].
pub(super) fn put_first(condition: &mut Expr, result: &[Series], scope: &WorkloadSelector) {
    let tests = list_tests(condition);
    let count_holds = |test: &Expr| {
        let position = tests.iter().position(|known| known == test).unwrap_or(tests.len());
        let own = (result.iter()).filter(|series| {
            Part::Input(position).is_of(0, series) && scope.allows(&series.labels)
        });
        own.flat_map(|series| &series.points).map(|point| point.value.value()).fold(0.0, f64::max)
    };
    visit_pairs(condition, &mut |left, right| {
        if count_holds(&find_first_test(left)) >= MIN_GUARD_HOLDS
            && count_holds(&find_first_test(right)) <= MAX_SYMPTOM_HOLDS
        {
            let [first, second] = [&*right, &*left].map(enclose);
            (*left, *right) = (first, second);
        }
    });
}

fn list_tests(condition: &Expr) -> Vec<Expr> {
    let mut tests = Vec::new();
    visit_pairs(&mut condition.clone(), &mut |left, right| {
        for test in [find_first_test(left), find_first_test(right)] {
            if !tests.contains(&test) {
                tests.push(test);
            }
        }
    });
    tests
}

/// Calls `visit` with both sides of each `and` that joins two tests of metrics, the innermost first. The
/// windows of a burn rate are one test.
fn visit_pairs(expr: &mut Expr, visit: &mut dyn FnMut(&mut Expr, &mut Expr)) {
    if find_shortest_window(expr).is_some() {
        return;
    }
    match expr {
        Expr::Paren(paren) => visit_pairs(&mut paren.expr, visit),
        Expr::Binary(binary) if binary.op.is_set_operator() => {
            visit_pairs(&mut binary.lhs, visit);
            if binary.op.id() != T_LUNLESS {
                visit_pairs(&mut binary.rhs, visit);
            }
            let tests_metric = |side: &Expr| is_test(side) && !selectors(side).is_empty();
            if binary.op.id() == T_LAND && tests_metric(&binary.lhs) && tests_metric(&binary.rhs) {
                visit(&mut binary.lhs, &mut binary.rhs);
            }
        }
        wrapper => find_wrapped(wrapper).into_iter().for_each(|inner| visit_pairs(inner, visit)),
    }
}

fn find_first_test(expr: &Expr) -> Expr {
    match expr {
        Expr::Paren(paren) => find_first_test(&paren.expr),
        Expr::Binary(binary) if [T_LAND, T_LUNLESS].contains(&binary.op.id()) => {
            find_first_test(&binary.lhs)
        }
        test => test.clone(),
    }
}

fn enclose(expr: &Expr) -> Expr {
    Expr::Paren(promql_parser::parser::ParenExpr { expr: Box::new(expr.clone()) })
}
