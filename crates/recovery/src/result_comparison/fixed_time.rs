//! Detects PromQL that reads the same samples in every window.

use promql_parser::parser::{AtModifier, Expr};
use promql_parser::util::visitor::{ExprVisitor, walk_expr};
use std::convert::Infallible;

/// Whether an `@` modifier has a timestamp. `@ start()` and `@ end()` follow the window.
pub fn has_fixed_time(promql: &str) -> bool {
    evidence::query::promql::parse(promql)
        .is_ok_and(|expr| walk_expr(&mut UntilFixedTime, &expr) == Ok(false))
}

struct UntilFixedTime;

impl ExprVisitor for UntilFixedTime {
    type Error = Infallible;

    fn pre_visit(&mut self, expr: &Expr) -> Result<bool, Infallible> {
        let at = match expr {
            Expr::VectorSelector(selector) => &selector.at,
            Expr::MatrixSelector(matrix) => &matrix.vs.at,
            Expr::Subquery(subquery) => &subquery.at,
            _ => return Ok(true),
        };
        Ok(!matches!(at, Some(AtModifier::At(_))))
    }
}
