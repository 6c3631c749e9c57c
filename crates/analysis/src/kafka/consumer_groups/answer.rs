//! The group that a first look names: the one whose lag has alerted, or else one that stopped around
//! the onset.

use super::NAME;
use super::stalls::{self, Stall};
use crate::framework::registry::BlobContent;
use crate::framework::selection::series_of;
use crate::kafka::answers::{Fault, Line, Look, cite};
use evidence::display::format_value;
use evidence::reading::Series;
use evidence::time::Micros;
use url::form_urlencoded;

/// Lag swings by less than this factor between two commits.
const MIN_GROWTH: f64 = 3.0;

struct Rise<'a> {
    group: &'a str,
    /// The median before the window.
    usual: f64,
    peak: f64,
    began: Option<Micros>,
}

pub(in crate::kafka) async fn find_line(look: Look<'_>) -> Option<Line> {
    let evidence = look.find_query(NAME, "history")?;
    let (_, series) = look.store.parse(evidence, series_of).await.ok()?;
    let stalls = list_stalls(look).await.unwrap_or_default();
    let find_stall = |group: &str| stalls.iter().find(|stall| stall.group == group);
    let around_onset = look.earliest_onset()..=look.latest_onset();
    let is_wanted = |rise: &Rise<'_>| {
        if look.alert.is_about_lag {
            look.alert.group.as_ref().is_none_or(|group| group == rise.group)
        } else {
            find_stall(rise.group).is_some_and(|stall| around_onset.contains(&stall.since))
        }
    };
    let rises = series.iter().filter_map(|lag| measure_rise(lag, look.window.start));
    let Rise { group, usual, peak, began } =
        rises.filter(is_wanted).max_by(|one, other| one.peak.total_cmp(&other.peak))?;
    let (event, began) = match find_stall(group) {
        Some(stall) => {
            (format!("stopped committing on {}", stall.name_partitions()), Some(stall.since))
        }
        None => ("fell behind".to_owned(), began),
    };
    let [usual, peak] = [usual, peak].map(|lag| format_value(lag, ""));
    let name: String = form_urlencoded::byte_serialize(group.as_bytes()).collect();
    let fact = format!("Its total lag rose to {peak} messages, from {usual}");
    let page = format!("consumer-groups?of={}&group={name}", look.find_query(NAME, "")?);
    Some(Line {
        fault: if look.alert.is_about_lag { Fault::LaggingGroup } else { Fault::StoppedGroup },
        subject: group.to_owned(),
        title: format!("Consumer group {group} {event}"),
        sentences: vec![cite(fact, evidence, &page)],
        began,
        page,
    })
}

async fn list_stalls(look: Look<'_>) -> Option<Vec<Stall>> {
    let end = look.window.end;
    let read = move |blob: BlobContent<'_>| stalls::find(blob, end);
    look.store.parse(look.find_query(NAME, "offsets")?, read).await.ok()
}

/// `None` unless the lag has clearly grown since `start`.
fn measure_rise(lag: &Series, start: Micros) -> Option<Rise<'_>> {
    let points = || lag.points.iter().filter(|point| point.value.value().is_finite());
    let earlier = points().filter(|point| point.at < start);
    let mut before: Vec<f64> = earlier.map(|point| point.value.value()).collect();
    before.sort_by(f64::total_cmp);
    let usual = *before.get(before.len() / 2)?;
    let limit = MIN_GROWTH * usual.max(1.0);
    let raised = points().filter(|point| point.at >= start && point.value.value() > limit);
    let peak = raised.max_by(|one, other| one.value.value().total_cmp(&other.value.value()))?;
    let up_to_peak = points().rev().skip_while(|point| point.at > peak.at);
    let first = up_to_peak.take_while(|point| point.value.value() > limit).last();
    Some(Rise {
        group: lag.label("consumergroup")?,
        usual,
        peak: peak.value.value(),
        began: first.map(|point| point.at),
    })
}
