//! Finds the file and line in a stack frame.

use std::ops::Range;

/// Without this list, `db.internal:5432` would be a frame.
const EXTENSIONS: [&str; 36] = [
    "c", "cc", "cjs", "clj", "cpp", "cs", "cxx", "dart", "erl", "ex", "exs", "fs", "go", "groovy",
    "h", "hpp", "hs", "java", "js", "jsx", "kt", "lua", "m", "mjs", "ml", "php", "pl", "py", "rb",
    "rs", "scala", "sh", "swift", "ts", "tsx", "zig",
];

/// Folders of dependencies and runtimes, which an application's repository lacks.
const FOREIGN_FOLDERS: [&str; 10] = [
    "node_modules/",
    "node:",
    "site-packages/",
    "dist-packages/",
    "/lib/python",
    "/pkg/mod/",
    "/usr/local/go/",
    "/.cargo/",
    "/rustc/",
    "/gems/",
];
const JVM_PACKAGES: [&str; 7] =
    ["java/", "javax/", "jakarta/", "jdk/", "sun/", "scala/", "kotlin/"];

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Frame {
    /// As the program knew it, so it may have more or fewer folders than in the repository.
    pub path: String,
    pub line: u32,
    /// The bytes of the text that name the file and line.
    pub span: Range<usize>,
}

/// Reads one line of a stack trace. Frames of dependencies are left out.
pub fn find_frame(text: &str) -> Option<Frame> {
    let is_delimiter = |letter: char| letter.is_whitespace() || "()[]\"'`=,".contains(letter);
    let mut start = 0;
    for word in text.split_inclusive(is_delimiter) {
        if let Some(frame) = read_location(text, start, word.trim_end_matches(is_delimiter)) {
            return Some(frame);
        }
        start += word.len();
    }
    None
}

/// `word` is at byte `start` of `text`.
fn read_location(text: &str, start: usize, word: &str) -> Option<Frame> {
    let (stem, suffix) = word.rsplit_once('.')?;
    let extension = suffix.split(':').next().filter(|found| EXTENSIONS.contains(found))?;
    let (before, rest) = text.split_at_checked(start)?;
    let (file, after) = rest.split_at_checked(stem.len() + 1 + extension.len())?;
    // Python, .NET, PHP, and all others.
    let separators = ["\", line ", ":line ", "(", ":"];
    let number = separators.iter().find_map(|separator| after.strip_prefix(separator))?;
    let rest = number.trim_start_matches(|letter: char| letter.is_ascii_digit());
    let line = number.strip_suffix(rest)?.parse().ok().filter(|line| *line > 0)?;
    let path = match find_jvm_package(before).filter(|_| !file.contains(['/', '\\'])) {
        Some(package) => format!("{package}/{file}"),
        None => file.trim_start_matches("file://").replace('\\', "/"),
    };
    let is_foreign = path.contains("://")
        || FOREIGN_FOLDERS.iter().any(|folder| path.contains(folder))
        || JVM_PACKAGES.iter().any(|package| path.starts_with(package));
    // A colon would end the path in a query, so a drive letter is dropped.
    let path = path.rsplit(':').next()?.trim_start_matches("./").to_owned();
    (!is_foreign).then_some(Frame { path, line, span: start..text.len() - rest.len() })
}

/// Turns `at app//com.shop.Cart.add(` into `com/shop`.
fn find_jvm_package(before: &str) -> Option<String> {
    let method = before.strip_suffix('(')?.rsplit([' ', '\t', '/']).next()?;
    let (class, _) = method.rsplit_once('.')?;
    Some(class.rsplit_once('.')?.0.replace('.', "/"))
}
