//! Narrows a pattern to one error of each service, so that its text, count and first time agree.
//!
//! A pattern groups lines by their message, which several services and errors can share. The sampled
//! lines show how it divides, so the counts of its parts are estimates unless every line was sampled.
//!
//! For example, `no route` has 300 lines. The first has the exception `OSError: no such host`, and most
//! others `OSError: timed out`. The part has that text, about 290 lines, and the time of the first of them.

use super::error_text::{ErrorText, find_record};
use evidence::logs::headline::{DETAIL_MARK, find_subject};
use evidence::telemetry::{FieldRole, Roles};
use evidence::time::{Micros, Window};
use file_readers::input::text::before;
use file_readers::logs::patterns::strip_code;
use file_readers::logs::record;
use service_types::explore::{Change, Condition, Filter, LogLine, PatternRow, Tally};
use std::collections::BTreeMap;
use std::net::IpAddr;

/// A request passes a failure on through few services.
const MAX_PARTS: usize = 4;
/// Fewer lines of a further service would not have been a significant change by themselves.
const MIN_PART_LINES: u64 = 10;
/// If no text has this share of a service's lines, its words vary like values, and it is one error.
const MIN_ERROR_SHARE: f64 = 0.25;
/// A part whose share of the pattern fell below this fraction of the baseline's did not grow with it.
const MIN_KEPT_SHARE: f64 = 0.5;
/// Fewer lines can agree on an address by chance.
const MIN_AGREEING_LINES: usize = 3;
const WILDCARD: &str = "<*>";

/// A sampled line of a pattern.
#[derive(Clone, Debug)]
pub(super) struct Occurrence {
    at: Option<Micros>,
    /// How many lines it stands for.
    weight: f64,
    service: String,
    service_filter: Option<Filter>,
    first_line: String,
    error: Option<ErrorText>,
    phrases: Vec<String>,
    /// The Kafka record that the error is about.
    record: Option<String>,
}

impl Occurrence {
    pub fn new(line: &LogLine, weight: f64, error: Option<ErrorText>, roles: &Roles) -> Self {
        let service_filter = match record::find(line, roles, FieldRole::Service) {
            Some((name, _)) => record::match_field(line, name),
            None => record::find(line, roles, FieldRole::Origin)
                .map(|(name, _)| Filter::new(name, Condition::Contains, line.service.as_str())),
        };
        Self {
            at: line.at,
            weight,
            service: line.service.clone(),
            service_filter: service_filter.filter(|filter| !filter.value.is_empty()),
            first_line: before(find_subject(&line.message), "\n").to_owned(),
            phrases: error.as_ref().map(ErrorText::list_phrases).unwrap_or_default(),
            error,
            record: find_record(line, roles),
        }
    }
}

/// The sampled lines of a pattern on both sides.
#[derive(Clone, Debug, Default)]
pub(super) struct Occurrences {
    pub current: Vec<Occurrence>,
    pub baseline: Vec<Occurrence>,
}

fn add_weights<'a>(lines: impl IntoIterator<Item = &'a Occurrence>) -> f64 {
    lines.into_iter().map(|line| line.weight).sum()
}

/// The largest group first.
fn group<'a, K: Ord>(
    lines: impl IntoIterator<Item = &'a Occurrence>,
    key: impl Fn(&'a Occurrence) -> K,
) -> Vec<Vec<&'a Occurrence>> {
    let mut groups: BTreeMap<K, Vec<&Occurrence>> = BTreeMap::new();
    for line in lines {
        groups.entry(key(line)).or_default().push(line);
    }
    let mut groups: Vec<_> = groups.into_values().collect();
    let weigh = |group: &[&Occurrence]| add_weights(group.iter().copied());
    groups.sort_by(|left, right| weigh(right).total_cmp(&weigh(left)));
    groups
}

impl Occurrences {
    /// The largest part first. Empty if the sample has none of the pattern's lines.
    pub fn split(&self, pattern: &PatternRow, window: Window) -> Vec<PatternRow> {
        let mut parts = Vec::new();
        for of_service in group(&self.current, |line| &line.service) {
            let Some(part) = self.narrow(pattern, &of_service, window) else { continue };
            if parts.is_empty() || part.current.count >= MIN_PART_LINES {
                parts.push(part);
            }
        }
        parts.truncate(MAX_PARTS);
        parts
    }

