//! Starts `git` so that it runs nothing else but its own helpers and `ssh`.
//!
//! Git starts other programs only where its configuration, its environment or a hook says so. It
//! gets none of the user's or the system's, and a mirror has no checkout and no hooks. A
//! repository's attributes can name a driver, but only configuration can define one.

use super::memory::{self, MemoryLimit};
use super::problem::{Cause, Problem};
use crate::config::read_environment;
use std::ffi::OsStr;
use std::io::{self, ErrorKind};
use std::os::unix::fs::PermissionsExt;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::LazyLock;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::process::{ChildStdout, Command};

/// The first version with `GIT_CONFIG_GLOBAL`.
const MIN_VERSION: (u32, u32) = (2, 32);
pub(super) const MAX_MESSAGE_BYTES: u64 = 16 * 1_024;
/// Output beyond this gets all the room that it may need, so that it is not copied as it grows.
const LARGE_OUTPUT_BYTES: u64 = 1 << 20;
/// Room for the header of a record.
const HEADER_BYTES: u64 = 64 * 1_024;

const ENVIRONMENT: [(&str, &str); 8] = [
    ("GIT_CONFIG_NOSYSTEM", "1"),
    ("GIT_CONFIG_GLOBAL", "/dev/null"),
    ("GIT_ATTR_NOSYSTEM", "1"),
    ("GIT_ALLOW_PROTOCOL", "file:http:https:ssh"),
    ("GIT_NO_LAZY_FETCH", "1"),
    ("GIT_NO_REPLACE_OBJECTS", "1"),
    ("GIT_TERMINAL_PROMPT", "0"),
    // Messages in English, and searches that know the case of every letter.
    ("LC_ALL", "C.UTF-8"),
];

const SETTINGS: [&str; 6] = [
    "core.hooksPath=/dev/null",
    "core.fsmonitor=false",
    "core.quotePath=false",
    "credential.helper=",
    "gc.autoDetach=false",
    // Keeps the commits that a force push has removed.
    "gc.pruneExpire=never",
];

/// Given a bare name and a new environment, the standard library forks the whole server to search
/// `PATH`, which takes longer than most queries.
static PROGRAM: LazyLock<PathBuf> = LazyLock::new(|| {
    let is_program = |path: &PathBuf| {
        path.metadata().is_ok_and(|file| file.is_file() && file.permissions().mode() & 0o111 != 0)
    };
    let folders = read_environment("PATH").unwrap_or_default();
    let absolute = std::env::split_paths(&folders).filter(|folder| folder.is_absolute());
    absolute.map(|folder| folder.join("git")).find(is_program).unwrap_or_else(|| "git".into())
});

/// Naming the repository keeps git from looking for one, and from reading its configuration.
fn prepare(repository: &Path, memory_limit: Option<&MemoryLimit>) -> std::process::Command {
    let mut command = std::process::Command::new(&*PROGRAM);
    let mut limits = memory::FETCH_SETTINGS.as_slice();
    if let Some(memory_limit) = memory_limit {
        (command, limits) = (memory_limit.prepare(&PROGRAM), &memory::SETTINGS);
    }
    // Ctrl+C then reaches only the server, which lets running queries finish.
    command.process_group(0);
    command.env_clear().envs(ENVIRONMENT).env("GIT_DIR", repository).current_dir("/");
    command.envs(read_environment("PATH").map(|path| ("PATH", path)));
    command.args(SETTINGS.iter().chain(limits).flat_map(|setting| ["-c", setting]));
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    command
}

/// Also warns if git's memory cannot be limited. The error completes "kind …".
pub(super) fn read_version() -> Result<String, String> {
    let (major, minor) = MIN_VERSION;
    let explain = |why| format!("\"git\" needs the git program, {major}.{minor} or later: {why}");
    let output = prepare(Path::new("/dev/null"), None).arg("version").output();
    let output = output.map_err(|error| explain(format!("it could not be started ({error})")))?;
    let text = String::from_utf8_lossy(&output.stdout);
    let version = text.split_whitespace().nth(2).unwrap_or("unknown");
    let mut numbers = version.split('.').map(|number| number.parse::<u32>().unwrap_or(0));
    if numbers.next().zip(numbers.next()) < Some(MIN_VERSION) {
        return Err(explain(format!("the installed version is {version}")));
    }
    memory::warn_unless_limited();
    Ok(version.to_owned())
}

#[derive(Clone, Debug)]
pub(super) struct Repository {
    /// Absolute. It need not exist.
    pub path: PathBuf,
    /// Output is read until it exceeds this.
    pub max_bytes: u64,
}

/// An object that a name refers to.
pub(super) struct Object {
    pub hash: String,
    pub is_tree: bool,
    pub size: u64,
}

impl Repository {
    /// Prepares a command that maintains the mirror or contacts the remote. It has no memory limit.
    pub fn prepare(&self, arguments: &[&str]) -> Command {
        let mut command = Command::from(prepare(&self.path, None));
        command.args(arguments).kill_on_drop(true);
        command
    }

