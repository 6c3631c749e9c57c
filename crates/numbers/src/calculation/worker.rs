//! Runs SQL in a child process, so that it can exhaust only its own time and memory.
//!
//! The child is another instance of the running program, which takes on that role in
//! [`enable_workers`].

mod child;
mod protocol;

use super::CalculationError;
use super::result::Rows;
use super::sqlite::Definition;
use super::table::InputTable;
use protocol::{Reply, Request};
use std::io::{self, BufReader, BufWriter, Write};
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, ChildStdout, Command, ExitStatus, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

/// The first argument of a worker. The second is its memory limit in bytes.
const FLAG: &str = "--calculation-worker";
/// The running program on Linux, even if an upgrade has replaced its file.
const OWN_EXECUTABLE: &str = "/proc/self/exe";
const PIPE_BYTES: usize = 64 * 1024;
/// SIGHUP, SIGINT, SIGQUIT, SIGKILL and SIGTERM, which come from outside. A process that exceeds a
/// limit of the system aborts instead.
const EXTERNAL_SIGNALS: [i32; 5] = [1, 2, 3, 9, 15];

static IS_ENABLED: AtomicBool = AtomicBool::new(false);

/// Makes calculations run in child processes of this program. Call it first in `main`: in such a
/// child, it does the work and never returns.
pub fn enable_workers() {
    let mut arguments = std::env::args_os().skip(1);
    if arguments.next().is_some_and(|first| first == FLAG)
        && let Some(memory_bytes) = arguments.next().and_then(|bytes| bytes.to_str()?.parse().ok())
    {
        child::serve(memory_bytes);
    }
    IS_ENABLED.store(true, Ordering::Relaxed);
}

/// Whether the program has called [`enable_workers`].
pub fn has_workers() -> bool {
    IS_ENABLED.load(Ordering::Relaxed)
}

/// Kills a calculation's process when it is dropped.
#[derive(Clone)]
pub struct ProcessGuard(Arc<Mutex<Child>>);

impl ProcessGuard {
    fn kill(&self) -> MutexGuard<'_, Child> {
        let mut child = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        // This fails only if the process is gone.
        let _ = child.kill();
        child
    }
}

impl Drop for ProcessGuard {
    fn drop(&mut self) {
        drop(self.kill());
    }
}

pub(super) struct Worker {
    pub process: ProcessGuard,
    requests: BufWriter<ChildStdin>,
    replies: BufReader<ChildStdout>,
}

impl Worker {
    pub fn start(memory_bytes: usize) -> io::Result<Self> {
        let mut child = Command::new(find_executable()?)
            .arg0(std::env::args_os().next().unwrap_or_default())
            .args([FLAG, &memory_bytes.to_string()])
            // Ctrl+C then reaches only the server, which lets the calculation finish.
            .process_group(0)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()?;
        let pipes = child.stdin.take().zip(child.stdout.take());
        let process = ProcessGuard(Arc::new(Mutex::new(child)));
        let (stdin, stdout) = pipes.ok_or(io::ErrorKind::BrokenPipe)?;
        let requests = BufWriter::with_capacity(PIPE_BYTES, stdin);
        Ok(Self { process, requests, replies: BufReader::with_capacity(PIPE_BYTES, stdout) })
    }

    pub fn insert(&mut self, table: &InputTable) -> Result<(), CalculationError> {
        let inserted = self.call(|pipe| {
            protocol::write(pipe, &Request::Insert(Definition::of(table)))?;
            table.list_cells().try_for_each(|cell| protocol::write_cell(pipe, cell))
        });
        inserted.map(drop)
    }

    pub fn select(&mut self, sql: &str, time_limit: Duration) -> Reply {
        self.call(|pipe| protocol::write(pipe, &Request::Select(sql.to_owned(), time_limit)))
    }

    fn call(
        &mut self,
        send: impl FnOnce(&mut BufWriter<ChildStdin>) -> io::Result<()>,
    ) -> Result<Rows, CalculationError> {
        // A child that exceeds a limit stops reading, but has still sent its reply.
        let _ = send(&mut self.requests).and_then(|()| self.requests.flush());
        protocol::read(&mut self.replies).unwrap_or_else(|error| {
            let status = self.process.kill().wait();
            Err(status.map_or_else(|_| CalculationError::Process(error.to_string()), explain_exit))
        })
    }
}

impl Drop for Worker {
    /// Waits until the memory is free.
    fn drop(&mut self) {
        let _ = self.process.kill().wait();
    }
}

fn explain_exit(status: ExitStatus) -> CalculationError {
    match status.signal() {
        Some(signal) if EXTERNAL_SIGNALS.contains(&signal) => CalculationError::Killed { signal },
        _ => CalculationError::Process(status.to_string()),
    }
}

fn find_executable() -> io::Result<PathBuf> {
    let own = Path::new(OWN_EXECUTABLE);
    if own.exists() { Ok(own.to_owned()) } else { std::env::current_exe() }
}
