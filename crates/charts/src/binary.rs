//! Arranges series of 0 and 1, such as `up` or `ALERTS`, as lanes. As lines they would cover each other.
//!
//! Those that flipped come first, then those that came or went, and then the unchanged ones, which
//! share a lane if there are many. A lane says "1" and "0", since only its query knows what they mean.
//!
//! For example, one of 40 targets is down for a minute. It has the first lane, and the second is named
//! "39 others, always 1".

use crate::crop::find_extent;
use crate::lines::list_values;
use crate::model::Line;
use crate::{ChartParams, colour};
use evidence::query::{QuerySpec, promql};
use evidence::reading::Series;
use evidence::time::{Micros, Window};
use std::collections::BTreeSet;

/// How both renderers draw the three states.
pub(crate) const KEY: &str = "bar: 1, line: 0, blank: no sample";
/// Up to this many series all keep their names.
const MAX_UNFOLDED: usize = 6;
/// Metrics with these endings count something, even while the count is low.
const COUNTER_SUFFIXES: [&str; 4] = ["_total", "_count", "_sum", "_bucket"];
/// Downsampling can move the ends of a line by this share of the data's length.
const END_TOLERANCE_PERCENT: i64 = 1;

/// Whether several series are states. A quantity is not, nor what is zero throughout, which any
/// quantity may be.
pub(crate) fn is_binary(series: &[Series], params: &ChartParams<'_>) -> bool {
    let QuerySpec::PromqlRange { text, .. } = &params.query.ask else { return false };
    series.len() > 1 && params.unit.is_empty() && are_states(list_values(series), text)
}

/// Whether the values of a PromQL expression are 0 and 1, include a 1, and count nothing.
pub(crate) fn are_states(mut values: impl Iterator<Item = f64>, expression: &str) -> bool {
    let is_counter = |name: &String| COUNTER_SUFFIXES.iter().any(|suffix| name.ends_with(suffix));
    let is_exactly = |value: f64, state: f64| value.abs().total_cmp(&state).is_eq() && value >= 0.0;
    let mut has_one = false;
    let is_state = |value: f64| {
        has_one |= is_set(value);
        is_exactly(value, 0.0) || is_exactly(value, 1.0)
    };
    values.all(is_state) && has_one && !promql::metric_names(expression).iter().any(is_counter)
}

/// Whether a value of a binary series is 1.
pub(crate) fn is_set(value: f64) -> bool {
    value > 0.0
}

/// In the order of the lanes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Behaviour {
    Flipped,
    /// It has one value, but not for the whole time.
    CameOrWent,
    AlwaysZero,
    AlwaysOne,
}

impl Behaviour {
    /// `gaps` is the least number of gaps that any series has, as when the source itself was down.
    fn of(line: &Line, extent: Window, gaps: usize) -> Self {
        let has_one = line.samples().any(|(_, value)| is_set(value));
        let has_zero = line.samples().any(|(_, value)| !is_set(value));
        let [start, end] = [extent.start, extent.end].map(Micros::millis);
        let tolerance = (end - start) * END_TOLERANCE_PERCENT / 100;
        let is_whole = count_gaps(line) == gaps
            && line.samples().next().is_some_and(|(at, _)| at <= start + tolerance)
            && line.samples().next_back().is_some_and(|(at, _)| at >= end - tolerance);
        match (has_one, has_zero) {
            (true, true) => Self::Flipped,
            _ if !is_whole => Self::CameOrWent,
            (true, false) => Self::AlwaysOne,
            _ => Self::AlwaysZero,
        }
    }

    fn has_changed(self) -> bool {
        self <= Self::CameOrWent
    }
}

fn count_gaps(line: &Line) -> usize {
    line.points.iter().filter(|(_, value)| value.is_none()).count()
}

#[derive(Default)]
pub(crate) struct Lanes {
    /// From top to bottom.
    pub lines: Vec<Line>,
    /// How many series flipped, came or went.
    pub changed: usize,
    /// How many of those had no room.
    pub omitted: usize,
}

/// At most `limit` lanes, which must be at least [`MAX_UNFOLDED`].
pub(crate) fn arrange_lanes(lines: &[Line], limit: usize) -> Lanes {
    let Some(extent) = find_extent(lines) else { return Lanes::default() };
    let gaps = lines.iter().map(count_gaps).min().unwrap_or_default();
    let mut ranked: Vec<(Behaviour, &Line)> =
        lines.iter().map(|line| (Behaviour::of(line, extent, gaps), line)).collect();
    ranked.sort_by_key(|(behaviour, _)| *behaviour);
    let changed = ranked.iter().filter(|(behaviour, _)| behaviour.has_changed()).count();
    let mut unchanged: Vec<Line> = Vec::new();
    for (behaviour, value) in [(Behaviour::AlwaysZero, 0), (Behaviour::AlwaysOne, 1)] {
        let members = ranked.iter().filter(|(own, _)| *own == behaviour).map(|(_, line)| *line);
        let members: Vec<&Line> = members.collect();
        // A few series that differ from many are the news, so they keep their names if there is room
        // beside the changed ones and the other group.
        let is_named = lines.len() <= MAX_UNFOLDED
            || members.len() == 1
            || 2 * members.len() < lines.len() && changed + unchanged.len() + members.len() < limit;
        if is_named {
            unchanged.extend(members.into_iter().cloned());
        } else if let Some(first) = members.first() {
            let noun = if members.len() < lines.len() { "others" } else { "series" };
            let name = format!("{} {noun}, always {value}", members.len());
            unchanged.push(Line {
                name,
                display_name: None,
                rings: Vec::new(),
                ..(*first).clone()
            });
        }
    }
    let shown = changed.min(limit.saturating_sub(unchanged.len()));
    let lanes = ranked.iter().take(shown).map(|(_, line)| (*line).clone()).chain(unchanged);
    let paint = |line: Line| Line { colour: colour(0).to_owned(), dashes: &[], ..line };
    let mut lines: Vec<Line> = lanes.map(paint).collect();
    shorten_host_names(&mut lines);
    Lanes { lines, changed, omitted: changed - shown }
}

/// A lane has little room for its name, so `web-1.prod.example:80` becomes `web-1`, unless two lanes
/// would then have the same name.
pub(crate) fn shorten_host_names(lines: &mut [Line]) {
    let shorten = |name: &str| name.split(", ").map(drop_domain).collect::<Vec<_>>().join(", ");
    let names: Vec<String> = lines.iter().map(|line| shorten(&line.name)).collect();
    if names.iter().collect::<BTreeSet<_>>().len() == names.len() {
        for (line, name) in lines.iter_mut().zip(names) {
            line.display_name = line.display_name.as_deref().map(shorten);
            line.name = name;
        }
    }
}

/// Only a name with a port is surely a host. An IP address stays whole.
fn drop_domain(value: &str) -> &str {
    let has_port = value.rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_ok());
    match value.split_once('.') {
        Some((host, _))
            if has_port && host.starts_with(char::is_alphabetic) && !host.contains(':') =>
        {
            host
        }
        _ => value,
    }
}
