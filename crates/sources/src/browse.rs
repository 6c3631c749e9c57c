//! Searches the names that a source has in a time range, for people and agents who do not know them.

use crate::completion::{
    CompletionItem, CompletionRequest, MAX_ITEMS, NameFilter, complete_within,
};
use crate::{Source, Sources};
use evidence::reading::Reason;
use evidence::telemetry::FAMILY_SUFFIXES;
use evidence::time::{Micros, Window};
use std::collections::HashMap;

impl Sources {
    /// Lists the names that have every word of `search` in their name or detail, ignoring case.
    /// Metrics come with their type and help text, and those whose name matches come first.
    ///
    /// # Errors
    /// If the request is invalid, or the source is busy, stressed or failing.
    pub async fn browse(
        &self,
        source: &str,
        kind: CompletionRequest,
        search: &str,
        window: Option<Window>,
    ) -> Result<Vec<CompletionItem>, Reason> {
        let target = self.target(source).map_err(|refused| refused.reason)?;
        let (clock, index) = (&self.0.clock, target.config.index.clone());
        let words: Vec<String> = search.split_whitespace().map(str::to_lowercase).collect();
        let range = window.map(|window| limit_range(target, window));
        let scope = NameFilter { index, range, words: Vec::new() };
        let mut items = complete_within(target, clock, kind.clone(), scope.clone()).await?;
        if items.len() >= MAX_ITEMS && !words.is_empty() {
            let scope = NameFilter { words: words.clone(), ..scope };
            items = complete_within(target, clock, kind.clone(), scope).await?;
        }
        if kind == CompletionRequest::MetricNames {
            // Many sources have no metadata, and the names are useful without it.
            let metadata = self.complete(source, CompletionRequest::Metadata).await;
            add_help(&mut items, metadata.unwrap_or_default());
        }
        items.retain(|item| has_words(&format!("{} {}", item.name, item.detail), &words));
        items.sort_by_cached_key(|item| !has_words(&item.name, &words));
        Ok(items)
    }

    /// The languages that the source's kind has, but this server does not accept.
    pub async fn list_unsupported_languages(&self, source: &str) -> Vec<String> {
        let Ok(target) = self.target(source) else { return Vec::new() };
        if target.is_recording() || !target.allows_background_requests().await {
            return Vec::new();
        }
        let Some(_ticket) = target.queue.try_enter().await else { return Vec::new() };
        target.check_languages().await
    }
}

/// `words` must be in lower case.
pub(crate) fn has_words(text: &str, words: &[String]) -> bool {
    words.is_empty() || {
        let text = text.to_lowercase();
        words.iter().all(|word| text.contains(word))
    }
}

/// Applies the source's window limit. Whole minutes let a relative range be cached.
fn limit_range(target: &Source, window: Window) -> (Micros, Micros) {
    let floor = |at: Micros| Micros::from_secs(at.secs().div_euclid(60) * 60);
    let (start, end) = (floor(window.start), floor(window.end.plus_secs(59)));
    let hours = target.effective_policy().max_window_hours;
    (hours.map_or(start, |hours| start.max(end.plus_secs(-3_600 * i64::from(hours)))), end)
}

fn add_help(metrics: &mut [CompletionItem], metadata: Vec<CompletionItem>) {
    let help: HashMap<_, _> = metadata.into_iter().map(|item| (item.name, item.detail)).collect();
    for metric in metrics {
        let families = FAMILY_SUFFIXES.iter().filter_map(|suffix| metric.name.strip_suffix(suffix));
        let found =
            std::iter::once(metric.name.as_str()).chain(families).find_map(|it| help.get(it));
        if let Some(found) = found {
            metric.detail.clone_from(found);
        }
    }
}
