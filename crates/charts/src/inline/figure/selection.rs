//! Chooses the lines of one metric that a figure shows, and the samples that it marks.
//!
//! The subjects are all the lines that the claim names, or else those whose extreme it cites, or else
//! the first and those that move about as much. A few peers fill the figure, and are thinner.
//!
//! For example, "rating-02 climbs to 85 MiB, and rating-01 stays flat" names two of ten instances.
//! Both are subjects, and `rating-02` has a dot at 85 MiB. Two others are shown as peers.

use super::claim::{Cited, ClaimText};
use super::metrics::MetricLines;
use crate::model::{Line, LineKind, Sample};
use crate::{COLOURS, colour};
use evidence::reading::{Point, Series, ShiftKind, Step, rank_changes};
use evidence::time::{Micros, Window};
use evidence::values::number::Number;
use std::collections::BTreeMap;

/// A result of up to this many lines needs no choice among them.
const MAX_WHOLE_LINES: usize = 8;
/// For a result with more than `MAX_WHOLE_LINES` lines, unnamed lines are added to those that the
/// claim names until the figure has this many.
const MAX_LINES: usize = 4;
/// If more series than this share the label values in a claim, such as a namespace, the claim names
/// none of them. The limit equals the number of colours.
const MAX_NAMESAKES: usize = 10;
/// These tell lines apart without colour, and let equal lines show through each other. Their number
/// shares no factor with that of the colours, so a pair repeats only after 70 lines.
const DASHES: [&str; 7] = ["none", "8 5", "1 4", "8 4 1 4", "4 6", "14 6", "1 8"];
const MAX_DOTS: usize = 2;
/// Without a claim, a line is a subject if it moves at least this share as much as the first.
const COMPARABLE_SPREAD: f64 = 0.5;
/// A peer that is this many times as high would flatten the subjects.
const MAX_PEER_HEIGHT: f64 = 3.0;

pub(super) struct ShownLine {
    pub line: Line,
    pub is_subject: bool,
    pub dashes: &'static str,
    /// The samples that have a dot with their value.
    pub dots: Vec<Sample>,
    /// The times of those dots that are at a time which the claim gives, in Unix milliseconds.
    pub claimed_times: Vec<i64>,
    /// The line's largest change. It is computed only for subjects.
    pub change: Option<Change>,
}

/// The largest change of a line. Times are in Unix milliseconds.
#[derive(Clone, Copy)]
pub(super) struct Change {
    pub kind: ShiftKind,
    pub step: Option<Step>,
    pub is_fall: bool,
    pub began: i64,
    pub until: Option<i64>,
}

impl ShownLine {
    fn new_reference(line: Line) -> Self {
        let line = Line { colour: "var(--neutral-fill)".to_owned(), ..line };
        Self {
            line,
            is_subject: false,
            dashes: "4 4",
            dots: Vec::new(),
            claimed_times: Vec::new(),
            change: None,
        }
    }

    pub(crate) fn new_subject(line: Line, position: usize) -> Self {
        let line = Line { colour: colour(position).to_owned(), ..line };
        let dashes = DASHES.get(position % DASHES.len()).copied().unwrap_or("none");
        Self {
            line,
            is_subject: true,
            dashes,
            dots: Vec::new(),
            claimed_times: Vec::new(),
            change: None,
        }
    }

    /// Marks its lowest sample if it fell, and otherwise its highest.
    pub(crate) fn mark_extreme(&mut self) {
        let Some(Extremes { lowest, highest }) = Extremes::of(&self.line) else { return };
        let is_fall = self.change.is_some_and(|change| change.is_fall);
        self.dots = vec![if is_fall { lowest } else { highest }];
    }
}

/// The lowest and highest samples of a line. Among equal values, the earliest sample is kept.
#[derive(Clone, Copy)]
pub(super) struct Extremes {
    pub lowest: Sample,
    pub highest: Sample,
}

impl Extremes {
    pub fn of(line: &Line) -> Option<Self> {
        let by_value = |one: &Sample, other: &Sample| one.1.total_cmp(&other.1);
        Some(Self {
            lowest: line.samples().min_by(by_value)?,
            highest: line.samples().rev().max_by(by_value)?,
        })
    }

    pub fn spread(self) -> f64 {
        self.highest.1 - self.lowest.1
    }

    fn height(self) -> f64 {
        self.highest.1.abs().max(self.lowest.1.abs())
    }
}

