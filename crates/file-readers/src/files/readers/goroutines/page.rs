//! Presents goroutine dumps with the types of the Thread dumps page.

use super::{Dump, Dumps, Frame, Series, StackGroup};
use crate::files::dumps::{self, Changes, MAX_ROWS, downcast};
use crate::files::readers::thread_dump::Activity;
use crate::files::report::{FileAnalysis, build_table};
use evidence::time::Micros;
use ledger::id::EvidenceId;
use service_types::thread_dumps::{
    DumpCard, DumpDetails, LockSummary, MarkedStack, PoolRow, StackRow,
};
use std::any::Any;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::iter::empty;

pub(super) fn list_dumps(analysis: &FileAnalysis) -> Vec<Box<dyn dumps::Dump + '_>> {
    let found = analysis.details::<Dumps>().into_iter().flat_map(|found| &found.dumps);
    found.map(|dump| Box::new(dump) as Box<dyn dumps::Dump>).collect()
}

impl dumps::Dump for &Dump {
    fn taken_at(&self) -> Option<Micros> {
        self.taken_at
    }

    /// A leak of goroutines takes a while to show.
    fn max_gap_secs(&self) -> i64 {
        1_800
    }

    fn identify_process(&self) -> (Option<u32>, Option<&str>) {
        (None, self.identify_program())
    }

    fn severity(&self) -> (usize, usize) {
        (0, self.count_waiting())
    }

    fn build_card(&self, evidence: EvidenceId) -> DumpCard {
        DumpCard {
            key: String::new(),
            evidence,
            title: String::new(),
            taken_at: self.taken_at,
            line: self.line,
            threads: self.goroutines,
            shows_locks: false,
            lock: Some(summarize_waits(self)),
            deadlocks: Vec::new(),
            warnings: self.describe_cause().into_iter().collect(),
        }
    }

    fn build_details(&self, evidence: EvidenceId) -> DumpDetails {
        let waiters = self.list_waiting().next().map(|group| MarkedStack {
            caption: format!("{} of {} waiting goroutines", group.goroutines, self.count_waiting()),
            line: group.line,
            frames: list_frames(group),
            marked: group.frames.iter().position(|it| Some(it) == group.find_application_frame()),
        });
        DumpDetails {
            key: String::new(),
            evidence,
            waiters,
            holder: None,
            prediction: None,
            locks: build_table([], empty()),
            pools: group_by_creator(self),
            stacks: self.stacks.iter().take(MAX_ROWS).map(convert_stack).collect(),
            omitted_stacks: self.stacks.len().saturating_sub(MAX_ROWS),
        }
    }

    fn compare(&self, series: &[&dyn dumps::Dump]) -> Changes {
        let (series, unchanged) = (Series(downcast(series)), build_table([], empty()));
        Changes { pools: series.compare(), unchanged, finding: series.describe(), remark: None }
    }

    fn as_any(&self) -> &dyn Any {
        *self
    }
}

/// Go names neither locks nor their holders, so this counts all waiting goroutines.
fn summarize_waits(dump: &Dump) -> LockSummary {
    LockSummary {
        pool: "goroutines".to_owned(),
        pool_size: dump.goroutines,
        pool_waiters: dump.count_waiting(),
        ..LockSummary::default()
    }
}

/// The files of the standard library are in no program's repository.
fn list_frames(group: &StackGroup) -> Vec<String> {
    let format = |frame: &Frame| {
        if frame.is_standard() { frame.shorten().to_owned() } else { frame.to_string() }
    };
    group.frames.iter().map(format).collect()
}

fn convert_stack(group: &StackGroup) -> StackRow {
    let duration = group.describe_duration().map(|duration| format!(", {duration}"));
    StackRow {
        activity: group.activity.into(),
        count: group.goroutines,
        names: group.ids.iter().map(|id| format!("goroutine {id}")).collect(),
        line: group.line,
        title: format!(
            "{} [{}{}]",
            group.name_function(),
            group.state,
            duration.unwrap_or_default()
        ),
        frames: list_frames(group),
    }
}

/// A `debug=1` profile names no creators, so the outermost function stands in.
fn group_by_creator(dump: &Dump) -> Vec<PoolRow> {
    let mut pools = BTreeMap::new();
    for group in &dump.stacks {
        let outermost = group.frames.last().map(|frame| frame.function.as_str());
        let creator = group.created_by.as_deref().or(outermost).unwrap_or("Unknown");
        let name = creator.rsplit('/').next().unwrap_or(creator);
        let pool = pools
            .entry(name)
            .or_insert_with(|| PoolRow { name: name.to_owned(), ..PoolRow::default() });
        pool.threads += group.goroutines;
        match group.activity {
            Activity::Waiting => pool.waiting += group.goroutines,
            Activity::Running => pool.running += group.goroutines,
            Activity::Idle => pool.idle += group.goroutines,
            Activity::Unknown => {}
        }
    }
    let mut pools: Vec<_> = pools.into_values().collect();
    pools.sort_by_key(|pool| Reverse((pool.waiting, pool.threads)));
    pools.truncate(MAX_ROWS);
    pools
}
