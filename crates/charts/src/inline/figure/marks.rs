//! The vertical lines of the key times and of other marks, with their names above the plot.
//!
//! A name stands to the right of its line, or else to the left. Where neither keeps all names clear of
//! each other and of the other lines, the two closest marks share one, as in "Alert, Fix". If
//! even one label for all has no room beside them, it is centred, and names them in order.

use super::FigureOptions;
use super::labelled_marks::LabelledMarks;
use crate::inline::axis::{TimeAxis, measure};
use crate::inline::shapes::escape_text;
use evidence::time::Micros;
use ledger::rules::ImpactPeriod;
use ledger::text::figure::MarkName;
use safe_html::{Html, format_html};

/// In pixels.
const PADDING: f64 = 5.0;
const BASELINE: f64 = 11.0;
/// How far a name may reach beyond the plot.
const OVERHANG: f64 = 14.0;
/// More labels never fit in a row, and each one doubles the placements to try.
const MAX_LABELS: usize = 10;
pub(super) const TRIGGER: &str = "Trigger";
const IMPACT_BEGAN: &str = "Impact began";

#[derive(Clone, Copy)]
pub(super) struct TimeMark<'a> {
    /// In percent of the width.
    pub x: f64,
    pub name: &'a str,
    ink: &'static str,
}

impl<'a> TimeMark<'a> {
    pub fn of_label(x: f64, name: &'a str) -> Self {
        Self { x, name, ink: "var(--accent)" }
    }

    pub fn of_action(x: f64, is_fix: bool) -> Self {
        if is_fix {
            Self { x, name: "Fix", ink: "var(--success)" }
        } else {
            Self { x, name: "Action", ink: "var(--text-secondary)" }
        }
    }

    fn of_fix(x: f64, options: &FigureOptions) -> Self {
        if options.is_fix_presumed {
            Self { name: "Presumed fix", ..Self::of_action(x, false) }
        } else {
            Self::of_action(x, true)
        }
    }

    pub(crate) fn draw_rule(&self, bottom: f64) -> Html {
        let Self { x, ink, .. } = self;
        format_html!(
            "<line x1=\"{x:.2}%\" x2=\"{x:.2}%\" y1=\"2\" y2=\"{bottom}\" stroke=\"{ink}\"/>"
        )
    }
}

/// The marks that lie within `axis`, in time order. A period of impact without a known end gets a
/// mark at its start instead of a band.
pub(super) fn list_marks(options: &FigureOptions, axis: TimeAxis) -> Vec<TimeMark<'_>> {
    let times = options.times;
    let locate = |at: Option<Micros>| {
        at.map(Micros::millis)
            .filter(|at| (axis.start..=axis.end).contains(at))
            .map(|at| axis.x(at))
    };
    let mark = |at, name, ink| locate(at).map(|x| TimeMark { x, name, ink });
    let mut marks = Vec::new();
    if options.has_mark(MarkName::Trigger) {
        marks.extend(mark(times.trigger, TRIGGER, "var(--danger)"));
    }
    if options.has_mark(MarkName::Impact) {
        for (position, period) in options.list_periods().into_iter().enumerate() {
            if find_band(period, axis).is_none() {
                let name = if position == 0 { IMPACT_BEGAN } else { "Began again" };
                marks.extend(mark(Some(period.began), name, "var(--warning)"));
            }
        }
    }
    if options.has_mark(MarkName::Alert) {
        marks.extend(mark(times.alert, "Alert", "var(--text-secondary)"));
    }
    if options.has_mark(MarkName::Fix) {
        let fixes = options.list_fix_times().into_iter().filter_map(|at| locate(Some(at)));
        marks.extend(fixes.map(|x| TimeMark::of_fix(x, options)));
    }
    marks.extend(LabelledMarks::new(options, axis).list_rules());
    marks.sort_by(|one, other| one.x.total_cmp(&other.x));
    marks
}

/// The parts of the impact that a chart shades, for the periods of which both ends are known.
pub(super) fn list_impact_bands(options: &FigureOptions, axis: TimeAxis) -> Vec<TimeAxis> {
    let periods = options.list_periods().into_iter().filter(|_| options.has_mark(MarkName::Impact));
    periods.filter_map(|period| find_band(period, axis)).collect()
}

fn find_band(period: ImpactPeriod, axis: TimeAxis) -> Option<TimeAxis> {
    let start = period.began.millis().max(axis.start);
    let end = period.ended?.millis().min(axis.end);
    (start < end).then_some(TimeAxis { start, end })
}

