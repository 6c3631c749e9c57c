//! Adds the peak to a headline about a rise, and the lowest value to one about a fall.
//!
//! A headline gives the level that a series moved to, whereas the lead that opened it gives its worst
//! value. With both on the page, the two do not seem to disagree.

use evidence::reading::Headline;
use service_types::records::ResultContent;

/// A lead has two significant digits, which hardly show a smaller relative difference.
const MIN_DIFFERENCE: f64 = 0.02;

/// Such as `peak 60.6 per second`. `None` unless a single series went beyond the headline's level.
pub(super) fn describe(headline: &Headline, content: &ResultContent) -> Option<String> {
    let ResultContent::Series { rows, total: 1, .. } = content else { return None };
    let row = rows.first()?;
    let (_, levels) = headline.text.rsplit_once(" from ")?;
    let (before, after) = levels.split_once(" to ")?;
    let parse = |text: &str| text.parse::<f64>().ok();
    let (before, after) = (parse(before)?, parse(after)?);
    let (name, value) =
        if after > before { ("peak", &row.highest) } else { ("lowest", &row.lowest) };
    let extreme = Headline { text: value.clone(), unit: headline.unit.clone() };
    ((parse(value)? - after).abs() > MIN_DIFFERENCE * after.abs())
        .then(|| format!("{name} {}", extreme.rounded().phrase()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use service_types::records::SeriesRow;

    #[test]
    fn only_a_value_beyond_the_new_level_is_added() {
        let rows = vec![SeriesRow {
            name: String::new(),
            points: 9,
            lowest: "0.003".to_owned(),
            highest: "0.0606".to_owned(),
            last: "0.04".to_owned(),
            odd: 0,
            gaps: 0,
        }];
        let content =
            ResultContent::Series { rows, total: 1, chart: true, by_time: None, times: 9 };
        for (text, expected) in [
            ("rose at 10:00:00 from 0.007 to 0.041", Some("peak 60.6 ms")),
            ("fell at 10:00:00 from 0.041 to 0.007", Some("lowest 3 ms")),
            ("spiked at 10:00:00 from 0.007 to 0.0606", None),
            ("no clear change, 0.003 to 0.0606", None),
        ] {
            assert_eq!(describe(&Headline::new(text, "s"), &content).as_deref(), expected);
        }
    }
}
