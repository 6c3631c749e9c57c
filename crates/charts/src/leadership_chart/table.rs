//! The values of every broker, including those that the drawing folds.

use super::levels::{Interval, Level};
use super::paint::Paint;
use super::rows::list_states;
use super::scene::format_time;
use super::segments::list_levels;
use super::{LeadershipBroker, LeadershipChart};
use evidence::display::format_grouped;
use evidence::time::Window;
use safe_html::{Html, format_html};

/// A broker that flaps would fill the page with its periods.
const MAX_PERIODS: usize = 3;

/// `intervals` are those of each broker.
pub(super) fn draw_table(chart: &LeadershipChart, intervals: &[Vec<Interval>]) -> Html {
    let draw_row = |(broker, intervals): (&LeadershipBroker, &Vec<Interval>)| {
        let name = &broker.name;
        let led = broker.led.map_or_else(|| chart.explain_absence(), format_grouped);
        let mut remarks: Vec<String> = list_states(broker).map(|one| format!("{one}.")).collect();
        if let Some(window) = chart.window {
            remarks.extend(describe_history(broker, intervals, window));
        }
        format_html!(
            "<tr><th scope=\"row\">{name}</th><td class=\"number\" data-broker=\"{name}\">{led}</td>\
             <td>{}</td></tr>",
            remarks.join(" ")
        )
    };
    let rows: Html = chart.brokers.iter().zip(intervals).map(draw_row).collect();
    format_html!(
        "<table class=\"table\"><thead><tr><th scope=\"col\">Broker</th>\
         <th class=\"number\" scope=\"col\">Partitions{} led at {}</th><th scope=\"col\">Remarks</th>\
         </tr></thead><tbody>{rows}</tbody></table>",
        chart.qualify_partitions(),
        format_time(chart.window, chart.at)
    )
}

/// One sentence for each kind of exception.
fn describe_history(
    broker: &LeadershipBroker,
    intervals: &[Interval],
    window: Window,
) -> Vec<String> {
    let levels = list_levels(intervals);
    let describe_level = |level: Level| {
        let periods = levels.iter().filter(|interval| interval.level == level);
        describe_periods(Paint::of_level(level), periods.map(|interval| interval.window), window)
    };
    let describe_overlay = |paint: Paint, periods: &[Window]| {
        let shown = periods.iter().copied().filter(|period| period.overlaps(window));
        describe_periods(paint, shown, window)
    };
    let overlays = [
        describe_overlay(Paint::Blocked, &broker.blocked),
        describe_overlay(Paint::Throttling, &broker.throttled),
    ];
    let sentences = [Level::Over, Level::Absent, Level::Unknown, Level::Under].map(describe_level);
    sentences.into_iter().chain(overlays).flatten().collect()
}

fn describe_periods(
    paint: Paint,
    mut periods: impl Iterator<Item = Window>,
    window: Window,
) -> Option<String> {
    let describe = |period: Window| {
        let start = format_time(Some(window), period.start.max(window.start));
        if period.end >= window.end {
            format!("from {start} on")
        } else {
            format!("from {start} to {}", format_time(Some(window), period.end))
        }
    };
    let mut parts: Vec<String> = periods.by_ref().take(MAX_PERIODS).map(describe).collect();
    match periods.count() {
        0 => {}
        1 => parts.push("and once more".to_owned()),
        more => parts.push(format!("and {more} more times")),
    }
    (!parts.is_empty()).then(|| format!("{} {}.", paint.explain(), parts.join(", ")))
}
