//! Puts a track into a signal: its query, its figures, its words, and the instance that differs.
//!
//! If one instance moved and its peers did not, the signal is that instance's, and the same query for
//! the others gives `peers`. For example, calls to `db-01` take 20 ms and those to `db-02` take 8 s.
//! The signal is "Calls to db-02 take 8 s", and its peers have 20 ms. Peers that got no requests
//! are not known to be healthy, so they give no figure.

use super::naming::{
    fill_in, find_unit, is_better_named_by_service, is_of_requests, write_qualifier, write_route,
    write_title,
};
use super::wording::{Wording, drop_repeated_parts, format_figure, write_sentence};
use crate::changes::fetch::labels::Labels;
use crate::changes::find::key::to_key;
use crate::changes::interpret::directory::find_only;
use crate::changes::interpret::member::{Measure, Member, Values};
use crate::changes::interpret::track::{Key, Track, combine};
use crate::changes::measure::describer::Describer;
use crate::changes::measure::figures::{Answer, Figure, STORED_DIGITS, Statistic, round_to_digits};
use crate::changes::measure::query::{Part, write_query};
use crate::changes::measure::score::{MOVED, Scored, weigh_kind};
use crate::changes::measure::stopped::Stop;
use evidence::telemetry::LabelRole;
use evidence::time::Micros;
use service_types::changes::{MetricShift, Signal, SignalKind};
use std::collections::BTreeSet;

/// More make a scope hard to read. The query has them all.
const MAX_SCOPE_LABELS: usize = 4;
const MAX_NAMED_INSTANCES: usize = 2;
/// A service that lacks this many samples at the end of the window has stopped. One may only be late.
const MISSING_SAMPLES: i64 = 2;
pub(super) const ABSENT: &str = "No series";

/// A shift, and what else its sentence needs.
struct Measured {
    shift: MetricShift,
    /// The number of requests behind its figure for the window.
    requests: Option<f64>,
}

