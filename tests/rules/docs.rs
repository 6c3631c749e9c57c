//! Every file and heading that the documentation or the code refers to must exist.

use crate::{assert_no_violations, read_text, root, tracked_files};
use std::path::{Path, PathBuf};

const INDEX: &str = "docs/README.md";

/// The documents outside `docs` that code may name without a folder.
const TOP_LEVEL_DOCUMENTS: [&str; 6] = [
    "ARCHITECTURE.md",
    "CHANGELOG.md",
    "CONTRIBUTING.md",
    "GUARANTEES.md",
    "SECURITY.md",
    "STORAGE.md",
];

/// Recorded data, frozen fixtures, and catalogs that cite the documentation of other projects.
const FOREIGN_FOLDERS: [&str; 3] = ["tests/samples", "tests/released", "crates/scan/catalog"];

#[test]
fn links_lead_to_files_and_headings() {
    let mut violations = Vec::new();
    // These inputs imitate what people paste.
    for path in list_documents().filter(|path| !path.starts_with("tests/samples/inputs")) {
        for (number, line) in list_prose_lines(&read_text(&path)) {
            for link in list_links(line) {
                let (file, anchor) = split_anchor(link);
                let target = if file.is_empty() { path.clone() } else { path.with_file_name(file) };
                if !exists(&target, anchor) {
                    violations.push(format!("{}:{number}: {link}", path.display()));
                }
            }
        }
    }
    assert_no_violations("broken links", violations);
}

#[test]
fn files_mentioned_in_documentation_exist() {
    let mut violations = Vec::new();
    // The notes on sample responses contain request paths and placeholders.
    for path in list_documents().filter(|path| !path.starts_with("tests/samples")) {
        for (number, line) in (1..).zip(read_text(&path).lines()) {
            for file in line.split('`').skip(1).step_by(2).filter(|text| looks_like_a_file(text)) {
                if !exists(Path::new(file), None) && !exists(&path.with_file_name(file), None) {
                    violations.push(format!("{}:{number}: {file}", path.display()));
                }
            }
        }
    }
    assert_no_violations("references to missing files", violations);
}

#[test]
fn pages_mentioned_in_code_exist() {
    let mut violations = Vec::new();
    let is_foreign = |path: &Path| FOREIGN_FOLDERS.iter().any(|folder| path.starts_with(folder));
    for path in tracked_files().iter().filter(|path| !is_markdown(path) && !is_foreign(path)) {
        for (number, line) in (1..).zip(read_text(path).lines()) {
            for page in list_mentioned_pages(line) {
                let (file, anchor) = split_anchor(page);
                if !exists(Path::new(file), anchor) {
                    violations.push(format!("{}:{number}: {page}", path.display()));
                }
            }
        }
    }
    assert_no_violations("references to missing pages or headings", violations);
}

#[test]
fn index_links_every_page() {
    let index = Path::new(INDEX);
    let linked: Vec<PathBuf> = list_prose_lines(&read_text(index))
        .flat_map(|(_, line)| list_links(line))
        .map(|link| index.with_file_name(split_anchor(link).0))
        .collect();
    let violations = list_documents()
        .filter(|path| path.starts_with("docs") && !path.starts_with("docs/example"))
        .filter(|path| path != index && !linked.contains(path))
        .map(|path| path.display().to_string())
        .collect();
    assert_no_violations("pages that the index does not link", violations);
}

#[test]
fn anchors_follow_the_rules_of_github() {
    let cases: [(&str, &[&str]); 7] = [
        ("# Is it fixed?", &["is-it-fixed"]),
        ("## Limits, load and follow-ups", &["limits-load-and-follow-ups"]),
        ("### `[post_mortem]`", &["post_mortem"]),
        ("## 1. Größe & time", &["1-größe--time"]),
        ("## Load\n### Load\n## Load", &["load", "load-1", "load-2"]),
        ("```sh\n# A comment\n```\n## After", &["after"]),
        ("#hash\nText with # in it", &[]),
    ];
    for (markdown, anchors) in cases {
        assert_eq!(list_anchors(markdown), anchors, "{markdown}");
    }
}

fn list_documents() -> impl Iterator<Item = PathBuf> {
    tracked_files().into_iter().filter(|path| is_markdown(path))
}

fn is_markdown(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == "md")
}

/// Checks the anchor only in Markdown, because an anchor in another file names a line.
fn exists(path: &Path, anchor: Option<&str>) -> bool {
    match anchor.filter(|_| is_markdown(path)) {
        Some(anchor) => list_anchors(&read_text(path)).iter().any(|known| known == anchor),
        None => root().join(path).exists(),
    }
}

fn split_anchor(link: &str) -> (&str, Option<&str>) {
    link.split_once('#').map_or((link, None), |(file, anchor)| (file, Some(anchor)))
}

/// The lines outside fenced code, with their numbers.
fn list_prose_lines(markdown: &str) -> impl Iterator<Item = (usize, &str)> {
    let mut is_in_code = false;
    (1..).zip(markdown.lines()).filter(move |(_, line)| {
        let is_fence = line.trim_start().starts_with("```");
        is_in_code ^= is_fence;
        !is_fence && !is_in_code
    })
}

/// The anchors that GitHub gives the headings. It numbers a repeated heading from 1.
fn list_anchors(markdown: &str) -> Vec<String> {
    let mut anchors = Vec::new();
    for (_, line) in list_prose_lines(markdown).filter(|(_, line)| line.starts_with('#')) {
        let Some(heading) = line.trim_start_matches('#').strip_prefix(' ') else { continue };
        let mut base = heading.trim().to_lowercase().replace(' ', "-");
        base.retain(|letter| letter.is_alphanumeric() || "-_".contains(letter));
        let numbered = (1..).map(|number| format!("{base}-{number}"));
        let mut candidates = std::iter::once(base.clone()).chain(numbered);
        let unused = candidates.find(|candidate| !anchors.contains(candidate));
        anchors.extend(unused);
    }
    anchors
}

/// The targets of a line's relative links and pictures.
fn list_links(line: &str) -> impl Iterator<Item = &str> {
    let prose = line.split('`').step_by(2);
    let targets = prose.flat_map(|text| text.split("](").skip(1));
    targets.filter_map(|rest| rest.split(')').next()).filter(|target| !target.contains(':'))
}

/// The pages that a line of code names outside URLs, as paths from the root with their anchors.
fn list_mentioned_pages(line: &str) -> impl Iterator<Item = &str> {
    line.split(|letter: char| !letter.is_alphanumeric() && !"/.:#_-".contains(letter))
        .filter(|word| word.contains(".md") && !word.contains("://"))
        .filter_map(|word| {
            let mut names = std::iter::once("docs/").chain(TOP_LEVEL_DOCUMENTS);
            word.get(names.find_map(|name| word.find(name))?..)
        })
        .map(|page| page.trim_end_matches(['.', ':']))
}

/// Accepts relative paths with a folder, but not placeholders, URLs or commands.
fn looks_like_a_file(named: &str) -> bool {
    let plain = !named.is_empty()
        && named.chars().all(|letter| letter.is_ascii_alphanumeric() || "/._-".contains(letter));
    let known = [".rs", ".md", ".toml", ".css", ".js", ".mjs", ".sql", ".json"]
        .iter()
        .any(|ending| named.ends_with(ending));
    let folder = named.ends_with('/');
    plain
        && named.contains('/')
        && !named.starts_with('/')
        && !named.starts_with("target/")
        && !named.starts_with("inquest-data")
        && (known || folder)
}