/// `marks` are in time order, and `width` is that of the plot in pixels.
pub(super) fn name_marks(marks: &[TimeMark<'_>], width: f64) -> Html {
    let mut groups: Vec<Group<'_>> =
        marks.iter().map(|mark| Group { marks: vec![*mark] }).collect();
    while groups.len() > MAX_LABELS {
        merge_closest(&mut groups);
    }
    loop {
        let abridged: Vec<Group<'_>> = groups.iter().map(Group::abridge).collect();
        if let Some(names) = place_names(&groups, width).or_else(|| place_names(&abridged, width)) {
            return names;
        }
        if let [only] = groups.as_slice() {
            return only.draw_at(50.0, 0.0, "middle");
        }
        merge_closest(&mut groups);
    }
}

/// `None` if they do not all fit.
fn place_names(groups: &[Group<'_>], width: f64) -> Option<Html> {
    // Each bit of a choice puts one name on the left.
    let is_left = |choice: u32, position: usize| choice >> position & 1 == 1;
    let fits = |choice: &u32| {
        let mut free_from = -OVERHANG;
        for (position, group) in groups.iter().enumerate() {
            let (left, right) = group.measure_extent(is_left(*choice, position), width);
            if left < free_from {
                return false;
            }
            free_from = right + PADDING;
        }
        free_from - PADDING <= width + OVERHANG
    };
    let choice = (0..1 << groups.len()).find(fits)?;
    let draw = |(position, group): (usize, &Group<'_>)| group.draw(is_left(choice, position));
    Some(groups.iter().enumerate().map(draw).collect())
}

fn merge_closest(groups: &mut Vec<Group<'_>>) {
    let pairs = groups.iter().zip(groups.iter().skip(1));
    let distances = pairs.map(|(one, next)| next.first_x() - one.last_x()).enumerate();
    let Some((position, _)) = distances.min_by(|one, other| one.1.total_cmp(&other.1)) else {
        return;
    };
    let next = groups.remove(position + 1);
    if let Some(group) = groups.get_mut(position) {
        group.marks.extend(next.marks);
    }
}

/// Neighbouring marks that share a label.
struct Group<'a> {
    marks: Vec<TimeMark<'a>>,
}

impl<'a> Group<'a> {
    /// A short name beside its own line is clearer than a long one beside another's.
    fn abridge(&self) -> Self {
        let abridge = |mark: &TimeMark<'a>| match mark.name {
            IMPACT_BEGAN => TimeMark { name: "Impact", ..*mark },
            _ => *mark,
        };
        Self { marks: self.marks.iter().map(abridge).collect() }
    }

    fn first_x(&self) -> f64 {
        self.marks.first().map_or(0.0, |mark| mark.x)
    }

    fn last_x(&self) -> f64 {
        self.marks.last().map_or(0.0, |mark| mark.x)
    }

    /// The first mark of each name.
    fn list_named(&self) -> Vec<&TimeMark<'a>> {
        let mut named: Vec<&TimeMark<'a>> = Vec::new();
        for mark in &self.marks {
            if named.iter().all(|earlier| earlier.name != mark.name) {
                named.push(mark);
            }
        }
        named
    }

    /// The left and right end of its lines and its label, in pixels.
    fn measure_extent(&self, is_left: bool, width: f64) -> (f64, f64) {
        let names: Vec<&str> = self.list_named().iter().map(|mark| mark.name).collect();
        let label = PADDING + measure(&names.join(", "));
        let [first, last] = [self.first_x(), self.last_x()].map(|x| x / 100.0 * width);
        if is_left { (first - label, last) } else { (first, last + label) }
    }

    fn draw(&self, is_left: bool) -> Html {
        if is_left {
            self.draw_at(self.first_x(), -PADDING, "end")
        } else {
            self.draw_at(self.last_x(), PADDING, "start")
        }
    }

    /// `x` is in percent, and `dx` in pixels.
    fn draw_at(&self, x: f64, dx: f64, anchor: &str) -> Html {
        let draw_name = |mark: &TimeMark<'_>| {
            format_html!("<tspan fill=\"{}\">{}</tspan>", mark.ink, escape_text(mark.name))
        };
        let names = Html::join(self.list_named().into_iter().map(draw_name), ", ");
        format_html!(
            "<text x=\"{x:.2}%\" y=\"{BASELINE}\" dx=\"{dx}\" text-anchor=\"{anchor}\" \
             font-weight=\"600\">{names}</text>"
        )
    }
}
