//! Partition leadership from `kafka-topics --describe` or `rpk`.

use super::{ParsedFile, TableReport, TextFile};
use charts::distribution_json;
use evidence::kafka::{KnownBrokers, Listing};

pub(super) fn read(file: &TextFile<'_>) -> Option<Box<dyn ParsedFile>> {
    let leaders = Listing::parse(file.text)?.distribution(&KnownBrokers::default());
    Some(Box::new(TableReport {
        summary: leaders.describe(),
        table: leaders.table(),
        chart: distribution_json(&leaders),
    }))
}
