//! The summary, the explorer and SQL read every log among the samples alike.

use super::{explore, options};
use evidence::reading::{Cell, Data, Total};
use evidence::time::Micros;
use file_readers::files::readers::log::{Level, Log};
use file_readers::input::Decoder;
use file_readers::{FileAnalysis, Report, analyze};
use ledger::id::EvidenceId;
use numbers::calculation::{Database, TIME_LIMIT, read_file};
use proptest::prelude::*;
use proptest::test_runner::{RngAlgorithm, TestRng};
use service_types::explore::{Content, LinesView, Severity, Task};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

const SEED: [u8; 32] = [61; 32];
/// The explorer lists 100 entries on a page.
const EXCERPT_LINES: usize = 90;
/// The summary and the explorer shorten longer messages.
const COMPARED_CHARS: usize = 500;

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Row {
    line: u32,
    at: Option<Micros>,
    level: Option<Level>,
    message: String,
}

impl Row {
    fn new(line: u32, at: Option<Micros>, level: &str, message: &str) -> Self {
        let message = message.chars().take(COMPARED_CHARS).collect();
        Self { line, at, level: Level::parse_value(level), message }
    }
}

fn list_files(folder: &Path) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).expect("a folder");
    let mut paths: Vec<_> = entries.map(|entry| entry.expect("an entry").path()).collect();
    paths.sort();
    paths
        .into_iter()
        .flat_map(|path| if path.is_dir() { list_files(&path) } else { vec![path] })
        .collect()
}

/// The first 256 KiB of each sample that is read as a log.
fn list_logs() -> Vec<(PathBuf, String)> {
    let samples = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/samples");
    let read_start = |path: PathBuf| {
        let mut file = std::fs::File::open(&path).expect("a file");
        let text = Decoder::open(&mut file).expect("no I/O").read_chunk().expect("no I/O")?;
        matches!(summarize(&text).report, Report::Log(_)).then_some((path, text))
    };
    list_files(&samples).into_iter().filter_map(read_start).collect()
}

fn summarize(text: &str) -> FileAnalysis {
    analyze(text.as_bytes(), &options()).expect("no I/O")
}

fn list_in_explorer(text: &str) -> Option<LinesView> {
    match explore(text, Task::Lines) {
        Content::Lines(view) => Some(view),
        _ => None,
    }
}

/// `None` if the file is a table with columns of its own.
fn list_in_sql(text: &str, analysis: &FileAnalysis) -> Option<Vec<Row>> {
    let table = read_file(EvidenceId(1), analysis, &mut text.as_bytes(), &options());
    let mut database = Database::open().expect("a database");
    database.load(table.expect("no I/O").expect("a table")).expect("a small table");
    database.run("SELECT line, message FROM E_1 LIMIT 0", TIME_LIMIT).ok()?;
    let sql = format!("SELECT line, time, level, substr(message, 1, {COMPARED_CHARS}) FROM E_1");
    let Data::Table(table) = database.run(&sql, TIME_LIMIT).expect("a result").data else {
        return Some(Vec::new());
    };
    let to_text = |cell: &Cell| match cell {
        Cell::Number(number) => number.text().to_owned(),
        Cell::Text(text) => text.clone(),
        Cell::Time(_) | Cell::None => String::new(),
    };
    let to_row = |cells: &Vec<Cell>| {
        let at = if let Cell::Time(at) = cells[1] { Some(at) } else { None };
        let line = to_text(&cells[0]).parse().expect("a line number");
        Row::new(line, at, &to_text(&cells[2]), &to_text(&cells[3]))
    };
    Some(table.rows.iter().map(to_row).collect())
}

fn list_in_summary(log: &Log) -> Vec<Row> {
    let to_row = |line: &evidence::reading::Line| {
        let level = line.fields.iter().find(|(name, _)| name == "level");
        Row::new(line.index, line.at, level.map_or("", |(_, level)| level), &line.message)
    };
    log.preview.iter().map(to_row).collect()
}

#[track_caller]
fn assert_same_rows(mut left: Vec<Row>, mut right: Vec<Row>, place: &str) {
    left.sort();
    right.sort();
    left.iter().zip(&right).for_each(|(left, right)| assert_eq!(left, right, "{place}"));
    assert_eq!(left.len(), right.len(), "{place}");
}

/// Returns whether the text is a log whose entries SQL lists.
fn check_agreement(text: &str, place: &str) -> bool {
    let analysis = summarize(text);
    let Report::Log(log) = &analysis.report else { return false };
    let view = list_in_explorer(text).expect(place);
    assert_eq!(view.total, Total::Exact(log.entries), "{place}");
    if view.lines.len() as u64 == log.entries {
        let listed = view.lines.iter().map(|line| {
            assert_eq!(
                line.severity == Severity::Error,
                Level::parse_value(&line.level) == Some(Level::Error)
            );
            Row::new(line.id.index, line.at, &line.level, &line.message)
        });
        assert_same_rows(list_in_summary(log), listed.collect(), place);
    }
    let Some(mut rows) = list_in_sql(text, &analysis) else { return false };
    let mut levels = BTreeMap::new();
    for level in rows.iter().filter_map(|row| row.level) {
        *levels.entry(level).or_insert(0) += 1;
    }
    let times = || rows.iter().filter_map(|row| row.at);
    assert_eq!(
        (rows.len() as u64, &levels, times().min(), times().max()),
        (log.entries, &log.levels, log.first, log.last),
        "{place}"
    );
    rows.truncate(log.preview.len());
    assert_same_rows(list_in_summary(log), rows, place);
    true
}

#[test]
fn the_summary_the_explorer_and_sql_agree_on_every_log() {
    let mut random = TestRng::from_seed(RngAlgorithm::ChaCha, &SEED);
    let mut compared = 0;
    for (path, text) in list_logs() {
        compared += usize::from(check_agreement(&text, &path.display().to_string()));
        // An excerpt may start and end inside an entry, as one that `tail` has cut does.
        let lines: Vec<&str> = text.split_inclusive('\n').collect();
        let start = random.next_u32() as usize % lines.len();
        let excerpt: String = lines.iter().skip(start).take(EXCERPT_LINES).copied().collect();
        check_agreement(&excerpt, &format!("{} from line {}", path.display(), start + 1));
    }
    assert!(compared >= 50, "only {compared} logs were found");
}
