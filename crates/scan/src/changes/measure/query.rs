//! Writes the PromQL that returns a signal's figure.
//!
//! The selector has the labels that the track's series share, the values of those that set them
//! apart from the metric's other series, and their service. It has no instance unless one differs, and no
//! status where all requests count, so that it also selects series that start later. It excludes health
//! checks.
//!
//! For example, the share of errors of the job `mail` is
//! `(sum(rate(m{job="mail",status="503"}[60s])) or vector(0)) / sum(rate(m{job="mail"}[60s]))`.

use super::describer::Describer;
use crate::changes::fetch::client::Range;
use crate::changes::fetch::labels::{find_first, is_named};
use crate::changes::fetch::promql::{
    join_matchers, match_any, match_labels, match_none, remove_implied, select, write_label,
};
use crate::changes::interpret::catalog::{Limit, Meaning, health};
use crate::changes::interpret::member::{Measure, Member};
use crate::changes::interpret::track::Track;
use evidence::telemetry::{POD_SUFFIX, workload_of_pod};
use std::collections::{BTreeMap, BTreeSet};

/// The series of a track that a query selects.
pub(in crate::changes) struct Part<'a> {
    pub track: &'a Track<'a>,
    pub members: Vec<&'a Member<'a>>,
    /// Whether they are those of only some instances.
    pub is_by_instance: bool,
    /// Whether the query returns zero while there is no series.
    pub is_absent_zero: bool,
}

impl<'a> Part<'a> {
    pub fn whole(track: &'a Track<'a>) -> Self {
        let members = track.members.iter().collect();
        Self {
            track,
            members,
            is_by_instance: false,
            is_absent_zero: track.counts_absent_as_zero(),
        }
    }

    /// Work that has stopped may have lost its series.
    pub fn stopped(track: &'a Track<'a>) -> Self {
        Self { is_absent_zero: track.has_ended, ..Self::whole(track) }
    }

    pub(crate) fn by_instance(track: &'a Track<'a>, is_kept: impl Fn(&str) -> bool) -> Self {
        let members = track.members.iter().filter(|member| is_kept(&member.instance)).collect();
        Self { members, is_by_instance: true, ..Self::whole(track) }
    }

    /// A series without the label has an empty value.
    fn list_values(&self, label: &str) -> BTreeSet<&'a str> {
        let values = self.members.iter().map(|member| member.labels.get(label));
        values.map(|value| value.map_or("", String::as_str)).collect()
    }
}

pub(in crate::changes) fn write_query(describer: &Describer<'_>, part: &Part<'_>) -> String {
    let track = part.track;
    let name = track.find_source_name();
    let matchers = write_matchers(describer, part);
    let spacing = part.members.iter().map(|member| member.raw.find_spacing()).min().unwrap_or(0);
    let secs = describer.grid.choose_range(spacing);
    // The rate of the histogram's sum or count, or of the counter itself.
    let rate = |component: &str, extra: &str| {
        let matchers = join_matchers(&matchers, extra);
        match name.strip_suffix("_sum") {
            _ if name != track.key.metric => {
                format!("histogram_{component}(rate({}[{secs}s]))", select(name, &matchers))
            }
            Some(stem) if track.key.measure == Measure::Mean => {
                format!("rate({}[{secs}s])", select(&format!("{stem}_{component}"), &matchers))
            }
            _ => format!("rate({}[{secs}s])", select(name, &matchers)),
        }
    };
    let total = format!("sum({})", rate("count", ""));
    let selector = select(name, &matchers);
    match track.key.measure {
        Measure::Rate if track.entry.is_busy_time(track.key.metric) => {
            finish_rate(part, write_busiest(part, &rate("sum", "")))
        }
        Measure::Rate => finish_rate(part, total),
        Measure::Mean => format!("sum({}) / {total}", rate("sum", "")),
        Measure::Share => {
            let alternatives = match_seen_failures(track).unwrap_or_else(|| match_failures(track));
            let failed: Vec<String> =
                alternatives.iter().map(|matchers| rate("count", matchers)).collect();
            if failed.is_empty() {
                format!("0 * {total}")
            } else {
                format!("(sum({}) or vector(0)) / {total}", failed.join(" or "))
            }
        }
        Measure::Level => format!("max({selector})"),
        Measure::Total => format!("sum({selector})"),
        Measure::Usage => write_usage(describer, part, &matchers, secs),
        Measure::Shortfall(top) => match describer.listing.find_request_rate(name) {
            Some(rate) => {
                format!("1 - min({selector} unless {} == 0) / {top}", select(rate, &matchers))
            }
            None => format!("1 - min({selector}) / {top}"),
        },
        Measure::Down if track.entry.cluster_wide => match track.entry.meaning {
            Meaning::Alarm => format!("max({selector})"),
            _ => format!("1 - max({selector})"),
        },
        Measure::Down if track.entry.meaning == Meaning::Alarm => format!("sum({selector})"),
        // An instance that has never been ready is starting, rather than down.
        Measure::Down
            if part.members.iter().any(|member| member.raw.values().next() == Some(0.0)) =>
        {
            let Range { start, end, .. } = describer.grid.recent;
            format!("sum((1 - {selector}) * max_over_time({selector}[{}s]))", end - start)
        }
        Measure::Down => format!("sum(1 - {selector})"),
    }
}

