//! Merges in a time range, and shallow repositories.

use super::{Code, commit, parse, query, run_git, run_git_at};
use crate::fixture::START;
use evidence::query::Query;
use evidence::query::code::field;
use evidence::reading::Data;
use evidence::time::Window;
use tempfile::TempDir;

const DAY_SECS: i64 = 86_400;

#[tokio::test]
async fn a_time_range_has_the_changes_that_were_merged_in_it() {
    let folder = TempDir::new().unwrap();
    let origin = folder.path();
    let change = |secs_ago: i64, message: &str, name: &str, content: &str| {
        std::fs::write(origin.join(name), content).unwrap();
        run_git(origin, &["add", "--all"]);
        let arguments = ["commit", "--author=Author <author@example.org>", "--message", message];
        run_git_at(origin, Some(START.plus_secs(-secs_ago)), &arguments);
    };
    run_git(origin, &["init", "--initial-branch=trunk"]);
    change(9 * DAY_SECS, "Start", "db.yaml", "pool: 50\n");
    run_git(origin, &["switch", "--create", "pool"]);
    change(6 * DAY_SECS, "Shrink the pool", "db.yaml", "pool: 5\nlazy: true\n");
    run_git(origin, &["switch", "trunk"]);
    change(2 * DAY_SECS, "Earlier", "README", "a\n");
    run_git_at(origin, Some(START.plus_secs(-600)), &["merge", "--message", "Merge", "pool"]);
    change(-DAY_SECS, "Later", "db.yaml", "pool: 50\n");

    let code = Code::new(origin.to_str().unwrap(), "");
    let window = Window { start: START.plus_secs(-3_600), end: START };
    for (text, subject) in [
        ("log", "Merge"),
        ("log -- db.yaml", "Merge"),
        ("log -S lazy", "Merge"),
        ("log --all -- db.yaml", "Merge"),
        ("log --no-merges", "Shrink the pool"),
        ("log --grep Shrink", "Shrink the pool"),
        ("log --author author@ -- db.yaml", "Shrink the pool"),
    ] {
        let reading = parse(&code.store(Query { window, ..query(text) }).await);
        let Data::Lines { lines, .. } = &reading.data else { panic!("{text}: {reading:?}") };
        let found: Vec<_> =
            lines.iter().map(|line| (&*line.message, line.find_field(field::FILES))).collect();
        assert_eq!(found, [(subject, Some("db.yaml"))], "{text}");
    }
    for secs_ago in [DAY_SECS, 20 * DAY_SECS] {
        let end = START.plus_secs(-secs_ago);
        let window = Window { start: end.plus_secs(-60), end };
        let reading = parse(&code.store(Query { window, ..query("log --no-merges") }).await);
        assert_eq!(reading.headline.text, "no commits in the time range");
    }
}

#[tokio::test]
async fn the_history_of_a_shallow_repository_is_partial_until_it_is_deepened() {
    let (full, clone) = (TempDir::new().unwrap(), TempDir::new().unwrap());
    commit(full.path(), "Guilty", &[("a", "bug\n")]);
    commit(full.path(), "Unrelated", &[("b", "b\n")]);
    let url = format!("file://{}", full.path().display());
    run_git(clone.path(), &["clone", "--depth=1", &url, "."]);
    let code = Code::new(clone.path().to_str().unwrap(), "");
    for text in ["blame a", "log HEAD", "show"] {
        assert!(code.read(text).await.missing.concat().contains("shallow"), "{text}");
    }
    for text in ["show HEAD:a", "grep bug"] {
        assert_eq!(code.read(text).await.missing, [""; 0], "{text}");
    }

    run_git(clone.path(), &["fetch", "--unshallow"]);
    run_git(clone.path(), &["tag", "v2"]);
    assert_eq!(code.read("blame v2 a").await.missing, [""; 0]);
    assert_eq!(code.read_lines("blame v2 a").await[0].find_field(field::SUBJECT), Some("Guilty"));
}

#[tokio::test]
async fn a_range_with_three_dots_says_which_end_has_each_commit() {
    let origin = TempDir::new().unwrap();
    commit(origin.path(), "Start", &[("a", "1\n")]);
    commit(origin.path(), "Guilty", &[("a", "2\n")]);
    let code = Code::new(origin.path().to_str().unwrap(), "");
    for (text, side) in [
        ("log HEAD...HEAD~1", Some("left")),
        ("log HEAD~1...HEAD", Some("right")),
        ("log HEAD~1..HEAD", None),
    ] {
        let lines = code.read_lines(text).await;
        assert_eq!((lines.len(), lines[0].find_field(field::SIDE)), (1, side), "{text}");
        assert!(
            evidence::query::code::is_hash(lines[0].find_field(field::COMMIT).unwrap()),
            "{text}"
        );
    }
}
