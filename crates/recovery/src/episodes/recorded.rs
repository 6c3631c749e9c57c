//! Judges a rule as if the expressions of its recorded series were written in it.
//!
//! `instance:latency:ratio > 3` looks like a present value against a constant. If that name records
//! `latency / (latency offset 30m)`, the rule clears after half an hour of a lasting fault.

use super::comparison::{Comparison, remove_guards};
use super::joins::tolerate_duplicates;
use super::proof::find_proof;
use super::ranges::is_recorded_name;
use evidence::query::promql::{check_structure, narrow, parse};
use ledger::rules::recovery_proof::Proof;
use promql_parser::label::{METRIC_NAME, MatchOp, Matcher};
use promql_parser::parser::{Expr, MatrixSelector, ParenExpr, SubqueryExpr, VectorSelector};
use regex::Regex;

/// Real rules nest about three deep, so this only ends those that read themselves.
const MAX_DEPTH: usize = 10;
/// Each further rule of one name costs another expansion, while a reading waits.
const MAX_NAMESAKES: usize = 100;

/// A recording rule, as its source lists it.
pub struct RecordingRule {
    name: String,
    expression: String,
    /// The labels that it sets on its series.
    labels: Vec<(String, String)>,
}

/// One way to replace the recorded names of a comparison.
struct Expansion<'a> {
    rules: &'a [RecordingRule],
    /// Several rules can write the series of one name. This is the position of the one to take.
    namesake: usize,
    /// The greatest number of such rules that a selector had.
    namesake_count: usize,
    has_replaced: bool,
}

impl RecordingRule {
    pub fn new(name: String, expression: String, labels: Vec<(String, String)>) -> Self {
        Self { name, expression, labels }
    }

    fn find_label(&self, wanted: &str) -> Option<&str> {
        let label = self.labels.iter().find(|(name, _)| name == wanted);
        label
            .map(|(_, value)| value.as_str())
            .or((wanted == METRIC_NAME).then_some(self.name.as_str()))
    }

    fn may_match(&self, matcher: &Matcher) -> bool {
        let Some(value) = self.find_label(&matcher.name) else { return true };
        let compile = || Regex::new(&format!("^(?:{})$", matcher.value)).ok();
        match matcher.op {
            MatchOp::Equal | MatchOp::NotEqual => matcher.is_match(value),
            MatchOp::Re(_) => compile().is_none_or(|pattern| pattern.is_match(value)),
            MatchOp::NotRe(_) => compile().is_none_or(|pattern| !pattern.is_match(value)),
        }
    }

    /// Its expression, for the series that the matchers select. `None` if it is no PromQL, or has a
    /// guard, whose effect the recorded series does not tell from a recovery.
    fn select(&self, matchers: &[Matcher]) -> Option<Expr> {
        let mut expr = parse(&tolerate_duplicates(&self.expression)).ok()?;
        if Comparison::of(&expr).has_guard {
            return None;
        }
        for matcher in matchers.iter().filter(|found| self.find_label(&found.name).is_none()) {
            narrow(&mut expr, matcher);
        }
        Some(Expr::Paren(ParenExpr { expr: Box::new(expr) }))
    }
}

/// The proof of a rule, by the recording rules of its source. `None` if the text of its `narrowed`
/// condition says the same.
pub fn judge_with_records(
    expression: &str,
    narrowed: &str,
    rules: &[RecordingRule],
) -> Option<Proof> {
    let read = |text: &str| parse(text).ok().as_ref().map(remove_guards);
    let (whole, narrowed) = (read(expression)?, read(narrowed)?);
    // Once a series is narrowed to its workload, it no longer shows that it is set against its peers.
    let proof = judge(&whole, rules, |_, _| true)
        .and_then(|_| judge(&narrowed, rules, Proof::eq))
        .unwrap_or(Proof::Confirmation);
    (proof != find_proof(&narrowed)).then_some(proof)
}

/// `None` if an expansion needs a confirmation, or if the proofs of two do not `agree`.
fn judge(
    comparison: &Expr,
    rules: &[RecordingRule],
    agree: fn(&Proof, &Proof) -> bool,
) -> Option<Proof> {
    let mut expansion = Expansion { rules, namesake: 0, namesake_count: 0, has_replaced: false };
    let first = expansion.judge(comparison.clone())?;
    while expansion.namesake + 1 < expansion.namesake_count {
        expansion.namesake += 1;
        let next = expansion.judge(comparison.clone())?;
        (expansion.namesake < MAX_NAMESAKES && agree(&first, &next)).then_some(())?;
    }
    Some(first)
}

