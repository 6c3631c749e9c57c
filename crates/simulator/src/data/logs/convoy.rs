//! The lines of the lock convoy, from 2 to 11 September 2026.

mod broker;
mod publisher;

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Arc, LazyLock};

use super::{APP_LOGS, BROKER_LOGS, FAMILIES};
use crate::data::time::{DAY, sep};
use crate::store::{DAY_MS, Document, IndexFamily, LogStore};

const DAYS: Range<i64> = sep(2, 0, 0) / DAY..sep(12, 0, 0) / DAY;

type LinesByDay = BTreeMap<i64, Arc<[Document]>>;

/// Each family is generated when it is first read, and then kept.
pub struct ConvoyLogs {
    publisher: LazyLock<LinesByDay>,
    brokers: LazyLock<LinesByDay>,
}

impl ConvoyLogs {
    pub fn new() -> Self {
        Self {
            publisher: LazyLock::new(|| group_by_day(publisher::lines())),
            brokers: LazyLock::new(|| group_by_day(broker::lines())),
        }
    }
}

fn group_by_day(mut lines: Vec<Document>) -> LinesByDay {
    lines.sort_by_key(|line| line.at_ms);
    let mut days: BTreeMap<i64, Vec<Document>> = BTreeMap::new();
    for line in lines {
        days.entry(line.at_ms.div_euclid(DAY_MS)).or_default().push(line);
    }
    days.into_iter().map(|(day, lines)| (day, lines.into())).collect()
}

impl LogStore for ConvoyLogs {
    fn families(&self) -> &[IndexFamily] {
        FAMILIES.as_slice()
    }

    fn days(&self) -> Range<i64> {
        DAYS
    }

    fn read(&self, family: &str, day: i64, _: i64) -> Arc<[Document]> {
        let lines = match family {
            APP_LOGS => self.publisher.get(&day),
            BROKER_LOGS => self.brokers.get(&day),
            _ => None,
        };
        lines.cloned().unwrap_or_default()
    }
}
