//! Builds the Rust test binaries, so that each can run as a job of its own.

use std::path::PathBuf;
use std::process::Command;

use crate::step::{self, FIX_BUILD, Failure};
use crate::workspace::Workspace;
use crate::{toolchain, wasm};

/// Selects the tests marked `#[ignore]` because they start a server. The two others are run by
/// `cargo xtask s3` and by the store's crash test.
pub const WITH_SERVERS: [&str; 3] =
    ["--ignored", "--skip=blobs_work_in_s3", "--skip=write_until_killed"];

#[derive(Debug, PartialEq)]
pub struct TestBinary {
    /// The root of its source, such as `crates/store/tests/store/main.rs`.
    pub source: PathBuf,
    executable: PathBuf,
    package_folder: PathBuf,
}

impl TestBinary {
    /// The command that runs it as `cargo test` would.
    pub fn command(&self, workspace: &Workspace) -> Result<Command, Failure> {
        let mut command = workspace.test_command(&self.executable)?;
        command.current_dir(&self.package_folder).env("CARGO_MANIFEST_DIR", &self.package_folder);
        Ok(command)
    }

    /// Whether any of its tests starts a server.
    pub fn has_server_tests(&self, workspace: &Workspace) -> Result<bool, Failure> {
        let mut list = self.command(workspace)?;
        let names = step::read(list.arg("--list").args(WITH_SERVERS), "build the tests again")?;
        Ok(names.lines().any(|line| line.ends_with(": test")))
    }
}

/// Compiles every test that plain `cargo test` runs, except doctests.
pub fn build_tests(workspace: &Workspace) -> Result<Vec<TestBinary>, Failure> {
    let build = ["--no-run", "--tests"];
    step::run(workspace.cargo_test().args(build), FIX_BUILD)?;
    // Nothing is left to compile, so this only lists the binaries.
    let messages =
        step::read(workspace.cargo_test().args(build).arg("--message-format=json"), FIX_BUILD)?;
    let binaries: Vec<TestBinary> = messages.lines().filter_map(parse_message).collect();
    if binaries.is_empty() {
        let next = "adapt tools/xtask/src/test/rust.rs to this version of Cargo";
        return Err(Failure::new("find the test binaries", "Cargo listed none", next));
    }
    Ok(binaries)
}

/// Compiles the program whose instructions are counted. Another release of Rust, personal flags and
/// incremental compilation, which inlines less, would each change its code.
pub fn build_hot_paths(workspace: &Workspace) -> Result<(), Failure> {
    let mut cargo = toolchain::lint_cargo(workspace);
    wasm::drop_personal_flags(&mut cargo);
    cargo.env("CARGO_INCREMENTAL", "0");
    step::run(cargo.args(["build", "--example=hot_paths"]), FIX_BUILD)
}

/// Reads one of Cargo's JSON messages, if it is about a test binary.
fn parse_message(message: &str) -> Option<TestBinary> {
    let (_, from_profile) = message.split_once(r#""profile":{"#)?;
    let (profile, _) = from_profile.split_once('}')?;
    if !profile.contains(r#""test":true"#) {
        return None;
    }
    Some(TestBinary {
        source: read_path(message, "src_path")?,
        executable: read_path(message, "executable")?,
        package_folder: read_path(message, "manifest_path")?.parent()?.to_owned(),
    })
}

/// The value of a string field. In a path, JSON escapes only quotes and backslashes.
fn read_path(message: &str, field: &str) -> Option<PathBuf> {
    let (_, value) = message.split_once(&format!(r#""{field}":""#))?;
    let mut letters = value.chars();
    let mut path = String::new();
    loop {
        match letters.next()? {
            '"' => return Some(path.into()),
            '\\' => path.push(letters.next()?),
            letter => path.push(letter),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MESSAGE: &str = r#"{"reason":"compiler-artifact","manifest_path":"/my \"src\"/server/Cargo.toml","target":{"kind":["test"],"src_path":"/src/main.rs","test":true},"profile":{"opt_level":"0","test":true},"features":[],"executable":"/target/server-1f","fresh":true}"#;

    #[test]
    fn a_test_binary_is_read_from_its_message() {
        let expected = TestBinary {
            source: "/src/main.rs".into(),
            executable: "/target/server-1f".into(),
            package_folder: "/my \"src\"/server".into(),
        };
        assert_eq!(parse_message(MESSAGE), Some(expected));
    }

    #[test]
    fn a_program_that_tests_start_is_no_test_binary() {
        let program = MESSAGE.replace(r#""0","test":true"#, r#""0","test":false"#);
        assert_eq!(parse_message(&program), None);
    }
}
