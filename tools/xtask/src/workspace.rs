//! Locates the workspace and its target folder.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;

use crate::programs::{self, POSTGRES_FOLDER_VARIABLE};
use crate::step::{self, Failure};

/// The variables that replace the compiler flags of `.cargo/config.toml`, with their separators.
pub const FLAG_VARIABLES: [(&str, char); 2] =
    [("RUSTFLAGS", ' '), ("CARGO_ENCODED_RUSTFLAGS", '\x1f')];

/// The flag of `.cargo/config.toml`, without which the pages do not work.
const REQUIRED_FLAG: &str = "--cfg=erase_components";

/// The folders that every step needs, as cargo itself sees them (so `CARGO_TARGET_DIR` and
/// configuration files are honoured).
pub struct Workspace {
    /// The folder of the workspace's `Cargo.toml`.
    pub root: PathBuf,
    /// Cargo's build output folder.
    pub target: PathBuf,
    /// What Cargo runs in place of the compiler for the workspace's own crates.
    pub compiler_wrapper: Option<PathBuf>,
    server: OnceLock<PathBuf>,
}

impl Workspace {
    /// Asks cargo for the workspace of the current folder.
    pub fn find() -> Result<Self, Failure> {
        let next = "run it inside a checkout of Inquest";
        let manifest = step::read(
            Command::new("cargo").args([
                "locate-project",
                "--workspace",
                "--message-format",
                "plain",
            ]),
            next,
        )?;
        let executable = std::env::current_exe()
            .map_err(|reason| Failure::new("locate the xtask program", reason, next))?;
        Self::from_paths(Path::new(manifest.trim()), &executable).ok_or_else(|| {
            Failure::new(
                "find the target folder",
                "xtask was not started by Cargo",
                "run `cargo xtask`",
            )
        })
    }

    /// Cargo builds this program as `TARGET/debug/xtask`.
    fn from_paths(manifest: &Path, executable: &Path) -> Option<Self> {
        Some(Self {
            root: manifest.parent()?.to_owned(),
            target: executable.parent()?.parent()?.to_owned(),
            compiler_wrapper: None,
            server: OnceLock::new(),
        })
    }

    /// `cargo`, to be run in the workspace's folder.
    pub fn cargo(&self) -> Command {
        self.command("cargo")
    }

    /// `cargo test`, which compiles the tests themselves without optimization. A personal wrapper
    /// such as sccache still runs.
    pub fn cargo_test(&self) -> Command {
        let mut cargo = self.cargo();
        cargo.arg("test").env("RUSTC_WRAPPER", self.root.join("tools/xtask/rustc-for-tests.sh"));
        if let Some(personal) = programs::read_variable("RUSTC_WRAPPER") {
            cargo.env("INQUEST_RUSTC_WRAPPER", personal);
        }
        cargo
    }

    /// A program to be run in the workspace's folder, without the variables in which Cargo describes
    /// this package. Some build scripts watch them, so plain `cargo` would rebuild their dependents.
    /// Personal compiler flags get the required one added.
    pub fn command(&self, program: impl AsRef<OsStr>) -> Command {
        let mut command = Command::new(program);
        for (name, _) in std::env::vars_os() {
            let text = name.to_string_lossy();
            if text.starts_with("CARGO_PKG_") || text.starts_with("CARGO_MANIFEST_") {
                command.env_remove(&name);
            }
        }
        for (name, separator) in FLAG_VARIABLES {
            if let Some(flags) = programs::read_variable(name) {
                command.env(name, add_required_flag(&flags, separator));
            }
        }
        if let Some(wrapper) = &self.compiler_wrapper {
            command.env("RUSTC_WORKSPACE_WRAPPER", wrapper);
        }
        command.current_dir(&self.root);
        command
    }

    /// Like [`command`](Self::command), for tests: they learn where the development server and
    /// PostgreSQL are. Builds the server if necessary.
    pub fn test_command(&self, program: impl AsRef<OsStr>) -> Result<Command, Failure> {
        let mut command = self.command(program);
        command.env("INQUEST_BIN", self.build_server()?);
        if let Some(folder) = programs::find_postgres_folder() {
            command.env(POSTGRES_FOLDER_VARIABLE, folder);
        }
        Ok(command)
    }

    /// Builds the development server on the first call, and returns its path.
    pub fn build_server(&self) -> Result<&Path, Failure> {
        if self.server.get().is_none() {
            step::run(self.cargo().args(["build", "--bin", "inquest"]), step::FIX_BUILD)?;
        }
        Ok(self.server.get_or_init(|| self.server_path()))
    }

    /// Where the development server is, once it is built.
    pub fn server_path(&self) -> PathBuf {
        self.target.join("debug").join("inquest")
    }

    /// The folder of the npm package.
    pub fn web(&self) -> PathBuf {
        self.root.join("app/web")
    }

    /// A path below the workspace's folder, for messages.
    pub fn short<'a>(&self, path: &'a Path) -> &'a Path {
        path.strip_prefix(&self.root).unwrap_or(path)
    }
}

fn add_required_flag(flags: &str, separator: char) -> String {
    if flags.split(separator).any(|flag| flag == REQUIRED_FLAG) {
        flags.to_owned()
    } else if flags.is_empty() {
        REQUIRED_FLAG.to_owned()
    } else {
        format!("{flags}{separator}{REQUIRED_FLAG}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn personal_flags_get_the_required_one_exactly_once() {
        let extended = add_required_flag("-C target-cpu=native", ' ');
        assert_eq!(extended, "-C target-cpu=native --cfg=erase_components");
        assert_eq!(add_required_flag(&extended, ' '), extended);
        assert_eq!(add_required_flag("", '\x1f'), "--cfg=erase_components");
    }

    #[test]
    fn folders_are_taken_from_cargo() {
        let workspace = Workspace::from_paths(
            Path::new("/src/inquest/Cargo.toml"),
            Path::new("/cache/target/debug/xtask"),
        )
        .unwrap();
        assert_eq!(
            (workspace.root, workspace.target),
            (PathBuf::from("/src/inquest"), PathBuf::from("/cache/target"))
        );
    }
}