    /// Runs a command within the memory limit.
    pub async fn read(&self, arguments: &[&str]) -> Result<Vec<u8>, Problem> {
        self.read_with_input(arguments, "").await
    }

    /// Like [`read`](Self::read), for a command that is expected to need much memory.
    pub(crate) async fn read_large(
        &self,
        arguments: &[impl AsRef<OsStr>],
    ) -> Result<Vec<u8>, Problem> {
        self.read_within(&memory::LARGE, arguments, "").await
    }

    async fn read_with_input(&self, arguments: &[&str], input: &str) -> Result<Vec<u8>, Problem> {
        match self.read_within(&memory::SMALL, arguments, input).await {
            Err(problem) if problem.cause == Cause::Memory => {
                self.read_within(&memory::LARGE, arguments, input).await
            }
            output => output,
        }
    }

    async fn read_within(
        &self,
        memory_limit: &MemoryLimit,
        arguments: &[impl AsRef<OsStr>],
        input: &str,
    ) -> Result<Vec<u8>, Problem> {
        let _permit = memory_limit.reserve().await.map_err(|error| Cause::Git.with(error))?;
        let mut command = Command::from(prepare(&self.path, Some(memory_limit)));
        command.args(arguments).kill_on_drop(true);
        self.run(command, input).await
    }

    /// Looks up each name. They are sent as input, so none can be taken for an option.
    pub(crate) async fn find_objects(
        &self,
        names: &[String],
    ) -> Result<Vec<Option<Object>>, Problem> {
        let format = "--batch-check=%(objectname) %(objectsize) %(objecttype)";
        let input = names.join("\n") + "\n";
        let output = self.read_with_input(&["cat-file", "--buffer", format], &input).await?;
        let read_object = |line: &str| {
            let (rest, kind) = line.rsplit_once(' ')?;
            let (hash, size) = rest.split_once(' ')?;
            let (hash, size) = (hash.to_owned(), size.parse().ok()?);
            let object = Object { hash, is_tree: kind == "tree", size };
            ["commit", "tree", "blob"].contains(&kind).then_some(object)
        };
        Ok(String::from_utf8_lossy(&output).lines().map(read_object).collect())
    }

    /// The commits whose parents are missing, because the remote is a shallow clone.
    pub(crate) async fn list_shallow_commits(&self) -> Result<Vec<String>, Problem> {
        match tokio::fs::read_to_string(self.path.join("shallow")).await {
            Ok(text) => Ok(text.lines().map(str::to_owned).collect()),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(Vec::new()),
            Err(error) => Err(Cause::Mirror.with(error)),
        }
    }

    pub async fn run(&self, mut command: Command, input: &str) -> Result<Vec<u8>, Problem> {
        let failed = |error: io::Error| Cause::Git.with(format!("could not run git: {error}"));
        let mut child = command.stdin(Stdio::piped()).spawn().map_err(failed)?;
        let (Some(mut stdin), Some(stdout), Some(stderr)) =
            (child.stdin.take(), child.stdout.take(), child.stderr.take())
        else {
            return Err(Cause::Git.with("could not connect to git"));
        };
        let (mut output, mut message) = (Vec::new(), Vec::new());
        // Each pipe is closed when its block ends, so git never waits for one.
        let write = async move { stdin.write_all(input.as_bytes()).await };
        let read = async {
            self.read_output(stdout, &mut output).await?;
            if output.len() as u64 > self.max_bytes { child.start_kill() } else { Ok(()) }
        };
        let listen = async { stderr.take(MAX_MESSAGE_BYTES).read_to_end(&mut message).await };
        // If git has not read its input, its status says why.
        let (_, read, _) = tokio::join!(write, read, listen);
        read.map_err(failed)?;
        let status = child.wait().await.map_err(failed)?;
        let message = String::from_utf8_lossy(&message);
        match message.trim() {
            _ if output.len() as u64 > self.max_bytes => Ok(output),
            // Whatever the status, because a search skips a file that it cannot load.
            message if memory::is_exhausted(message) => Err(Cause::Memory.with("")),
            _ if status.success() => Ok(output),
            // A search found nothing.
            "" if status.code() == Some(1) => Ok(output),
            "" => Err(Cause::Git.with(status)),
            message => Err(Cause::Git.with(message)),
        }
    }

    async fn read_output(&self, stdout: ChildStdout, output: &mut Vec<u8>) -> io::Result<()> {
        let mut stdout = stdout.take(self.max_bytes.saturating_add(1));
        if (&mut stdout).take(LARGE_OUTPUT_BYTES).read_to_end(output).await? as u64
            == LARGE_OUTPUT_BYTES
        {
            output.try_reserve_exact((stdout.limit() + HEADER_BYTES).try_into().unwrap_or(0))?;
            stdout.read_to_end(output).await?;
        }
        Ok(())
    }
}