/// The number of times that the counters started again from zero within `secs`.
pub(in crate::changes) fn write_resets(
    describer: &Describer<'_>,
    part: &Part<'_>,
    secs: i64,
) -> String {
    let selector = select(part.track.find_source_name(), &write_matchers(describer, part));
    format!("sum(resets({selector}[{secs}s]))")
}

fn finish_rate(part: &Part<'_>, mut query: String) -> String {
    let factor = part.track.find_factor();
    if factor != 1.0 {
        query = format!("{factor} * {query}");
    }
    if part.is_absent_zero { format!("{query} or vector(0)") } else { query }
}

fn write_busiest(part: &Part<'_>, rate: &str) -> String {
    match part.members.first().map(|member| member.identity.instance.name) {
        None | Some("") => format!("sum({rate})"),
        Some(label) => format!("max(sum by ({}) ({rate}))", write_label(label)),
    }
}

/// The highest used share of a limit or of the time. A rate is over `secs`.
fn write_usage(describer: &Describer<'_>, part: &Part<'_>, matchers: &str, secs: i64) -> String {
    let Some(Member { entry, limit, .. }) = part.members.first() else { return String::new() };
    let spell = |name: &str| describer.listing.list_labels().find(|label| is_named(label, name));
    let list = |names: &[String]| {
        let labels = names.iter().map(|name| write_label(spell(name).unwrap_or(name)));
        labels.collect::<Vec<_>>().join(", ")
    };
    let read = |name: &str, matchers: &str| {
        let selector = select(name, matchers);
        if entry.is_counted_share() { format!("rate({selector}[{secs}s])") } else { selector }
    };
    let mut share = read(part.track.find_source_name(), matchers);
    for (operator, labels) in [("sum", entry.add_up.as_slice()), ("avg", entry.list_averaged())] {
        if !labels.is_empty() {
            share = format!("{operator} without ({}) ({share})", list(labels));
        }
    }
    if let Some(Limit { metric, when }) = limit {
        let own = when.write(spell).unwrap_or_default();
        share = if entry.limit_on.is_empty() {
            format!("{share} / ({} > 0)", read(metric, &join_matchers(matchers, &own)))
        } else {
            let labels = list(&entry.limit_on);
            let filter = describer.listing.fit_filter(metric, describer.matchers);
            let limits = read(metric, &join_matchers(&own, &filter));
            format!("{share} / on ({labels}) group_left () max by ({labels}) ({limits} > 0)")
        };
    } else if entry.share_of_time && entry.units_in_one_second() != 1.0 {
        share = format!("{share} / {}", entry.units_in_one_second());
    }
    if entry.meaning == Meaning::Remaining {
        format!("clamp_min(1 - min({share}), 0)")
    } else {
        format!("max({share})")
    }
}

