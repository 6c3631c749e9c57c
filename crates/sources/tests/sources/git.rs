//! The git source, on real repositories. Expected values are from samples/shop/TRUTH.md or from
//! the files that a test commits.

mod history;
mod isolation;
mod memory;
mod mirror;
mod remote;

use crate::fixture::{Fixture, START};
use evidence::query::code::{LineKind, field};
use evidence::query::{Query, Statement};
use evidence::reading::{Data, Line, Outcome, Reading};
use evidence::time::{Micros, Window};
use sources::connectors::QueryForm;
use std::path::{Path, PathBuf};
use std::process::Command;
use tempfile::TempDir;

const SHOP: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/samples/shop/repo.bundle");
const CULPRIT: &str = "b70c8706710265803a847c1bdd27c770f0b9e4fd";
const CHECKOUT: &str = "services/checkout/index.js";

struct Code {
    fixture: Fixture,
    mirrors: TempDir,
}

impl Code {
    fn new(url: &str, keys: &str) -> Self {
        Self::in_folder(url, keys, TempDir::new().unwrap())
    }

    fn in_folder(url: &str, keys: &str, mirrors: TempDir) -> Self {
        let fixture = Fixture::with_options("git", url, keys).unwrap();
        fixture.sources.use_folder(mirrors.path());
        Self { fixture, mirrors }
    }

    fn find_mirror(&self) -> PathBuf {
        std::fs::read_dir(self.mirrors.path()).unwrap().next().unwrap().unwrap().path()
    }

    async fn store(&self, query: Query) -> Vec<u8> {
        self.fixture.read_blob(&self.fixture.answer_to("git", query).await.raw.unwrap()).await
    }

    async fn read(&self, text: &str) -> Reading {
        parse(&self.store(query(text)).await)
    }

    async fn read_lines(&self, text: &str) -> Vec<Line> {
        match self.read(text).await {
            Reading { data: Data::Lines { lines, .. }, .. } => lines,
            other => panic!("{text}: {other:?}"),
        }
    }

    async fn read_failure(&self, text: &str) -> String {
        self.read(text).await.reason.unwrap().code
    }
}

fn query(text: &str) -> Query {
    let spec = Statement::new("git", text).into();
    Query { ask: spec, window: Window { start: START, end: START } }
}

fn parse(body: &[u8]) -> Reading {
    sources::parse_response(&query("log"), 200, "text/plain", body, 1)
}

fn run_git(folder: &Path, arguments: &[&str]) {
    run_git_at(folder, None, arguments);
}

fn run_git_at(folder: &Path, at: Option<Micros>, arguments: &[&str]) {
    let mut git = Command::new("git");
    git.envs(at.map(|at| ("GIT_COMMITTER_DATE", at.rfc3339())));
    git.env("GIT_CONFIG_GLOBAL", "/dev/null").env_remove("GIT_DIR").current_dir(folder);
    git.args(["-c", "user.name=Test", "-c", "user.email=test@example.org"]).args(arguments);
    let output = git.output().unwrap();
    assert!(output.status.success(), "{output:?}");
}

fn commit(folder: &Path, message: &str, files: &[(&str, &str)]) {
    run_git(folder, &["init", "--initial-branch=trunk"]);
    for (name, content) in files {
        let path = folder.join(name);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(path, content).unwrap();
    }
    run_git(folder, &["add", "--all"]);
    run_git(folder, &["commit", "--message", message]);
}

#[tokio::test]
async fn a_release_leads_to_its_commits_and_their_lines() {
    let code = Code::new(SHOP, "ui_url = 'https://gitlab.example/shop'");
    let log = code.read_lines("git log checkout@1.2.0..checkout@1.3.0 -- services/checkout").await;
    let hashes: Vec<_> = log.iter().map(|line| line.find_field(field::COMMIT).unwrap()).collect();
    assert_eq!((hashes.len(), hashes[1]), (3, CULPRIT));

    let diff = code.read_lines("show b70c870").await;
    let moved = diff.iter().find(|line| line.message.contains("discountFor(conn, ctx))")).unwrap();
    assert_eq!((LineKind::of(moved), moved.find_field(field::NEW)), (LineKind::Added, Some("47")));
    assert_eq!(moved.origin, (CULPRIT.to_owned(), CHECKOUT.to_owned()));

    let file = code.read_lines(&format!("show {CULPRIT}:{CHECKOUT}:47-48")).await;
    assert_eq!((file.len(), file[0].index, file[0].message.as_str()), (2, 47, &moved.message[1..]));
    let url = format!("https://gitlab.example/shop/-/blob/{CULPRIT}/{CHECKOUT}");
    assert_eq!(file[0].find_field(field::URL), Some(url.as_str()));

    let blame = code.read_lines(&format!("blame -L 47,+2 checkout-v1.3.0 {CHECKOUT}")).await;
    assert_eq!((blame[0].index, blame[0].find_field(field::COMMIT)), (47, Some(CULPRIT)));

    let found = code.read_lines("grep -F 'discountFor(conn, ctx))' checkout-v1.3.0").await;
    assert_eq!(
        (found[0].origin.1.as_str(), found[0].find_field(field::LINE)),
        (CHECKOUT, Some("47"))
    );
    assert_eq!(code.read("grep redemptions checkout-v1.2.0").await.outcome, Outcome::NoData);
    assert_eq!(code.read_failure("grep redemptions -- servises").await, "unknown_path");
    assert_eq!(code.read("grep unheard-of -- *.js *.cobol").await.outcome, Outcome::NoData);
    assert_eq!(code.read_failure("grep unheard-of -- *.ada *.cobol").await, "unknown_path");
}

