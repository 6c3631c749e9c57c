//! The sentences and small charts of a row.

use super::axis::Axis;
use super::shapes::{Plot, wrap_chart};
use crate::markup::html::{Html, tag};
use crate::ui::icon::Icon;
use evidence::time::Window;
use leptos_router::location::Url;
use service_types::changes::{MetricShift, Sentence, Signal};

/// In pixels. Two lines need more room than one.
const SPARK_HEIGHT: f64 = 32.0;
const SPARK_HEIGHT_WITH_PEERS: f64 = 44.0;
/// A longer name might not fit across a phone.
const MAX_UNBROKEN_BYTES: usize = 24;
/// Keeps a line that did not move away from the top, where it would look like a peak.
const STEADY_HEADROOM: f64 = 1.4;
/// If a signal fell by at least this factor, its baseline value is not shown as typical. A rise by
/// the same factor would stand out.
const FALL_FACTOR: f64 = 3.0;

pub(crate) const GUESS_HINT: &str = "Not in the catalog: read from the metric’s name and labels";

/// The address that opens the row of a service on `page`.
pub(crate) fn link_row(page: &str, service: &str) -> String {
    format!("{page}?service={}#{}", Url::escape(service), name_row(service))
}

/// The ID of a row's element. Any name gives a valid one, and different names give different ones.
pub(crate) fn name_row(service: &str) -> String {
    let mut id = "service-".to_owned();
    for byte in service.bytes() {
        if byte.is_ascii_alphanumeric() || byte == b'-' {
            id.push(char::from(byte));
        } else {
            id += &format!("_{byte:02x}");
        }
    }
    id
}

/// Makes the first occurrence of `emphasis` bold that is not inside a longer word or number.
pub(crate) fn emphasize(text: &str, emphasis: &str) -> Html {
    for (start, _) in text.match_indices(emphasis).filter(|_| !emphasis.is_empty()) {
        let (before, rest) = text.split_at(start);
        let (_, after) = rest.split_at(emphasis.len());
        let is_inside = before.ends_with(|letter: char| letter.is_alphanumeric() || letter == '.')
            || after.starts_with(char::is_alphanumeric);
        if !is_inside {
            let [before, emphasis, after] = [before, emphasis, after].map(draw_words);
            return before + tag("b").wrap(emphasis) + after;
        }
    }
    draw_words(text)
}

/// Keeps a short name such as `db-02` on one line.
fn draw_words(text: &str) -> Html {
    let draw_word = |word: &str| {
        if word.contains('-') && word.len() <= MAX_UNBROKEN_BYTES {
            tag("span").class("unbroken").wrap(word)
        } else {
            Html::from(word)
        }
    };
    Html::join(text.split(' ').map(draw_word), " ")
}

pub(crate) fn draw_icon(symbol: Icon) -> Html {
    tag("span").class(symbol.class()).close()
}

pub(crate) fn draw_meta(text: &str) -> Html {
    tag("span").class("meta").wrap(text)
}

/// A sentence about a log pattern: its first words in the colour of `tone`, and its message as code.
pub(crate) fn draw_log_line(sentence: &Sentence, tone: &str) -> Html {
    let (label, message) =
        sentence.text.split_at(sentence.text.find(&sentence.emphasis).unwrap_or(0));
    tag("span").class(format!("log-label {tone}")).wrap(label) + tag("code").wrap(message)
}

/// For the overview, where a sentence has no links.
#[cfg(feature = "ssr")]
pub(crate) fn draw_sentence(sentence: &Sentence) -> Html {
    emphasize(&sentence.text, &sentence.emphasis) + draw_qualifiers(sentence)
}

/// What follows a sentence: its detail, and whether the meaning of its metric was guessed.
pub(super) fn draw_qualifiers(sentence: &Sentence) -> Html {
    let mut html = Html::default();
    if !sentence.detail.is_empty() {
        html += " ";
        html += draw_meta(&sentence.detail);
    }
    if sentence.is_guess {
        html += " ";
        html += tag("span").class("guess").set("title", GUESS_HINT).wrap("(unfamiliar metric)");
    }
    html
}

/// For the overview, where a chart has no link.
#[cfg(feature = "ssr")]
pub(crate) fn draw_cell(axis: Axis, signal: &Signal) -> Html {
    let Cell { heading, chart } = Cell::of_signal(axis, signal, &signal.shift.title);
    let heading = tag("p").class("cell-heading").wrap(heading);
    tag("div").class("cell").wrap(heading + tag("div").class("chart").wrap(chart))
}

