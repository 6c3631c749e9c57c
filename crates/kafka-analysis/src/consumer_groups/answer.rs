//! The group that a first look names: the one whose lag has alerted, or else one that stopped around
//! the onset.

use super::flow::{find_lag_limit, find_median};
use super::trends::{Snapshot, Trends};
use super::{NAME, exporter, read_trends};
use crate::answers::{Fault, Line, Look, cite};
use analysis::framework::selection::series_of;
use evidence::display::format_value;
use evidence::reading::Series;
use evidence::time::Micros;
use url::form_urlencoded;

/// A lag that has not reached its peak for this long has stopped growing, whatever the scrape interval.
const PAST_PEAK_SECS: i64 = 120;

struct Rise<'a> {
    group: &'a str,
    /// The median before the window.
    usual: f64,
    peak: f64,
    peak_at: Micros,
    began: Option<Micros>,
}

pub(crate) async fn find_line(look: Look<'_>) -> Option<Line> {
    let (history, snapshot) = (look.find_query(NAME, "history")?, look.find_query(NAME, "")?);
    let (_, series) = look.store.parse(history, series_of).await.ok()?;
    let mut rises: Vec<Rise<'_>> =
        series.iter().filter_map(|lag| measure_rise(lag, look.window.start)).collect();
    if rises.is_empty() {
        return None;
    }
    let reading = look.store.parse(snapshot, |blob| exporter::read(blob, None)).await;
    let groups = reading.map(|reading| reading.snapshot).unwrap_or_default();
    let Trends { flows, concentrations, .. } = read_trends_at(look, &groups, look.window.end).await;
    let find_stop = |group: &str| flows.iter().find(|flow| flow.group == group)?.stop;
    let around_onset = look.earliest_onset()..=look.latest_onset();
    rises.retain(|rise| {
        if look.alert.is_about_lag {
            look.alert.group.as_ref().is_none_or(|group| group == rise.group)
        } else {
            find_stop(rise.group).is_some_and(|stop| around_onset.contains(&stop.began))
        }
    });
    let Rise { group, usual, peak, peak_at, began } =
        rises.into_iter().max_by(|one, other| one.peak.total_cmp(&other.peak))?;
    let stop = find_stop(group);
    // What the offsets did after the peak does not account for the lag.
    let is_past = stop.is_none() && peak_at.plus_secs(PAST_PEAK_SECS) < look.window.end;
    let flows =
        if stop.is_some() { flows } else { read_trends_at(look, &groups, peak_at).await.flows };
    let flow = flows.into_iter().find(|flow| flow.group == group);

    let name: String = form_urlencoded::byte_serialize(group.as_bytes()).collect();
    let page = format!("consumer-groups?of={snapshot}&group={name}");
    let mut sentences = Vec::new();
    if let Some((flow, offsets)) = flow.as_ref().zip(look.find_query(NAME, "offsets")) {
        let mut text = flow.describe();
        if is_past {
            text += &format!(", as of the lag's peak at {} UTC", look.window.format_time(peak_at));
        }
        sentences.push(cite(text, offsets, &page));
    }
    // The sentence about a leader has the total too, and a third one would not fit the overview.
    if let Some(concentration) = concentrations.get(group) {
        sentences.insert(0, cite(concentration.describe(), snapshot, &page));
    } else {
        let [usual, peak] = [usual, peak].map(|lag| format_value(lag.round(), ""));
        let total = format!("The group's total lag rose to {peak} messages, from {usual}");
        sentences.push(cite(total, history, &page));
    }
    let objects = flow.as_ref().map(|flow| flow.list_objects()).unwrap_or_default();
    let title = flow.and_then(|flow| flow.write_title());
    Some(Line {
        fault: if look.alert.is_about_lag { Fault::LaggingGroup } else { Fault::StoppedGroup },
        subject: group.to_owned(),
        objects,
        signals: Vec::new(),
        title: title.unwrap_or_else(|| format!("Consumer group {group} has more lag than usual")),
        sentences,
        began: stop.map(|stop| stop.began).or(began),
        page,
    })
}

/// Empty if the exporter has no offsets.
async fn read_trends_at(look: Look<'_>, snapshot: &Snapshot, at: Micros) -> Trends {
    let Some(offsets) = look.find_query(NAME, "offsets") else { return Trends::default() };
    read_trends(look.store, offsets, snapshot, at, Some(look.window.start)).await
}

/// `None` unless the lag has clearly grown since `start`.
fn measure_rise(lag: &Series, start: Micros) -> Option<Rise<'_>> {
    let points = || lag.points.iter().filter(|point| point.value.value().is_finite());
    let earlier = points().filter(|point| point.at < start);
    let usual = find_median(earlier.map(|point| point.value.value()))?;
    let limit = find_lag_limit(usual);
    let raised = points().filter(|point| point.at >= start && point.value.value() > limit);
    let peak = raised.max_by(|one, other| one.value.value().total_cmp(&other.value.value()))?;
    let up_to_peak = points().rev().skip_while(|point| point.at > peak.at);
    let first = up_to_peak.take_while(|point| point.value.value() > limit).last();
    Some(Rise {
        group: lag.label("consumergroup")?,
        usual,
        peak: peak.value.value(),
        peak_at: peak.at,
        began: first.map(|point| point.at),
    })
}
