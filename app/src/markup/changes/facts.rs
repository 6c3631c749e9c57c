//! The sentences and small charts of the leads.

use super::axis::Axis;
use super::shapes::{Plot, wrap_chart};
use crate::markup::html::{Html, tag};
use crate::ui::icon::Icon;
use service_types::changes::{MetricShift, Sentence};

/// In pixels.
const SPARK_HEIGHT: f64 = 32.0;
/// A longer name might not fit across a phone.
const MAX_UNBROKEN_BYTES: usize = 24;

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

/// What follows a sentence: its detail, and whether the meaning of its metric was guessed.
pub(super) fn draw_qualifiers(sentence: &Sentence) -> Html {
    let mut html = Html::default();
    if !sentence.detail.is_empty() {
        html += " ";
        html += tag("span").class("meta").wrap(&sentence.detail);
    }
    html.extend(sentence.is_guess.then(draw_guess));
    html
}

/// Says after a space that the meaning of a metric was guessed.
pub(crate) fn draw_guess() -> Html {
    let hint = "Not in the catalog: read from the metric’s name and labels";
    Html::from(" ") + tag("span").class("guess").set("title", hint).wrap("(unfamiliar metric)")
}

pub(super) fn draw_series(axis: Axis, shift: &MetricShift, description: &str, tone: &str) -> Html {
    let mut plot = Plot::new(axis, 1.0, SPARK_HEIGHT - 1.0);
    plot.include_points(&shift.points);
    let line = plot.draw_line(&shift.points, tone);
    wrap_chart(SPARK_HEIGHT, description, plot.draw_baseline() + plot.draw_time(axis.onset) + line)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_figure_is_not_found_inside_a_name() {
        assert_eq!(
            emphasize("Calls to <db01> fell to 0, from 1.0/s", "0").as_str(),
            "Calls to &lt;db01&gt; fell to <b>0</b>, from 1.0/s"
        );
    }
}
