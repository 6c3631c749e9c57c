//! Starts an agent's process, and stops it together with its descendants.
//!
//! Each agent leads a process group, so Ctrl+C reaches only this command, and one signal reaches
//! all that an agent started. [`Orphans`] finds the descendants that have left their group.

use super::output::Output;
use rustix::process::{Pid, Signal, WaitOptions};
use rustix::process::{getpid, kill_process, kill_process_group, waitpid};
use std::io;
use std::process::{ExitStatus, Stdio};
use std::time::Duration;
use tokio::process::{Child, Command};
use tokio::task::JoinSet;

/// The time between SIGTERM and SIGKILL, in which a program can save its session.
const STOP_TIMEOUT: Duration = Duration::from_secs(5);

pub(super) struct Process {
    child: Child,
    group: Pid,
    relays: JoinSet<()>,
}

impl Process {
    pub fn start(mut command: Command, label: &str, output: &Output) -> io::Result<Self> {
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = command.process_group(0).kill_on_drop(true).spawn()?;
        let group = child.id().and_then(|id| Pid::from_raw(i32::try_from(id).ok()?));
        let group = group.ok_or_else(|| io::Error::other("it has no process ID"))?;
        let mut relays = JoinSet::new();
        if let Some(pipe) = child.stdout.take() {
            relays.spawn(output.clone().relay(label.to_owned(), pipe));
        }
        if let Some(pipe) = child.stderr.take() {
            relays.spawn(output.clone().relay(label.to_owned(), pipe));
        }
        Ok(Self { child, group, relays })
    }

    pub(crate) async fn wait(&mut self) -> io::Result<ExitStatus> {
        self.child.wait().await
    }

    /// Also needed after the agent has exited, for what it left running.
    pub async fn stop(mut self) {
        // Signalling fails if the group has already ended.
        let _ = kill_process_group(self.group, Signal::TERM);
        // A wrapper script exits at once. The pipes stay open until its program has exited too.
        let ended = async {
            let _ = self.child.wait().await;
            while self.relays.join_next().await.is_some() {}
        };
        let _ = tokio::time::timeout(STOP_TIMEOUT, ended).await;
        let _ = kill_process_group(self.group, Signal::KILL);
        let _ = self.child.kill().await;
    }
}

/// The agents' descendants whose parents have ended. Only Linux hands them to this process.
pub(super) struct Orphans {
    /// Children that a shell started before it became this process, such as a `tee`.
    inherited: Vec<Pid>,
}

impl Orphans {
    pub(crate) fn adopt() -> Self {
        // If the kernel refuses, the process groups are still stopped.
        #[cfg(target_os = "linux")]
        let _ = rustix::process::set_child_subreaper(Some(getpid()));
        Self { inherited: list_children() }
    }

    /// Call this after every [`Process`] has been stopped.
    pub(crate) fn kill(&self) {
        // Each round makes orphans of the next generation.
        loop {
            let mut has_killed = false;
            for orphan in list_children() {
                if !self.inherited.contains(&orphan) && kill_process(orphan, Signal::KILL).is_ok() {
                    has_killed |= waitpid(Some(orphan), WaitOptions::empty()).is_ok();
                }
            }
            if !has_killed {
                return;
            }
        }
    }
}

/// Empty on a system without Linux's `/proc`.
fn list_children() -> Vec<Pid> {
    let entries = std::fs::read_dir("/proc").into_iter().flatten().flatten();
    let processes = entries.filter_map(|entry| parse_pid(entry.file_name().to_str()?));
    processes.filter(|process| find_parent(*process) == Some(getpid())).collect()
}

fn find_parent(process: Pid) -> Option<Pid> {
    let status = std::fs::read(format!("/proc/{}/status", process.as_raw_pid())).ok()?;
    let status = String::from_utf8_lossy(&status);
    parse_pid(status.lines().find_map(|line| line.strip_prefix("PPid:"))?.trim())
}

fn parse_pid(text: &str) -> Option<Pid> {
    Pid::from_raw(text.parse().ok()?)
}
