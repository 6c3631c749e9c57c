//! Files that git cannot handle within its memory limit.

use super::{Code, commit, run_git};
use evidence::query::code::field;
use evidence::reading::Outcome;
use tempfile::TempDir;

#[tokio::test]
async fn a_file_with_too_many_lines_is_left_out_of_a_diff() {
    let folder = TempDir::new().unwrap();
    // Without a limit, git takes 700 MiB to compare the first, and 70 MiB for the second.
    let (huge, large) = ("a\n".repeat(3_000_000), "b\n".repeat(300_000));
    let wrap = |rows: &str| format!("first\n{rows}last\n");
    commit(folder.path(), "Add", &[("huge *.csv", &huge), ("huge 2.csv", &large)]);
    commit(folder.path(), "Wrap", &[("huge *.csv", &wrap(&huge)), ("huge 2.csv", &wrap(&large))]);
    let code = Code::new(folder.path().to_str().unwrap(), "");
    for text in ["show", "diff HEAD~..HEAD"] {
        let reading = code.read(text).await;
        assert_eq!(reading.headline.text, "1 file changed, 2 added, 0 removed");
        assert_eq!(reading.missing, ["too large to compare: huge *.csv"]);
    }
    let alone = code.read(r"show --stat -- 'huge \*.csv'").await;
    assert!(alone.outcome == Outcome::Value && alone.partial(), "{alone:?}");
    assert_eq!(code.read_failure(r"diff HEAD~..HEAD -- 'huge \*.csv'").await, "memory_limit");
    assert_eq!(code.read_failure("blame -L 1,2 'huge *.csv'").await, "memory_limit");
    assert_eq!(code.read_lines("show 'HEAD:huge *.csv:1-2'").await[0].message, "first");
}

#[tokio::test]
async fn a_file_that_cannot_be_loaded_does_not_stop_other_queries() {
    let folder = TempDir::new().unwrap();
    std::fs::File::create(folder.path().join("image")).unwrap().set_len(161 << 20).unwrap();
    run_git(folder.path(), &["init", "--initial-branch=trunk"]);
    run_git(folder.path(), &["config", "core.compression", "1"]);
    commit(folder.path(), "Add", &[("notes", "needle\n")]);
    let code = Code::new(folder.path().to_str().unwrap(), "");
    let found = code.read("grep needle").await;
    assert_eq!(found.headline.phrase(), "1 matching line");
    assert_eq!(found.missing, ["too large to search: image"]);
    assert_eq!(code.read("show").await.missing, ["too large to compare: image"]);
    assert_eq!(code.read_lines("log HEAD").await[0].find_field(field::FILES), Some("image, notes"));
}

#[tokio::test]
async fn a_match_in_a_very_long_line_is_not_lost() {
    let folder = TempDir::new().unwrap();
    let line = format!("start{}end\n", "é b".repeat(800_000));
    commit(folder.path(), "Add", &[("bundle.js", &line)]);
    let code = Code::new(folder.path().to_str().unwrap(), "");
    assert_eq!(code.read("grep 'start.*end'").await.headline.phrase(), "1 matching line");
    assert_eq!(code.read_failure("grep -E 'fatal: out of memory('").await, "source_error");
}
