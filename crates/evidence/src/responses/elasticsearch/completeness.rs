//! Detects incomplete searches: failed shards, skipped clusters and timeouts.

use super::error;
use crate::formats::json::Json;
use crate::reading::{Reading, Total};

/// The key under which Inquest adds the searched indices to an empty response that reports zero shards.
pub const EXISTING_INDICES: &str = "inquest_existing_indices";

pub(super) struct Completeness<'a> {
    response: &'a Json,
    total_shards: Option<u64>,
    /// Includes skipped shards, which cannot contain matches.
    successful: u64,
    /// After a timeout, shards are still reported as successful and the total as exact.
    pub timed_out: bool,
    terminated_early: bool,
}

impl<'a> Completeness<'a> {
    pub fn of(response: &'a Json) -> Self {
        let shards = |key: &str| response.at(&["_shards", key]).and_then(Json::count);
        let flag = |key: &str| response.get(key).is_some_and(Json::is_true);
        Self {
            response,
            total_shards: shards("total"),
            successful: shards("successful").unwrap_or(0),
            timed_out: flag("timed_out"),
            terminated_early: flag("terminated_early"),
        }
    }

    /// Returns a failed reading if no shard was queried or none responded.
    pub(crate) fn detect_total_failure(&self) -> Option<Reading> {
        let total = self.total_shards?;
        // Amazon OpenSearch Serverless reports zero shards in every response.
        if total == 0 && (self.has_matches() || self.response.get(EXISTING_INDICES).is_some()) {
            return None;
        }
        let clusters = self.missing_clusters();
        if total == 0 && !clusters.is_empty() {
            return Some(Reading::failed(
                "clusters_skipped",
                "no cluster was queried",
                clusters.join("; "),
                "Check that the remote clusters are running and connected, then retry.",
            ));
        }
        if total == 0 {
            return Some(error::no_such_index("the pattern matches no index: _shards.total is 0"));
        }
        if self.successful == 0 {
            let mut reading =
                match self.failures().first().and_then(|failure| failure.get("reason")) {
                    Some(reason) => error::read(200, reason),
                    None => Reading::failed(
                        "shards_failed",
                        "no shard responded",
                        format!("0 of {total} shards"),
                        error::CHECK_SHARDS_HINT,
                    ),
                };
            reading.missing = self.missing();
            return Some(reading);
        }
        None
    }

    /// Downgrades an exact total to a lower bound if the search was incomplete.
    pub(crate) fn adjust_total(&self, total: Total) -> Total {
        let complete = !self.timed_out && !self.terminated_early && self.missing().is_empty();
        match total {
            Total::Exact(count) if !complete => Total::AtLeast(count),
            total => total,
        }
    }

    /// Records the missing and truncated parts in `reading`.
    pub fn annotate(&self, reading: &mut Reading) {
        reading.missing.extend(self.missing());
        if self.terminated_early {
            let note = "the search stopped early at terminate_after; counts are lower bounds";
            reading.truncated = Some(
                reading
                    .truncated
                    .as_ref()
                    .map_or_else(|| note.to_owned(), |other| format!("{other}; {note}")),
            );
        }
    }

    fn has_matches(&self) -> bool {
        let counts: [&[&str]; 3] = [&["hits", "total", "value"], &["hits", "total"], &["count"]];
        counts.iter().any(|path| self.response.at(path).and_then(Json::count) > Some(0))
            || self.response.at(&["hits", "hits"]).is_some_and(|hits| !hits.items().is_empty())
    }

    fn missing(&self) -> Vec<String> {
        let mut missing = Vec::new();
        if self.timed_out {
            missing.push("the search timed out, so counts are lower bounds".to_owned());
        }
        if self.total_shards.is_none() {
            missing.push("the response does not include shard counts".to_owned());
        }
        if let Some(total) = self.total_shards.filter(|total| *total > self.successful) {
            let mut text = format!("{} of {total} shards did not respond", total - self.successful);
            let mut reasons: Vec<String> = self.failures().iter().map(describe_failure).collect();
            reasons.dedup();
            if !reasons.is_empty() {
                text.push_str(": ");
                text.push_str(&reasons.join(", "));
            }
            missing.push(text);
        }
        missing.extend(self.missing_clusters());
        missing
    }

    fn failures(&self) -> &'a [Json] {
        self.response.at(&["_shards", "failures"]).map_or(&[], Json::items)
    }

    /// Describes remote clusters that were skipped, failed or returned partial results.
    pub(crate) fn missing_clusters(&self) -> Vec<String> {
        let Some(clusters) = self.response.get("_clusters") else { return Vec::new() };
        let total = clusters.get("total").and_then(Json::count).unwrap_or(0);
        let mut missing = Vec::new();
        for (key, label) in
            [("skipped", "skipped"), ("failed", "failed"), ("partial", "returned partial results")]
        {
            let Some(count) = clusters.get(key).and_then(Json::count).filter(|count| *count > 0)
            else {
                continue;
            };
            let named = clusters.get("details").map_or(&[] as &[_], Json::entries).iter();
            let names: Vec<&str> = named
                .filter(|(_, detail)| detail.get("status").and_then(Json::text) == Some(key))
                .map(
                    |(name, _)| {
                        if name.is_empty() || name == "(local)" { "local" } else { name.as_str() }
                    },
                )
                .collect();
            let names =
                if names.is_empty() { String::new() } else { format!(" ({})", names.join(", ")) };
            missing.push(format!("{count} of {total} clusters {label}{names}"));
        }
        missing
    }
}

fn describe_failure(failure: &Json) -> String {
    let text = |path: &[&str]| failure.at(path).and_then(Json::text).unwrap_or_default();
    let reason = text(&["reason", "reason"]);
    let reason = reason.split_once(". ").map_or(reason, |(first, _)| first);
    format!("{} ({}: {reason})", text(&["index"]), text(&["reason", "type"]))
}