/// A small chart, and the label and figures above it.
pub(crate) struct Cell {
    pub heading: Html,
    pub chart: Html,
}

impl Cell {
    /// A signal that did not move shows its typical value in grey.
    pub fn of_signal(axis: Axis, signal: &Signal, label: &str) -> Self {
        let shift = &signal.shift;
        let label = &signal.add_end(label);
        let tone = if signal.stands_out() && signal.kind.is_symptom() { "danger" } else { "info" };
        if let Some(peers) = &signal.peers {
            let figures = tag("b").wrap(&shift.after_text) + " vs " + &peers.after_text;
            let description = format!(
                "{label}: {} on {}, {} on its peers",
                shift.after_text,
                signal.instance.as_deref().unwrap_or_default(),
                peers.after_text
            );
            let mut plot = Plot::new(axis, 1.0, SPARK_HEIGHT_WITH_PEERS - 1.0);
            plot.include_points(&shift.points);
            plot.include_points(&peers.points);
            let lines =
                plot.draw_line(&peers.points, "neutral") + plot.draw_line(&shift.points, "danger");
            return Self::new(label, figures, draw_spark(plot, &description, lines));
        }
        if signal.stands_out() || shift.began.is_some() {
            return Self::of_change(axis, shift, label, tone);
        }
        if has_fallen(shift) {
            let MetricShift { before_text: before, after_text: after, .. } = shift;
            let description = format!("{label}: {before} in the baseline, {after} in the window");
            let chart = draw_series(axis, shift, &description, "neutral");
            return Self::new(label, draw_delta(before, after), chart);
        }
        let typical = if shift.before.is_some() { &shift.before_text } else { &shift.after_text };
        let description = format!("{label}: {typical}, no clear change");
        Self::new(label, Html::from(typical), draw_series(axis, shift, &description, "neutral"))
    }

    pub fn of_change(axis: Axis, shift: &MetricShift, label: &str, tone: &str) -> Self {
        let MetricShift { before_text: before, after_text: after, .. } = shift;
        let description = format!("{label}: {before} before, {after} at worst");
        Self::new(label, draw_delta(before, after), draw_series(axis, shift, &description, tone))
    }

    /// `counts` are those of equal parts of `window`.
    pub fn of_counts(axis: Axis, figures: Html, counts: &[u64], window: Window) -> Self {
        let plot = Plot::new(axis, 1.0, SPARK_HEIGHT - 1.0);
        let chart = draw_spark(plot, "Lines over time", plot.draw_bars(counts, window));
        Self::new("Lines", figures, chart)
    }

    pub fn new(label: &str, figures: Html, chart: Html) -> Self {
        let heading = draw_meta(label) + " " + tag("span").class("figures").wrap(figures);
        Self { heading, chart }
    }
}

pub(crate) fn draw_delta(before: &str, after: &str) -> Html {
    Html::from(before) + " → " + tag("b").wrap(after)
}

fn has_fallen(shift: &MetricShift) -> bool {
    shift
        .before
        .zip(shift.after)
        .is_some_and(|(before, after)| before > 0.0 && before >= FALL_FACTOR * after)
}

pub(super) fn draw_series(axis: Axis, shift: &MetricShift, description: &str, tone: &str) -> Html {
    let mut plot = Plot::new(axis, 1.0, SPARK_HEIGHT - 1.0);
    plot.include_points(&shift.points);
    if tone == "neutral" {
        plot.high *= STEADY_HEADROOM;
    }
    draw_spark(plot, description, plot.draw_line(&shift.points, tone))
}

fn draw_spark(plot: Plot, description: &str, lines: Html) -> Html {
    let shapes = plot.draw_baseline() + plot.draw_time(plot.axis.onset) + lines;
    wrap_chart(plot.bottom + 1.0, description, shapes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fall_to_a_third_is_shown_with_both_values() {
        let falls =
            |before, after| has_fallen(&MetricShift { before, after, ..MetricShift::default() });
        assert!(falls(Some(0.16), Some(0.004)) && falls(Some(0.078), Some(0.0)));
        assert!(!falls(Some(0.16), Some(0.1)) && !falls(Some(0.0), Some(0.0)));
        assert!(!falls(None, Some(0.0)));
    }

    #[test]
    fn a_figure_is_not_found_inside_a_name() {
        assert_eq!(
            emphasize("Calls to <db01> fell to 0, from 1.0/s", "0").as_str(),
            "Calls to &lt;db01&gt; fell to <b>0</b>, from 1.0/s"
        );
    }
}
