//! Partition leadership from `kafka-topics --describe` or rpk.

use super::Reader;
use crate::files::report::{Content, Present, Report, Section};
use crate::input::text::{contains_any, copy_field};
use crate::input::{Input, OVER_LIMIT, Sample, find_json, strip_framing};
use evidence::display::format_count;
use kafka::{Distribution, KnownBrokers, Listing, Totals, count_announced_partitions};
use serde::{Serialize, Serializer};
use serde_json::json;
use std::io;

/// About 300,000 partitions, each of which is held in memory.
const MAX_LISTING_BYTES: usize = 32 * 1024 * 1024;
/// rpk may print a notice for each partition. The first few name the cause.
const MAX_NOTICES: usize = 5;
/// No row of rpk's tables has this many plain words in a row.
const MIN_SENTENCE_WORDS: usize = 3;

#[derive(Clone, Debug)]
pub struct Topics {
    pub distribution: Distribution,
}

pub(crate) const READER: Reader = Reader {
    page: Some(("Leadership", "leadership?of=")),
    ..Reader::new("topics", "Topic description", detect, read)
};

fn detect(sample: &Sample<'_>) -> bool {
    let text = sample.contents().collect::<Vec<_>>().join("\n");
    // A chat message may quote a listing.
    find_json(&text).is_none() && Listing::parse(&text).is_some()
}

fn read(input: &mut Input<'_>) -> io::Result<Option<Content>> {
    let distribution = read_listing(input)?.map(|it| it.distribution(&KnownBrokers::default()));
    Ok(distribution.map(|distribution| Report::Topics(Topics { distribution }).into()))
}

pub fn read_listing(input: &mut Input<'_>) -> io::Result<Option<Listing>> {
    let mut text = String::new();
    let mut first_line = None;
    input.read_lines(|line| {
        if text.len() > MAX_LISTING_BYTES {
            return Err(OVER_LIMIT);
        }
        // A record of Docker may hold line breaks, which would shift the numbers of later lines.
        text.extend([line.content().replace('\n', " ").as_str(), "\n"]);
        first_line.get_or_insert(line.number);
        Ok(())
    })?;
    let Some(listing) = Listing::parse(&text) else { return Ok(None) };
    let lines = (first_line.unwrap_or(1)..).zip(text.lines()).zip(listing.read_lines());
    for ((number, line), is_read) in lines {
        if !is_read && !strip_framing(line).is_empty() {
            input.skipped.add(number, "outside the listing, or incomplete");
        }
    }
    if let Some(complete) = listing.partitions().map(<[_]>::len) {
        let (announced, listed) =
            (count_announced_partitions(&text), text.matches("Partition:").count());
        if complete < announced {
            input.warn(&format!(
                "The output announces {announced} partitions, but lists only {complete} in full."
            ));
        } else if complete < listed {
            input.warn(
                "Some partitions are repeated or cut off. The last complete line of each counts.",
            );
        }
    } else {
        warn_of_notices(&text, input);
    }
    Ok(Some(listing))
}

/// Quotes what rpk printed besides its tables, which may contradict them.
fn warn_of_notices(text: &str, input: &mut Input<'_>) {
    let mut notices = text.lines().map(str::trim).filter(|line| is_notice(line));
    for notice in notices.by_ref().take(MAX_NOTICES) {
        input.warn(&format!("The output has a notice: {}", copy_field(notice)));
    }
    let further = notices.count();
    if further > 0 {
        input.warn(&format!("The output has {}.", format_count(further, "further notice")));
    }
}

fn is_notice(line: &str) -> bool {
    let is_plain = |word: &&str| {
        let word = word.trim_matches(['(', ')', ':', ',', '.']);
        word.contains(char::is_lowercase) && word.chars().all(char::is_alphabetic)
    };
    let words: Vec<&str> = line.split(' ').collect();
    let is_command = words.contains(&"rpk") && contains_any(line, &[" describe", " list"]);
    let has_sentence = words.windows(MIN_SENTENCE_WORDS).any(|run| run.iter().all(is_plain));
    let has_label = words.iter().any(|word| word.ends_with(':'));
    !is_command && (has_sentence || has_label || line.starts_with('('))
}

impl Serialize for Topics {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let (counts, replicas) = (self.distribution.counts(), self.distribution.replicas());
        let brokers = counts.brokers.iter().map(|it| {
            json!({ "id": it.id, "leaders": it.led, "replicas": it.replicas, "in_sync": it.in_sync })
        });
        let led = counts.brokers.iter().filter_map(|broker| broker.led);
        json!({
            "partitions": led.chain(counts.no_leader).fold(0, u64::saturating_add),
            "partial": self.distribution.totals().is_none(),
            "without_leader": counts.no_leader,
            "under_replicated": replicas.under_replicated,
            "non_preferred": replicas.non_preferred,
            "brokers": brokers.collect::<Vec<_>>(),
        })
        .serialize(serializer)
    }
}

impl Present for Topics {
    fn summarize(&self) -> String {
        let mut summary = self.distribution.describe();
        let restored = self.distribution.totals().and_then(Totals::describe_restored);
        summary.extend(restored.map(|sentence| format!(" {sentence}")));
        summary
    }

    fn build_sections(&self) -> Vec<Section<'_>> {
        vec![Section::from_table("Partitions per broker", self.distribution.table())]
    }
}
