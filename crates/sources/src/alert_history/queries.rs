//! Writes and sends the queries of `ALERTS`.

use super::{AlertLabels, RULE_LABEL};
use crate::Source;
use backon::{ConstantBuilder, Retryable};
use evidence::query::pattern::escape_pattern;
use evidence::query::promql::quote;
use evidence::query::{Query, QuerySpec};
use evidence::reading::{Data, Reason, Series};
use evidence::telemetry::LabelRole;
use evidence::time::{Micros, Window};
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// People's queries go first. A source that has no free permit for this long is reported as busy.
const MAX_BUSY_TIME: Duration = Duration::from_secs(10);
const BUSY_RETRIES: ConstantBuilder =
    ConstantBuilder::new().with_delay(Duration::from_millis(100)).without_max_times();
/// Two scrapes at the longest usual interval.
pub(super) const SILENCE_SECS: i64 = 120;

/// Sends one query at a time to a source.
pub(super) struct Session<'a> {
    pub source: &'a Source,
    /// Why the source called one of its responses incomplete.
    pub partial: Option<String>,
}

impl<'a> Session<'a> {
    pub fn new(source: &'a Source) -> Self {
        Self { source, partial: None }
    }

    pub(crate) async fn query_at(
        &mut self,
        text: String,
        at: Micros,
    ) -> Result<Vec<Series>, Reason> {
        let window = Window { start: at, end: at };
        self.send(Query { ask: QuerySpec::promql_instant(text), window }).await
    }

    /// Counts the targets by place, namespace and service. One that pushes its metrics has no `up`.
    pub(crate) async fn count_targets(
        &mut self,
        at: Micros,
    ) -> Result<BTreeMap<AlertLabels, usize>, Reason> {
        let mut kept: BTreeSet<_> = LabelRole::Service.names().iter().copied().collect();
        kept.extend(LabelRole::AlertPlace.names().iter().chain(LabelRole::Namespace.names()));
        kept.extend(self.source.options.roles.places.iter().map(String::as_str));
        let kept = kept.into_iter().collect::<Vec<_>>().join(", ");
        let text = format!("count by ({kept}) (up or on (job, instance) target_info)");
        let all = self.query_at(text, at).await?;
        let read = |series: &Series| {
            Some((read_labels(series), series.points.last()?.value.text().parse().ok()?))
        };
        Ok(all.iter().filter_map(read).collect())
    }

    /// Whether the source scraped its targets just before `window`, and not within it.
    pub(crate) async fn has_stopped_during(&mut self, window: Window) -> Result<bool, Reason> {
        let secs = window.secs();
        let before = format!("count(count_over_time(up[{SILENCE_SECS}s] offset {secs}s))");
        let text = format!("{before} unless count(count_over_time(up[{secs}s]))");
        Ok(!self.query_at(text, window.end).await?.is_empty())
    }

    /// Counts the alerts of each rule in every step that touches `window`. A point counts all
    /// samples since the one before, so no alert falls between two points.
    pub(crate) async fn count_by_step(
        &mut self,
        selector: &str,
        window: Window,
        step_secs: u32,
    ) -> Result<Vec<Series>, Reason> {
        let text = format!("count by ({RULE_LABEL}) (count_over_time({selector}[{step_secs}s]))");
        // Some servers move the points to multiples of the step anyway.
        let step_us = i64::from(step_secs) * 1_000_000;
        let find_next = |at: i64| Micros((at.div_euclid(step_us) + 1) * step_us);
        let start = find_next(window.start.0);
        let window = Window { start, end: find_next(window.end.0 - 1).max(start) };
        self.send(Query { ask: QuerySpec::promql_range(text, step_secs), window }).await
    }

    async fn send(&mut self, query: Query) -> Result<Vec<Series>, Reason> {
        let (source, started) = (self.source, Instant::now());
        let look_up = || source.try_look_up(query.clone());
        let may_wait = |reason: &Reason| reason.code == "busy" && started.elapsed() < MAX_BUSY_TIME;
        let reading = look_up.retry(BUSY_RETRIES).when(may_wait).await?;
        if let Some(reason) = reading.reason {
            return Err(reason);
        }
        if let Some(why) = reading.missing.into_iter().chain(reading.truncated).next() {
            self.partial = Some(why);
        }
        Ok(match reading.data {
            Data::Series { series } => series,
            _ => Vec::new(),
        })
    }
}

/// The firing alerts that meet `matchers`.
pub(super) fn select(matchers: &str) -> String {
    format!("ALERTS{{alertstate=\"firing\",{matchers}}}")
}

pub(super) fn match_rules(names: &[String]) -> String {
    let patterns: Vec<_> = names.iter().map(|name| escape_pattern(name)).collect();
    format!("{RULE_LABEL}=~{}", quote(&patterns.join("|")))
}

/// The labels of the alert that a series stands for.
pub(super) fn read_labels(series: &Series) -> AlertLabels {
    let is_own = |name: &str| !matches!(name, "__name__" | "alertstate");
    series.labels.iter().filter(|(name, _)| is_own(name)).cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_of_a_rule_stays_text() {
        let names = ["Disk (90%)".to_owned(), r#"a|b"}"#.to_owned()];
        assert_eq!(match_rules(&names), r#"alertname=~"Disk \\(90%\\)|a\\|b\"\\}""#);
    }
}