fn write_matchers(describer: &Describer<'_>, part: &Part<'_>) -> String {
    let track = part.track;
    let Some(Member { labels, identity, entry, raw, .. }) = part.members.first() else {
        return String::new();
    };
    if raw.is_picked {
        return match_labels(labels);
    }
    let mut shared = identity.keep_lasting(entry, labels, &describer.listing.roles);
    shared.retain(|label, _| part.list_values(label).len() == 1);
    if track.key.covers_all_statuses() {
        shared.retain(|label, _| !entry.is_status(label));
    }
    let mut matchers = vec![match_labels(&shared)];
    if !shared.keys().any(|label| entry.is_route(label)) {
        matchers.push(describer.listing.write_route_filter(track.key.metric));
    }
    if raw.is_total {
        matchers.push(health::write_filter(describer.listing.list_labels()));
    }
    for (label, values) in &track.surroundings.health_checks {
        if !shared.contains_key(*label) && !raw.is_total {
            matchers.push(match_none(label, values));
        }
    }
    let mut separating = track.surroundings.separating_labels.clone();
    if !track.key.is_total {
        // Without `label=""`, the query would also select the siblings that have the label.
        let of_siblings = describer.list_siblings(&track.key).flat_map(|key| key.scope.keys());
        let is_absent = |label: &&String| part.list_values(label) == BTreeSet::from([""]);
        separating.extend(of_siblings.filter(is_absent).map(String::as_str));
    }
    // The instances of a callee are told apart by a separating label already.
    let is_by_own_instance =
        part.is_by_instance && part.members.iter().any(|member| !member.is_callee_instance);
    if is_by_own_instance && !identity.instance.name.is_empty() {
        separating.insert(identity.instance.name);
    }
    let origin = identity.origin.name;
    let is_origin_exact = is_by_own_instance && origin == identity.instance.name;
    if identity.is_from_pod && !is_origin_exact {
        separating.remove(origin);
        let workloads = part.list_values(origin).into_iter().map(workload_of_pod).collect();
        matchers.push(match_any(origin, &workloads, POD_SUFFIX));
    } else if !origin.is_empty() {
        separating.insert(origin);
    }
    for label in separating.into_iter().filter(|label| !shared.contains_key(*label)) {
        matchers.push(match_any(label, &part.list_values(label), ""));
    }
    let filter = describer.listing.fit_filter(track.find_source_name(), describer.matchers);
    matchers.push(remove_implied(&filter, &shared));
    matchers.retain(|matcher| !matcher.is_empty());
    matchers.join(",")
}

/// The statuses of the failures that occurred, such as `status="503"`, which are easier to read than
/// the entry's conditions. `None` if there were none, or if a success has one of these statuses too.
fn match_seen_failures(track: &Track<'_>) -> Option<Vec<String>> {
    let mut seen: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    let mut successes = Vec::new();
    for Member { entry, labels, .. } in &track.members {
        match entry.find_failure(labels) {
            Some(condition) => {
                let (label, value) = find_first(labels, condition.list_labels())?;
                seen.entry(label).or_default().insert(value);
            }
            None => successes.push(labels),
        }
    }
    let is_seen = |(label, value): (&String, &String)| {
        seen.get(label.as_str()).is_some_and(|values| values.contains(value.as_str()))
    };
    if seen.is_empty() || successes.iter().any(|labels| labels.iter().any(is_seen)) {
        return None;
    }
    Some(seen.iter().map(|(label, values)| match_any(label, values, "")).collect())
}

/// The entries' conditions for a failure, as far as the track's series have their labels.
fn match_failures(track: &Track<'_>) -> Vec<String> {
    let spell = |name: &str| {
        let mut members = track.members.iter();
        members.find_map(|member| find_first(member.labels, [name])).map(|(label, _)| label)
    };
    let mut entries: Vec<_> = track.members.iter().map(|member| &member.entry).collect();
    entries.dedup_by(|left, right| std::sync::Arc::ptr_eq(left, right));
    let conditions = entries.into_iter().flat_map(|entry| &entry.failure);
    let written: BTreeSet<String> =
        conditions.filter_map(|condition| condition.write(spell)).collect();
    written.into_iter().collect()
}
