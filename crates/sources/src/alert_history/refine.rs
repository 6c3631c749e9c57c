//! Finds the exact times and the shared labels of a firing that is known only from a summary.
//!
//! Two range queries narrow each end down to 20 seconds and then to one. No response has more than
//! a few series, however many alerts the rule has.

use super::queries::{SILENCE_SECS, Session, read_labels, select};
use super::{AlertLabels, AlertTrack, RULE_LABEL};
use crate::Sources;
use crate::completion::reason;
use evidence::query::promql::quote;
use evidence::reading::Reason;
use evidence::time::{Micros, Window};

/// The query steps. Each divides the previous, coarser step into about 20 points.
const STEPS_SECS: [u32; 2] = [20, 1];
/// Each label costs the source one more selection.
const MAX_LABELS: usize = 32;

/// All alerts of a rule that fired together, as one.
#[derive(Clone, Debug)]
pub struct ExactAlert {
    /// The labels that all alerts share in the first five minutes of the firing.
    pub labels: AlertLabels,
    /// From the first to the last evaluation.
    pub firing: Window,
}

#[derive(Clone, Copy)]
enum Edge {
    First,
    Last,
}

impl Sources {
    /// Whether the source scraped its targets until `at` and not afterwards. An alert that ends then
    /// may never have resolved.
    ///
    /// # Errors
    /// If the source is busy, stressed or failing.
    pub async fn has_stopped_at(&self, source: &str, at: Micros) -> Result<bool, Reason> {
        let mut session = Session::new(self.target(source).map_err(|refused| refused.reason)?);
        let later = at.plus_secs(SILENCE_SECS);
        if later > self.0.clock.now() {
            return Ok(false);
        }
        session.has_stopped_during(Window { start: at, end: later }).await
    }

    /// Refines one firing of a rule whose track [is a summary](AlertTrack::is_summary).
    ///
    /// # Errors
    /// If the source is busy, stressed or failing, or no longer has the samples.
    pub async fn refine_alert(
        &self,
        source: &str,
        rule: &str,
        rough: Window,
    ) -> Result<ExactAlert, Reason> {
        let mut session = Session::new(self.target(source).map_err(|refused| refused.reason)?);
        let matcher = format!("{RULE_LABEL}={}", quote(rule));
        let selector = select(&matcher);
        let rough_secs = i64::from(AlertTrack::ROUGH_SECS);
        let first = Window { start: rough.start, end: rough.start.plus_secs(rough_secs) };
        let first = find_edge(&mut session, &selector, first, Edge::First).await?;
        let last = Window { start: rough.end.plus_secs(-rough_secs), end: rough.end };
        let end = find_edge(&mut session, &selector, last, Edge::Last).await?;

        let newest = session.query_at(format!("topk(1, timestamp({selector}))"), first).await?;
        let example = newest.first().ok_or_else(explain_absence)?;
        let sampled =
            example.points.first().and_then(|point| Micros::from_secs_f64(point.value.value()));
        let start = sampled.unwrap_or(first);
        let together = Window { start, end: end.min(start.plus_secs(rough_secs)).max(start) };
        let mut labels =
            keep_shared(&mut session, &matcher, read_labels(example), together).await?;
        labels.insert(RULE_LABEL.to_owned(), rule.to_owned());
        Ok(ExactAlert { labels, firing: Window { start, end: end.max(start) } })
    }
}

/// The end of the second that holds the first or last sample within `window`.
async fn find_edge(
    session: &mut Session<'_>,
    selector: &str,
    mut window: Window,
    edge: Edge,
) -> Result<Micros, Reason> {
    for step_secs in STEPS_SECS {
        // A sample may lie exactly on the start.
        window.start = window.start.plus_secs(-1);
        let counts = session.count_by_step(selector, window, step_secs).await?;
        let times = counts.iter().flat_map(|series| &series.points).map(|point| point.at);
        let end = match edge {
            Edge::First => times.min(),
            Edge::Last => times.max(),
        };
        let end = end.ok_or_else(explain_absence)?;
        window = Window { start: end.plus_secs(-i64::from(step_secs)), end };
    }
    Ok(window.end)
}

/// Drops each label for which one of the rule's alerts has another value during `window`.
async fn keep_shared(
    session: &mut Session<'_>,
    rule_matcher: &str,
    labels: AlertLabels,
    window: Window,
) -> Result<AlertLabels, Reason> {
    let needs_no_quotes =
        |name: &str| name.chars().all(|letter| letter.is_ascii_alphanumeric() || letter == '_');
    let candidates = labels.into_iter().filter(|(name, _)| needs_no_quotes(name));
    let mut labels: AlertLabels = candidates.take(MAX_LABELS).collect();
    let range_secs = window.secs() + 2;
    let write_check = |(name, value): (&String, &String)| {
        let others = select(&format!("{rule_matcher},{name}!={}", quote(value)));
        let count = format!("count(count_over_time({others}[{range_secs}s]))");
        format!(r#"label_replace({count}, "differs", "{name}", "", "")"#)
    };
    let checks: Vec<String> = labels.iter().map(write_check).collect();
    for series in session.query_at(checks.join(" or "), window.end).await? {
        if let Some(name) = read_labels(&series).get("differs") {
            labels.remove(name);
        }
    }
    Ok(labels)
}

fn explain_absence() -> Reason {
    let what = "the source no longer has the alert's samples".to_owned();
    reason("no_data", what, "Reload the page, or start with a title.")
}