    /// Narrows the pattern to the most frequent error among the lines of one service. `None` if
    /// that has not grown.
    fn narrow(
        &self,
        pattern: &PatternRow,
        of_service: &[&Occurrence],
        window: Window,
    ) -> Option<PatternRow> {
        let errors = group(of_service.iter().copied(), |line| &line.phrases);
        let commonest = errors.first()?;
        let example = *commonest.first()?;
        let is_one_error = add_weights(commonest.iter().copied())
            >= MIN_ERROR_SHARE * add_weights(of_service.iter().copied());
        let own: &[&Occurrence] = if is_one_error { commonest } else { of_service };
        let mut part = pattern.clone();
        add_text(&mut part, example, own);
        if own.len() == self.current.len() {
            return Some(part);
        }

        let is_own = |line: &&Occurrence| {
            line.service == example.service && (!is_one_error || line.phrases == example.phrases)
        };
        let earlier: Vec<&Occurrence> = self.baseline.iter().filter(is_own).collect();
        let share = add_weights(own.iter().copied()) / add_weights(&self.current);
        part.current = narrow_tally(pattern.current, own, &self.current);
        // A first line from before the sample may be of any of the service's errors.
        let first_sampled = own.iter().filter_map(|line| line.at).min();
        if own.len() < of_service.len() && part.current.first < first_sampled {
            part.current = Tally { first: first_sampled, is_estimate: true, ..part.current };
        }
        if !self.baseline.is_empty() {
            let earlier_share = add_weights(earlier.iter().copied()) / add_weights(&self.baseline);
            if share < MIN_KEPT_SHARE * earlier_share {
                return None;
            }
            part.baseline = narrow_tally(pattern.baseline, &earlier, &self.baseline);
            part.ratio = pattern.ratio.map(|ratio| ratio * share / earlier_share);
            if earlier.is_empty() {
                let is_sure = !part.baseline.is_estimate;
                part.change = Some(if is_sure { Change::New } else { Change::PossiblyNew });
                part.ratio = None;
            }
        }
        part.trend = count_trend(own, part.current.count, pattern.trend.len(), window);
        if !example.service.is_empty() {
            part.services = vec![example.service.clone()];
        }
        if !part.filters.is_empty() {
            if of_service.len() < self.current.len() {
                part.filters.extend(example.service_filter.clone());
            }
            if own.len() < of_service.len() {
                part.filters.extend(match_error(example, of_service));
            }
        }
        Some(part)
    }
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "counts are positive and rounded"
)]
fn to_count(estimate: f64) -> u64 {
    estimate.round() as u64
}

/// Scales the pattern's tally to the lines in `own`. The pattern's first or last time is kept if
/// `own` has the first or last sampled line.
fn narrow_tally(whole: Tally, own: &[&Occurrence], all: &[Occurrence]) -> Tally {
    let share = add_weights(own.iter().copied()) / add_weights(all);
    let own_times = || own.iter().filter_map(|line| line.at);
    let times = || all.iter().filter_map(|line| line.at);
    let (first, last) = (own_times().min(), own_times().max());
    Tally {
        count: to_count(share * whole.count as f64),
        is_estimate: whole.is_estimate || whole.count != all.len() as u64,
        first: if first == times().min() { whole.first } else { first },
        last: if last == times().max() { whole.last } else { last },
    }
}

fn count_trend(own: &[&Occurrence], count: u64, buckets: usize, window: Window) -> Vec<u64> {
    let scale = count as f64 / add_weights(own.iter().copied());
    let bucket_micros = (window.end.0 - window.start.0) as f64 / buckets as f64;
    let count_in = |bucket: usize| {
        let span = bucket as f64 * bucket_micros..(bucket + 1) as f64 * bucket_micros;
        let is_inside = |line: &&Occurrence| {
            line.at.is_some_and(|at| span.contains(&((at.0 - window.start.0) as f64)))
        };
        to_count(scale * add_weights(own.iter().copied().filter(is_inside)))
    };
    (0..buckets).map(count_in).collect()
}

/// Filters for the phrases that set the example's error apart from the other lines.
fn match_error(example: &Occurrence, lines: &[&Occurrence]) -> Vec<Filter> {
    let Some(error) = &example.error else { return Vec::new() };
    let is_telling = |phrase: &&String| lines.iter().any(|line| !line.phrases.contains(phrase));
    let telling = example.phrases.iter().filter(is_telling);
    telling.map(|phrase| Filter::new(&error.field, Condition::Contains, phrase.as_str())).collect()
}

/// Puts the error into the row's template, or into its example if it is that of an exception.
fn add_text(part: &mut PatternRow, example: &Occurrence, own: &[&Occurrence]) {
    let code = part.template.split_off(strip_code(&part.template).len());
    // The miner has masked every value of the error, also those that these lines share.
    if part.exception.is_empty() && example.error.is_some() {
        part.template = before(&part.template, DETAIL_MARK).trim_end().to_owned();
    }
    add_error(part, example, own);
    part.template += &code;
}

fn add_error(part: &mut PatternRow, example: &Occurrence, own: &[&Occurrence]) {
    if own.len() >= MIN_AGREEING_LINES {
        let lines: Vec<&str> = own.iter().map(|line| line.first_line.as_str()).collect();
        part.template = restore_addresses(&part.template, &lines);
    }
    let Some(error) = &example.error else {
        // The pattern's own example may be a line of another service.
        if part.services.len() > 1 {
            part.example.clone_from(&example.first_line);
        }
        return;
    };
    if error.is_exception {
        let is_one_record = own.iter().all(|line| line.record == example.record);
        let mut lines = vec![example.first_line.clone()];
        lines.extend(
            example.record.clone().filter(|record| is_one_record && !error.text.contains(record)),
        );
        lines.push(format!("{}: {}", part.exception, error.text));
        part.example = lines.join("\n");
    } else if part.exception.is_empty() {
        part.example = format!("{}: {}", example.first_line, error.text);
        let texts = own.iter().filter_map(|line| Some(line.error.as_ref()?.text.as_str()));
        let text = generalize(&error.text, &texts.collect::<Vec<_>>());
        part.template = format!("{}: {text}", part.template);
    }
}