impl Expansion<'_> {
    fn judge(&mut self, mut comparison: Expr) -> Option<Proof> {
        for _ in 0..MAX_DEPTH {
            self.has_replaced = false;
            self.replace_names(&mut comparison)?;
            if !self.has_replaced {
                return Some(find_proof(&comparison)).filter(|proof| *proof != Proof::Confirmation);
            }
            // The limits of a query also bound the depth of the tree, which is walked recursively.
            check_structure(&comparison.to_string()).ok()?;
        }
        None
    }

    /// Replaces one level of names. `None` if the expression of one is unknown.
    fn replace_names(&mut self, expr: &mut Expr) -> Option<()> {
        let operands = match expr {
            Expr::VectorSelector(selector) if self.is_recorded(selector) => {
                *expr = self.expand(selector)?;
                return Some(());
            }
            Expr::MatrixSelector(MatrixSelector { vs, range, .. }) if self.is_recorded(vs) => {
                let (inner, range) = (Box::new(self.expand(vs)?), *range);
                let subquery =
                    SubqueryExpr { expr: inner, offset: None, at: None, range, step: None };
                *expr = Expr::Subquery(subquery);
                return Some(());
            }
            Expr::Aggregate(aggregate) => {
                aggregate.param.iter_mut().chain([&mut aggregate.expr]).collect()
            }
            Expr::Binary(binary) => vec![&mut binary.lhs, &mut binary.rhs],
            Expr::Unary(unary) => vec![&mut unary.expr],
            Expr::Paren(paren) => vec![&mut paren.expr],
            Expr::Subquery(subquery) => vec![&mut subquery.expr],
            Expr::Call(call) => call.args.args.iter_mut().collect(),
            _ => Vec::new(),
        };
        operands.into_iter().try_for_each(|operand| self.replace_names(operand))
    }

    fn is_recorded(&self, selector: &VectorSelector) -> bool {
        has_recorded_name(selector) || self.list_rules(selector).next().is_some()
    }

    /// The rules whose series the selector may read.
    fn list_rules(&self, selector: &VectorSelector) -> impl Iterator<Item = &RecordingRule> {
        self.rules.iter().filter(move |rule| {
            selector.name.as_ref().is_none_or(|name| *name == rule.name)
                && selector.matchers.matchers.iter().all(|matcher| rule.may_match(matcher))
        })
    }

    fn expand(&mut self, selector: &VectorSelector) -> Option<Expr> {
        let matchers = &selector.matchers.matchers;
        // A pattern of names can also select series that no listed rule writes.
        let is_named = selector.name.is_some()
            || matchers.iter().any(|found| found.name == METRIC_NAME && found.op == MatchOp::Equal);
        (is_named && selector.offset.is_none() && selector.at.is_none()).then_some(())?;
        let rules: Vec<_> = self.list_rules(selector).collect();
        let count = rules.len();
        let expr = rules.get(self.namesake).or(rules.last())?.select(matchers);
        self.namesake_count = self.namesake_count.max(count);
        self.has_replaced = true;
        expr
    }
}

/// Whether the selector names a recorded series by convention, even if no rule is listed for it.
pub(super) fn has_recorded_name(selector: &VectorSelector) -> bool {
    let by_label = selector.matchers.matchers.iter().filter(|found| found.name == METRIC_NAME);
    let mut names = selector.name.iter().chain(by_label.map(|found| &found.value));
    names.any(|name| is_recorded_name(name))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn judge_text(condition: &str) -> Proof {
        let describe = |(name, expression, tier): (&str, &str, &str)| {
            let labels = vec![("tier".to_owned(), tier.to_owned())];
            RecordingRule::new(name.to_owned(), expression.to_owned(), labels)
        };
        let rules = [
            ("job:errors:share", "sum(rate(errors[5m])) / sum(rate(calls[5m]))", "a"),
            ("job:errors:percent", "100 * job:errors:share", "a"),
            ("job:latency:usual", "avg_over_time(latency[1d])", "a"),
            ("job:load:mean", "avg by (job) (load)", "a"),
            ("job:ready:share", "ready / wanted", "a"),
            ("job:late:guarded", "latency > 1 unless maintenance == 1", "a"),
            ("job:peak:kept", "job:peak:kept or latency", "a"),
            ("growth", "latency / (latency offset 1h)", "a"),
            ("slo:bad:share", "rate(errors[5m]) / rate(calls[5m])", "a"),
            ("slo:bad:share", "growth", "b"),
        ];
        judge_with_records(condition, condition, &rules.map(describe))
            .unwrap_or_else(|| find_proof(&parse(condition).unwrap()))
    }

    #[test]
    fn a_recorded_present_value_needs_only_to_clear() {
        for condition in [
            "job:errors:percent > 5",
            "avg_over_time(job:errors:share[10m]) > 0.05",
            "job:errors:share > 0.05 and job:unlisted:rate > 1",
            r#"{__name__="job:errors:share"} > 0.05"#,
            r#"slo:bad:share{tier="a"} > 0.05"#,
        ] {
            assert_eq!(judge_text(condition), Proof::Clearing, "{condition}");
        }
    }

    #[test]
    fn any_other_recorded_series_needs_a_confirmation() {
        for condition in [
            "growth > 3",
            "job:unlisted:rate > 1",
            "latency > 3 * job:latency:usual",
            "load > on (job) group_left 2 * job:load:mean",
            "job:errors:share offset 1h > 0.05",
            "job:late:guarded > 0",
            "job:peak:kept > 1",
            r#"{__name__=~"grow.*"} > 3"#,
            "slo:bad:share > 0.05",
        ] {
            assert_eq!(judge_text(condition), Proof::Confirmation, "{condition}");
        }
    }

    #[test]
    fn a_recorded_reference_is_read_for_the_selected_series() {
        let proof = judge_text(r#"job:ready:share{job="web",tier="a"} < 0.5"#);
        assert_eq!(proof.find_reference().unwrap().text, r#"avg(wanted{job="web"})"#);
    }
}
