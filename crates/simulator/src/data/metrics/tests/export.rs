use std::collections::HashMap;

use crate::data::metrics::openmetrics;

#[test]
fn the_text_is_below_60_megabytes() {
    let length = openmetrics().len();
    assert!(length < 60_000_000, "{length} bytes");
}

#[test]
fn the_text_is_the_same_every_time() {
    assert!(openmetrics() == openmetrics());
}

#[test]
fn samples_of_a_series_come_oldest_first() {
    let text = openmetrics();
    let mut last: HashMap<&str, i64> = HashMap::new();
    for line in text.lines().filter(|line| !line.starts_with('#')) {
        let (rest, at) = line.rsplit_once(' ').expect("a sample ends with its time");
        let (series, _) = rest.rsplit_once(' ').expect("a sample has a value");
        let at = at.parse().expect("a time is a whole number of seconds");
        assert!(last.insert(series, at).is_none_or(|before| before < at), "{line}");
    }
}
