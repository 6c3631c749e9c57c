//! Servers as child processes that never outlive this one.

use std::fs::{File, TryLockError};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use crate::error::LabError;

const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// How long a server may take to exit before it is killed.
const SHUTDOWN_GRACE: Duration = Duration::from_secs(10);
/// How much of a log an error shows, in bytes.
const TAIL_BYTES: usize = 2_000;

/// Runs a program until stdin closes. The OS closes that pipe however this process exits, so even a
/// killed test leaves no server behind. The first argument is the grace period in seconds.
const WATCHDOG_SCRIPT: &str = r#"
exec 3<&0
seconds=$1
shift
(
    cat <&3
    kill $$
    while [ $seconds -gt 0 ] && sleep 1 && kill -0 $$; do seconds=$((seconds - 1)); done
    [ $seconds -gt 0 ] || kill -KILL $$
) >/dev/null 2>&1 &
exec "$@" </dev/null 3<&-
"#;

fn add_watchdog(command: &Command, grace: Duration) -> Command {
    let mut watchdog = Command::new("sh");
    watchdog
        .args(["-c", WATCHDOG_SCRIPT, "lab", &grace.as_secs().to_string()])
        .arg(command.get_program())
        .args(command.get_args())
        .stdin(Stdio::piped());
    watchdog
}

/// A server's log file, locked while the server has it open.
///
/// The server inherits the lock, so it shows that the folder is in use even when the parent was
/// killed and the server is still shutting down.
#[derive(Debug)]
pub struct Log {
    file: File,
    path: PathBuf,
}

impl Log {
    /// Locks and truncates the log, waiting briefly for a previous server to exit.
    pub fn claim(server: &'static str, path: PathBuf) -> Result<Self, LabError> {
        let failed =
            |source, path: &Path| LabError::File { attempt: "open", path: path.to_owned(), source };
        let file = File::options()
            .create(true)
            .append(true)
            .open(&path)
            .map_err(|source| failed(source, &path))?;
        let started = Instant::now();
        while let Err(refused) = file.try_lock() {
            match refused {
                TryLockError::WouldBlock if started.elapsed() > SHUTDOWN_GRACE => {
                    return Err(LabError::InUse { server, log: path });
                }
                TryLockError::WouldBlock => thread::sleep(POLL_INTERVAL),
                TryLockError::Error(source) => return Err(failed(source, &path)),
            }
        }
        file.set_len(0).map_err(|source| failed(source, &path))?;
        Ok(Self { file, path })
    }
}

/// A running server. Dropping it stops the process.
#[derive(Debug)]
pub struct Server {
    name: &'static str,
    child: Child,
    log: PathBuf,
}

impl Server {
    /// Starts `command` with its output in `log`.
    pub fn start(name: &'static str, command: &Command, log: Log) -> Result<Self, LabError> {
        let errors = log.file.try_clone().map_err(|source| LabError::File {
            attempt: "open",
            path: log.path.clone(),
            source,
        })?;
        let mut watchdog = add_watchdog(command, SHUTDOWN_GRACE);
        watchdog.stdout(log.file).stderr(errors);
        let child = watchdog.spawn().map_err(|source| LabError::Program {
            program: "sh",
            hint: "install a POSIX shell",
            source,
        })?;
        Ok(Self { name, child, log: log.path })
    }

    /// Polls `ready` for at most `limit`.
    pub fn wait_until(
        &mut self,
        limit: Duration,
        ready: impl Fn() -> bool,
    ) -> Result<(), LabError> {
        let started = Instant::now();
        while !ready() {
            if let Ok(Some(status)) = self.child.try_wait() {
                return Err(LabError::Ended {
                    server: self.name,
                    status: status.to_string(),
                    log: self.log.clone(),
                    output: tail(&self.log),
                });
            }
            if started.elapsed() > limit {
                return Err(LabError::NotReady {
                    server: self.name,
                    waited: limit,
                    log: self.log.clone(),
                    output: tail(&self.log),
                });
            }
            thread::sleep(POLL_INTERVAL);
        }
        Ok(())
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // Closing stdin makes the watchdog end the server.
        drop(self.child.stdin.take());
        // An error means that the process has already exited.
        let _ = self.child.wait();
    }
}

/// Runs a setup step to completion.
pub fn run(
    step: &'static str,
    command: &mut Command,
    program: &'static str,
    hint: &'static str,
) -> Result<(), LabError> {
    let output = command.stdin(Stdio::null()).output().map_err(|source| LabError::Program {
        program,
        hint,
        source,
    })?;
    if output.status.success() {
        return Ok(());
    }
    let printed = [output.stdout, output.stderr].concat();
    Err(LabError::Step { step, output: end_of(&printed) })
}