#[derive(Clone, Copy)]
struct Candidate<'a> {
    line: &'a Line,
    extremes: Extremes,
    mentions: usize,
    is_named: bool,
    has_cited_extreme: bool,
}

/// For each name of a series, whether the claim names it. "500 on /cart" does not name `200, /cart`,
/// because another series has that label value and more of the claim's.
pub(super) fn find_named(names: &[&str], claim: &ClaimText) -> Vec<bool> {
    let values: Vec<&str> = names.iter().flat_map(|name| name.split(", ")).collect();
    let mut counts = claim.count_mentions(&values).into_iter();
    let mentioned: Vec<Vec<&str>> = (names.iter())
        .map(|name| name.split(", ").filter(|_| counts.next() > Some(0)).collect())
        .collect();
    let mut namesakes: BTreeMap<&[&str], usize> = BTreeMap::new();
    for own in mentioned.iter().filter(|own| !own.is_empty()) {
        *namesakes.entry(own.as_slice()).or_default() += 1;
    }
    (mentioned.iter())
        .map(|own| {
            let mut longer = namesakes.keys().filter(|other| other.len() > own.len());
            namesakes.get(own.as_slice()).is_some_and(|count| *count <= MAX_NAMESAKES)
                && !longer.any(|other| own.iter().all(|value| other.contains(value)))
        })
        .collect()
}

/// Subjects come first. `incident_start` is the time from which a cited value is looked for first.
/// With `is_as_seen`, a person had all the lines on the screen, so as many are kept as have a colour.
pub(super) fn choose_lines(
    metric: &MetricLines,
    claim: &ClaimText,
    incident_start: Option<i64>,
    is_as_seen: bool,
) -> Vec<ShownLine> {
    let cited = claim.list_cited(&metric.unit);
    let mut candidates = list_candidates(metric, claim, &cited);
    candidates
        .sort_by_key(|one| std::cmp::Reverse((one.is_named, one.mentions, one.has_cited_extreme)));
    let named = candidates.iter().filter(|one| one.is_named).count();
    let limit = if is_as_seen {
        named.max(COLOURS.len())
    } else if candidates.len() <= MAX_WHOLE_LINES {
        MAX_WHOLE_LINES
    } else {
        named.max(MAX_LINES)
    };
    let Some(best) = candidates.first().copied() else { return Vec::new() };
    let is_subject = |one: &Candidate<'_>| {
        if best.is_named {
            one.is_named
        } else if best.mentions > 0 {
            one.mentions == best.mentions
        } else if best.has_cited_extreme {
            one.has_cited_extreme
        } else {
            one.extremes.spread() >= COMPARABLE_SPREAD * best.extremes.spread()
        }
    };
    let (mut subjects, others): (Vec<Candidate<'_>>, Vec<Candidate<'_>>) =
        candidates.into_iter().partition(is_subject);
    subjects.truncate(limit);
    if best.is_named {
        // The first subject is the solid line, and has its gaps shaded.
        subjects.sort_by(|one, other| other.extremes.spread().total_cmp(&one.extremes.spread()));
    }
    let highest = subjects.iter().map(|one| one.extremes.height()).fold(0.0, f64::max);

    let mut shown = Vec::new();
    for one in subjects {
        let change = find_change(one.line, &metric.lines);
        shown.push(ShownLine { change, ..ShownLine::new_subject(one.line.clone(), shown.len()) });
    }
    mark_cited(&mut shown, &cited, claim.at.or(incident_start));
    // If the subjects are zero throughout, no peer can flatten them, so every peer fits.
    let fits = |one: &Candidate<'_>| {
        is_as_seen || highest == 0.0 || one.extremes.height() <= MAX_PEER_HEIGHT * highest
    };
    for peer in others.into_iter().filter(fits).take(limit - shown.len()) {
        shown.push(ShownLine {
            is_subject: false,
            ..ShownLine::new_subject(peer.line.clone(), shown.len())
        });
    }
    let references = metric.lines.iter().filter(|line| line.kind == LineKind::Reference);
    shown.extend(references.cloned().map(ShownLine::new_reference));
    shown
}