#[tokio::test]
async fn a_log_without_revisions_covers_the_time_range() {
    let code = Code::new(SHOP, "");
    // The culprit was committed at 16:48:40 on 25 December 2026, an hour from any other commit.
    let at = Micros::from_secs(1_798_217_320);
    let window = Window { start: at.plus_secs(-600), end: at.plus_secs(600) };
    let reading = parse(&code.store(Query { window, ..query("log") }).await);
    assert_eq!(reading.headline.phrase(), "1 commit");
    assert_eq!(code.read("log main").await.headline.phrase(), "33 commits");
}

#[tokio::test]
async fn the_path_of_a_stack_frame_is_matched_to_the_repository() {
    let code = Code::new(SHOP, "");
    for path in ["/srv/releases/v1/services/checkout/index.js", "checkout/index.js"] {
        let lines = code.read_lines(&format!("show checkout@1.3.0:{path}:45")).await;
        let line = lines.iter().find(|line| line.index == 45).unwrap();
        assert!(line.message.contains("db.connect()") && line.origin.1 == CHECKOUT, "{line:?}");
    }
    assert_eq!(code.read_failure("show HEAD:index.js").await, "unknown_path");
    assert_eq!(code.read_failure(&format!("show HEAD:{CHECKOUT}:999")).await, "unknown_line");
}

#[tokio::test]
async fn a_frame_is_found_in_the_folder_of_its_service() {
    let folder = TempDir::new().unwrap();
    let paths = [
        "index.js",
        "services/cart/index.js",
        "services/cart/src/cart.js",
        "services/cart-admin/index.js",
        "services/mail/package.json",
        "services/mail/main.js",
        "services/mail/routes/main.js",
    ];
    commit(folder.path(), "Add", &paths.map(|path| (path, "line\n")));
    run_git(folder.path(), &["tag", "v1"]);
    let code = Code::new(folder.path().to_str().unwrap(), "");
    for (frame, path) in [
        ("HEAD:/app/src/cart.js", "services/cart/src/cart.js"),
        ("cart@1:/app/index.js", "services/cart/index.js"),
        ("admin@1:/usr/src/app/index.js", "services/cart-admin/index.js"),
        ("HEAD:/app/main.js", "services/mail/main.js"),
        ("cart@1:index.js", "index.js"),
    ] {
        assert_eq!(code.read_lines(&format!("show {frame}:1")).await[0].origin.1, path);
    }
    let chosen = code.read("show HEAD:/app/main.js").await;
    assert!(chosen.remarks[0].text.contains("routes/main.js has the same ending"), "{chosen:?}");
    let ambiguous = code.read("show HEAD:/app/index.js").await.reason.unwrap();
    assert!(ambiguous.detail.contains("Several end in index.js"), "{ambiguous:?}");
}

#[tokio::test]
async fn an_image_tag_with_a_hash_names_that_commit() {
    let code = Code::new(SHOP, "");
    for name in [
        "checkout@sha-b70c870",
        "checkout@main-b70c8706-1798217320",
        "checkout@1.2.0-2-gb70c870",
        "checkout@1.3.0+b70c870",
        "sha-b70c870",
    ] {
        assert_eq!(code.read_lines(&format!("log -1 {name}")).await[0].origin.0, CULPRIT, "{name}");
    }
    assert_eq!(code.read_failure("log revert-b70c870").await, "unknown_revision");
}

#[tokio::test]
async fn a_search_ignores_the_case_of_every_letter() {
    let folder = TempDir::new().unwrap();
    std::fs::write(folder.path().join("latin-1"), b"K\xd6LN office\n").unwrap();
    commit(folder.path(), "ÄNDERUNG", &[("names", "MÜLLER\n")]);
    let code = Code::new(folder.path().to_str().unwrap(), "");
    for text in [
        "grep -i müller",
        "grep -i -F müller",
        "grep M.LLER",
        "grep -i OFFICE",
        "log HEAD -i --grep änderung",
        "log HEAD -i -S müller",
    ] {
        assert_eq!(code.read_lines(text).await.len(), 1, "{text}");
    }
}