pub fn create_folder(path: &Path) -> Result<(), LabError> {
    std::fs::create_dir_all(path).map_err(|source| LabError::File {
        attempt: "create the folder",
        path: path.to_owned(),
        source,
    })
}

/// Removes a folder recursively, if it exists.
pub fn remove_folder(path: &Path) -> Result<(), LabError> {
    match std::fs::remove_dir_all(path) {
        Err(source) if source.kind() != ErrorKind::NotFound => {
            Err(LabError::File { attempt: "remove the folder", path: path.to_owned(), source })
        }
        _ => Ok(()),
    }
}

pub fn write_file(path: &Path, content: &str) -> Result<(), LabError> {
    std::fs::write(path, content).map_err(|source| LabError::File {
        attempt: "write",
        path: path.to_owned(),
        source,
    })
}

/// Creates or truncates a file.
pub fn create_file(path: &Path) -> Result<File, LabError> {
    File::create(path).map_err(|source| LabError::File {
        attempt: "write",
        path: path.to_owned(),
        source,
    })
}

pub fn remove_file(path: &Path) -> Result<(), LabError> {
    std::fs::remove_file(path).map_err(|source| LabError::File {
        attempt: "remove",
        path: path.to_owned(),
        source,
    })
}

pub fn file_equals(path: &Path, content: &str) -> bool {
    std::fs::read_to_string(path).is_ok_and(|found| found == content)
}

fn tail(log: &Path) -> String {
    std::fs::read(log).map_or_else(
        |problem| format!("(the log cannot be read: {problem})"),
        |bytes| end_of(&bytes),
    )
}

fn end_of(bytes: &[u8]) -> String {
    let end = bytes.get(bytes.len().saturating_sub(TAIL_BYTES)..).unwrap_or_default();
    String::from_utf8_lossy(end).trim().to_owned()
}

#[cfg(test)]
mod tests {
    use std::io::Read;
    use std::os::unix::process::ExitStatusExt;

    use tempfile::TempDir;

    use super::*;

    /// A log in a temporary folder, which is deleted when the `TempDir` is dropped.
    fn log() -> (TempDir, Log) {
        let folder = TempDir::new().expect("a temporary folder");
        let log =
            Log::claim("a server", folder.path().join("server.log")).expect("a log of its own");
        (folder, log)
    }

    fn shell(script: &str) -> Command {
        let mut command = Command::new("sh");
        command.args(["-c", script]);
        command
    }

    #[test]
    fn a_dropped_server_has_ended() {
        let (_folder, log) = log();
        let path = log.path.clone();
        drop(Server::start("a server", &shell("exec sleep 600"), log).expect("a shell"));
        // The lock is free only once the server's copy of the file is closed.
        assert!(File::open(path).expect("the log").try_lock().is_ok());
    }

    #[test]
    fn a_server_that_ignores_the_request_to_end_is_killed() {
        let server = shell("trap '' TERM; echo; exec sleep 60");
        let mut watchdog = add_watchdog(&server, Duration::from_secs(1));
        let mut child = watchdog.stdout(Stdio::piped()).spawn().expect("a shell");
        let mut output = child.stdout.take().expect("a pipe");
        output.read_exact(&mut [0]).expect("a line break after the trap is set");
        drop(child.stdin.take());
        assert_eq!(child.wait().expect("a status").signal(), Some(9));
    }

    #[test]
    fn the_folder_of_a_running_server_is_in_use() {
        let (_folder, log) = log();
        let path = log.path.clone();
        let _server = Server::start("a server", &shell("exec sleep 600"), log).expect("a shell");
        assert!(File::open(path).expect("the log").try_lock().is_err());
    }

    #[test]
    fn an_early_exit_is_reported_with_the_log_tail() {
        let (_folder, log) = log();
        let mut server = Server::start("a server", &shell("echo the disk is full; exit 3"), log)
            .expect("a shell");
        let problem = server
            .wait_until(SHUTDOWN_GRACE, || false)
            .expect_err("it never gets ready")
            .to_string();
        assert!(
            problem.contains("exit status: 3") && problem.contains("the disk is full"),
            "{problem}"
        );
    }

    #[test]
    fn waiting_for_readiness_times_out() {
        let (_folder, log) = log();
        let mut server = Server::start("a server", &shell("exec sleep 600"), log).expect("a shell");
        let problem = server.wait_until(Duration::ZERO, || false).expect_err("it never gets ready");
        assert!(matches!(problem, LabError::NotReady { .. }), "{problem}");
    }

    #[test]
    fn a_missing_program_error_includes_an_install_hint() {
        let problem =
            run("a step", &mut Command::new("no-such-program"), "no-such-program", "install it")
                .expect_err("it is missing");
        assert_eq!(
            problem.to_string(),
            "cannot run `no-such-program`; install it, then start the lab again"
        );
    }
}