impl Describer<'_> {
    /// Builds the signal for a track. If `stop` is set, the signal describes that stop instead of
    /// the scored shift.
    pub(crate) fn describe_signal(&self, scored: &Scored<'_>, stop: Option<Stop>) -> Signal {
        let track = scored.track;
        let Track { key, entry, .. } = track;
        let part = if stop.is_some() { Part::stopped(track) } else { self.choose_part(scored) };
        let Measured { mut shift, requests } = self.measure_scored(scored, &part, stop);
        shift.labels.clear();
        let kind = if stop.is_some() { SignalKind::Stopped } else { scored.kind() };
        let mut signal = Signal::new(&key.service, kind, shift);
        signal.callee.clone_from(&key.callee);
        signal.messages.clone_from(&key.messages);
        signal.family.clone_from(&entry.family);
        signal.is_total = key.is_total;
        signal.is_guess = entry.is_guess;
        signal.is_probe = entry.probe;
        signal.is_left_over = scored.is_left_over;
        signal.new_operation.clone_from(&scored.new_operation);
        signal.is_share = find_unit(track) == "ratio";

        let mut place = "";
        if let Some(member) = part.members.first().filter(|_| part.is_by_instance) {
            if key.callee.is_none() || member.is_callee_instance {
                signal.instance = Some(member.instance.clone());
                signal.peers = Some(self.describe_peers(scored));
            } else {
                place = &member.instance;
            }
        } else if key.kind == SignalKind::Down || self.is_on_one_of_several(track) {
            place = find_only(track.members.iter().map(|member| &*member.instance)).unwrap_or("");
        }
        if is_better_named_by_service(track, place) && !self.is_on_one_of_several(track) {
            place = &key.service;
        }
        let labels = self.find_labels(track);
        let route = if is_of_requests(track) { write_route(track, &labels) } else { String::new() };
        let has_limit = part.members.iter().any(|member| member.limit.is_some());
        let is_count = key.measure == Measure::Rate && entry.is_histogram_count(key.metric);
        let has_template = if entry.describes_share() {
            key.measure == Measure::Usage
        } else {
            !has_limit && !is_count && key.measure != Measure::Share
        };
        let wording = Wording {
            route: if self.is_only_route_of_callee(track, &route) { "" } else { &route },
            requests,
            is_of_requests: Some(is_of_requests(track)),
            template: &fill_in(if has_template { &entry.sentence } else { "" }, track),
            suffix: if has_limit { " of the limit" } else { "" },
            qualifier: &write_qualifier(track, &self.list_distinct(track, &labels), &route),
            place,
            window: Some(self.grid.to_window()),
        };
        signal.text = write_sentence(&signal, &wording);
        // An alert often watches a percentile of the same requests, which has other figures.
        let statistic =
            if is_of_requests(track) && key.measure == Measure::Mean { "mean" } else { "" };
        let qualifier = drop_repeated_parts(wording.qualifier, &signal.shift.title);
        signal.qualifiers = [statistic, wording.route, &qualifier, place].map(str::to_owned).into();
        signal.qualifiers.retain(|part| !part.is_empty() && *part != key.service);
        wording.suffix.clone_into(&mut signal.suffix);
        if self.has_idle_peers(&signal) {
            signal.peers = None;
            signal.text.push_str(" (its peers were idle)");
            signal.qualifiers.push("its peers were idle".to_owned());
        }
        signal
    }

    /// Unless `is_specific`, its key stands for all label sets of the metric in its service.
    pub(crate) fn describe_lead(&self, scored: &Scored<'_>, is_specific: bool) -> MetricShift {
        let mut shift = self.measure_scored(scored, &self.choose_part(scored), None).shift;
        if !is_specific {
            shift.key = write_key(&scored.track.key, &scored.track.key.service);
        }
        shift
    }

    /// The series of the instance that differs, or else all.
    fn choose_part<'b>(&self, scored: &Scored<'b>) -> Part<'b> {
        let track = scored.track;
        // A balancer may send any part of the work to one instance.
        let is_load = track.key.measure == Measure::Rate && !scored.kind().is_symptom();
        let differs = scored.outliers.len() == 1 && (scored.own_values.is_some() || !is_load);
        let has_peers = || {
            let is_recent = |member: &Member<'_>| {
                member.raw.recent.last().is_some_and(|(at, _)| *at >= self.grid.start)
            };
            list_peers(scored).members.into_iter().any(is_recent)
        };
        match scored.outliers.first() {
            Some(name) if differs && !name.is_empty() && has_peers() => {
                Part::by_instance(track, |instance| instance == *name)
            }
            _ => Part::whole(track),
        }
    }

    fn describe_peers(&self, scored: &Scored<'_>) -> MetricShift {
        let part = list_peers(scored);
        let mut shift = self.measure(&part, Statistic::Typical).shift;
        let names: BTreeSet<&str> = part.members.iter().map(|member| &*member.instance).collect();
        shift.scope = match names.first() {
            Some(only) if names.len() == 1 => (*only).to_owned(),
            _ => format!("{} other instances", names.len()),
        };
        shift.labels.clear();
        shift
    }

    fn measure_scored(&self, scored: &Scored<'_>, part: &Part<'_>, stop: Option<Stop>) -> Measured {
        let Scored { track, .. } = *scored;
        let statistic = match scored.shift {
            _ if stop.is_some() => Statistic::Lowest,
            Some(shift) if shift.doublings < MOVED => Statistic::Typical,
            Some(shift) if shift.is_fall => Statistic::Lowest,
            Some(_) => Statistic::Highest,
            // Too few samples show no rise, and their median would hide failures that began late.
            None if scored.kind() == SignalKind::Errors => Statistic::Highest,
            None => Statistic::Typical,
        };
        let Measured { mut shift, requests } = self.measure(part, statistic);
        shift.scope = self.write_scope(scored, part);
        shift.key = write_key(&track.key, &format!("{} {}", shift.scope, shift.title));
        if let Some(stop) = stop {
            shift.key = to_key(&format!("{} stopped", shift.key));
            shift.began = Some(Micros::from_secs(stop.began));
            shift.score = stop.score;
            return Measured { shift, requests };
        }
        if track.has_ended && scored.shift.is_some_and(|shift| shift.after == 0.0) {
            shift.after = None;
            ABSENT.clone_into(&mut shift.after_text);
        }
        // `rate` misses what a series counts before its first sample. What the query does not show
        // cannot be checked, so it is no lead.
        let is_unconfirmed = shift.after.is_some_and(|after| match statistic {
            Statistic::Highest => after <= shift.before.unwrap_or(0.0),
            Statistic::Lowest => shift.before.is_some_and(|before| after >= before),
            Statistic::Typical => false,
        });
        if !is_unconfirmed {
            let onset = scored.find_onset(self.grid, &self.grid.find_slots());
            shift.began = onset.map(Micros::from_secs);
            shift.score = round_to_digits(cap_score(scored, &shift), STORED_DIGITS);
        }
        Measured { shift, requests }
    }

    /// Fills all of the shift that does not depend on its score.
    fn measure(&self, part: &Part<'_>, statistic: Statistic) -> Measured {
        let Part { track, members, .. } = part;
        let query = write_query(self, part);
        let values = if part.is_by_instance {
            &combine(track.key.measure, members.iter().map(|member| &member.values))
        } else {
            &track.values
        };
        let answer = match self.answers.get(&query) {
            Some(answer) => answer,
            None => &Answer::estimate(track, values, self.grid),
        };
        let figures = answer.read(statistic, self.grid, self.find_data_end(part));
        let unit = find_unit(track);
        let format = |figure: Option<Figure>| {
            figure.map_or(ABSENT.to_owned(), |figure| format_figure(figure.value, &unit))
        };
        let window_start = self.grid.find_slots().window.start;
        let find_peak = |member: &Member<'_>| {
            member.values.sums.iter().skip(window_start).copied().fold(0.0, f64::max)
        };
        let largest =
            members.iter().max_by(|left, right| find_peak(left).total_cmp(&find_peak(right)));
        let shift = MetricShift {
            name: track.find_source_name().to_owned(),
            title: write_title(track),
            labels: largest.into_iter().flat_map(|member| member.labels.clone()).collect(),
            series: members.len(),
            before: figures.before.map(|figure| figure.value),
            after: figures.after.map(|figure| figure.value),
            before_text: format(figures.before),
            after_text: format(figures.after),
            query,
            points: figures.points,
            ..MetricShift::default()
        };
        let requests = figures.after.map(|figure| self.count_requests(values, figure.at));
        Measured { shift, requests }
    }

    /// The time after which the query's values are ignored. After the last sample of its service, a
    /// rate fades, and a query may go on returning zero.
    fn find_data_end(&self, Part { track, members, is_absent_zero, .. }: &Part<'_>) -> i64 {
        let spacings = members.iter().map(|member| member.raw.find_spacing());
        let spacing = spacings.fold(self.grid.recent.step, i64::max);
        let has_stopped = self.grid.recent.end - track.service_end >= MISSING_SAMPLES * spacing;
        if has_stopped || *is_absent_zero { track.service_end } else { i64::MAX }
    }

    /// Counts the requests in the `figure_secs` up to `end`.
    fn count_requests(&self, values: &Values, end: i64) -> f64 {
        let minute = end - self.grid.figure_secs() + 1..=end;
        let recent =
            self.grid.times().zip(&values.counts).skip(self.grid.find_slots().baseline.end);
        recent
            .filter(|(at, count)| minute.contains(at) && !count.is_nan())
            .map(|(_, count)| count)
            .sum()
    }

    /// The labels that its series share, without those of instances, and without the topic that its key has.
    fn find_labels(&self, Track { key, members, entry, .. }: &Track<'_>) -> Labels {
        let Some(picked) = members.first().filter(|member| member.raw.is_picked) else {
            return key.scope.clone();
        };
        let mut labels = picked.identity.keep_lasting(entry, picked.labels, &self.listing.roles);
        if let Some(topic) = entry.find_topic(picked.labels).filter(|_| key.messages.is_some()) {
            labels.remove(topic.name);
        }
        labels
    }

    /// Those of its labels that tell the track from others of its metric, the most telling first.
    fn list_distinct<'b>(&self, track: &Track<'_>, labels: &'b Labels) -> Vec<(&'b str, &'b str)> {
        let siblings: Vec<&Key<'_>> = self.list_siblings(&track.key).collect();
        let is_picked = track.members.iter().any(|member| member.raw.is_picked);
        let mut distinct = Vec::new();
        for (label, value) in labels {
            let differs = siblings.iter().any(|sibling| sibling.scope.get(label) != Some(value));
            // The siblings of a picked series are unknown, but they share its service and place.
            let may_differ = *value != track.key.service && !LabelRole::AlertPlace.includes(label);
            let is_telling = label == "quantile" || if is_picked { may_differ } else { differs };
            if is_telling && !value.eq_ignore_ascii_case("none") {
                distinct.push((label.as_str(), value.as_str()));
            }
        }
        // The route says the most, and a name says more than a number.
        distinct.sort_by_key(|(label, value)| {
            (!track.entry.is_route(label), label.ends_with("id") && value.parse::<u64>().is_ok())
        });
        distinct
    }

    /// Whether `route` is the only route of the track's callee. Naming the route then adds nothing
    /// to naming the callee.
    fn is_only_route_of_callee(&self, track: &Track<'_>, route: &str) -> bool {
        let mut others =
            self.list_siblings(&track.key).filter(|key| key.callee == track.key.callee);
        track.key.callee.is_some() && others.all(|key| write_route(track, &key.scope) == route)
    }

    /// Whether only one instance has these series, although its service has several.
    fn is_on_one_of_several(&self, Track { key, members, .. }: &Track<'_>) -> bool {
        let is_own = |member: &&Member<'_>| !member.is_callee_instance && !member.raw.is_total;
        let own = members.iter().filter(is_own).map(|member| member.instance.as_str());
        let Some(only) = find_only(own).filter(|name| !["", &key.service].contains(name)) else {
            return false;
        };
        let others = self.tracks.iter().filter(|other| other.key.service == key.service);
        let mut peers = others.flat_map(|other| &other.members).filter(is_own);
        // An exporter that reports on a service is none of its instances.
        let is_reported = members.iter().any(|member| member.identity.service != key.service);
        let is_peer = |peer: &Member<'_>| {
            !["", only].contains(&peer.instance.as_str()) && peer.identity.service == key.service
        };
        !key.is_total
            && !is_reported
            && (members.iter().any(|member| member.raw.is_picked) || peers.any(is_peer))
    }

    /// The service, the labels that tell the track from others of its metric, and the instances.
    fn write_scope(&self, scored: &Scored<'_>, part: &Part<'_>) -> String {
        let track = scored.track;
        let mut parts = vec![track.key.service.clone()];
        if !track.key.find_topic().is_empty() {
            parts.push(format!("topic {}", track.key.find_topic()));
        }
        let labels = self.find_labels(track);
        for (label, value) in self.list_distinct(track, &labels).iter().take(MAX_SCOPE_LABELS) {
            parts.push(format!("{label} {value}"));
        }
        match (part.members.first(), scored.outliers.as_slice()) {
            (Some(member), _) if part.is_by_instance || self.is_on_one_of_several(track) => {
                parts.push(format!("on {}", member.instance));
            }
            (_, []) => {}
            (_, few) if few.len() <= MAX_NAMED_INSTANCES => {
                parts.push(format!("mainly on {}", few.join(" and ")));
            }
            (_, [worst, others @ ..]) => {
                parts.push(format!("mainly on {worst} and {} others", others.len()));
            }
        }
        parts.join(", ")
    }
}

/// A new series can start with all that its process ever counted, which its samples show as a burst and
/// its query does not. So a rate scores no more doublings than its figures have.
fn cap_score(scored: &Scored<'_>, shift: &MetricShift) -> f64 {
    let is_rate = scored.track.key.measure == Measure::Rate;
    match (shift.before, shift.after) {
        (Some(before), Some(after)) if is_rate && before > 0.0 && after > before => {
            scored.score().min((after / before).log2() * weigh_kind(scored.kind()))
        }
        _ => scored.score(),
    }
}

fn list_peers<'a>(scored: &Scored<'a>) -> Part<'a> {
    Part::by_instance(scored.track, |instance| !scored.outliers.contains(&instance))
}

/// One series can give a count, a share of errors and a share of its limit.
fn write_key(key: &Key<'_>, place: &str) -> String {
    let measure = match key.measure {
        Measure::Share => " errors",
        Measure::Usage => " usage",
        _ => "",
    };
    to_key(&format!("metric {}{measure} {place}", key.metric))
}