#[tokio::test]
async fn content_cannot_pass_for_the_structure_of_a_diff() {
    let folder = TempDir::new().unwrap();
    let forged = "diff --git a/x b/x\n@@ -1 +1 @@\n++ b/y\n";
    commit(folder.path(), &format!("Add\n\n{forged}"), &[("a b_\u{e9}\".txt", forged)]);
    let code = Code::new(folder.path().to_str().unwrap(), "");
    assert_eq!(code.read("show").await.headline.text, "1 file changed, 3 added, 0 removed");
    assert_eq!(code.read_lines("show").await.last().unwrap().origin.1, "a b_\u{e9}\".txt");
}

#[tokio::test]
async fn large_results_are_marked() {
    let folder = TempDir::new().unwrap();
    let (long, large) = ("x\n".repeat(5_001), "0123456789\n".repeat(100_000));
    commit(folder.path(), "Add", &[("long", &long), ("large", &large)]);
    let code = Code::new(folder.path().to_str().unwrap(), "policy.max_body_mib = 1");
    assert!(code.read("show HEAD:long").await.truncated.unwrap().contains("5,000 of 5,001"));
    let answer = code.fixture.answer_to("git", query("show")).await;
    let reason = answer.summary.reason.unwrap();
    assert!(
        reason.code == "too_large" && reason.todo.contains("--stat") && answer.raw.unwrap().cut
    );
}

#[tokio::test]
async fn a_fetch_waits_for_that_of_another_server() {
    let folder = TempDir::new().unwrap();
    commit(folder.path(), "Add", &[("a", "a")]);
    let code = Code::new(folder.path().to_str().unwrap(), "");
    code.read_lines("log HEAD").await;
    let mirror = code.find_mirror();
    let lock = std::fs::File::open(mirror.join("inquest-lock")).unwrap();
    lock.lock().unwrap();
    let progress = code.fixture.sources.find("git").unwrap().progress();
    let other_server = async {
        while progress.read().is_none() {
            tokio::task::yield_now().await;
        }
        // A fetch that had not waited would miss this tag.
        run_git(folder.path(), &["tag", "v2"]);
        drop(lock);
    };
    assert_eq!(tokio::join!(code.read_lines("log v2"), other_server).0.len(), 1);
}

#[test]
fn only_a_log_without_revisions_has_a_time_range_to_limit() {
    let code = Code::new(SHOP, "policy.max_window_hours = 1");
    let source = code.fixture.sources.find("git").unwrap();
    let (descriptor, connector) = (source.connector().descriptor(), source.connector());
    let window = Window { start: START, end: START.plus_secs(7_200) };
    for (text, is_timeless) in [("log -- src", false), ("log HEAD", true), ("show", true)] {
        let language = &descriptor.languages[0];
        let form = QueryForm { language, text, fields: [""; 3], step_secs: None, piece_secs: None };
        let spec = connector.build_query(source.config(), &form).unwrap();
        assert_eq!((spec.view_name(), spec.is_timeless()), ("code", is_timeless), "{text}");
        assert_eq!(
            code.fixture.sources.check("git", &Query { ask: spec, window }).is_ok(),
            is_timeless
        );
    }
}

#[test]
fn other_queries_are_refused_with_the_forms_that_work() {
    let code = Code::new(SHOP, "");
    for (text, cause) in [
        ("push origin main", "\"push\" is not a supported command"),
        ("log --output=file", "--output=file is not supported"),
        ("log -n 0", "must be 1 to 2000"),
        ("log main src", "put paths after --"),
        ("diff main", "two revisions"),
        ("show HEAD:../secret", "must not contain .."),
        ("show HEAD:a:9-1", "not a range of lines"),
        ("grep 'open", "unclosed quote"),
    ] {
        let reason = code.fixture.sources.check("git", &query(text)).unwrap_err().reason;
        assert!(reason.what.contains(cause) && reason.todo.contains("blame"), "{reason:?}");
    }
}

#[test]
fn the_configuration_is_checked() {
    for (url, keys, cause) in [
        ("https://ada:hunter2@git.example/a", "", "use the auth key"),
        ("https://hunter2@git.example/a", "", "use the auth key"),
        ("ext::hunter2", "", "must be an https"),
        ("git://git.example/a", "", "must be an https"),
        ("git@git.example:a", "auth.bearer_env = \"TOKEN\"", "auth does not apply"),
        ("git@git.example:a", "proxy.url = 'http://proxy.example'", "proxy does not apply"),
        ("ssh://git@git.example/a", "ssh_key_file = 'absent'", "could not read absent"),
        ("a", "ui_url = 'https://git.example'\nui_style = 'cgit'", "github, gitlab or gitea"),
    ] {
        let error = Fixture::with_options("git", url, keys).err().unwrap().to_string();
        assert!(error.contains(cause) && !error.contains("hunter2"), "{url}: {error}");
    }
}