fn list_candidates<'a>(
    metric: &'a MetricLines,
    claim: &ClaimText,
    cited: &[Cited<'_>],
) -> Vec<Candidate<'a>> {
    let names: Vec<&str> = metric.lines.iter().map(|line| line.name.as_str()).collect();
    let rate = |((line, mentions), is_named): ((&'a Line, usize), bool)| {
        let extremes = Extremes::of(line)?;
        let is_cited = |(_, value): Sample| cited.iter().any(|cited| cited.includes(value));
        let has_cited_extreme = is_cited(extremes.highest) || is_cited(extremes.lowest);
        Some(Candidate { line, extremes, mentions, is_named, has_cited_extreme })
    };
    let lines =
        metric.lines.iter().zip(claim.count_mentions(&names)).zip(find_named(&names, claim));
    lines.filter(|((line, _), _)| line.kind != LineKind::Reference).filter_map(rate).collect()
}

/// A sample with a cited value.
struct Match {
    /// The position of its line among the subjects.
    position: usize,
    sample: Sample,
    is_extreme: bool,
    /// How far it is from the time that the claim gives for the value, if it is near that time.
    secs_off: Option<u64>,
}

impl Match {
    /// The best sample of a line. Among equally good ones, it is the nearest to `near`.
    fn find(position: usize, line: &Line, cited: Cited<'_>, near: Option<i64>) -> Option<Self> {
        let Extremes { lowest, highest } = Extremes::of(line)?;
        let extreme = [highest.1, lowest.1].into_iter().find(|value| cited.includes(*value));
        let times: Vec<Micros> = line.samples().map(|(at, _)| to_micros(at)).collect();
        let covered = Window { start: *times.first()?, end: *times.last()? };
        let gaps = times.iter().zip(times.iter().skip(1));
        let step_secs = gaps.map(|(one, next)| next.secs() - one.secs()).min().unwrap_or(0);
        let is_meant = |&(at, value): &Sample| {
            cited.includes(value) && !cited.excludes_time(to_micros(at), step_secs, covered)
        };
        let matches = line.samples().filter(is_meant).map(|sample @ (at, value)| Self {
            position,
            sample,
            is_extreme: extreme.is_some_and(|extreme| value.total_cmp(&extreme).is_eq()),
            secs_off: cited.measure_secs_off(to_micros(at), step_secs),
        });
        matches.min_by_key(|one| (one.rank(), near.map(|near| near.abs_diff(one.sample.0))))
    }

    /// A sample at the claim's time comes first. Then comes a line's extreme, because a ramp passes
    /// through every value.
    fn rank(&self) -> (u64, bool) {
        (self.secs_off.unwrap_or(u64::MAX), !self.is_extreme)
    }
}

fn to_micros(millis: i64) -> Micros {
    Micros(millis.saturating_mul(1_000))
}

/// Puts dots on the samples whose values the claim cites, unless it states another time for them.
fn mark_cited(subjects: &mut [ShownLine], cited: &[Cited<'_>], near: Option<i64>) {
    let find_best = |cited: &Cited<'_>| {
        let lines = subjects.iter().map(|subject| &subject.line).enumerate();
        let matches =
            lines.filter_map(|(position, line)| Match::find(position, line, *cited, near));
        matches.min_by_key(Match::rank)
    };
    let mut found: Vec<Match> = cited.iter().filter_map(find_best).collect();
    found.sort_by_key(|one| !one.is_extreme);
    for Match { position, sample, secs_off, .. } in found.into_iter().take(MAX_DOTS) {
        if let Some(subject) = subjects.get_mut(position)
            && !subject.dots.contains(&sample)
        {
            subject.dots.push(sample);
            subject.claimed_times.extend(secs_off.map(|_| sample.0));
        }
    }
}

/// Finds the change of `line` in the way that headlines do. The earliest line of `all` is included
/// to reveal whether `line` began late. `None` if the line only began or ended, which the figure
/// shows as a gap.
fn find_change(line: &Line, all: &[Line]) -> Option<Change> {
    let to_point = |(at, value): Sample| {
        Some(Point { at: to_micros(at), value: Number::parse(&value.to_string())? })
    };
    let to_series =
        |line: &Line| Series::new(Vec::new(), line.samples().filter_map(to_point).collect(), 0);
    let earliest =
        all.iter().min_by_key(|other| other.samples().next().map_or(i64::MAX, |(at, _)| at))?;
    let series = [line, earliest].map(to_series);
    let (_, shift) = rank_changes(&series).into_iter().find(|(position, _)| *position == 0)?;
    Some(Change {
        kind: shift.kind,
        step: shift.to_step(),
        is_fall: shift.after?.value.value() < shift.before?.value.value(),
        began: shift.began.millis(),
        until: shift.until.map(Micros::millis),
    })
}