/// Replaces the words in which the other texts differ.
fn generalize(text: &str, others: &[&str]) -> String {
    let mut words: Vec<&str> = text.split_whitespace().collect();
    for other in others {
        if other.split_whitespace().count() == words.len() {
            for (word, other_word) in words.iter_mut().zip(other.split_whitespace()) {
                if *word != other_word {
                    *word = WILDCARD;
                }
            }
        }
    }
    words.join(" ")
}

/// An address that all lines have says what could not be reached, so it is no mere value.
fn restore_addresses(template: &str, lines: &[&str]) -> String {
    let count = template.split(' ').count();
    if lines.iter().any(|line| line.split(' ').count() != count) {
        return template.to_owned();
    }
    let restore = |(position, word): (usize, &str)| {
        let mut values = lines.iter().filter_map(|line| line.split(' ').nth(position));
        let first = values.next().filter(|first| word.contains(WILDCARD) && is_address(first));
        let common = first.filter(|first| values.all(|value| value == *first));
        common.unwrap_or(word).to_owned()
    };
    template.split(' ').enumerate().map(restore).collect::<Vec<_>>().join(" ")
}

/// An IP address, or a host with its port.
fn is_address(word: &str) -> bool {
    let word = word.trim_matches(|letter: char| !letter.is_alphanumeric());
    let has_port = word.rsplit_once(':').is_some_and(|(host, port)| {
        port.parse::<u16>().is_ok()
            && host.contains(|letter: char| letter == '.' || letter.is_alphabetic())
    });
    has_port || word.parse::<IpAddr>().is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    const WINDOW: Window = Window { start: Micros(0), end: Micros(100_000_000) };

    fn occur(secs: i64, service: &str, text: &str) -> Occurrence {
        let error =
            ErrorText { field: "error".to_owned(), text: text.to_owned(), is_exception: false };
        Occurrence {
            at: Some(Micros::from_secs(secs)),
            weight: 1.0,
            service: service.to_owned(),
            service_filter: Some(Filter::new("service", Condition::Equals, service)),
            first_line: "call failed".to_owned(),
            phrases: error.list_phrases(),
            error: Some(error),
            record: None,
        }
    }

    fn split(current: Vec<Occurrence>) -> Vec<PatternRow> {
        let pattern = PatternRow {
            template: "call failed".to_owned(),
            current: Tally {
                count: current.len() as u64,
                first: current[0].at,
                ..Tally::default()
            },
            trend: vec![0; 2],
            filters: vec![Filter::new("message", Condition::Contains, "call failed")],
            ..PatternRow::default()
        };
        Occurrences { current, baseline: Vec::new() }.split(&pattern, WINDOW)
    }

    #[test]
    fn the_text_count_and_first_time_are_those_of_one_error() {
        let mut lines = vec![occur(1, "web", "502 Bad Upstream")];
        lines.extend((40..60).map(|secs| occur(secs, "web", &format!("429 Slow Down for {secs}"))));
        let parts = split(lines);
        assert_eq!(parts.len(), 1);
        assert_eq!(parts[0].template, "call failed: 429 Slow Down for <*>");
        assert_eq!(parts[0].current.count, 20);
        assert_eq!(parts[0].current.first, Some(Micros::from_secs(40)));
        assert_eq!(parts[0].trend, [10, 10]);
        assert_eq!(parts[0].filters[1], Filter::new("error", Condition::Contains, "Slow Down for"));
    }

    #[test]
    fn each_service_has_its_own_lines_and_error() {
        let mut lines: Vec<_> = (0..30).map(|secs| occur(secs, "web", "timed out")).collect();
        lines.extend((0..12).map(|secs| occur(secs, "mail", "disk full")));
        lines.push(occur(5, "ads", "closed"));
        let parts = split(lines);
        let found: Vec<_> = parts
            .iter()
            .map(|part| (&*part.services[0], &*part.template, part.current.count))
            .collect();
        assert_eq!(
            found,
            [("web", "call failed: timed out", 30), ("mail", "call failed: disk full", 12)]
        );
    }

    #[test]
    fn only_an_address_that_all_lines_have_is_restored() {
        let template = "Error <*> connecting to <*>.";
        let line = "Error 111 connecting to 10.0.0.7:6379.";
        assert_eq!(
            restore_addresses(template, &[line; 3]),
            "Error <*> connecting to 10.0.0.7:6379."
        );
        let other = "Error 111 connecting to 10.0.0.8:6379.";
        assert_eq!(restore_addresses(template, &[line, other]), template);
    }
}
