//! Writes the title of a group of alerts: what has happened, to what, and where.
//!
//! What has happened is the summary of the leading alert, or else its title or its name. For example,
//! two `KubePodCrashLooping` alerts and a less severe one of another rule give
//! `Pod is crash looping (pod web-1 and 1 more) and 1 other alert`.
//!
//! A title reaches addresses, file names and the chat, so its secrets are masked. That comes before
//! any shortening, which could leave a secret that is no longer recognized.

use super::wording::{has_passing_value, mentions, remove_raw_values};
use super::{Leading, find_text, list_labels};
use crate::display::{format_count, shorten};
use crate::secrets::{Masker, mask};
use crate::telemetry::{describe_blind_alert, find_subject, list_places};
use serde_json::Value;
use std::collections::BTreeSet;

/// An incident's title may have 200 characters, and a shortened one ends in an ellipsis.
const MAX_TITLE_CHARS: usize = 199;
/// A long subject must not crowd out what has happened.
const MIN_HEADLINE_CHARS: usize = 60;
/// Far more than a real alert has. It bounds the work for one that fills a whole request.
const MAX_LABELS: usize = 256;
/// The annotations that say what has happened. Most rules have the first, and some the second instead.
const HEADLINE_ANNOTATIONS: [&str; 2] = ["summary", "title"];
const UNNAMED: &str = "Alert without a name";

/// The title for an incident that begins with these alerts. `None` unless the text is
/// Alertmanager's JSON: a webhook payload, a list of alerts or a single one.
pub fn title_alerts(json: &str) -> Option<String> {
    let json: Value = serde_json::from_str(json).ok()?;
    Some(write_title(&json, &Leading::find(&json)?))
}

pub(super) fn write_title(json: &Value, leading: &Leading<'_>) -> String {
    let mut labels = list_labels(leading.first);
    labels.truncate(MAX_LABELS);
    for (name, value) in &mut labels {
        Masker::default().mask_named(name, value);
    }
    let name = collapse(&mask(find_text(leading.first, "/labels/alertname")));
    let read = |annotation| find_summary(json, leading, &labels, annotation);
    let blindness = describe_blind_alert(&name).map(str::to_owned);
    let headline =
        blindness.or_else(|| HEADLINE_ANNOTATIONS.into_iter().find_map(read)).unwrap_or(name);
    let headline = if headline.is_empty() { UNNAMED } else { &headline };
    let suffix = write_suffix(json, leading, &labels, headline);
    if suffix.is_empty() {
        return shorten(headline, MAX_TITLE_CHARS);
    }
    let room = MAX_TITLE_CHARS.saturating_sub(suffix.chars().count() + 1).max(MIN_HEADLINE_CHARS);
    let headline = shorten(headline.strip_suffix('.').unwrap_or(headline), room);
    shorten(&format!("{headline}{suffix}"), MAX_TITLE_CHARS)
}

/// The text of an annotation that all leading alerts share. `None` if it contains a number that may
/// change at the next evaluation.
fn find_summary(
    json: &Value,
    leading: &Leading<'_>,
    labels: &[(String, String)],
    annotation: &str,
) -> Option<String> {
    let clean =
        |text: &str| collapse(&remove_raw_values(&shorten(&mask(text), 2 * MAX_TITLE_CHARS)));
    let common = clean(find_text(json, &format!("/commonAnnotations/{annotation}")));
    let read = |alert: &Value| {
        let own = find_text(alert, &format!("/annotations/{annotation}"));
        let summary = if own.is_empty() { common.clone() } else { clean(own) };
        // Many rules end every summary like this, even if the instance is an exporter or is absent.
        let ending = format!(" (instance {})", mask(find_text(alert, "/labels/instance")));
        summary.strip_suffix(&ending).unwrap_or(&summary).to_owned()
    };
    let summary = read(leading.first);
    let is_shared = leading.alike.iter().all(|alert| read(alert) == summary);
    (is_shared && !summary.is_empty() && !has_passing_value(&summary, labels)).then_some(summary)
}

/// The subject and the places, as far as the headline does not name them, and the number of alerts.
fn write_suffix(
    json: &Value,
    leading: &Leading<'_>,
    labels: &[(String, String)],
    headline: &str,
) -> String {
    let mut details = Vec::new();
    let mut subjects = 1;
    let mut parts = find_subject(labels);
    let places: Vec<_> = list_places(labels).filter(|place| !parts.contains(place)).collect();
    parts.extend(places);
    for part in parts {
        let values =
            leading.alike.iter().filter_map(|alert| alert.get("labels")?.get(part.label)?.as_str());
        let distinct = values.collect::<BTreeSet<_>>().len();
        subjects = subjects.max(distinct);
        if distinct > 1 {
            details.push(format!("{part} and {} more", distinct - 1));
        } else if !mentions(headline, part.value) {
            details.push(part.to_string());
        }
    }
    // The alerts that the sender left out are taken to be like the rest, if those are all alike.
    let truncated = json.get("truncatedAlerts").and_then(Value::as_u64).unwrap_or(0);
    let truncated = usize::try_from(truncated).unwrap_or(usize::MAX);
    let (mut alike, mut others) = (leading.alike.len(), leading.others);
    if others == 0 {
        alike = alike.saturating_add(truncated);
    } else {
        others = others.saturating_add(truncated);
    }
    if alike > subjects {
        details.push(format!("{alike} alerts"));
    }
    let mut suffix = String::new();
    if !details.is_empty() {
        suffix = format!(" ({})", collapse(&details.join(", ")));
    }
    if others > 0 {
        suffix += &format!(" and {}", format_count(others, "other alert"));
    }
    suffix
}

fn collapse(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}
